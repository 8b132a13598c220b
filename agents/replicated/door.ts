// The door of an agent that lives on several boxes. There is one on every box of the grid, where it has the agent's
// name. It finds the actor that runs the agent. The mail of each sender goes in, and that for each receiver comes out, in
// order, though the agent may move meanwhile.

import { z } from "zod";
import { assert } from "../../core/error.ts";
import type { AnyMessage, ContextOf } from "../../core/agent.ts";
import { type AgentDefinition, defineAgent } from "../../core/define.ts";
import { internalsOf, passTo } from "../../core/host/context.ts";
import type { Json } from "../../core/data/data.ts";
import type { KnownActor } from "../../core/doors.ts";
import { eventProtocol, type Subscribe, subscribeType } from "../../core/events.ts";
import { failureType } from "../../core/failure.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength } from "../../core/data/lengths.ts";
import { groupOf, partType, shardIn } from "../../core/parts.ts";
import { shardOf } from "../../core/shard.ts";
import { askingShardOf, receiptType } from "../../core/tags.ts";
import { agentIdAttr } from "../ids.ts";
import { doorProtocol } from "./protocol.ts";

/** How many messages wait until it is known who runs the agent. */
const heldMax = 20_000;

/** So many may be of any length. All further ones together have at most that many characters. */
const heldMin = 1000;
const extraLengthMax = 16 << 20;

/** How long a door relies on what it has heard of an actor, and how often it asks while messages wait. */
const askMs = 50;

/** How long messages wait at first before another actor is asked to run the agent. Doubles each time in a row. */
const patienceMsMin = 300;

/** For how many senders and receivers a door remembers which actor they last had to do with. */
const knownMax = 10_000;

/** The attrs of a door. */
export const doorAttrs = z.strictObject({
  /** The actors of each shard; one shard if the agent is not divided. */
  actors: z.array(z.array(agentIdAttr)),
  /** The field that says which shard a message belongs to. */
  by: z.string().optional(),
  /** While the agent is handed over: the actors of its old place. They get no mail, but may answer or return some. */
  leaving: z.array(agentIdAttr).optional(),
});

/** What a door knows of one shard. */
interface Door extends KnownActor {
  term: number;
  /** When that actor was last heard. */
  heardAt: number;
  held: Mail[];
  /** The length of the messages that came after the first `heldMin`. */
  extraLength: number;
  /** When to ask another actor to run the agent, if messages still wait then. */
  moveAt: number;
  /** How many actors were asked since one was heard. */
  moves: number;
  /** How much mail has come. */
  count: number;
  /** The latest mail of each sender that was passed on: its number, and the term of the actor. */
  readonly passed: Map<AgentId, { readonly number: number; readonly term: number }>;
  /** The term of the latest message that each receiver has. */
  readonly heard: Map<AgentId, number>;
  /** The same for all that are not in `heard`; at least the latest of theirs. */
  heardByOthers: number;
  /** The newest entries of `passed` and `heard`. Mail comes in runs, and moving an entry to the end is slow. */
  lastSender: AgentId | undefined;
  lastReceiver: AgentId | undefined;
}

/** A message for the agent. */
interface Mail {
  readonly from: AgentId;
  readonly message: AnyMessage;
  readonly number: number;
}

const parts = { attrs: doorAttrs, protocol: doorProtocol, timers: ["ask"] } as const;

/** What the host of an agent sends beside the agent's protocol. */
const ofHosts = { [failureType]: z.object({}), [receiptType]: z.object({}), ...eventProtocol };

type Returned = Omit<Mail, "number"> & { readonly number?: number; readonly term?: number };

type DoorContext = ContextOf<typeof parts>;

type Doors = readonly Door[];

/** The door that had the same name before the grid changed. */
type Before = { readonly state: Doors; readonly attrs: z.infer<typeof doorAttrs> };

/** The rules of a door. A test can break one to check that the error is noticed. */
export type DoorRules = typeof doorRules;

