// `ovid check --data` for an agent with `keyedBy`, or a replica of one: it tries each entity, in
// one pass and in bounded memory, and writes nothing.

import { type FieldPass, readOnlyStorage } from "../../agents/field_check.ts";
import { finish } from "../../core/data/capture.ts";
import { describeOwner } from "../../core/grid/parts.ts";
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
import { compareEntity } from "../../core/host/store/index_sweep.ts";
import type { KeyedData } from "../../core/host/store/keyed_data.ts";
import { MapStore } from "../../core/host/store/map_store.ts";
import { listLost, lossesIn } from "../../core/host/store/lost_rows.ts";
import { readMeta } from "../../core/host/store/meta.ts";
import { findNaN, nanError } from "../../core/host/records/stored_state.ts";
import {
  batchesIn,
  rowKeyOf,
  type Store,
  storeError,
  tables,
  textOfRowKey,
  unlessDamaged,
} from "../../core/store.ts";
import type { Tell } from "../../admin/progress.ts";
import { readingAhead } from "../../admin/offline/read_ahead.ts";
import { viewStore } from "../../box/store/folder.ts";
import type { AnswerCheck } from "./check_answers.ts";
import type { EntityCheck } from "./check_entities.ts";
import type { StoredData, StoredStates } from "../../agents/stored_states.ts";
import { isLocked } from "../../box/journal/data_lock.ts";
import { describeRow } from "../../core/host/records/owned_rows.ts";
import { needsStep } from "../../core/contract/needs_step.ts";
import { isEqual } from "../../core/data/equal.ts";
import { versionOfRow } from "../../core/host/records/entity_row.ts";
import { checkIndexable } from "../../core/host/index/row_check.ts";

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
  const refuse = (): never => {
    assert(false, "a check writes to no store");
  };
  const views = new Map<string, Store>();
  const viewOf = (name: string) =>
    views.getOrInsertComputed(name, () => {
      const view = open.adopt(viewStore(journal, name), (view) => view.close());
      view.verify();
      return {
        ...readingAhead(view),
        name,
        commit: refuse,
        readIndex: (read, collection) => view.readIndex(read, collection),
      };
    });
  const storage = readOnlyStorage({ open: viewOf, view: refuse });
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
 * not expect the change. Call it after {@linkcode checkRows}, which compares them.
 */
export function indexWarningOf({ stores: [data] }: AgentInstance): string | undefined {
  if (!data?.index.hasUnforeseen) return undefined;
  const unforeseen = data.index.takeUnforeseen();
  const fields = unforeseen.filter((field) => field !== searchField);
  const changes = [
    fields.length > 0 && `index() gives stored entities other values for ${fields.join(", ")}`,
    unforeseen.includes(searchField) && "search() gives stored entities other texts",
  ].filter(Boolean);
  return `${changes.join(", and ")}, ` +
    "so lists may use the old ones for a while after the deploy. " +
    "Raise version, so that lists wait for the new ones";
}

/** What is done with each entity. */
export interface RowChecks {
  readonly entities: EntityCheck;
  readonly answers: AnswerCheck;
  readonly fields?: FieldPass | undefined;
  readonly tell: Tell;
}

/** @throws {Error} if the code cannot read or index an entity, or the store is damaged. */
export function checkRows(instance: AgentInstance, states: StoredStates, checks: RowChecks): void {
  const { stores: [data], replicaStore, entry } = instance;
  const { tell } = checks;
  // Report the damage here, since a replica starts despite it, to copy another replica's store.
  if (replicaStore !== undefined && data?.damage !== undefined) throw new Error(data.damage);
  const tried = tryEntities(instance, states, checks);
  // Only unique values that exceed their memory limit need further passes.
  const passes = [tried];
  checks.entities.addDuplicates(() =>
    passes.pop() ?? readAgain(describeOwner(entry.id), states, tell)
  );
  finish(tried);
  if (data === undefined) return;
  tryOwnedRows(data, states, describeOwner(entry.id), tell);
  // Loading the replica has not checked the entities that exist only in its log.
  replicaStore?.requireFit();
  const field = replicaStore && finish(findNaN(data.entities.changedStates));
  if (field !== undefined) throw nanError(field, "its log");
  for (const table of tables.filter((table) => table !== "entity")) {
    let count = 0;
    for (const rows of batchesIn(data.rows, table)) {
      // Reading a lost row throws its error.
      for (const [key, value] of rows) if (value === null) data.rows.get(table, key);
      count += rows.length;
      tell(() => `checked ${count} rows of the table ${table} of ${describeOwner(entry.id)}`);
    }
  }
}

