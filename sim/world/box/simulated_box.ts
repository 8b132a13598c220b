// A box of a simulated world and its machine: a disk and a clock that faults can change, and a host
// while it is up.

import type { OverdueAttempt } from "../../../core/contract/activity.ts";
import { drain } from "../../../core/host/drain.ts";
import { foldRecords, needsFolding } from "../../../core/host/fold_records.ts";
import { saveIndexes } from "../../../core/host/save_indexes.ts";
import { type AgentStatus, stopMsMax } from "../../../core/contract/agent.ts";
import type { CommitPath } from "../../../core/host/commit.ts";
import type { DeviceEvent } from "../../../core/contract/devices.ts";
import type {
  Batch,
  Envelope,
  Fault,
  Input,
  MailInput,
  Output,
} from "../../../core/messages/envelope.ts";
import { agentsOf, byPresentNames } from "../../../core/grid/grid.ts";
import { needsOwnClock } from "../../../core/grid/grid_clock.ts";
import { discarding } from "../../../core/host/records/discard.ts";
import { Host, type HostOptions } from "../../../core/host/host.ts";
import { type StoreLimits, type StoreRules, storeRules } from "../../../core/host/store/rules.ts";
import type { PeerState } from "../../../core/host/peer_state.ts";
import { questionNote, resultNote } from "../../../core/host/work_rules.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { deriveSeed, randomInteger, seededRandom } from "../../../core/random.ts";
import type { GridProgram } from "../definitions.ts";
import { Capacity } from "../disk/capacity.ts";
import { Clock, firstWallMs, skewUsMax, standstillPpm } from "../clock.ts";
import { compactBytesDefault, SimulatedDisk } from "../disk/disk.ts";
import { drive, type UnstampedEvent } from "./driver.ts";
import type { HandlerObservers } from "../handlers.ts";
import { BoxInbox } from "./inbox.ts";
import type { LocalMail } from "./local_mail.ts";
import { operatorName } from "../inspections.ts";
import type { Operator } from "../operator.ts";
import type { Load } from "../load.ts";
import type { SimulatedNetwork } from "../network.ts";
import { durableStatesIn, replaceBySnapshot } from "./own_snapshot.ts";
import { enteredNote } from "../service_words.ts";
import type { ImagesByAgent, Setting, Staging } from "../staging.ts";
import { SimulatedTimeOfDay } from "./time_of_day.ts";
import type { Timeline } from "../timeline.ts";
import type { BoxEvent, WorldEvent } from "../event.ts";
import {
  type Code,
  hasUnfoldedRecords,
  isNewerData,
  refusal,
  requireSameStates,
} from "../upgrade.ts";
import { Budget } from "../../../core/host/budget.ts";
import type { WorldOptions } from "../options.ts";
import type { SimulatedActivities } from "../devices/activities.ts";

/** An event that a box has scheduled for itself. */
export interface BoxWakeUp {
  /** `ready`: the previous step is over; everything else waits while a box is slow or paused. */
  readonly kind: "wakeUp" | "ready";
  readonly box: SimulatedBox;
  /** The `Life` of the box that scheduled this wake-up. After a restart the wake-up is ignored. */
  readonly life: Life | undefined;
  /** Runs the wake-up. Returns false if it had no effect. */
  readonly act: () => boolean | void;
}

/** The time of the world, in whole microseconds, and its schedule. */
type SimulatedTime = Pick<Timeline<BoxWakeUp>, "nowUs" | "schedule">;

/** The parts of a simulated box, and the world around it. */
export interface SimulatedBoxOptions extends Code, Omit<WorldOptions, keyof Code | "network"> {
  readonly box: BoxId;
  /** Decides which grid the box runs, if the grid changes in this run. */
  readonly staging: Staging | undefined;
  readonly operator: Pick<Operator, "take" | "onResult" | "onQuestion">;
  readonly handlers: HandlerObservers;
  readonly localMail: LocalMail;
  readonly timeline: SimulatedTime;
  readonly network: SimulatedNetwork;
  readonly output: (output: Output) => void;
  /** Times the attempts of activities, if given. Observers never see the `overdue` command. */
  readonly overdue?: ((agent: AgentId, attempt: OverdueAttempt) => void) | undefined;
  readonly transcript: { record(event: WorldEvent): void };
  readonly fault: (fault: Fault) => void;
  readonly crashed: () => void;
  readonly peers: PeerState;
}

