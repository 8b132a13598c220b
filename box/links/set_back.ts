// Exchanges the progress of journals with the boxes that share a group with this one, and makes this
// box's replicas rejoin if its folder was set back. ../journal/progress.ts has the rule.
//
// A hello has what its sender remembers, and a box reports its own progress only on a link that is
// up, and only while it is not set back. So no report replaces the evidence of a set-back before
// the replicas have stored their new incarnations.

import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import { agentsOf } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Clock, ClockTimer } from "../../transport/clock.ts";
import type { BoxLog, BoxOptions } from "../box_options.ts";
import { groupPeersOf } from "../groups.ts";
import type { Journal } from "../journal/journal.ts";
import {
  afterSetBack,
  afterStart,
  isSetBack,
  type Reached,
  reachedIn,
  readProgress,
  readReached,
  type StartHistory,
  writeProgress,
} from "../journal/progress.ts";
import { hasIncarnation } from "../../core/contract/keeps_data.ts";

/** The least time between two reports to the peers. */
const reportEveryMs = 50;

/** How long a peer's report may stay in memory only, unless it reports a new start or its link ends. */
const writeWithinMs = 5000;

/** The parts of a box that a {@linkcode SetBackWatch} works with. */
export interface SetBackParts {
  readonly options: () => BoxOptions;
  readonly journal: Journal;
  /** Whether the journal had any data at the start. */
  readonly hasData: boolean;
  readonly clock: Clock;
  readonly log: BoxLog;
  readonly tell: (peer: BoxId, disks: Json) => void;
  /** Starts a running agent again, with its durable state. */
  readonly restart: (agent: AgentId) => void;
}

export class SetBackWatch {
  readonly #parts: SetBackParts;
  readonly #folder: string | undefined;
  readonly #remembered = new Map<string, Reached>();
  /** The linked boxes that take reports. */
  readonly #listeners = new Set<BoxId>();
  /** The replicas and clients that have yet to store a new incarnation, and whether each has been told so. */
  readonly #rejoining = new Map<AgentId, boolean>();
  #peers: ReadonlySet<BoxId>;
  #history: StartHistory;
  /** The history as it is on disk. Only this one may be reported to peers. */
  #stored: StartHistory | undefined;
  /** The progress that a peer remembers and the folder lacks. Kept until all new incarnations are on disk. */
  #evidence: Reached | undefined;
  #isClosed = false;
  #reportedSequence = -1;
  #reportTimer: ClockTimer | undefined;
  #writeTimer: ClockTimer | undefined;
  #writes: Promise<void> = Promise.resolve();
  #isWriteQueued = false;

  constructor(parts: SetBackParts) {
    const options = parts.options();
    const { sequence } = parts.journal;
    this.#parts = parts;
    this.#folder = sequence === undefined ? undefined : options.journal?.folder;
    this.#peers = groupPeersOf(options.box, options);
    const stored = this.#folder === undefined ? undefined : readProgress(this.#folder);
    const own = parts.hasData ? stored?.own : undefined;
    this.#history = afterStart(own, crypto.randomUUID(), sequence ?? 0);
    for (const entry of Object.entries(stored?.peers ?? {})) this.#remembered.set(...entry);
  }

