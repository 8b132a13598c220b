// The identity of pending work. An activity's identity is its id and its idempotency key. Work that
// is caused by other work derives its identity from that work's, so that this cannot happen:
//
//   1. A backup has an alarm. The alarm fires, and its handler charges a customer.
//   2. The backup is restored, and the alarm fires again.
//   3. The charge has another idempotency key, and the customer pays twice.
//
// Each chain of causes begins with a random identity, such as that of an alarm which a client's
// request has set. So two grids, two entities, or two lives of one entity share no identity.
// The chain of a run begins with an identity from its key instead: see generations.ts.

import { optionsOf } from "../../contract/tags.ts";
import type { Json } from "../../data/data.ts";
import { wideHashOf } from "../../data/wide_hash.ts";
import type { Step } from "../step.ts";

/** What the running handler serves, if a restored grid would serve it again by itself. */
function causeOf({ scope }: Step): Json | undefined {
  if (scope?.cause !== undefined) return scope.cause;
  if (scope?.work === undefined) {
    // A client must not choose a cause, or it could make two of its requests share one charge.
    return scope?.caller?.slot?.[0] === "peers" ? optionsOf(scope.tag)?.identity : undefined;
  }
  const [id, work] = scope.work;
  if (work.kind === "activity") return id;
  // Work from before format 8 has no identity. A question's id is unique, but its `since` may move.
  return work.identity ?? (work.kind === "alarm" ? [id, work.since] : id);
}

/**
 * The identity of something that the running handler begins; undefined if the handler has no
 * cause. Each call gives another one.
 *
 * @param content What is begun. Other content gets another identity, whatever the order of calls.
 */
export function derivedIdentity(step: Step, content: Json): string | undefined {
  const { scope, self } = step;
  const cause = causeOf(step);
  if (scope === undefined || cause === undefined) return undefined;
  const first = wideHashOf([self, scope.key ?? null, cause, content]);
  const counts = scope.identities ??= new Map();
  const count = counts.get(first) ?? 0;
  counts.set(first, count + 1);
  return count === 0 ? first : wideHashOf([first, count]);
}

/** Like {@linkcode derivedIdentity}, but a handler without a cause begins a new chain. */
export function newIdentity(step: Step, content: Json): string {
  // The time and the work number tell apart the starts of a box that is given a fixed seed.
  return derivedIdentity(step, content) ??
    wideHashOf([step.wallNow, step.instance.ledger?.last ?? 0, step.random()]);
}
