// The client of a group. It sends requests on behalf of programs and terminals, finds the primary, and follows it
// through view changes and reconfigurations. If it cannot reach the primary, it goes through a replica that can. When an
// operation fails, it says whether it certainly did not happen.
//
// client_calls.ts sends the requests, client_inquiries.ts asks who the replicas are, and client_changes.ts changes them.

import { awaitsField } from "../../../core/contract/agent.ts";
import { type AgentDefinition, defineAgent } from "../../../core/definitions/define.ts";
import {
  cancel,
  finishRequest,
  onDeadline,
  onRetry,
  proceed,
  takeOutcome,
} from "./client_calls.ts";
import { reconfigure, renew } from "./client_changes.ts";
import { endInquiry, inquire, locate, membersOf } from "./client_inquiries.ts";
import {
  answerCall,
  callsMax,
  type Client,
  type ClientContext,
  late,
  parts,
  type Request,
} from "./client_state.ts";
import type { GroupMessage } from "../protocol.ts";
import { learnGroup, learnView, newGroupView, primaryOfView, rename } from "./view.ts";

/** How often a client looks whether the group has taken in the replica on its box. */
const renewMs = 500;

/**
 * The rules of a client that depend only on their arguments. A test can break one to check that the error is noticed.
 */
export type VrClientRules = typeof vrClientRules;

/** See {@linkcode VrClientRules}. */
export const vrClientRules = {
  /** Section 4.1: whether a reply belongs to this request. Other requests may have the same number. */
  isAnswer(reply: GroupMessage<"reply">, { client, session, request }: Request): boolean {
    return reply.client === client && reply.session === session && reply.request === request;
  },

  /**
   * The incarnation of a client that starts with an empty disk. If it had lost its disk and counted from 1 again, it
   * would take up the session of an earlier life, whose request numbers are used up. The group would ignore its requests
   * as stale, without an answer.
   */
  firstIncarnation(wallNow: number): number {
    return 1 + Math.floor(wallNow);
  },
};

/** Makes the agent type `vr_client`, which sends requests to a group of `vr_replica`s for other agents. */
export function makeVrClient(rules: VrClientRules = vrClientRules): AgentDefinition {
  return defineAgent({
    ...parts,
    type: "vr_client",
    doc:
      "Asks a group of vr_replicas on behalf of others: invoke is answered by a result. Concurrent calls share requests, and take effect in their order.",
    apply(durable, record) {
      durable.incarnation = record.incarnation;
    },
    start(state, ctx) {
      // Section 4.5: after a crash a client must not reuse a request number. In the paper it asks the replicas for the
      // latest one. Here each life of a client has its own number and its own session, which does not depend on
      // requests that are still under way. The first number is the time of day, so that a client that has lost its disk
      // does not take up the session of an earlier life, and get the answers to that life's requests. If its clock was
      // set back, the group says that it is outlived.
      const { incarnation } = state.durable;
      ctx.append({
        incarnation: incarnation > 0 ? incarnation + 1 : rules.firstIncarnation(ctx.wallNow),
      });
      // A disk is lost only while its box is down.
      if (ctx.attrs.replica !== undefined) ctx.setTimer("renew", 0);
    },
    on: {
      invoke(state, call, ctx) {
        queueCall(state, call, ctx);
        proceed(state, ctx);
      },
      invokeAll(state, { calls }, ctx) {
        for (const call of calls) queueCall(state, call, ctx);
        proceed(state, ctx);
      },
      cancel: (state, { id }, ctx) => cancel(state, { from: ctx.from, id }, ctx),
      reply: (state, message, ctx) => onReply(state, message, ctx, rules),
      group: (state, message, ctx) => onGroup(state, message, ctx),
    },
    onTimer: {
      retry: onRetry,
      deadline: onDeadline,
      locate(state, ctx) {
        const call = state.inquiries[0]?.call;
        if (call?.kind === "reconfigure") reconfigure(state, call, ctx);
        else if (call?.kind === "members") {
          const isOver = ctx.now >= state.locatedAt && state.located.size > 0;
          if (isOver) endInquiry(state, membersOf(state), ctx);
          else locate(state, [], ctx);
        }
      },
      inquiry: (state, ctx) => endInquiry(state, late(true, ctx), ctx),
      renew(state, ctx) {
        const { replica, joins } = ctx.attrs;
        if (replica === undefined) return;
        for (const agent of joins ? state.group.known : [replica]) {
          ctx.sendTo(agent, { type: "locate" });
        }
        ctx.setTimer("renew", renewMs);
      },
    },
    ...{
      "~liveAttrs": ["replicas", "replica", "joins", "retryMs", "retryMsMax", "deadlineMs"],
      "~regrid": onRegrid,
    } as object,
    /** The next box must not be stopped before the group has as many replicas again as it should have. */
    status({ isSettled, request }) {
      if (!isSettled) return { ready: false, [awaitsField]: "its replica to be a member" };
      return request?.command.kind === "open" ? { [awaitsField]: "an answer from its group" } : {};
    },
    check(state) {
      if (state.calls.length > callsMax) throw new Error(`${state.calls.length} calls wait`);
      if (state.request !== undefined && state.calls.length === 0) {
        throw new Error("a request is under way, but no call waits for it");
      }
    },
  });
}

