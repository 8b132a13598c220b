// Gobby's client. It sends requests for agents and programs, finds the master, keeps a session alive, and reports at
// once when the session is in doubt or lost, or a lock was taken away.

import type { DeepReadonly } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type Lengths, lengths as lengthsDefault } from "../../../core/data/lengths.ts";
import { lateWhy, queueAsk } from "./asks.ts";
import {
  checkHolds,
  checkHoldsLater,
  dropHolds,
  leaveHold,
  takeHoldEvents,
  watchHolds,
} from "./holds.ts";
import { cancel, failOf, onDeadline, onReply, proceed, retry, transmit } from "./requests.ts";
import {
  endSession,
  isOver,
  keepAlive,
  onKeptAlive,
  sendKeepAlive,
  updateSessionState,
} from "./session.ts";
import { askNextServer, askStale, failStale, onStaleReply } from "./stale.ts";
import {
  asksMax,
  clientParts,
  type ClientState,
  type ClientStep,
  type GobbyClientContext,
  newClientState,
  seek,
  usersMax,
  userWatchesMax,
  waitsMax,
} from "./state.ts";
import { askAgain, onOwnWatchEnded, onWaitOver, takeOwnEvents } from "./waits.ts";
import {
  closeWatch,
  onFollowing,
  openWatch,
  refresh,
  resume,
  takeNews,
  unwatch,
} from "./watches.ts";
import { nameOfTarget } from "../machine/history.ts";
import { gobbyLimits } from "../machine/limits.ts";
import { userEvents } from "../machine/recipe_keys.ts";
import type { ClientMessage } from "../protocol.ts";
import { type GobbyRules, gobbyRules } from "../rules.ts";
import { defineSystemAgent } from "../../../core/host/system_agent.ts";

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
  /** Makes the handler of a message, with the work that is due before and after it. */
  function taking<M>(act: (step: ClientStep, message: M) => void) {
    return (state: ClientState, message: M, ctx: GobbyClientContext): void => {
      const step = { state, ctx, rules, lengths };
      if (isOver(step)) lose(step);
      act(step, message);
      if (isOver(step)) lose(step);
      updateSessionState(step);
      proceed(step);
    };
  }

  /** Makes the handler of a timer, or of the start. */
  function alone(act: (step: ClientStep, key?: string) => void) {
    const handler = taking(act);
    return (state: ClientState, ctx: GobbyClientContext, key?: string): void =>
      handler(state, key, ctx);
  }

  /** Makes the handler of a message from a server. It ignores other senders, and mail for an earlier life. */
  function hearing<M extends { readonly type: string; readonly client?: string }>(
    act: (step: ClientStep, message: M) => void,
  ) {
    const handler = taking<M>((step, message) => {
      if (message.client === undefined || message.client === step.state.name) act(step, message);
    });
    return (state: ClientState, message: M, ctx: GobbyClientContext): void => {
      if (ctx.attrs.servers.includes(ctx.from)) handler(state, message, ctx);
    };
  }

  return defineSystemAgent({
    type: "gobby_client",
    doc: "Asks gobby_servers on behalf of others: finds the master, keeps a session, and watches.",
    ...clientParts,
    init: newClientState,
    start: alone(start),
    on: {
      ask: taking<ClientMessage<"ask">>(onAsk),
      askAll: taking((step, { asks }) => {
        for (const each of asks) onAsk(step, each);
      }),
      cancel: taking((step, { id }) => cancel(step, step.ctx.from, id)),
      watch: taking(onWatch),
      unwatch: taking((step, { id }) => unwatch(step, id)),
      attend: taking(({ state, ctx }) => {
        if (state.users.size < usersMax) state.users.add(ctx.from);
        const { number, state: told } = state.session;
        if (number !== 0) ctx.reply({ type: "session", state: told, session: number });
      }),
      master: hearing(onMaster),
      reply: hearing(onReply),
      staleReply: hearing(onStaleReply),
      keptAlive: hearing((step, message) => {
        if (onKeptAlive(step, message)) lose(step);
      }),
      following: hearing((step, message) => {
        const hasBegun = onFollowing(step, message);
        if (hasBegun) askAgain(step, message.watch);
      }),
      news: hearing(onNews),
      followEnded: hearing(onFollowEnded),
    },
    onTimer: {
      retry: alone(retry),
      keepAlive: alone(keepAlive),
      session: alone(() => {}),
      refresh: alone(refresh),
      wait: alone((step, key) => onWaitOver(step, Number(key))),
      hold: alone(watchHolds),
      checkHolds: alone(checkHolds),
      stale: alone((step, key) => askNextServer(step, Number(key))),
      // An old read has a timer of its own.
      deadline: alone((step, key) =>
        key === undefined ? onDeadline(step) : failStale(step, Number(key), lateWhy)
      ),
    },
    check: checkClient,
  }, {
    skipsTurns: true,
    isRelay: true,
    needsOwnClock: true,
    liveAttrs: ["servers"],
    regrid: alone(followServers),
  });
}

