// The data of a replicated agent as its handlers see them on the leader: the local replica's
// committed data, with the uncommitted changes layered on top. An overlay lasts for one term.
// Creating one copies only the sessions, which are bounded in size. Closing one discards the
// uncommitted changes.

import type { EntityRecord } from "../../definitions/entities.ts";
import { assert } from "../../error.ts";
import { isLedgerRecord, type LedgerRecord } from "../records/ledger.ts";
import { Queue } from "../queue.ts";
import { isEntityRow, settledRecord } from "../records/row_records.ts";
import type { KeyedData } from "./keyed_data.ts";
import { OverlayEntities } from "./overlay_entities.ts";
import { Rows } from "../rows/rows.ts";
import type { StoredLedger } from "../rows/stored_ledger.ts";
import { isOwnedRecord, type OwnedChange } from "../../contract/owned_keys.ts";
import { rowKeyOf } from "../../store.ts";
import type { FlushPressure } from "../../contract/definition.ts";

/** The data of an agent with `keyedBy`, on one box or on several. */
export type AgentData = KeyedData | Overlay;

/** About how many characters of rows one call of {@linkcode Overlay.settle} adds to the log. */
const settledLength = 100_000;

/**
 * The uncommitted changes of one term, on top of the committed data in `base`.
 *
 * @internal
 */
export class Overlay {
  readonly base: KeyedData;
  readonly term: number;
  readonly entities: OverlayEntities;
  readonly rows: Rows;
  readonly ledger: StoredLedger;
  /**
   * Records, not yet logged, that make entities equal on all replicas after an upgrade: see
   * group_version.ts.
   */
  readonly #settling: string[] = [];
  #isOver = false;
  /**
   * The agent's record count, including uncommitted records. Until the term ends,
   * `base.position <= #position`.
   */
  #position: number;
  /** The uncommitted records that have changed `rows`, oldest first: those of the ledger, and of owned keys. */
  readonly #rowRecords = new Queue<LedgerRecord | OwnedChange>();
  #hasOwned = false;
  /**
   * `rows` holds its changes in two generations. This is how many more of those records must commit
   * before the older generation can be dropped; undefined if there is no older generation.
   */
  #commitsUntilDrop: number | undefined;
  /** The position after the records that the latest call of `settle` has queued. */
  #settledAt = 0;
  readonly #undoes: (() => void)[] = [];
  readonly #before = { position: 0, records: 0 };

  constructor(base: KeyedData, term: number) {
    this.base = base;
    this.term = term;
    this.#position = base.position;
    this.entities = new OverlayEntities(base);
    this.rows = new Rows(base.rows);
    this.ledger = base.ledger.fork(this.rows, {
      undo: (act) => this.#undoes.push(act),
      damaged: (error) => base.damaged(error),
    });
  }

  /**
   * Whether the term has ended. The replica's data may then change underneath this overlay, so no
   * handler may use it.
   */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The position that the replica has once all records so far are committed. */
  get position(): number {
    return this.#position;
  }

  /** See {@linkcode KeyedData.hasOwned}. */
  get hasOwned(): boolean {
    return this.#hasOwned || this.base.hasOwned;
  }

