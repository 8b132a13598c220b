// The watchdog thread of an activity process. While the main thread is stalled, this thread tells
// the box whose code is running. It also kills the process group if the box is gone. The two
// threads share a few numbers in memory.

import {
  pipes,
  sampleMs,
  type WatchdogSample,
} from "../../box/isolation/activity_process/protocol.ts";
import { startThread } from "../../box/isolation/thread.ts";

/**
 * Indexes into the shared array. `beats` rises while the event loop runs; `WatchdogSample` explains the
 * others.
 */
const slots = { beats: 0, running: 1, epoch: 2, begun: 3 } as const;

/**
 * Used in place of a ticket while the main thread waits for its box to read. That is not a stall.
 */
export const writing = -1n;

export class StallReporter {
  readonly #shared = new BigInt64Array(new SharedArrayBuffer(32));

  /** Records a heartbeat of the main thread. Call it every `sampleMs`. */
  beat(): void {
    Atomics.add(this.#shared, slots.beats, 1n);
  }

  /** Records the ticket of the attempt whose code runs from now on; 0 for none. */
  runs(ticket: bigint): void {
    this.#shared[slots.running] = ticket;
  }

  /**
   * Whether an attempt may begin. Each thread writes its own number before it reads the other's, so
   * the box never withdraws an attempt that has begun.
   */
  admit(ticket: bigint, epoch: number): boolean {
    Atomics.store(this.#shared, slots.begun, ticket);
    return Number(Atomics.load(this.#shared, slots.epoch)) === epoch;
  }

  start(): Promise<unknown> {
    return startThread(({ exit }, { shared, slots, pipe, sampleMs }) => {
      const box = new (process.getBuiltinModule("node:net").Socket)({ fd: pipe });
      const kill = () => Deno.build.os === "windows" ? exit(0) : Deno.kill(-Deno.pid, "SIGKILL");
      // The delay lets a main thread that is not blocked exit first, and run its exit listeners.
      box.on("error", () => {}).on("close", () => setTimeout(kill, 5 * sampleMs)).resume();
      const read = (place: number) => Number(Atomics.load(shared, place));
      // Samples are counted, and no clock is read, so a machine that was suspended shows no stall.
      const missedMax = 2;
      const perSecond = 1000 / sampleMs;
      let count = 0;
      let beats = 0;
      let missed = 0;
      const growthBytesMax = 4 * 2 ** 20;
      let reportedBytes = 0;
      setInterval(() => {
        const wasStalled = missed > missedMax;
        const before = beats;
        const running = read(slots.running);
        beats = read(slots.beats);
        missed = beats === before && running >= 0 ? missed + 1 : 0;
        const isStalled = missed > missedMax;
        if (isStalled && missed % perSecond === 0) Atomics.add(shared, slots.epoch, 1n);
        const residentBytes = Deno.memoryUsage().rss;
        const hasGrown = residentBytes > reportedBytes + growthBytesMax;
        if (count++ % perSecond !== 0 && !isStalled && !wasStalled && !hasGrown) return;
        reportedBytes = residentBytes;
        const epoch = read(slots.epoch);
        const begun = read(slots.begun);
        const sample: WatchdogSample = { isStalled, running, epoch, begun, residentBytes };
        box.write(`${JSON.stringify([sample])}\n`);
      }, sampleMs);
    }, { shared: this.#shared, slots, pipe: pipes.samples, sampleMs }).ready;
  }
}
