// Upgrades and validates stored data for an agent's current code. The code may have changed since
// the data were written, so data that do not fit it are rejected: running with missing fields would
// be worse than failing to start.

import { withinLimit } from "../../contract/time_limit.ts";
import { type Data, isFields, isPlainObject } from "../../data/data.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { messageOf, OvidError } from "../../error.ts";
import { quickCheck, validateJson } from "../../schema/quick_check.ts";
import { describeIssues } from "../../schema/schema.ts";
import { wayBack } from "../../schema/updates/upgrade_errors.ts";
import { ledgerOf, ownOf, storedOf } from "./ledger.ts";
import { isOwnedEntry } from "../../contract/owned_keys.ts";

/** How many values `findNaN` checks between two yields. */
const valuesAtOnce = 10_000;

/**
 * To save memory, `findNaN` does not remember an object with fewer values than this. Such an object
 * is searched again at each reference to it.
 */
const searchedAgainMax = 200;

/**
 * A wildcard version, for a stored state that holds nothing made by the agent's code, and so needs
 * no upgrade.
 */
export const anyVersion = 0;

/** Thrown for a record that its schema refuses. */
class RecordError extends TypeError {}

/**
 * Validates a record with its schema, which fills in the defaults of fields that an older version
 * did not write.
 *
 * @throws {TypeError} if the schema rejects the record.
 */
export function readRecord({ record: schema }: AgentDefinition, record: unknown): unknown {
  if (schema === undefined || quickCheck(schema)(record)) return record;
  const verdict = validateJson(schema, record);
  if (verdict.ok) return verdict.value;
  throw new RecordError(describeIssues(verdict.issues, "record"));
}

/**
 * Upgrades a snapshot's stored state from version `from` to the definition's version, and checks
 * its shape.
 *
 * @param attrs The agent's attrs, from which `durable` makes a fresh state to compare with.
 * @throws {Error} if the snapshot has another version and cannot be upgraded, or lacks a field.
 */
export function upgraded(
  definition: AgentDefinition,
  stored: Data,
  from: number,
  attrs: unknown,
): unknown {
  const ledger = ledgerOf(stored);
  if (ledger === undefined) return upgradedOwn(definition, stored, from, attrs);
  const own = definition.durable && upgradedOwn(definition, ownOf(stored) as Data, from, attrs);
  return storedOf(own, ledger);
}

function upgradedOwn(
  definition: AgentDefinition,
  durable: Data,
  from: number,
  attrs: unknown,
): unknown {
  const { version, upgrade, durable: make, derived: { entity } = {} } = definition;
  requireUpgradable(definition, from);
  // Allow ten times a handler's time limit, since upgrading a large state takes far longer.
  const call = { kind: "function", name: "upgrade", factor: 10 };
  const current = from === version
    ? durable
    : withinLimit(definition, call, () => upgrade?.(durable, from));
  const validateAgainst = (made: unknown, found: unknown) => {
    // With a schema, skip the shape check: the schema has defaults for missing fields, and may
    // allow other types than its defaults have.
    const hasSchema = definition.derived?.updates !== undefined && isFields(found) &&
      isFields(made);
    if (hasSchema) return undefined;
    const fresh = withoutFieldsOf(attrs, made);
    return validateShape(fresh, found) ??
      (from === version ? undefined : validateUpgradedFields(fresh, found));
  };
  // The same code has written all entities, so checking the first one is enough.
  const entries = entity !== undefined && current instanceof Map ? current.entries() : undefined;
  const [, first] = entries?.find(([key, value]) => !isOwnedEntry(key, value)) ?? [];
  const problem = validateAgainst(make?.(attrs), current) ??
    (first === undefined ? undefined : validateAgainst(entity?.durable(attrs), first));
  if (problem === undefined) return current;
  throw new Error(
    from === version
      ? `${problem}, as if another version had written it. Raise the version, and write upgrade()`
      : `${problem} after upgrade() from version ${from}`,
  );
}

/**
 * Removes the fields whose names occur in the attrs, such as one field for each configured account.
 * A state that was stored under earlier attrs may rightly lack them.
 */
function withoutFieldsOf(attrs: unknown, state: unknown): unknown {
  if (kindOf(state) !== "an object") return state;
  const names = new Set(Object.values(fieldsOf(attrs)).flatMap(namesIn));
  return Object.fromEntries(Object.entries(fieldsOf(state)).filter(([name]) => !names.has(name)));
}

function namesIn(value: unknown): string[] {
  if (kindOf(value) === simple) return [String(value)];
  if (Array.isArray(value)) return value.flatMap(namesIn);
  return Object.entries(fieldsOf(value)).flatMap(([name, part]) => [name, ...namesIn(part)]);
}

/**
 * Checks that the agent's code can read a state of version `from`.
 *
 * @throws {Error} unless the code has that version, or can upgrade from it.
 */
