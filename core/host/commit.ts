// The commit path of a box. It decides when the journal is fsynced, which effects each fsync
// releases, when a faulted agent restarts, when a snapshot is due, and when the box wakes. Real and
// simulated boxes both run this code, each with its own disk, clock and network, so the simulator
// tests the code that users run.
//
// A "write" is all the records that one step appends. An effect that depends on the first n writes
// is held until those n are durable. Only one fsync runs at a time, and the next covers all writes
// that were made meanwhile (group commit):
//
//   step -> append -> [ sync ] -> send, show        written >= syncing >= synced

import type { Append, Batch, Fault, Note, Outgoing, Output } from "../messages/envelope.ts";
import { roughLength } from "../data/lengths.ts";
import { assert } from "../error.ts";
import type { AgentId } from "../id.ts";
import { unsyncedLengthMax } from "./backpressure.ts";
import { flushDefaults, type FlushDuties, Flushes, type FlushOptions } from "./store/flushes.ts";
import type { KeyedData } from "./store/keyed_data.ts";
import { convertedEvent, upgradedEvents } from "./records/upgrade_end.ts";
import { WakeUp, type WakeUpClock } from "./wake_up.ts";

/**
 * The effects of an agent that runs in another host. They have no wake-up time, because that host
 * keeps the agent's timers.
 */
export type ForeignBatch = Omit<Batch, "wakeAt" | "busy">;

/** The externally visible effects of a step: messages, device commands and agents that ended. */
type Leaving = Pick<Batch, "sends" | "outputs" | "endings">;

/** Effects that are held until the journal's first `writes` writes are durable. */
interface Held extends Leaving {
  readonly writes: number;
  /** The approximate characters in `sends` and `outputs`; undefined if they were not measured. */
  length?: number;
}

/** The operations that a box provides to its commit path. */
export interface CommitDuties extends WakeUpClock {
  /** The operations for flushing changes to stores. Omitted if no agent can have a store. */
  readonly flushing?: Omit<FlushDuties, "note">;
  /** Logs an event. */
  note(note: Note): void;
  /** Reports that an agent's handler has thrown. */
  fault(fault: Fault): void;
  /** Sends a message to another box. */
  send(outgoing: Outgoing): void;
  /** Hands a command to a device. */
  output(output: Output): void;
  /** Reports that an agent has stopped itself, after all of its effects have been released. */
  ended(agent: AgentId): void;
  /** Appends records to the journal. The next fsync makes them durable. */
  append(records: readonly Append[]): void;
  /**
   * Starts to write and fsync all appended records, about `length` characters. The box calls
   * {@linkcode CommitPath.synced} when they are durable.
   */
  sync(length: number): void;
  /**
   * Starts to rebuild a faulted agent from the disk, which has all its records by now. The box
   * calls {@linkcode CommitPath.rebuilt} when that is done.
   */
  rebuild(agent: AgentId): void;
  /**
   * Starts log compaction: a snapshot replaces the journal so far. The snapshot must take effect
   * only after {@linkcode CommitPath.flushAll} has finished, since it refers to the stores. The box
   * then calls {@linkcode CommitPath.compacted}.
   */
  compact(): void;
  /** A cap on `compactBytes` that follows from the disk's free space; default: no cap. */
  compactBytesMax?(): number;
  /** The sizes of the journal and of the latest snapshot. */
  readonly journal: { readonly bytesSinceSnapshot: number; readonly snapshotBytes: number };
}

/** The options of a {@linkcode CommitPath}. */
export interface CommitOptions {
  /**
   * The journal size, in bytes, at which a snapshot is due, unless the latest snapshot is larger.
   */
  readonly compactBytes: number;
  /**
   * A jitter factor on the journal size at which a snapshot is due. At least 1, the default.
   * Replicas have equal journals, so different factors keep them from all writing snapshots at the
   * same moment. The factor also determines {@linkcode FlushOptions.dueShare}.
   */
  readonly jitter?: number;
  /**
   * Whether effects that depend on the first `writes` writes may be released when `synced` writes
   * are durable. Tests break this rule to check that the error is noticed.
   */
  readonly mayLeave?: (writes: number, synced: number) => boolean;
  readonly flushes?: Partial<FlushOptions>;
}

/** The usual `compactBytes` of a real box. */
export const compactBytesDefault = 64 * 1024 * 1024;

/**
 * The cap on `compactBytes` while any agent has a store. A snapshot holds only a reference to a
 * store, so it is cheap, whereas a restart has to read the whole journal.
 */
