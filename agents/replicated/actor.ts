// An actor of an agent that lives on several boxes. The actor beside the group's leader runs the agent, in a host of its
// own, and holds back what the agent sends until the group has committed what it appended. A step that appends nothing
// asks the group whether this actor still runs the agent. So whatever leaves follows from committed records alone, and
// another actor can go on from them at any time, as after a `kill -9`.

import { z } from "zod";
import type { AnyMessage, ContextOf } from "../../core/agent.ts";
import type { Json } from "../../core/data.ts";
import { type Copy, takeStep } from "../../core/data_copy.ts";
import { type AgentDefinition, defineAgent } from "../../core/define.ts";
import type { Batch, DurableImage, Input, Outgoing } from "../../core/envelope.ts";
import { assert } from "../../core/error.ts";
import { type AgentEntry, doorOn, type Grid, isOn } from "../../core/grid.ts";
import { faultsMax, faultWindowMs, Host } from "../../core/host.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { lengths } from "../../core/lengths.ts";
import { agentIdAttr } from "../ids.ts";
import { groupProtocol } from "../group/protocol.ts";
import { versionOf } from "./journal.ts";
import { beginText, nextPart, type StateText } from "./state_text.ts";
import { doorProtocol, formerProtocol, journalResult } from "./protocol.ts";
import { type ActorRules, actorRules } from "./rules.ts";

/** How often an actor reminds the replica on its box, which may have restarted, to say when it leads. */
const followMs = 1000;

/** How often an actor that should run the agent asks the group to make its replica the leader. */
const leadMs = 10_000;

/** How long new code waits for boxes with the old code that are down, unless a message needs the agent sooner. */
const upgradeMs = 10_000;

/** How long an actor that gave up waits before it may run the agent again. */
const lookMs = 40;

/** How often, and how many times, it asks for the state that it has to go on from. */
const readMs = 5;
const readsMax = 100;

/** How often an actor says that it is taking over a large state. The others then wait up to `followMs`. */
const busyMs = 50;

/** How often the rebuilding of the agent may pause before the actor lets its box do other work. */
const pausesAtOnce = 4;

const attrs = z.strictObject({
  name: agentIdAttr.describe("The agent's name"),
  client: agentIdAttr.describe("The client of the group, on the same box"),
  replica: agentIdAttr.describe("The replica of the journal on the same box"),
  agent: z.record(z.string(), z.unknown()).describe("The agent's own attrs"),
  former: agentIdAttr.optional()
    .describe("Who has the agent's data from when it lived on one box"),
  preferred: z.boolean().default(false)
    .describe("Whether this actor is to run the agent whenever its box is up"),
});

/** A step of the agent: what it appended, and what may leave once that is committed. */
interface Held {
  readonly records: readonly string[];
  readonly sends: readonly Outgoing[];
  readonly length: number;
  /** The message that the agent took in this step, and the door that it came through. */
  readonly mail: Mail | undefined;
}

interface Mail {
  readonly door: AgentId;
  readonly from: AgentId;
  readonly message: AnyMessage;
  /** These belong to the door. */
  readonly number?: number | undefined;
  readonly term?: number | undefined;
}

interface Actor {
  /**
   * `idle`: another actor runs the agent, or none. `taking`, `reading`, `building`: this one begins to. `adopting`: it
   * first takes over the data that the agent had on a single box. `upgrading`: it first gives the group the state
   * with which its newer code begins. `failed`: the agent has failed for good, and this actor is about to.
   */
  status:
    | "idle"
    | "taking"
    | "reading"
    | "adopting"
    | "building"
    | "upgrading"
    | "acting"
    | "failed";
  term: number;
  /** The group's version when this term began. */
  agreed: number;
  /** The state for the group, while it is `upgrading`. */
  text: StateText | undefined;
  /** Since when this actor could run the agent, but only by upgrading it without some of its boxes. */
  hesitatesSince: number | undefined;
  /** The copy of the durable state so far, and how many slices it has. The box does other work between two slices. */
  copied: { readonly copy: Copy; slices: number };
  /** Builds the agent from that copy, with pauses, and returns its host. */
  building: Generator<void, Host> | undefined;
  /** When this actor last sent `ovid.busy`; undefined if it has not in this term. */
  busyAt: number | undefined;
  /** Until when another actor counts as busy. */
  waitsUntil: number;
  host: Host | undefined;
  held: Held[];
  /** The steps that the group is asked to commit, and by which request. This actor may have resigned meanwhile. */
  committing:
    | { readonly request: number; readonly term: number; readonly steps: Held[] }
    | undefined;
  /** The number of the latest request to the group or the replica; answers to earlier ones do not count. */
  request: number;
  /** Through which door each client's mail came. */
  readonly doors: Map<AgentId, AgentId>;
  faultsAt: number[];
  /** The time of day in the current step. */
  wallNow: number;
  /** How often the replica on this box was asked for the state in vain. */
  reads: number;
  /** How much of the old data the group has, and how much there is. */
  adopted: { length: number; of: number };
  /** When this actor last asked the group to make its replica the leader. */
  ledAt: number;
}

