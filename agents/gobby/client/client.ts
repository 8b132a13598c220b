// Gobby's client. It sends requests for agents and programs, finds the master, keeps a session alive, and reports at
// once when the session is in doubt or lost.

import type { DeepReadonly } from "../../../core/data/data.ts";
import { type AgentDefinition, defineAgent } from "../../../core/definitions/define.ts";
import { type Lengths, lengths as lengthsDefault } from "../../../core/data/lengths.ts";
import { queueAsk } from "./asks.ts";
import { cancel, failOf, onDeadline, onReply, proceed, retry, transmit } from "./requests.ts";
import {
  endSession,
  greet,
  isOver,
  keepAlive,
  onKeptAlive,
  updateSessionState,
} from "./session.ts";
import { askNextServer, askStale, onStaleDeadline, onStaleReply } from "./stale.ts";
import {
  asksMax,
  clientAttrs,
  type ClientContext,
  type ClientState,
  type ClientStep,
  newClientState,
  seek,
  usersMax,
  userWatchesMax,
  waitsMax,
} from "./state.ts";
import { askAgain, onOwnWatchEnded, onWaitOver, takeOwnEvents } from "./waits.ts";
import {
  closeWatch,
  findWatch,
  onFollowing,
  openWatch,
  refresh,
  resume,
  takeNews,
} from "./watches.ts";
import { nameOfTarget } from "../machine/history.ts";
import { gobbyLimits } from "../machine/limits.ts";
import { type ClientMessage, gobbyClientProtocol } from "../protocol.ts";
import { type GobbyRules, gobbyRules } from "../rules.ts";

// Two lives of a client draw the same number with a chance of one in 4 * 10^15.
const lifeCount = 2 ** 52;

/**
 * Makes the type of agent that asks Gobby's servers on behalf of others.
 *
 * @param rules Default: the rules of the protocol. A test replaces one to see which checks fail.
 * @param lengths How long messages may be: the same as the servers'.
 */