export const compactBytesWithStores = 16 * 1024 * 1024;

/**
 * How many batches of effects, or parts of batches, may wait for an fsync. Further messages are
 * dropped.
 */
export const heldMax = 100_000;

/** How many held batches go unmeasured, which saves that work on a box with a fast disk. */
const uncountedMax = 8;

/** About how many characters a journal adds to each record. */
const recordOverhead = 64;

const none: readonly never[] = [];

const afterItsWrites = (writes: number, synced: number) => writes <= synced;

/** The commit path of a box, from one start until the box stops or crashes. */
export class CommitPath {
  readonly wakeUp: WakeUp;
  readonly #duties: CommitDuties;
  readonly #options: CommitOptions;
  readonly #mayLeave: (writes: number, synced: number) => boolean;
  readonly #flushes: Flushes | undefined;
  #written = 0;
  /** How many writes are durable once the running fsync ends; equals `#synced` if none runs. */
  #syncing = 0;
  #synced = 0;
  /**
   * The characters of all records that are not durable yet. `#syncingLength` is the part that the
   * running fsync covers.
   */
  #unsyncedLength = 0;
  #syncingLength = 0;
  /** The effects that wait for an fsync, oldest first. */
  #held: Held[] = [];
  #heldLength = 0;
  /**
   * For each faulted agent, how many writes must be durable before it is rebuilt; Infinity once the
   * rebuild has started.
   */
  readonly #faulted = new Map<AgentId, number>();
  #compacting = false;
  #mustCompact = false;
  /**
   * The log events that announce finished upgrades. Each is logged only when a snapshot has made
   * its upgrade durable: the `next` snapshot, or the `running` one.
   */
  readonly #upgrades = { next: new Map<Note["agent"], Note>(), running: [] as Note[] };
  /** Backoff after a failed snapshot: the journal size at which to retry. Otherwise 0. */
  #retryBytes = 0;
  #closed = false;

  constructor(duties: CommitDuties, options: CommitOptions) {
    this.wakeUp = new WakeUp(duties);
    this.#duties = duties;
    this.#options = options;
    this.#mayLeave = options.mayLeave ?? afterItsWrites;
    const { flushing } = duties;
    this.#flushes = flushing && new Flushes(
      { ...flushing, note: (note) => duties.note(note) },
      { ...flushDefaults, dueShare: 1 / Math.sqrt(options.jitter ?? 1), ...options.flushes },
      { written: () => this.#written, synced: () => this.#synced, ended: () => this.#advance() },
    );
  }

