// Divides a long search into time slices, called stretches. During one, the process is set up as
// for `ovid sim`: its time zone is UTC, and `console.log` prints nothing. Between stretches both
// are restored, and a test runner and other tests can run.

import { turnOfEventLoop } from "../activities/surroundings.ts";
import type { SeedTrial } from "../search/guide.ts";
import type { Changes } from "../search/plan.ts";
import { type Result, runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { realNow } from "../search/seeds.ts";
import { shrink, shrunkStoryLines } from "../search/shrink.ts";

/** How long a stretch lasts. Its runs are limited too, since a test may have frozen the clock. */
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

  /**
   * Await this before each run. If the stretch is over, it yields to the event loop and begins the
   * next.
   */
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

  /**
   * Shrinks a failure for at most `msMax`. It tries no other seeds, so that the reported seed is
   * the one that failed.
   */
  async shrink(
    scenario: Scenario,
    trial: SeedTrial,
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
