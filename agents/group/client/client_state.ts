// The attrs and the state of a vr_client.

import { z } from "zod";
import { passTo } from "../../../core/host/handlers/context.ts";
import type { ContextOf, StateOf } from "../../../core/contract/agent.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import type { AgentId } from "../../../core/id.ts";
import { lengths } from "../../../core/data/lengths.ts";
import { groupClientTimes } from "../../../core/grid/timing.ts";
import { agentIdAttr } from "../../ids.ts";
import { replicasAttr } from "../attrs.ts";
import {
  type Call,
  type CallOutcome,
  type Command,
  type GroupMessage,
  groupProtocol,
} from "../protocol.ts";
import { newGroupView } from "./view.ts";

/** How many calls may wait for their turn. */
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

/** How many calls may share a request. By default, a group puts no more into one message. */
export const requestCallsMax = 256;

/** Who waits for an answer. */
export interface Caller {
  readonly from: AgentId;
  readonly id: number;
}

/** A call that is answered by executing a command. */
export interface WaitingCall extends Caller {
  readonly command: DeepReadonly<Command>;
  readonly urgent: boolean;
  /** When the call fails if it has no answer. */
  readonly until: number;
  /** Whether it is the end of the first inquiry. */
  readonly isInquiry: boolean;
  /** Why its caller no longer waits, although the request under way has it. It is not sent again. */
  givenUp?: "late" | "cancelled";
}

/** A call for which the client first asks the replicas who they are. */
export type InquiryCall = Extract<DeepReadonly<Call>, { kind: "reconfigure" | "members" }>;
type Inquiry = Caller & { readonly call: InquiryCall };

export type Request = DeepReadonly<GroupMessage<"request">>;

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
    /** Inquiries that wait; the first is under way. They do not hold up the calls, since a replica may be down. */
    inquiries: new Array<Inquiry>(),
    /** When the first inquiry began; undefined if no inquiry waits, or its command is among the calls. */
    inquiredAt: undefined as number | undefined,
    /** The request that awaits its reply, if any, and how many of the first calls it has: none if it opens a session. */
    request: undefined as Request | undefined,
    sent: 0,
    /** How many calls the next request may have. */
    window: requestCallsMax,
    /** The session, 0 for none, and when it was opened, or opened again. */
    session: 0,
    openedAt: 0,
    /** The version of the machine's rules, by the latest reply; undefined for 1. */
    version: undefined as number | undefined,
    /** The number of the latest request. */
    requests: 0,
    retryMs: attrs.retryMs,
    /** The incarnations of the replicas that have answered `locate`, for the first inquiry. */
    located: new Map<AgentId, number>(),
    /** When to stop waiting for the other replicas to answer `locate`. */
    locatedAt: 0,
    /** The replicas that have answered since this client began. */
    reached: new Set<AgentId>(),
    /** Whether the replica on this box, if any, is known to have its disk, or to belong to the group no longer. */
    isSettled: attrs.replica === undefined,
  }),
} as const;

export type Client = StateOf<typeof parts>;
export type ClientContext = ContextOf<typeof parts>;

export function answerCall(
  { from, id }: Caller,
  outcome: CallOutcome,
  ctx: ClientContext,
  version?: number,
): void {
  if (from === ctx.self) return;
  const result = { type: "result", id, outcome, ...version !== undefined && { version } } as const;
  // What was applied has come as mail, and for this call alone.
  if (outcome.kind === "applied") passTo(ctx, from, result);
  else ctx.sendTo(from, result);
}

/** The outcome of a call whose time is over. */
export function late(certain: boolean, { attrs }: ClientContext): CallOutcome {
  return { kind: "failed", certain, why: `no answer within ${attrs.deadlineMs} ms` };
}

export const cancelled = { kind: "failed", certain: true, why: "the call was cancelled" } as const;