/** The built-in `vr_client`. */
export const vrClient: AgentDefinition = makeVrClient();

/**
 * A `vr_client` in a program, which may outlive a restore of its group to an earlier epoch. So it learns the members anew
 * whenever the boxes tell of another grid.
 */
export const externalVrClient: AgentDefinition = {
  ...vrClient,
  ...{
    "~regrid"(state: Client, ctx: ClientContext): void {
      state.group = newGroupView(ctx.attrs.replicas);
      // An inquiry must not end on the answers that the former view followed from.
      state.located.clear();
      onRegrid(state, ctx);
    },
  } as object,
};

/** Its calls go on, and so does its session. The replica on its box may be another one. */
function onRegrid(state: Client, ctx: ClientContext): void {
  rename(state.group, ctx.attrs.replicas);
  if (state.through && !ctx.attrs.replicas.includes(state.through)) state.through = undefined;
  state.isSettled = ctx.attrs.replica === undefined;
  if (!state.isSettled) ctx.setTimer("renew", 0);
  state.retryMs = ctx.attrs.retryMs;
  onRetry(state, ctx);
}

function onReply(
  state: Client,
  message: GroupMessage<"reply">,
  ctx: ClientContext,
  rules: VrClientRules,
): void {
  if (learnView(state.group, message)) ctx.reply({ type: "locate" });
  if (state.request !== undefined && rules.isAnswer(message, state.request)) {
    state.through = ctx.from === primaryOfView(state.group) ? undefined : ctx.from;
    state.version = message.version;
    finishRequest(state, takeOutcome(state, message.outcome, ctx), ctx);
  }
}

/** A replica says what it knows of the group. */
function onGroup(state: Client, message: GroupMessage<"group">, ctx: ClientContext): void {
  const news = learnGroup(state.group, message);
  state.reached.add(ctx.from);
  if (ctx.from === ctx.attrs.replica) renew(state, message, ctx);
  if (ctx.from === primaryOfView(state.group)) state.through = undefined;
  if (state.request !== undefined && news) {
    ctx.sendTo(primaryOfView(state.group), state.request);
  }
  const call = state.inquiredAt === undefined ? undefined : state.inquiries[0]?.call;
  if (call === undefined) return;
  const awaited = call.kind === "reconfigure" ? call.replicas : state.group.known;
  if (awaited.includes(ctx.from)) state.located.set(ctx.from, message.incarnation);
  if (!awaited.every((agent) => state.located.has(agent))) return;
  if (call.kind === "reconfigure") reconfigure(state, call, ctx);
  else endInquiry(state, membersOf(state), ctx);
}

/** Queues a call, or refuses it if too many wait. */
function queueCall(
  state: Client,
  { id, command, urgent = false }: Omit<GroupMessage<"invoke">, "type">,
  ctx: ClientContext,
): void {
  const { from } = ctx;
  if (state.calls.length + state.inquiries.length >= callsMax) {
    const why = `${callsMax} calls are waiting`;
    answerCall({ from, id }, { kind: "failed", certain: true, why }, ctx);
  } else if (command.kind === "reconfigure" || command.kind === "members") {
    state.inquiries.push({ from, id, call: command });
    if (state.inquiries.length === 1) inquire(state, ctx);
  } else {
    const until = ctx.now + ctx.attrs.deadlineMs;
    state.calls.push({ from, id, command, urgent, until, isInquiry: false });
  }
}
