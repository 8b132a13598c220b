// The index of an agent with `keyedBy`: a few fields of each entity, by which a list finds it.

import { compositesOf, nameOfComposite, type SortableEntry, sortableFieldsOf } from "./sortable.ts";
import { ownValue } from "../data/record.ts";
import { callPure } from "../pure_code.ts";
import { isWorkflow } from "./is_workflow.ts";
import { pureCall, withinLimit } from "./time_limit.ts";
import { type Fields, isPlainObject } from "../data/data.ts";

/** A value that an entity can be found by. */
export type IndexValue = string | number | boolean | null;

/** The fields of an index without arrays. A field that is undefined is left out. */
export type IndexFields = { readonly [field: string]: IndexValue | undefined };

/** What `index` returns for an entity. An array matches by any of its elements. */
export type IndexedFields = {
  readonly [field: string]: IndexValue | readonly IndexValue[] | undefined;
};

/** The limits of one entity in the index. */
export const indexLimits = {
  fields: 16,
  /** The entries of `sortable`, and the fields of a composite one. */
  sortable: 4,
  /** The characters of a name or a value. */
  length: 1024,
  /** The elements of all arrays together, and their characters. */
  elements: 1000,
  elementsLength: 64_000,
  /** The characters of the key, times the elements. Each row of the index has the key. */
  keysLength: 1_000_000,
} as const;

/** What `index` needs of a definition. */
interface IndexedAgent {
  readonly type?: string;
  readonly requests?: object | undefined;
  readonly sortable?: readonly SortableEntry[] | undefined;
  readonly derived?: {
    readonly entity?: { durable(attrs: unknown): unknown } | undefined;
    readonly inputIndexSource?: string;
  };
  index?(durable: unknown): IndexedFields;
}

/** Whether the index is only Ovid's own code, as that of a workflow without the option `index` is. */
export const isOwnIndex = (agent: IndexedAgent): boolean =>
  isWorkflow(agent) && agent.derived?.inputIndexSource === undefined;

/** The source that shows which fields an index has, and when they change. */
export const indexSourceOf = ({ index, derived }: IndexedAgent): string =>
  derived?.inputIndexSource ?? String(index);

/** The values by which a field finds its entity. An array may repeat one. */
export function valuesOf(fields: IndexedFields, field: string): readonly IndexValue[] {
  const value = ownValue(fields, field);
  return value === undefined ? [] : typeof value === "object" && value !== null ? value : [value];
}

/** What is wrong with a value, or with the name of its field; undefined if nothing is. */
export function validateIndexValue(field: string, value: unknown): string | undefined {
  const length = Math.max(field.length, typeof value === "string" ? value.length : 0);
  if (length > indexLimits.length) {
    return `${
      field.slice(0, 100)
    } has ${length} characters, expected at most ${indexLimits.length}`;
  }
  if (typeof value === "string" || typeof value === "boolean") return undefined;
  if (value === null || Number.isFinite(value)) return undefined;
  const found = typeof value === "number" ? value : `of type ${typeof value}`;
  return `${field} is ${found}, expected a string, a number, a boolean or null`;
}

function validateFields(agent: IndexedAgent, fields: unknown, key = ""): string | undefined {
  if (typeof fields !== "object" || fields === null || !isPlainObject(fields)) {
    return "found no object, expected one such as { status }";
  }
  let count = 0;
  let arrays: [string, unknown[]][] | undefined;
  for (const field in fields) {
    const value = fields[field];
    if (++count > indexLimits.fields) return `it has more than ${indexLimits.fields} fields`;
    const problem = validateIndexValue(field, Array.isArray(value) ? null : value ?? null);
    if (problem !== undefined) return problem;
    if (!Array.isArray(value)) continue;
    (arrays ??= []).push([field, value]);
  }
  return arrays && (validateSortable(agent, fields) ?? validateArrays(arrays, key));
}

/** A composite has a value for each combination of elements, so it may have only one array. */
function validateSortable(agent: IndexedAgent, fields: Fields): string | undefined {
  if (agent.sortable === undefined) return undefined;
  const isArray = (field: string) => Array.isArray(fields[field]);
  const sorted = sortableFieldsOf(agent).find(isArray);
  if (sorted !== undefined) return `${sorted} is an array, which cannot be sortable`;
  const composite = compositesOf(agent).find((each) => each.filter(isArray).length > 1);
  return composite && `${composite.filter(isArray).join(" and ")} are arrays, ` +
      `expected at most one in the entry ${nameOfComposite(composite)} of sortable`;
}

function validateArrays(arrays: readonly [string, unknown[]][], key: string): string | undefined {
  const most = Math.min(indexLimits.elements, Math.floor(indexLimits.keysLength / key.length));
  let count = 0;
  let length = 0;
  for (const [field, elements] of arrays) {
    if ((count += elements.length) > most) {
      return `with ${field}, its arrays have ${count} elements, expected at most ${most}` +
        (most < indexLimits.elements ? ` for a key of ${key.length} characters` : "");
    }
    for (const element of elements) {
      const problem = validateIndexValue(field, element);
      if (problem !== undefined) return `an element of ${problem}`;
      if (typeof element === "string") length += element.length;
    }
    if (length > indexLimits.elementsLength) {
      return `with ${field}, its arrays have ${length} characters, expected at most ${indexLimits.elementsLength}`;
    }
  }
}

/** @throws {Error} if `index` throws for this state, or returns what no index can hold. */
export function indexFieldsOf(agent: IndexedAgent, durable: unknown, key?: string): IndexedFields {
  const { index, derived } = agent;
  if (index === undefined) return {};
  // A workflow puts only its author's function under the rule of pure code, since its input schema may read the clock.
  const isOfRun = isWorkflow(agent);
  if (isOfRun && derived?.inputIndexSource === undefined) return index(durable);
  const fields = withinLimit(
    agent,
    pureCall("index", key),
    () => isOfRun ? index(durable) : callPure("index", index, agent, durable),
  );
  const problem = validateFields(agent, fields, key);
  if (problem === undefined) return fields;
  throw new TypeError(`Cannot use the result of index(): ${problem}`);
}

/** The fields that a new entity has in the index, as far as that can be told without attrs; undefined without an index. */
export function indexNamesOf(agent: IndexedAgent): string[] | undefined {
  try {
    return agent.index && Object.keys(indexFieldsOf(agent, agent.derived?.entity?.durable({})));
  } catch {
    // No entity need ever have the initial state.
    return [];
  }
}
