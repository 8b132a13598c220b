// The store of one replica: the agent's ledger, and its entities if it has `keyedBy`. The group's own state only counts
// their records, and this applies them. It skips those that it has, so it may be ahead of the log: after a start, or after
// a copy of another replica's rows. It is never behind a snapshot of its box, and the journal since has all later entries.
// So a replica may cut its log at any time.
//
// A copy goes into a second store, and the first one serves until that is whole.

import { type Data, decodeData, encodeData } from "../../data/data.ts";
import { digestOf } from "../../data/digest.ts";
import { fieldsOf } from "../../data/record.ts";
import type { Entities } from "../../definitions/entities.ts";
import { isStoreError, storeError } from "../../store.ts";
import { formatRow } from "../records/entity_row.ts";
import type { Checkpoint } from "../records/image.ts";
import { ledgerOf, ownOf } from "../records/ledger.ts";
import { attrsInRecord } from "../records/recorded_attrs.ts";
import type { ReceivedChunk } from "./chunk_parts.ts";
import { KeyedData } from "./keyed_data.ts";
import { blankMeta, type Meta, readMeta } from "./meta.ts";
import { ledgerCode } from "./ledger_code.ts";
import { MapStore } from "../rows/map_store.ts";
import {
  limitReplayed,
  type OpenOptions,
  requireDeterministicUpgrade,
  requireFit,
} from "./open.ts";
import { Overlay } from "./overlay.ts";
import type { RecordLog } from "./record_log.ts";
import { parseBookmark } from "./stream.ts";

/** What a store begins with. */
export interface Beginning {
  /** The group's version, and the record of its attrs. A store without entities has version 1, and no attrs. */
  readonly version: number;
  readonly attrs?: string;
  /** What the replica has had in memory, and the records that its code was too old for. */
  readonly whole?: {
    readonly stored: Data;
    readonly version: number;
    readonly later: readonly string[];
  };
  readonly isArriving?: boolean;
}

const storeKey = Symbol.for("ovid.replicaStore");

/** The store of the replica that has this durable state; undefined for a machine, and in a host without stores. */
export const replicaStoreOf = (durable: unknown): ReplicaStore | undefined =>
  (fieldsOf(durable) as { readonly [storeKey]?: ReplicaStore })[storeKey];

/** @internal */
export class ReplicaStore {
  #data: KeyedData;
  #incoming: KeyedData | undefined;
  /** Called when `all` has changed. */
  #onChange: () => void = () => {};
  /** Whether the box is still reading its journal. No driver flushes then. */
  #isOpening = true;
  #options: OpenOptions;
  #overlay: Overlay | undefined;

