// The load: about 60 writes, 150 queries and 4 lists a second. Four ordinary clients write eight keys
// each, and read all keys. Three more clients reach only one box each, so that a deposed leader is
// still asked. Their answers are checked, but their times and errors do not count.

import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "@std/assert";
import { OperationError } from "../../../client/mod.ts";
import { nodeTcp } from "../../../transport/node_tcp.ts";
import { messageOf } from "../../../core/error.ts";
import { pick, type Random } from "../../../core/random.ts";
import { closedLoop } from "../harness/load.ts";
import { checkKey, type Read, type Violation, type Write } from "./check.ts";
import type { Grid, ListClient } from "./grid.ts";

const writerCount = 4;
const keyCount = 32;

/** A call is stuck if it has no answer so long after the end of the load. */
const stuckMs = 30_000;

interface KeyHistory {
  readonly key: string;
  readonly writes: Write[];
  readonly reads: Read[];
}

export const nowUs = (): number => Math.round(1000 * performance.now());

const codeOf = (error: unknown): string =>
  (error instanceof OperationError ? error.code : undefined) ?? messageOf(error);

export class Traffic {
  /** The code of each error that an ordinary client has got. */
  readonly errors: string[] = [];
  readonly #random: Random;
  readonly #keys: KeyHistory[] = Array.from(
    { length: keyCount },
    (_, index) => ({ key: `k${index}`, writes: [], reads: [] }),
  );
  /** The key that each writer wrote last. Half of all queries go to these. */
  readonly #hotKeys = this.#keys.slice(0, writerCount);
  readonly #loops: Promise<void>[] = [];
  readonly #lister: ListClient;
  #longest = { writeMs: 0, readMs: 0 };
  /** How many answers the ordinary clients have got. */
  #answers = 0;
  #nextValue = 0;
  #hasEnded = false;
  #stuckAt = Infinity;

  constructor(grid: Grid, random: Random) {
    this.#random = random;
    this.#lister = grid.newClient();
    for (let writer = 0; writer < writerCount; writer++) {
      const client = writer === 0 ? this.#lister : grid.newClient();
      this.#repeat(50, () => this.#timed("writeMs", () => this.#write(client, writer)));
      this.#repeat(60, () => this.#read(() => this.#query(client)));
    }
    this.#repeat(500, () => this.#read(() => this.#list(this.#lister)));
    for (const box of grid.addresses) {
      const client = pinnedClient(grid, box);
      this.#repeat(30, () => {
        // The next call does not wait for this one, which fails on a box that cannot answer.
        (random() < 0.02 ? this.#list(client) : this.#query(client)).catch(() => {});
      });
    }
  }

  /** The longest calls of the ordinary clients that have ended since `resetLongest`. */
  get longest(): { readonly writeMs: number; readonly readMs: number } {
    return this.#longest;
  }

  resetLongest(): void {
    this.#longest = { writeMs: 0, readMs: 0 };
  }

  /** The writes a second that were answered between two moments. */
  writeRate(fromUs: number, toUs: number): number {
    const answered = this.#keys.flatMap(({ writes }) => writes)
      .filter(({ returnUs }) => returnUs > fromUs && returnUs < toUs);
    return 1e6 * answered.length / (toUs - fromUs);
  }

  /** Waits for so many further answers, but for at most 15 s. */
  async awaitAnswers(count: number): Promise<void> {
    const goal = this.#answers + count;
    const endAt = performance.now() + 15_000;
    while (this.#answers < goal && performance.now() < endAt) await sleep(50);
  }

  /** Ends the load, reads all keys once more, and checks all answers. */
  async end(): Promise<(Violation | "stuck")[]> {
    this.#hasEnded = true;
    this.#stuckAt = performance.now() + stuckMs;
    const ends = [
      ...await Promise.allSettled(this.#loops),
      ...await Promise.allSettled([this.#untilAnswered(() => this.#list(this.#lister))]),
    ];
    if (ends.some(({ status }) => status === "rejected")) return ["stuck"];
    return this.#keys.flatMap(({ writes, reads }) => checkKey(writes, reads));
  }

  /** Adds a caller, who pauses after each call. `end` reports its failure. */
  #repeat(meanPauseMs: number, call: () => void | Promise<void>): void {
    const loop = closedLoop(1, () => !this.#hasEnded, async () => {
      await call();
      await sleep(2 * meanPauseMs * this.#random());
    });
    loop.catch(() => {});
    this.#loops.push(loop);
  }

  async #timed(kind: "writeMs" | "readMs", call: () => Promise<void>): Promise<void> {
    const beganAt = performance.now();
    await call();
    this.#longest[kind] = Math.max(this.#longest[kind], performance.now() - beganAt);
    this.#answers++;
  }

  #read(call: () => Promise<void>): Promise<void> {
    return this.#timed("readMs", () => this.#untilAnswered(call));
  }

  #pickKey(among: readonly KeyHistory[]): KeyHistory {
    const history = pick(this.#random, among);
    assert(history !== undefined, "there are keys to pick from");
    return history;
  }

  async #untilAnswered<Answer>(call: () => Promise<Answer>): Promise<Answer> {
    while (performance.now() < this.#stuckAt) {
      try {
        return await call();
      } catch (error) {
        this.errors.push(codeOf(error));
        await sleep(100);
      }
    }
    throw new Error("A call is stuck");
  }

  async #write(client: ListClient, writer: number): Promise<void> {
    const own = this.#keys.filter((_, index) => index % writerCount === writer);
    const { key, writes } = this.#hotKeys[writer] = this.#pickKey(own);
    const value = this.#nextValue++;
    const options = { idempotencyKey: `${value}` };
    const padding = `${value} `.repeat(500);
    const send = this.#random() < 0.15
      ? () => client.ask({ type: "remove", key }, options)
      : () => client.ask({ type: "append", key, value, padding }, options);
    const invokeUs = nowUs();
    const { before, after } = await this.#untilAnswered(send);
    writes.push({ invokeUs, returnUs: nowUs(), before: before.join(), after: after.join() });
  }

  async #query(client: ListClient): Promise<void> {
    const { key, reads } = this.#pickKey(this.#random() < 0.5 ? this.#hotKeys : this.#keys);
    const invokeUs = nowUs();
    const { items } = await client.ask({ type: "read", key });
    reads.push({ invokeUs, returnUs: nowUs(), state: items.join() });
  }

  /** A list reads each key twice: from the index, and by a query. */
  async #list(client: ListClient): Promise<void> {
    const invokeUs = nowUs();
    const { entities } = await client.list({ ask: { type: "read" } });
    const span = { invokeUs, returnUs: nowUs() };
    for (const { key, reads } of this.#keys) {
      const entity = entities.find((each) => each.key === key);
      reads.push({ ...span, state: entity?.index.items ?? "" });
      reads.push({ ...span, state: entity?.answer.items.join() ?? "" });
    }
  }
}

function pinnedClient(grid: Grid, box: string): ListClient {
  const dial: typeof nodeTcp.dial = (to, signal) =>
    to === box ? nodeTcp.dial(to, signal) : Promise.reject(new Error(`It reaches only ${box}`));
  return grid.newClient({ boxes: [box], deadlineMs: 1000, transport: { ...nodeTcp, dial } });
}
