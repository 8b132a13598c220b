// A running grid as a trace. It is built from what the boxes report, and forgets the oldest events,
// so that a page can stay open for days.

import type { Json } from "../../core/data/data.ts";
import { followState, type PathChange } from "./changes.ts";
import { spansIn } from "../../sim/report/diagram/layout.ts";
import { ReplayedStates } from "./replay.ts";
import { readRun, replicaLinks, stepMin, type ViewedRun } from "./run.ts";
import type { ChangesByAgent, Homes, TraceEvent, TraceHead } from "./trace.ts";
import { ownHead } from "./own.ts";
import { readBody } from "./words.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { AgentId } from "../../core/id.ts";
import { groupOf, shardIn } from "../../core/grid/parts.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { askingShardOf } from "../../core/contract/tags.ts";

/**
 * An event that `ovid watch` reports to its page about a box. Times are milliseconds since 1970.
 */
export type LiveEvent =
  & { readonly box: string; readonly at: number }
  & (
    | { readonly kind: "up" | "pause" | "resume" }
    | { readonly kind: "down"; readonly why: string }
    | { readonly kind: "missed"; readonly count: number }
    | {
      readonly kind: "state";
      readonly agent: string;
      readonly state: string;
      readonly own?: string | undefined;
    }
    | {
      readonly kind: "mail";
      readonly from: string;
      readonly to: string;
      readonly mail: string;
      readonly body: string;
      readonly id: string;
      readonly cause?: string | undefined;
    }
  );

/** The pseudo-box for all programs that are not agents of the grid. */
const outside = "clients";

/** When the trace reaches this many events, the oldest are dropped until `eventsKept` are left. */
const eventsMax = 6000;
const eventsKept = 3000;

/**
 * The width of a column when internals are hidden. There are few messages then, and their labels
 * include values.
 */
const wideStep = 60;

/** The most message types that `LiveTrace.types` lists. */
const typesMax = 40;

type ToldMail = Extract<LiveEvent, { readonly kind: "mail" }>;

/** The two fields in which an event carries changes of state. */
type Field = "changes" | "ownChanges";

/**
 * The latest events of a running grid. The view without internals needs a separate trace, since
 * heartbeats would crowd out everything else.
 */
export class LiveTrace {
  /** How many events are no longer in the trace. */
  forgotten = 0;
  /** How many events have been added in total. */
  told = 0;
  /** Increases whenever an event is added or changed. */
  version = 0;
  /** The message types seen so far, and whether each is hidden. */
  readonly types = new Map<string, boolean>();
  readonly #head: TraceHead;
  readonly #homes: ReadonlyMap<string, string>;
  readonly #wholes: WholeAgents;
  readonly #beganAt: number;
  #events: TraceEvent[] = [];
  readonly #down: Set<string>;
  /**
   * The boxes that have neither accepted nor refused a connection yet. They count as down, but have
   * not crashed.
   */
  readonly #unheard: Set<string>;
  readonly #paused = new Set<string>();
  readonly #links = new Map<string, readonly [string, string]>();
  /** The state of each agent, as far as it is known. */
  readonly #states = { changes: new Map<string, Json>(), ownChanges: new Map<string, Json>() };
  /**
   * The event number of each message, counted from the start of the trace and keyed by the
   * message's id.
   */
  readonly #mails = new Map<string, number>();
  /** The last message that an executor gave to a proxy, and the box of that executor. */
  #handed: { readonly id: string; readonly box: string | undefined } | undefined;