const nothingCopied = (): Actor["copied"] => ({ copy: [[]], slices: 0 });

const protocol = { ...groupProtocol, ...doorProtocol, ...formerProtocol };

const parts = { attrs, protocol, timers: ["look", "wake"] } as const;

type ActorContext = ContextOf<typeof parts>;

/** The boxes of all other agents, as the agent's own host sees them. */
const elsewhere = "elsewhere" as BoxId;
const here = "here" as BoxId;

/** How many doors are remembered. */
const doorsMax = 10_000;

/** The actor for agents of a type, in a grid that has these definitions. */
export function actorOf(
  inner: AgentDefinition,
  grid: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
  rules: ActorRules = actorRules,
): AgentDefinition {
  const version = versionOf(inner);
  const marked = version === 1 ? {} : { version };

  function takeOver(state: Actor, ctx: ActorContext): void {
    state.status = "taking";
    state.hesitatesSince = undefined;
    ask(state, { kind: "take", attrs: ctx.attrs.agent as Json, ...marked }, ctx);
  }

  function begin(state: Actor, image: DurableImage | undefined, ctx: ActorContext): void {
    const { name, agent } = ctx.attrs;
    const routes = grid.agents.get(ctx.self)?.routes ?? new Map();
    const entry: AgentEntry = {
      ...{ id: name, type: "own", box: here, routes },
      attrs: agent as { [name: string]: Json },
    };
    const others = Array.from(grid.agents, ([id, other]) => [id, { ...other, box: elsewhere }]);
    const agents = new Map([...others as [AgentId, AgentEntry][], [name, entry]]);
    const host = new Host({
      box: here,
      grid: { file: "", agents, boxes: [], plugins: new Map() },
      definitions: new Map([...definitions, ["own", inner]]),
      seed: BigInt(Math.floor(ctx.random() * 2 ** 52)),
      isGuest: (id) => !agents.has(id),
      wallNow: () => state.wallNow,
    });
    state.status = "building";
    state.building = rebuilt(host, name, image);
    build(state, ctx);
  }

  /** Builds the agent a little further, and starts it once it is whole. */
  function build(state: Actor, ctx: ActorContext): void {
    for (let pauses = 0; state.host === undefined && pauses < pausesAtOnce; pauses++) {
      const next = state.building?.next();
      if (next?.done) state.host = next.value;
    }
    if (state.host === undefined) return pause(state, ctx);
    state.building = undefined;
    if (state.agreed >= version) return act(state, state.host, ctx);
    state.status = "upgrading";
    state.text = beginText(state.host.inspect(ctx.attrs.name)?.state);
    upgrade(state, ctx);
  }

  /** Gives the group the next part of the upgraded state, or starts the agent once the group has all of it. */
  function upgrade(state: Actor, ctx: ActorContext): void {
    const { text, host, term } = state;
    assert(
      text !== undefined && host !== undefined,
      "an actor upgrades an agent that it has built",
    );
    const part = nextPart(text);
    if (part === undefined) {
      ctx.note("agent.upgraded", { version });
      return act(state, host, ctx);
    }
    ask(state, { kind: "upgrade", term, version, ...part }, ctx);
    sayBusy(state, ctx);
  }

  function act(state: Actor, host: Host, ctx: ActorContext): void {
    // Another replica may have begun to lead meanwhile, and its actor would soon take over.
    if (state.busyAt !== undefined) ctx.sendTo(ctx.attrs.replica, { type: "lead" });
    state.text = undefined;
    state.status = "acting";
    state.wallNow = ctx.wallNow;
    announce("ovid.acting", state, ctx);
    take(state, host.boot(ctx.now), ctx);
  }

  /**
   * Goes on in the next step of the box. Copying a large state can delay heartbeats until another replica leads. If its
   * actor then began anew, the same would happen there, and no actor would ever finish.
   */
  function pause(state: Actor, ctx: ActorContext): void {
    ctx.setTimer("look", 0);
    sayBusy(state, ctx);
  }

  function sayBusy(state: Actor, ctx: ActorContext): void {
    if (state.busyAt !== undefined && ctx.now < state.busyAt + busyMs) return;
    state.busyAt = ctx.now;
    announce("ovid.busy", state, ctx);
  }

  /** Tells the doors, and the other actors too if this one has asked them to wait. */
  function announce(type: "ovid.busy" | "ovid.acting", state: Actor, ctx: ActorContext): void {
    const rivals = state.busyAt === undefined ? [] : rivalsIn(grid, ctx.self);
    for (const to of [...doorsIn(grid, ctx.attrs.name), ...rivals]) {
      ctx.sendTo(to, { type, term: state.term });
    }
  }

  /** Another actor says that it is busy, and should be left alone for `waitMs`, or that it has finished. */
  function hearRival(state: Actor, term: number, waitMs: number, ctx: ActorContext): void {
    if (!rivalsIn(grid, ctx.self).includes(ctx.from)) return;
    state.waitsUntil = ctx.now + waitMs;
    if (state.status === "building" && term > state.term) resign(state, ctx);
  }

  function step(state: Actor, mail: Mail | undefined, ctx: ActorContext): void {
    if (state.host === undefined) return;
    const to = ctx.attrs.name;
    const inputs: Input[] = mail === undefined
      ? []
      : [{ kind: "mail", envelope: { from: mail.from, to, message: mail.message } }];
    state.wallNow = ctx.wallNow;
    take(state, state.host.step(ctx.now, inputs), ctx, mail);
  }

  /** Carries out a batch of the agent: its notes at once, the rest when the group has committed it. */
  function take(state: Actor, batch: Batch, ctx: ActorContext, mail?: Mail): void {
    for (const { event, detail } of batch.notes) ctx.note(event, detail);
    const { appends, sends, faults, wakeAt, busy } = batch;
    if (appends.length > 0 || sends.length > 0) {
      const records = appends.map(({ record }) => record);
      const length = records.reduce((sum, record) => sum + JSON.stringify(record).length + 1, 0);
      const early = rules.mayLeave(false, appends.length);
      if (early) release(state, state.term, sends, ctx);
      state.held.push({ records, sends: early ? [] : sends, length, mail });
    }
    const [fault] = faults;
    if (fault !== undefined) return fail(state, fault.then === "stopped", ctx);
    if (busy) ctx.setTimer("wake", 0);
    else if (wakeAt !== undefined) ctx.setTimer("wake", Math.max(0, wakeAt - ctx.now));
    commit(state, marked, ctx);
  }

  /** Sends what followed from committed records, through the doors of its receivers' boxes. */
  function release(
    state: Actor,
    term: number,
    sends: readonly Outgoing[],
    ctx: ActorContext,
  ): void {
    for (const { to, message } of sends) {
      const door = doorTowards(state, to, ctx);
      if (door === undefined) continue;
      ctx.sendTo(door, { type: "ovid.hand", term, to, message: message as never });
    }
  }

  /** The group has answered whether it has committed the steps that it was asked to; `latest` is its term, if known. */
  function settle(state: Actor, latest: number | undefined, ctx: ActorContext): void {
    const { term = 0, steps = [] } = state.committing ?? {};
    state.committing = undefined;
    const isCommitted = rules.isLatest(term, latest);
    const sends = steps.flatMap((step) => step.sends);
    // Without an answer the records may be committed or not. With that of a later term they are not.
    if (isCommitted) release(state, term, sends, ctx);
    else if (rules.mayReturn(latest !== undefined)) state.held.unshift(...steps);
    if (state.status !== "acting") return giveBack(state, ctx);
    if (isCommitted) commit(state, marked, ctx);
    else resign(state, ctx);
  }

  /**
   * The box with the door that leads to an agent of the grid; undefined for clients. An agent on several boxes has a door
   * on this one too, which finds it wherever it runs; the box that its own mail came through may be gone for good.
   */
  function boxTowards(id: AgentId, ctx: ActorContext): BoxId | undefined {
    const own = grid.agents.get(ctx.self)?.box;
    return own !== undefined && isOn(own, id, grid) ? own : grid.agents.get(id)?.box;
  }

  function doorTowards(state: Actor, to: AgentId, ctx: ActorContext): AgentId | undefined {
    const box = boxTowards(to, ctx);
    if (box !== undefined) return doorOn(box, ctx.attrs.name);
    const own = grid.agents.get(ctx.self)?.box;
    return state.doors.get(to) ?? (own && doorOn(own, ctx.attrs.name));
  }

  return defineAgent({
    ...parts,
    type: `${inner.type}#actor`,
    doc: `Runs a ${inner.type} that lives on several boxes, while its box leads.`,
    init: (): Actor => ({
      ...{ status: "idle", term: 0, host: undefined, held: [], committing: undefined },
      ...{ request: 0, doors: new Map(), faultsAt: [], wallNow: 0, reads: 0, ledAt: 0 },
      ...{ busyAt: undefined, waitsUntil: 0 },
      agreed: 1,
      text: undefined,
      hesitatesSince: undefined,
      ...{ copied: nothingCopied(), building: undefined, adopted: { length: 0, of: 0 } },
    }),
    start(state: Actor, ctx) {
      state.ledAt = ctx.now;
      follow(ctx);
      // The client opens its session now, and not when this actor has to take over.
      ask(state, { kind: "confirm" }, ctx);
    },
    on: {
      leading(state: Actor, { leads, waits = false }, ctx) {
        if (state.status !== "idle" || ctx.from !== ctx.attrs.replica) return;
        state.hesitatesSince = waits ? state.hesitatesSince ?? ctx.now : undefined;
        if (ctx.now < state.waitsUntil) return ctx.setTimer("look", state.waitsUntil - ctx.now);
        if (!leads) return claim(state, ctx);
        if (ctx.now >= (state.hesitatesSince ?? -Infinity) + upgradeMs) takeOver(state, ctx);
      },
      result(state: Actor, { id, outcome }, ctx) {
        const result = outcome.kind === "applied" ? journalResult.parse(outcome.result) : undefined;
        if (id === state.committing?.request) return settle(state, result?.term, ctx);
        if (id !== state.request) return;
        if (state.status === "taking" && result !== undefined) {
          // The client answers in order, so an answer to what this actor wanted to commit before is lost.
          state.committing = undefined;
          giveBack(state, ctx);
          state.status = "reading";
          state.term = result.term;
          state.reads = 0;
          state.busyAt = undefined;
          return read(state, ctx);
        }
        if (state.status === "idle") return;
        if (!rules.isLatest(state.term, result?.term)) return resign(state, ctx);
        if (state.status === "upgrading") return upgrade(state, ctx);
        if (state.status !== "adopting") return resign(state, ctx);
        if (state.adopted.length < state.adopted.of) return fetchOld(state, ctx);
        state.status = "reading";
        read(state, ctx);
      },
      looked(state: Actor, { id, result }, ctx) {
        if (id !== state.request || state.status !== "reading") return;
        const { term, slice, adopted, agreed = 1 } = journalResult.parse(result);
        if (term > state.term || ++state.reads > readsMax) return resign(state, ctx);
        // The replica on this box has not executed the beginning of the term yet.
        if (term < state.term) return ctx.setTimer("look", readMs);
        // Old code never runs on newer data. The replica on this box hands over to one with the new code.
        if (Math.max(agreed, slice?.version ?? 1) > inner.version) return resign(state, ctx);
        state.agreed = agreed;
        if (ctx.attrs.former !== undefined && !adopted) {
          if (slice === undefined) return fetchOld(state, ctx);
          const { name } = ctx.attrs;
          ctx.fail(
            `${name} has other data on its "boxes" than on its "box": remove one from the grid`,
          );
        }
        // Only this actor can change the state in its term, and it has not begun, so all slices are of one state.
        if (slice === undefined) return begin(state, undefined, ctx);
        const { copy } = state.copied;
        for (const step of slice.steps) takeStep(copy, step);
        if (!slice.isLast) {
          state.copied.slices++;
          // A duplicate of this answer no longer counts.
          state.request++;
          state.reads = 0;
          return pause(state, ctx);
        }
        state.copied = nothingCopied();
        begin(state, { copy: { version: slice.version, durable: copy[0][0] }, records: [] }, ctx);
      },
      "ovid.oldPart"(state: Actor, part, ctx) {
        const { offset, length, text } = part;
        if (ctx.from !== ctx.attrs.former || state.status !== "adopting") return;
        if (offset !== state.adopted.length) return;
        state.adopted = { length: offset + text.length, of: length };
        ctx.clearTimer("look");
        const { type: _, ...old } = part;
        ask(state, { kind: "adopt", term: state.term, ...old }, ctx);
      },
      "ovid.busy": (state: Actor, { term }, ctx) => hearRival(state, term, followMs, ctx),
      "ovid.acting": (state: Actor, { term }, ctx) => hearRival(state, term, 0, ctx),
      "ovid.who"(state: Actor, { door, term }, ctx) {
        const isFree = state.status === "idle" && ctx.now >= state.waitsUntil;
        if (isFree && state.hesitatesSince !== undefined) return takeOver(state, ctx);
        if (state.status !== "acting") return;
        // An idle actor does not ask the group, and would never notice that another one has taken over.
        if (term > state.term) return resign(state, ctx);
        ctx.sendTo(door, { type: "ovid.acting", term: state.term });
      },
      "ovid.lead"(state: Actor, { door }, ctx) {
        // On the same box it would reach no more than the door does.
        const box = grid.agents.get(ctx.self)?.box;
        if (state.status !== "idle" || (box && doorOn(box, ctx.attrs.name)) === door) return;
        ctx.sendTo(ctx.attrs.replica, { type: "lead" });
      },
      "ovid.mail"(state: Actor, { type: _, ...mail }, ctx) {
        const { door, from } = mail;
        const { name } = ctx.attrs;
        if (ctx.from !== name && !ctx.from.startsWith(`${name}/`)) return;
        if (state.status !== "acting") {
          return sendBack(mail, ctx);
        }
        if (boxTowards(from, ctx) === undefined) {
          state.doors.delete(from);
          state.doors.set(from, door);
          const [oldest] = state.doors.keys();
          if (state.doors.size > doorsMax && oldest !== undefined) state.doors.delete(oldest);
        }
        step(state, mail, ctx);
      },
    },
    onTimer: {
      look(state: Actor, ctx) {
        if (state.status === "failed") ctx.fail(`${ctx.attrs.name} has failed`);
        if (state.status === "reading") read(state, ctx);
        else if (state.status === "building") build(state, ctx);
        else if (state.status === "adopting") fetchOld(state, ctx);
        else follow(ctx);
      },
      wake: (state: Actor, ctx) => step(state, undefined, ctx),
    },
    check(state) {
      const running = agentIn(state);
      if (running !== undefined) inner.check?.(running.state);
    },
  });
}

