// Observes the repetition of a failed run, and makes a story entry of each step of the user's
// agents.

import type { AnyMessage, AskOptions } from "../../../core/contract/agent.ts";
import { isWorkflow } from "../../../core/contract/is_workflow.ts";
import { outline, wholeState } from "../../../core/data/outline.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { continuesWork } from "../../../core/host/work/durable_questions.ts";
import { askOptionsOf } from "../../../core/definitions/strict.ts";
import type { Fault } from "../../../core/messages/envelope.ts";
import { messageOf } from "../../../core/error.ts";
import type { RecordingContext } from "../../../core/host/handlers/context.ts";
import type { Caller } from "../../../core/host/records/ledger.ts";
import { parseCaller } from "../../../core/host/requests/requests.ts";
import { ownState } from "../../../core/host/whole_agents.ts";
import type { AgentId } from "../../../core/id.ts";
import { formatSpan } from "../../../core/text/span.ts";
import { answeredNumberOf, withoutTags } from "../../../core/contract/tags.ts";
import { describeEvent, type WorldEvent } from "../../world/event.ts";
import { skipNote } from "../../world/service_words.ts";
import type { StandIns } from "../../world/devices/stand_in.ts";
import type { Run } from "../../../core/workflow/run.ts";
import { asRun } from "../../../core/workflow/views.ts";
import { type RunEnd, WorkflowEnds } from "./workflow_ends.ts";
import { tellWorkflowCall } from "./workflow_words.ts";
import { AttemptNarrator } from "./attempts.ts";
import {
  formatMessage,
  formatValue,
  nameOf,
  nameOfType,
  type NarratedEntity,
  type StoryEntry,
} from "./entry.ts";
import { type Life, Lives, versionOf } from "./lives.ts";
import { entryAt, type Log } from "./log.ts";
import { Messages, type NarratedMessage } from "./messages.ts";
import { addNote, addRemark } from "./notes.ts";
import {
  changedPaths,
  describeChange,
  describeUpdate,
  snapshotOf,
  type StateCopy,
} from "./state_change.ts";
import { describeEffect, describeTrigger, timerName } from "./step_words.ts";
import type { ContextCall, TracedCall, Tracer } from "./traced.ts";
import { Triggers } from "./triggers.ts";
import { questionName } from "../../../core/definitions/calls.ts";
import { entityKeyOf } from "../../../core/contract/entity_key.ts";

/** A message or an answer that takes this long is late. */
const lateMs = 500;

interface NarratedQuestion extends NarratedMessage {
  /** Its receivers as the story names them, with their keys. */
  readonly to: string;
  /** The name of its handlers. */
  readonly name: string;
}

/** A step while its handler runs. */
interface Running {
  readonly step: StoryEntry;
  readonly ctx: RecordingContext;
  readonly life: Life;
  /** The state that the handler received, with snapshots of it from before the handler ran. */
  seen?: { readonly state: object; readonly durable: StateCopy; readonly volatile: StateCopy };
  /** Whether the handler has deleted its entity, and has written nothing since. */
  isDeleted?: boolean;
}

/** How many parts of a state are kept for each step. A long run has very many steps. */
const statePartsMax = 1000;

/** A request or a query: its first step, the latest that served it, and those that answered. */
interface Served {
  readonly name: string;
  readonly text: string;
  readonly first: StoryEntry;
  last: StoryEntry;
  readonly answers: StoryEntry[];
}

/** A request that is unanswered at the end of a run is reported only if it is at least this old. */
const unansweredUs = 5_000_000;

export interface RecordedStory {
  readonly entries: readonly StoryEntry[];
  readonly runEnds: ReadonlyMap<NarratedEntity, RunEnd>;
}

export class Recorder {
  readonly log: Log;
  readonly #agents: ReadonlyMap<string, AgentDefinition>;
  readonly #lives: Lives;
  readonly #attempts: AttemptNarrator;
  readonly #messages: Messages;
  readonly #triggers: Triggers;
  readonly #workflowEnds: WorkflowEnds;
  readonly #questions = new Map<string, NarratedQuestion>();
  readonly #served = new Map<string, Served>();
  /** The steps that have last set each timer and alarm. */
  readonly #setters = new Map<string, StoryEntry>();
  #running: Running | undefined;
  /** The moment of the world at which time was last skipped. */
  #skippedAtUs: number | undefined;

