// The data of an agent with `keyedBy` on a single box, or of one of its replicas: a store, and the changes that it does not have yet.
//
// The journal stays the write-ahead log, and is all that a request waits for. Changes are written behind, many in one
// transaction, together with their position: the number of the agent's records that they follow from. So a store always
// has the state after some record, and a start applies only the later ones.

import { encodeData } from "../../data/data.ts";
import { firstStringOf, readJson } from "../../data/json.ts";
import type { EntityRecord } from "../../definitions/entities.ts";
import { assert, messageOf } from "../../error.ts";
import { type Change, isLostRow, isStoreError, type Store } from "../../store.ts";
import { deletionOf, type EntityCode, versionOfRow } from "../records/entity_row.ts";
import { isLedgerRecord, type LedgerRecord, parseLedgerRecord } from "../records/ledger.ts";
import { attrsInRecord, isAttrsRecord } from "../records/recorded_attrs.ts";
import {
  isEntityRow,
  parseEntityRow,
  parseRowRecord,
  type RowRecord,
} from "../records/row_records.ts";
import { readRecord } from "../records/stored_state.ts";
import { hasOwnUpgrade } from "../records/upgrade_end.ts";
import { unfinishedUpgrade } from "../../schema/updates/upgrade_errors.ts";
import { EntityCache } from "./entity_cache.ts";
import { GroupVersion } from "./group_version.ts";
import { ledgerCode } from "./ledger_code.ts";
import { ledgerStoreVersion, type Meta, metaKey, storeVersion, type Versions } from "./meta.ts";
import { SnapshotStatus } from "./snapshot_status.ts";
import { RecordLog } from "./record_log.ts";
import { Rows } from "../rows/rows.ts";
import type { StoreLimits, StoreRules } from "./rules.ts";
import { type LedgerSummary, StoredLedger } from "../rows/stored_ledger.ts";
import { EntityIndex } from "../index/entity_index.ts";

type SweepProgress = { readonly status: Readonly<Record<string, number>>; recheck(): void };

export interface KeyedDataOptions {
  readonly cacheMb: number;
  readonly limits: StoreLimits;
  readonly rules: StoreRules;
  /** See `Storage.checks`. */
  readonly checks?: boolean | undefined;
  /** Set if the store was just created, though it begins with metadata. */
  readonly isNew?: boolean;
}

/** How many characters of newer records a replica keeps until it gets the code for them. */
export const backlogLengthMax = 64 * 1024 * 1024;

/** The error for a backlog beyond {@linkcode backlogLengthMax}. */
export function backlogError(wanted: number, version: number): RangeError {
  return new RangeError(
    `More than ${backlogLengthMax} characters of records wait for version ${wanted} ` +
      `of the agent, and this box has version ${version}. Install the new one`,
  );
}

/** With fewer characters than this waiting for its store, a replica always takes more. */
const overloadLengthMin = 1_000_000;

/** @internal */
export class KeyedData {
  readonly store: Store;
  readonly rows: Rows;
  readonly entities: EntityCache;
  readonly index: EntityIndex;
  readonly ledger: StoredLedger;
  readonly snapshot: SnapshotStatus;
  readonly #versions: Versions;
  readonly options: KeyedDataOptions;
  /** Set for the data of a replica. */
  readonly group: GroupVersion | undefined;
  /** See {@linkcode Meta.drops}. */
  readonly drops: number | undefined;
  #log: RecordLog | undefined;
  #position: number;
  #attrs: string | undefined;
  #isArriving: boolean;
  #sources: Record<number, string>;
  #bookmark: string | undefined;
  /** The progress of the upgrade of all entities. */
  sweep: SweepProgress | undefined;
  #begun = 0;
  #flushed = 0;
  /** The error behind {@linkcode damage}. */
  fault: unknown;
  /** The transaction of a flush that the store has refused during a start. flushes.ts takes it over. */
  unwritten: readonly Change[] | undefined;
  #damages = 0;
  #isStopped = false;
  #refusal: string | undefined;
  #refusals = 0;
  /** Permanent damage, kept in the metadata. Any other failed read may succeed after a restart. */
  #loss: string | undefined;
  #backlogLength = 0;
  /** The characters of the records since the last flush began. */
  #recordsLength = 0;
  #isChanged = false;
  #isUrgent = false;
  #rowsFactor = 1;
  /** The undo log of the running handler; undefined between handlers. */
  #undo: (() => void)[] | undefined;
  readonly #undoes: (() => void)[] = [];
  #before = { position: 0, attrs: undefined as string | undefined };

