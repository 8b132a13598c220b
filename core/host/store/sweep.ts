// What a store does in the background: it builds its index, upgrades the entities that older code has written, and deletes
// forgotten idempotency keys. None of that is a record, since none changes what the agent's handlers find.

import type { Json } from "../../data/data.ts";
import { messageOf } from "../../error.ts";
import { isStoreError, keyAfter, sortable, textOfRowKey, unlessDamaged } from "../../store.ts";
import {
  describeRename,
  renameEvent,
  renameSampleSize,
} from "../../schema/updates/upgrade_errors.ts";
import {
  digestOfRow,
  formatRow,
  loadEntity,
  parseRow,
  versionOfRow,
} from "../records/entity_row.ts";
import { hasOwnUpgrade, upgradedEvents } from "../records/upgrade_end.ts";
import { recheckEntities, sweepIndex } from "./index_sweep.ts";
import type { KeyedData } from "./keyed_data.ts";
import { sweptAtOnce } from "./rules.ts";

/** How many entities that cannot be upgraded are named in the log. */
const namedMax = 10;

/** The time between two steps, which take a few milliseconds each: at least, and while the agent is busy. */
const sweepMs = { least: 15, busy: 100 };

/** The agent is busy if it has appended so many records between two steps. */
const busyRecords = 100;

/** After how many steps a snapshot that has failed is tried again. */
const namingSteps = 300;

/** Whether a row has records that are not applied. They may be older than its version says. */
const hasRecords = (row: string): boolean =>
  row.includes('"records":[') && parseRow(row).records !== undefined;

export class Sweep {
  readonly #data: KeyedData;
  /** The first key of an entity, and of a forgotten idempotency key, that has not been looked at. */
  #entity: string | undefined;
  #answer = "";
  /** The generations of idempotency keys below this one have no rows. */
  #keptFrom = 0;
  #failures = 0;
  #hasNotedRename = false;
  /** The flush with the last upgraded entity. Code without `upgrade` can start only once the store has that. */
  #lastFlush: number | undefined;
  /** How many entities the upgrade has visited. */
  #count: number;
  /** How many steps have found no snapshot under way, though the store needs one. */
  #unnamedSteps = 0;
  /** The rest of a {@linkcode recheck}. */
  #rechecks: Iterator<void> | undefined;

  /** The position of the data at the last step. */
  #sweptAt = Infinity;

  /** @param upgrades Whether entities may be upgraded yet. */
  constructor(data: KeyedData, upgrades = true) {
    this.#data = data;
    data.sweep = this;
    this.recheck();
    const { oldest, newest, sweptTo, swept = 0 } = data.versions;
    this.#count = sweptTo === "" ? 0 : swept;
    this.#entity = upgrades && oldest < newest ? sweptTo : undefined;
    // A replica learns this from its group's log instead.
    if (
      oldest < newest && data.group === undefined && hasOwnUpgrade(data.entities.code.definition)
    ) {
      data.markConverting(newest);
    }
  }

  /** Begins {@linkcode recheckEntities}, since other code may have run the agent until now. */
  recheck(): void {
    const { index, entities } = this.#data;
    if (index.isUsed && entities.size > 0) this.#rechecks = recheckEntities(this.#data);
  }

  get isUpgrading(): boolean {
    return this.#entity !== undefined || this.#lastFlush !== undefined;
  }

  get status(): Readonly<Record<string, number>> {
    const { damage, index, entities } = this.#data;
    // A damaged store has a field of its own in the status.
    const keys = damage === undefined ? unlessDamaged(() => index.firstUnindexed) : [];
    // A step that changes an unindexed entity must repair or delete it.
    const unindexed = keys?.filter((rowKey) => !entities.hasRecords(textOfRowKey(rowKey))).length;
    return unindexed ? { ...this.#upgradeStatus, unindexed } : this.#upgradeStatus;
  }

  /** Until an upgrade has ended: how many entities are converted, how many remain, and how many of those have failed. */
  get #upgradeStatus(): Readonly<Record<string, number>> {
    const { versions: { oldest, newest }, entities: { size } } = this.#data;
    if (oldest === newest && !this.isUpgrading) return {};
    const outdated = this.#failures;
    const hasTriedAll = this.#entity === undefined && (outdated > 0 || oldest === newest);
    const untried = hasTriedAll ? 0 : Math.max(0, size - this.#count);
    return {
      upgraded: this.#count - outdated,
      toUpgrade: untried + outdated,
      ...outdated > 0 && { outdated },
    };
  }

  get hasMore(): boolean {
    return this.#hasOlder || this.#isComparing || this.#needsNaming || this.#rechecks !== undefined;
  }

  /** The store must outlast a restart from the beginning of an upgrade, since only it says that one is under way. */
  get #needsNaming(): boolean {
    const data = this.#data;
    const { oldest, newest } = data.versions;
    return (oldest < newest || this.isUpgrading) && data.snapshot.naming === "none" &&
      !data.isBlank;
  }

