// `ovid check --data` for an agent with `keyedBy`, or a replica of one: it tries each entity, in
// bounded memory, and writes nothing.

import { readOnlyStorage } from "../../agents/field_check.ts";
import { finish } from "../../core/data/capture.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { assert, messageOf } from "../../core/error.ts";
import { searchField } from "../../core/contract/search_text.ts";
import {
  checkpointOf,
  countRecords,
  piecesNaming,
  recordsOf,
  streamedImage,
} from "../../core/host/records/image.ts";
import { countForStore } from "../../core/host/store/open.ts";
import type { AgentInstance } from "../../core/host/handlers/instance.ts";
import { entityKeysIn } from "../../core/host/store/entity_cache.ts";
import { compareEntity } from "../../core/host/store/index_sweep.ts";
import { listLost, lossesIn } from "../../core/host/store/lost_rows.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import { findNaN, nanError } from "../../core/host/records/stored_state.ts";
import { keysIn, rowKeyOf, storeError, tables, textOfRowKey } from "../../core/store.ts";
import type { Tell } from "../../admin/progress.ts";
import type { SqliteReader } from "../../box/store/sqlite.ts";
import { viewStore } from "../../box/store/folder.ts";
import type { AnswerCheck } from "./check_answers.ts";
import type { EntityCheck } from "./check_entities.ts";
import type { StoredData, StoredStates } from "../../agents/stored_states.ts";
import { isLocked } from "../../box/journal/data_lock.ts";

/**
 * The storage with which an agent can read its data in `journal`.
 *
 * @returns The storage, and the image to build the agent from. If the box is running, its store may
 * be ahead of the journal that was read.
 */
export function dataToCheck(
  journal: string,
  image: DurableImage,
  { replica }: AgentDefinition,
  open: DisposableStack,
): StoredData {
  const checkpoint = checkpointOf(image);
  const views = new Map<string, SqliteReader>();
  const viewOf = (name: string) =>
    views.getOrInsertComputed(name, () => {
      const view = open.adopt(viewStore(journal, name), (view) => view.close());
      view.verify();
      return view;
    });
  const refuse = (): never => {
    assert(false, "a check writes to no store");
  };
  const storage = readOnlyStorage({
    open: (name) => Object.assign(viewOf(name), { name, commit: refuse }),
    view: refuse,
  });
  // A replica needs no adjusted image: it chooses among its stores, and skips the records that they
  // already have.
  if (checkpoint === undefined || replica !== undefined) return { storage, image };
  const view = viewOf(checkpoint.name);
  if (!isLocked(journal)) return { storage, image };
  const { name, position } = readMeta(view, checkpoint.name);
  // If the box has written to the store since the journal was read, start the image at the store's
  // position.
  const first = position - countForStore(image);
  if (first <= checkpoint.position) return { storage, image };
  const pieces = () => piecesNaming(image, name, first);
  const stream = { count: countRecords(image), pieces, records: () => recordsOf(image) };
  return { storage, image: streamedImage(image.snapshot?.version, stream) };
}

/**
 * A warning if `index` or `search` now returns other values for stored entities, and a start would
 * not expect the change.
 */
export function checkIndex(
  { stores: [data], entry }: AgentInstance,
  tell: Tell,
): string | undefined {
  if (data?.index.from === undefined || data.index.findSkipped(1).length > 0) return undefined;
  const { entities, index } = data;
  let count = 0;
  for (const key of entityKeysIn(entities)) {
    if (!entities.isUnwritten(key)) compareEntity(data, rowKeyOf(key));
    count++;
    tell(() => `compared the index with ${count} of ${entities.size} entities of ${entry.id}`);
  }
  if (!index.hasUnforeseen) return undefined;
  const unforeseen = index.takeUnforeseen();
  const fields = unforeseen.filter((field) => field !== searchField);
  const changes = [
    fields.length > 0 && `index() gives stored entities other values for ${fields.join(", ")}`,
    unforeseen.includes(searchField) && "search() gives stored entities other texts",
  ].filter(Boolean);
  return `${changes.join(", and ")}, ` +
    "so lists may use the old ones for a while after the deploy. " +
    "Raise version, so that lists wait for the new ones";
}

/** @throws {Error} if the code cannot read or index an entity, or the store is damaged. */
export function checkRows(
  { stores: [data], replicaStore, entry }: AgentInstance,
  entities: StoredStates,
  check: EntityCheck,
  tell: Tell,
  answers?: AnswerCheck,
): void {
  // Report the damage here, since a replica starts despite it, to copy another replica's store.
  if (replicaStore !== undefined && data?.damage !== undefined) throw new Error(data.damage);
  const lost = data === undefined ? [] : lossesIn(data.rows);
  const lostKeys = new Set(
    lost.flatMap(([table, key]) => table === "entity" ? textOfRowKey(key) : []),
  );
  let count = 0;
  let failures = 0;
  let first = "";
  for (const key of entities.keys()) {
    count++;
    if (key !== null && lostKeys.has(key)) continue;
    tell(() => `tried ${count} of ${entities.size} entities of ${entry.id}`);
    try {
      const state = entities.get(key);
      answers?.addState(key, state);
      if (key !== null) check.add(key, state);
    } catch (error) {
      if (failures++ === 0) first = messageOf(error);
    }
  }
  const faults = [
    failures > 0 &&
    `Cannot read ${failures} of ${count} entities of agent ${entry.id}. The first: ${first}`,
    lost.length > 0 && `Agent ${entry.id} has lost ${listLost(lost)}`,
  ].filter(Boolean);
  if (faults.length > 0) throw new Error(faults.join(". "));
  check.addDuplicates(function* () {
    let compared = 0;
    for (const key of entities.keys()) {
      compared++;
      tell(() => `compared the unique fields of ${compared} of ${count} entities of ${entry.id}`);
      if (key !== null) yield [key, entities.get(key)];
    }
  });
  if (data === undefined) return;
  const { rows, store } = data;
  // Loading the replica has not checked the entities that exist only in its log.
  replicaStore?.requireFit();
  const field = replicaStore && finish(findNaN(data.entities.changedStates));
  if (field !== undefined) throw nanError(field, "its log");
  if (count !== entities.size) {
    throw storeError(store.name, `it has ${count} entities, expected ${entities.size}`);
  }
  for (const table of tables.filter((table) => table !== "entity")) {
    for (const key of keysIn(rows, table)) {
      rows.get(table, key);
      tell(() => `checking the table ${table} of ${entry.id}`);
    }
  }
}