type StoppingActivities = Pick<SimulatedActivities, "admitOnly" | "hasAttemptsOn">;

/** What a box has from a start until it goes down. */
interface Life {
  readonly host: Host;
  readonly commit: CommitPath;
  /** While the box stops: the agents that have not ended yet. */
  awaited?: Set<AgentId>;
  /** The grid and definitions that the box runs, if the grid changes in this run. */
  setting: Setting | undefined;
}

/** How many differing paths the note `snapshot.differs` lists at most. */
const placesMax = 3;

/** How long a busy box waits before it tries again to enter a stage of a grid change. */
const stageRetryUs = 500;

/** The wait before a time budget is renewed: how long a real box takes to poll its sockets. */
const renewalUs = 1000;

/**
 * Draws tiny limits: caches of one to four entities, flushes after a few changes, short logs, and
 * short steps of lists.
 */
function drawStoreLimits(seed: bigint): StoreLimits {
  const random = seededRandom(deriveSeed(seed, "stores"));
  const entities = randomInteger(random, 1, 4);
  const rows = 2 ** randomInteger(random, 1, 4);
  return {
    entities,
    rows,
    recordsLength: 250 * rows,
    scanned: 32 * rows,
    rowSizes: { deleted: 4, segment: 4, purged: 4 },
    logEntries: 4 ** randomInteger(random, 1, 4),
  };
}

/** How a box goes down. */
export type CrashReason =
  | "killed"
  | "stopped"
  | "its power fails"
  | "its disk is full"
  | "an agent ends it";

/** A box of a simulated world: it has a host while it is up, and always a disk. */
export class SimulatedBox {
  readonly id: BoxId;
  readonly disk: SimulatedDisk;
  /** @internal */
  readonly inbox: BoxInbox;
  readonly timeOfDay: SimulatedTimeOfDay = new SimulatedTimeOfDay({
    now: () => this.#now,
    wallNow: () => this.#clock.wallNow(this.#time.nowUs),
  });
  load: Load | undefined;
  /** Whether peers see the box's links as closed. A machine that loses power closes none. */
  hasClosedLinks = true;
  /**
   * Schedules a renewal of the host's time budget if needed; undefined if handlers have no cost.
   */
  #scheduleRenewal: (() => void) | undefined;
  readonly #options: SimulatedBoxOptions;
  readonly #time: SimulatedTime;
  #life: Life | undefined;
  /** The host during its first step. */
  #booting: Host | undefined;
  #isRegridding = false;
  #starts = 0;
  #clock: Clock;
  #driftPpm = 0;
  /** The old code, until the box is upgraded, and whether its next start uses the new code. */
  #old: Code | undefined;
  #hasNewCode = false;