  get #isComparing(): boolean {
    return this.#data.index.from !== undefined && !this.#data.entities.isOutdated;
  }

  get #hasOlder(): boolean {
    return this.isUpgrading || this.#keptFrom < this.#data.ledger.generations.keys - 1;
  }

  /** Sweeps one batch, unless a flush is due. Returns the milliseconds until the next call. */
  advance(note: (event: string, detail: Json) => void): number {
    const { load, position, index } = this.#data;
    if (this.#needsNaming && this.#unnamedSteps++ % namingSteps === 0) {
      this.#data.snapshot.requestNaming();
    }
    if (load < 1) this.#step(note);
    const isBusy = position >= this.#sweptAt + busyRecords;
    this.#sweptAt = position;
    // Lists wait for an index that is being built. Nothing waits for one that is only compared.
    return index.isBuilding || (this.#hasOlder && !isBusy) ? sweepMs.least : sweepMs.busy;
  }

  #step(note: (event: string, detail: Json) => void): void {
    this.#recheckBatch();
    const isBuilding = this.#isComparing && this.#data.index.isBuilding;
    if (isBuilding || !this.#hasOlder) return sweepIndex(this.#data);
    if (this.#entity !== undefined) return this.#upgrade(this.#entity, note);
    if (this.#lastFlush === undefined) return this.#deleteKeys();
    if (this.#data.flushed < this.#lastFlush) return;
    if (this.#data.snapshot.naming !== "done" && !this.#data.isBlank) return;
    this.#lastFlush = undefined;
    note(upgradedEvents.entities, { version: this.#data.versions.oldest });
  }

  #recheckBatch(): void {
    const { entities } = this.#data;
    const end = entities.readLength + sweptAtOnce.length;
    for (
      let count = 0;
      this.#rechecks && count < sweptAtOnce.rows && entities.readLength < end;
      count++
    ) {
      if (this.#rechecks.next().done) this.#rechecks = undefined;
    }
  }

  #deleteKeys(): void {
    const { rows, ledger } = this.#data;
    const kept = ledger.generations.keys - 1;
    const keys = rows.keys("answer", this.#answer, sweptAtOnce.rows).filter((key) =>
      key < sortable(kept)
    );
    for (const key of keys) rows.set("answer", this.#answer = key, null);
    if (keys.length < sweptAtOnce.rows) this.#keptFrom = kept;
  }

  /** A row of the present version counts too, since a replay of older records may have written it. */
  #noteRename(key: string, row: string, note: (event: string, detail: Json) => void): void {
    const { code } = this.#data.entities;
    if (this.#hasNotedRename || this.#count >= renameSampleSize || hasOwnUpgrade(code.definition)) {
      return;
    }
    const rename = describeRename(code.definition, loadEntity(code, key, row));
    if (rename === undefined) return;
    this.#hasNotedRename = true;
    note(renameEvent, rename);
  }

  #upgrade(from: string, note: (event: string, detail: Json) => void): void {
    const { entities } = this.#data;
    const { version, "~updates": updates } = entities.code.definition;
    const keys = entities.keys(from, sweptAtOnce.rows);
    let length = 0;
    for (const rowKey of keys) {
      const key = textOfRowKey(rowKey);
      try {
        const row = entities.rowOf(key) ?? "";
        length += row.length;
        this.#noteRename(key, row, note);
        if (versionOfRow(row) < version || hasRecords(row)) {
          const digest = digestOfRow(row);
          const loaded = loadEntity(entities.code, key, row);
          const state = updates?.recorded(loaded) ?? loaded;
          entities.put(key, formatRow({ version, ...digest > 0 && { digest }, state }), true);
        }
      } catch (error) {
        if (isStoreError(error)) this.#data.damaged(error);
        if (this.#failures++ < namedMax) note("entity.outdated", { key, why: messageOf(error) });
      }
      this.#count++;
      this.#entity = keyAfter(rowKey);
      // The next start retries from the first entity that has failed.
      if (this.#failures === 0) this.#data.advanceUpgrade(this.#entity, this.#count);
      if (length >= sweptAtOnce.length) return;
    }
    if (keys.length === sweptAtOnce.rows) return;
    this.#entity = undefined;
    if (this.#failures > 0) return;
    this.#data.finishUpgrade(version);
    this.#lastFlush = this.#data.begun + 1;
  }
}
