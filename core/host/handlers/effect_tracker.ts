// Finds out whether the stack has overflowed inside a method of `ctx`. Such an overflow can strike
// at any call, so it may leave the ledger, a store's cache or the timers half changed, as an
// interruption does. The step must then fail even if its handler catches the error.

import { Interruption } from "../../contract/time_limit.ts";
import { isStackOverflow, overflowMessage } from "../../error.ts";
import { AgentFailure } from "./instance.ts";

export class EffectTracker {
  /** The calls that are running, or that an overflow has ended. */
  unfinished = 0;
  /** The first overflow, unless the stack had no room even to recognize it. */
  overflow: unknown;

  /** Whether an overflow has ended a call. Only meaningful while no call is running. */
  get hasOverflowed(): boolean {
    return this.unfinished > 0;
  }

  /** The error to report for a step. After an overflow, other errors may only be its effects. */
  errorFor(thrown: unknown): unknown {
    const isCause = thrown instanceof Interruption || thrown instanceof AgentFailure;
    if (isCause || !this.hasOverflowed) return thrown;
    return this.overflow ?? new RangeError(overflowMessage);
  }

  reset(): void {
    this.unfinished = 0;
    this.overflow = undefined;
  }
}

type Tracked = { readonly tracker: EffectTracker };

/** Makes these methods, which have up to four parameters, report to their object's tracker. */
export function trackEffects<T extends Tracked>(prototype: T, names: readonly (keyof T)[]): void {
  for (const name of names) {
    const method = prototype[name] as (...given: unknown[]) => unknown;
    const tracked = function (this: T, a: unknown, b: unknown, c: unknown, d: unknown): unknown {
      const { tracker } = this;
      // Only fields are used here, since any further call could overflow too.
      tracker.unfinished++;
      try {
        const result = method.call(this, a, b, c, d);
        tracker.unfinished--;
        return result;
      } catch (error) {
        if (isStackOverflow(error)) tracker.overflow ??= error;
        else tracker.unfinished--;
        throw error;
      }
    };
    Object.defineProperty(prototype, name, { value: tracked });
  }
}
