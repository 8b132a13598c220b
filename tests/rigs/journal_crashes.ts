// Shared by the tests of a journal's crashes: a writer that knows what was acknowledged, and what each crash leaves.

import { assert, assertEquals } from "@std/assert";
import { type Journal, openJournal } from "../../box/journal/journal.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { seededRandom } from "../../core/random.ts";
import { type CrashKind, LossyFiles, type Misbehaviour } from "./lossy_files.ts";

const agents: readonly AgentId[] = ["kv/acceptor/1", "2", "group"].map(agentId);
export const folder = "folder";
export const kinds: readonly CrashKind[] = ["kill", "power loss", "mixture", "mixture", "mixture"];

export type Step =
  | { readonly do: "append"; readonly agents: readonly number[] }
  | { readonly do: "commit" | "compact" | "read"; readonly wait: boolean };

/** A box that numbers its records from 0, and notes how many were acknowledged. */
export class Writer {
  /** The agent that appended each number. */
  readonly owners: AgentId[] = [];
  acknowledged = 0;
  readonly errors: unknown[] = [];
  #journal: Journal | undefined;
  readonly #waiting: Promise<void>[] = [];
  /** Called when more records are acknowledged. */
  onAcknowledged: () => void = () => {};

  valuesOf(agent: AgentId): number[] {
    return [...this.owners.keys()].filter((value) => this.owners[value] === agent);
  }

  async run(files: LossyFiles, steps: readonly Step[]): Promise<void> {
    try {
      const opened = await openJournal(folder, { files });
      this.acknowledged = this.check(opened.images);
      this.owners.length = this.acknowledged;
      this.#journal = opened.journal;
    } catch (error) {
      this.errors.push(error);
      assertEquals(files.handles, 0);
      return;
    }
    for (const step of steps) await this.#take(step, this.#journal);
    await Promise.all(this.#waiting);
    await this.#watch(this.owners.length, this.#journal.close());
    assertEquals(files.handles, 0);
  }

  async #take(step: Step, journal: Journal): Promise<void> {
    const count = this.owners.length;
    if (step.do === "append") {
      const owners = step.agents.map((agent) => agents[agent % agents.length] ?? agentId("1"));
      this.owners.push(...owners);
      journal.append(owners.map((agent, i) => ({ agent, record: `${count + i}` })));
      return;
    }
    let done: Promise<void>;
    if (step.do === "commit") done = this.#watch(count, journal.commit());
    else if (step.do === "read") done = this.#watch(count, this.#read(journal));
    else {
      const states = agents.map((agent) =>
        [agent, { version: 1, durable: piecesOf(this.valuesOf(agent)) }] as const
      );
      done = this.#watch(count, journal.compact(new Map(states)));
    }
    this.#waiting.push(done);
    if (step.wait) await done;
  }

  async #read(journal: Journal): Promise<void> {
    const agent = agents[0] ?? agentId("1");
    const wanted = this.valuesOf(agent);
    const image = await journal.read(agent);
    assertEquals(valuesOf(image).slice(0, wanted.length), wanted);
  }

  async #watch(count: number, act: Promise<void>): Promise<void> {
    try {
      await act;
      this.acknowledged = Math.max(this.acknowledged, count);
      this.onAcknowledged();
    } catch (error) {
      // A second compaction at the same time is refused, which is harmless.
      if (!String(error).includes("expected one at a time")) this.errors.push(error);
    }
  }

  /** Asserts that `images` are a prefix that includes all acknowledged records; returns its length. */
  check(images: ReadonlyMap<AgentId, DurableImage>): number {
    const found = agents.map((agent) => valuesOf(images.get(agent)));
    const length = found.reduce((sum, values) => sum + values.length, 0);
    assert(length >= this.acknowledged, `${length} recovered, ${this.acknowledged} acknowledged`);
    const prefix = (agent: AgentId) => this.valuesOf(agent).filter((value) => value < length);
    assertEquals(found, agents.map(prefix));
    return length;
  }
}

/** A list as text in several pieces. */
function piecesOf(values: readonly number[]): readonly string[] {
  return JSON.stringify(values).split(/(?=,)/);
}

function valuesOf(image: DurableImage | undefined): number[] {
  const snapshot: number[] = JSON.parse(image?.snapshot?.durable.join("") ?? "[]");
  return [...snapshot, ...(image?.records ?? []).map(Number)];
}

/** What a crash at some moment left, and what must have survived it. */
export interface Wreck {
  readonly files: LossyFiles;
  readonly writer: Writer;
  readonly acknowledged: number;
  readonly owners: number;
}

/** Runs the steps, and keeps the crash state after each operation and each acknowledgement. */
export async function wrecksOf(
  files: LossyFiles,
  writer: Writer,
  steps: readonly Step[],
  seed: number,
): Promise<Wreck[]> {
  const wrecks: Wreck[] = [];
  const keep = () => {
    for (const kind of kinds) {
      wrecks.push({
        files: files.crash(kind, seededRandom(BigInt(seed + wrecks.length))),
        writer,
        acknowledged: writer.acknowledged,
        owners: writer.owners.length,
      });
    }
  };
  files.after = keep;
  writer.onAcknowledged = keep;
  await writer.run(files, steps);
  return wrecks;
}

export function writerAfter({ writer, acknowledged, owners }: Wreck): Writer {
  const next = new Writer();
  next.owners.push(...writer.owners.slice(0, owners));
  next.acknowledged = acknowledged;
  return next;
}

/**
 * Opens what a crash left. The recovered state must survive an immediate loss of power, and reopening must not change
 * it.
 */
export async function salvage(wreck: Wreck): Promise<void> {
  const writer = writerAfter(wreck);
  const { journal, images } = await openJournal(folder, { files: wreck.files });
  const recovered = writer.check(images);
  const lost = wreck.files.crash("power loss", seededRandom(1n));
  const again = await openJournal(folder, { files: lost });
  assertEquals(again.repaired, undefined);
  writer.acknowledged = recovered;
  assertEquals(writer.check(again.images), recovered);
  await Promise.all([journal.close(), again.journal.close()]);
  const third = await openJournal(folder, { files: wreck.files });
  assertEquals(third.repaired, undefined);
  assertEquals(third.images, images);
  await third.journal.close();
}

export const append = (...agents: number[]): Step => ({ do: "append", agents });
const wait = (act: "commit" | "compact" | "read"): Step => ({ do: act, wait: true });
const begin = (act: "commit" | "compact" | "read"): Step => ({ do: act, wait: false });

/** Everything that can overlap: commits in flight, appends after a cut, a read during a compaction. */
export const story: readonly Step[] = [
  append(0, 1, 2),
  wait("commit"),
  append(0),
  begin("commit"),
  append(1, 1),
  begin("commit"),
  begin("compact"),
  append(2, 0),
  begin("commit"),
  begin("read"),
  append(1),
  wait("commit"),
  wait("compact"),
  append(0, 0),
  wait("compact"),
  append(2),
];

export function disk(seed: number, misbehaviour: Misbehaviour = {}): LossyFiles {
  const files = new LossyFiles(seededRandom(BigInt(seed)));
  files.misbehaviour = misbehaviour;
  return files;
}