/** See {@linkcode DoorRules}. */
export const doorRules = {
  /** The shard of a message, by a field of it. All doors must agree. */
  shardOf: (value: Json | undefined, into: number, _door: AgentId) => shardOf(value, into),
  /** The shard of a message that was on its way when the map changed, by its shards on the old and on the new map. */
  shardAfterChange: (_old: number, present: number) => present,
};

/** The door for agents of a type. */
export function doorOf(inner: AgentDefinition, rules: DoorRules = doorRules): AgentDefinition {
  const forward = (state: Doors, message: AnyMessage, ctx: DoorContext) => {
    const door = state[shardFor(message, ctx, rules)];
    if (door !== undefined) admitMail(door, message, ctx);
  };
  // A failure has no key, and only the shard that asked has the question.
  const toAll = (state: Doors, failure: AnyMessage, ctx: DoorContext) =>
    askingShardOf(failure) === undefined
      ? state.forEach((door) => admitMail(door, failure, ctx))
      : forward(state, failure, ctx);
  const taken = Object.keys(inner.on);
  return defineAgent({
    ...parts,
    type: partType(inner.type, "door"),
    doc: `Takes mail for a ${inner.type} that lives on several boxes.`,
    protocol: { ...inner.protocol, ...doorProtocol, ...ofHosts },
    ...inner.fromClients && { fromClients: inner.fromClients },
    ...inner.asks && { "~failed": toAll },
    "~subscribe": passSubscription,
    "~inherit": (state: Doors, ctx: DoorContext, before: Before) =>
      inherit(state, before, ctx, rules),
    "~leave": relayHeld,
    init: ({ actors }: z.infer<typeof doorAttrs>): Doors => actors.map(newDoor),
    on: {
      ...Object.fromEntries(taken.map((type) => [type, forward])),
      "ovid.acting": onActing,
      "ovid.busy": onBusy,
      "ovid.back"(state: Doors, mail: Returned, ctx: DoorContext) {
        if (!ctx.attrs.leaving?.includes(ctx.from)) return onReturned(state, mail, ctx);
        const { from, message, number = 0 } = mail;
        const old = shardIn(groupOf(ctx.from), nameOf(ctx))?.shard ?? 0;
        readmit(state, { from, message, number }, old, ctx, rules);
      },
      "ovid.hand": onHanded,
    },
    onTimer: { ask: askWhoActs },
  } as never);
}

function newDoor(): Door {
  return {
    term: 0,
    actor: undefined,
    heardAt: 0,
    held: [],
    extraLength: 0,
    moveAt: 0,
    moves: 0,
    count: 0,
    passed: new Map(),
    heard: new Map(),
    heardByOthers: 0,
    lastSender: undefined,
    lastReceiver: undefined,
  };
}

function shardFor(message: AnyMessage, { attrs, self }: DoorContext, rules: DoorRules): number {
  const { actors, by } = attrs;
  if (by === undefined) return 0;
  return askingShardOf(message) ?? rules.shardOf(message[by], actors.length, self);
}

/** The grid has changed. The door goes on where it was if it leads to the same groups; otherwise only its mail stays. */
function inherit(state: Doors, before: Before, ctx: DoorContext, rules: DoorRules): void {
  const { actors } = ctx.attrs;
  const [was, now] = [before.attrs.actors, actors].map(([[first = ""] = []]) => groupOf(first));
  if (was === now) {
    for (const [shard, door] of state.entries()) {
      Object.assign(door, before.state[shard]);
      if (!actors[shard]?.some((actor) => actor === door.actor)) door.actor = undefined;
    }
    return ctx.setTimer("ask", 0);
  }
  // What the old actors return then comes before newer mail.
  for (const door of state) door.count = Math.max(...before.state.map(({ count }) => count));
  for (const [old, { held }] of before.state.entries()) {
    for (const mail of held) readmit(state, mail, old, ctx, rules);
  }
}

