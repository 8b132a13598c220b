// Cuts a long search into short stretches. A stretch has the process to itself, as `ovid sim` has: its time zone is UTC,
// and `console.log` prints nothing. Between stretches a test runner and other tests find all as they left it.

import { turnOfEventLoop } from "../activities/surroundings.ts";
import type { Trial } from "../search/guide.ts";
import type { Changes } from "../search/plan.ts";
import { type Result, runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { realNow } from "../search/seeds.ts";
import { shrink, shrunkStoryLines } from "../search/shrink.ts";

/** How long a stretch is. A test may have stopped the clock, so its runs are counted, too. */
const stretchMs = 50;
const stretchRunsMax = 100;

export class Stretches implements Disposable {
  readonly #isMuted: boolean;
  #end: (() => void) | undefined;
  #endAt = 0;
  #runs = 0;

  constructor({ isMuted }: { readonly isMuted: boolean }) {
    this.#isMuted = isMuted;
  }

  /** Await this before each run. */
  async next(): Promise<void> {
    if (this.#end !== undefined && ++this.#runs < stretchRunsMax && realNow() < this.#endAt) return;
    this[Symbol.dispose]();
    await turnOfEventLoop();
    const zone = Deno.env.get("TZ");
    const { log } = console;
    Deno.env.set("TZ", "UTC");
    if (this.#isMuted) console.log = () => {};
    this.#end = () => {
      if (this.#isMuted) console.log = log;
      if (zone === undefined) Deno.env.delete("TZ");
      else Deno.env.set("TZ", zone);
    };
    this.#endAt = realNow() + stretchMs;
    this.#runs = 0;
  }

  /** Shrinks a failure for at most `msMax`. It tries no other seeds, so that the seed told is the one that has failed. */
  async shrink(
    scenario: Scenario,
    trial: Trial,
    { msMax, signal }: { readonly msMax: number; readonly signal: AbortSignal | undefined },
  ): Promise<{ result: Result; changes: Changes; isShrunk: boolean }> {
    const endMs = realNow() + msMax;
    const enough = new AbortController();
    const tried = async () => {
      await this.next();
      if (realNow() > endMs || signal?.aborted) enough.abort();
    };
    const options = { seedsMax: 0, tried, signal: enough.signal };
    const { seed, changes } = await shrink(scenario, trial.seed, trial.changes, options);
    const result = runScenario(scenario, seed, { changes, storyLines: shrunkStoryLines });
    return { result, changes, isShrunk: !enough.signal.aborted };
  }

  /** Ends the current stretch. */
  [Symbol.dispose](): void {
    this.#end?.();
    this.#end = undefined;
  }
}
