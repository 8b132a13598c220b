// The results of Gobby's operations. A refused operation has changed nothing.

import { z } from "zod";
import type { Infer } from "../../../core/schema/schema.ts";
import { answerVariants } from "../../machine/variants.ts";
import { gobbyEvent, keyEntry } from "./event.ts";
import { type GobbyLimits, gobbyLimits, type LimitName } from "./limits.ts";
import { lockMode } from "./operation.ts";

const revision = z.int().min(0);
const key = z.string();
const session = z.int().min(1);
const token = z.int().min(1);
const count = z.int().min(0);
const name = z.string();
const atLeastOne = z.int().min(1);

const limitNames = Object.keys(gobbyLimits) as [LimitName, ...LimitName[]];

/** Why an operation was refused. */
export const refusal = answerVariants("why", {
  /** More was found than allowed, or less for a limit that ends in `Min`. */
  limit: { limit: z.enum(limitNames), found: z.int(), allowed: z.int() },
  /** The key has another modify revision; 0 for none. */
  revisionDiffers: { key, wanted: revision, found: revision },
  /** The lock is not held under the token: it was released, or its session ended. */
  fenced: { lock: key, token },
  writtenTwice: { key },
  unknownSession: { session },
  /** A session that holds the lock, its token and mode; there may be more. */
  held: { key, session, token, mode: lockMode },
  /** The lock is closed after a holder's session expired. */
  delayed: { key, token, delayMs: atLeastOne },
  /** The session holds the lock, or waits for it, in another mode. A lock must be released to change its mode. */
  otherMode: { key, mode: lockMode },
  notHeld: { key, token },
  notWaiting: { key, ticket: token },
  /** The session neither holds the lock nor waits for it. */
  notClaimed: { key, session },
  notDelayed: { key, token },
  /** The session was renewed since the expiry was decided. */
  renewed: { session, renewal: count },
  /** There is a later master. */
  staleTerm: { term: count, master: name },
  /** Some of the requested events are no longer kept; `oldest` is the first revision that is complete. */
  compacted: { from: revision, oldest: revision },
  /** There is no such revision yet. */
  future: { wanted: revision, revision },
}, { kind: z.literal("refused") });

const stepResults = {
  entry: { revision, entry: keyEntry.nullable() },
  /** `count` is of all keys in the range; `more` says whether some of them are left for a next page. */
  entries: { revision, entries: z.array(keyEntry), count, more: z.boolean() },
  keys: { revision, keys: z.array(key), count, more: z.boolean() },
  stored: { revision, version: atLeastOne },
  /** `more` says whether a deleteRange has left keys in its range. */
  deleted: { revision, count, more: z.boolean() },
};

export const stepResult = answerVariants("kind", stepResults);

const results = answerVariants("kind", {
  ...stepResults,
  /** `succeeded` says which branch was carried out: `then`, or else `else`. */
  transaction: { revision, succeeded: z.boolean(), results: z.array(stepResult) },
  keyExpired: { revision },

  /** `keys` counts its ephemeral keys, `locks` those that it holds or waits for. */
  session: {
    revision,
    session,
    client: name,
    ttlMs: atLeastOne,
    renewal: count,
    keys: count,
    locks: count,
  },
  sessionEnded: { revision },
  termBegun: { revision, term: count },

  acquired: { token },
  /** The session waits behind `ahead` others; an event with the ticket will report the grant. */
  waiting: { ticket: token, ahead: count },
  released: { revision },
  waitCancelled: { revision },
  lockDelayEnded: { revision },
  /** The first holders and waiters, and how many there are. */
  lock: {
    revision,
    holders: z.array(z.object({ session, token, mode: lockMode })),
    waiters: z.array(z.object({ session, ticket: token, mode: lockMode })),
    holderCount: count,
    waiterCount: count,
    delay: z.object({ token, delayMs: atLeastOne }).nullable(),
  },

  /** Whole revisions, up to but not including `next`, the revision to go on from. */
  events: { events: z.array(gobbyEvent), next: atLeastOne },
  compacted: { oldest: atLeastOne },
  /** `store` is the unique name of the store. */
  status: {
    store: name.optional(),
    revision,
    oldest: atLeastOne,
    term: count,
    master: name,
    keys: count,
    length: count,
    sessions: count,
    locks: count,
    claims: count,
    events: count,
  },
});

export const gobbyResult = z.discriminatedUnion("kind", [...results.options, refusal]);

/**
 * A result of Gobby.
 *
 * @internal
 */
export type GobbyResult = Infer<typeof gobbyResult>;

/** A result of Gobby, by its kind. */
export type GobbyOutcome<Kind extends GobbyResult["kind"]> = Extract<GobbyResult, { kind: Kind }>;

/** @internal */
type RefusalSchema = typeof refusal;

/** Says in `why` why nothing was done, with what a program needs to know about that reason. */
export type Refusal = Infer<RefusalSchema>;

export type TransactionStepResult = z.infer<typeof stepResult>;

/** A refusal if `found` is more than a limit allows; of a limit that ends in `Min`, if it is less. */
export function refusalByLimit(
  limits: GobbyLimits,
  limit: LimitName,
  found: number,
): Refusal | undefined {
  const allowed = limits[limit];
  const passes = limit.endsWith("Min") ? found >= allowed : found <= allowed;
  return passes ? undefined : { kind: "refused", why: "limit", limit, found, allowed };
}