/** Holds mail that was meant for a shard of the agent's old place, and has had no effect there. */
function readmit(state: Doors, mail: Mail, old: number, ctx: DoorContext, rules: DoorRules): void {
  const { message } = mail;
  // Its keys were picked by the old shards. The subscriber repeats it.
  if (message.type === subscribeType) return;
  const isForAll = message.type === failureType && askingShardOf(message) === undefined;
  const shard = rules.shardAfterChange(old, shardFor(message, ctx, rules));
  for (const door of isForAll ? state : [state[shard]]) {
    if (door !== undefined && !isOvertaken(door, mail, 0)) holdMail(door, mail, ctx);
  }
}

/** The agent lives on a single box from now on. Clients of other boxes are told where, and ask there again. */
function relayHeld(state: Doors, ctx: DoorContext): void {
  for (const { from, message } of state.flatMap(({ held }) => held)) {
    internalsOf(ctx).relay(from, nameOf(ctx), message);
  }
}

/** The agent that a door stands for. */
const nameOf = ({ self }: DoorContext) => self.slice(0, self.lastIndexOf("/at/")) as AgentId;

/** A subscriber learns from its first answer how many shards there are. Until then it speaks to all of them. */
function passSubscription(state: Doors, wish: Subscribe, ctx: DoorContext): void {
  const shards = state.length;
  for (const [shard, door] of state.entries()) {
    if (wish.shards === shards && wish.shard !== shard) continue;
    admitMail(door, { ...wish, shard, shards }, ctx);
  }
}

function onActing(state: Doors, { term }: { term: number }, ctx: DoorContext): void {
  const door = doorTo(state, ctx);
  if (door !== undefined) learnActor(door, term, ctx);
}

function onBusy(state: Doors, { term }: { term: number }, ctx: DoorContext): void {
  const door = doorTo(state, ctx);
  if (door !== undefined && term >= door.term) door.moveAt = ctx.now + patienceMs(door);
}

/** Nothing is passed on twice unless it certainly had no effect, since the agent may not expect duplicates. */
function onReturned(
  state: Doors,
  { from, message, number = 0, term }: Returned,
  ctx: DoorContext,
): void {
  const door = doorTo(state, ctx);
  const mail = { from, message, number };
  if (door !== undefined && !isOvertaken(door, mail, term)) holdMail(door, mail, ctx);
}

function onHanded(
  state: Doors,
  { term, to, message }: { term: number; to: AgentId; message: AnyMessage },
  ctx: DoorContext,
): void {
  const door = doorTo(state, ctx);
  if (door !== undefined) {
    learnActor(door, term, ctx);
    if (isInOrder(door, to, term)) passTo(ctx, to, message);
  } else if (ctx.attrs.leaving?.includes(ctx.from)) {
    // The old place comes before the first term of the new one.
    if (state.every((each) => isInOrder(each, to, 0))) passTo(ctx, to, message);
  }
}

/** Asks the actors of each shard for which mail waits. */
function askWhoActs(state: Doors, ctx: DoorContext): void {
  for (const [shard, door] of state.entries()) {
    if (door.held.length === 0) continue;
    ctx.setTimer("ask", askMs);
    const actors = ctx.attrs.actors[shard] ?? [];
    for (const actor of actors) {
      ctx.sendTo(actor, { type: "ovid.who", door: ctx.self, term: door.term });
    }
    if (ctx.now >= door.moveAt) askToLead(door, actors, ctx);
  }
}

function admitMail(door: Door, message: AnyMessage, ctx: DoorContext): void {
  const mail = { from: ctx.from, message, number: ++door.count };
  const { actor, heardAt, held } = door;
  const isSure = actor !== undefined && ctx.now - heardAt < askMs && held.length === 0;
  if (isSure) passToActor(door, actor, mail, ctx);
  else holdMail(door, mail, ctx);
}

/** The part of the door for the shard that the sender is an actor of. */
function doorTo(state: Doors, { attrs: { actors }, from }: DoorContext): Door | undefined {
  return state[actors.findIndex((shard) => shard.includes(from))];
}