export function makeGobbyClient(
  rules: GobbyRules = gobbyRules,
  lengths: Lengths = lengthsDefault,
): AgentDefinition {
  function step(state: ClientState, ctx: ClientContext, act: (step: ClientStep) => void): void {
    runStep({ state, ctx, rules, lengths }, act);
  }

  /** Handles a message from a server. Others are ignored, and so are messages to an earlier life of the client. */
  function hearing<M extends { readonly type: string; readonly client?: string }>(
    act: (step: ClientStep, message: M) => void,
  ): (state: ClientState, message: M, ctx: ClientContext) => void {
    return (state, message, ctx) => {
      if (!ctx.attrs.servers.includes(ctx.from)) return;
      step(state, ctx, (taken) => {
        if ((message.client ?? state.name) === state.name) act(taken, message);
      });
    };
  }

  return defineAgent({
    type: "gobby_client",
    doc: "Asks gobby_servers on behalf of others: finds the master, keeps a session, and watches.",
    attrs: clientAttrs,
    protocol: gobbyClientProtocol,
    timers: ["retry", "keepAlive", "session", "refresh", "deadline", "wait", "stale"],
    init: newClientState,
    start(state, ctx: ClientContext) {
      state.life = Math.floor(ctx.random() * lifeCount);
      state.name = `${ctx.self}/${state.life}`;
      step(state, ctx, (taken) => {
        seek(taken);
        if (!ctx.attrs.opensSession) return;
        const operation = { kind: "getSession" };
        queueAsk(taken, { user: null, id: 0, operation, session: true });
      });
    },
    on: {
      ask: (state, message, ctx) => step(state, ctx, (taken) => onAsk(taken, message)),
      askAll(state, { asks }, ctx) {
        step(state, ctx, (taken) => {
          for (const each of asks) onAsk(taken, each);
        });
      },
      cancel: (state, { id }, ctx) => step(state, ctx, (taken) => cancel(taken, ctx.from, id)),
      watch: (state, message, ctx) => step(state, ctx, (taken) => onWatch(taken, message)),
      unwatch(state, { id }, ctx) {
        step(state, ctx, (taken) => {
          const number = findWatch(taken, ctx.from, id);
          if (number !== undefined) closeWatch(taken, number);
        });
      },
      attend(state, _message, ctx) {
        step(state, ctx, () => {
          if (state.users.size < usersMax) state.users.add(ctx.from);
          const { number, state: told } = state.session;
          if (number !== 0) ctx.reply({ type: "session", state: told, session: number });
        });
      },
      master: hearing(onMaster),
      reply: hearing(onReply),
      staleReply: hearing(onStaleReply),
      keptAlive: hearing((taken, message) => {
        if (onKeptAlive(taken, message)) lose(taken);
      }),
      following: hearing((taken, message) => {
        const hasBegun = onFollowing(taken, message);
        if (hasBegun) askAgain(taken, message.watch);
      }),
      news: hearing(onNews),
      followEnded: hearing(onFollowEnded),
    },
    onTimer: {
      retry: (state, ctx) => step(state, ctx, retry),
      keepAlive: (state, ctx) => step(state, ctx, keepAlive),
      session: (state, ctx) => step(state, ctx, () => {}),
      refresh: (state, ctx) => step(state, ctx, refresh),
      wait: (state, ctx, key) => step(state, ctx, (taken) => onWaitOver(taken, Number(key))),
      stale: (state, ctx, key) => step(state, ctx, (taken) => askNextServer(taken, Number(key))),
      // An old read has a timer of its own.
      deadline(state, ctx, key) {
        step(
          state,
          ctx,
          (taken) => key === undefined ? onDeadline(taken) : onStaleDeadline(taken, Number(key)),
        );
      },
    },
    ...{
      "~liveAttrs": ["servers"],
      "~regrid": (state: ClientState, ctx: ClientContext) => step(state, ctx, followServers),
    } as object,
    check: checkClient,
  });
}

export const gobbyClient: AgentDefinition = makeGobbyClient();

/** Runs `act` on a client, with the work that is due before and after it. */
function runStep(step: ClientStep, act: (step: ClientStep) => void): void {
  if (isOver(step)) lose(step);
  act(step);
  if (isOver(step)) lose(step);
  updateSessionState(step);
  proceed(step);
}

function onAsk(step: ClientStep, message: Omit<ClientMessage<"ask">, "type">): void {
  const { state: { users }, ctx: { from: user } } = step;
  const { id, operation, session = false, maxAgeMs, deadlineMs, untilDone } = message;
  if (maxAgeMs !== undefined && !session) return askStale(step, message, maxAgeMs);
  if (session && users.size < usersMax) users.add(user);
  queueAsk(step, { user, id, operation, session, deadlineMs, untilDone });
}

function lose(step: ClientStep): void {
  const { number } = step.state.session;
  endSession(step, "lost");
  failOf(step, number);
}

/**
 * The servers have a new store, because the old one was lost. The old session numbers and revisions are void: in the
 * new store they may belong to other clients.
 */
function leaveStore(step: ClientStep): void {
  const { state, ctx } = step;
  ctx.note("gobby.store_replaced", { store: state.store ?? null });
  if (state.session.number !== 0) lose(step);
  state.seat = 0;
  for (const [number, { user, id, next }] of [...state.watches]) {
    if (user === null || next === null) continue;
    state.watches.delete(number);
    ctx.sendTo(user, { type: "watchEnded", id, end: { why: "future", next: 1 } });
  }
}

/** The grid has changed. Whichever server is the next master tells those that have looked for one. */
function followServers(step: ClientStep): void {
  const { state, ctx: { attrs: { servers } } } = step;
  // A server of the new list may have been asked already, so no read is in its first round any more.
  for (const stale of state.stale.values()) stale.tries = Math.max(stale.tries, servers.length);
  if (state.master !== undefined && !servers.includes(state.master)) state.master = undefined;
  state.tries = state.sought = 0;
  seek(step);
  if (state.master !== undefined) transmit(step);
}