  /** @param agents The agents to follow, by the names in the grid file. */
  constructor(log: Log, agents: ReadonlyMap<string, AgentDefinition>, standIns: StandIns) {
    this.log = log;
    this.#agents = agents;
    this.#lives = new Lives(this.log);
    this.#attempts = new AttemptNarrator(this.log, this.#lives, standIns);
    this.#messages = new Messages(this.log);
    this.#triggers = new Triggers(this.log);
    this.#workflowEnds = new WorkflowEnds(this.log, agents);
    log.world.observe((event) => this.#onEvent(event));
  }

  readonly trace: Tracer = (call, run) => {
    const { ctx, part, name } = call;
    const outer = this.#running;
    // A nested handler, as for an answer within the handler of its message, joins the outer step.
    if (outer !== undefined) return run((made) => this.#onCall(outer, made));
    const isOwn = this.#agents.has(ctx.self) && this.log.clientOf(ctx.self) === undefined;
    if (!isOwn || (part === "onTimer" && name === "ask.again")) return run(() => {});
    const life = this.#lives.of(ctx);
    // Another box has taken over, so nothing of this step will count.
    if (life.end !== undefined) return run(() => {});
    const step = { ...entryAt(this.log.world, "step", ""), event: this.#triggers.take(call) };
    const running: Running = { step, ctx, life };
    const before = versionOf(ctx, life);
    const question = this.#begin(running, call);
    if (ctx.instance.definition.keyedBy === undefined) this.#enter(running, ctx.instance.state);
    this.#running = running;
    try {
      return run((made) => this.#onCall(running, made));
    } catch (error) {
      markThrown(running.step, error);
      throw error;
    } finally {
      this.#running = undefined;
      if (running.step.entity !== undefined) life.volatile.delete(`question ${question}`);
      this.#finish(running, call, before);
    }
  };

  /** Completes and returns the recording. Call it once, when the run is over. */
  conclude(): RecordedStory {
    this.#attempts.settle();
    // Skipped time is shown on the next line, so a failure right after a skip needs a line of its
    // own.
    if (this.#skippedAtUs === this.log.world.nowUs) this.log.add("remark", "the run fails");
    for (const { name, text, first, last, answers } of this.#served.values()) {
      if (first.isUndone || last.thrown || answers.some(({ isUndone }) => !isUndone)) continue;
      if (this.log.world.nowUs - last.atUs < unansweredUs) continue;
      last.effects.push(`(${name} is never answered)`);
      last.isUnusual = true;
      last.unanswered = text;
    }
    return { entries: this.log.entries, runEnds: this.#workflowEnds.conclude() };
  }

  /**
   * Records why the handler runs. Returns the number of the question whose outcome it handles, if
   * any.
   */
  #begin({ step, ctx }: Running, call: TracedCall): number | undefined {
    const { part, name, args } = call;
    const number = questionIn(call);
    step.handler = `${part}.${name}`;
    step.isQuery = ctx.scope?.isQuery === true;
    const question = this.#questions.get(`${ctx.self} ${number}`);
    if (question !== undefined) {
      const { type, to, name: handlers, step: asked } = question;
      const failure = part === "onFailure" ? args[3] : fieldsOf(args[1]).why;
      const isAnswer = part === "on" || part === "onAnswer" || part === "onAnswered";
      step.cause = asked;
      step.isUnusual = !isAnswer;
      if (isAnswer) step.handler = `onAnswer.${handlers}`;
      step.head = isAnswer
        ? `${to} answers ${formatMessage([args[1]].flat()[0])}`
        : part === "onFailure" || part === "onFailed"
        ? `${type} to ${to} fails: ${failure}`
        : `${type} to ${to} times out`;
    } else if (part === "on" || part === "onAnswered") {
      this.#receive(step, ctx, withoutTags(args[1] as AnyMessage));
    } else step.head = name === "ask.timeout" ? "a question times out" : describeTrigger(call);
    if (part === "onResult") {
      step.cause = this.#attempts.end(ctx.scope?.work?.[0] ?? "");
      step.isUnusual = !fieldsOf(args[1]).ok;
    }
    return number;
  }

  #receive(step: StoryEntry, ctx: RecordingContext, message: AnyMessage): void {
    const { from, self, scope, asked, instance } = ctx;
    const sent = this.#messages.find(from, self, scope?.caller?.number ?? asked) ??
      this.#messages.find(from, self, message);
    const sender = sent ? nameOf(sent.entity) : this.log.clientOf(from) ?? from;
    step.head = `${sender}: ${formatMessage(message, instance.definition.keyedBy)}`;
    if (scope?.caller !== undefined) {
      const name = `${nameOfType(message.type)} of ${sender}`;
      this.#served.set(requestId(ctx, scope.caller), {
        name,
        text: JSON.stringify(message),
        first: step,
        last: step,
        answers: [],
      });
    }
    if (sent === undefined) return;
    const ms = (step.atUs - sent.step.atUs) / 1000 + step.skippedMs - sent.step.skippedMs;
    step.isUnusual = sent.taker !== undefined && !sent.taker.isUndone && !scope?.isQuery;
    if (step.isUnusual) step.head += " (a duplicate)";
    else if (ms >= lateMs) step.head += ` (sent ${formatSpan(ms)} ago)`;
    step.cause = sent.step;
    sent.taker = step;
  }

  #enter(running: Running, state: object): void {
    running.step.entity = this.log.entity(running.ctx.self, running.ctx.key);
    running.seen = { state, ...snapshotsOf(state) };
    const run = runOf(running);
    if (run !== undefined) this.#workflowEnds.enter(run);
    const id = `${nameOf(running.step.entity)} ${running.step.head}`;
    running.step.cause ??= this.#setters.get(id);
    running.life.volatile.delete(id);
  }

  #onCall(running: Running, call: ContextCall): void {
    const { step, ctx, life, seen } = running;
    const { method, args: [first, second, third], result } = call;
    if (method === "enterEntity" || method === "enterTimer") {
      return this.#enter(running, fieldsOf([result].flat()[0]));
    }
    const { entity } = step;
    if (entity === undefined) return;
    const isRecord = ["append", "update", "clear"].includes(method);
    if (isRecord || method === "delete") running.isDeleted = method === "delete";
    const timer = (key: unknown) =>
      `${method.endsWith("Alarm") ? "alarm" : "timer"} ${timerName(first, key)}`;
    const timerId = (key: unknown) => `${nameOf(entity)} ${timer(key)}`;
    if (method === "setAlarm" || method === "setTimer") this.#setters.set(timerId(third), step);
    const run = runOf(running);
    if (run !== undefined) this.#workflowEnds.follow(step, ctx.instance.definition, run);
    if (run !== undefined && tellWorkflowCall(step, call, run)) return;
    const effect = method === "update" && seen !== undefined
      ? `update ${describeUpdate(first, seen.durable, fieldsOf(seen.state).durable)}`
      : method === "clear"
      ? `clear ${call.args.join(", ")}`
      : describeEffect(call, ctx);
    if (effect !== undefined) step.effects.push(effect);
    // A record alone does not count as a change, since it may leave the state as it is.
    step.changes ||= effect !== undefined && !isRecord;
    step.hasRecords ||= isRecord || method === "delete";
    switch (method) {
      case "run":
        return this.#attempts.begin(String(result), { name: String(first), entity, step });
      case "note":
        // Omit the notes of a service, which mostly come from its host.
        if (ctx.instance.definition.derived?.isService) return;
        return void step.effects.push(`note ${first} ${formatValue(second ?? null)}`);
      case "delete":
        return forgetVolatile(life, entity);
      case "setTimer":
        return void life.volatile.set(timerId(third), {
          entity,
          what: `the ${timer(third)}`,
          step,
        });
      case "clearAlarm":
      case "clearTimer":
        if (life.volatile.delete(timerId(second))) step.changes = true;
        return void step.effects.push(`${method} ${timerName(first, second)}`);
      case "answer":
      case "reply":
        return this.#answer(running, call);
      case "refuse": {
        const refusal = { type: first, why: second };
        const request = third === ctx.request ? undefined : third;
        return this.#answer(running, { ...call, args: [refusal, request] });
      }
      case "ask":
      case "send": {
        const name = String(first);
        const isRoute = method === "send" ||
          (!optionsOfQuestion(ctx, call).durable && ctx.instance.definition.routes?.includes(name));
        return this.#send(running, entity, isRoute ? ctx.targets(name) : ctx.receivers(name), call);
      }
      case "askTo":
      case "sendTo":
        return this.#send(running, entity, [first as AgentId], call);
    }
  }

