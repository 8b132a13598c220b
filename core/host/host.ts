// The host runs all agents of a box, without any I/O. It turns inputs and the passing of time into batches of what to
// make durable, send and show. A driver (a real box, a test, the simulator) carries them out.

import type { AgentStatus } from "../contract/agent.ts";
import { type Capture, finish, type Slicing } from "../data/capture.ts";
import { AgentInstance } from "./instance.ts";
import { RecordingContext } from "./context.ts";
import type { AgentDefinition } from "../definitions/define.ts";
import { Effects, type HostCounters, settingsOf } from "./effects.ts";
import { takeFault } from "./faults.ts";
import { resumeAttempts } from "./work/activities.ts";
import { takeAttemptEvent } from "./work/attempt_calls.ts";
import { workTimers } from "./work/pending.ts";
import { Queue } from "./queue.ts";
import { definitionFor, succession } from "./regrid.ts";
import { Refusals } from "./refusals.ts";
import { Router } from "./router.ts";
import { statusOf } from "./status.ts";
import type { Batch, DurableImage, Envelope, Input, MailInput } from "../messages/envelope.ts";
import { assert } from "../error.ts";
import { agentsOf, type Grid, typeOf } from "../grid/grid.ts";
import type { AgentId, BoxId } from "../id.ts";
import { proxyOn, wholeType } from "../grid/parts.ts";
import type { SnapshotContent } from "./journal/journal_format.ts";
import { deriveSeed, type Random, seededRandom } from "../random.ts";
import type { Acting, HostOptions } from "./options.ts";
import type { KeyedData } from "./store/keyed_data.ts";
import { cacheMbOf } from "./store/storage.ts";
import { type Timer, Timers } from "./timers.ts";
import { WaitingMail } from "./waiting_mail.ts";

export type { Acting, HostOptions };
export { faultsMax, faultWindowMs } from "./faults.ts";

/** After so many reads of stores a step ends. They block, and each may have to wait for the disk. */
const readsPerStep = 128;

/** A handler of any kind. It takes the state and two more arguments that depend on the kind. */
type Handler = (state: object, second: unknown, third: unknown) => unknown;

/** `sender`: the agent of this box that the mail comes from. */
type Item =
  | (Input & { readonly sender?: AgentInstance | undefined })
  | { readonly kind: "start"; readonly agent: AgentId };

/** All agents of one box. Give it inputs with {@linkcode step}, and carry out each batch as {@linkcode Batch} says. */
export class Host {
  /** The box whose agents it runs. */
  readonly box: BoxId;
  /** What became of the messages so far. */
  readonly counters: HostCounters = {
    delivered: 0,
    sent: 0,
    lost: 0,
    unknown: 0,
    refused: 0,
    overflowed: 0,
  };
  /**
   * Called for each message that reaches an agent of this box; undefined while tracing is off. It may return the `trace`
   * of what the agent sends in answer.
   */
  observer: ((envelope: Envelope) => string | void) | undefined;
  #options: HostOptions;
  readonly #router: Router;
  /** Each agent's context, which has its instance. */
  readonly #contexts = new Map<AgentId, RecordingContext>();
  /** The last agent looked up: many hosts have only one agent. */
  #last: AgentId | undefined;
  #lastContext: RecordingContext | undefined;
  readonly #timers = new Timers();
  readonly #effects: Effects;
  readonly #refusals: Refusals;
  readonly #queue = new Queue<Item>();
  readonly #waiting = new WaitingMail();
  /** See {@linkcode stored}; undefined if it is out of date. */
  #stored: Map<KeyedData, AgentId> | undefined;
  #reads = 0;
  /** The agent whose handler runs, or ran last. */
  #actingAgent: AgentInstance | undefined;

