// The calls that have taken too long, and the rule by which a box recognises one that comes again.

import { withoutTags } from "../../../core/contract/tags.ts";
import {
  keyLengthMax,
  type LimitedCall,
  type OverrunCause,
} from "../../../core/contract/time_limit.ts";
import { digestOf } from "../../../core/data/digest.ts";
import { fieldsOf } from "../../../core/data/record.ts";

/** A call that has taken too long under the limit `ms`. See `LimitedCall` for its fields. */
export type Overrun = {
  readonly agent: string;
  readonly ms: number;
  readonly kind: string;
  readonly name: string;
  readonly key?: string;
  readonly id?: number;
  /** The digest of its message. The watchdog never sees a message, so its reports lack this. */
  readonly digest?: number;
  readonly cause?: OverrunCause;
  /** Set if even a brief run has filled the heap. The call is then refused without running. */
  readonly isFatal?: boolean;
  /** For a slow call that has returned within its limit: how long it has run. */
  readonly spentMs?: number;
};

/** An overrun, and when this box learned of it. */
type Known = { readonly overrun: Overrun; readonly at: number };

/** How many overruns are remembered. Further ones push out the oldest. */
export const overrunsMax = 64;

export function overrunOf(agent: string, ms: number, call: LimitedCall): Overrun {
  const { kind, name, key, id, message } = call;
  return {
    agent,
    ms,
    kind,
    name,
    ...key !== undefined && { key: key.slice(0, keyLengthMax) },
    ...id !== undefined && { id },
    ...message && { digest: digestOf(withoutTags(message)) },
  };
}

/** Whether a value from another process is an overrun. Its other fields are only compared. */
export function isOverrun(value: unknown): value is Overrun {
  const { agent, ms, kind, name, key = "", spentMs = 0 } = fieldsOf(value);
  return typeof ms === "number" && typeof spentMs === "number" &&
    [agent, kind, name, key].every((each) => typeof each === "string");
}

const names = ["agent", "ms", "kind", "name", "key"] as const;

/** Whether two calls run the same handler for the same entity. */
const areAlike = (a: Overrun, b: Overrun): boolean => names.every((name) => a[name] === b[name]);

/** Whether `call` is a copy of an earlier call, or brings the same message to the same entity. */
function repeats(call: Overrun, earlier: Overrun): boolean {
  if (!areAlike(call, earlier)) return false;
  if (earlier.digest !== undefined) return call.digest === earlier.digest;
  if (earlier.id !== undefined) return call.id === earlier.id;
  // A type and a key do not identify a message. It may run again, unless that would end the box.
  return call.kind !== "message" || earlier.cause === "memory";
}

/** Whether an overrun is of pending work. That never expires, since an activity may take hours to run again. */
const isWork = ({ id, kind }: Overrun) => id !== undefined && kind !== "message";

export class Overruns {
  /** The overruns, oldest first. */
  #known: Known[] = [];

  add(overrun: Overrun, at: number): void {
    this.#known = [...this.#known, { overrun, at }].slice(-overrunsMax);
  }

  /** The overruns of the same code, for any key and message, the oldest first. */
  ofCode(agent: string, { kind, name }: LimitedCall): Known[] {
    return this.#known.filter(({ overrun }) =>
      overrun.name === name && overrun.agent === agent && overrun.kind === kind
    );
  }

  /** The longest `spentMs` since a time, of one agent or of all. */
  longestMs(agent: string | undefined, since: number): number {
    return this.#known.reduce((most, { overrun, at }) => {
      const counts = at >= since && (agent ?? overrun.agent) === overrun.agent;
      return counts ? Math.max(most, Math.min(overrun.spentMs ?? 0, overrun.ms)) : most;
    }, 0);
  }

  /** The overruns that `call` repeats, the latest first. Those before `since` have expired. */
  of(call: Overrun, since = -Infinity): Overrun[] {
    return this.#known.filter(({ overrun, at }) =>
      (at >= since || isWork(overrun)) && repeats(call, overrun)
    )
      .map(({ overrun }) => overrun).reverse();
  }
}

/**
 * The pending work whose handler filled the heap at the last restart. If that work began and ended
 * between two syncs, the crash has lost it. Its request is then retried, begins the work again
 * under another id, and would crash the box each time. So the next call of that handler for that
 * entity is suspected, whatever its id.
 */
export class LostWork {
  #known: Known | undefined;

  /** Takes each overrun that has restarted the process, the oldest first. */
  inherit(overrun: Overrun, at: number): void {
    const last = this.#known?.overrun;
    const isFatal = last !== undefined && areAlike(last, overrun) && last.id !== overrun.id;
    const mayBeLost = overrun.cause === "memory" && isWork(overrun);
    this.#known = mayBeLost ? { overrun: { ...overrun, isFatal }, at } : undefined;
  }

  /** The overrun of the work that `call` may have begun again, unless it is older than `since`. */
  of(call: Overrun, since: number): Overrun[] {
    const known = this.#known;
    if (known === undefined || known.at < since || !areAlike(call, known.overrun)) return [];
    if (call.id !== known.overrun.id) return [known.overrun];
    // The same id shows that the work was stored.
    this.#known = undefined;
    return [];
  }

  /** Ends the suspicion if `call` has taken the lost work's place, since its failure is stored. */
  noteFailure(call: Overrun): void {
    if (this.#known && areAlike(call, this.#known.overrun)) this.#known = undefined;
  }
}