  /** @param checkpoint What the snapshot of its box says, if anything. A store that cannot be opened counts as damaged. */
  constructor(options: OpenOptions, checkpoint: Checkpoint | undefined) {
    this.#options = options;
    const copy = checkpoint?.incoming === undefined ? undefined : this.#open(checkpoint.incoming);
    const usable = copy?.isStopped ? undefined : copy;
    if (usable?.bookmark !== undefined) this.#incoming = usable;
    if (usable !== undefined && usable !== this.#incoming) this.#data = usable;
    else {
      this.#data = checkpoint === undefined
        ? this.#create(blankMeta(1))
        : this.#open(checkpoint.name);
    }
  }

  /** Lets {@linkcode replicaStoreOf} find this store, by a property that snapshots omit. */
  attachTo(durable: unknown): void {
    Object.defineProperty(durable, storeKey, { value: this, configurable: true });
  }

  get data(): KeyedData {
    return this.#data;
  }

  /** The incomplete copy that is to replace `data`. */
  get incoming(): KeyedData | undefined {
    return this.#incoming;
  }

  get all(): KeyedData[] {
    return this.#incoming === undefined ? [this.#data] : [this.#data, this.#incoming];
  }

  /** Whether the store is for entities too, and not only for a ledger. */
  get isKeyed(): boolean {
    return this.#data.hasEntities;
  }

  /** How many records the replica has received. Stopped data have not applied all of them. */
  get position(): number {
    return this.#log.end;
  }

  /** Whether the code of this box can run on the data. */
  get canServe(): boolean {
    return !this.#data.isStopped && this.#data.missingUpgrade() === undefined &&
      this.#data.versions.newest <= this.#options.code.definition.version;
  }

  /** The checkpoint for a snapshot; undefined if the store was never used. */
  capture(): Checkpoint | undefined {
    const { data, incoming } = this;
    if (data.isBlank && incoming === undefined) return undefined;
    for (const each of this.all) {
      if (!each.snapshot.isNamed) each.touch();
      each.snapshot.markNamed();
    }
    return {
      name: data.store.name,
      ...incoming && { incoming: incoming.store.name },
      position: data.position,
    };
  }

  /**
   * Tries some code on the entities, and changes nothing.
   *
   * @param starting The code with which its replica starts. `ovid check --data` leaves it out, and then an `upgrade` that
   * is not deterministic is refused too. A start accepts that, as earlier releases did.
   * @throws {Error} if the code can read none of the first entities.
   */
  requireFit(starting?: OpenOptions["code"]): void {
    const { definition } = starting ?? this.#options.code;
    const { data } = this;
    if (definition === ledgerCode.definition) {
      if (data.attrs === undefined) return;
      throw new TypeError(
        `its entities are in the store "${data.store.name}", and its code has no keyedBy`,
      );
    }
    if (data.attrs === undefined && data.position > 0) {
      throw new TypeError("its data were written without keyedBy");
    }
    if (data.isStopped || data.isArriving || data.versions.newest > definition.version) return;
    const code = { ...data.entities.code, definition };
    // The incoming copy may need no `upgrade`.
    if (this.#incoming !== undefined && data.missingUpgrade(code) !== undefined) return;
    this.reading(() => {
      requireFit(data, code, "any");
      if (starting === undefined) requireDeterministicUpgrade(data, code);
    });
  }

  /** Called when the replica starts, or restarts with other code. */
  start(options: OpenOptions, onChange: () => void): void {
    this.#isOpening = false;
    this.#onChange = onChange;
    onChange();
    if (options.code.definition === this.#options.code.definition) return;
    this.endTerm();
    this.#options = options;
    for (const data of this.all) if (!data.isStopped) data.recode(this.#codeFor(data.attrs));
  }

  /** See {@linkcode KeyedData.reading}. */
  reading<T>(read: () => T): T | undefined {
    return this.#data.reading(read);
  }

  /** Begins a term in which the agent runs on this box. */
  beginTerm(term: number): Overlay {
    this.endTerm();
    return this.#overlay = new Overlay(this.#data, term);
  }

  endTerm(): void {
    this.#overlay?.close();
    this.#overlay = undefined;
  }

  /** Replaces all data. That counts as the record after the position `after`. */
  begin(after: number, { version, attrs, whole, isArriving = false }: Beginning): void {
    if (after < this.position) {
      // The replica's checkpoint drops its ledger only now. Until the next snapshot, each start would read that ledger.
      if (!this.isKeyed) this.#data.snapshot.request();
      return;
    }
    const data = this.#create({ ...blankMeta(version), attrs, isArriving });
    if (whole !== undefined) this.#import(data, whole);
    data.copiedTo(after + 1);
    data.restartLog(after + 1);
    data.touch();
    this.#replace(data);
  }

  /**
   * Applies the committed records that follow the position `after`.
   *
   * @param term The term of the records, if the agent itself appended them.
   * @throws {Error} if the code refuses one.
   */
  apply(after: number, records: readonly string[], term?: number): void {
    const { data } = this;
    if (after > this.position) {
      const why =
        `it has the agent's first ${data.position} records, and its log goes on after ${after}`;
      if (!data.isStopped) data.stop(storeError(data.store.name, why));
      data.restartLog(after);
    }
    const first = this.position - after;
    if (
      data.isStopped || this.#overlay?.isOver ||
      (first < records.length && term !== this.#overlay?.term)
    ) this.endTerm();
    if (first >= records.length) return;
    const fresh = first === 0 ? records : records.slice(first);
    const log = this.#log;
    for (const record of fresh) log.add(record);
    this.#change(data, fresh, this.#overlay);
    if (data.isStopped) this.endTerm();
  }

  /**
   * Begins a digest of the data as they are now: see {@linkcode EntityCache.beginAudit}. It ends with null if they cannot be
   * compared with those of other replicas.
   */
  beginAudit(): Generator<number, number | null> {
    const { data, data: { entities, ledger: { queues } } } = this;
    const isComparable = data.damage === undefined && data.group?.unsettled === 0;
    return this.#audit(
      data,
      isComparable ? entities.beginAudit() : undefined,
      digestOf([entities.size, queues]),
    );
  }

  *#audit(
    data: KeyedData,
    work: Generator<number, number> | undefined,
    rest: number,
  ): Generator<number, number | null> {
    while (data === this.#data && !data.isStopped) {
      const next = this.reading(() => work?.next());
      if (next === undefined) break;
      if (next.done) return (next.value + rest) >>> 0;
      yield next.value;
    }
    return null;
  }

  /** The first line of a copy: all that has no rows, or whose rows have a limit. Each store makes its own index. */
  get head(): string {
    const { data, data: { ledger: { ledger, generations } } } = this;
    return encodeData({
      ...data.summary,
      damage: undefined,
      index: undefined,
      ledger,
      generations,
    });
  }

  /** Adds a chunk to the copy. Without a copy, it must be the first one. */
  takeChunk({ records, bookmark }: ReceivedChunk): void {
    const data = this.#incoming ?? this.#beginCopy(records.shift() ?? "");
    this.#change(data, records);
    data.copiedTo(parseBookmark(bookmark).position, bookmark);
    data.touch();
    if (data.damage !== undefined) this.dropCopy();
  }

  /** Lets a copy that has all rows replace the data, unless it lacks records that are gone here. Returns whether it has. */
  installCopy(): boolean {
    const data = this.#incoming;
    const log = this.#log;
    if (data === undefined || data.position < log.base) return false;
    const { position } = data;
    data.copiedTo(position);
    data.snapshot.request();
    data.restartLog(position);
    this.#replace(data);
    this.apply(
      position,
      Array.from({ length: log.end - position }, (_, at) => log.after(position + at) ?? ""),
    );
    return true;
  }

  dropCopy(): void {
    this.#incoming = undefined;
    this.#onChange();
  }

  get #log(): RecordLog {
    return this.#data.keepLog();
  }

  #replace(data: KeyedData): void {
    this.endTerm();
    data.entities.lengthMax = this.#data.entities.lengthMax;
    this.#data = data;
    this.dropCopy();
  }

  /** A change that meets damage is half done, so the data stop. */
  #change(data: KeyedData, records: readonly string[], overlay?: Overlay): void {
    if (data.isStopped) return;
    const present = { given: this.#options.given, read: this.#options.code.attrs };
    const { damages } = data;
    try {
      for (const record of records) {
        if (overlay === undefined) data.replay(record, present);
        else overlay.commit(record);
      }
      data.entities.trim();
      if (data.damages > damages) data.stop(data.fault);
      else if (this.#isOpening) limitReplayed(data);
    } catch (error) {
      if (!isStoreError(error)) throw error;
      data.stop(error);
    }
  }

  #beginCopy(head: string): KeyedData {
    const { ledger, group, versions, ...meta } = decodeData(head) as unknown as Meta;
    const { version = 1, isSettled = true } = group ?? {};
    const data = this.#incoming = this.#create({
      ...blankMeta(version),
      ...meta,
      entities: 0,
      versions: { ...versions, newest: version, sweptTo: "" },
      group: { version, isSettled, unsettled: 0 },
    });
    if (ledger !== undefined) data.ledger.import(ledger);
    // Only a store that a snapshot names outlasts a crash.
    data.snapshot.request();
    this.#onChange();
    return data;
  }

  #import(data: KeyedData, { stored, version, later }: NonNullable<Beginning["whole"]>): void {
    const own = this.#options.code.definition.version;
    const isUnsettled = own !== data.group?.version;
    for (const [key, state] of (ownOf(stored) ?? []) as Entities) {
      if (version === own && !isUnsettled) data.entities.import(key, state);
      else data.put(key, formatRow({ version, state }));
      data.group?.mark(key, isUnsettled);
    }
    const ledger = ledgerOf(stored);
    if (ledger !== undefined) data.ledger.import(ledger);
    this.#change(data, later);
    data.snapshot.markImported();
  }

  #codeFor(record: string | undefined): OpenOptions["code"] {
    const { code, given } = this.#options;
    return { ...code, attrs: attrsInRecord(code.definition, record, given, code.attrs) };
  }

  #create(meta: Meta): KeyedData {
    const { stores, agent } = this.#options;
    const options = { ...this.#options, isNew: true };
    return new KeyedData(stores.create(agent), meta, this.#codeFor(meta.attrs), options);
  }

  #open(name: string): KeyedData {
    const { stores, code } = this.#options;
    try {
      const store = stores.open(name);
      const meta = readMeta(store, name);
      const data = new KeyedData(store, meta, this.#codeFor(meta.attrs), this.#options);
      const { newest } = meta.versions;
      const { version } = code.definition;
      // The box went back to the old code before the group raised its version.
      if (newest > version) {
        data.stop(storeError(name, `it has entities of version ${newest}, expected ${version}`));
      }
      return data;
    } catch (error) {
      if (!isStoreError(error)) throw error;
      // The damaged store keeps its name, and so its file, until a copy has replaced it.
      const data = new KeyedData(new MapStore(name), blankMeta(1), code, this.#options);
      data.stop(error);
      return data;
    }
  }
}