  #answer({ step, ctx }: Running, { method, args: [message, request] }: ContextCall): void {
    const caller = typeof request === "string" ? parseCaller(request) : ctx.scope?.caller;
    const served = caller && this.#served.get(requestId(ctx, caller));
    // Only the first answer counts.
    if (method === "answer" && served?.answers.some(({ isUndone }) => !isUndone)) return;
    served?.answers.push(step);
    const client = this.log.clientOf(caller?.agent ?? ctx.from);
    if (client !== undefined) step.clients.push(client);
    const whom = request === undefined || served === undefined ? "" : ` to ${served.name}`;
    step.effects.push(`${method} ${formatMessage(message)}${whom}`);
  }

  #send(
    { step, ctx, life }: Running,
    entity: NarratedEntity,
    targets: readonly AgentId[],
    call: ContextCall,
  ): void {
    const message = call.args[1] as AnyMessage;
    const { type } = message;
    const number = typeof call.result === "number" ? call.result : undefined;
    const sent = { entity, step, type, isQuestion: number !== undefined };
    const keyedBy = this.#agents.get(targets[0] ?? "")?.keyedBy;
    const key = keyedBy && entityKeyOf(message[keyedBy]);
    const to =
      targets.map((agent) => this.log.clientOf(agent) ?? nameOf({ agent, key })).join(", ") ||
      "no agent";
    for (const target of targets) this.#messages.add(target, number ?? message, { ...sent });
    const text = `${to}: ${formatMessage(message, keyedBy)}`;
    if (number === undefined) return addChange(step, `send ${text}`);
    const asked = optionsOfQuestion(ctx, call);
    const { timeoutMs, durable = continuesWork(ctx, targets, message, asked) } = asked;
    const options = [
      ...durable ? [] : ["not durable"],
      ...(timeoutMs ?? Infinity) === Infinity ? [] : [`timeout ${timeoutMs} ms`],
    ].join(", ");
    addChange(step, `ask ${text}${options && ` (${options})`}`);
    const name = questionName(ctx.instance.definition, targets[0], type);
    this.#questions.set(`${entity.agent} ${number}`, { ...sent, to, name });
    if (durable) return;
    life.volatile.set(`question ${number}`, {
      entity,
      step,
      what: `the question ${type} to ${to}`,
    });
  }

  #finish(
    { step, ctx, life, seen, isDeleted }: Running,
    { part }: TracedCall,
    before: number,
  ): void {
    const { entity } = step;
    if (entity === undefined || seen === undefined) return;
    const now = snapshotsOf(seen.state);
    const room = { ...wholeState, parts: statePartsMax };
    step.after = {
      state: isDeleted ? null : outline(ownState(seen.state), room),
      changed: [
        ...changedPaths(seen.durable, now.durable).map((path) => ["durable", ...path]),
        ...changedPaths(seen.volatile, now.volatile),
      ],
    };
    const change = describeChange(seen.durable, now.durable);
    const unrecorded = step.hasRecords ? undefined : change;
    if (change !== undefined) step.changes = true;
    else if (step.hasRecords && !step.changes && !step.thrown) {
      step.effects.push("(state unchanged)");
    }
    if (unrecorded !== undefined) {
      addChange(step, `sets ${unrecorded} without a record`);
      step.isUnusual = true;
    }
    const kept = describeChange(seen.volatile, now.volatile);
    if (kept !== undefined) {
      addChange(step, `keeps ${kept} in memory`);
      life.volatile.set(`${nameOf(entity)} memory`, {
        entity,
        step,
        what: "what it kept in memory",
      });
    }
    if (step.thrown) forgetVolatile(life, entity);
    const caller = ctx.scope?.caller;
    const served = caller && this.#served.get(requestId(ctx, caller));
    if (served !== undefined) served.last = step;
    const client = this.log.clientOf(caller?.agent ?? ctx.from);
    if (client !== undefined) step.clients.push(client);
    const after = versionOf(ctx, life);
    if (after !== before && !step.thrown && unrecorded === undefined) {
      life.steps.push({ step, before, after });
    }
    if (step.effects.length > 0 || part.startsWith("on")) this.log.entries.push(step);
  }

  #onEvent(event: WorldEvent): void {
    if (event.kind === "note" && event.note.event === skipNote) this.#skippedAtUs = event.atUs;
    if (event.kind === "fault") this.#onFault(event.fault);
    else if (event.kind === "upgrade") this.log.add("remark", describeEvent(event));
    else if (event.kind === "note" && event.note.fault) this.#onFault(event.note.fault);
    else if (event.kind === "note" && event.remark) addRemark(this.log, event.remark);
    else if (event.kind === "note") addNote(this.log, event.box, event.note);
  }

  /** Marks the last step as failed, for a check that fails after the handler has returned. */
  #onFault({ agent, entity: key, error }: Fault): void {
    const steps = this.log.entries.filter(({ kind, entity }) =>
      kind === "step" && entity?.agent === agent && (key === undefined || entity.key === key)
    );
    const last = steps.at(-1);
    if (last?.atUs !== this.log.world.nowUs) return;
    if (!steps.some(({ thrown, atUs }) => thrown && atUs === last.atUs)) markThrown(last, error);
  }
}

