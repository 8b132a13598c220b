// The key-value store's client. It sends requests to the replicas on behalf of others, and repeats them until one
// answers. Several replicas may be behind its route; the first answer wins.

import { z } from "zod";
import type { ContextOf, StateOf } from "../../../../core/contract/agent.ts";
import { defineAgent } from "../../../../core/definitions/define.ts";
import type { AgentId } from "../../../../core/id.ts";
import { virtualIdAttr } from "../../../ids.ts";
import { setNewest } from "../../../maps.ts";
import { call, type Callee, finishRequest, newCaller, takeText, tryAgain } from "./call.ts";
import {
  commandText,
  type KvsCommand,
  type KvsOutcome,
  outcomeText,
  parseCommand,
  parseReply,
  validateCommand,
} from "./command.ts";
import {
  isSameRequest,
  kvsProtocol,
  type KvsRequest,
  type KvsRequestId,
  markOf,
  nextSession,
} from "./protocol.ts";

/** How many requests may wait. Further ones are dropped, and their senders ask again. */
export const asksMax = 1024;

/** For how many origins the last answered put is remembered, in case they ask again. */
export const originsMax = 1024;

interface Ask {
  readonly from: AgentId;
  readonly command: KvsCommand;
  /**
   * The request's identity. A command that came as text has none: this agent is then its origin,
   * and answers with a text.
   */
  readonly mark: KvsRequestId | undefined;
}

const parts = {
  attrs: z.strictObject({
    myid: virtualIdAttr
      .describe("Its own id, which replicas answer to"),
  }),
  protocol: kvsProtocol,
  routes: ["1", "2"],
  timers: ["retry"],
  record: z.object({ session: z.int().positive() }),
  durable: () => ({ session: 0 }),
  init: () => ({
    ...newCaller(),
    /** The first is the current one. */
    asks: new Array<Ask>(),
    /** The last put of each origin that was answered, oldest first. */
    answered: new Map<string, { readonly mark: KvsRequestId; readonly outcome: KvsOutcome }>(),
    /** How many requests of its own this session has had. */
    requests: 0,
  }),
} as const;

type Client = StateOf<typeof parts>;
type ClientContext = ContextOf<typeof parts>;

export const kvsClient = defineAgent({
  ...parts,
  type: "kvs_client",
  doc: "Passes commands on to kvs_replicas until one answers, and the answer back to who asked.",
  ports: {
    1: "put KEY VALUE or get KEY, from a tty; the answer goes to destination 1",
    2: "putok, getok VALUE or getbad, from a replica",
  },
  apply(durable, record) {
    durable.session = record.session;
  },
  start(state, ctx) {
    ctx.append({ session: nextSession(state.durable.session, () => ctx.random()) });
  },
  on: {
    put: takeRequest,
    get: takeRequest,
    answer(state, { outcome, ...mark }, ctx) {
      if (state.current !== undefined && isSameRequest(mark, state.current)) {
        takeOutcome(state, outcome, ctx);
      }
    },
    text(state, { port, text }, ctx) {
      if (port === 1) takeText1(state, text, ctx);
      else if (port === 2) takeText2(state, text, ctx);
      else ctx.note("kvs.port", { from: ctx.from, port });
    },
  },
  onTimer: {
    retry(state, ctx) {
      tryAgain(state, replicas(ctx), ctx);
    },
  },
  check(state) {
    if (state.asks.length > asksMax) throw new Error(`${state.asks.length} requests wait`);
    if (state.answered.size > originsMax) throw new Error(`${state.answered.size} origins`);
    if ((state.current === undefined) !== (state.asks.length === 0)) {
      throw new Error("a request waits, and none is under way");
    }
  },
});

function replicas({ attrs }: ClientContext): Callee {
  return { route: "2", wording: (request) => `${attrs.myid} ${commandText(request)}` };
}

function takeRequest(state: Client, message: KvsRequest, ctx: ClientContext): void {
  const mark = markOf(message);
  const problem = validateCommand(message);
  if (problem !== undefined) {
    return ctx.reply({ type: "answer", ...mark, outcome: { kind: "refused", why: problem } });
  }
  const last = state.answered.get(mark.origin);
  if (last !== undefined) {
    // A replica of GoOvid's does not know marks, so only this client knows that the put was executed.
    if (isSameRequest(last.mark, mark)) {
      return ctx.reply({ type: "answer", ...mark, outcome: last.outcome });
    }
    if (mark.session < last.mark.session) {
      const outcome = { kind: "outlived", session: last.mark.session } as const;
      return ctx.reply({ type: "answer", ...mark, outcome });
    }
    if (mark.session === last.mark.session && mark.request < last.mark.request) return;
  }
  if (state.asks.some((ask) => ask.mark !== undefined && isSameRequest(ask.mark, mark))) return;
  enqueue(state, { from: ctx.from, command: message, mark }, ctx);
}

function takeText1(state: Client, text: string, ctx: ClientContext): void {
  const command = parseCommand(text);
  const problem = command && validateCommand(command);
  if (command === undefined) ctx.send("1", { type: "text", text: "Invalid command" });
  else if (problem !== undefined) ctx.send("1", { type: "text", text: `error: ${problem}` });
  else enqueue(state, { from: ctx.from, command, mark: undefined }, ctx);
}

function takeText2(state: Client, text: string, ctx: ClientContext): void {
  if (!takeText(state, ctx.from, replicas(ctx), ctx) || state.current === undefined) return;
  const outcome = parseReply(text, state.current.type);
  if (outcome !== undefined) takeOutcome(state, outcome, ctx);
}

function enqueue(state: Client, ask: Ask, ctx: ClientContext): void {
  if (state.asks.length === asksMax) return ctx.note("kvs.overflow", { from: ask.from });
  state.asks.push(ask);
  if (state.asks.length === 1) askReplicas(state, ctx);
}

function askReplicas(state: Client, ctx: ClientContext): void {
  const [ask] = state.asks;
  if (ask === undefined) return;
  const { session } = state.durable;
  const mark = ask.mark ?? { origin: ctx.self, session, request: ++state.requests };
  const { command } = ask;
  const request: KvsRequest = command.type === "put"
    ? { type: "put", ...mark, key: command.key, value: command.value }
    : { type: "get", ...mark, key: command.key };
  call(state, request, replicas(ctx), ctx);
}

function takeOutcome(state: Client, outcome: KvsOutcome, ctx: ClientContext): void {
  const { current, asks } = state;
  const [ask] = asks;
  if (current === undefined || ask === undefined) return;
  if (ask.mark === undefined && outcome.kind === "outlived") {
    // The store knows a later session than this agent's disk does, so begin one above that.
    ctx.append({ session: nextSession(outcome.session, () => ctx.random()) });
    return askReplicas(state, ctx);
  }
  finishRequest(state, ctx);
  asks.shift();
  if (ask.mark === undefined) ctx.send("1", { type: "text", text: outcomeText(outcome) });
  else {
    if (current.type === "put" && outcome.kind !== "outlived") {
      setNewest(state.answered, ask.mark.origin, { mark: ask.mark, outcome }, originsMax);
    }
    ctx.sendTo(ask.from, { type: "answer", ...ask.mark, outcome });
  }
  askReplicas(state, ctx);
}
