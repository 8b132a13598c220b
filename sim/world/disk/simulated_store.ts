// A store on a simulated disk, whose rows can be damaged. Reads of a damaged row are judged by the
// rules of a real store. The true rows stay underneath, for the checkers: an invariant is about the
// service, and not about one bad disk.

import { digestOf } from "../../../core/data/digest.ts";
import { MapStore } from "../../../core/host/store/map_store.ts";
import { mergeKeys } from "../../../core/host/rows/rows.ts";
import { SortedMap } from "../../../core/host/rows/sorted_map.ts";
import {
  type BatchSize,
  keysIn,
  type RowChange,
  rowsOneByOne,
  type ScanBound,
  type Store,
  type StoredRow,
  type Table,
} from "../../../core/store.ts";
import { checkedKeys, checkedValue, type FoundRow } from "../../../core/store_check.ts";
import type { StoreIndex } from "../../../core/store_index.ts";

export const damageKinds = ["lose", "garble", "revert"] as const;

/** @internal */
export interface RowDamage {
  readonly how: typeof damageKinds[number];
  readonly table: Table;
  readonly key: string;
  /** Whether the damage is to the row's entry in the checksum table, and not to the row itself. */
  readonly isOfChecksum: boolean;
}

/** @internal */
export interface StoreChecks {
  /** Whether reads check a damaged row against the checksum table. Only a canary returns false. */
  isCompared?(damage: RowDamage): boolean;
}

/** How many transactions are kept, to find the earlier values of rows. */
const historyMax = 64;

const checksumOf = (key: string, value: string): number => digestOf([key, value]);

/** @internal */
export class SimulatedStore implements Store {
  readonly name: string;
  readonly #rows: MapStore;
  readonly #checks: StoreChecks;
  readonly #history: (readonly RowChange[])[] = [];
  /** What a box finds in place of the true rows; undefined until the first damage. */
  #damaged: Map<Table, SortedMap<FoundRow>> | undefined;
  #isBoxReading = () => true;

  constructor(name: string, checks: StoreChecks = {}) {
    this.name = name;
    this.#rows = new MapStore(name);
    this.#checks = checks;
  }

  /**
   * Whether any row was ever damaged. An overwrite does not reset this, since the replica may have
   * skipped records meanwhile.
   */
  get wasDamaged(): boolean {
    return this.#damaged !== undefined;
  }

  get(table: Table, key: string): string | undefined {
    const found = this.#damaged?.get(table)?.get(key);
    if (found === undefined || !this.#isBoxReading()) return this.#rows.get(table, key);
    return checkedValue(this.name, found, checksumOf);
  }

  keys(table: Table, from: string, limit: number, range?: ScanBound): string[] {
    const damaged = this.#damaged?.get(table);
    if (damaged === undefined || !this.#isBoxReading()) {
      return this.#rows.keys(table, from, limit, range);
    }
    const sources = [this.#rows.keys.bind(this.#rows, table), damaged.keys.bind(damaged)];
    const scan = (field: "value" | "expected") =>
      mergeKeys(sources, { from, limit, range }, (key) => damaged.get(key)?.[field] !== null);
    return checkedKeys(this.name, table, { keys: scan("value"), expected: scan("expected") });
  }

  rows(table: Table, from: string, most: BatchSize): StoredRow[] {
    return rowsOneByOne(this, table, from, most);
  }

  readIndex<T>(read: (index: StoreIndex) => T, collection?: string): T {
    return this.#rows.readIndex(read, collection);
  }

  commit(changes: readonly RowChange[]): void {
    this.#rows.commit(changes);
    if (this.#history.push(changes) > historyMax) this.#history.shift();
    if (this.#damaged === undefined) return;
    for (const [table, key] of changes) this.#damaged.get(table)?.delete(key);
  }

  /**
   * The keys of the intact rows that can be damaged in this way. A deleted row can be reverted too.
   */
  targets(how: RowDamage["how"], table: Table): string[] {
    const keys = how === "revert" ? this.#earlier(table).keys() : keysIn(this.#rows, table);
    return [...keys].filter((key) => this.#damaged?.get(table)?.get(key) === undefined);
  }

  /**
   * Damages one of the {@linkcode targets}, until it is written again.
   *
   * @param isBoxReading False while a checker reads.
   */
  damage(damage: RowDamage, isBoxReading: () => boolean): void {
    const { how, table, key, isOfChecksum } = damage;
    const rowOf = (value: string | null = null) => (
      { value, checksum: value === null ? null : checksumOf(key, value) }
    );
    const sound = rowOf(this.#rows.get(table, key));
    const wrong = how === "garble"
      ? rowOf(`?${sound.value}`)
      : rowOf(how === "lose" ? null : this.#earlier(table).get(key));
    const row = isOfChecksum ? sound : how === "garble" ? { ...sound, value: wrong.value } : wrong;
    const listed = this.#checks.isCompared?.(damage) === false ? row : isOfChecksum ? wrong : sound;
    this.#isBoxReading = isBoxReading;
    (this.#damaged ??= new Map()).getOrInsertComputed(table, () => new SortedMap())
      .set(key, { table, key, ...row, expected: listed.checksum });
  }

  /** The previous values of the rows that have changed lately. */
  #earlier(table: Table): Map<string, string> {
    const earlier = new Map<string, string>();
    for (const [changed, key, value] of this.#history.flat()) {
      if (changed !== table || value === null) continue;
      if (value !== this.#rows.get(table, key)) earlier.set(key, value);
    }
    return earlier;
  }
}
