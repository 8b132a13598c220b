// The messages of Gobby: between servers (their lease), between a server and the replicated group, between clients and
// servers, and between a client and its users, which are agents or programs.

import { z } from "zod";
import type { Received } from "../../core/contract/agent.ts";
import { leaseProtocol } from "../lease/protocol.ts";
import { agentSchema, groupProtocol, json } from "../group/protocol.ts";
import { answerVariants } from "../machine/variants.ts";
import { gobbyEvent } from "./machine/event.ts";
import { eventTarget, gobbyOperation } from "./machine/operation.ts";
import { gobbyResult } from "./machine/result.ts";
import { answerShapes, clientName, moreOperations } from "./service_operation.ts";

const count = z.int().nonnegative();
const client = clientName;

/** A server's answer to a request. */
export const replyOutcome = answerVariants("kind", {
  ...answerShapes,
  /** It was certainly not carried out, and asking again would not help. */
  refused: { why: z.string() },
});

export type ReplyOutcome = z.infer<typeof replyOutcome>;

export const watchEnd = z.discriminatedUnion("why", [
  /** Events that the watch has not received are no longer kept; `oldest` is the first revision still kept. */
  z.object({ why: z.literal("compacted"), oldest: count }),
  z.object({ why: z.literal("limit"), limit: z.string() }),
  /** The watch was to begin after `next`, the store's next revision: its revision came from another store. */
  z.object({ why: z.literal("future"), next: count }),
  /** The watch was for one event, which was sent. */
  z.object({ why: z.literal("told") }),
]);

export type WatchEnd = z.infer<typeof watchEnd>;

export const askOutcome = answerVariants("kind", {
  /** `ageMs` is the maximum age of a read that may be old: it includes everything acknowledged before that. */
  done: { result: gobbyResult, ageMs: count.optional() },
  /** `certain`: it did not happen, and will not. Otherwise it may have happened, or may still. */
  failed: { certain: z.boolean(), why: z.string() },
});

export type AskOutcome = z.infer<typeof askOutcome>;

/** The state of a session. In all but `safe`, users should stop the work that its locks protect. */
export const sessionState = z.enum(["safe", "jeopardy", "lost", "closed"]);

const clientProtocol = {
  /** Looks for the master. A client that has found none names itself, and may be served through another server. */
  checkMaster: z.object({ client: client.optional() }),
  /** Whether the sender is the master, and if not, which server it believes is. */
  master: z.object({
    mine: z.boolean(),
    term: count,
    master: agentSchema.nullable(),
    /** The name of the store that the master serves. */
    store: z.string().optional(),
    /** Whether the sender only forwards messages to the master. */
    forwards: z.boolean().optional(),
  }),
  open: z.object({ client }),
  /** A server may carry out only some of `more`. Its answer says how many. */
  request: z.object({
    client,
    seat: count,
    request: count,
    operation: gobbyOperation,
    more: moreOperations,
  }),
  /** Answers `open` with request 0. */
  reply: z.object({ client, request: count, term: count, outcome: replyOutcome }),
  keepAlive: z.object({ client, session: count, number: count }),
  keptAlive: z.object({ client, session: count, number: count, term: count, ended: z.boolean() }),
  /**
   * Asks for the events of `target` from `next` on, null for future events only, and confirms that earlier ones have
   * arrived. With `again`, everything sent since then counts as lost.
   */
  follow: z.object({
    client,
    watch: count,
    target: eventTarget,
    next: count.nullable(),
    oneShot: z.boolean(),
    again: z.boolean(),
  }),
  /** All events before `next` have arrived. */
  following: z.object({ client, watch: count, term: count, next: count }),
  /** All events from `from` up to but not including `next`. */
  news: z.object({
    client,
    watch: count,
    term: count,
    from: count,
    next: count,
    events: z.array(gobbyEvent),
  }),
  /** A read that any server may answer, from its own replica's copy. */
  staleRead: z.object({ client, number: count, operation: gobbyOperation }),
  /** `ageMs` is the maximum age of the state that was read; both are null if the server cannot tell. */
  staleReply: z.object({
    client,
    number: count,
    result: gobbyResult.nullable(),
    ageMs: count.nullable(),
  }),
  unfollow: z.object({ client, watch: count }),
  followEnded: z.object({ client, watch: count, term: count, end: watchEnd }),
};

/** With `session`, the operation gets the number of the client's session. The client opens one if necessary. */
const ask = z.object({
  id: count,
  operation: json,
  session: z.boolean().optional(),
  /** For a read without a session: how old the answer may be. */
  maxAgeMs: count.optional(),
  deadlineMs: z.int().min(1).max(86_400_000).optional(),
  /**
   * The client retries until it is done, even after the user was told that it failed. Default for what gives
   * something back: release, cancelWait, withdraw and closeSession. It may be carried out twice.
   */
  untilDone: z.boolean().optional(),
});

const userProtocol = {
  ask,
  /** The same as an `ask` for each, except that the first does not leave without the others. */
  askAll: z.object({ asks: z.array(ask).readonly() }),
  answer: z.object({ id: count, outcome: askOutcome }),
  /** Cancels a request: one that was not sent is dropped, and an acquire is withdrawn. */
  cancel: z.object({ id: count }),
  watch: z.object({
    id: count,
    target: eventTarget,
    from: z.int().min(1).optional(),
    oneShot: z.boolean().optional(),
  }),
  unwatch: z.object({ id: count }),
  /** The watch has begun, or has passed revisions without events for it: events come from revision `from` on. */
  watching: z.object({ id: count, from: count }),
  /** Events in order, without gaps or duplicates. `next` is the revision to go on from. */
  events: z.object({ id: count, next: count, events: z.array(gobbyEvent) }),
  watchEnded: z.object({ id: count, end: watchEnd }),
  /**
   * Subscribes the sender to the session's state. Each user that asks for something with the session is subscribed too.
   */
  attend: z.object({}),
  session: z.object({ state: sessionState, session: count }),
  /** A lock that the user got in the client's session was released by someone else. The session goes on. */
  revoked: z.object({ key: z.string(), token: count }),
};

/** What servers take and send. */
export const serverProtocol = {
  ...leaseProtocol,
  invoke: groupProtocol.invoke,
  result: groupProtocol.result,
  lead: groupProtocol.lead,
  look: groupProtocol.look,
  looked: groupProtocol.looked,
  leaderRead: groupProtocol.leaderRead,
  leaderResult: groupProtocol.leaderResult,
  review: groupProtocol.review,
  standing: groupProtocol.standing,
  /** Asks the master how far it is: up to which place in the log it knows that everything is carried out. */
  howFar: z.object({ number: count }),
  soFar: z.object({ number: count, place: count }),
  ...clientProtocol,
};

/** What clients take and send. */
export const gobbyClientProtocol = { ...clientProtocol, ...userProtocol };

export type ServerMessage<K extends keyof typeof serverProtocol> = Received<
  typeof serverProtocol,
  K
>;

export type ClientMessage<K extends keyof typeof gobbyClientProtocol> = Received<
  typeof gobbyClientProtocol,
  K
>;
