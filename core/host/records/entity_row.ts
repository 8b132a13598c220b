// The format of one entity as a row of a store: `{"version":2,"state":{...}}`. `version` is the
// version of the agent definition that wrote the state.
//
// If an entity's state cannot be encoded or upgraded, its row keeps the last stored state, and
// lists the later records in `records`. So nothing is lost, and the other entities can still be
// flushed.

import { pureCall, withinLimit } from "../../contract/time_limit.ts";
import { finish } from "../../data/capture.ts";
import { type Data, dataDepthMax, encodePart, isPlainObject, readData } from "../../data/data.ts";
import { digestOf, digestOfJsonEntry } from "../../data/digest.ts";
import { readJson } from "../../data/json.ts";
import { fieldsOf } from "../../data/record.ts";
import { Sharing } from "../../data/sharing.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { Entities, EntityRecord } from "../../definitions/entities.ts";
import { assert, messageOf } from "../../error.ts";
import { findNaN, nanError, readRecord, requireUpgradable } from "./stored_state.ts";
import { isAttrsRecord, readAttrsRecord } from "./recorded_attrs.ts";

/** The definition and the attrs with which an agent's entities are loaded and changed. */
export interface EntityCode {
  readonly definition: AgentDefinition;
  /** The validated attrs. During a replay, these are the recorded ones, not the grid's. */
  readonly attrs: unknown;
  /** The grid's current attrs, before schema validation. They fill gaps in recorded attrs. */
  readonly given: unknown;
}

export interface EntityRow {
  readonly version: number;
  /**
   * The digest of the entity, by which replicas compare their data. Set only in a replica's store:
   * see ../rows/digests.ts.
   */
  readonly digest?: number;
  /** The entity's durable state; missing if the row has only unapplied `records`. */
  readonly state?: unknown;
  readonly records?: readonly string[];
  /** Set if all replicas have lost the entity: see {@linkcode formatLostEntity}. */
  readonly lost?: true;
}

const versionStart = '{"version":';

export const lostField = '"lost":true';

/**
 * The placeholder row of an entity that was damaged on this replica, so that later records could
 * not be applied. Reading this row counts as damage to the store.
 */
export const missedRow = `{${lostField}}`;

/**
 * The placeholder row of an entity that all replicas have lost. The store counts as healthy, and
 * only requests for this entity fail.
 */
export const formatLostEntity = (version: number): string => formatRow({ version, lost: true });

export const isLostEntity = (text: string | null | undefined): boolean =>
  /^\{"version":\d+,"lost":true/.test(text ?? "");

/**
 * Encodes a row as text.
 *
 * @throws {TypeError} if the state is not plain data.
 */
export function formatRow(row: EntityRow): string {
  // Most states are plain JSON, which `JSON.stringify` encodes without making a copy first.
  const text = isJsonTree(row, new Set(), 0)
    ? JSON.stringify(row)
    : encodePart(row, 0, new Sharing());
  // `versionOfRow` and `digestOfRow` read the text without parsing it. `missedRow` has no version.
  assert(text.startsWith(versionStart) || row.lost === true, "a row begins with its version");
  return text;
}

/**
 * Encodes an entity's row for a replica, with its digest. For a plain JSON state, one traversal
 * both checks and digests it.
 */
export function formatReplicaRow(key: string, version: number, state: unknown): string {
  const digest = digestOfJsonEntry(key, state);
  if (digest !== undefined) return JSON.stringify({ version, digest, state });
  return formatRow({ version, digest: digestOf(new Map([[key, state]])), state });
}

/**
 * Whether a value is plain JSON without shared objects, so that `JSON.stringify` gives the same
 * text as `encodeData`.
 */
function isJsonTree(value: unknown, seen: Set<object>, depth: number): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value !== "object") return Number.isFinite(value);
  const { size } = seen;
  if (seen.add(value).size === size || depth >= dataDepthMax) return false;
  if (Array.isArray(value)) {
    for (const part of value) if (!isJsonTree(part, seen, depth + 1)) return false;
    return true;
  }
  if (!isPlainObject(value)) return false;
  for (const key in value) {
    if (key.startsWith("$")) return false;
    const part = value[key];
    if (typeof part !== "string" && !isJsonTree(part, seen, depth + 1)) return false;
  }
  return true;
}

export function parseRow(text: string): EntityRow {
  return readData(text) as EntityRow;
}

