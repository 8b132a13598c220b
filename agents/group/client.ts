// The client of a group. It sends requests on behalf of programs and terminals, finds the primary, and follows it
// through view changes and reconfigurations. If it cannot reach the primary, it goes through a replica that can. When an
// operation fails, it says whether it certainly did not happen.

import { z } from "zod";
import { awaitsField, type ContextOf, type StateOf } from "../../core/agent.ts";
import type { DeepReadonly } from "../../core/data.ts";
import { type AgentDefinition, defineAgent } from "../../core/define.ts";
import type { AgentId } from "../../core/id.ts";
import { lengths, sizeFault } from "../../core/lengths.ts";
import { replicasAttr } from "./attrs.ts";
import { agentIdAttr } from "../ids.ts";
import { learnGroup, learnView, newGroupView, primaryOfView } from "./view.ts";
import {
  type Call,
  type CallOutcome,
  type Command,
  type GroupMessage,
  groupProtocol,
  type Member,
  type Outcome,
} from "./protocol.ts";

/** How many calls may wait for their turn. */
export const callsMax = 1024;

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
  retryMs: z.int().min(1).max(60_000).default(60)
    .describe("How long to wait for an answer before the first retry; later waits grow"),
  retryMsMax: z.int().min(1).max(600_000).default(500)
    .describe("The longest wait between two retries"),
  deadlineMs: z.int().min(1).max(3_600_000).default(10_000)
    .describe("Time limit for each operation, including the time in the queue"),
});

/** How often a client looks whether the group has taken in the replica on its box. */
const renewMs = 500;

/**
 * How long a client relies on its session. The group forgets the clients that were idle longest, when many others have
 * come. If a client learned that only from the answer to a command, it could not tell whether an earlier copy of the
 * command had been executed.
 */
const sessionMs = 60_000;

/** Who waits for an answer. */
interface Caller {
  readonly from: AgentId;
  readonly id: number;
}

/** A call that is answered by executing a command. */
interface WaitingCall extends Caller {
  readonly command: DeepReadonly<Command>;
  readonly urgent: boolean;
  /** When the call fails if it has no answer. */
  readonly until: number;
  /** Whether it is the end of the first inquiry. */
  readonly isInquiry: boolean;
}

/** A call for which the client first asks the replicas who they are. */
type InquiryCall = Extract<DeepReadonly<Call>, { kind: "reconfigure" | "members" }>;
type Inquiry = Caller & { readonly call: InquiryCall };

type Request = DeepReadonly<GroupMessage<"request">>;