function onMaster(
  step: ClientStep,
  { mine, master, store, forwards = false }: ClientMessage<"master">,
): void {
  const { state, ctx } = step;
  if (!mine) {
    if (state.master !== ctx.from) return;
    state.master = undefined;
    // The agent that it names as master may not serve yet.
    if (master !== null && ctx.attrs.servers.includes(master)) {
      ctx.sendTo(master, { type: "checkMaster" });
    }
    return;
  }
  if (store !== undefined && store !== state.store) {
    if (state.store !== undefined) leaveStore(step);
    state.store = store;
  }
  // A direct way to the master is better than one through another server.
  if (state.master === ctx.from || (forwards && state.master !== undefined)) return;
  state.master = ctx.from;
  state.tries = 0;
  // If the way through another server breaks, the client needs the next such way at once.
  if (!forwards) state.sought = 0;
  transmit(step);
  greet(step);
  resume(step);
}

function onWatch(step: ClientStep, message: ClientMessage<"watch">): void {
  const { state, ctx } = step;
  const { id, target, from = null, oneShot = false } = message;
  const known = findWatch(step, ctx.from, id);
  if (known !== undefined) closeWatch(step, known);
  const watches = [...state.watches.values()].filter(({ user }) => user !== null).length;
  // A link might drop the message for a target that is too long, and no server could say so.
  const limit = nameOfTarget(target).length > gobbyLimits.keyLength
    ? "keyLength"
    : watches >= userWatchesMax
    ? "watchesOfClient"
    : undefined;
  if (limit !== undefined) {
    return ctx.reply({ type: "watchEnded", id, end: { why: "limit", limit } });
  }
  openWatch(step, { user: ctx.from, id, target, oneShot, next: from });
  if (from !== null) ctx.reply({ type: "watching", id, from });
  if (state.master === undefined) seek(step);
}

function onNews(step: ClientStep, message: ClientMessage<"news">): void {
  const taken = takeNews(step, message);
  if (taken === undefined || taken.events.length === 0) return;
  const { watch, events } = taken;
  if (watch.user === null) return takeOwnEvents(step, events);
  const { user, id, next } = watch;
  step.ctx.sendTo(user, { type: "events", id, next: next ?? 0, events });
  if (!step.rules.endsWhenTold(watch.oneShot)) return;
  step.ctx.sendTo(user, { type: "watchEnded", id, end: { why: "told" } });
  closeWatch(step, message.watch);
}

function onFollowEnded(
  step: ClientStep,
  { watch: number, end }: ClientMessage<"followEnded">,
): void {
  const { state, ctx } = step;
  const watch = state.watches.get(number);
  if (watch === undefined) return;
  // The watch may have advanced since then, at another master.
  if (end.why === "compacted" && (watch.next ?? 0) >= end.oldest) return;
  state.watches.delete(number);
  if (watch.user === null) {
    onOwnWatchEnded(step, number, { watch, limit: end.why === "limit" ? end.limit : undefined });
  } else ctx.sendTo(watch.user, { type: "watchEnded", id: watch.id, end });
}

function checkClient(state: DeepReadonly<ClientState>): void {
  // Besides its users' requests, the client opens a session, and asks about and gives up each lock it waits for.
  if (state.asks.length > 2 * (asksMax + waitsMax + 1)) {
    throw new Error(`${state.asks.length} things are asked`);
  }
  if (state.stale.size > asksMax) throw new Error(`${state.stale.size} old reads are asked`);
  if (state.waits.size > waitsMax) throw new Error(`${state.waits.size} locks are awaited`);
  if (state.request?.calls.every(({ ask }) => ask === undefined) && state.asks.length === 0) {
    throw new Error("a request is under way, but no operation waits for it");
  }
}