/** Passes mail on to the sender from now on, unless the door knows a later actor. */
function learnActor(door: Door, term: number, ctx: DoorContext): void {
  if (term < door.term) return;
  door.term = term;
  door.actor = ctx.from;
  door.heardAt = ctx.now;
  door.moves = 0;
  if (door.held.length === 0) return;
  for (const mail of door.held.splice(0)) passToActor(door, ctx.from, mail, ctx);
}

/**
 * Whether a later actor already has later mail of the sender:
 *
 * 1. The door passes m1 to actor A.
 * 2. B takes over, and the door passes m2 to B.
 * 3. A returns m1. B would get it after m2, so the door drops it, as a broken link would.
 */
function isOvertaken({ passed }: Door, { from, number }: Mail, term = Infinity): boolean {
  const latest = passed.get(from);
  return latest !== undefined && latest.number > number && latest.term > term;
}

/**
 * Whether a receiver may still have a message of this term. What an actor sends follows from committed records, so it
 * stays true when another actor runs the agent; but the receiver must not have heard from that one yet:
 *
 * 1. Actor A commits a step and sends m1, which is slow.
 * 2. B takes over, goes on from that step, and sends m2. The door hands it out.
 * 3. m1 arrives. The receiver would see the agent go back in time, so the door drops it.
 */
function isInOrder(door: Door, to: AgentId, term: number): boolean {
  const { heard } = door;
  const latest = heard.get(to);
  if (term === latest && to === door.lastReceiver) return true;
  if (term < (latest ?? door.heardByOthers)) return false;
  door.lastReceiver = to;
  door.heardByOthers = Math.max(door.heardByOthers, rememberAgent(heard, to, term) ?? 0);
  return true;
}

/** Adds an entry, and returns the oldest one if there are too many. */
function rememberAgent<T>(known: Map<AgentId, T>, agent: AgentId, value: T): T | undefined {
  known.delete(agent);
  known.set(agent, value);
  const [oldest] = known.size > knownMax ? known : [];
  if (oldest === undefined) return undefined;
  known.delete(oldest[0]);
  return oldest[1];
}

/** Keeps a message until an actor says that it runs the agent. What an actor returns came before newer mail. */
function holdMail(door: Door, mail: Mail, ctx: DoorContext): void {
  if (door.held.length === 0) {
    ctx.setTimer("ask", 0);
    door.moveAt = ctx.now + patienceMs(door);
    door.extraLength = 0;
  }
  if (door.held.length >= heldMin) door.extraLength += jsonLength(mail.message);
  if (door.held.length >= heldMax || door.extraLength > extraLengthMax) return;
  const place = door.held.findLastIndex(({ number }) => number < mail.number) + 1;
  door.held.splice(place, 0, mail);
  assert(door.held.length <= heldMax, "the mail that waits at a door is bounded");
}

/**
 * Asks another actor to run the agent, though the current one may be well:
 *
 * 1. Actor A runs the agent, and the link between its box and this one breaks.
 * 2. A still reaches a majority, so the group elects no other leader, and the mail here would wait for ever.
 * 3. The door asks B to lead. If only that link is broken, B's box reaches both.
 */
function askToLead(door: Door, actors: readonly AgentId[], ctx: DoorContext): void {
  const others = actors.filter((actor) => actor !== door.actor);
  const next = others[door.moves++ % others.length];
  if (next !== undefined) ctx.sendTo(next, { type: "ovid.lead", door: ctx.self });
  door.moveAt = ctx.now + patienceMs(door);
}

const patienceMs = ({ moves }: Door) => patienceMsMin * 2 ** Math.min(moves, 10);

function passToActor(
  door: Door,
  actor: AgentId,
  { from, message, number }: Mail,
  ctx: DoorContext,
): void {
  const { passed, term } = door;
  assert(actor === door.actor, "mail goes to the actor of the door's term");
  assert(door.held.length === 0, "no mail overtakes mail that waits");
  if (from === door.lastSender) passed.set(from, { number, term });
  else rememberAgent(passed, door.lastSender = from, { number, term });
  passTo(ctx, actor, { type: "ovid.mail", door: ctx.self, from, message, number, term });
}