/** The agent that an actor runs, if the state is that of an actor that runs one. */
export function agentIn(state: Partial<Actor>) {
  const { status, host, term = 0, committing } = state;
  const [id] = status === "acting" && host !== undefined ? host.agents : [];
  const inspected = id && host?.inspect(id);
  if (id === undefined || inspected?.status !== "running") return undefined;
  return { id, term, ...inspected, isCommitted: committing === undefined };
}

/** The doors of an agent. */
function doorsIn({ agents, boxes }: Grid, name: AgentId): AgentId[] {
  return boxes.map((box) => doorOn(box, name)).filter((door) => agents.has(door));
}

/** The other actors of the same agent, or of the same shard. */
function rivalsIn({ agents }: Grid, self: AgentId): AgentId[] {
  const group = self.replace(/\d+$/, "");
  const isRival = (id: AgentId) => id !== self && id.replace(/\d+$/, "") === group;
  return [...agents.keys()].filter(isRival);
}

/** Asks the replica on this box to say when it leads. */
function follow(ctx: ActorContext): void {
  ctx.sendTo(ctx.attrs.replica, { type: "follow" });
  ctx.setTimer("look", followMs);
}

/** Brings the agent back to the box that it belongs to, so that the shards of an agent do not gather on one. */
function claim(state: Actor, ctx: ActorContext): void {
  if (!ctx.attrs.preferred || ctx.now < state.ledAt + leadMs) return;
  state.ledAt = ctx.now;
  ctx.sendTo(ctx.attrs.replica, { type: "lead" });
}