  get pressure(): FlushPressure | undefined {
    const { pressure } = this.base;
    return pressure && { ...pressure, position: this.#position };
  }

  get isBehind(): boolean {
    return this.base.isBehind;
  }

  /** Whether all records of this overlay are committed. */
  get isCommitted(): boolean {
    return this.base.position >= this.#position;
  }

  damaged(error: unknown): void {
    this.base.damaged(error);
  }

  /** Starts the undo log for a handler. `end` or `rollBack` must follow. */
  begin(): void {
    while (this.#undoes.length > 0) this.#undoes.pop();
    this.#before.position = this.#position;
    this.#before.records = this.#rowRecords.size;
  }

  enter(key: string): unknown {
    const state = this.entities.get(key);
    if (state !== undefined && this.#mayDiffer(key)) this.#settle(this.entities.replicate(key));
    this.#undoes.push(this.entities.undoing(key));
    return state;
  }

  /** Like {@linkcode KeyedData.projectionOf}, for an entity that all replicas agree on. */
  projectionOf(key: string): unknown {
    const { group } = this.base;
    const mayDiffer = group !== undefined && (!group.isSettled || group.isUnsettled(key));
    return mayDiffer || this.entities.isChanged(key) ? undefined : this.base.projectionOf(key);
  }

  end(): void {
    this.base.entities.trim();
  }

  rollBack(): void {
    while (this.#undoes.length > 0) this.#undoes.pop()?.();
    this.#position = this.#before.position;
    this.#rowRecords.truncate(this.#before.records);
    this.end();
  }

  apply(record: EntityRecord, text: string, initial?: unknown): void {
    this.entities.apply(record, text, initial);
    this.#position++;
  }

  applyOwned(change: OwnedChange): void {
    const [key, text] = change;
    this.#hasOwned = true;
    this.#undoes.push(this.rows.undoing("entity", rowKeyOf(key)));
    this.rows.set("entity", rowKeyOf(key), text);
    this.base.collections.rowsOf(key)?.observer.recentIndex?.noteChanged(key, true);
    this.#rowRecords.push(change);
    this.#position++;
  }

  applyToLedger(record: LedgerRecord): void {
    this.ledger.apply(record);
    this.#rowRecords.push(record);
    this.#position++;
  }

  /**
   * Queues the leader's rows of the entities that a replica at `position` reports as unsettled
   * (group_version.ts). Empty `keys` mean that no member has any left, which is logged too.
   */
  settle(keys: readonly string[], position: number): void {
    // Ignore a stale request: the replica has not yet applied the rows that were logged last.
    if (position < this.#settledAt) return;
    if (keys.length === 0) this.#settle(settledRecord);
    let length = 0;
    for (const key of keys) {
      const record = this.entities.replicate(key);
      this.#settle(record);
      if ((length += record?.length ?? 0) > settledLength) break;
    }
    this.#settledAt = this.#position;
    this.end();
  }

  /**
   * Removes and returns the queued records that settle entities (group_version.ts). They must be
   * logged before the records of the latest handlers.
   */
  takeSettling(): string[] | undefined {
    return this.#settling.length === 0 ? undefined : this.#settling.splice(0);
  }

  /** Moves this term's next record, which the group has now committed, to the replica's data. */
  commit(text: string): void {
    const { base } = this;
    assert(base.position < this.#position, "the overlay has an uncommitted record");
    const isOwned = isOwnedRecord(text);
    if (text === settledRecord) base.group?.settle();
    else if (isEntityRow(text) || !(isOwned || isLedgerRecord(text))) this.entities.commit(text);
    else {
      const record = this.#rowRecords.shift();
      assert(record !== undefined, "a record of this term has passed the overlay");
      if (isOwned) base.setOwned(record as OwnedChange);
      else base.ledger.apply(record as LedgerRecord);
      this.#forgetRows();
    }
    base.count(text);
  }

  /**
   * Ends the term. If more of its records commit later, the replica replays them like a follower.
   */
  close(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.base.entities.forgetObserver();
  }

  #mayDiffer(key: string): boolean {
    const { group, entities } = this.base;
    if (group === undefined || (group.isSettled && group.unsettled === 0)) return false;
    if (this.entities.isChanged(key)) return false;
    return (!group.isSettled && entities.versionOf(key) < group.version) || group.isUnsettled(key);
  }

  /** Queues a record that settles an entity. A rollback of the running handler does not undo it. */
  #settle(record: string | undefined): void {
    if (record === undefined) return;
    this.#settling.push(record);
    this.#position++;
    this.#before.position++;
  }

  #forgetRows(): void {
    if (this.#commitsUntilDrop !== undefined) {
      if (--this.#commitsUntilDrop > 0) return;
      this.rows.endFlush();
    }
    this.#commitsUntilDrop = this.rows.count === 0 ? undefined : this.#rowRecords.size;
    if (this.#commitsUntilDrop !== undefined) this.rows.beginFlush();
  }
}

/** The store-backed data: an overlay's base, or else `data` itself. */
export const baseOf = (data: AgentData): KeyedData => data instanceof Overlay ? data.base : data;
