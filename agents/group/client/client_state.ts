// The attrs and the state of a vr_client.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import type { AgentId } from "../../../core/id.ts";
import { lengths } from "../../../core/data/lengths.ts";
import { groupClientTimes } from "../../../core/grid/timing.ts";
import { agentIdAttr } from "../../ids.ts";
import { replicasAttr } from "../attrs.ts";
import {
  type CallOutcome,
  type GroupCall,
  type GroupCommand,
  type GroupMessage,
  groupProtocol,
} from "../protocol.ts";
import { newGroupView } from "./view.ts";
import type { SystemContext } from "../../../core/host/system_agent.ts";

/** The maximum number of queued calls. Further calls fail at once. */
export const callsMax = 4096;

const recordSchema = z.object({ incarnation: z.int().positive() });

const attrsSchema = z.strictObject({
  replicas: replicasAttr
    .describe("All replicas of the group, spares included"),
  replica: agentIdAttr.optional()
    .describe(
      "The replica on the same box: if it has lost its disk, the client lets the group take it in again",
    ),
  joins: z.boolean().default(false)
    .describe(
      "Whether the group takes in the replica on the same box even if it never was a member",
    ),
  retryMs: z.int().min(1).max(60_000).default(groupClientTimes.retryMs)
    .describe("How long to wait for an answer before the first retry; later waits grow"),
  retryMsMax: z.int().min(1).max(600_000).default(groupClientTimes.retryMsMax)
    .describe("The longest wait between two retries"),
  deadlineMs: z.int().min(1).max(3_600_000).default(groupClientTimes.deadlineMs)
    .describe("Time limit for each operation, including the time in the queue"),
  requestLength: z.int().min(0).max(lengths.answer).default(100_000)
    .describe(
      "How many characters of operations may share a request; with 0, each has its own request",
    ),
});

/**
 * The maximum number of calls in one request. It equals the default of a replica's
 * `batch.operations`.
 */
export const requestCallsMax = 256;

/** Identifies a call: the agent that waits for the result, and the id that it chose. */
export interface CallIdentity {
  readonly from: AgentId;
  readonly id: number;
}

/** A call that is answered by executing a command. */
export interface WaitingCall extends CallIdentity {
  readonly command: DeepReadonly<GroupCommand>;
  readonly urgent: boolean;
  /** The call's deadline. */
  readonly until: number;
  /**
   * Whether this is the command of the running `reconfigure` inquiry, which ends with its outcome.
   */
  readonly isInquiry: boolean;
  /**
   * Set if the call timed out or was cancelled while in flight. Such a call is not put into a later
   * request.
   */
  givenUp?: "late" | "cancelled";
}

/** A call for which the client must first ask the replicas for their incarnations and epoch. */
export type InquiryCall = Extract<DeepReadonly<GroupCall>, { kind: "reconfigure" | "members" }>;
type Inquiry = CallIdentity & { readonly call: InquiryCall };

export type GroupRequest = DeepReadonly<GroupMessage<"request">>;

export const parts = {
  attrs: attrsSchema,
  protocol: groupProtocol,
  timers: ["retry", "deadline", "locate", "inquiry", "renew"],
  record: recordSchema,
  durable: () => ({ incarnation: 0 }),
  init: (attrs: z.infer<typeof attrsSchema>) => ({
    group: newGroupView(attrs.replicas),
    /** The replica that forwards requests, while the primary itself does not answer. */
    through: undefined as AgentId | undefined,
    /** Calls that wait, in the order in which they were made. */
    calls: new Array<WaitingCall>(),
    /**
     * The queued `members` and `reconfigure` calls; the first is running. They have their own
     * queue, so that waiting for a replica that is down does not block `calls`.
     */
    inquiries: new Array<Inquiry>(),
    /**
     * When the running inquiry began; undefined if no inquiry runs, or it has already queued its
     * command in `calls`.
     */
    inquiredAt: undefined as number | undefined,
    /**
     * The request in flight, if any. It carries the first `sent` entries of `calls`; `sent` is 0 if
     * the request opens a session.
     */
    request: undefined as GroupRequest | undefined,
    sent: 0,
    /** The current limit on the number of calls in one request. */
    window: requestCallsMax,
    /** The session's number, or 0 for none. `openedAt` is when it was last opened or confirmed. */
    session: 0,
    openedAt: 0,
    /** The state machine's version according to the latest reply; undefined for version 1. */
    version: undefined as number | undefined,
    /** The number of the latest request. */
    requests: 0,
    retryMs: attrs.retryMs,
    /** The incarnations of the replicas that have answered `locate` during the running inquiry. */
    located: new Map<AgentId, number>(),
    /** When to stop waiting for the other replicas to answer `locate`. */
    locatedAt: 0,
    /** The replicas that have sent a `group` message since this client started. */
    reached: new Set<AgentId>(),
    /**
     * Whether it is known that no replica on this box needs admission: the box has no replica, or
     * that is a member with its current incarnation, or it is meant to stay out of the group.
     */
    isSettled: attrs.replica === undefined,
  }),
} as const;

export type GroupClientState = StateOf<typeof parts>;
export type GroupClientContext = SystemContext<ContextOf<typeof parts>>;

export function answerCall(
  { from, id }: CallIdentity,
  outcome: CallOutcome,
  ctx: GroupClientContext,
  version?: number,
): void {
  if (from === ctx.self) return;
  const result = { type: "result", id, outcome, ...version !== undefined && { version } } as const;
  // `passTo` skips the copy that `sendTo` makes. That is safe for an operation's result, which
  // arrived in a message and belongs to this call alone.
  if (outcome.kind === "applied") ctx.system.passTo(from, result);
  else ctx.sendTo(from, result);
}

/** The outcome of a call that has timed out. `certain` means that the command was not executed. */
export function late(certain: boolean, { attrs }: GroupClientContext): CallOutcome {
  return { kind: "failed", certain, why: `no answer within ${attrs.deadlineMs} ms` };
}

export const cancelled = { kind: "failed", certain: true, why: "the call was cancelled" } as const;