function ask(state: Actor, operation: Json, ctx: ActorContext): void {
  const command = { kind: "apply", operation } as const;
  ctx.sendTo(ctx.attrs.client, { type: "invoke", id: ++state.request, command, urgent: true });
}

function read(state: Actor, ctx: ActorContext): void {
  const operation = { kind: "copy", term: state.term, slice: state.copied.slices };
  ctx.sendTo(ctx.attrs.replica, { type: "look", id: ++state.request, operation });
  // The replica may have restarted meanwhile.
  ctx.setTimer("look", lookMs);
}

function* rebuilt(host: Host, name: AgentId, image?: DurableImage): Generator<void, Host> {
  yield* host.rebuild(name, image);
  return host;
}

/** Asks for the next part of the data that the agent had on a single box. That box may be down for now. */
function fetchOld(state: Actor, ctx: ActorContext): void {
  if (ctx.attrs.former === undefined) return;
  if (state.status !== "adopting") state.adopted = { length: 0, of: 0 };
  state.status = "adopting";
  ctx.sendTo(ctx.attrs.former, { type: "ovid.old", offset: state.adopted.length });
  ctx.setTimer("look", followMs);
}

/** Asks the group to commit all steps that wait, as far as one operation can hold them. */
function commit(state: Actor, marked: { readonly version?: number }, ctx: ActorContext): void {
  if (state.committing !== undefined || state.held.length === 0) return;
  let length = 0;
  const end = state.held.findIndex((step) => (length += step.length) > lengths.operation / 2);
  const steps = state.held.splice(0, end === -1 ? state.held.length : Math.max(1, end));
  const { term } = state;
  const records = steps.flatMap((step) => step.records);
  const append = { kind: "append", term, records, ...marked };
  ask(state, records.length === 0 ? { kind: "confirm" } : append, ctx);
  state.committing = { request: state.request, term, steps };
}