  constructor(options: SimulatedBoxOptions) {
    this.#options = options;
    this.#time = options.timeline;
    this.id = options.box;
    this.#old = options.old?.boxes.includes(this.id) ? options.old : undefined;
    const random = seededRandom(deriveSeed(options.seed, `${options.box} disk`));
    this.disk = new SimulatedDisk(random, options.disk ?? {});
    const skewRandom = seededRandom(deriveSeed(options.seed, `${options.box} skew`));
    const skewUs = randomInteger(skewRandom, -skewUsMax, skewUsMax);
    this.#clock = new Clock(random, 0, 0, (options.startedAt ?? firstWallMs) + skewUs / 1000);
    const catchUp = (atUs: number) => this.#at(atUs, () => this.inbox.catchUp(), "ready");
    this.inbox = new BoxInbox(options.timeline, catchUp, (inputs) => this.#step(inputs));
  }

  get up(): boolean {
    return this.#life !== undefined;
  }

  /** The clock that the box's agents see. Checkers compare it with the true time. */
  get clock(): Pick<
    Clock,
    "now" | "wallNow" | "reaches" | "wallReaches" | "setWall" | "isWallSet"
  > {
    return this.#clock;
  }

  /** What checkers may see of the box's agents; undefined while the box is down. */
  get agents():
    | Pick<Host, "declaredBy" | "inspect" | "instanceOf" | "stateOf" | "timers" | "observer">
    | undefined {
    return this.#life?.host ?? this.#booting;
  }

  /** The result of an agent's `status()`; undefined while the box is down. */
  statusOf(agent: AgentId): AgentStatus | undefined {
    return this.#life?.host.statuses(this.#now).find((each) => each.agent === agent)?.says;
  }

  /** Whether the box has not started with the new code yet. */
  get isOld(): boolean {
    return this.#old !== undefined;
  }

  /** Makes the box use the new code from its next start on. */
  upgrade(): void {
    this.#hasNewCode = true;
  }

  /** Starts the box from its disk. `loss` is the probability of message loss until it goes down. */
  start(loss = this.#options.loss ?? 0): void {
    const { box, seed, staging } = this.#options;
    const atUs = this.#time.nowUs;
    const { images, records, tornBytes } = this.disk.open();
    const isRefused = this.#old !== undefined && this.#hasNewCode &&
      hasUnfoldedRecords(box, { images, stores: this.disk.stores }, this.#old, this.#options);
    // A real box refuses the new code then, and says to stop the old code gracefully first.
    if (isRefused) this.#hasNewCode = false;
    if (this.#old !== undefined && this.#hasNewCode) {
      const old = this.#old;
      this.#old = undefined;
      this.#emitEvent({ kind: "upgrade", hasSnapshot: this.disk.snapshotBytes > 0, records });
      requireSameStates(box, images, old, this.#options);
    }
    const setting = staging?.settingAtStart(box, images, this.#starts === 0);
    const code = this.#old ?? this.#options;
    const { definitions } = setting ?? code;
    const plain = setting?.grid ?? (this.#starts === 0 ? code.grid : code.laterGrid);
    const grid = this.load?.scale(plain) ?? plain;
    // Each start has its own seed: a nonce drawn before the crash must not be drawn again. Starts
    // have odd numbers, which the seeds in tests/sim/canaries.json rely on.
    const lifeSeed = deriveSeed(seed, `${box} life ${2 * this.#starts++ + 1}`);
    const { diskBytes, ignoresRoom, checks = true } = this.#options;
    const capacity = diskBytes && new Capacity(this.disk, () => diskBytes(box));
    const host = new Host({
      ...this.#options,
      grid,
      definitions,
      loss,
      checks,
      seed: lifeSeed,
      reuseBatch: true,
      confirmsStarts: true,
      timesAttempts: this.#options.overdue !== undefined,
      room: capacity && (() => ignoresRoom ? "enough" : capacity.room),
      storage: {
        stores: this.disk.stores,
        checks: true,
        limits: drawStoreLimits(lifeSeed),
        rules: this.#storeRules,
      },
      gridId: () => `simulated ${seed}`,
      restoreOf: this.#options.restoreOf,
      restoreName: this.#options.restoreOf,
      isDelayed: this.#options.localMail.isDelayed,
      isClient: (agent) => agent === operatorName || staging?.isClient(agent) === true,
      ...this.#hooks(),
    });
    this.#clock = new Clock(
      seededRandom(lifeSeed),
      atUs,
      this.#driftPpm,
      this.#clock.wallNow(atUs),
    );
    this.#scheduleRenewal = this.#setBudget(host);
    let batch: Batch;
    try {
      batch = this.#boot(host, byPresentNames(images, grid, box));
    } catch (error) {
      if (this.#hasNewCode) throw refusal(box, error);
      if (this.#old === undefined || !isNewerData(error)) throw error;
      // The old code cannot read the data. Upgrade this box early, as the error tells an operator
      // to.
      this.#emitEvent({ kind: "note", note: { agent: undefined, event: "box.needs_new_code" } });
      this.upgrade();
      return this.start(loss);
    }
    const commit = this.#drive(host, capacity);
    this.#life = { host, commit, setting };
    this.hasClosedLinks = false;
    if (setting !== undefined) staging?.runs(box, setting, atUs, true);
    this.#emitEvent({ kind: "start", records, tornBytes });
    this.#scheduleRenewal?.();
    this.#commit(batch);
    this.disk.delay.started(this.inbox.takesBatches);
    if (setting !== undefined) this.#discard(setting.discarded.filter((id) => images.has(id)));
  }

  /**
   * Gives a host a budget of time, if its handlers have a cost. Call the result after each step.
   */
  #setBudget(host: Host): (() => void) | undefined {
    if (!this.inbox.takesBatches && this.load?.spentUs === undefined) return undefined;
    const budget = new Budget({
      now: () => this.#now + (this.inbox.spentUs + (this.load?.spentUs?.() ?? 0)) / 1000,
    });
    host.limitBy(budget);
    let isRenewing = false;
    const renew = () => {
      isRenewing = false;
      budget.renew();
      if (host.queued > 0) this.inbox.take([]);
    };
    return () => {
      if (isRenewing || !budget.needsRenewal) return;
      isRenewing = true;
      // The outer wait lasts until the step ends. The inner one lets events that arrived during the
      // step run first.
      this.#at(this.#time.nowUs, () => this.#at(this.#time.nowUs + renewalUs, renew));
    };
  }

  #hooks(): Pick<HostOptions, "wallNow" | "acting"> {
    const hooks = this.timeOfDay.start((agent) =>
      needsOwnClock(agent, this.#program.grid, this.#program.definitions)
    );
    const isIdle = (agent: AgentId) => this.#booting?.inspect(agent)?.status === "idle";
    const isWhole = () => !this.#isRegridding && !this.#booting?.agents.some(isIdle);
    return { ...hooks, acting: this.#options.handlers.actingOn(this.id, isWhole, hooks.acting) };
  }

  #boot(host: Host, images: ImagesByAgent): Batch {
    this.#booting = host;
    try {
      return host.boot(this.#now, images);
    } finally {
      this.#booting = undefined;
    }
  }

  /** Delivers a message that has not crossed the network, unless the box is down. */
  visit(envelope: Envelope): void {
    if (!this.up) return;
    this.#at(this.#time.nowUs, () => {
      this.#options.localMail.arrive(envelope);
      this.takeMail({ kind: "mail", envelope });
    });
  }

  /**
   * Enters a stage of a grid change, unless the box is in a later one, and deletes the data that
   * the box no longer needs.
   */
  enter(settingOf: (images: ImagesByAgent) => Setting, entered: () => void, afterUs = 0): void {
    const life = this.#life;
    if (life === undefined) return;
    this.#at(this.#time.nowUs + afterUs, () => {
      this.inbox.flush();
      if (this.#life !== life) return;
      const { host, commit } = life;
      // Agents that restart get a copy of their state. Wait until each state matches what was
      // written, and no snapshot is capturing it.
      if (commit.isCompacting || host.agents.some((id) => host.inspect(id)?.tainted)) {
        return this.enter(settingOf, entered, stageRetryUs);
      }
      const images = this.disk.images();
      const setting = settingOf(images);
      const { order = 0 } = life.setting ?? {};
      if (setting.order > 0 && setting.order < order) return;
      if (setting.order !== order || order === 0) this.#regrid(life, setting, images);
      if (setting.discarded.some((id) => images.has(id))) {
        this.enter(settingOf, entered, stageRetryUs);
      } else entered();
    });
  }

  #regrid(life: Life, setting: Setting, images: ImagesByAgent): void {
    this.#isRegridding = true;
    const { ended, batch } = life.host.regrid(this.#now, setting.grid, setting.definitions);
    this.#isRegridding = false;
    life.setting = setting;
    this.#options.staging?.runs(this.id, setting, this.#time.nowUs, false);
    if (setting.title !== undefined) {
      const detail = { ...setting.title, ended: [...ended] };
      this.#emitEvent({ kind: "note", note: { agent: undefined, event: enteredNote, detail } });
    }
    this.#carryOut(batch);
    this.#discard(setting.discarded.filter((id) => images.has(id) || ended.includes(id)));
  }

  #discard(agents: readonly AgentId[]): void {
    if (agents.length === 0 || this.#life === undefined) return;
    const nothing = { sends: [], outputs: [], notes: [], faults: [], endings: [] };
    this.#life.host.countWrite();
    this.#life.commit.take({ ...nothing, appends: discarding(agents) });
  }

  /**
   * Ends the box at once. It loses its memory, and what its disk has not synced; with `kept` as
   * "written", only what the disk has not written.
   */
  crash(why: CrashReason, kept: "synced" | "written" = "synced"): void {
    this.#life?.commit.close();
    this.#options.localMail.drop(this.#life?.host.agents ?? []);
    this.#life = undefined;
    this.hasClosedLinks = why !== "its power fails";
    const waiting = this.inbox.clear();
    this.disk.crash(kept);
    this.#emitEvent({ kind: "crash", why });
    // A box that ends gracefully lets its links send what they have.
    if (why !== "stopped" && why !== "an agent ends it") this.#options.crashed();
    // Run the deferred events, which now find the box down.
    for (const event of waiting) event();
  }

  /**
   * Lets the running attempts end, and then tells the agents that the box stops. The box goes down
   * once the agents with `onStop` have ended, or their time is up. To agents on other boxes, this
   * looks the same as a kill at that moment.
   */
  stop(activities: StoppingActivities): void {
    if (this.#life === undefined) return;
    activities.admitOnly(this.id, []);
    const waits = drain(this.#life.host, {
      now: () => this.#time.nowUs / 1000,
      hasAttempts: () => activities.hasAttemptsOn(this.id),
    });
    this.#waitFor(waits, () => this.#saveIndexes(() => this.#handOver(activities)));
  }

  /** Sleeps for each number of milliseconds that `waits` yields. */
  #waitFor(waits: Iterator<number, void>, then: () => void): void {
    const next = waits.next();
    if (next.done) then();
    else this.#at(this.#time.nowUs + 1000 * next.value, () => this.#waitFor(waits, then));
  }

  #saveIndexes(then: () => void): void {
    if (this.#life === undefined) return;
    const { host, commit } = this.#life;
    this.#waitFor(saveIndexes(host, commit, () => this.#time.nowUs / 1000), then);
  }

  #endStop(): void {
    this.#saveIndexes(() => this.#foldRecords(() => this.crash("stopped", "written")));
  }

  #foldRecords(then: () => void): void {
    const { grid, definitions } = this.#program;
    const own = agentsOf(grid, this.id).map(({ type }) => definitions.get(type));
    if (this.#life === undefined || !needsFolding(own)) return then();
    this.inbox.halt();
    this.#waitFor(foldRecords(this.#life.commit, () => this.#time.nowUs / 1000), then);
  }

  #handOver(activities: StoppingActivities): void {
    const { grid, definitions } = this.#program;
    const told = agentsOf(grid, this.id).filter(({ type }) => definitions.get(type)?.onStop);
    const { nowUs } = this.#time;
    activities.admitOnly(this.id, told.map(({ id }) => id));
    const end = () => this.#endStop();
    this.#at(nowUs + 1000 * stopMsMax, end);
    this.#at(nowUs, () => {
      this.#emitEvent({ kind: "note", note: { agent: undefined, event: "box.stops" } });
      if (this.#life) this.#life.awaited = new Set(told.map(({ id }) => id));
      this.inbox.take(told.map(({ id: agent }) => ({ kind: "stop", agent })));
      if (told.length === 0) end();
    });
  }

  /** Pauses the box, while time goes on: events for it wait. */
  pause(): void {
    this.inbox.pause();
    this.#emitEvent({ kind: "pause" });
  }

  /** Pauses the box together with its monotonic clock. */
  suspend(): void {
    this.pause();
    this.#emitEvent({ kind: "clock", jumpUs: 0, driftPpm: standstillPpm });
    this.#clock.drift(this.#time.nowUs, standstillPpm);
  }

  resume(): void {
    if (this.#clock.standsStill) this.setClock(0);
    this.#emitEvent({ kind: "resume" });
    this.inbox.resume();
  }

  /** From now on each step takes `stepUs`, and each sync `diskSlowness` times as long. */
  slow(stepUs: number, diskSlowness: number): void {
    this.disk.slowness = diskSlowness;
    if (this.inbox.stepUs === stepUs) return;
    this.inbox.stepUs = stepUs;
    this.#emitEvent({ kind: "slow", stepUs });
  }

  /** Lets the journal grow by this many bytes and no further. */
  limitDisk(moreBytes: number): void {
    const before = this.disk.bytesMax;
    const bytesMax = this.disk.limit(moreBytes);
    if (bytesMax === before) return;
    this.#emitEvent({ kind: "disk", bytesMax });
  }

  /** @throws {Error} if the box is up. */
  loseDisk(): void {
    if (this.up) throw new Error(`Cannot lose the disk of box "${this.id}": it is up`);
    this.disk.lose();
    this.#emitEvent({ kind: "disk", bytesMax: "lost" });
  }

  /** See `World.replaceBySnapshot`. */
  replaceBySnapshot(): number {
    // Only one snapshot at a time can capture a state.
    if (this.#life === undefined || this.#life.commit.isCompacting) return 0;
    const states = durableStatesIn(this.#life.host);
    for (const [agent, durable] of states) {
      const changed = replaceBySnapshot(agent, durable);
      if (changed.length === 0) continue;
      const note = { agent, event: "snapshot.differs", detail: changed.slice(0, placesMax) };
      this.#emitEvent({ kind: "note", note });
    }
    return states.length;
  }

  /** Moves the clock forward, and sets its drift. Both last across restarts. */
  setClock(jumpUs: number, driftPpm = this.#driftPpm): void {
    const atUs = this.#time.nowUs;
    this.#driftPpm = driftPpm;
    this.#clock.jump(atUs, jumpUs);
    this.#clock.drift(atUs, driftPpm);
    this.#emitEvent({ kind: "clock", jumpUs, driftPpm });
    this.#life?.commit.wakeUp.clockChanged();
    this.followClock();
  }

  /** Lets the box notice a jump of its wall clock, as a real one does with its next heartbeat. */
  followClock(): void {
    if (this.#life?.host.followClock(this.#now)) {
      this.#at(this.#time.nowUs, () => this.inbox.take([]));
    }
  }

  /** See `World.skip`. */
  skip(us: number): void {
    this.#clock.skip(this.#time.nowUs, us);
    this.#life?.commit.wakeUp.clockChanged();
  }

  takeMail(mail: MailInput): void {
    // With a `Load`, each message has its own cost, so messages are not batched.
    if (this.inbox.takesBatches && this.load === undefined) return this.inbox.take([mail]);
    this.inbox.flush();
    if (this.#life) this.#carryOut(this.#life.host.deliver(this.#now, mail), mail.envelope);
  }

  takeInput(agent: AgentId, event: DeviceEvent): void {
    if (!this.up) return;
    this.#emitEvent({ kind: "input", agent, event });
    this.inbox.take([{ kind: "device", agent, event }]);
  }

  /** Runs a wake-up that is due. Returns whether it had any effect. */
  takeWakeUp({ life, act }: BoxWakeUp): boolean {
    return life === this.#life && act() !== false;
  }

  #at(atUs: number, act: () => boolean | void, kind: BoxWakeUp["kind"] = "wakeUp"): void {
    this.#time.schedule(atUs, { kind, box: this, life: this.#life, act });
  }

  #step(inputs: readonly Input[]): void {
    if (this.#life) this.#carryOut(this.#life.host.step(this.#now, inputs));
  }

  /** The grid and definitions that the box runs now. */
  get #program(): GridProgram {
    return this.#life?.setting ?? this.#old ?? this.#options;
  }

  get #storeRules(): StoreRules {
    return { ...storeRules, ...this.#options.disk?.storeRules };
  }

  get #now(): number {
    return this.#clock.now(this.#time.nowUs);
  }

  #carryOut(batch: Batch, taken?: Envelope): void {
    this.inbox.hasBacklog = this.inbox.takesBatches && (this.#life?.host.queued ?? 0) > 0;
    this.inbox.beginStep(batch.appends);
    if (this.load !== undefined) this.inbox.prolong(this.load.stepUs(this.id, taken, batch));
    this.#scheduleRenewal?.();
    this.#commit(batch);
  }

  #commit(batch: Batch): void {
    if (this.#life === undefined) return;
    this.#options.handlers.showBatch(this.id, batch, this.#life.host);
    this.#life.commit.take(batch);
  }

  #drive(host: Host, capacity: Capacity | undefined): CommitPath {
    const { sendBeforeSync, network, staging, operator, localMail } = this.#options;
    const { compactBytes = compactBytesDefault } = this.#options.disk ?? {};
    return drive({
      host,
      clock: this.#clock,
      capacity,
      disk: this.disk,
      time: this.#time,
      compactBytes,
      flushes: { rules: this.#storeRules, sliceLength: 1, idleMs: Infinity, retryMs: 1 },
      ...sendBeforeSync ? { mayLeave: () => true } : {},
      at: (atUs, act) => this.#at(atUs, act),
      tell: (event) => this.#emitEvent(event),
      full: () => this.crash("its disk is full"),
      wake: () => {
        this.#emitEvent({ kind: "wake", timer: host.nextTimer });
        this.inbox.take([]);
      },
      note: (note) =>
        note.event === resultNote
          ? operator.onResult(this.id, note)
          : note.event === questionNote
          ? operator.onQuestion(note)
          : this.#emitEvent({ kind: "note", note }),
      fault: (fault) => {
        this.#emitEvent({ kind: "fault", fault });
        this.#options.fault(fault);
      },
      send: (outgoing) =>
        outgoing.to === operatorName
          ? operator.take(this.id, outgoing)
          : staging?.isClient(outgoing.to)
          ? staging.take(this.id, outgoing)
          : localMail.has(outgoing)
          ? localMail.take(outgoing, () => this.visit(outgoing))
          : outgoing.box === this.id && staging !== undefined
          ? this.visit(outgoing)
          : network.send(this.#time.nowUs, this.id, outgoing.box, outgoing),
      output: (output) => {
        const overdue = overdueIn(output);
        if (overdue !== undefined) return this.#options.overdue?.(output.agent, overdue);
        this.#emitEvent({ kind: "output", output });
        this.#options.output(output);
      },
      ended: (agent) => {
        this.#emitEvent({ kind: "end", agent });
        const awaited = this.#life?.awaited;
        const isLast = awaited?.delete(agent) && awaited.size === 0;
        if (isLast) this.#at(this.#time.nowUs, () => this.#endStop());
      },
    });
  }

  #emitEvent(event: UnstampedEvent): void {
    // Add the fields in place: spreading objects of so many shapes is slow.
    const told: UnstampedEvent & { atUs?: number; box?: BoxId } = event;
    told.atUs = this.#time.nowUs;
    told.box = this.id;
    this.#options.transcript.record(told as BoxEvent);
  }
}

/**
 * The `overdue` command in an output, if any. The public type of an output omits this command,
 * because only drivers that time attempts get it.
 */
function overdueIn({ output: { device, output } }: Output): OverdueAttempt | undefined {
  const command = output as { readonly type: string };
  return device === "activity" && command.type === "overdue"
    ? command as OverdueAttempt
    : undefined;
}
