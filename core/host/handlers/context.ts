// The context that handlers get. It records what they ask for in the batch of the current step.

import type { ActivityOutput } from "../../contract/activity.ts";
import { type AnyMessage, type AskOptions, timerMsMax } from "../../contract/agent.ts";
import { ask, forgetQuestions, withId } from "../../definitions/ask.ts";
import { AgentFailure, type AgentInstance, type Binding } from "./instance.ts";
import { noteUnrouted, receiversOfQuestion } from "./destinations.ts";
import type { Effects } from "./effects.ts";
import { copyJson, type Json } from "../../data/data.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { type DeviceName, requireOutput } from "../../contract/devices.ts";
import type { Fault, Note } from "../../messages/envelope.ts";
import type { Failure } from "../../messages/failure.ts";
import type { AgentId } from "../../id.ts";
import { resultType } from "../../messages/inspection.ts";
import { cancelActivity, runActivity } from "../work/activities.ts";
import { clearAlarm, setAlarm } from "../work/alarms.ts";
import { type Published, publishedOf, type SubscriberTable } from "../subscriber_table.ts";
import {
  askDurably,
  takeDurableAnswer,
  takeDurableFailure,
  takeDurableReceipt,
} from "../work/durable_questions.ts";
import {
  dropVolatile,
  enterEntity,
  entityRecordOf,
  parseTimerKey,
  saveTimer,
  timerKeyOf,
  trackTimer,
} from "../work/entities.ts";
import type { LedgerRecord } from "../records/ledger.ts";
import {
  answerCaller,
  formatCaller,
  parseCaller,
  passRefusal,
  refuseLargeAnswer,
} from "../requests/requests.ts";
import type { Queue } from "../queue.ts";
import type { Attempts, Scope, Step } from "../step.ts";
import { deleteEntity } from "../work/deletion.ts";
import type { Monitor } from "../../definitions/monitor.ts";
import { fieldsOf } from "../../data/record.ts";
import { isUpdateRecord } from "../../schema/updates/updates.ts";
import { beginClaims } from "./unique.ts";
import { outgoing, outgoingMail } from "../unknown_fields.ts";
import type { Acting } from "../options.ts";
import type { Room } from "../disk/room.ts";
import { answerQuery, trackVolatile } from "./queries.ts";
import { typeOf } from "../../grid/grid.ts";
import { newestFormat } from "../../contract/stored_format.ts";
import { askOptionsOf, refuseVolatile } from "../../definitions/strict.ts";
import { checkEntity, checkStep } from "./step_checks.ts";

/** The whole context, for an agent of Ovid's own that runs another one, or speaks for its clients. */
export const internalsOf = (ctx: { readonly self: AgentId }): RecordingContext =>
  ctx as RecordingContext;

/**
 * Like `ctx.sendTo`, without the copy. The message must be JSON as `copyJson` returns it, such as mail that has arrived,
 * and neither side may change a part that the other keeps.
 */
export function passTo(ctx: { readonly self: AgentId }, agent: AgentId, message: object): void {
  internalsOf(ctx).passTo(agent, message as AnyMessage);
}

/** Each agent has one, which is open only while a handler runs. */
export class RecordingContext implements Step {
  readonly self: AgentId;
  attrs: unknown;
  #from: AgentId;
  #open = false;
  #wallNow: number | undefined;
  /** For the host only, like `asked`; the types that handlers see do not have it. */
  readonly instance: AgentInstance;
  /** The number of the question that the handler serves; undefined if it serves none. */
  asked: number | undefined;
  completed: string | number | undefined;
  scope: Scope | undefined;
  /** What the handler has published; undefined if nothing. It is numbered and sent once the handler cannot throw. */
  published: Published[] | undefined;
  readonly monitor: Monitor | undefined;
  readonly tracing: Effects["tracing"];
  readonly checks: boolean;
  readonly hasWallClock: boolean;
  readonly acting: Acting | undefined;
  readonly holdsWork: boolean;
  readonly shard: number | undefined;
  readonly disk: Effects["disk"];
  readonly subscriberTables: Map<AgentId, SubscriberTable>;
  readonly #effects: Effects;
  /** The host's queue, which has the handler's mail for agents of this box. */
  readonly #queue: Queue<unknown>;