function runOf({ ctx, seen }: Running): Run | undefined {
  const run = isWorkflow(ctx.instance.definition) && fieldsOf(seen?.state).durable;
  return run ? asRun(run) : undefined;
}

function requestId({ self }: RecordingContext, { agent, number, shard, id }: Caller): string {
  return `${self} ${agent} ${shard} ${number ?? id}`;
}

/** The number of the question that a handler may end. */
function questionIn({ part, name, args, ctx }: TracedCall): number | undefined {
  const work = ctx.scope?.work?.[1];
  if (work?.kind === "question") return work.number;
  if (part === "onTimer" && name === "ask.timeout") return Number(args[2]);
  if (part === "onFailed") return Number(fieldsOf(args[1]).asked);
  const isAnswer = part === "onAnswered" || (part === "on" &&
    Object.values(ctx.instance.definition.asks ?? {}).includes(name));
  return isAnswer ? answeredNumberOf(args[1] as AnyMessage) : undefined;
}

function snapshotsOf(state: object): { durable: StateCopy; volatile: StateCopy } {
  const { durable, ...volatile } = fieldsOf(ownState(state));
  return { durable: snapshotOf(durable), volatile: snapshotOf(volatile) };
}

function addChange(step: StoryEntry, effect: string): void {
  step.effects.push(effect);
  step.changes = true;
}

function markThrown(step: StoryEntry, error: unknown): void {
  step.thrown = messageOf(error).split("\n", 1)[0] || "Error";
}

function forgetVolatile({ volatile }: Life, entity: NarratedEntity): void {
  for (const [id, loss] of volatile) {
    if (loss.entity === entity && !loss.isRepeated) volatile.delete(id);
  }
}

/** The options with which a question was asked, including those that hold in a strict agent. */
function optionsOfQuestion({ instance, scope }: RecordingContext, call: ContextCall): AskOptions {
  return askOptionsOf(instance.definition, call.args[2] as AskOptions | undefined, scope?.isQuery);
}
