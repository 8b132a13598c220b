// A simulated world: every box of a grid, the network between them and their disks, in virtual
// time, from one seed. The agents have the same definitions as on real boxes, and run in the same
// host.

import type { AgentStatus } from "../../core/contract/agent.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { DeviceEvent } from "../../core/contract/devices.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentInstance } from "../../core/host/handlers/instance.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { deriveSeed, type Random, seededRandom } from "../../core/random.ts";
import { ownAgentsOf, requireStandIns, SimulatedActivities } from "./devices/activities.ts";
import { skipNote } from "./service_words.ts";
import { AmbientError, inHandlers } from "./ambient.ts";
import { type OneWay, SimulatedBoxes } from "./box/boxes.ts";
import { type Clock, driftPpmMax, firstWallMs } from "./clock.ts";
import { definitionsOf, requireMessageType, typesIn } from "./definitions.ts";
import { runProcesses, SimulatedDevices } from "./devices/devices.ts";
import type { DiskCounters } from "./disk/disk.ts";
import { LocalMail } from "./box/local_mail.ts";
import { HandlerObservers } from "./handlers.ts";
import type { Load } from "./load.ts";
import {
  type Interceptor,
  type NetworkCounters,
  type Packet,
  SimulatedNetwork,
} from "./network.ts";
import { Operator } from "./operator.ts";
import {
  requireWorldOptions,
  type RunUntilOptions,
  runUntilOptions,
  type WorldOptions,
} from "./options.ts";
import { peerStateOf } from "./box/peer_state.ts";
import { type BoxWakeUp, SimulatedBox } from "./box/simulated_box.ts";
import { restartMachines } from "./simulated_machine.ts";
import { Staging } from "./staging.ts";
import { Timeline, toUs } from "./timeline.ts";
import { slownessOf } from "./topology.ts";
import { type Observer, Transcript } from "./transcript.ts";
import { formatMs, type Mail } from "./event.ts";
import {
  describeFault,
  type Failure,
  type FailureCause,
  isForClient,
  RunFailure,
  timedOut,
} from "./failure.ts";
import { requireOptions } from "../../core/text/option_table.ts";

/** After more events than this at the same time, the world is taken to be stuck. */
const eventsAtOnceMax = 1_000_000;

interface DeviceInput {
  readonly kind: "input";
  readonly box: SimulatedBox;
  readonly agent: AgentId;
  readonly event: DeviceEvent;
}

interface Action {
  readonly kind: "action";
  readonly act: () => void;
}

/** What the timeline of a world holds. */
type Due = Packet | BoxWakeUp | DeviceInput | Action;

/**
 * A whole grid in virtual time. Everything happens inside the calls that let time pass; nothing is
 * asynchronous.
 *
 * @example An agent whose box crashes.
 * ```ts
 * import { defineAgent, plainGrid, World } from "ovid";
 *
 * const echo = defineAgent({
 *   type: "echo",
 *   doc: "Prints what is typed.",
 *   protocol: {},
 *   devices: ["terminal"],
 *   on: {},
 *   onDevice: {
 *     terminal(_state, event, ctx) {
 *       if (event.type === "line") ctx.output("terminal", { type: "print", text: event.text });
 *     },
 *   },
 * });
 *
 * const grid = plainGrid({ echo: { type: "echo", box: "b1" } });
 * const world = new World({ grid, definitions: [echo], seed: 7n });
 * world.start();
 * world.at(20, () => world.crash("b1"));
 * world.at(30, () => world.restart("b1"));
 * world.at(40, () => world.line("echo", "hello"));
 * world.runUntil(() => world.printed("echo").length > 0, { withinMs: 100, what: "the echo" });
 * console.log(world.transcript.lines().join("\n"), world.transcript.hash);
 * ```
 */