  constructor(instance: AgentInstance, effects: Effects, queue: Queue<unknown>) {
    this.#queue = queue;
    this.self = this.#from = instance.entry.id;
    this.attrs = instance.attrs;
    this.instance = instance;
    this.#effects = effects;
    this.monitor = effects.options.monitor;
    this.tracing = effects.tracing;
    this.checks = effects.options.checks ?? false;
    this.hasWallClock = effects.options.wallNow !== undefined;
    this.acting = effects.options.acting;
    this.holdsWork = effects.options.holdsWork ?? false;
    this.shard = effects.options.shard;
    this.disk = effects.disk;
    this.subscriberTables = effects.subscriberTables;
  }

  rebind(binding: Binding): void {
    this.instance.rebind(binding);
    this.attrs = binding.attrs;
  }

  open(from: AgentId): void {
    this.#from = from;
    this.#open = true;
  }

  close(): void {
    this.#open = false;
    this.asked = this.completed = undefined;
    this.scope = this.published = this.#wallNow = undefined;
  }

  get from(): AgentId {
    return this.#from;
  }

  get key(): string | undefined {
    return this.scope?.key;
  }

  get request(): string {
    const { scope } = this;
    if (scope?.caller === undefined) {
      throw new TypeError("Cannot read ctx.request: the handler serves no request and no query");
    }
    scope.isNamed = true;
    return formatCaller(scope.caller);
  }

  get now(): number {
    return this.#effects.now;
  }

