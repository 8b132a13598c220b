// The calls that have lately taken too long, so that the same call does not block a box for the whole limit again.

import { withoutTags } from "../../../core/contract/tags.ts";
import { keyLengthMax, type LimitedCall } from "../../../core/contract/time_limit.ts";
import { digestOf } from "../../../core/data/digest.ts";
import { fieldsOf } from "../../../core/data/record.ts";

/** A call that has not returned within `ms`. Without `digest` it stands for any message of its name and key. */
export type Overrun = {
  readonly agent: string;
  readonly ms: number;
  readonly kind: string;
  readonly name: string;
  readonly key?: string;
  readonly digest?: number;
  readonly requestId?: string;
};

/** An overrun, and when this box has learned of it. */
export type Known = { readonly overrun: Overrun; readonly at: number };

/** How many overruns are remembered. Further ones push out the oldest. */
export const overrunsMax = 64;

export function overrunOf(agent: string, ms: number, call: LimitedCall): Overrun {
  const { kind, name, key, message } = call;
  const requestId = call.requestId?.();
  return {
    agent,
    ms,
    kind,
    name,
    ...key !== undefined && { key: key.slice(0, keyLengthMax) },
    ...message && { digest: digestOf(withoutTags(message)) },
    ...requestId !== undefined && { requestId },
  };
}

/** Whether a value from another process is an overrun. Its other fields are only compared. */
export function isOverrun(value: unknown): value is Overrun {
  const { agent, ms, kind, name, key = "" } = fieldsOf(value);
  return typeof ms === "number" &&
    [agent, kind, name, key].every((each) => typeof each === "string");
}

const isAlike = (a: Overrun, agent: string, ms: number, b: Pick<Overrun, "kind" | "name">) =>
  a.name === b.name && a.agent === agent && a.ms === ms && a.kind === b.kind;

export class Overruns {
  readonly #keptMs: number;
  /** The oldest first. */
  #known: Known[] = [];

  constructor(keptMs: number) {
    this.#keptMs = keptMs;
  }

  add(overrun: Overrun, at: number): void {
    const { agent, ms, key, digest } = overrun;
    const others = this.#known.filter(({ overrun: each }) =>
      !(isAlike(each, agent, ms, overrun) && each.key === key &&
        (each.digest ?? digest) === digest)
    );
    this.#known = [...others, { overrun, at }].slice(-overrunsMax);
  }

  all(now: number): readonly Known[] {
    while (this.#known.length > 0 && (this.#known[0]?.at ?? now) < now - this.#keptMs) {
      this.#known.shift();
    }
    return this.#known;
  }

  /** The overruns of the same code under the same limit, for any key and message. */
  alike(agent: string, ms: number, call: LimitedCall, now: number): readonly Known[] {
    const all = this.all(now);
    return all.length === 0 ? all : all.filter(({ overrun }) => isAlike(overrun, agent, ms, call));
  }

  /** The overrun of the same code, key and message. */
  find(agent: string, ms: number, call: LimitedCall, now: number): Known | undefined {
    return this.alike(agent, ms, call, now).find(({ overrun: { key, digest } }) =>
      key === call.key?.slice(0, keyLengthMax) &&
      (digest === undefined || digest === overrunOf(agent, ms, call).digest)
    );
  }
}