export class World {
  /** @internal */
  readonly staging: Staging | undefined;
  /** The types of the world's agents, as their definitions name them. */
  readonly types: ReadonlySet<string>;
  /** The seed of all randomness in the world. */
  readonly seed: bigint;
  /** The time of day at which the world began. */
  readonly startedAt: number;
  /** Randomness for the test itself: independent of what the world draws. */
  readonly random: Random;
  /** What has happened, and a hash of it. */
  readonly transcript: Transcript;
  /** Every agent that faulted, and when. */
  readonly failures: Failure[] = [];
  /** The stand-ins of activities, with their states and faults. */
  readonly activities: Pick<
    SimulatedActivities,
    "faults" | "states" | "isBusy" | "troubleOf" | "callbacks"
  >;
  /** Lists entities, and acts on pending work. */
  readonly operator: Operator = new Operator(
    this,
    (box, mail) => this.#boxes.get("ask", box).visit(mail),
  );
  /** @internal */
  readonly handlers: HandlerObservers = new HandlerObservers();
  /** @internal */
  readonly localMail: LocalMail = new LocalMail();
  readonly #activities: SimulatedActivities;
  readonly #options: WorldOptions;
  readonly #definitions: ReadonlyMap<string, AgentDefinition>;
  readonly #boxes: SimulatedBoxes;
  readonly #network: SimulatedNetwork;
  readonly #devices = new SimulatedDevices();
  readonly #timeline = new Timeline<Due>();
  #failuresSeen = 0;
  #skippedUs = 0;