  /** Checks what peers remember of this folder, and records this start. Call it before any agent starts. */
  start(): void {
    for (const [peer, reached] of this.#parts.options().remembered ?? []) this.#hear(peer, reached);
    this.#write();
  }

  /** Switches to the box's current grid. */
  follow(): void {
    const options = this.#parts.options();
    this.#peers = groupPeersOf(options.box, options);
    for (const agent of this.#rejoining.keys()) {
      if (options.grid.agents.get(agent)?.box !== options.box) this.#settle(agent);
    }
    if (this.#stored !== this.#history) this.#write();
  }

  /** What this box remembers of its peers, for its hello. */
  get hello(): { readonly reached: Json } {
    return { reached: this.#ofPeers() };
  }

  #ofPeers(): Record<string, Reached> {
    return Object.fromEntries(
      this.#remembered.entries().filter(([peer]) => this.#peers.has(peer as BoxId)),
    );
  }

  /** Handles a new link to a box whose data are compatible with this box's. */
  linked(peer: BoxId, hello: Json | undefined): void {
    const { reached } = fieldsOf(hello);
    if (reached === undefined) return;
    const remembered = readReached(fieldsOf(reached)[this.#parts.options().box]);
    if (remembered !== undefined && this.#hear(peer, remembered)) this.#restartReplicas();
    this.#listeners.add(peer);
    this.#report([peer]);
  }

  unlinked(peer: BoxId): void {
    this.#listeners.delete(peer);
    if (this.#writeTimer !== undefined) this.#write();
  }

  /** Takes a peer's report. */
  receive(peer: BoxId, disks: Json): void {
    const reached = readReached(fieldsOf(disks).reached);
    if (reached === undefined || this.#isClosed) return;
    const isOfNewStart = this.#remembered.get(peer)?.name !== reached.name;
    this.#remembered.set(peer, reached);
    if (isOfNewStart) this.#write();
    else this.#writeTimer ??= this.#parts.clock.startTimer(writeWithinMs, () => this.#write());
  }

  /** Reports the journal's progress to the peers after a sync. */
  synced(): void {
    if (this.#reportTimer !== undefined || this.#peers.size === 0 || this.#isClosed) return;
    const { journal: { sequence = 0 }, clock } = this.#parts;
    if (sequence === this.#reportedSequence) return;
    this.#reportedSequence = sequence;
    this.#report();
    this.#reportTimer = clock.startTimer(reportEveryMs, () => {
      this.#reportTimer = undefined;
      this.synced();
    });
  }

  #report(peers: Iterable<BoxId> = this.#listeners): void {
    if (this.#evidence !== undefined || this.#stored !== this.#history) return;
    const reached = reachedIn(this.#history, this.#parts.journal.sequence ?? 0);
    if (reached === undefined) return;
    for (const peer of peers) if (this.#peers.has(peer)) this.#parts.tell(peer, { reached });
  }

  /** Checks what a peer remembers. Returns true if that is the first evidence that the folder was set back. */
  #hear(peer: BoxId, remembered: Reached): boolean {
    if (this.#evidence !== undefined || !isSetBack(this.#history, remembered)) return false;
    const { grid, box, definitions, stageDriver } = this.#parts.options();
    this.#evidence = remembered;
    stageDriver?.disks.setBack(crypto.randomUUID());
    this.#parts.log.warn(
      `its data folder was set back: ${peer} remembers later writes. ` +
        'Its replicas rejoin their groups (see "A folder that was set back" in docs/reference/recovery.md)',
    );
    for (const { id, type } of agentsOf(grid, box)) {
      if (hasIncarnation(definitions.get(type))) this.#rejoining.set(id, false);
    }
    this.#beginHistoryIfSettled();
    return true;
  }

  /** Restarts the rejoining replicas, and the agents beside them, which check for a rejoin only when they start. */
  #restartReplicas(): void {
    const { grid, box, definitions } = this.#parts.options();
    const rejoining = new Set(this.#rejoining.keys());
    const beside = agentsOf(grid, box)
      .filter(({ attrs }) => rejoining.has(attrs["replica"] as AgentId)).map(({ id }) => id);
    const restarted = [...rejoining.union(new Set(beside))];
    const isReplica = (id: AgentId) => definitions.get(grid.agents.get(id)?.type ?? "")?.replica;
    // The replicas go first, so that the others find them with their new incarnations.
    for (const id of restarted.filter(isReplica)) this.#parts.restart(id);
    for (const id of restarted.filter((id) => !isReplica(id))) this.#parts.restart(id);
  }

  /** Tells a starting agent whether it has forgotten promises. Its next record is its answer. */
  tell(agent: AgentId): boolean {
    if (!this.#rejoining.has(agent)) return false;
    this.#rejoining.set(agent, true);
    return true;
  }

  /** Notes the records that the box has appended to its journal. */
  appended(records: readonly { readonly agent: AgentId }[]): void {
    if (this.#rejoining.size === 0) return;
    for (const { agent } of records) if (this.#rejoining.get(agent) === true) this.#settle(agent);
  }

  #settle(agent: AgentId): void {
    this.#rejoining.delete(agent);
    this.#beginHistoryIfSettled();
  }

  #beginHistoryIfSettled(): void {
    const evidence = this.#evidence;
    if (evidence === undefined || this.#rejoining.size > 0) return;
    const { journal } = this.#parts;
    // The driver ends the box if its journal fails.
    journal.commit().then(() => {
      this.#history = afterSetBack(
        this.#history,
        evidence,
        crypto.randomUUID(),
        journal.sequence ?? 0,
      );
      this.#evidence = undefined;
      this.#write();
    }, () => {});
  }

  /**
   * Writes the progress file. A failure, as on a full disk, does not end the box: its peers just get no new reports.
   */
  #write(): void {
    const folder = this.#folder;
    this.#writeTimer?.stop();
    this.#writeTimer = undefined;
    if (folder === undefined || this.#peers.size === 0) return;
    if (this.#isWriteQueued || this.#isClosed) return;
    this.#isWriteQueued = true;
    this.#writes = this.#writes.then(async () => {
      const own = this.#history;
      this.#isWriteQueued = false;
      await writeProgress(folder, { own, peers: this.#ofPeers() });
      const isNews = this.#stored !== own;
      this.#stored = own;
      if (isNews) this.#report();
    }).catch((error) => this.#parts.log.debug(`cannot record its progress: ${messageOf(error)}`));
  }

  async close(): Promise<void> {
    if (this.#writeTimer !== undefined) this.#write();
    this.#isClosed = true;
    this.#reportTimer?.stop();
    await this.#writes;
  }
}