  /** See {@linkcode Flushes.flushAll}. */
  flushAll(done: () => void, isUrgent?: () => boolean): void {
    if (this.#flushes === undefined) done();
    else this.#flushes.flushAll(done, isUrgent);
  }

  /** The names of the stores that a snapshot refers to. Read this right after capturing it. */
  get storesNamed(): Set<string> {
    const named = [...this.#stored].filter(({ snapshot }) => snapshot.isNamed);
    return new Set(named.map(({ store }) => store.name));
  }

  /** The names of the stores that have a running agent or a pending flush. */
  get storesInUse(): Set<string> {
    const all = [...this.#stored, ...this.#flushes?.busy ?? []];
    return new Set(all.map(({ store }) => store.name));
  }

  /**
   * Whether a flush is still pending for the store of an agent that has ended. Until it finishes,
   * no other agent may open that store.
   */
  get hasOrphans(): boolean {
    return !this.#closed && (this.#flushes?.hasOrphans ?? false);
  }

  /**
   * Processes the effects of a step: appends its records, and releases or holds its messages and
   * outputs. The caller may reuse the batch's arrays afterwards.
   */
  take(batch: Batch | ForeignBatch): void {
    const { appends, notes, faults } = batch;
    for (const note of notes) {
      if (note.event === convertedEvent) this.#endUpgrade(note);
      else this.#duties.note(note);
    }
    for (const { fault } of notes) if (fault !== undefined) this.#duties.fault(fault);
    for (const fault of faults) this.#duties.fault(fault);
    if ("busy" in batch) this.wakeUp.arm(batch);
    if (appends.length > 0) {
      this.#duties.append(appends);
      this.#written++;
      for (const { record } of appends) this.#unsyncedLength += record.length + recordOverhead;
    }
    for (const { agent } of faults) this.#faulted.set(agent, this.#written);
    this.#releaseOrHold(batch);
    this.#advance();
  }

  /** Called when the running fsync has finished. Releases the effects that waited for it. */
  synced(): void {
    if (this.#closed) return;
    assert(this.#syncing > this.#synced, "a sync ends once, and only after it has begun");
    assert(this.#written >= this.#syncing, "a sync covers only writes that the journal has");
    this.#synced = this.#syncing;
    this.#unsyncedLength -= this.#syncingLength;
    assert(
      this.#written === this.#synced ? this.#unsyncedLength === 0 : this.#unsyncedLength > 0,
      "the unsynced length counts exactly the unsynced writes",
    );
    const held = this.#held;
    const leaving: Held[] = [];
    this.#held = [];
    for (const each of held) {
      (this.#mayLeave(each.writes, this.#synced) ? leaving : this.#held).push(each);
    }
    for (const each of leaving) {
      this.#heldLength -= each.length ?? 0;
      this.#release(each);
    }
    this.#advance();
  }

  /** Called when a faulted agent has been rebuilt from the disk. */
  rebuilt(agent: AgentId): void {
    this.#faulted.delete(agent);
  }

  /** Called when the running snapshot has replaced the journal (`isDone`), or has failed. */
  compacted(isDone: boolean): void {
    assert(this.#compacting || this.#closed, "a snapshot ends once, and only after it has begun");
    this.#compacting = false;
    for (const { snapshot } of this.#stored) snapshot.end(isDone);
    for (const note of this.#upgrades.running.splice(0)) {
      if (isDone) this.#duties.note(note);
      else this.#upgrades.next.set(note.agent, note);
    }
    this.#retryBytes = isDone ? 0 : Math.max(1, 2 * this.#duties.journal.bytesSinceSnapshot);
    this.#advance();
  }

  /**
   * Handles a {@linkcode convertedEvent}: forces a snapshot, after which the upgrade is logged as
   * finished.
   */
  #endUpgrade({ agent, detail }: Note): void {
    const event = upgradedEvents[detail === "entities" ? detail : "state"];
    this.#upgrades.next.set(agent, { agent, event });
    this.#mustCompact = true;
  }

  /** Makes a snapshot soon, however short the journal is. */
  compact(): void {
    this.#mustCompact = true;
    this.#advance();
  }

  /** Whether the snapshot that {@linkcode compact} has asked for is yet to end. */
  get owesSnapshot(): boolean {
    return !this.#closed && (this.#mustCompact || this.#compacting);
  }

  /** How many batches of effects wait for an fsync. */
  get held(): number {
    return this.#held.length;
  }

  /** How many writes were appended, will be durable after the running fsync, and are durable. */
  get writes(): { readonly written: number; readonly syncing: number; readonly synced: number } {
    return { written: this.#written, syncing: this.#syncing, synced: this.#synced };
  }

  /**
   * Whether so much waits for an fsync that `writers` must pause (backpressure).
   *
   * @param mailLength The characters of the messages that wait for an fsync inside the host.
   */
  isDiskBehind(writers: keyof typeof unsyncedLengthMax, mailLength = 0): boolean {
    const max = unsyncedLengthMax[writers];
    if (writers === "replicas") return this.#unsyncedLength >= max;
    return this.#unsyncedLength + this.#heldLength + mailLength >= max ||
      this.#held.length >= heldMax / 2;
  }

  /** Whether records wait for the disk, or agents wait to be rebuilt. */
  get isBusy(): boolean {
    const isRebuilding = this.#faulted.size > 0 && !this.hasOrphans;
    return !this.#closed && (this.#written > this.#synced || isRebuilding);
  }

  get isCompacting(): boolean {
    return this.#compacting && !this.#closed;
  }

  /** Drops all held effects and pending rebuilds, because the box is stopping. */
  close(): void {
    this.#closed = true;
    this.#held = [];
    this.#faulted.clear();
  }

  /** Releases each effect of a step whose records are durable, and holds the others. */
  #releaseOrHold(
    { sends, outputs, endings, releases = [] }: Leaving & Pick<Batch, "releases">,
  ): void {
    // Fast path for a box that writes little: all writes are already durable.
    if (this.#mayLeave(this.#written, this.#synced)) {
      return this.#release({ sends, outputs, endings });
    }
    let sent = 0;
    let shown = 0;
    const rest = { writes: this.#written, sends: sends.length, outputs: outputs.length };
    for (const release of [...releases, rest]) {
      if (release.sends <= sent && release.outputs === shown && endings.length === 0) continue;
      const leaving = {
        writes: release.writes,
        sends: sends.slice(sent, release.sends),
        outputs: outputs.slice(shown, release.outputs),
        endings: release === rest ? [...endings] : [],
      };
      if (this.#mayLeave(release.writes, this.#synced)) this.#release(leaving);
      else this.#hold(leaving);
      sent = Math.max(sent, release.sends);
      shown = release.outputs;
    }
  }

  #release({ sends, outputs, endings }: Leaving): void {
    for (const send of sends) this.#duties.send(send);
    for (const output of outputs) this.#duties.output(output);
    for (const agent of endings) this.#duties.ended(agent);
  }

  #hold(held: Held): void {
    const { sends, outputs, endings } = held;
    if (sends.length + outputs.length + endings.length === 0) return;
    const isFull = this.#held.length >= heldMax;
    // At the limit, drop the messages, as a network may. Outputs and endings are still held.
    if (isFull) {
      this.#duties.note({ agent: undefined, event: "mail.overflow", detail: sends.length });
      if (outputs.length + endings.length === 0) return;
    }
    // Held effects count towards backpressure: queries append no records, yet their answers pile up
    // behind a slow fsync.
    if (this.#held.length >= uncountedMax) {
      this.#heldLength += held.length = roughLength([sends, outputs]);
    }
    this.#held.push(isFull ? { ...held, sends: [] } : held);
  }

  /** Starts whichever of these are due: an fsync, rebuilds, flushes and a snapshot. */
  #advance(): void {
    if (this.#written > this.#syncing && this.#syncing === this.#synced) {
      this.#syncing = this.#written;
      this.#syncingLength = this.#unsyncedLength;
      this.#duties.sync(this.#syncingLength);
    }
    // A faulted agent restarts from the disk, so all of its records must be durable first.
    for (const [agent, writes] of this.#faulted) {
      if (writes > this.#synced || this.hasOrphans) continue;
      this.#faulted.set(agent, Infinity);
      this.#duties.rebuild(agent);
    }
    if (!this.#closed) this.#flushes?.advance();
    if (this.#isSnapshotDue() && ![...this.#stored].some((data) => data.needsJournal)) {
      assert(this.#written === this.#syncing, "a snapshot begins at the boundary of a sync");
      assert(this.#faulted.size === 0, "a snapshot holds no state of a faulted agent");
      this.#compacting = true;
      this.#mustCompact = false;
      for (const { snapshot } of this.#stored) snapshot.begin();
      this.#upgrades.running = [...this.#upgrades.next.values()];
      this.#upgrades.next.clear();
      this.#duties.compact();
    }
  }

  get #stored(): Iterable<KeyedData> {
    return this.#duties.flushing?.stored().keys() ?? none;
  }

  /**
   * Whether to start a snapshot now. In general one is due when the journal has grown as large as
   * the latest snapshot. So a box writes at most twice what its agents append, and a restart reads
   * at most `1 + jitter` times the state, or the state and `jitter * compactBytes`.
   */
  #isSnapshotDue(): boolean {
    // While an agent waits to be rebuilt, its state holds changes that were never written.
    if (this.#closed || this.#compacting || this.#faulted.size > 0) return false;
    // A snapshot cuts the journal after the running fsync, so that must cover every write so far.
    if (this.#written > this.#syncing) return false;
    const { jitter = 1 } = this.#options;
    let compactBytes = Math.min(
      this.#options.compactBytes,
      this.#duties.compactBytesMax?.() ?? Infinity,
    );
    let { bytesSinceSnapshot, snapshotBytes } = this.#duties.journal;
    const stored = this.#duties.flushing?.stored();
    for (const data of stored === undefined || stored.size === 0 ? none : stored.keys()) {
      compactBytes = Math.min(compactBytes, compactBytesWithStores);
      if (data.snapshot.requested === "wanted" || data.snapshot.naming === "wanted") return true;
      if (data.snapshot.isNamed || data.isBlank) continue;
      // Until a snapshot refers to this store, each restart rebuilds it. So do not wait for the
      // journal to outgrow the latest snapshot.
      snapshotBytes = 0;
      if (data.snapshot.isImported && this.#retryBytes === 0) return true;
    }
    // A snapshot forces a flush of every store. If the stores are about to flush anyway, take the
    // snapshot early, so that one flush serves both purposes.
    const earlyBytes = compactBytesWithStores / 2;
    if (bytesSinceSnapshot >= earlyBytes && this.#flushes?.areNearlyDue) {
      compactBytes = Math.min(compactBytes, earlyBytes);
    }
    const bytes = Math.max(this.#retryBytes, jitter * Math.max(compactBytes, snapshotBytes));
    return this.#mustCompact || bytesSinceSnapshot >= bytes;
  }
}