  /** @param beganAt When the trace begins, in milliseconds since 1970. */
  constructor(name: string, homes: Homes, beganAt: number, hidesInternals = false) {
    const { boxes } = homes;
    const head: TraceHead = {
      ovid: "trace",
      version: 1,
      scenario: name,
      seed: "",
      hash: "",
      verdict: "fine",
      ...homes,
    };
    this.#head = hidesInternals ? ownHead(head) : head;
    this.#homes = new Map(
      Object.entries(boxes).flatMap(([box, agents]) => agents.map((agent) => [agent, box])),
    );
    this.#wholes = new WholeAgents(Array.from(this.#homes, ([id, box]) => ({ id, box })));
    for (const link of replicaLinks(homes)) this.#links.set(JSON.stringify(link), link);
    this.#beganAt = beganAt;
    this.#down = new Set(Object.keys(boxes));
    this.#unheard = new Set(this.#down);
    this.#add({ kind: "note", atUs: 0, box: "", text: "The page begins to watch" });
  }

  /** Whether a box is down (not linked), or paused by the user. */
  stateOf(box: string): "down" | "paused" | undefined {
    return this.#paused.has(box) ? "paused" : this.#down.has(box) ? "down" : undefined;
  }

  add(told: LiveEvent): void {
    const { kind, box, at } = told;
    const atUs = Math.max(1000 * (at - this.#beganAt), this.#events.at(-1)?.atUs ?? 0);
    switch (kind) {
      case "up":
        this.#unheard.delete(box);
        if (this.#down.delete(box)) {
          this.#add({ kind: "start", atUs, box, text: `${box} is up` });
        }
        return;
      case "down":
        // A paused box does not answer, but is not down.
        if (this.#paused.has(box) || (this.#down.has(box) && !this.#unheard.delete(box))) return;
        this.#down.add(box);
        return this.#add({
          kind: "crash",
          atUs,
          box,
          text: `${box} is down: ${told.why}`,
          changes: this.#forgetStates(box, "changes"),
          ownChanges: this.#forgetStates(box, "ownChanges"),
        });
      case "pause":
        this.#paused.add(box);
        return this.#add({ kind, atUs, box, text: `${box} stands still` });
      case "resume":
        this.#paused.delete(box);
        return this.#add({ kind, atUs, box, text: `${box} goes on` });
      case "missed":
        return this.#add({
          kind: "note",
          atUs,
          box,
          text: `${box} *  ${told.count} messages are missing here: there were too many`,
        });
      case "state":
        return this.#recordStates(told, atUs);
      case "mail":
        return this.#head.hidesInternals ? this.#deliverOwn(told, atUs) : this.#deliver(told, atUs);
    }
  }

  /** The latest events as a `ViewedRun`, for the page to show. */
  read(): ViewedRun {
    const run = readRun({ head: this.#head, calls: [], events: this.#events }, "");
    const links = [...this.#links.values()];
    const boxes = Object.keys(this.#head.boxes);
    const hasServices = this.#head.hidesInternals === true && this.#wholes.names.size > 0;
    const hasClients = links.some((link) => link.includes(outside));
    return {
      ...run,
      // List all boxes, so that a quiet one keeps its position.
      boxes: hasClients ? [...boxes, outside] : boxes,
      people: new Set([outside]),
      links,
      step: hasServices ? wideStep : stepMin,
      ...hasServices && { byAgents: this.#byAgents(run) },
      beganAt: this.#beganAt,
      unheard: new Set(this.#unheard),
    };
  }

  /**
   * The timeline's lanes. An agent with `boxes` has one lane, wherever it runs. A box has one only
   * if it has failed.
   */
  #byAgents({ events: all, spans }: ViewedRun): NonNullable<ViewedRun["byAgents"]> {
    const laneOf = (name: string) =>
      this.#homes.has(name) || this.#wholes.names.has(name) ? name : outside;
    const lanes = new Set<string>();
    const events = all.map((event): TraceEvent => {
      if (event.agents === undefined) return event;
      const { box: _box, ...rest } = event;
      const [from = "", to = ""] = event.agents.map(laneOf);
      lanes.add(from).add(to);
      return from === to ? { ...rest, kind: "note", box: to } : { ...rest, kind: "mail", from, to };
    });
    const { names } = this.#wholes;
    const others = [...lanes].filter((lane) => !names.has(lane)).sort();
    const failed = new Set(spans.map(({ about }) => about).sort());
    return { events, boxes: [...others, ...names, ...failed] };
  }

  #deliverOwn(told: ToldMail, atUs: number): void {
    const message: AnyMessage = { ...fieldsOf(readBody(told.body)), type: told.mail };
    const envelope = { from: told.from as AgentId, to: told.to as AgentId, message };
    const own = this.#wholes.ownMail(envelope, "deliveries");
    if (own === undefined) return this.#skipInternal(told);
    const body = own.message === message ? told.body : JSON.stringify(own.message);
    const sender = this.#handed?.id === told.cause ? this.#handed?.box : undefined;
    const shown = { ...told, mail: own.message.type, body };
    this.#deliver(shown, atUs, sender, this.#runnerOf(told.to, message));
  }

  /** Skips an internal message. Its effects are attributed to the message that caused it. */
  #skipInternal({ id, from, mail, cause = "" }: ToldMail): void {
    if (mail === "ovid.hand") this.#handed = { id, box: this.#homes.get(from) };
    const number = this.#mails.get(cause);
    if (number !== undefined) this.#mails.set(id, number);
  }

  /** The box that runs the agent with `boxes`, or the shard of it, that a message is for. */
  #runnerOf(agent: string, message: AnyMessage): string | undefined {
    const executors = Object.keys(this.#head.actors?.[agent] ?? {});
    const shards = [...Map.groupBy(executors, groupOf)];
    const by = shardIn(shards[0]?.[0] ?? "", agent)?.by;
    const shard = by === undefined
      ? 0
      : askingShardOf(message) ?? shardOf(message[by], shards.length);
    const termOf = (executor: string) =>
      Number(fieldsOf(this.#states.ownChanges.get(executor)).term ?? 0);
    const [runner = ""] = (shards[shard]?.[1] ?? []).filter((executor) => termOf(executor) > 0)
      .sort((a, b) => termOf(b) - termOf(a));
    return this.#homes.get(runner);
  }

  #deliver(
    told: ToldMail,
    atUs: number,
    sender = this.#homeOf(told.from, told.box),
    receiver = this.#homeOf(told.to, told.box),
  ): void {
    const { from, to, mail, body, id } = told;
    if (this.types.get(mail) === true) return;
    if (this.types.size < typesMax) this.types.set(mail, false);
    const cause = this.#mails.get(told.cause ?? "");
    const isLocal = sender === receiver;
    if (!isLocal) {
      const link = [sender, receiver].sort() as [string, string];
      this.#links.set(JSON.stringify(link), link);
    }
    // Show the type before the other fields. A truncated body cannot be parsed, and is shown as it
    // is.
    const { type, ...others } = fieldsOf(readBody(body));
    const rest = type === undefined ? body : JSON.stringify(others);
    this.#add({
      ...isLocal ? { kind: "note", box: receiver } : { kind: "mail", from: sender, to: receiver },
      atUs,
      agents: [from, to],
      text: `${from} -> ${to}  ${mail} ${rest}`,
      ...cause === undefined ? {} : { cause: cause - this.forgotten },
    });
    this.#mails.set(id, this.forgotten + this.#events.length - 1);
  }

  /**
   * The box of an agent. One with `boxes` has the same name on each, so the reporting `box` is
   * used.
   */
  #homeOf(name: string, box: string): string {
    return this.#homes.get(name) ?? (this.#wholes.names.has(name) ? box : outside);
  }

  #recordStates(told: Extract<LiveEvent, { readonly kind: "state" }>, atUs: number): void {
    const { box, agent, state, own } = told;
    const isHidden = this.#head.hidesInternals && (own !== undefined || this.#wholes.isPart(agent));
    this.#recordState("changes", box, atUs, agent, isHidden ? null : JSON.parse(state));
    if (!this.#head.hidesInternals) return;
    this.#recordState("ownChanges", box, atUs, agent, JSON.parse(own ?? "null"));
  }

  /** Records a state. States arrive between events, and are attached to the latest one. */
  #recordState(field: Field, box: string, atUs: number, agent: string, state: Json): void {
    const found: PathChange[] = [];
    const states = this.#states[field];
    states.set(agent, followState(states.get(agent) ?? null, state, found));
    if (found.length === 0) return;
    const last = this.#events.at(-1);
    if (last === undefined || Object.hasOwn(last[field] ?? {}, agent)) {
      const name = this.#head.hidesInternals ? this.#wholes.nameOf(agent) : agent;
      const text = `${name} *  has a new state`;
      this.#add({ kind: "note", atUs, box, text, [field]: { [agent]: found } });
    } else {
      const changes = { ...last[field], [agent]: found };
      this.#events[this.#events.length - 1] = { ...last, [field]: changes };
      this.version++;
    }
  }

  #forgetStates(box: string, field: Field): ChangesByAgent {
    const gone = [...this.#homes].filter(([agent, home]) =>
      home === box && this.#states[field].delete(agent)
    );
    return Object.fromEntries(gone.map(([agent]) => [agent, [[[], null]]]));
  }

  #add(event: TraceEvent): void {
    this.told++;
    this.version++;
    this.#events.push(event);
    if (this.#events.length >= eventsMax) this.#forget();
  }

  /**
   * Replaces the oldest events by a few that sum up their effect: the states, and the boxes that
   * are down or paused.
   */
  #forget(): void {
    const count = this.#events.length - eventsKept;
    const old = this.#events.slice(0, count);
    const atUs = old.at(-1)?.atUs ?? 0;
    const known = (field: Field): ChangesByAgent => {
      const states = new ReplayedStates(old, field);
      return Object.fromEntries(
        states.agents.map((agent) => [agent, [[[], states.at(agent, count)?.state ?? null]]]),
      );
    };
    const opening: TraceEvent[] = [
      {
        kind: "note",
        box: "",
        atUs,
        text: "Older events are forgotten",
        changes: known("changes"),
        ownChanges: known("ownChanges"),
      },
      ...spansIn(old).filter(({ to }) => to === count).map(({ about: box, what }): TraceEvent => ({
        kind: what === "down" ? "crash" : "pause",
        atUs,
        box,
        text: `${box} is ${what}`,
      })),
    ];
    const gone = count - opening.length;
    this.#events = [
      ...opening,
      ...this.#events.slice(count).map(({ cause = -1, ...event }) =>
        cause < count ? event : { ...event, cause: cause - gone }
      ),
    ];
    this.forgotten += gone;
    for (const [id, mail] of this.#mails) {
      if (mail < this.forgotten + opening.length) this.#mails.delete(id);
    }
  }
}