export const gobbyClient: AgentDefinition = makeGobbyClient();

function start(step: ClientStep): void {
  const { state, ctx } = step;
  state.life = Math.floor(ctx.random() * lifeCount);
  state.name = `${ctx.self}/${state.life}`;
  seek(step);
  if (!ctx.attrs.opensSession) return;
  queueAsk(step, { user: null, id: 0, operation: { kind: "getSession" }, session: true });
}

function onAsk(step: ClientStep, message: Omit<ClientMessage<"ask">, "type">): void {
  const { state: { users }, ctx: { from: user } } = step;
  const { id, operation, session = false, maxAgeMs, deadlineMs, untilDone } = message;
  if (maxAgeMs !== undefined && !session) return askStale(step, message, maxAgeMs);
  if (session && users.size < usersMax) users.add(user);
  const { kind, key, token } = fieldsOf(operation);
  if (kind === "release" && typeof token === "number") leaveHold(step, user, key, token);
  else if (kind === "closeSession" && session) dropHolds(step);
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
  // The last master may have missed a keep-alive.
  sendKeepAlive(step);
  resume(step);
}

function onWatch(step: ClientStep, message: ClientMessage<"watch">): void {
  const { state, ctx } = step;
  const { id, target, from = null, oneShot = false } = message;
  unwatch(step, id);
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
  if (message.watch === step.state.holdWatch) {
    if (takeHoldEvents(step, events)) lose(step);
    return;
  }
  if (watch.user === null) return takeOwnEvents(step, events);
  const { user, id, next } = watch;
  const shown = userEvents(watch.target, events);
  if (shown.length > 0) {
    step.ctx.sendTo(user, { type: "events", id, next: next ?? 0, events: shown });
  } else step.ctx.sendTo(user, { type: "watching", id, from: next ?? 0 });
  if (!step.rules.endsWhenTold(watch.oneShot)) return;
  if (shown.length > 0) step.ctx.sendTo(user, { type: "watchEnded", id, end: { why: "told" } });
  closeWatch(step, message.watch);
  // The master has sent its one revision, but the user still waits for one.
  if (shown.length === 0) openWatch(step, watch);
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
  if (number === state.holdWatch) {
    if (end.why === "limit") checkHoldsLater(step);
    else checkHolds(step);
  } else if (watch.user === null) {
    onOwnWatchEnded(step, number, { watch, limit: end.why === "limit" ? end.limit : undefined });
  } else ctx.sendTo(watch.user, { type: "watchEnded", id: watch.id, end });
}

function checkClient(state: DeepReadonly<ClientState>): void {
  // Besides its users' requests, the client opens a session, and asks about and gives up each lock it waits for.
  if (state.asks.length > 2 * (asksMax + waitsMax + 1)) {
    throw new Error(`${state.asks.length} requests are open`);
  }
  if (state.stale.size > asksMax) throw new Error(`${state.stale.size} old reads are asked`);
  if (state.waits.size > waitsMax) throw new Error(`${state.waits.size} locks are awaited`);
  if (state.request?.calls.every(({ ask }) => ask === undefined) && state.asks.length === 0) {
    throw new Error("a request is under way, but no operation waits for it");
  }
}
