// The operations that Gobby's servers send to the replicated group, and their results. Clients never send them.

import { z } from "zod";
import { quickCheck } from "../../core/schema/quick_check.ts";
import { variants } from "../machine/variants.ts";
import { gobbyEvent } from "./machine/event.ts";
import { eventTarget, gobbyOperation } from "./machine/operation.ts";
import { gobbyResult, refusal } from "./machine/result.ts";

const count = z.int().nonnegative();

export const clientNameMax = 300;

/** The name of one life of a client. */
export const clientName = z.string().min(1).max(clientNameMax);

/** How many operations one request of a client may have. */
export const requestOperationsMax = 256;

/** The operations of a request after its first. They are carried out in order, as far as there is room for results. */
export const moreOperations = z.array(gobbyOperation).max(requestOperationsMax - 1).optional();

/** The results of the first of those. The others were not carried out, and never will be by this request. */
const moreResults = z.array(z.discriminatedUnion("kind", [
  ...gobbyResult.options,
  z.object({ kind: z.literal("tooLong"), length: count }),
])).optional();

/** See {@linkcode moreResults}. */
export type MoreResult = NonNullable<z.infer<typeof moreResults>>[number];

/** One thing to be done. */
const serviceCall = variants("kind", {
  /** Gives a client its seat in the client table. */
  open: { client: clientName },
  /**
   * A client's request, carried out at most once. `seat` is the client's number in the client table, which no other client
   * has ever had, and `request` grows with each request.
   */
  request: {
    client: clientName,
    seat: count,
    request: z.int().positive(),
    operation: gobbyOperation,
    /** Only from version 2 on. If `operation` is a read, so are these. */
    more: moreOperations,
  },
  /** The master's own call, which is safe to repeat. */
  own: { operation: gobbyOperation },
});

/** Any operation of the group. */
export const serviceOperation = variants("kind", {
  beginTerm: {
    master: z.string(),
    /** A unique name for the store, if it has none yet. */
    store: z.string().optional(),
    /** Where revisions begin if nothing has happened yet. */
    first: count.optional(),
    /** Whether the state is from a backup: later changes, and what clients know of them, are lost. */
    restored: z.boolean().optional(),
  },
  /** Calls of the master of `term`, carried out in order, as long as there is room for their answers. */
  batch: {
    term: count,
    calls: z.array(serviceCall),
    /** How long the master has served in this term, in milliseconds, if there are keys with a lifetime. */
    servedMs: count.optional(),
    /** From version 2 on: the master has no watches and times no keys, so it needs few of the events. */
    isUnwatched: z.boolean().optional(),
  },
  /** Reads of a replica's own copy, carried out like the calls of a batch. */
  reads: { operations: z.array(gobbyOperation) },
  /** All deadlines, from number `skip` on. */
  deadlines: { term: count, skip: count },
  /** Events from a revision on. */
  events: { target: eventTarget, from: z.int().min(1), limit: z.int().min(1) },
});

/** The kinds of answers to a call. A server passes them on to its clients. */
export const answerShapes = {
  opened: { seat: count },
  /** `repeated`: it was carried out before, and this is the result from then. */
  done: { result: gobbyResult, repeated: z.boolean(), more: moreResults },
  /** The operation was carried out, but its result is too long to send. */
  tooLong: { length: count },
  /** A later request of the client was carried out. */
  stale: {},
  /** The client has lost its seat, so it is unknown whether the request was carried out. */
  expired: {},
};

export const serviceAnswer = variants("kind", answerShapes);

// `place` counts the operations that may write which the group has carried out, including this one.
const results = variants("kind", {
  termBegun: { term: count, revision: count, store: z.string().optional(), place: count },
  /** There is another master. Nothing was done. */
  deposed: { term: count, master: z.string() },
  batch: {
    /** Answers to the first calls. Those without an answer were not carried out. */
    answers: z.array(serviceAnswer),
    /** The revisions before and after. */
    before: count,
    after: count,
    /** All events of the revisions between, or null if there is no room for them. See also `isUnwatched`. */
    events: z.array(gobbyEvent).nullable(),
    place: count,
  },
  /** Answers to the first reads, and the term of the state. */
  reads: { answers: z.array(serviceAnswer), term: count, place: count },
  deadlines: {
    deadlines: z.array(z.strictObject({ ms: count, operation: gobbyOperation })),
    /** How many to skip next, or null for no more. */
    next: count.nullable(),
    revision: count,
    place: count,
  },
  events: { events: z.array(gobbyEvent), next: z.int().min(1), place: count },
});

/** The result of an operation of the group. */
export const serviceResult = z.discriminatedUnion("kind", [...results.options, refusal]);

export type ServiceCall = z.infer<typeof serviceCall>;

export type ServiceOperation = z.infer<typeof serviceOperation>;

export type ServiceAnswer = z.infer<typeof serviceAnswer>;

export type ServiceResult = z.infer<typeof serviceResult>;

const isServiceResult = quickCheck(serviceResult);

/** Parses a result of the service; undefined if it is not one. */
export function readServiceResult(result: unknown): ServiceResult | undefined {
  return isServiceResult(result) ? result as ServiceResult : serviceResult.safeParse(result).data;
}

/** An operation of the group, by its kind. */
export type ServiceOperationOf<Kind extends ServiceOperation["kind"]> = Extract<
  ServiceOperation,
  { kind: Kind }
>;

/** A result of the group, by its kind. */
export type ServiceOutcome<Kind extends ServiceResult["kind"]> = Extract<
  ServiceResult,
  { kind: Kind }
>;
