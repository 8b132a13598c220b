// The events of a run in a grid with `boxes`, in terms of the agents that the user wrote. Most
// events of such a run are the work of replicas. An agent's own messages and records travel inside
// the replicas' messages, some without leaving a box. So the run is repeated, and the deliveries
// within boxes are observed too.

import { isConfigAgent } from "../../core/grid/change.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Envelope } from "../../core/messages/envelope.ts";
import { isLedgerRecord, parseLedgerRecord } from "../../core/host/records/ledger.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { describeGroup, groupOf, nameOfProxy, roleOf } from "../../core/grid/parts.ts";
import { isAskerType } from "../world/plain_grid.ts";
import { answerField, requestField } from "../../core/contract/tags.ts";
import { agentOf, type BoxEvent, type Mail, type WorldEvent } from "../world/event.ts";
import { enteredNote, remarkNote } from "../world/service_words.ts";
import type { World } from "../world/world.ts";
import { type Changes, makePlan } from "../search/plan.ts";
import { type Result, runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { agentIn } from "../../core/host/inner_view.ts";

/**
 * The events of a run that its user's agents took part in, under their own names, up to a wrong
 * answer. Undefined if no agent has `boxes` and the grid does not change, or if the run does not
 * repeat.
 */
export function ownEventsOf(
  scenario: Scenario,
  { seed, hash, call }: Result,
  changes: Changes,
): WorldEvent[] | undefined {
  const { sizes } = makePlan(scenario, BigInt(seed), changes);
  const stages = scenario.stages?.(sizes);
  const whole = new WholeAgents((stages?.all ?? scenario.grid(sizes)).agents.values());
  if (whole.names.size === 0 && stages === undefined) return undefined;
  let own: OwnEvents | undefined;
  const again = runScenario(scenario, BigInt(seed), {
    changes,
    brief: true,
    world: (world) => own = new OwnEvents(world, whole),
  });
  if (again.hash !== hash) return undefined;
  return own?.events.filter(({ atUs }) => atUs <= (call?.returnUs ?? Infinity));
}

/** The kinds of events that every box has in every run, which a story leaves out. */
const routineKinds: readonly WorldEvent["kind"][] = ["wake", "sync", "snapshot"];

/** The notes about duplicate or late messages, which a story leaves out. */
const routineNotes = ["request.repeated", "ask.late"];

/** A commit that began less than this before the end of a run is not reported as unconfirmed. */
const commitUsMax = 1_000_000;

/** Options for a web page, which shows a run as it happens, repeated requests included. */
export interface OwnOptions {
  /** Whether each copy of a message is reported; default false. */
  readonly tellsCopies?: boolean;
  /**
   * Called with each event as it happens. {@linkcode OwnEvents.events} may leave it out in the end.
   */
  readonly onEvent?: (event: WorldEvent) => void;
}

/** Follows a world from its start, and collects what its user's agents do. */
export class OwnEvents {
  readonly #options: OwnOptions;
  readonly #world: World;
  readonly #whole: WholeAgents;
  readonly #events: WorldEvent[] = [];
  readonly #stages = new Set<unknown>();
  /** The executor that has run each agent or shard in the latest term. */
  readonly #executors = new Map<string, { readonly executor: AgentId; readonly term: number }>();
  /**
   * The messages that were already reported, with their fates. Hosts ignore copies of those that
   * are tagged as requests or answers.
   */
  readonly #told = { tagged: new Set<string>(), plain: new Set<string>() };
  /** The remarks that say a commit is unconfirmed, and each executor's latest commit request. */
  readonly #doubts = new Map<WorldEvent, "open" | "settled">();
  readonly #commits = new Map<AgentId, { id: unknown; term: unknown; doubt: WorldEvent }>();

  constructor(world: World, whole: WholeAgents, options: OwnOptions = {}) {
    this.#options = options;
    this.#world = world;
    this.#whole = whole;
    world.observe((event) => this.#onEvent(event));
  }

  get events(): WorldEvent[] {
    return this.#events.filter((event) => {
      const doubt = this.#doubts.get(event);
      return doubt === undefined ||
        (doubt === "open" && this.#world.nowUs - event.atUs > commitUsMax);
    });
  }

  #onEvent(event: WorldEvent): void {
    if (event.kind === "mail") return this.#addMail(event);
    if (event.kind === "start") this.#watchDeliveries(event.box);
    if (event.kind === "note" && event.note.event === enteredNote) return this.#addStage(event);
    const own = "box" in event ? this.#ownBoxEvent(event) : event;
    if (own !== undefined) this.#add(own);
  }

  /** Reports a stage of a grid change, but only for the first box that enters it. */
  #addStage(event: BoxEvent & { readonly kind: "note" }): void {
    const { stage } = fieldsOf(event.note.detail);
    this.#watchDeliveries(event.box);
    if (!this.#stages.has(stage)) this.#add(event);
    this.#stages.add(stage);
  }

  #add(event: WorldEvent): void {
    // After an append or a start, a copy of a message may have another effect, so report it again.
    if (event.kind === "append" || event.kind === "start") this.#told.plain.clear();
    if (event.kind === "start") this.#told.tagged.clear();
    this.#events.push(event);
    this.#options.onEvent?.(event);
  }

  #remark(box: BoxId, detail: string): WorldEvent {
    const note = { agent: undefined, event: remarkNote, detail };
    const remark = { kind: "note", atUs: this.#world.nowUs, box, note } as const;
    this.#add(remark);
    return remark;
  }

  #watchDeliveries(box: BoxId): void {
    const agent = this.#world.grid.agents.values().find((entry) => entry.box === box);
    const host = agent && this.#world.hostOf(agent.id);
    if (host !== undefined) host.observer = (envelope) => this.#onDelivery(box, envelope);
  }

  #onDelivery(box: BoxId, envelope: Envelope): void {
    const { grid, nowUs: atUs } = this.#world;
    const sender = grid.agents.get(envelope.from);
    this.#addMove(envelope.to, box);
    // Skip messages from other boxes, which are events already. A proxy's message has its agent's
    // name as the sender, but is local.
    if (sender !== undefined && sender.box !== box) return;
    this.#addMove(envelope.from, box);
    if (roleOf(sender?.type ?? "") === "executor") this.#addRecords(box, envelope);
    if (!this.#whole.isPart(envelope.to)) return;
    if (envelope.message.type === "result") this.#settle(envelope);
    const mail = { kind: "mail", from: box, to: box, envelope, sentAtUs: atUs, atUs } as const;
    this.#addMail({ ...mail, fate: "delivered" });
  }

  #addMail(mail: Mail): void {
    const envelope = this.#whole.ownMail(mail.envelope, "crossings");
    if (envelope === undefined) return;
    // Between two agents with `boxes`, a message leaves through one proxy and enters through
    // another.
    const isLeaving = nameOfProxy(mail.to, mail.envelope.to) !== undefined;
    if (isLeaving && this.#whole.names.has(envelope.to)) return;
    if (!this.#options.tellsCopies && this.#isCopy(envelope, mail)) return;
    const from = this.#shortName(envelope.from);
    const to = this.#shortName(envelope.to);
    this.#add({ ...mail, envelope: { ...envelope, from, to } });
  }

  /**
   * Whether this message was reported before. Senders repeat messages, and the network duplicates
   * some.
   */
  #isCopy({ from, to }: Envelope, { envelope: { message }, fate }: Mail): boolean {
    const sent = fieldsOf(message.type.startsWith("ovid.") ? message.message ?? message : message);
    const told = this.#told[requestField in sent || answerField in sent ? "tagged" : "plain"];
    const key = JSON.stringify([from, to, sent, fate]);
    return told.has(key) || !told.add(key);
  }

  /**
   * Replaces the name of an asker by that of its simulated client, which is the name of its box.
   */
  #shortName(agent: AgentId): AgentId {
    return this.#isAsker(agent) ? this.#world.boxOf(agent) as string as AgentId : agent;
  }

  #isAsker(agent: AgentId): boolean {
    return isAskerType(this.#world.grid.agents.get(agent)?.type);
  }

  /** The records of an agent are first seen when its executor asks the group to commit them. */
  #addRecords(box: BoxId, { from, message }: Envelope): void {
    const { records, term } = fieldsOf(fieldsOf(message.command).operation);
    const told = Array.isArray(records) ? records.filter(isWorthTelling) : [];
    if (told.length === 0) return;
    const agent = this.#whole.nameOf(from);
    const atUs = this.#world.nowUs;
    for (const record of told) this.#add({ kind: "append", atUs, box, append: { agent, record } });
    const doubt = this.#remark(box, `${agent} never hears on ${box} that this is committed`);
    this.#doubts.set(doubt, "open");
    this.#commits.set(from, { id: message.id, term, doubt });
  }

  /** Marks a commit as confirmed if the group's answer has the same term as the records. */
  #settle({ to, message: { id, outcome } }: Envelope): void {
    const commit = this.#commits.get(to);
    const { term } = fieldsOf(fieldsOf(outcome).result);
    if (commit === undefined || commit.id !== id || commit.term !== term) return;
    this.#doubts.set(commit.doubt, "settled");
  }

  /** Adds a remark if this executor has taken over its agent from another executor. */
  #addMove(executor: AgentId, box: BoxId): void {
    if (roleOf(this.#world.grid.agents.get(executor)?.type ?? "") !== "executor") return;
    const { term = 0 } = agentIn(this.#world.inspect(executor)) ?? {};
    const group = groupOf(executor);
    const before = this.#executors.get(group) ?? { executor, term: 0 };
    if (term <= before.term) return;
    this.#executors.set(group, { executor, term });
    if (before.executor !== executor) {
      this.#remark(box, `${describeGroup(group)} now runs on ${box}`);
    }
  }

  #ownBoxEvent(event: BoxEvent): BoxEvent | undefined {
    const whole = this.#whole;
    if (isConfigAgent(agentOf(event) ?? "")) return undefined;
    switch (event.kind) {
      case "start":
        return event.atUs === 0 ? undefined : event;
      case "append":
        return whole.isPart(event.append.agent) ? undefined : event;
      case "note": {
        const { agent, event: name } = event.note;
        if (routineNotes.includes(name)) return undefined;
        if (agent === undefined || !whole.isPart(agent)) return event;
        // Keep only the notes of executors: those of other parts are not about the user's agent.
        if (roleOf(this.#world.grid.agents.get(agent)?.type ?? "") !== "executor") return undefined;
        return { ...event, note: { ...event.note, agent: whole.nameOf(agent) } };
      }
      case "input":
        // An asker's input and output are already shown as its messages.
        if (this.#isAsker(event.agent)) return undefined;
        return { ...event, agent: whole.nameOf(event.agent) };
      case "output": {
        const { agent, output } = event.output;
        // An executor sends `cancelAll` whenever it resigns, which is not worth a line.
        if (output.output.type === "cancelAll" || this.#isAsker(agent)) return undefined;
        return { ...event, output: { agent: whole.nameOf(agent), output } };
      }
      case "fault":
        return { ...event, fault: { ...event.fault, agent: whole.nameOf(event.fault.agent) } };
      default:
        return routineKinds.includes(event.kind) ? undefined : event;
    }
  }
}

/**
 * Whether a story shows this record. Of ledger records, it shows work that begins or is postponed,
 * and alarms that end. The end of other work is shown as a message.
 */
function isWorthTelling(text: string): boolean {
  if (!isLedgerRecord(text)) return true;
  const [kind, id] = parseLedgerRecord(text);
  return kind === "begun" || kind === "delayed" || (kind === "ended" && id.startsWith("alarm "));
}
