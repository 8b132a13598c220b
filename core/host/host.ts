// The host runs all agents of a box, without any I/O. It turns inputs and the passing of time into
// batches of effects: records to write, messages to send, and outputs for devices. A driver (a real
// box, a test, or the simulator) carries out each batch.

import type { CompactionPass } from "../contract/compaction.ts";
import type { AgentStatus } from "../contract/agent.ts";
import { type Capture, finish, type Slicing } from "../data/capture.ts";
import { AgentInstance } from "./handlers/instance.ts";
import type { RecordingContext } from "./handlers/context.ts";
import type { AgentDefinition } from "../definitions/define.ts";
import { EffectRecorder, type HostCounters } from "./handlers/effects.ts";
import type { Budget } from "./budget.ts";
import { advanceWork, ClockJumps } from "./clock_jumps.ts";
import { restartFromDisk } from "./handlers/faults.ts";
import { Dispatcher, type Item } from "./scheduling/dispatcher.ts";
import { Scheduler } from "./scheduling/scheduler.ts";
import { Queue } from "./queue.ts";
import { definitionFor, planRegrid } from "./regrid.ts";
import { type AgentReport, flatten } from "./findings.ts";
import { reportOf } from "./status.ts";
import type { Batch, DurableImage, Envelope, Input, MailInput } from "../messages/envelope.ts";
import { assert } from "../error.ts";
import { agentsOf, type Grid } from "../grid/grid.ts";
import type { AgentId, BoxId } from "../id.ts";
import { wholeType } from "../grid/parts.ts";
import type { SnapshotContent } from "./journal/journal_format.ts";
import { deriveSeed, type Random, seededRandom } from "../random.ts";
import type { Acting, HostOptions, MailMeter } from "./options.ts";
import type { KeyedData } from "./store/keyed_data.ts";
import { sizeCaches } from "./store/storage.ts";
import type { Timer, Timers } from "./timers.ts";
import type { DiskCondition } from "./disk/disk_condition.ts";
import type { UnsyncedMail } from "./unsynced_mail.ts";

export type { Acting, HostOptions };
export { faultsMax, faultWindowMs } from "./handlers/faults.ts";

/**
 * All agents of one box. Give it inputs with {@linkcode step}, and carry out each batch as
 * {@linkcode Batch} says.
 */
export class Host {
  /** The box whose agents this host runs. */
  readonly box: BoxId;
  /** Counts the messages so far, by outcome. */
  readonly counters: HostCounters = {
    delivered: 0,
    sent: 0,
    lost: 0,
    unknown: 0,
    refused: 0,
    overflowed: 0,
  };
  /**
   * Called for each message that reaches an agent of this box; undefined while tracing is off. A
   * returned string becomes the `trace` of the messages that the agent sends in response.
   */
  observer: ((envelope: Envelope) => string | void) | undefined;
  /**
   * The hooks by which a real box measures its messages; undefined otherwise.
   *
   * @internal
   */
  meter: MailMeter | undefined;
  readonly #dispatcher: Dispatcher;
  readonly #scheduler: Scheduler;
  readonly #effects: EffectRecorder;
  readonly #queue = new Queue<Item>();
  readonly #clockJumps = new ClockJumps();
  /** The cached value of {@linkcode stored}; undefined when it must be computed again. */
  #stored: Map<KeyedData, AgentId> | undefined;

