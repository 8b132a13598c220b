// Whether the code of an agent can read what was stored. It may have changed since that was written, so whatever it
// cannot have meant is refused: a state with holes would be worse than no start.

import { withinLimit } from "../../contract/time_limit.ts";
import { type Data, isFields } from "../../data/data.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { messageOf, OvidError } from "../../error.ts";
import { quickCheck } from "../../schema/quick_check.ts";
import { describeIssues, validate } from "../../schema/schema.ts";
import { wayBack } from "../../schema/updates/upgrade_errors.ts";
import { ledgerOf, ownOf, storedOf } from "./ledger.ts";

/** How many values are checked between two pauses. */
const valuesAtOnce = 10_000;

/** An object with fewer values than this is searched in each place that has it. */
const searchedAgainMax = 200;

/** The version of a stored state that has nothing which the code of its agent has made. */
export const anyVersion = 0;

/** Thrown for a record that its schema refuses. */
class RecordError extends TypeError {}

/**
 * A record as its schema reads it, with the defaults of fields that an older version did not write.
 *
 * @throws {TypeError} if the schema refuses it.
 */
export function readRecord({ record: schema }: AgentDefinition, record: unknown): unknown {
  if (schema === undefined || quickCheck(schema)(record)) return record;
  const verdict = validate(schema, record);
  if (verdict.ok) return verdict.value;
  throw new RecordError(describeIssues(verdict.issues, "record"));
}

/**
 * The stored state of a snapshot, for this version of the agent.
 *
 * @param attrs The agent's attrs, with which `durable` makes a state to compare with.
 * @throws {Error} if the snapshot is of another version and cannot be upgraded, or lacks a field.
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
  const { version, upgrade, durable: make, "~entity": entity } = definition;
  requireUpgradable(definition, from);
  // A large state takes far longer than a handler.
  const call = { kind: "function", name: "upgrade", factor: 10 };
  const current = from === version
    ? durable
    : withinLimit(definition, call, () => upgrade?.(durable, from));
  const validateAgainst = (made: unknown, found: unknown) => {
    // A schema has defaults for missing fields, and may allow other kinds of values than those of its defaults.
    const hasSchema = definition["~updates"] !== undefined && isFields(found) && isFields(made);
    const read = hasSchema ? { ...made, ...found } : found;
    const fresh = withoutFieldsOf(attrs, made);
    return (hasSchema ? undefined : validateShape(fresh, read)) ??
      (from === version ? undefined : validateUpgradedFields(fresh, read));
  };
  // The same code has written all entities, so the first stands for all.
  const [first] = entity !== undefined && current instanceof Map ? current.values() : [];
  const problem = validateAgainst(make?.(attrs), current) ??
    (first === undefined ? undefined : validateAgainst(entity?.durable(attrs), first));
  if (problem === undefined) return current;
  throw new Error(
    from === version
      ? `${problem}, as if another version had written it. Raise the version, and write upgrade()`
      : `${problem} after upgrade() from version ${from}`,
  );
}

/** A state without the fields that the values of attrs name, as a list of accounts may. Earlier attrs named others. */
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

/** @throws {Error} unless the code has this version, or can upgrade from it. */
export function requireUpgradable({ version, upgrade }: AgentDefinition, from: number): void {
  if (from === version || (upgrade !== undefined && from < version)) return;
  const problem = `its durable state has version ${from}, expected ${version} or`;
  if (from > version) throw new Error(`${problem} older. ${wayBack(from)}`);
  throw new OvidError("agent.no_upgrade", `${problem} an upgrade()`);
}

/** The error for a record of a journal that does not apply. `number` counts from 1. */
export function recordError(number: number, count: number, error: unknown): Error {
  const isRefused = error instanceof RecordError;
  const advice = isRefused ? '. The schema "record" must accept what older versions wrote' : "";
  const which = `record ${number} of ${count} in its journal`;
  return new Error(`${which} does not apply: ${messageOf(error)}${advice}`, { cause: error });
}

/** The error for NaN in a field, which is what arithmetic makes of a field that older data lacks. */
export function misread(field: string, after: string): Error {
  return new Error(
    `its durable state has NaN in ${field} after ${after}. ` +
      "apply() and upgrade() must accept what older versions wrote",
  );
}

/** What is wrong with a state that was read, compared with one that the same code has just made; undefined if nothing. */
export function validateShape(made: unknown, read: unknown): string | undefined {
  if (kindOf(made) !== kindOf(read)) return `the state is ${kindOf(read)}`;
  if (kindOf(made) !== "an object") return undefined;
  for (const [name, value] of Object.entries(fieldsOf(made))) {
    if (value === undefined) continue;
    const field = `the state has ${JSON.stringify(name)}`;
    if (!Object.hasOwn(fieldsOf(read), name)) return `the state has no ${JSON.stringify(name)}`;
    const wanted = kindOf(value);
    const found = kindOf(fieldsOf(read)[name]);
    // A field may hold different kinds of simple values over time, null among them.
    if (wanted !== found && wanted !== simple && found !== simple) {
      return `${field} as ${found}, expected ${wanted}`;
    }
  }
  return undefined;
}

/** Names a field that upgrade() has left undefined, as when it reads a field that the old state does not have. */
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

/** The field of a state that has NaN somewhere within. It needs little memory, since a box may have no more. */
export function* findNaN(state: unknown): Generator<void, string | undefined> {
  const fields = kindOf(state) === "an object" ? Object.entries(fieldsOf(state)) : [["it", state]];
  let checked = 0;
  // The objects that are being searched, or that took long. Any other one may be searched again.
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