const parts = {
  attrs: attrsSchema,
  protocol: groupProtocol,
  timers: ["retry", "deadline", "locate", "inquiry", "renew"],
  record: recordSchema,
  durable: () => ({ incarnation: 0 }),
  init: (attrs: z.infer<typeof attrsSchema>) => ({
    group: newGroupView(attrs.replicas),
    /** The replica that forwards requests, while the primary itself does not answer. */
    through: undefined as AgentId | undefined,
    /** Calls that wait; the first is under way. */
    calls: new Array<WaitingCall>(),
    /** Inquiries that wait; the first is under way. They do not hold up the calls, since a replica may be down. */
    inquiries: new Array<Inquiry>(),
    /** When the first inquiry began; undefined if no inquiry waits, or its command is among the calls. */
    inquiredAt: undefined as number | undefined,
    /** The request for the first call that awaits its reply, if any. */
    request: undefined as Request | undefined,
    /** The session, 0 for none, and when it was opened, or opened again. */
    session: 0,
    openedAt: 0,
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

type Client = StateOf<typeof parts>;
type ClientContext = ContextOf<typeof parts>;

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
      "Asks a group of vr_replicas on behalf of others: invoke is answered by a result, one at a time.",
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
      invoke(state, { id, command, urgent = false }, ctx) {
        const caller = { from: ctx.from, id };
        if (state.calls.length + state.inquiries.length >= callsMax) {
          const why = `${callsMax} calls are waiting`;
          return answer(caller, { kind: "failed", certain: true, why }, ctx);
        }
        if (command.kind === "reconfigure" || command.kind === "members") {
          state.inquiries.push({ ...caller, call: command });
          if (state.inquiries.length === 1) inquire(state, ctx);
        } else {
          const until = ctx.now + ctx.attrs.deadlineMs;
          enqueue(state, { ...caller, command, urgent, until, isInquiry: false }, ctx);
        }
      },
      cancel: (state, { id }, ctx) => cancel(state, { from: ctx.from, id }, ctx),
      reply(state, message, ctx) {
        if (learnView(state.group, message)) ctx.reply({ type: "locate" });
        if (state.request !== undefined && rules.isAnswer(message, state.request)) {
          state.through = ctx.from === primaryOfView(state.group) ? undefined : ctx.from;
          takeOutcome(state, message.outcome, ctx);
        }
      },
      group(state, message, ctx) {
        const news = learnGroup(state.group, message);
        state.reached.add(ctx.from);
        if (ctx.from === ctx.attrs.replica) renew(state, message.incarnation, ctx);
        if (ctx.from === primaryOfView(state.group)) state.through = undefined;
        if (state.request !== undefined && news) {
          ctx.sendTo(primaryOfView(state.group), state.request);
        }
        const call = state.inquiredAt === undefined ? undefined : state.inquiries[0]?.call;
        if (call?.kind === "reconfigure") {
          if (call.replicas.includes(ctx.from)) state.located.set(ctx.from, message.incarnation);
          if (call.replicas.every((agent) => state.located.has(agent))) {
            reconfigure(state, call, ctx);
          }
        } else if (call?.kind === "members") {
          if (state.group.known.includes(ctx.from)) {
            state.located.set(ctx.from, message.incarnation);
          }
          if (state.group.known.every((agent) => state.located.has(agent))) {
            endInquiry(state, membersOf(state), ctx);
          }
        }
      },
    },
    onTimer: {
      retry(state, ctx) {
        if (state.request === undefined) return;
        // Replicas refuse what is too large, but links and boxes drop the largest operations on their way.
        const why = sizeFault(state.request.command, lengths.operation);
        if (why !== undefined) return finish(state, { kind: "failed", certain: true, why }, ctx);
        // Section 4.1: a client that gets no answer asks all replicas.
        sendToAll(state, state.request, ctx);
        // If no answer comes to that either, this client alone may have lost its link to the primary.
        state.request = { ...state.request, forward: true };
        state.retryMs = Math.min(ctx.attrs.retryMsMax, Math.ceil(1.5 * state.retryMs));
        ctx.setTimer("retry", [state.retryMs, 1.5 * state.retryMs]);
      },
      locate(state, ctx) {
        const call = state.inquiries[0]?.call;
        if (call?.kind === "reconfigure") reconfigure(state, call, ctx);
        else if (call?.kind === "members") {
          const isOver = ctx.now >= state.locatedAt && state.located.size > 0;
          if (isOver) endInquiry(state, membersOf(state), ctx);
          else locate(state, [], ctx);
        }
      },
      inquiry(state, ctx) {
        const why = `no answer within ${ctx.attrs.deadlineMs} ms`;
        endInquiry(state, { kind: "failed", certain: true, why }, ctx);
      },
      renew(state, ctx) {
        const { replica, joins } = ctx.attrs;
        if (replica === undefined) return;
        for (const agent of joins ? state.group.known : [replica]) {
          ctx.sendTo(agent, { type: "locate" });
        }
        ctx.setTimer("renew", renewMs);
      },
      deadline(state, ctx) {
        // While a session is being opened, the command itself was never sent.
        const certain = state.request === undefined || state.request.command.kind === "open";
        // The deadline may be too short to ask others than the primary, so the next call begins with one of them.
        const { known } = state.group;
        const others = known.filter((agent) => agent !== primaryOfView(state.group));
        const at = state.through === undefined ? 0 : others.indexOf(state.through) + 1;
        state.through = others[at % others.length];
        failLate(state, certain, ctx);
      },
    },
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

function enqueue(state: Client, call: WaitingCall, ctx: ClientContext): void {
  state.calls.push(call);
  if (state.calls.length === 1) begin(state, ctx);
}

/** Drops a call, unless its command was sent: then it may be carried out, and the next one must not overtake it. */
function cancel(state: Client, { from, id }: Caller, ctx: ClientContext): void {
  const isIt = (call: Caller) => call.from === from && call.id === id;
  const outcome = { kind: "failed", certain: true, why: "the call was cancelled" } as const;
  const place = state.calls.findIndex(isIt);
  if (place === 0 && state.request?.command.kind === "open") return finish(state, outcome, ctx);
  const [call] = place > 0 ? state.calls.splice(place, 1) : [];
  if (call?.isInquiry === true) return endInquiry(state, outcome, ctx);
  if (call !== undefined) return answer(call, outcome, ctx);
  if (place === 0) return;
  const inquiry = state.inquiries.findIndex(isIt);
  if (inquiry === 0) endInquiry(state, outcome, ctx);
  else if (inquiry > 0) {
    state.inquiries.splice(inquiry, 1);
    answer({ from, id }, outcome, ctx);
  }
}

/** Begins the first waiting call. */
function begin(state: Client, ctx: ClientContext): void {
  const [call] = state.calls;
  if (call === undefined) return;
  if (ctx.now >= call.until) return failLate(state, true, ctx);
  ctx.setTimer("deadline", call.until - ctx.now);
  proceed(state, call.command, ctx);
}

/** Fails the first call, whose time is over. */
function failLate(state: Client, certain: boolean, ctx: ClientContext): void {
  const why = `no answer within ${ctx.attrs.deadlineMs} ms`;
  finish(state, { kind: "failed", certain, why }, ctx);
}

/** Begins the first inquiry. */
function inquire(state: Client, ctx: ClientContext): void {
  const call = state.inquiries[0]?.call;
  if (call === undefined) return;
  const { deadlineMs } = ctx.attrs;
  ctx.setTimer("inquiry", deadlineMs);
  state.inquiredAt = ctx.now;
  state.located.clear();
  // For the list of members a missing answer does no harm, so the client waits less long for replicas that are down.
  const isChange = call.kind === "reconfigure";
  state.locatedAt = ctx.now + Math.floor(deadlineMs / (isChange ? 2 : 10));
  locate(state, isChange ? call.replicas : [], ctx);
}

/** No more answers of replicas are needed for the first inquiry. */
function stopLocating(state: Client, ctx: ClientContext): void {
  state.inquiredAt = undefined;
  ctx.clearTimer("locate");
  ctx.clearTimer("inquiry");
}

/** Ends the first inquiry, and begins the next. */
function endInquiry(state: Client, outcome: CallOutcome, ctx: ClientContext): void {
  stopLocating(state, ctx);
  const inquiry = state.inquiries.shift();
  if (inquiry !== undefined) answer(inquiry, outcome, ctx);
  inquire(state, ctx);
}

/** Whether the group must take in the replica on this box. One that was removed stays out. */
function isMissing({ group }: Client, incarnation: number, { attrs }: ClientContext): boolean {
  const member = group.members.find(({ agent }) => agent === attrs.replica);
  return member === undefined ? attrs.joins : member.incarnation !== incarnation;
}

/**
 * If the replica on this box has lost its disk, or is new, asks for the same members and its present incarnation. The
 * group refuses that if its epoch is later than this client knows; then the client asks again. The first member leads
 * the new epoch, so it is the present primary, and the replica that has to fetch everything comes last.
 */
function renew(state: Client, incarnation: number, ctx: ClientContext): void {
  state.isSettled = !isMissing(state, incarnation, ctx);
  if (state.isSettled) return ctx.clearTimer("renew");
  const { attrs: { replica, deadlineMs }, self, now } = ctx;
  if (replica === undefined) return;
  const isAsked = state.calls.some(({ from }) => from === self);
  if (isAsked || state.calls.length >= callsMax) return;
  const { epoch, members } = state.group;
  const primary = primaryOfView(state.group);
  const others = members.filter(({ agent }) => agent !== replica);
  // Boxes that still have the old grid file refuse to link to a new one. If it joined before a majority knew it, the loss
  // of a single box could leave no replica that reaches a majority.
  const isNew = others.length === members.length;
  const reached = others.filter(({ agent }) => state.reached.has(agent));
  if (isNew && 2 * reached.length <= others.length) return;
  const replicas = [
    ...others.filter(({ agent }) => agent === primary),
    ...others.filter(({ agent }) => agent !== primary),
    { agent: replica, incarnation },
  ];
  const command = { kind: "reconfigure", epoch, replicas } as const;
  const until = now + deadlineMs;
  enqueue(state, { from: self, id: 0, command, urgent: true, until, isInquiry: false }, ctx);
}

/** Sends a command, or first opens the session that it needs. */
function proceed(state: Client, command: DeepReadonly<Command>, ctx: ClientContext): void {
  if (state.session !== 0 && ctx.now < state.openedAt + sessionMs) {
    const request = ++state.requests;
    return send(state, { session: state.session, request, command }, ctx);
  }
  // The number distinguishes this request from those of earlier lives, whose replies may still be on their way.
  const { incarnation } = state.durable;
  send(state, { session: 0, request: incarnation, command: { kind: "open" } }, ctx);
}

function send(
  state: Client,
  request: Pick<Request, "session" | "request" | "command">,
  ctx: ClientContext,
): void {
  const { group, through } = state;
  state.request = { type: "request", client: ctx.self, ...request };
  state.retryMs = ctx.attrs.retryMs;
  if (through !== undefined) {
    state.request = { ...state.request, forward: true };
    // The primary's own answer shows that it can be reached again.
    ctx.sendTo(primaryOfView(group), { type: "locate" });
  }
  if (state.calls[0]?.urgent === true) sendToAll(state, state.request, ctx);
  else ctx.sendTo(through ?? primaryOfView(group), state.request);
  ctx.setTimer("retry", [state.retryMs, 1.5 * state.retryMs]);
}

function sendToAll({ group }: Client, request: Request, ctx: ClientContext): void {
  for (const agent of group.known) ctx.sendTo(agent, request);
}

function takeOutcome(state: Client, outcome: DeepReadonly<Outcome>, ctx: ClientContext): void {
  switch (outcome.kind) {
    case "opened":
      state.session = outcome.session;
      state.openedAt = ctx.now;
      return resume(state, ctx);
    case "outlived":
      // The group knows a later life of this client than its disk does.
      ctx.append({ incarnation: outcome.incarnation + 1 });
      return resume(state, ctx);
    case "expired": {
      state.session = 0;
      const why = "the session was forgotten by the group";
      return finish(state, { kind: "failed", certain: false, why }, ctx);
    }
    case "refused":
      return finish(state, { kind: "failed", certain: true, why: outcome.why }, ctx);
    case "applied":
      return finish(state, { kind: "applied", result: outcome.result }, ctx);
    case "epoch":
      return finish(state, { kind: "epoch", epoch: outcome.epoch }, ctx);
  }
}

/** Goes on with the first call, now that a session is open or may be opened. */
function resume(state: Client, ctx: ClientContext): void {
  state.request = undefined;
  const [call] = state.calls;
  if (call !== undefined) proceed(state, call.command, ctx);
}

/** Asks the future replicas for their incarnations, and the others for the epoch. */
function locate(state: Client, replicas: readonly AgentId[], ctx: ClientContext): void {
  for (const agent of new Set([...replicas, ...state.group.known])) {
    ctx.sendTo(agent, { type: "locate" });
  }
  ctx.setTimer("locate", state.retryMs);
}

/** Sends a reconfiguration, if the incarnations of all future replicas are known or can be presumed. */
function reconfigure(
  state: Client,
  { replicas, epoch }: Extract<DeepReadonly<Call>, { kind: "reconfigure" }>,
  ctx: ClientContext,
): void {
  if (epoch !== undefined && state.group.epoch > epoch) {
    const why = `the epoch is ${state.group.epoch}, and the reconfiguration is for epoch ${epoch}`;
    return endInquiry(state, { kind: "failed", certain: true, why }, ctx);
  }
  const members: Member[] = [];
  for (const agent of replicas) {
    const incarnation = state.located.get(agent) ?? presumedIncarnation(state, agent, ctx);
    if (incarnation === undefined) return locate(state, replicas, ctx);
    members.push({ agent, incarnation });
  }
  const [inquiry] = state.inquiries;
  if (inquiry === undefined || state.inquiredAt === undefined) return;
  const until = state.inquiredAt + ctx.attrs.deadlineMs;
  stopLocating(state, ctx);
  const command = {
    kind: "reconfigure",
    epoch: epoch ?? state.group.epoch,
    replicas: members,
  } as const;
  enqueue(state, { ...inquiry, command, urgent: false, until, isInquiry: true }, ctx);
}

/** The group, as far as the replicas that have answered know it. */
function membersOf({ group, located }: Client): CallOutcome {
  const present = Array.from(located, ([agent, incarnation]) => ({ agent, incarnation }));
  const primary = primaryOfView(group);
  return { kind: "members", epoch: group.epoch, primary, members: [...group.members], present };
}

/**
 * A replica that is down keeps the incarnation that the configuration names. But one that has lost its disk must not
 * keep it, so the client first gives it much time to answer.
 */
function presumedIncarnation(
  { group, locatedAt }: Client,
  agent: AgentId,
  { now }: ClientContext,
): number | undefined {
  if (now < locatedAt) return undefined;
  return group.members.find((member) => member.agent === agent)?.incarnation;
}

/** Ends the first call, and begins the next. */
function finish(state: Client, outcome: CallOutcome, ctx: ClientContext): void {
  const call = state.calls.shift();
  state.request = undefined;
  ctx.clearTimer("retry");
  ctx.clearTimer("deadline");
  if (call?.isInquiry === true) endInquiry(state, outcome, ctx);
  else if (call !== undefined) answer(call, outcome, ctx);
  begin(state, ctx);
}

function answer({ from, id }: Caller, outcome: CallOutcome, ctx: ClientContext): void {
  if (from !== ctx.self) ctx.sendTo(from, { type: "result", id, outcome });
}