const plainStart = /^\{"version":(\d+),(?:"digest":\d+,)?"state":\{/;

/**
 * The JSON of the state in a row of this version. Undefined if the row has records, or if the state
 * is no object, or has a value that JSON lacks or a field of Ovid's own.
 */
export function plainStateIn(text: string, version: number): string | undefined {
  const start = plainStart.exec(text);
  if (start === null || Number(start[1]) !== version || !text.endsWith("}}")) return undefined;
  return /\{"\$|"ovid\./.test(text) ? undefined : text.slice(start[0].length - 1, -1);
}

export const versionOfRow = (text: string): number =>
  Number.parseInt(text.slice(versionStart.length, versionStart.length + 16));

/** The version of the code that has written an owned row; Infinity for any other owned key. */
export const versionOfOwned = (text: string | null): number =>
  text?.startsWith(versionStart) ? versionOfRow(text) : Infinity;

/** Reads the digest from a row's text; 0 if the row is missing or has no digest. */
export const digestOfRow = (text: string | null | undefined): number =>
  Number(/^\{"version":\d+,"digest":(\d+)/.exec(text ?? "")?.[1] ?? 0);

/**
 * A cheap substitute for the Map of all entities. It can ignore keys, since `apply` touches only
 * the entity that its record names.
 */
class OneEntity {
  state: unknown;

  get(): unknown {
    return this.state;
  }

  set(_key: string, state: unknown): void {
    this.state = state;
  }

  delete(): void {
    this.state = undefined;
  }
}

/**
 * Applies a record to an entity's state, and returns the new state, which may lack its schema's
 * defaults. Undefined stands for an entity that does not exist.
 */
export function applyToEntity(
  { definition, attrs }: Omit<EntityCode, "given">,
  state: unknown,
  record: EntityRecord,
): unknown {
  const one = new OneEntity();
  one.state = state;
  definition.apply?.(one, record, attrs);
  return one.state;
}

/** Fills in the schema's defaults, to give the state that handlers and `index` see. */
export const withDefaults = (definition: AgentDefinition, state: unknown): unknown =>
  definition.derived?.updates?.complete(state) ?? state;

/** The record that deletes an entity. */
export const deletionOf = (key: string): string => JSON.stringify([key]);

/**
 * Adds the `later` records to an entity's row without applying them. Returns null if the entity has
 * no row then, as when the last record deletes it.
 */
export function withRecords(
  key: string,
  text: string | undefined,
  later: readonly string[],
  version: number,
): string | null {
  const deleted = later.lastIndexOf(deletionOf(key));
  if (later.length === 0) return text ?? null;
  if (deleted === later.length - 1) return null;
  const { digest: _, ...row }: EntityRow = text === undefined || deleted >= 0
    ? { version }
    : parseRow(text);
  return formatRow({ ...row, records: [...row.records ?? [], ...later.slice(deleted + 1)] });
}

/**
 * Loads an entity: decodes its row, upgrades the state to the current version, and applies the
 * `later` records. Returns undefined if the entity does not exist.
 *
 * @throws {Error} if the agent's code cannot upgrade the state, or rejects a record.
 */
export function loadEntity(
  code: EntityCode,
  key: string,
  text: string | undefined,
  later: readonly string[] = [],
): unknown {
  const { definition } = code;
  const isOld = text !== undefined && versionOfRow(text) !== definition.version;
  const call = pureCall(isOld ? "upgrade" : "apply", key);
  return withinLimit(definition, call, () => decodeEntity(code, key, text, later));
}

function decodeEntity(
  code: EntityCode,
  key: string,
  text: string | undefined,
  later: readonly string[],
): unknown {
  const { definition } = code;
  let { attrs } = code;
  const deleted = later.length === 0 ? -1 : later.lastIndexOf(deletionOf(key));
  const row = text === undefined || deleted >= 0 ? undefined : parseRow(text);
  if (row?.lost) throw new Error("The entity was damaged on all replicas, and is lost");
  const isCurrent = row?.version === definition.version && row.records === undefined;
  const updates = definition.derived?.updates;
  if (isCurrent && later.length === 0) return updates?.finish(row.state, key) ?? row.state;
  const one: Entities = new Map();
  if (row !== undefined && "state" in row) one.set(key, upgradeEntity(code, key, row, text ?? ""));
  for (const record of [...row?.records ?? [], ...later.slice(deleted + 1)]) {
    if (isAttrsRecord(record)) attrs = readAttrsRecord(definition, record, code.given, code.attrs);
    else definition.apply?.(one, readRecord(definition, readJson(record)), attrs);
  }
  return updates?.finish(one.get(key), key) ?? one.get(key);
}

function upgradeEntity(
  { definition, attrs }: EntityCode,
  key: string,
  row: EntityRow,
  text: string,
): unknown {
  const { version, state } = row;
  if (version === definition.version) return state;
  requireUpgradable(definition, version);
  // A schema finds its omitted fields itself, after the last record.
  const names = definition.derived?.updates === undefined ? Object.keys(fieldsOf(state)) : [];
  try {
    const upgraded = (definition.upgrade?.(new Map([[key, state as Data]]), version) as Entities)
      .get(key);
    if (upgraded === undefined) throw new Error(`upgrade() from version ${version} gave nothing`);
    const omitted = names.find((name) =>
      !Object.hasOwn(fieldsOf(upgraded), name) &&
      fieldsOf(definition.derived?.entity?.durable(attrs))[name] !== undefined
    );
    if (omitted !== undefined) {
      throw new Error(`upgrade() omits durable.${omitted}. Return it too, as with ...old`);
    }
    const field = finish(findNaN(upgraded));
    if (field === undefined) return upgraded;
    // NaN is an error only if `upgrade` introduced it. Parse the row again to check, since
    // `upgrade` may have mutated the old state.
    const before = [parseRow(text).state, definition.derived?.entity?.durable(attrs)];
    if (finish(findNaN(before)) !== undefined) return upgraded;
    throw nanError(field, `upgrade() from version ${version}`);
  } catch (error) {
    const what = `Cannot upgrade entity ${JSON.stringify(key)}`;
    throw new Error(`${what}: ${messageOf(error)}`, { cause: error });
  }
}