  /**
   * Creates the agents. {@linkcode boot} starts them.
   *
   * @throws {TypeError} if a definition is missing, or an agent's attrs do not fit its schema.
   */
  constructor(options: HostOptions) {
    this.box = options.box;
    this.#effects = new EffectRecorder(options, {
      counters: this.counters,
      instanceOf: (agent) => this.instanceOf(agent),
      readAlone: (replica, operation) => this.#dispatcher.readAlone(replica, operation),
      deliver: (envelope) => {
        this.meter?.queued(envelope);
        this.#scheduler.enqueue({
          kind: "mail",
          envelope,
          sender: this.#effects.cause ?? this.#dispatcher.actingAgent,
        });
      },
      nextReceiver: () => this.#scheduler.nextReceiver,
      dequeued: () => this.#queue.shifted,
    });
    this.#dispatcher = new Dispatcher(this, this.#effects, this.#queue);
    this.#scheduler = new Scheduler(
      { effects: this.#effects, queue: this.#queue },
      this.#dispatcher,
    );
    for (const entry of agentsOf(options.grid, options.box)) {
      const definition = definitionFor(entry, options.definitions);
      this.#add(new AgentInstance(entry, definition, this.#randomOf(entry.id), options.storage));
    }
  }

  #add(instance: AgentInstance): RecordingContext {
    instance.onData = () => this.#stored = undefined;
    this.#stored = undefined;
    return this.#dispatcher.add(instance);
  }

  /**
   * Starts every agent. Those that {@linkcode rebuild} has not built yet are built from `images`
   * first.
   *
   * @throws {Error} if an agent's current definition cannot read what the disk holds.
   */
  boot(now: number, images: ReadonlyMap<AgentId, DurableImage> = new Map()): Batch {
    this.#effects.now = now;
    this.followClock(now);
    for (const [id, { context: { instance } }] of this.#dispatcher.agents) {
      if (instance.tainted) finish(instance.rebuild(images.get(id)));
      this.#queue.push({ kind: "start", agent: id });
    }
    return this.step(now, []);
  }

  /**
   * Handles the inputs, fires due timers, delivers local messages, and returns the effects for the
   * driver to carry out.
   */
  step(now: number, inputs: readonly Input[]): Batch {
    this.#begin(now);
    return this.#scheduler.step(inputs);
  }

  /**
   * A faster {@linkcode step} for a single message, which runs at once if nothing is ahead of it.
   */
  deliver(now: number, mail: MailInput): Batch {
    this.#begin(now);
    return this.#scheduler.deliver(mail);
  }

  /**
   * False if earlier steps have deferred pending work, so that the driver must call
   * {@linkcode settle}. See `HostOptions.defersWork`.
   *
   * @internal
   */
  get isSettled(): boolean {
    return this.#dispatcher.isSettled;
  }

  /**
   * Takes a step that only schedules the pending work which earlier steps have deferred.
   *
   * @internal
   */
  settle(now: number): Batch {
    this.#begin(now);
    return this.#scheduler.settle();
  }

  /**
   * Brings pending work forward if the wall clock has jumped forward since the last call. Returns
   * whether a timer has moved, so that the driver must take a step.
   *
   * @internal
   */
  followClock(now: number): boolean {
    const ms = this.#clockJumps.take(this.#effects.options.wallNow?.() ?? now, now);
    return ms > 0 && advanceWork(this, { now, ms });
  }

  /**
   * Limits the handlers' time by this budget from now on. Work that waits because the budget is
   * spent does not make a batch `busy`: the driver takes a step once it has renewed the budget.
   *
   * @internal
   */
  limitBy(budget: Budget): void {
    this.#effects.budget = budget;
  }

  /**
   * The health of the box's disk, as the driver has last reported it.
   *
   * @internal
   */
  get disk(): DiskCondition {
    return this.#effects.disk;
  }

  /**
   * The local messages that wait for an fsync before they are delivered.
   *
   * @internal
   */
  get unsynced(): UnsyncedMail {
    return this.#effects.unsynced;
  }

  #begin(now: number): void {
    const { now: before } = this.#effects;
    // The `if` avoids formatting the assertion's text, which takes longer than many steps do.
    if (now < before) assert(false, `the clock of ${this.box} went from ${before} to ${now}`);
    this.#effects.begin(now);
  }

  /**
   * Builds an agent from its state on disk, before {@linkcode boot}, or after `Batch.faults` has
   * named the agent. Yields regularly, so that other agents can run meanwhile. After a fault, call
   * {@linkcode revive} next.
   */
  rebuild(agent: AgentId, image: DurableImage | undefined): Generator<void, void> {
    const instance = this.instanceOf(agent);
    assert(instance !== undefined && instance.tainted, `agent ${agent} waits to be rebuilt`);
    return instance.rebuild(image);
  }

  /**
   * Restarts an agent that was rebuilt, unless it was stopped. Messages that arrived for the agent
   * meanwhile have been dropped, as for a crashed box.
   *
   * @param given The agent's state on disk. If it is passed, this call first rebuilds the agent,
   * without yielding.
   */
  revive(now: number, agent: AgentId, ...given: [image?: DurableImage | undefined]): Batch {
    if (given.length > 0) finish(this.rebuild(agent, given[0]));
    const instance = this.instanceOf(agent);
    assert(instance !== undefined && !instance.tainted, `agent ${agent} has been rebuilt`);
    if (instance.status === "faulted") {
      // The time of the rebuild does not count towards `faultWindowMs`. Otherwise an agent that is
      // slow to rebuild would never reach `faultsMax`, and could fail and be rebuilt for ever.
      const missedMs = now - (instance.faultedAt ?? now);
      instance.faultsAt = instance.faultsAt.map((at) => at + missedMs);
      instance.status = "idle";
      this.#queue.push({ kind: "start", agent });
    }
    return this.step(now, []);
  }

  /**
   * Atomically replaces the definition of some agents of this box: if this throws, no agent has
   * changed. The agents keep their durable state, which `upgrade` converts if its version is older.
   * Everything else is reset as at any start, and agents that had ended start again too. None of
   * the agents may be waiting for {@linkcode revive}.
   *
   * @throws {Error} if the definition rejects the attrs or the durable state of one of the agents.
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
      this.#scheduler.release(instance.entry.id);
      this.#effects.timers.clearAll(instance.entry.id);
      // Start the agent now, ahead of the queue, so that its queued messages find it running.
      this.#dispatcher.start(this.#add(instance));
    }
    return this.step(now, []);
  }

  /** Takes a step that begins with a pass of `ovid compact` over the running agents. @internal */
  compact(now: number, pass: CompactionPass): Batch {
    this.#begin(now);
    this.#dispatcher.compact(pass);
    return this.#scheduler.step([]);
  }

  /**
   * Stops an agent as a fault would, so that the driver must {@linkcode rebuild} it from the disk.
   *
   * @internal
   */
  restart(now: number, agent: AgentId, why: Error): Batch {
    const instance = this.instanceOf(agent);
    assert(instance !== undefined && !instance.tainted, `agent ${agent} has its state`);
    this.#effects.now = now;
    restartFromDisk(instance, why, this.#effects);
    return this.step(now, []);
  }

  /** Routes messages by a new grid from now on. That grid must have the same agents on this box. */
  reroute(grid: Grid, definitions: HostOptions["definitions"]): void {
    // A run may be stuck at a step for which the old grid had no route.
    if (grid !== this.grid) this.#dispatcher.retryWaiting();
    this.#effects.options = { ...this.#effects.options, grid, definitions };
    this.#effects.router.follow(grid, this.box);
  }

  /**
   * Switches to a new grid; regrid.ts says which agents start, restart and end. If this throws, the
   * host is unchanged. No agent may be waiting for {@linkcode revive}. The driver must stop the
   * devices of the agents in `ended` before it carries out the batch.
   *
   * @param images The data on disk of the agents that are not running yet.
   * @throws {Error} if a definition is missing, or rejects the attrs or the durable state of its
   * agent.
   */
  regrid(
    now: number,
    grid: Grid,
    definitions: HostOptions["definitions"],
    images?: ReadonlyMap<AgentId, DurableImage>,
  ): { readonly ended: readonly AgentId[]; readonly batch: Batch } {
    const before = new Map(
      Array.from(this.#dispatcher.agents, ([id, { context }]) => [id, context]),
    );
    const running = new Map(Array.from(before, ([id, { instance }]) => [id, instance]));
    const next = { ...this.#effects.options, grid, definitions };
    const { ended, begun, rebound } = planRegrid(running, next, (id) => this.#randomOf(id), images);
    this.#begin(now);
    this.#dispatcher.deliverUnsynced(ended);
    for (const agent of ended) this.#scheduler.release(agent);
    this.reroute(grid, definitions);
    for (const agent of ended) {
      if (grid.agents.get(agent)?.box !== this.box) {
        this.#dispatcher.runHook(before.get(agent), "leave");
      }
      this.#effects.timers.clearAll(agent);
      this.#dispatcher.remove(agent);
      this.#effects.subscriberTables.delete(agent);
      this.#effects.attempts.delete(agent);
    }
    this.#stored = undefined;
    const contexts = begun.map((instance) => this.#add(instance));
    for (const [agent, binding] of rebound) {
      before.get(agent)?.rebind(binding);
      this.#dispatcher.runHook(before.get(agent), "regrid");
    }
    // Start the new agents now, ahead of the queue, so that their queued messages find them
    // running.
    for (const context of contexts) {
      this.#dispatcher.start(context);
      const predecessor = running.get(context.self);
      if (predecessor === undefined) continue;
      if (
        context.instance.definition.system?.inherit && this.unsynced.synced < predecessor.writes
      ) {
        context.instance.writes = Math.max(context.instance.writes, predecessor.writes);
      }
      this.#dispatcher.runHook(context, "inherit", predecessor);
    }
    return { ended, batch: this.#scheduler.step([]) };
  }

  /**
   * The definition of an agent of this box. For an executor, returns the definition of the
   * replicated agent that the executor runs.
   *
   * @internal
   */
  declaredBy(agent: AgentId): AgentDefinition | undefined {
    const own = this.instanceOf(agent)?.definition;
    if (!own?.system?.onActivity) return own;
    // Definitions are kept under the grid's name for the type, which may be a path.
    const { definitions, grid } = this.#effects.options;
    return definitions.get(wholeType(grid.agents.get(agent)?.type ?? own.type));
  }

  /**
   * The instance of an agent; undefined if the agent is not on this box.
   *
   * @internal
   */
  instanceOf(agent: AgentId): AgentInstance | undefined {
    return this.#dispatcher.agents.get(agent)?.context.instance;
  }

  /**
   * The durable state of every agent that has one, for a snapshot of the journal. Undefined while
   * an agent waits for {@linkcode revive}, since its state holds changes that were never written.
   */
  snapshot(): SnapshotContent["agents"] | undefined {
    if (this.#instances.some(({ tainted }) => tainted)) return undefined;
    return this.#partsOf((instance) => instance.snapshot());
  }

  /**
   * Captures the durable state of every agent that has one, so that a snapshot can be written while
   * the agents keep running. No agent may be waiting for {@linkcode rebuild}.
   */
  capture(slicing?: Slicing): Map<AgentId, { version: number; durable: Capture }> {
    assert(!this.#instances.some(({ tainted }) => tainted), "each state is what was written");
    return this.#partsOf((instance) => instance.capture(slicing));
  }

  get #instances(): AgentInstance[] {
    return Array.from(this.#dispatcher.agents.values(), ({ context }) => context.instance);
  }

  #partsOf<T>(partOf: (instance: AgentInstance) => T | undefined): Map<AgentId, T> {
    return new Map(this.#instances.flatMap((instance) => {
      const part = partOf(instance);
      return part === undefined ? [] : [[instance.diskName, part] as const];
    }));
  }

  /**
   * The data of each open store, mapped to the agent that owns the store.
   *
   * @internal
   */
  get stored(): ReadonlyMap<KeyedData, AgentId> {
    if (this.#stored !== undefined) return this.#stored;
    this.#stored = new Map(
      this.#instances.flatMap(({ stores, entry }) =>
        stores.map((data) => [data, entry.id] as const)
      ),
    );
    // The stores or the grid have changed, so divide the cache memory among the stores again.
    sizeCaches(this.#stored, this.grid);
    return this.#stored;
  }

  /**
   * The number of writes so far. A write is all the records that one step appends.
   *
   * @internal
   */
  get writes(): number {
    return this.#effects.writes;
  }

  /**
   * How many writes must be durable before the last step's answer may leave, if that step answered
   * a query for one entity; otherwise undefined.
   *
   * @internal
   */
  get readWrites(): number | undefined {
    return this.#effects.readWrites;
  }

  /**
   * Counts a write that the driver has made outside this host's steps, so that `Release.writes`
   * agrees with the driver's count.
   */
  countWrite(): void {
    this.#effects.writes++;
  }

  /**
   * Returns the approximate length of the messages that agents have sent since the last call,
   * except by `passTo`.
   *
   * @internal
   */
  takeSentLength(): number {
    const { length } = this.#effects.sent;
    this.#effects.sent.length = 0;
    return length;
  }

  /** The grid by which this host routes messages. */
  get grid(): Grid {
    return this.#effects.options.grid;
  }

  /** How many inputs and messages wait for a step. */
  get queued(): number {
    return this.#scheduler.size;
  }

  /** The agents of this box, in the grid's order. */
  get agents(): readonly AgentId[] {
    return [...this.#dispatcher.agents.keys()];
  }

  /**
   * The status, state and definition of an agent. The state is the live object: the caller must not
   * change it.
   */
  inspect(
    agent: AgentId,
  ): Pick<AgentInstance, "status" | "state" | "definition" | "tainted"> | undefined {
    const instance = this.instanceOf(agent);
    if (instance === undefined) return undefined;
    const { status, state, definition, tainted } = instance;
    return { status, state, definition, tainted };
  }

  /**
   * The live state of a running agent, which the caller must not change. Unlike `inspect`, this
   * allocates nothing.
   */
  stateOf(agent: AgentId): object | undefined {
    const instance = this.instanceOf(agent);
    return instance?.status === "running" ? instance.state : undefined;
  }

  /**
   * The lifecycle state (`life`) and the reported status (`says`) of each agent. Running agents
   * with an empty status are left out.
   */
  statuses(now: number): { agent: AgentId; life: AgentInstance["status"]; says: AgentStatus }[] {
    return this.reports(now).map((each) => (
      { agent: each.agent, life: each.life, says: flatten(each) }
    ));
  }

  /**
   * Like `statuses`, with Ovid's findings apart from each agent's own fields.
   *
   * @internal
   */
  reports(now: number): (AgentReport & { agent: AgentId; life: AgentInstance["status"] })[] {
    this.#effects.now = now;
    return Array.from(this.#dispatcher.agents, ([agent, { context, overload }]) => {
      const { status: life } = context.instance;
      const { own, findings } = life === "running" ? reportOf(context) : { own: {}, findings: {} };
      const overloaded = overload.isSet(now) && { overloaded: true } as const;
      return { agent, life, own, findings: { ...findings, ...overloaded } };
    }).filter(({ life, own, findings }) =>
      life !== "running" || Object.keys({ ...own, ...findings }).length > 0
    );
  }

  /**
   * The armed timers, in the order in which they are due.
   *
   * @internal
   */
  get timers(): Timer[] {
    return this.#effects.timers.inOrder();
  }

  /**
   * The timers themselves, for a rig that skips time.
   *
   * @internal
   */
  get timerTable(): Timers {
    return this.#effects.timers;
  }

  /**
   * The timer that is due next.
   *
   * @internal
   */
  get nextTimer(): Timer | undefined {
    return this.#effects.timers.next();
  }

  #randomOf(agent: AgentId): Random {
    return this.#effects.options.random ??
      seededRandom(deriveSeed(this.#effects.options.seed, agent));
  }

  /** Whether the agent has ended and will not restart by itself. */
  hasEnded(agent: AgentId): boolean {
    const status = this.instanceOf(agent)?.status;
    return status === "stopped" || status === "failed";
  }
}