  /**
   * Makes the agents, but does not start them: {@linkcode boot} does.
   *
   * @throws {TypeError} if a definition is missing, or an agent's attrs are not what its type wants.
   */
  constructor(options: HostOptions) {
    this.#options = options;
    this.box = options.box;
    this.#router = new Router(options.grid, options.box);
    this.#effects = new Effects({
      ...settingsOf(options),
      router: this.#router,
      timers: this.#timers,
      counters: this.counters,
      definitionOf: (agent) => {
        const entry = this.#options.grid.agents.get(agent);
        return entry &&
          (this.#contexts.get(agent)?.instance.definition ??
            this.#options.definitions.get(entry.type));
      },
      declaredBy: (agent) => this.#options.definitions.get(typeOf(agent, this.#options.grid) ?? ""),
      instanceOf: (agent) => this.instanceOf(agent),
      deliver: (envelope) => this.#enqueue({ kind: "mail", envelope, sender: this.#actingAgent }),
      next: () => this.#queue.first,
    });
    this.#refusals = new Refusals(this.#effects, this.counters);
    for (const entry of agentsOf(options.grid, options.box)) {
      const definition = definitionFor(entry, options.definitions);
      this.#add(new AgentInstance(entry, definition, this.#randomOf(entry.id), options.storage));
    }
  }

  #add(instance: AgentInstance): RecordingContext {
    const context = new RecordingContext(instance, this.#effects);
    this.#contexts.set(instance.entry.id, context);
    instance.onData = () => this.#stored = undefined;
    this.#last = this.#stored = undefined;
    return context;
  }

  /**
   * Starts every agent. Those that {@linkcode rebuild} has not built yet are built from `images` first.
   *
   * @throws {Error} if an agent's current definition cannot read what the disk holds.
   */
  boot(now: number, images: ReadonlyMap<AgentId, DurableImage> = new Map()): Batch {
    this.#effects.now = now;
    for (const [id, { instance }] of this.#contexts) {
      if (instance.tainted) finish(instance.rebuild(images.get(id)));
      this.#queue.push({ kind: "start", agent: id });
    }
    return this.step(now, []);
  }

  /** Takes inputs, fires due timers, delivers local mail, and returns what the driver must do. */
  step(now: number, inputs: readonly Input[]): Batch {
    this.#begin(now);
    for (const input of inputs) this.#enqueue(input);
    return this.#work(now, this.#options.stepMailMax ?? 1024);
  }

  /** Like a step with only this message, which skips the queue if nothing is ahead of it. */
  deliver(now: number, mail: MailInput): Batch {
    const dueAt = this.#timers.nextAt();
    if (this.#queue.size > 0 || this.#waiting.isReady || (dueAt !== undefined && dueAt <= now)) {
      return this.step(now, [mail]);
    }
    this.#begin(now);
    this.#deliver(mail.envelope);
    // No timer was due before, and timers armed since are for a later step.
    if (this.#queue.size === 0) return this.#effects.finish(false);
    return this.#work(now, (this.#options.stepMailMax ?? 1024) - 1);
  }

  #begin(now: number): void {
    const { now: before } = this.#effects;
    // Checked first, since building the message takes longer than many steps.
    if (now < before) assert(false, `the clock of ${this.box} went from ${before} to ${now}`);
    this.#effects.begin(now);
  }

  #work(now: number, itemsMax: number): Batch {
    const { sequence } = this.#timers;
    this.#reads = 0;
    for (let budget = itemsMax; budget > 0 && this.#reads < readsPerStep; budget--) {
      const timer = this.#timers.popDue(now, sequence);
      if (timer !== undefined) {
        this.#fire(timer.agent, timer.name, timer.key);
        continue;
      }
      const waited = this.#waiting.next();
      const item = waited === undefined ? this.#queue.shift() : undefined;
      if (waited !== undefined) this.#deliver(waited.envelope, waited.sender, true);
      else if (item !== undefined) this.#take(item);
      else break;
    }
    return this.#effects.finish(this.#queue.size > 0 || this.#waiting.isReady);
  }

  /**
   * Builds an agent from its state on disk, before {@linkcode boot}, or after `Batch.faults` has named it. Pauses, so
   * that other agents can run their steps meanwhile. Call {@linkcode revive} after a fault.
   */
  rebuild(agent: AgentId, image: DurableImage | undefined): Generator<void, void> {
    const instance = this.instanceOf(agent);
    assert(instance !== undefined && instance.tainted, `agent ${agent} waits to be rebuilt`);
    return instance.rebuild(image);
  }

  /**
   * Restarts an agent that was rebuilt, unless it was stopped. Mail that arrived for it meanwhile has been dropped, as
   * for a crashed box.
   *
   * @param given Its state on disk, to rebuild it in the same call, without pauses.
   */
  revive(now: number, agent: AgentId, ...given: [image?: DurableImage | undefined]): Batch {
    if (given.length > 0) finish(this.rebuild(agent, given[0]));
    const instance = this.instanceOf(agent);
    assert(instance !== undefined && !instance.tainted, `agent ${agent} has been rebuilt`);
    if (instance.status === "faulted") {
      // Only the time in which it ran counts. Otherwise one with a large state could fail and be rebuilt for ever.
      const missedMs = now - instance.faultedAt;
      instance.faultsAt = instance.faultsAt.map((at) => at + missedMs);
      instance.status = "idle";
      this.#queue.push({ kind: "start", agent });
    }
    return this.step(now, []);
  }

  /**
   * Replaces the definition of agents of this box: of all of them or, if it throws, of none. They keep their durable
   * state, converted by `upgrade` if its version is older. Everything else begins anew, as at any start, also for
   * agents that had ended. None of them may be waiting for {@linkcode revive}.
   *
   * @throws {Error} if the definition cannot take the attrs or the durable state of one of them.
   */
  replace(now: number, agents: readonly AgentId[], definition: AgentDefinition): Batch {
    const successors = agents.map((agent) => {
      const instance = this.instanceOf(agent);
      assert(
        instance !== undefined && !instance.tainted,
        `the state of agent ${agent} is what was written`,
      );
      return instance.successor(definition, this.#randomOf(agent));
    });
    this.#effects.now = now;
    for (const instance of successors) {
      this.#timers.clearAll(instance.entry.id);
      // At once, so that queued mail finds it running.
      this.#start(this.#add(instance));
    }
    return this.step(now, []);
  }

  /** Sends mail by another grid from now on, which has the same agents on this box. */
  reroute(grid: Grid, definitions: HostOptions["definitions"]): void {
    this.#options = { ...this.#options, grid, definitions };
    this.#router.follow(grid, this.box);
  }

  /**
   * Runs another grid from now on, as regrid.ts says; or, if it throws, goes on unchanged. No agent may be waiting for
   * {@linkcode revive}. The driver stops the devices of the agents in `ended` before it carries out the batch.
   *
   * @param images What the disk has of agents that do not run yet.
   * @throws {Error} if a definition is missing, or cannot take the attrs or the durable state of its agent.
   */
  regrid(
    now: number,
    grid: Grid,
    definitions: HostOptions["definitions"],
    images?: ReadonlyMap<AgentId, DurableImage>,
  ): { readonly ended: readonly AgentId[]; readonly batch: Batch } {
    const before = new Map(this.#contexts);
    const running = new Map(Array.from(before, ([id, { instance }]) => [id, instance]));
    const next = { ...this.#options, grid, definitions };
    const { ended, begun, rebound } = succession(running, next, (id) => this.#randomOf(id), images);
    this.#begin(now);
    this.reroute(grid, definitions);
    for (const agent of ended) {
      if (grid.agents.get(agent)?.box !== this.box) this.#runHook(before.get(agent), "~leave");
      this.#timers.clearAll(agent);
      this.#contexts.delete(agent);
      this.#effects.subscriberTables.delete(agent);
      this.#effects.attempts.delete(agent);
    }
    this.#last = this.#stored = undefined;
    const contexts = begun.map((instance) => this.#add(instance));
    for (const [data, id] of this.stored) {
      const entry = grid.agents.get(id);
      if (entry !== undefined) data.cacheMb = cacheMbOf(entry);
    }
    for (const [agent, binding] of rebound) {
      before.get(agent)?.rebind(binding);
      this.#runHook(before.get(agent), "~regrid");
    }
    // At once, so that queued mail finds them running.
    for (const context of contexts) {
      this.#start(context);
      const predecessor = running.get(context.self);
      if (predecessor !== undefined) this.#runHook(context, "~inherit", predecessor);
    }
    return { ended, batch: this.#work(now, this.#options.stepMailMax ?? 1024) };
  }

  #runHook(
    context: RecordingContext | undefined,
    hook: "~leave" | "~regrid" | "~inherit",
    predecessor?: AgentInstance,
  ): void {
    const handler = context?.instance.definition[hook] as Handler | undefined;
    if (handler === undefined || context?.instance.status !== "running") return;
    this.#run(context, context.self, handler, context, predecessor);
  }

  /** The definition of an agent of this box; for an executor, that of the agent which it runs. @internal */
  declaredBy(agent: AgentId): AgentDefinition | undefined {
    const own = this.instanceOf(agent)?.definition;
    if (!own?.["~activity"]) return own;
    // Definitions are kept under the grid's name for the type, which may be a path.
    const { definitions, grid } = this.#options;
    return definitions.get(wholeType(grid.agents.get(agent)?.type ?? own.type));
  }

  /** @internal */
  instanceOf(agent: AgentId): AgentInstance | undefined {
    return this.#contexts.get(agent)?.instance;
  }

  /**
   * The durable state of every agent that has one, for a snapshot of the journal. Undefined while an agent waits for
   * {@linkcode revive}, since its state holds changes that were never written.
   */
  snapshot(): SnapshotContent["agents"] | undefined {
    if (this.#instances.some(({ tainted }) => tainted)) return undefined;
    return this.#partsOf((instance) => instance.snapshot());
  }

  /**
   * Captures the durable state of every agent that has one, to be written while they go on. No agent may be waiting for
   * {@linkcode rebuild}.
   */
  capture(slicing?: Slicing): Map<AgentId, { version: number; durable: Capture }> {
    assert(!this.#instances.some(({ tainted }) => tainted), "each state is what was written");
    return this.#partsOf((instance) => instance.capture(slicing));
  }

  get #instances(): AgentInstance[] {
    return Array.from(this.#contexts.values(), ({ instance }) => instance);
  }

  #partsOf<T>(partOf: (instance: AgentInstance) => T | undefined): Map<AgentId, T> {
    return new Map(this.#instances.flatMap((instance) => {
      const part = partOf(instance);
      return part === undefined ? [] : [[instance.diskName, part] as const];
    }));
  }

  /**
   * The data of the agents that have a store.
   *
   * @internal
   */
  get stored(): ReadonlyMap<KeyedData, AgentId> {
    return this.#stored ??= new Map(
      this.#instances.flatMap(({ stores, entry }) =>
        stores.map((data) => [data, entry.id] as const)
      ),
    );
  }

  /** Counts the appends of an agent that another host runs: see `Release.writes`. */
  countWrite(): void {
    this.#effects.writes++;
  }

  /** The grid by which it sends mail. */
  get grid(): Grid {
    return this.#options.grid;
  }

  /** How many inputs and messages wait for a step. */
  get queued(): number {
    return this.#queue.size + this.#waiting.size;
  }

  /** The agents of this box, in the grid's order. */
  get agents(): readonly AgentId[] {
    return [...this.#contexts.keys()];
  }

  /** The state of an agent, to read only: changing it breaks every promise of this class. */
  inspect(
    agent: AgentId,
  ): Pick<AgentInstance, "status" | "state" | "definition" | "tainted"> | undefined {
    const instance = this.instanceOf(agent);
    if (instance === undefined) return undefined;
    const { status, state, definition, tainted } = instance;
    return { status, state, definition, tainted };
  }

  /** The state of an agent that is running, to read only. Unlike `inspect`, this allocates nothing. */
  stateOf(agent: AgentId): object | undefined {
    const instance = this.instanceOf(agent);
    return instance?.status === "running" ? instance.state : undefined;
  }

  /** The agents that are not running or say something of themselves, with what they say. */
  statuses(now: number): { agent: AgentId; life: AgentInstance["status"]; says: AgentStatus }[] {
    this.#effects.now = now;
    return Array.from(this.#contexts, ([agent, context]) => {
      const { status: life } = context.instance;
      return { agent, life, says: life === "running" ? statusOf(context) : {} };
    }).filter(({ life, says }) => life !== "running" || Object.keys(says).length > 0);
  }

  /**
   * The armed timers, in the order in which they are due.
   *
   * @internal
   */
  get timers(): Timer[] {
    return this.#timers.inOrder();
  }

  /**
   * The timer that is due next.
   *
   * @internal
   */
  get nextTimer(): Timer | undefined {
    return this.#timers.next();
  }

  #randomOf(agent: AgentId): Random {
    return this.#options.random ?? seededRandom(deriveSeed(this.#options.seed, agent));
  }

  /** Whether the agent has ended and will not restart by itself. */
  hasEnded(agent: AgentId): boolean {
    const status = this.#contexts.get(agent)?.instance.status;
    return status === "stopped" || status === "failed";
  }

  #take(item: Item): void {
    switch (item.kind) {
      case "start": {
        const context = this.#contexts.get(item.agent);
        // `replace` may have started it while this waited.
        if (context?.instance.status === "idle") this.#start(context);
        return;
      }
      case "stop": {
        const context = this.#running(item.agent);
        const handler = context?.instance.definition.onStop;
        if (context === undefined || handler === undefined) return;
        return this.#run(context, item.agent, handler, context, undefined);
      }
      case "mail":
        return this.#deliver(item.envelope, item.sender);
      case "device": {
        const context = this.#running(item.agent);
        if (context === undefined) {
          if (item.event.device !== "activity" || this.hasEnded(item.agent)) return;
          return void this.instanceOf(item.agent)?.endedAttempts.push(item.event.event);
        }
        const { definition } = context.instance;
        const handler = item.event.device === "activity"
          ? (definition["~activity"] ?? takeAttemptEvent) as Handler
          : definition.onDevice?.[item.event.device];
        if (handler === undefined) return;
        this.#run(context, item.agent, handler, item.event.event, context);
      }
    }
  }

  #start(context: RecordingContext): void {
    const { instance } = context;
    const { definition, startReason } = instance;
    instance.status = "running";
    instance.start((event, detail) => this.#effects.note(instance.entry.id, event, detail));
    if (instance.fieldWithNaN !== undefined) {
      this.#effects.note(
        instance.entry.id,
        "state.nan",
        `its durable state has NaN in ${instance.fieldWithNaN}`,
      );
    }
    const start: Handler = (state) => {
      if (instance.recordedAttrs.isMissing) this.#effects.appendAttrs(instance);
      if (definition.activities !== undefined) resumeAttempts(context);
      return definition.start?.(state, context, startReason);
    };
    this.#run(context, instance.entry.id, start, context, undefined);
    for (const event of instance.endedAttempts.splice(0)) {
      this.#take({ kind: "device", agent: context.self, event: { device: "activity", event } });
    }
  }

  #fire(agent: AgentId, name: string, key: string | undefined): void {
    const context = this.#running(agent);
    const handler = context?.instance.definition.onTimer?.[name];
    if (context === undefined || (handler === undefined && !workTimers.has(name))) return;
    const fire: Handler = (state, ctx) =>
      handler ? handler(state, ctx, key) : workTimers.get(name)?.(context, key ?? "");
    this.#run(context, agent, fire, context, undefined);
  }

  #deliver(envelope: Envelope, sender?: AgentInstance, hasWaited = false): void {
    const { from, to, message } = envelope;
    const context = this.#running(to);
    if (
      context?.instance.data !== undefined && !hasWaited && this.#waiting.mustWait(context.instance)
    ) {
      return this.#waiting.add(context.instance, { envelope, sender })
        ? undefined
        : this.#refusals.overflow(to);
    }
    const trace = this.observer?.(envelope);
    if (context === undefined) {
      return this.#refusals.undeliverable(envelope, this.#contexts.has(to));
    }
    const intake = context.instance.intakes.of(message.type);
    if (intake === undefined) return this.#refusals.wrongType(context.instance, envelope);
    const handler = intake.quick(message)
      ? intake.handler
      : this.#refusals.handlerOf(context.instance, intake, envelope);
    if (handler === undefined) return;
    this.counters.delivered++;
    if (sender !== undefined) {
      context.instance.writes = Math.max(context.instance.writes, sender.writes);
    }
    if (typeof message.id === "number") context.asked = message.id;
    if (typeof trace === "string") this.#effects.trace = trace;
    this.#run(context, from, handler, message, context);
    this.#effects.trace = undefined;
  }

  // Runs one handler. If it throws, its requests are taken back and the agent waits to be rebuilt. Most handlers are
  // for mail. They are passed as they are, with their arguments, so that no message needs a closure.
  #run(
    context: RecordingContext,
    from: AgentId,
    handler: Handler,
    second: unknown,
    third: unknown,
  ): void {
    const { instance } = context;
    const { acting } = this.#options;
    const { durable, reads } = instance;
    durable.begin();
    acting?.begin(instance.entry.id);
    this.#effects.mark();
    const queued = this.#queue.size;
    instance.stopping = false;
    this.#actingAgent = instance;
    context.open(from);
    try {
      context.verify(handler(instance.state, second, third));
      if (context.published !== undefined) context.sendPublished(this.#options.published);
      if (instance.stopping) {
        this.#end(instance);
        this.#effects.ending(instance.entry.id);
      }
      this.#effects.settle(instance);
      durable.commit();
    } catch (error) {
      this.#effects.rollBack();
      this.#queue.truncate(queued);
      takeFault(context, error, this.#effects, this.#options);
    } finally {
      context.close();
      acting?.end();
    }
    this.#reads += instance.reads - reads;
    if (instance.agenda?.hasNews && instance.status === "running" && handler !== settleWork) {
      this.#run(context, context.self, settleWork as Handler, context, undefined);
    }
  }

  #end(instance: AgentInstance): void {
    instance.status = "stopped";
    this.#timers.clearAll(instance.entry.id);
  }

  #running(agent: AgentId): RecordingContext | undefined {
    if (agent !== this.#last) {
      this.#lastContext = this.#contexts.get(agent) ??
        this.#contexts.get(proxyOn(this.box, agent));
      this.#last = agent;
    }
    const context = this.#lastContext;
    return context?.instance.status === "running" ? context : undefined;
  }

  #enqueue(item: Item): void {
    // An agent must hand over all the same. An activity has acted, and its limit of concurrency bounds its results.
    const isKept = item.kind === "stop" ||
      (item.kind === "device" && item.event.device === "activity");
    if (isKept || this.#queue.size < (this.#options.queueMax ?? 100_000)) {
      return this.#queue.push(item);
    }
    this.#refusals.overflow(undefined);
  }
}

function settleWork(_state: object, context: RecordingContext): void {
  context.instance.agenda?.settle(context);
}