  /** @param meta The store's metadata; undefined for a new store. */
  constructor(store: Store, meta: Meta | undefined, code: EntityCode, options: KeyedDataOptions) {
    const { version } = code.definition;
    const { cacheMb, limits, rules } = this.options = options;
    const rows = this.rows = new Rows(store, (error) => {
      if (this.group !== undefined && isStoreError(error)) this.fault = error;
    });
    this.store = store;
    this.group = meta?.group && new GroupVersion(rows, meta.group);
    const hasDigests = this.group !== undefined;
    const index = this.index = new EntityIndex(rows, meta?.index);
    this.entities = new EntityCache(code, {
      rows,
      index,
      name: store.name,
      rules,
      limits,
      hasDigests,
      size: meta?.entities ?? 0,
    });
    this.cacheMb = cacheMb;
    index.recode(code.definition, this.entities.size === 0);
    this.ledger = new StoredLedger(rows, meta, {
      undo: (act) => this.#undo?.push(act),
      damaged: (error) => {
        // The salvage may save this work, so a handler must not take it for ended.
        if (store.awaitsSalvage && this.#undo !== undefined && !isLostRow(error)) throw error;
        this.damaged(error);
      },
    });
    this.#versions = meta?.versions ?? { oldest: version, newest: version, sweptTo: "" };
    this.#position = meta?.position ?? 0;
    this.#attrs = meta?.attrs;
    this.#isArriving = meta?.isArriving ?? false;
    this.#sources = { ...meta?.sources };
    this.drops = meta?.drops;
    this.#bookmark = meta?.bookmark;
    this.fault = this.#loss = meta?.damage;
    this.snapshot = new SnapshotStatus(meta !== undefined && !options.isNew);
    this.#raiseVersion();
  }

  get versions(): Readonly<Versions> {
    return this.#versions;
  }

  /** Recent records, for boxes that copy this store. A record is added once its step cannot roll back. */
  get log(): RecordLog | undefined {
    return this.#log;
  }

  /** How many of the agent's records have been applied. */
  get position(): number {
    return this.#position;
  }

  /** The latest record of attrs. */
  get attrs(): string | undefined {
    return this.#attrs;
  }

  /** Whether rows are still arriving from another place. */
  get isArriving(): boolean {
    return this.#isArriving;
  }

  /** The bookmark of each source, while rows are arriving. */
  get sources(): Readonly<Record<number, string>> {
    return this.#sources;
  }

  /** How far an incomplete copy of another replica's store has got. */
  get bookmark(): string | undefined {
    return this.#bookmark;
  }

  /** Flushes started. `flushed <= begun <= flushed + 1`. */
  get begun(): number {
    return this.#begun;
  }

  /** Flushes finished. */
  get flushed(): number {
    return this.#flushed;
  }

  /** The latest damage that was found in the store. */
  get damage(): string | undefined {
    return this.fault === undefined ? undefined : messageOf(this.fault);
  }

  /** How often damage has interrupted some work. */
  get damages(): number {
    return this.#damages;
  }

  /** Whether a replica cannot follow its log. Implies `damage`. Nothing more is written, and a copy must replace the store. */
  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Why the store has refused the flush that is under way. */
  get refusal(): string | undefined {
    return this.#refusal;
  }

  /** Refusals in a row; 0 exactly if there is no `refusal`. */
  get refusals(): number {
    return this.#refusals;
  }

  set cacheMb(megabytes: number) {
    this.entities.lengthMax = megabytes * 1e6;
  }

  /** False for the store of an agent without `keyedBy`. */
  get hasEntities(): boolean {
    return this.entities.code.definition !== ledgerCode.definition;
  }

  /** Whether nothing was ever stored. */
  get isBlank(): boolean {
    return this.#position === 0 && !this.snapshot.isImported && !this.snapshot.isNamed;
  }

  /** Set if rows may be left that need an `upgrade` which the code lacks. */
  missingUpgrade({ definition }: EntityCode = this.entities.code): Error | undefined {
    const { oldest, converting = 0 } = this.#versions;
    const isNeeded = oldest < converting && converting <= definition.version;
    if (!isNeeded || definition["~isIdle"] || hasOwnUpgrade(definition)) return undefined;
    return unfinishedUpgrade(oldest, converting);
  }

  /** Reports a row that cannot be read. */
  damaged(error: unknown): void {
    this.fault = error;
    this.#damages++;
    this.entities.observer.damaged?.(error);
  }

  /** Returns undefined if `read` finds damage. The data do not stop, since reading changes nothing. */
  reading<T>(read: () => T): T | undefined {
    try {
      return read();
    } catch (error) {
      if (!isStoreError(error)) throw error;
      this.damaged(error);
    }
  }

  /** See {@linkcode isStopped}. */
  stop(error: unknown): void {
    this.#isStopped = true;
    this.damaged(error);
  }

  /** Counts the record that announces data from another place. */
  beginArrival(): void {
    this.#isArriving = true;
    this.#position++;
  }

  /** Takes the position of the source that the rows came from. With a bookmark, the copy is still incomplete. */
  copiedTo(position: number, bookmark?: string): void {
    assert(this.#undo === undefined, "rows are copied between two handlers");
    this.#position = position;
    this.#bookmark = bookmark;
  }

  /** The entities may stem from code as old as this version. */
  markOldest(version: number): void {
    this.#versions.oldest = version;
  }

  /** Rows below this version need its `upgrade`. */
  markConverting(version: number): void {
    this.#versions.converting = version;
  }

  /** The sweep has upgraded the `swept` rows below the key `sweptTo`. */
  advanceUpgrade(sweptTo: string, swept: number): void {
    Object.assign(this.#versions, { sweptTo, swept });
  }

  /** All rows have this version now. */
  finishUpgrade(version: number): void {
    Object.assign(this.#versions, { oldest: version, sweptTo: "" });
    this.touch(true);
  }

  keepLog(): RecordLog {
    return this.#log ?? this.restartLog(this.#position);
  }

  restartLog(position: number): RecordLog {
    const keptLength = this.group === undefined ? 0 : this.options.limits.recordsLength / 2;
    return this.#log = new RecordLog(position, keptLength);
  }

  /** A handler begins. */
  begin(): void {
    this.#undo = this.#undoes;
    this.#before.position = this.#position;
    this.#before.attrs = this.#attrs;
  }

  /** The handler gets the state of an entity; undefined if that has none. */
  enter(key: string): unknown {
    this.#undo?.push(this.entities.undoing(key));
    return this.entities.get(key);
  }

  /** Keeps the changes of a handler that has returned. */
  end(): void {
    this.#undo = undefined;
    while (this.#undoes.length > 0) this.#undoes.pop();
    this.entities.trim();
  }

  /** Undoes the changes of a handler that has thrown. */
  rollBack(): void {
    this.#undo = undefined;
    while (this.#undoes.length > 0) this.#undoes.pop()?.();
    this.#position = this.#before.position;
    this.#attrs = this.#before.attrs;
    this.entities.trim();
  }

  /** See {@linkcode EntityCache.apply}. */
  apply(record: EntityRecord, text: string, initial?: unknown): void {
    this.entities.apply(record, text, initial);
    this.count(text);
  }

  applyToLedger(record: LedgerRecord, text: string): void {
    this.ledger.apply(record);
    this.count(text);
  }

  /** The agent has stored the attrs that it runs with. */
  recordAttrs(text: string): void {
    this.#attrs = text;
    this.count(text);
  }

  /**
   * Applies any record that was written earlier, or elsewhere.
   *
   * @param present The agent's attrs, as `given` in its grid and as their schema has `read` them.
   * @throws {Error} if the code refuses it.
   */
  replay(text: string, present: { readonly given: unknown; readonly read: unknown }): void {
    const { entities } = this;
    const { definition } = entities.code;
    if (!isLedgerRecord(text)) {
      try {
        this.#replayToEntity(text);
      } catch (error) {
        if (!this.group && isLostRow(error)) {
          this.index.remove(firstStringOf(text));
          return this.count(text);
        }
        // A replica keeps its other entities current. Another replica may need them for its own repair.
        if (!this.group || !isStoreError(error) || !entities.lose(firstStringOf(text))) throw error;
        this.fault = error;
        this.#loss = messageOf(error);
      }
    } else if (isAttrsRecord(text)) {
      const attrs = attrsInRecord(definition, text, present.given, present.read);
      if (text !== this.#attrs) entities.recode({ definition, attrs });
      this.#attrs = text;
    } else if (isEntityRow(text)) this.put(...parseEntityRow(text));
    else {
      const record = parseRowRecord(text);
      if (record === undefined) this.ledger.apply(parseLedgerRecord(text));
      else this.#replayRowRecord(record);
    }
    this.count(text);
  }

  #replayToEntity(text: string): void {
    const { entities, group } = this;
    const { definition } = entities.code;
    if (entities.isOutdated) this.#keepForLater(firstStringOf(text), text);
    else {
      const record = readRecord(definition, readJson(text)) as EntityRecord;
      const [key] = record;
      // Older updates are applied when the state is needed. If `upgrade` then fails, the entity keeps them.
      const isDeferred = definition["~updates"] !== undefined &&
        (group?.version ?? this.#versions.oldest) < definition.version;
      const isApplied = record.length === 1 || (!isDeferred && this.#canLoad(key));
      if (isApplied) entities.apply(record, text);
      else entities.keep(key, text);
      if (record.length === 1) group?.mark(key, false);
      else if (group !== undefined && (group.version !== definition.version || !isApplied)) {
        group.mark(key, true);
        this.#noteVersion(definition.version);
      }
    }
    entities.trim();
  }

  /** Old code never applies a newer record. */
  #keepForLater(key: string, text: string): void {
    const { entities, attrs } = this;
    if ((this.#backlogLength += text.length) > backlogLengthMax) {
      throw backlogError(this.#versions.newest, entities.code.definition.version);
    }
    const exists = text !== deletionOf(key);
    // A new entity begins by the attrs of its term.
    if (attrs !== undefined && !entities.has(key)) entities.keep(key, attrs);
    entities.keep(key, text, exists);
    this.group?.mark(key, exists);
  }

  #replayRowRecord(record: RowRecord): void {
    const { group, entities } = this;
    switch (record[0]) {
      case "bookmark":
        return void (this.#sources[record[1]] = record[2]);
      case "ledger":
        return this.ledger.import(record[1]);
      case "arrived":
        this.#isArriving = false;
        this.#sources = {};
        return;
      case "version":
        assert(group !== undefined, "only a group logs its version");
        // Write the dirty entities now: their rows need the old version, and all records that this code can apply.
        entities.recode(entities.code);
        group.raise(record[1]);
        if (record[2]) this.markConverting(record[1]);
        return this.#raiseVersion();
      case "unsettled":
        return group?.mark(record[1], true);
      case "settled":
        return group?.settle();
    }
  }

  /** Adds or replaces an entity by its row. */
  put(key: string, row: string): void {
    const version = versionOfRow(row);
    this.entities.put(key, row);
    this.#versions.oldest = Math.min(this.#versions.oldest, version);
    this.#noteVersion(version);
    this.group?.mark(key, false);
  }

  /** Switches to other code, or other attrs. */
  recode(code: EntityCode): void {
    this.entities.recode(code);
    this.index.recode(code.definition, this.entities.size === 0);
    this.#raiseVersion();
  }

  /** Marks the data dirty without a record. With `isUrgent`, a flush is due at once. */
  touch(isUrgent = false): void {
    this.#isChanged = true;
    this.#isUrgent ||= isUrgent;
  }

  /** Whether the next flush has anything to write. */
  get isChanged(): boolean {
    return !this.#isStopped && (this.#isChanged || this.rows.count > 0 || this.entities.isChanged);
  }

  /** The dirty data as a fraction of their limits. A flush is due at 1. */
  get load(): number {
    return this.loadAt(this.#rowsFactor);
  }

  /** The {@linkcode load} if a flush may have `rowsFactor` times `limits.rows`. */
  loadAt(rowsFactor: number): number {
    if (this.#isStopped) return 0;
    const { limits } = this.options;
    const { entities, rows } = this;
    // One large entity is not written again with each of its changes.
    const length = entities.changedLength - entities.largestLength + rows.length;
    // Index rows and answers are short, so the factor applies to them twice: in a small store, many share a page.
    const discount = (1 - 1 / rowsFactor) *
      (rows.countIn("indexed") + rows.countIn("answer"));
    return Math.max(
      Number(this.#isUrgent),
      (entities.changes + rows.count - discount) / (rowsFactor * limits.rows),
      this.#recordsLength / limits.recordsLength,
      length / Math.max(entities.lengthMax / 2, limits.recordsLength),
    );
  }

  /** Backpressure: whether the agent must wait for its store. */
  get isBehind(): boolean {
    return this.#begun > this.#flushed && this.load >= 2;
  }

  /** Whether a replica must take no further entries. It allows more than its leader, which slows down first. */
  get isOverloaded(): boolean {
    return this.isBehind && this.load >= 4 &&
      this.#recordsLength + this.entities.changedLength >= overloadLengthMin;
  }

  /** The store's metadata, except for its ledger. */
  get summary(): Omit<Meta, keyof LedgerSummary> {
    const { entities, position, versions, attrs, isArriving, sources, group, bookmark } = this;
    const index = this.index.summary;
    return {
      format: this.hasEntities ? storeVersion : ledgerStoreVersion,
      name: this.store.name,
      position,
      entities: entities.size,
      versions,
      attrs,
      isArriving,
      ...isArriving && { sources },
      ...this.drops !== undefined && { drops: this.drops },
      ...index && { index },
      ...group && { group: group.summary },
      ...this.#loss !== undefined && { damage: this.#loss },
      ...bookmark !== undefined && { bookmark },
    };
  }

  /**
   * Begins a flush of all changes so far. The result yields its work in characters, and returns the
   * transaction. The agent may go on meanwhile.
   *
   * @param rowsFactor How many times `limits.rows` may change before the next flush is due.
   */
  beginFlush(rowsFactor = 1): Generator<number, Change[]> {
    assert(this.#undo === undefined, "a flush begins between two handlers");
    assert(this.#begun === this.#flushed, "one flush at a time");
    const { rows, entities } = this;
    if (this.options.checks) entities.check();
    const meta: Meta = { ...this.summary, ...this.ledger.write() };
    rows.set("meta", metaKey, encodeData(meta));
    rows.beginFlush();
    entities.beginFlush();
    this.#begun++;
    this.#rowsFactor = rowsFactor;
    this.#recordsLength = 0;
    this.#isChanged = this.#isUrgent = false;
    return (function* () {
      yield* entities.encode();
      return yield* rows.transaction();
    })();
  }

  /** The store has refused a transaction for this reason; without one, it has written it. */
  noteWrite(refusal: string | undefined): void {
    assert(this.#begun === this.#flushed + 1, "only a flush writes to the store");
    this.#refusal = refusal;
    this.#refusals = refusal === undefined ? 0 : this.#refusals + 1;
  }

  /** The flush is durable, or was abandoned because the data have stopped. */
  endFlush(): void {
    assert(this.#begun === this.#flushed + 1, "a flush has begun");
    this.rows.endFlush();
    this.#flushed++;
  }

  /** Advances the position past a record that has been applied. */
  count(record: string): void {
    this.#position++;
    this.#recordsLength += record.length;
    this.#isChanged = true;
  }

  #raiseVersion(): void {
    const { version } = this.entities.code.definition;
    this.entities.isOutdated = this.group !== undefined &&
      (version < this.group.version || this.missingUpgrade() !== undefined);
    this.#noteVersion(this.group?.version ?? version);
  }

  #noteVersion(version: number): void {
    if (version > this.#versions.newest) {
      Object.assign(this.#versions, { newest: version, sweptTo: "" });
    }
  }

  /** An entity that the code cannot upgrade does not keep the others from starting. */
  #canLoad(key: string): boolean {
    try {
      this.entities.load(key);
      return true;
    } catch (error) {
      if (isStoreError(error)) throw error;
      return false;
    }
  }
}