/** Gives each entity to the checks, and yields it. Throws after the last one if any has failed. */
function* tryEntities(
  { stores: [data], entry }: AgentInstance,
  states: StoredStates,
  { entities, answers, fields, tell }: RowChecks,
): Generator<[key: string, state: unknown], void> {
  const lost = data === undefined ? [] : lossesIn(data.rows);
  const lostKeys = new Set(
    lost.flatMap(([table, key]) => table === "entity" ? textOfRowKey(key) : []),
  );
  const indexed = data?.index.from !== undefined && data.index.findSkipped(1).length === 0
    ? data
    : undefined;
  // The check of fields gets each state before `index` or `verify` can change it.
  const load = (key: string | null) => {
    let recorded: unknown;
    try {
      const state = states.get(key);
      const json = states.jsonOf?.(key, state);
      if (json !== undefined && key !== null && isInFile(data, key)) recorded = state;
      return { state, json };
    } finally {
      if (key !== null) fields?.add(key, recorded);
    }
  };
  let count = 0;
  let failures = 0;
  let first = "";
  for (const key of states.keys()) {
    count++;
    if (key !== null && lostKeys.has(key)) {
      fields?.add(key);
      continue;
    }
    tell(() => `tried ${count} of ${states.size} entities of ${describeOwner(entry.id)}`);
    try {
      const { state, json } = load(key);
      // A kept `ctx.request` is a string with quotes, so its JSON has backslashes.
      if (json === undefined || json.includes("\\")) answers.addState(key, state);
      if (key === null) continue;
      if (indexed?.entities.isUnwritten(key) === false) {
        // A damaged row of the index is no fault of its entity, and the scan of its table reports it.
        unlessDamaged(() => compareEntity(indexed, rowKeyOf(key), state));
      }
      entities.add(key, state);
      yield [key, state];
    } catch (error) {
      if (failures++ === 0) first = messageOf(error);
    }
  }
  const faults = [
    failures > 0 &&
    `Cannot read ${failures} of ${count} entities of agent ${
      describeOwner(entry.id)
    }. The first: ${first}`,
    lost.length > 0 && `Agent ${describeOwner(entry.id)} has lost ${listLost(lost)}`,
  ].filter(Boolean);
  if (faults.length > 0) throw new Error(faults.join(". "));
  if (data !== undefined && count !== states.size) {
    throw storeError(data.store.name, `it has ${count} entities, expected ${states.size}`);
  }
}

/** @throws {Error} after the last row, if the code cannot read some. */
function tryOwnedRows(data: KeyedData, states: StoredStates, agent: string, tell: Tell): void {
  const codecs = data.entities.code.definition.derived?.rowCodecs;
  let count = 0;
  let failures = 0;
  let first = "";
  for (const row of states.rows?.() ?? []) {
    count++;
    tell(() => `tried ${count} rows of ${agent}`);
    try {
      const text = row.text();
      const codec = codecs?.get(row.collection);
      const decoded = codec?.decode(text);
      const written = { key: row.owner, id: row.id, text, before: text };
      checkIndexable(data.entities.code.definition, row.collection, written);
      const mayDiffer = codec && data.group && needsStep(codec.code, versionOfRow(text));
      if (mayDiffer && !isEqual(decoded, codec.decode(text))) {
        throw new Error(
          "two calls of upgrade() gave different rows, so its replicas would differ. " +
            "Use only the old row: no clock, random number or counter",
        );
      }
    } catch (error) {
      if (failures++ === 0) first = `${describeRow(row)}: ${messageOf(error)}`;
    }
  }
  if (failures === 0) return;
  throw new Error(
    `Cannot read ${failures} of ${count} rows of agent ${agent}. The first is ${first}`,
  );
}

/** False for a row that the present code has written while it loaded the journal. */
function isInFile(data: KeyedData | undefined, key: string): boolean {
  if (data === undefined || data.store instanceof MapStore) return false;
  return !data.rows.isChanged("entity", rowKeyOf(key));
}

function* readAgain(
  agent: string,
  states: StoredStates,
  tell: Tell,
): Generator<[key: string, state: unknown], void> {
  let count = 0;
  for (const key of states.keys()) {
    count++;
    tell(() => `compared the unique fields of ${count} of ${states.size} entities of ${agent}`);
    if (key !== null) yield [key, states.get(key)];
  }
}