export function requireUpgradable({ version, upgrade }: AgentDefinition, from: number): void {
  if (from === version || (upgrade !== undefined && from < version)) return;
  const problem = `its durable state has version ${from}, expected ${version} or`;
  if (from > version) throw new Error(`${problem} older. ${wayBack(from)}`);
  throw new OvidError("agent.no_upgrade", `${problem} an upgrade()`);
}

/** The error for a journal record that cannot be replayed. `number` counts from 1. */
export function recordError(number: number, count: number, error: unknown): Error {
  const isRefused = error instanceof RecordError;
  const advice = isRefused ? '. The schema "record" must accept what older versions wrote' : "";
  const which = `record ${number} of ${count} in its journal`;
  return new Error(`${which} does not apply: ${messageOf(error)}${advice}`, { cause: error });
}

/**
 * The error for NaN in a field. NaN typically comes from arithmetic on a field that older data
 * lack.
 */
export function nanError(field: string, after: string): Error {
  return new Error(
    `its durable state has NaN in ${field} after ${after}. ` +
      "The code that sets that field must accept what older versions wrote",
  );
}

/**
 * Compares the shape of a stored state, `read`, with a fresh initial state, `made`. Returns the
 * first mismatch, or undefined if the shapes match.
 */
export function validateShape(made: unknown, read: unknown): string | undefined {
  if (kindOf(made) !== kindOf(read)) return `the state is ${kindOf(read)}`;
  if (kindOf(made) !== "an object") return undefined;
  for (const [name, value] of Object.entries(fieldsOf(made))) {
    if (value === undefined) continue;
    const field = `the state has ${JSON.stringify(name)}`;
    if (!Object.hasOwn(fieldsOf(read), name)) return `the state has no ${JSON.stringify(name)}`;
    const wanted = kindOf(value);
    const found = kindOf(fieldsOf(read)[name]);
    // A field may change to or from a primitive such as null, so only two different kinds of
    // objects are a mismatch.
    if (wanted !== found && wanted !== simple && found !== simple) {
      return `${field} as ${found}, expected ${wanted}`;
    }
  }
  return undefined;
}

/**
 * Names a field that upgrade() has left undefined, as when it reads a field that the old state does
 * not have.
 */
function validateUpgradedFields(made: unknown, read: unknown): string | undefined {
  if (kindOf(made) !== "an object") return undefined;
  const lost = Object.entries(fieldsOf(made))
    .find(([name, value]) => value !== undefined && fieldsOf(read)[name] === undefined);
  return lost && `the state has ${JSON.stringify(lost[0])} undefined`;
}

const simple = "a simple value";

function kindOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return simple;
  if (value instanceof Map) return "a Map";
  if (value instanceof Set) return "a Set";
  if (value instanceof Uint8Array) return "bytes";
  if (value instanceof Date) return "a Date";
  return Array.isArray(value) ? "an array" : "an object";
}

/** A state of up to this many values, as most entities are, is searched by recursion first. */
const quickValuesMax = 256;

/**
 * Subtracts the number of values in `value` from `left`. The result is negative if they are more,
 * or if one of them is NaN, a Map, a Set or bytes.
 */
function countUnlessNaN(value: unknown, left: number): number {
  if (--left < 0 || Number.isNaN(value)) return -1;
  if (typeof value !== "object" || value === null) return left;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length && left >= 0; at++) left = countUnlessNaN(value[at], left);
    return left;
  }
  if (!isPlainObject(value)) return -1;
  for (const key in value) if ((left = countUnlessNaN(value[key], left)) < 0) break;
  return left;
}

/**
 * Returns the quoted name of a top-level field that contains NaN at any depth. The search uses
 * little memory, since a box with a large state may have none to spare.
 */
export function* findNaN(state: unknown): Generator<void, string | undefined> {
  if (countUnlessNaN(state, quickValuesMax) >= 0) return undefined;
  const fields = kindOf(state) === "an object" ? Object.entries(fieldsOf(state)) : [["it", state]];
  let checked = 0;
  // The objects to skip: the current path, which breaks cycles, and large objects that were
  // searched already. A small object may be searched again.
  const known = new Set<unknown>();
  for (const [name, field] of fields) {
    const path = [{
      object: undefined as unknown,
      parts: [field].values() as Iterator<unknown>,
      from: 0,
    }];
    for (let top; (top = path.at(-1));) {
      if (++checked % valuesAtOnce === 0) yield;
      const { done, value } = top.parts.next();
      if (Number.isNaN(value)) return JSON.stringify(name);
      if (done && path.pop() && checked - top.from < searchedAgainMax) known.delete(top.object);
      if (typeof value !== "object" || value === null || value instanceof Uint8Array) continue;
      if (known.has(value)) continue;
      known.add(value);
      const isListed = Array.isArray(value) || value instanceof Map || value instanceof Set;
      path.push({
        object: value,
        parts: (isListed ? value : Object.values(value))[Symbol.iterator](),
        from: checked,
      });
    }
  }
  return undefined;
}
