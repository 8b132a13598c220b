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

/** An overrun, and when this box has learned of it. */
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

/** Whether `call` is a copy of an earlier call, or brings the same message to the same entity. */
function repeats(call: Overrun, earlier: Overrun): boolean {
  const names = ["agent", "ms", "kind", "name", "key"] as const;
  if (names.some((field) => call[field] !== earlier[field])) return false;
  if (earlier.digest !== undefined) return call.digest === earlier.digest;
  if (earlier.id !== undefined) return call.id === earlier.id;
  // A type and a key do not identify a message. It may run again, unless that would end the box.
  return call.kind !== "message" || earlier.cause === "memory";
}

/** The overrun of pending work never expires, since an activity may take hours to run again. */
const isWork = ({ id, kind }: Overrun) => id !== undefined && kind !== "message";

export class Overruns {
  /** The oldest first. */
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