  /**
   * Makes a world whose boxes are all down: call {@linkcode start}.
   *
   * @throws {RangeError} if an option is out of range.
   * @throws {TypeError} if a definition or a stand-in is missing; `start` throws the same if attrs
   * do not match a type's schema.
   */
  constructor(options: WorldOptions) {
    const { grid, seed } = options;
    requireWorldOptions(options);
    this.seed = seed;
    restartMachines(seed);
    this.startedAt = options.startedAt ?? firstWallMs;
    this.random = seededRandom(deriveSeed(seed, "test"));
    this.transcript = new Transcript(options.transcriptLines);
    this.#options = { ...options };
    this.#definitions = definitionsOf(options);
    this.#network = new SimulatedNetwork(deriveSeed(seed, "network"), {
      addressee: (box) => this.#boxes.get("send to", box),
      timeline: this.#timeline,
      transcript: this.transcript,
    }, options.network);
    const { stages, stages: { all } = { all: grid } } = options;
    this.types = typesIn(all, this.#definitions);
    this.staging = stages && new Staging(stages, grid, () => this.#boxes);
    this.#boxes = new SimulatedBoxes(grid, all, (box) => this.#makeBox(box, options));
    requireStandIns(ownAgentsOf(all, this.#definitions), options.standIns ?? {});
    this.activities = this.#activities = new SimulatedActivities(this, options.standIns ?? {});
    const types = new Set(Array.from(all.agents.values(), ({ type }) => type));
    if ([...types].some((type) => this.#definitions.get(type)?.devices?.includes("process"))) {
      runProcesses(this, {
        start: (box, loss) => inHandlers(() => this.#boxes.get("start", box).start(loss)),
        end: (box) => this.#boxes.up("end", box).crash("an agent ends it", "written"),
      });
    }
  }

  #makeBox(box: BoxId, options: WorldOptions): SimulatedBox {
    return new SimulatedBox({
      ...options,
      box,
      laterGrid: options.laterGrid ?? options.grid,
      definitions: this.#definitions,
      staging: this.staging,
      operator: this.operator,
      handlers: this.handlers,
      localMail: this.localMail,
      timeline: this.#timeline,
      network: this.#network,
      output: (output) => this.#devices.take(this.#timeline.nowUs, box, output),
      // Without stand-ins, a test plays the attempts itself, and the host times them.
      overdue: Object.keys(options.standIns ?? {}).length === 0
        ? undefined
        : (agent, attempt) => this.#activities.onOverdue(box, agent, attempt),
      transcript: this.transcript,
      fault: (fault) => this.failures.push({ atMs: this.now, box, fault }),
      crashed: () => this.#network.dropUnsent(this.nowUs, box, this.#packets()),
      peers: peerStateOf(box, () => this.#boxes, this.#network, options.waitsOnOpenLinks),
    });
  }

  /** The simulated grid. During a grid change, it has the agents that each box runs now. */
  get grid(): Grid {
    return this.#boxes.grid;
  }

  /** Virtual milliseconds since the world was made, to the microsecond. */
  get now(): number {
    return this.#timeline.nowUs / 1000;
  }

  /** Virtual microseconds since the world was made, the unit that events use. */
  get nowUs(): number {
    return this.#timeline.nowUs;
  }

  /**
   * The true time of day in whole milliseconds, with all that was skipped. The clock of each box is
   * a little off.
   */
  get wallNow(): number {
    return this.startedAt + Math.floor((this.#timeline.nowUs + this.#skippedUs) / 1000);
  }

  /** How much time {@linkcode skip} has let pass. */
  get skippedMs(): number {
    return this.#skippedUs / 1000;
  }

  /**
   * See `slownessOf`.
   *
   * @internal
   */
  get slowness(): number {
    return slownessOf(this.#options.network?.topology);
  }

  /** How many messages were sent, delivered, and dropped for each reason. */
  get mail(): Readonly<NetworkCounters> {
    return this.#network.counters;
  }

  /** Starts the given boxes, or all that are down. */
  start(...boxes: string[]): void {
    const named = boxes.length > 0
      ? boxes.map((box) => this.#boxes.get("start", box))
      : [...this.#boxes.all()].filter((box) => !box.up);
    for (const box of named) {
      if (box.up) throw new Error(`Cannot start box "${box.id}": it is up`);
      inHandlers(() => box.start());
    }
  }

  /**
   * Crashes a box: it loses its memory, and everything that its disk has not synced. With `kept` as
   * "written" its disk keeps all that was written, as when a process is killed and its machine goes
   * on.
   */
  crash(box: string, kept: "synced" | "written" = "synced"): void {
    const why = kept === "written" ? "killed" : "its power fails";
    this.#boxes.up("crash", box).crash(why, kept);
  }

  /**
   * Stops a box gracefully: its attempts may end, its agents may hand over their work, and then it
   * goes down.
   */
  stop(box: string): void {
    this.#boxes.up("stop", box).stop(this.#activities);
  }

  /** Restarts a box with what its disk holds; if it is up, it crashes first. */
  restart(box: string): void {
    if (this.#boxes.get("restart", box).up) this.crash(box);
    this.start(box);
  }

  /** Gives one of {@linkcode oldBoxes} the new code, which it runs from its next start on. */
  upgrade(box: string): void {
    const upgrading = this.#boxes.get("upgrade", box);
    if (!upgrading.isOld) throw new Error(`Cannot upgrade box "${box}": it has the new code`);
    upgrading.upgrade();
  }

  /**
   * The boxes that have not started with the new code yet; none unless the world rehearses an
   * upgrade.
   */
  get oldBoxes(): readonly string[] {
    return this.#options.old?.boxes.filter((box) => this.#boxes.get("look at", box).isOld) ?? [];
  }

  /** Pauses a box while time goes on, until {@linkcode resume}. */
  pause(box: string): void {
    this.#running("pause", box).pause();
  }

  /**
   * Pauses a box as if its machine was suspended, until {@linkcode resume}: its monotonic clock
   * stands still, and the time of day goes on.
   */
  suspend(box: string): void {
    this.#running("suspend", box).suspend();
  }

  #running(act: string, box: string): SimulatedBox {
    const running = this.#boxes.up(act, box);
    if (this.isPaused(box)) throw new Error(`Cannot ${act} box "${box}": it stands still`);
    return running;
  }

  /** Lets a paused box go on, with everything that has waited for it. */
  resume(box: string): void {
    const resuming = this.#boxes.up("resume", box);
    if (!this.isPaused(box)) throw new Error(`Cannot resume box "${box}": it does not stand still`);
    inHandlers(() => resuming.resume());
  }

  /**
   * Makes each step of a box take `stepMs`, and as long again for every 500 characters that it
   * appends; 0 for no time. Each sync takes `diskSlowness` times as long.
   */
  slow(box: string, stepMs: number, diskSlowness = 1): void {
    this.#boxes.get("slow down", box).slow(toUs(stepMs), diskSlowness);
  }

  /** Moves the clock of a box forward at once. */
  jumpClock(box: string, ms: number): void {
    this.#boxes.get("set the clock of", box).setClock(toUs(ms));
  }

  /**
   * Moves all clocks forward at once, as if all boxes and the network had paused. {@linkcode now}
   * does not change.
   */
  skip(ms: number): void {
    const us = toUs(ms);
    this.#skippedUs += us;
    for (const box of this.#boxes.all()) box.skip(us);
    const [box] = this.grid.boxes;
    const note = { agent: undefined, event: skipNote, detail: { ms: us / 1000 } };
    if (box !== undefined) this.transcript.record({ kind: "note", atUs: this.nowUs, box, note });
  }

  /** Makes the clock of a box fast by this many parts per million, or slow if negative. */
  driftClock(box: string, ppm: number): void {
    if (!Number.isInteger(ppm) || Math.abs(ppm) > driftPpmMax) {
      throw new RangeError(
        `Cannot drift by ${ppm} ppm, expected -${driftPpmMax} to ${driftPpmMax}`,
      );
    }
    this.#boxes.get("set the clock of", box).setClock(0, ppm);
  }

  /**
   * The clock of a box, read-only. It converts between world time in microseconds and the box's own
   * time.
   */
  clock(
    box: string,
  ): Pick<Clock, "now" | "wallNow" | "reaches" | "wallReaches" | "setWall" | "isWallSet"> {
    return this.#boxes.get("look at", box).clock;
  }

  /** @internal */
  timeOfDay(box: string): SimulatedBox["timeOfDay"] {
    return this.#boxes.get("look at", box).timeOfDay;
  }

  /**
   * Lets a box notice that its time of day has been changed.
   *
   * @internal
   */
  followClock(box: string): void {
    this.#boxes.get("look at", box).followClock();
  }

  /** Counters of the disk of a box. */
  disk(box: string): Readonly<DiskCounters> {
    return this.#boxes.get("look at", box).disk.counters;
  }

  /**
   * Lets the journal of a box grow by this many bytes and no further, Infinity for no limit. A
   * write that needs more crashes the box.
   */
  limitDisk(box: string, moreBytes: number): void {
    this.#boxes.get("limit", box).limitDisk(moreBytes);
  }

  /** Replaces the disk of a box, which must be down, by an empty one. */
  loseDisk(box: string): void {
    const losing = this.#boxes.get("lose the disk of", box);
    losing.loseDisk();
    this.#devices.lose(losing.id);
  }

  /** Whether a box is running; a paused one is. */
  isUp(box: string): boolean {
    return this.#boxes.get("look at", box).up;
  }

  /** Whether a box is paused. */
  isPaused(box: string): boolean {
    return this.inboxOf(box).isPaused;
  }

  /**
   * Cuts the links between two boxes; with `oneWay` only that from `a` to `b`, while `b` still
   * reaches `a`.
   */
  cut(a: string, b: string, options: OneWay = {}): void {
    for (const [from, to] of this.#boxes.links("cut off", a, b, options)) {
      this.#network.setCut(this.nowUs, from, to, true);
    }
  }

  /**
   * Heals both directions between two boxes; with `oneWay` only that from `a` to `b`; without names
   * everything.
   */
  heal(a?: string, b?: string, options: OneWay = {}): void {
    for (const [from, to] of this.#boxes.links("heal", a, b, options)) {
      this.#network.setCut(this.nowUs, from, to, false);
    }
  }

  /** Lets messages from `a` to `b` pass one by one, `intervalMs` apart; 0 for no limit. */
  clog(a: string, b: string, intervalMs: number): void {
    for (const [from, to] of this.#boxes.links("clog", a, b, { oneWay: true })) {
      this.#network.clog(this.#timeline.nowUs, from, to, toUs(intervalMs));
    }
  }

  /**
   * Drops the next `count` messages of a type from `a` to `b`.
   *
   * @throws {RangeError} if no agent has messages of this type.
   */
  drop(a: string, b: string, type: string, count = 1): void {
    requireMessageType(type, this.#definitions);
    for (const [from, to] of this.#boxes.links("drop mail of", a, b, { oneWay: true })) {
      this.#network.drop(from, to, type, count);
    }
  }

  /** From now on mail from `a` to `b` is quick and not lost. A link that is cut stays cut. */
  calm(a: string, b: string): void {
    for (const [from, to] of this.#boxes.links("calm", a, b, { oneWay: true })) {
      this.#network.calm(from, to);
    }
  }

  /**
   * Lets `interceptor` hold back messages between boxes. Returns a function that removes it.
   *
   * @internal
   */
  intercept(interceptor: Interceptor): () => void {
    return this.#network.intercept(interceptor);
  }

  /**
   * From now on steps and messages take time as `load` says; undefined for none.
   *
   * @internal
   */
  burden(load: Load | undefined): void {
    this.#network.load = load;
    for (const box of this.#boxes.all()) box.load = load;
  }

  /**
   * Replaces the durable state of each agent that runs on a box by the result of writing and
   * reading its snapshot. The agents go on without a restart. Returns how many states were
   * replaced.
   */
  replaceBySnapshot(box: string): number {
    return this.#boxes.get("take a snapshot of", box).replaceBySnapshot();
  }

  /** Draws the network's later delays and losses from another seed. */
  reseedNetwork(seed: bigint): void {
    this.#network.reseed(deriveSeed(seed, "network"));
  }

  /** Types a line at the terminal of an agent. It arrives when time passes. */
  line(agent: string, text: string): void {
    this.tell(agent, { device: "terminal", event: { type: "line", text } });
  }

  /** Ends the input of an agent's terminal. */
  eof(agent: string): void {
    this.tell(agent, { device: "terminal", event: { type: "eof" } });
  }

  /** The lines that an agent has printed so far, oldest first; they survive crashes. */
  printed(agent: string): readonly string[] {
    return this.#devices.printed(this.#boxes.entry(agent).id);
  }

  /** The text of a file that agents of a box have written; undefined if the file does not exist. */
  file(box: string, path: string): string | undefined {
    return this.#devices.file(this.#boxes.get("read a file of", box).id, path);
  }

  /** The state of an agent, read-only; undefined while its box is down. */
  inspect(
    agent: string,
  ): Pick<AgentInstance, "status" | "state" | "definition" | "tainted"> | undefined {
    return this.hostOf(agent)?.inspect(agent as AgentId);
  }

  /**
   * The state of an agent that is running, read-only; undefined if it has ended, or its box is
   * down.
   */
  stateOf(agent: string): object | undefined {
    return this.#boxes.probe(agent).state;
  }

  /** As {@linkcode stateOf}, for checks that read the state after every event. */
  probe(agent: string): { readonly state: object | undefined } {
    return this.#boxes.probe(agent);
  }

  /**
   * What `ovid status` would show of an agent; undefined if it says nothing, or its box is down.
   */
  statusOf(agent: string): AgentStatus | undefined {
    return this.#boxes.probe(agent).box.statusOf(agent as AgentId);
  }

  /** @internal */
  dataOn(box: string): Pick<SimulatedBox["disk"], "images" | "stores" | "delay" | "backUp"> {
    return this.#boxes.get("look at", box).disk;
  }

  /** @internal */
  inboxOf(box: string): SimulatedBox["inbox"] {
    return this.#boxes.get("look at", box).inbox;
  }

  /** @internal */
  hostOf(agent: string): SimulatedBox["agents"] {
    return this.#boxes.probe(agent).box.agents;
  }

  /** The box of an agent. */
  boxOf(agent: string): BoxId {
    return this.#boxes.probe(agent).box.id;
  }

  /** Shows `observer` every event from now on. */
  observe(observer: Observer): void {
    this.transcript.observe(observer);
  }

  /** Calls `act` at a moment of virtual time, in milliseconds since the world was made. */
  at(ms: number, act: () => void): void {
    const atUs = toUs(ms);
    if (!(atUs >= this.#timeline.nowUs)) {
      throw new RangeError(`Cannot act at ${ms} ms: it is ${this.now} ms already`);
    }
    this.#timeline.schedule(atUs, { kind: "action", act });
  }

  /**
   * Runs the next event. Returns whether there was one.
   *
   * @throws {OvidError} `sim.safety` if an agent faulted and faults are not allowed;
   * `sim.determinism` if that was because it used a clock, randomness or anything else that the
   * seed does not control.
   */
  step(): boolean {
    return this.#advance(Infinity);
  }

  /** Lets time pass. */
  runFor(ms: number): void {
    const endUs = this.#timeline.nowUs + toUs(ms);
    while (this.#advance(endUs));
    this.#timeline.pass(endUs);
  }

  /**
   * Lets time pass until `reached` returns true; it is called after every event.
   *
   * @throws {OvidError} `sim.liveness` if that does not happen in time; the message ends with the
   * last events.
   */
  runUntil(reached: () => boolean, options: RunUntilOptions = {}): void {
    requireOptions("run the world", options, runUntilOptions);
    const { withinMs = 60_000 } = options;
    const endUs = this.#timeline.nowUs + toUs(withinMs);
    while (!reached()) {
      if (this.#advance(endUs)) continue;
      this.#timeline.pass(endUs);
      if (reached()) return;
      // Read `what` only now, so that a getter can say what is still missing.
      const { what = "what was asked" } = options;
      throw this.#error("liveness", options.explain?.() ?? timedOut(withinMs, what));
    }
  }

  /** Runs the next event that has any effect, if it is due by `endUs`. */
  #advance(endUs: number): boolean {
    // A box may also have failed while it started.
    this.#requireNoFailure();
    for (let due; (due = this.#timeline.next(endUs));) {
      if (this.#timeline.eventsAtOnce > eventsAtOnceMax) {
        const text = `Time stands still: ${eventsAtOnceMax} events at once`;
        throw this.#error("liveness", { kind: "standstill", text });
      }
      const hadEffect = this.#runOrDefer(due);
      this.#requireNoFailure();
      if (hadEffect) return true;
    }
    return false;
  }

  /**
   * Runs or defers an event. Returns whether it had any effect; a timer that was replaced has none.
   */
  #runOrDefer(due: Due): boolean {
    if (due.kind === "action") {
      due.act();
      return true;
    }
    const { inbox } = due.kind === "mail" ? due.link.addressee : due.box;
    if (!inbox.waits || due.kind === "ready") return inHandlers(() => this.#deliver(due));
    inbox.defer(() => this.#deliver(due));
    return due.kind === "input";
  }

  /** Delivers a due event to a box that is not busy. Returns whether the event had any effect. */
  #deliver(due: Exclude<Due, Action>): boolean {
    if (due.kind === "mail") {
      const { link: { addressee }, fate } = due;
      const isOpen = addressee.up && this.staging?.admits(due) !== false;
      if (this.#network.arrive(this.#timeline.nowUs, due, isOpen)) addressee.takeMail(due);
      return fate === "flying";
    }
    if (due.kind !== "input") return due.box.takeWakeUp(due);
    due.box.takeInput(due.agent, due.event);
    return true;
  }

  /** The messages that are on their way, in the order in which they were sent. */
  flying(): Mail[] {
    const atUs = this.#timeline.nowUs;
    return this.#packets().filter(({ fate }) => fate === "flying")
      .map(({ link: _link, number: _number, ...mail }) => ({ ...mail, atUs }))
      .sort((a, b) => a.sentAtUs - b.sentAtUs);
  }

  #packets(): Packet[] {
    return [...this.#timeline.pending()].flatMap((due) => due.kind === "mail" ? due : []);
  }

  /** Sends an agent an event of a device. It arrives when time passes. */
  tell(agent: string, event: DeviceEvent): void {
    const { id, type, box: home } = this.#boxes.entry(agent);
    if (
      event.device !== "activity" && !this.#definitions.get(type)?.devices?.includes(event.device)
    ) {
      throw new Error(`Cannot type to agent "${agent}": its type ${type} has no ${event.device}`);
    }
    const box = this.#boxes.get("type to", home);
    this.#timeline.schedule(this.#timeline.nowUs, { kind: "input", box, agent: id, event });
  }

  #requireNoFailure(): void {
    if (this.failures.length === this.#failuresSeen) return;
    const failure = this.failures.slice(this.#failuresSeen)
      .find(({ fault }) => !isForClient(fault, this.grid));
    this.#failuresSeen = this.failures.length;
    if (failure === undefined || this.#options.allowFaults) return;
    const old = this.oldBoxes.includes(failure.box) ? this.#options.old : undefined;
    const code = { grid: (old ?? this).grid, stackOf: old?.stackOf ?? this.#options.stackOf };
    const which = this.#options.old === undefined ? "" : ` with the ${old ? "old" : "new"} code`;
    const { error } = failure.fault;
    const verdict = error instanceof AmbientError ? "determinism" : "safety";
    throw this.#error(verdict, describeFault(failure.fault, code, which), error);
  }

  #error(verdict: RunFailure["verdict"], finding: FailureCause, cause?: unknown): RunFailure {
    const moment = `seed ${this.seed}, at ${formatMs(this.#timeline.nowUs)} ms`;
    return new RunFailure(verdict, finding, { moment, story: this.transcript.story(40), cause });
  }
}

export type { Failure, RunUntilOptions, WorldOptions };
