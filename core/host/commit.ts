// The commit path of a box. It decides what is written, what may leave after which sync, when an agent that faulted
// restarts, when a snapshot is due, and when the box wakes. Real boxes and simulated boxes run this code, each with its
// own disk, clock and network, so the simulator tests the code that users run.
//
// A write is all that one step appends. What follows from the first n writes may leave once n are synced:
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

/** The effects of an agent that another host runs. That host keeps the agent's timers. */
export type Carried = Omit<Batch, "wakeAt" | "busy">;

/** What leaves a box when its commit path allows it. */
type Leaving = Pick<Batch, "sends" | "outputs" | "endings">;

/** What waits until that many writes are synced. */
interface Held extends Leaving {
  readonly writes: number;
  /** The rough length of its mail and outputs, if that was counted. */
  length?: number;
}

/** What a commit path asks of its box. */
export interface CommitDuties extends WakeUpClock {
  /** Default: no agent has a store. */
  readonly flushing?: Omit<FlushDuties, "note">;
  /** Logs an event. */
  note(note: Note): void;
  /** An agent has thrown. */
  fault(fault: Fault): void;
  /** Sends mail to another box. */
  send(outgoing: Outgoing): void;
  /** Hands a command to a device. */
  output(output: Output): void;
  /** An agent has stopped itself, and all of its effects have been released. */
  ended(agent: AgentId): void;
  /** Hands records to the disk; the next sync covers them. */
  append(records: readonly Append[]): void;
  /** Begins to write and sync all appended records, of this length. Calls {@linkcode CommitPath.synced} when that is done. */
  sync(length: number): void;
  /** Rebuilds a faulted agent from the disk, which has all its records now. Then {@linkcode CommitPath.rebuilt}. */
  rebuild(agent: AgentId): void;
  /**
   * Begins to replace the journal so far by a snapshot, which gets its name only after {@linkcode CommitPath.flushAll}.
   * Then {@linkcode CommitPath.compacted}.
   */
  compact(): void;
  /** The most that `compactBytes` may be with the room that the disk has left; default: no limit. */
  compactBytesMax?(): number;
  /** How long the journal and its last snapshot are. */
  readonly journal: { readonly bytesSinceSnapshot: number; readonly snapshotBytes: number };
}

/** The options of a {@linkcode CommitPath}. */
export interface CommitOptions {
  /** A journal shorter than this is never replaced by a snapshot, in bytes. */
  readonly compactBytes: number;
  /**
   * At least 1, the default. Lets this box's journal grow by this factor longer. Replicas have equal journals, so with
   * different factors they do not all write their snapshots at the same moment. It also sets
   * {@linkcode FlushOptions.dueShare}.
   */
  readonly patience?: number;
  /**
   * Whether what follows from `writes` writes may leave when `synced` are synced. Tests replace it to see which checks
   * notice.
   */
  readonly mayLeave?: (writes: number, synced: number) => boolean;
  readonly flushes?: Partial<FlushOptions>;
}

/** The usual `compactBytes` of a real box. */
export const compactBytesDefault = 64 * 1024 * 1024;

/** It is at most this while an agent has a store. Its checkpoint is short, and a start has to read the whole journal. */
export const compactBytesWithStores = 16 * 1024 * 1024;

/** How many batches, or parts of one, may wait for the disk. */
export const heldMax = 100_000;

/** The length of so many is not counted, which spares a box with a quick disk that work. */
const uncountedMax = 8;

/** About how many characters a journal adds to each record. */
const recordOverhead = 64;

const none: readonly never[] = [];

const afterItsWrites = (writes: number, synced: number) => writes <= synced;