/** Another actor goes on, or this one later, from what is committed. */
function resign(state: Actor, ctx: ActorContext): void {
  state.status = "idle";
  state.host = state.building = state.text = undefined;
  state.copied = nothingCopied();
  // What the group is committing comes first.
  if (state.committing === undefined) giveBack(state, ctx);
  state.request++;
  ctx.setTimer("look", lookMs);
}

/** Returns the mail of steps that the group was not asked to commit, so that another actor gets it. */
function giveBack(state: Actor, ctx: ActorContext): void {
  for (const { mail } of state.held.splice(0)) if (mail !== undefined) sendBack(mail, ctx);
}

function sendBack({ door, ...mail }: Mail, ctx: ActorContext): void {
  ctx.sendTo(door, { type: "ovid.back", ...mail });
}

/** The agent threw. As on a single box it starts again from its records, unless that happens too often. */
function fail(state: Actor, isFinal: boolean, ctx: ActorContext): void {
  state.faultsAt = [...state.faultsAt.filter((at) => at > ctx.now - faultWindowMs), ctx.now];
  resign(state, ctx);
  if (!isFinal && state.faultsAt.length < faultsMax) return;
  // Another box may do better. This actor fails in its next step, since nothing that it sends now would leave then.
  state.status = "failed";
  ctx.sendTo(ctx.attrs.replica, { type: "stepDown" });
  ctx.setTimer("look", 0);
}
