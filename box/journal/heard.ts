// Records which replicas on other boxes have written to the replicas of this box. These rely on what the others have
// promised. So if one of the others comes back with an empty disk, it has lost its disk, even if it is started as new.

import { join } from "@std/path";
import type { Envelope } from "../../core/envelope.ts";
import type { Grid } from "../../core/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { ifThere } from "../if_there.ts";
import { afterMarker, markerOf } from "./markers.ts";
import { replaceFile } from "./replace_file.ts";

const fileName = "heard";

/** What replicas pass on for clients. Those that take no part yet do so too, but send no other replica anything else. */
const forClients: ReadonlySet<string> = new Set(["request", "reply", "group"]);

/** The replicas that those with data in the journal `folder` have heard from. */
export function readHeard(folder: string): AgentId[] {
  const path = join(folder, fileName);
  const text = afterMarker("heard", ifThere(() => Deno.readTextFileSync(path)) ?? "", path);
  return text.split("\n").filter((line) => line !== "") as AgentId[];
}

/** Adds to the replicas that the journal `folder` has heard from. */
export function addHeard(folder: string, replicas: readonly AgentId[]): void {
  if (replicas.length === 0) return;
  const path = join(folder, fileName);
  const marker = ifThere(() => Deno.statSync(path).size) ? "" : `${markerOf("heard")}\n`;
  Deno.writeTextFileSync(path, `${marker}${replicas.join("\n")}\n`, { append: true });
}

/** Takes replicas out of those that the journal `folder` has heard from. */
export function forgetHeard(folder: string, replicas: ReadonlySet<AgentId>): void {
  const heard = readHeard(folder);
  const kept = heard.filter((id) => !replicas.has(id));
  if (kept.length === heard.length) return;
  replaceFile(join(folder, fileName), [markerOf("heard"), ...kept, ""].join("\n"));
}

export class HeardReplicas {
  readonly #agents: Grid["agents"];
  readonly #folder: string | undefined;
  readonly #heard: Set<AgentId>;
  /** Replicas and their clients on other boxes that have sent nothing yet. */
  readonly #silent: Set<AgentId>;

  /** @param folder The journal's; undefined if that is in memory. */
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
   * Call this before `envelope` is delivered.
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