/** The commit path of one life of a box. */
export class CommitPath {
  readonly wakeUp: WakeUp;
  readonly #duties: CommitDuties;
  readonly #options: CommitOptions;
  readonly #mayLeave: (writes: number, synced: number) => boolean;
  readonly #flushes: Flushes | undefined;
  #written = 0;
  /** How many writes the running sync covers; `#synced` if no sync is running. */
  #syncing = 0;
  #synced = 0;
  /** The length of the records that are not synced, and of those among them that the running sync covers. */
  #unsyncedLength = 0;
  #syncingLength = 0;
  /** Oldest first. */
  #held: Held[] = [];
  #heldLength = 0;
  /** Agents that faulted, and how many writes must be synced before each is rebuilt; infinite once that has begun. */
  readonly #faulted = new Map<AgentId, number>();
  #compacting = false;
  #mustCompact = false;
  /** The notes that end upgrades: those that wait for the next snapshot, and those that wait for the running one. */
  readonly #upgrades = { next: new Map<Note["agent"], Note>(), running: [] as Note[] };
  /** After a failed snapshot: how long the journal must be before the next attempt. */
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
      { ...flushDefaults, dueShare: 1 / Math.sqrt(options.patience ?? 1), ...options.flushes },
      { written: () => this.#written, synced: () => this.#synced, ended: () => this.#advance() },
    );
  }

  /** Calls `done` once the stores have all changes so far, which may be at once. */
  flushAll(done: () => void): void {
    if (this.#flushes === undefined) done();
    else this.#flushes.flushAll(done);
  }

  /** The stores that a capture of the host names, if it was made just now. */
  get storesNamed(): Set<string> {
    const named = [...this.#stored].filter(({ snapshot }) => snapshot.isNamed);
    return new Set(named.map(({ store }) => store.name));
  }

  /** The names of the stores that are in use. */
  get storesInUse(): Set<string> {
    const all = [...this.#stored, ...this.#flushes?.busy ?? []];
    return new Set(all.map(({ store }) => store.name));
  }

  /** Whether the store of an agent that has ended may still change. No other agent may open it then. */
  get hasOrphans(): boolean {
    return !this.#closed && (this.#flushes?.hasOrphans ?? false);
  }

  /** Takes the batch of a step. The arrays of the batch may be reused afterwards. */
  take(batch: Batch | Carried): void {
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
    this.#leave(batch);
    this.#advance();
  }

  /** The running sync is done. */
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
      this.#letOut(each);
    }
    this.#advance();
  }

  /** An agent has been rebuilt from the disk. */
  rebuilt(agent: AgentId): void {
    this.#faulted.delete(agent);
  }

  /** A snapshot has replaced the journal before it, or has failed. */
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

  /** See {@linkcode convertedEvent}. */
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

  /** How many batches wait for the disk. */
  get held(): number {
    return this.#held.length;
  }

  /** How many writes the journal has got, how many the running sync covers, and how many are on disk. */
  get writes(): { readonly written: number; readonly syncing: number; readonly synced: number } {
    return { written: this.#written, syncing: this.#syncing, synced: this.#synced };
  }

  /** See `Backpressure.isDiskBehind`. `mailLength` is that of the mail which waits within the host. */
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

  /** Forgets everything; nothing leaves any more. */
  close(): void {
    this.#closed = true;
    this.#held = [];
    this.#faulted.clear();
  }

  /** Lets out the effects of a step, each as soon as the records that it needs are synced. */
  #leave(
    { sends, outputs, endings, releases = [] }: Leaving & Pick<Batch, "releases">,
  ): void {
    // Usual where little is written.
    if (this.#mayLeave(this.#written, this.#synced)) {
      return this.#letOut({ sends, outputs, endings });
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
      if (this.#mayLeave(release.writes, this.#synced)) this.#letOut(leaving);
      else this.#hold(leaving);
      sent = Math.max(sent, release.sends);
      shown = release.outputs;
    }
  }

  #letOut({ sends, outputs, endings }: Leaving): void {
    for (const send of sends) this.#duties.send(send);
    for (const output of outputs) this.#duties.output(output);
    for (const agent of endings) this.#duties.ended(agent);
  }

  #hold(held: Held): void {
    const { sends, outputs, endings } = held;
    if (sends.length + outputs.length + endings.length === 0) return;
    const isFull = this.#held.length >= heldMax;
    // Drops mail, as a network may.
    if (isFull) {
      this.#duties.note({ agent: undefined, event: "mail.overflow", detail: sends.length });
      if (outputs.length + endings.length === 0) return;
    }
    // Queries append nothing, and yet their answers pile up behind a slow sync.
    if (this.#held.length >= uncountedMax) {
      this.#heldLength += held.length = roughLength([sends, outputs]);
    }
    this.#held.push(isFull ? { ...held, sends: [] } : held);
  }

  /** Starts the sync, the rebuilds, the flushes and the snapshot that are due. */
  #advance(): void {
    if (this.#written > this.#syncing && this.#syncing === this.#synced) {
      this.#syncing = this.#written;
      this.#syncingLength = this.#unsyncedLength;
      this.#duties.sync(this.#syncingLength);
    }
    // An agent restarts from what the disk holds, which must be all that it appended.
    for (const [agent, writes] of this.#faulted) {
      if (writes > this.#synced || this.hasOrphans) continue;
      this.#faulted.set(agent, Infinity);
      this.#duties.rebuild(agent);
    }
    if (!this.#closed) this.#flushes?.advance();
    if (this.#isSnapshotDue()) {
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
   * A snapshot is due when the journal has become as long as the last one. So a box writes at most twice what its agents
   * append, and a start reads at most `1 + patience` times the state, or the state and `patience * compactBytes`.
   */
  #isSnapshotDue(): boolean {
    // While an agent waits to be rebuilt, its state holds changes that were never written.
    if (this.#closed || this.#compacting || this.#faulted.size > 0) return false;
    // A journal ends with the running sync; later records belong to the next journal.
    if (this.#written > this.#syncing) return false;
    const { patience = 1 } = this.#options;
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
      // Until a snapshot names its store, each start makes that anew.
      snapshotBytes = 0;
      if (data.snapshot.isImported && this.#retryBytes === 0) return true;
    }
    // A snapshot forces a flush of every store. So it comes early if it can take the place of their next flush.
    const earlyBytes = compactBytesWithStores / 2;
    if (bytesSinceSnapshot >= earlyBytes && this.#flushes?.areNearlyDue) {
      compactBytes = Math.min(compactBytes, earlyBytes);
    }
    const bytes = Math.max(this.#retryBytes, patience * Math.max(compactBytes, snapshotBytes));
    return this.#mustCompact || bytesSinceSnapshot >= bytes;
  }
}
