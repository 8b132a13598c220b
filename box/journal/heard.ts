// Records which replicas on other boxes have sent messages to this box's replicas, which may then
// rely on what those have acknowledged. If such a replica returns without data, it has lost its
// disk, even if it is started with --new.

import { join } from "@std/path";
import type { Envelope } from "../../core/messages/envelope.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { checkedBody, readContent, type Unchecked, writeChecked } from "./checked_file.ts";
import { uncheckedHeard } from "./legacy/format3_files.ts";

const fileName = "heard";

/** The message types that replicas relay for clients, even before they have joined a group. */
const forClients: ReadonlySet<string> = new Set(["request", "reply", "group"]);

/** The advice for a damaged file whose only purpose is to detect a second start with --new. */
export const afterLossAdvice =
  "Delete it, and start no box of the grid as new; its box learns it again from the others";

/** Replaces the file as a whole, since a crash during an append would leave a wrong checksum. */
function write(folder: string, replicas: readonly AgentId[]): void {
  writeChecked("heard", join(folder, fileName), replicas.map((id) => `${id}\n`).join(""));
}

/**
 * The remote replicas that the replicas in the journal `folder` have heard from. The first line
 * is the checksum.
 *
 * @throws {OvidError} `journal.corrupt` or `format.newer`
 */
export function readHeard(folder: string, unchecked?: Unchecked): AgentId[] {
  const found = readContent(join(folder, fileName), {
    format: "heard",
    advice: afterLossAdvice,
    checked: (text) => checkedBody("heard", text),
    unchecked: (text) => uncheckedHeard(text, folder),
  });
  const replicas = (found?.value ?? "").split("\n").filter((line) => line !== "") as AgentId[];
  if (found?.isChecked === false && unchecked === "addChecksum") write(folder, replicas);
  return replicas;
}

/** Adds to the replicas that the journal `folder` has heard from. */
export function addHeard(folder: string, replicas: readonly AgentId[]): void {
  if (replicas.length > 0) write(folder, [...readHeard(folder), ...replicas]);
}

/** Takes replicas out of those that the journal `folder` has heard from. */
export function forgetHeard(folder: string, replicas: ReadonlySet<AgentId>): void {
  const heard = readHeard(folder);
  const kept = heard.filter((id) => !replicas.has(id));
  if (kept.length < heard.length) write(folder, kept);
}

export class HeardReplicas {
  readonly #agents: Grid["agents"];
  readonly #folder: string | undefined;
  readonly #heard: Set<AgentId>;
  /** Replicas and their clients on other boxes that have sent nothing yet. */
  readonly #silent: Set<AgentId>;

  /** @param folder The journal's folder; undefined if the journal is in memory. */
  constructor({ agents }: Pick<Grid, "agents">, box: BoxId, folder: string | undefined) {
    this.#agents = agents;
    this.#folder = folder;
    this.#heard = new Set(folder === undefined ? [] : readHeard(folder));
    const others = [...agents.values()].filter((each) =>
      each.box !== box && each.attrs["replicas"] !== undefined
    );
    this.#silent = new Set(others.map(({ id }) => id)).difference(this.#heard);
  }

  get names(): AgentId[] {
    return [...this.#heard];
  }

  /**
   * Records the sender of a message between replicas. Call this before the message is delivered.
   *
   * @throws {Error} if the disk fails.
   */
  hear({ from, to, message }: Pick<Envelope, "from" | "to" | "message">): void {
    if (!this.#silent.has(from) || this.#agents.get(from)?.type !== this.#agents.get(to)?.type) {
      return;
    }
    if (forClients.has(message.type)) return;
    this.#silent.delete(from);
    this.#heard.add(from);
    if (this.#folder !== undefined) addHeard(this.#folder, [from]);
  }
}