  get wallNow(): number {
    // A service's handler reads it for each piece of work, and the clock is slow.
    if (this.scope !== undefined && this.#wallNow !== undefined) return this.#wallNow;
    const wallNow = this.#effects.options.wallNow?.() ?? Math.floor(this.now);
    if (this.scope !== undefined) this.#wallNow = wallNow;
    return wallNow;
  }

  random(): number {
    this.#requireOpen();
    return this.instance.random();
  }

  targets(route: string): readonly AgentId[] {
    return this.#effects.router.resolve(this.self, route).map((target) => target.agent);
  }

  accepts(agent: AgentId, type: string): boolean {
    return this.#effects.accepts(agent, type);
  }

  send(route: string, given: AnyMessage): void {
    if (this.instance.definition.strict) refuseVolatile("send");
    if (this.scope !== undefined) this.scope.hasSent = true;
    this.#requireOpen();
    const message = outgoingMail(this.instance.definition, given);
    if (this.checks) this.instance.requireOwn(message);
    const targets = this.#effects.router.resolve(this.self, route);
    if (targets.length === 0) return noteUnrouted(this.#effects, this, route);
    const early = this.#early;
    for (const { agent, port } of targets) {
      this.#effects.mail(this.self, agent, message, early, port);
    }
  }

  // An agent cannot promise that its message says nothing about records that it has heard of in this step.
  get #early(): readonly string[] | undefined {
    return this.instance.writes > this.#effects.writes ? undefined : this.instance.definition.early;
  }

  sendTo(agent: AgentId, message: AnyMessage): void {
    if (this.instance.definition.strict) refuseVolatile("sendTo");
    // A caller may take such a message for its answer, by its `id`.
    if (agent === this.scope?.caller?.agent && message.type === this.scope.caller.answer) {
      this.scope.isExcused = true;
    }
    this.sendPlain(agent, message);
  }

  sendPlain(agent: AgentId, given: AnyMessage): void {
    if (this.scope !== undefined) this.scope.hasSent = true;
    this.#requireOpen();
    const message = outgoingMail(this.instance.definition, given);
    // A proxy would take it for a part of an inspection, and go on with that in the receiver's name.
    if (message.type === resultType) {
      throw new TypeError(`Cannot send ${resultType}: only Ovid does`);
    }
    if (this.checks) this.instance.requireOwn(message);
    this.#effects.mail(this.self, agent, message, this.#early);
  }

  reply(message: AnyMessage): void {
    if (this.instance.definition.strict) refuseVolatile("reply");
    const caller = this.scope?.caller;
    // Its caller would take no other message for the answer.
    if (caller?.answer === message.type && caller.agent === this.#from) return this.answer(message);
    this.#replyPlain(message);
  }

  #replyPlain(message: AnyMessage): void {
    const agent = this.#from;
    const id = this.asked;
    const isAnswer = id !== undefined && id === message.id;
    if (!isAnswer || !refuseLargeAnswer(this, { agent, id }, message)) {
      this.sendPlain(agent, message);
    }
  }

  /** The agents that a durable question for this name would go to. */
  receivers(name: string): readonly AgentId[] {
    return this.#effects.router.receivers(this.self, name);
  }

  ask(name: string, question: AnyMessage, given?: AskOptions): number {
    const options = askOptionsOf(this.instance.definition, given, this.scope?.isQuery);
    const receivers = receiversOfQuestion(this.#effects, this, name, options?.durable);
    return this.#ask(receivers, question, options);
  }

  askTo(agent: AgentId, question: AnyMessage, given?: AskOptions): number {
    const options = askOptionsOf(this.instance.definition, given, this.scope?.isQuery);
    this.#effects.router.findAgent(agent);
    return this.#ask([agent], question, options);
  }

  #ask(targets: readonly AgentId[], given: AnyMessage, options: AskOptions = {}): number {
    const question = outgoing(this.instance.definition, given);
    if (this.instance.definition.asks?.[question.type] === undefined) {
      const type = JSON.stringify(question.type);
      throw new TypeError(`Cannot ask ${type}, expected a question that asks declares`);
    }
    this.#requireOpen();
    for (const to of targets) {
      const problem = this.validateLength(to, question);
      if (problem !== undefined) {
        throw new RangeError(`Cannot ask ${question.type}, which is ${problem}`);
      }
    }
    if (this.scope !== undefined) this.scope.hasSent = true;
    if (!options.durable) return ask(this.instance, this, targets, question, options);
    this.#requireWritable("ask durably");
    return askDurably(this, targets, question, options);
  }

  answer(message: AnyMessage, request?: string): void {
    const { scope } = this;
    const caller = request === undefined ? scope?.caller : parseCaller(request);
    if (request !== undefined && scope !== undefined) scope.hasSent = true;
    if (caller !== undefined) {
      if (caller.slot === undefined) this.#requireOpen();
      else this.#requireWritable("answer a request");
      if (scope?.isQuery) return answerQuery(this, this.#effects, caller, message);
      return answerCaller(this, caller, message);
    }
    if (this.asked === undefined) {
      const why = "the message in hand has no id, and is in neither requests nor queries";
      throw new TypeError(`Cannot answer by ${message.type}: ${why}`);
    }
    this.#replyPlain(withId(message, this.asked));
  }

  setTimer(timer: string, ms: number | readonly [number, number], key?: string): void {
    if (this.instance.definition.strict) refuseVolatile("setTimer");
    this.#requireWritable("set a timer");
    this.#requireDeclared("timer", timer);
    if (this.scope === undefined) return this.armTimer(timer, ms, key);
    const own = timerKeyOf(this, key);
    this.armTimer(timer, ms, own);
    trackTimer(this, timer, own, true);
  }

  clearTimer(timer: string, key?: string): void {
    if (this.instance.definition.strict) refuseVolatile("clearTimer");
    this.#requireWritable("clear a timer");
    if (this.scope === undefined) return this.disarmTimer(timer, key);
    const own = timerKeyOf(this, key);
    this.disarmTimer(timer, own);
    trackTimer(this, timer, own, false);
  }

  setAlarm(timer: string, at: number, key?: string, error?: string): void {
    this.#requireWritable("set an alarm");
    this.#requireDeclared("alarm", timer);
    setAlarm(this, timer, at, timerKeyOf(this, key), error);
  }

  clearAlarm(timer: string, key?: string): void {
    this.#requireWritable("clear an alarm");
    clearAlarm(this, timer, timerKeyOf(this, key));
  }

  run(activity: string, input: unknown): string {
    this.#requireWritable("run an activity");
    return runActivity(this, activity, input);
  }

  cancel(run: string): boolean {
    this.#requireWritable("cancel an activity");
    return cancelActivity(this, run);
  }

  append(record: unknown): void {
    this.#requireWritable("append");
    const updates = this.instance.definition["~updates"];
    if (updates !== undefined && (!updates.hasRecord || isUpdateRecord(record))) {
      throw new TypeError("Cannot append: the agent declares no such record. Use ctx.update");
    }
    // A replay must give `apply` the same defaults, whatever the schema says by then.
    if (updates?.hasImplied(this.#durable)) this.update({});
    this.#append(record);
  }

  update(fields: unknown): void {
    this.#requireWritable("update");
    const updates = this.instance.definition["~updates"];
    if (updates === undefined) throw new TypeError("Cannot update: durable is not a schema");
    this.#append(updates.recordOf(this.#durable, fields, this.instance), true);
  }

  get #durable(): unknown {
    return fieldsOf(this.scope?.entity ?? this.instance.state).durable;
  }

  #append(record: unknown, isUpdate = false): void {
    const key = this.scope?.key;
    this.#effects.append(
      this.instance,
      key === undefined ? record : entityRecordOf(this, key, record),
      this.scope?.entity?.durable,
      isUpdate,
    );
    this.instance.definition["~updates"]?.markComplete(this.#durable);
  }

  delete(): void {
    this.#requireWritable("delete");
    const { key } = this;
    if (key === undefined) throw new TypeError("Cannot delete an entity: the agent has no keyedBy");
    if (deleteEntity(this, key)) this.#effects.append(this.instance, [key]);
  }

  publish(event: AnyMessage): void {
    this.#requireWritable("publish");
    if (this.scope !== undefined) this.scope.hasSent = true;
    (this.published ??= []).push(publishedOf(this, outgoing(this.instance.definition, event)));
  }

  output(device: DeviceName, output: Json): void {
    this.#requireOpen();
    if (!this.instance.definition.devices?.includes(device)) {
      throw new TypeError(
        `Cannot use device ${JSON.stringify(device)}, expected one that devices declares`,
      );
    }
    requireOutput(device, output);
    if (this.scope !== undefined) this.scope.hasSent = true;
    this.#effects.output(this.self, device, copyJson(output));
  }

  note(event: string, detail?: Json): void {
    this.#requireOpen();
    this.#effects.note(this.self, event, detail === undefined ? undefined : copyJson(detail));
  }

  /** The time that the box has for agents; undefined if it has no limit. */
  get budget(): Effects["budget"] {
    return this.#effects.budget;
  }

  get room(): Room {
    return this.#effects.options.room?.() ?? "enough";
  }

  /** Whether the next thing that the box delivers in this step is mail for the same agent. */
  get hasMoreMail(): boolean {
    return this.#effects.host.nextReceiver() === this.self;
  }

  passTo(agent: AgentId, message: AnyMessage): void {
    this.#requireOpen();
    if (this.checks) this.instance.requireOwn(message);
    this.#effects.mail(this.self, agent, message, this.#early, undefined, true);
  }

  /** See {@linkcode Effects.sendAfter}. */
  sendAfter(writes: number, send: () => void): void {
    this.#effects.sendAfter(writes, send, this.instance);
  }

  /** Reads the machine of a replica on this box; undefined unless it leads under a lease. */
  readByLease(replica: AgentId, operation: Json): Json | undefined {
    return this.#effects.host.readByLease(replica, operation);
  }

  declaredBy(agent: AgentId): AgentDefinition | undefined {
    const { definitions, grid } = this.#effects.options;
    return definitions.get(typeOf(agent, grid) ?? "");
  }

  /** Another agent of this box, to read its data. What the handler sends then waits until they are on the disk. */
  neighbour(agent: AgentId): AgentInstance | undefined {
    const other = this.#effects.host.instanceOf(agent);
    this.instance.writes = Math.max(this.instance.writes, other?.writes ?? 0);
    return other;
  }

  /** Whether this host keeps the data of agents with `keyedBy` in stores. */
  get hasStores(): boolean {
    return this.instance.storage !== undefined;
  }

  appendArrived(record: string): void {
    this.#requireOpen();
    this.#effects.appendArrived(this.instance, record);
  }

  sendAfterSync(agent: AgentId, message: AnyMessage): void {
    this.#requireOpen();
    this.#effects.mailAfterSync(this.self, agent, message);
  }

  relay(from: AgentId, to: AgentId, message: AnyMessage): void {
    this.#requireOpen();
    this.#effects.relay(from, to, message);
  }

  /** Passes on a note of an inner host, under the name that it has there. */
  passOn({ agent, event, detail }: Note): void {
    this.#requireOpen();
    // The fault follows, with what really becomes of the agent.
    if (event !== "agent.faulted" && event !== "agent.stopped") {
      this.#effects.note(agent, event, detail);
    }
  }

  /** Reports a fault of an inner agent as the box reports those of its own. */
  passOnFault(fault: Fault): void {
    this.#requireOpen();
    this.#effects.noteFault(fault, { fault });
  }

  stop(): void {
    this.#requireOpen();
    this.instance.stopping = true;
  }

  fail(reason: string): never {
    throw new AgentFailure(reason);
  }

  /** From here on: what the host's own parts use. See {@linkcode Step}, core/definitions/ask.ts and core/definitions/entities.ts. */
  get attempts(): Attempts {
    return this.#effects.attempts.getOrInsertComputed(this.self, () => new Map());
  }

  validateLength(agent: AgentId, message: AnyMessage, length?: number): string | undefined {
    return this.#effects.validateLength(this.self, agent, message, length);
  }

  get format(): number {
    return this.#effects.options.format?.() ?? newestFormat;
  }

  isClient(agent: AgentId): boolean {
    return this.#effects.options.isGuest?.(agent) ?? false;
  }

  appendToLedger(record: LedgerRecord): void {
    this.#effects.appendToLedger(this.instance, record);
  }

  sendChecked(agent: AgentId, message: AnyMessage): void {
    if (this.checks) this.instance.requireOwn(message);
    this.sendUnchecked(agent, message);
  }

  sendUnchecked(agent: AgentId, message: AnyMessage, copiedLength?: number): void {
    this.#effects.sent.length += copiedLength ?? 0;
    this.#effects.mail(this.self, agent, message, undefined, undefined, copiedLength !== undefined);
  }

  armTimer(timer: string, ms: number | readonly [number, number], key?: string): void {
    const delay = typeof ms === "number" ? ms : ms[0] + this.instance.random() * (ms[1] - ms[0]);
    if (!(delay >= 0 && delay <= timerMsMax)) {
      throw new RangeError(
        `Cannot set timer ${timer} for ${delay} ms, expected 0 to ${timerMsMax}`,
      );
    }
    if (this.scope?.claims) saveTimer(this, this.#effects.timers, timer, key);
    this.#effects.timers.set(this.self, timer, key, this.#effects.now + delay);
  }

  disarmTimer(timer: string, key?: string): void {
    if (this.scope?.claims) saveTimer(this, this.#effects.timers, timer, key);
    this.#effects.timers.clear(this.self, timer, key);
  }

  commandActivity(output: ActivityOutput): void {
    this.#effects.output(this.self, "activity", output);
  }

  enterEntity(key: string): object {
    const entity = enterEntity(this, key);
    const { scope, instance: { definition } } = this;
    if (definition.unique && scope && !scope.isQuery) scope.claims = beginClaims(this, key);
    if (definition["~entity"]?.init) trackVolatile(this, this.#effects, key);
    return entity;
  }

  leaveEntity(result: unknown): void {
    checkEntity(this, this.#effects, result);
  }

  verify(result: unknown): void {
    if (!this.scope?.isVerified) checkStep(this, this.#effects, result);
  }

  /** The entity of a handler that has thrown starts again, as a whole agent would: without what is volatile. */
  restartEntity(key: string): void {
    for (const [name, own] of dropVolatile(this, key)) this.disarmTimer(name, own);
    forgetQuestions(this.instance.state, key, this);
  }

  savepoint(): () => void {
    const rollBack = this.#effects.savepoint();
    const queued = this.#queue.size;
    return () => {
      rollBack();
      this.#queue.truncate(queued);
    };
  }

  recoverEntity(key: string, error: unknown, isReported: boolean): void {
    if (error instanceof AgentFailure) throw error;
    this.instance.durable.rollBack(error);
    this.instance.durable.begin();
    this.restartEntity(key);
    if (!isReported) return;
    this.passOnFault({ agent: this.self, error, then: "rebuild", isOfSender: true, entity: key });
  }

  enterTimer(timer: string, key: string): readonly [object, string | undefined] {
    const [entity, own] = parseTimerKey(key);
    if (this.scope?.work === undefined) trackTimer(this, timer, key, false);
    return [this.enterEntity(entity), own];
  }

  takeDurableAnswer(number: number, answer: AnyMessage): { readonly result: unknown } | undefined {
    return takeDurableAnswer(this, number, answer);
  }

  takeDurableFailure(failure: Failure): unknown {
    return takeDurableFailure(this, failure);
  }

  passRefusal(failure: Failure): void {
    passRefusal(this, failure);
  }

  takeDurableReceipt(receipt: AnyMessage): void {
    takeDurableReceipt(this, receipt);
  }

  isForOtherShard(message: AnyMessage): boolean {
    return this.instance.definition.keyedBy !== undefined &&
      this.#effects.options.leavesBox?.(message) === true;
  }

  #requireDeclared(kind: "timer" | "alarm", name: string): void {
    if (this.instance.definition.timers?.includes(name)) return;
    throw new TypeError(
      `Cannot set ${kind} ${JSON.stringify(name)}, expected one that timers declares`,
    );
  }

  #requireWritable(act: string): void {
    this.#requireOpen();
    if (this.scope?.isQuery) {
      throw new TypeError(`Cannot ${act} for a query: declare it in requests`);
    }
  }

  // A request made after the handler has returned would be in no batch, and in no replay.
  #requireOpen(): void {
    if (!this.#open) {
      throw new Error(
        `Cannot use the context of agent ${this.self} after its handler has returned`,
      );
    }
  }
}
