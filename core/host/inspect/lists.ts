// Lists the entities of an agent or a shard. The index has their rows, so those that have changed since are read from memory.

import { readJson } from "../../data/json.ts";
import { type IndexedFields, indexFieldsOf } from "../../contract/index_fields.ts";
import type { EntitySummary, Inspections } from "../../messages/inspection.ts";
import { isStoreError, rowKeyOf, textOfRowKey } from "../../store.ts";
import { dataOf, type Step } from "../step.ts";
import { baseOf } from "../store/overlay.ts";
import { type KeySource, mergeKeys } from "../store/rows.ts";
import { findItems, type Found, sourceOf, startOf } from "./pages.ts";
import { Refusal } from "./refusal.ts";
import { findUnfit, problemOf } from "./unfit.ts";
import { failingEntities, failingOf } from "./views.ts";

/** By their row keys, the fields of the entities that no row has as they are; undefined for a deleted one. */
type Changed = ReadonlyMap<string, IndexedFields | undefined>;

/** @param showsWork Whether the caller may see errors. */
export function listEntities(
  step: Step,
  question: Inspections["ovid.entities"],
  showsWork: boolean,
): Found<EntitySummary> {
  const { definition } = step.instance;
  const data = dataOf(step);
  const { where = {}, asText, prefix = "", failing, limit } = question;
  const wanted = Object.entries(where).filter(([, value]) => value !== undefined);
  const { index } = baseOf(data);
  if (wanted.length > 0 || !showsWork) requireIndex(step);
  const changed = changedIn(step);
  const fits = (fields: IndexedFields | undefined) =>
    fields !== undefined &&
    wanted.every(([field, value]) =>
      fields[field] === value ||
      (asText && fields[field] !== undefined && `${fields[field]}` === `${value}`)
    );
  const fresh = sourceOf(changed.keys().filter((key) => fits(changed.get(key))));
  const withFresh = (stored: KeySource): KeySource => (from, limit) =>
    mergeKeys([stored, fresh], from, limit, (key) => !changed.has(key) || fits(changed.get(key)));
  const sources = wanted.map(([field, value]) => withFresh(index.keysWith(field, String(value))));
  const [start, first] = [startOf(question), rowKeyOf(prefix)];
  const from = start > first ? start : first;
  const unfit = failing ? findUnfit(step, from) : undefined;
  const rest = unfit?.rest?.startsWith(first) ? unfit.rest : undefined;
  if (unfit !== undefined) sources.push(anyOf([failingEntities(step), sourceOf(unfit.keys)], rest));
  if (sources.length === 0) sources.push(withFresh(data.entities.keys.bind(data.entities)));
  const within = (source: KeySource): KeySource => (from, limit) =>
    source(from, limit).filter((key) => key.startsWith(first));
  const errorOf = showsWork ? failingOf(step) : undefined;
  const hasIndex = definition.index !== undefined && !index.isBuilding;
  const found = findItems(
    sources.map(within),
    { from, limit },
    (rowKey) => {
      const isStored = hasIndex && !changed.has(rowKey);
      const fields = isStored
        ? readJson(index.textOf(rowKey)) as IndexedFields
        : changed.get(rowKey) ?? {};
      if (!fits(fields)) return undefined;
      const key = textOfRowKey(rowKey);
      const [work] = errorOf?.(key, 1) ?? [];
      const problem = failing ? problemOf(step, key) : undefined;
      if (failing && work === undefined && problem === undefined) return undefined;
      return {
        key,
        ...hasIndex && { index: fields },
        ...work && { failing: work },
        ...problem !== undefined && { problem },
      };
    },
  );
  return {
    ...found,
    rest: found.rest ?? rest,
    problems: wanted.flatMap(([field]) => validateField(step, field, changed) ?? []),
  };
}

/** The keys below `end` that any of the sources has. */
function anyOf(sources: KeySource[], end: string | undefined): KeySource {
  return (from, limit) =>
    mergeKeys(sources, from, limit, () => true).filter((key) => end === undefined || key < end);
}

function changedIn(step: Step): Changed {
  const { definition } = step.instance;
  const { entities } = dataOf(step);
  const changed = new Map<string, IndexedFields | undefined>();
  for (const key of entities.unwrittenKeys) {
    try {
      const durable = entities.peek(key);
      changed.set(
        rowKeyOf(key),
        durable === undefined ? undefined : indexFieldsOf(definition, durable, key),
      );
    } catch (error) {
      if (isStoreError(error)) throw error;
      // As in the index, which logs it.
      changed.set(rowKeyOf(key), {});
    }
  }
  return changed;
}

function requireIndex(step: Step): void {
  if (step.instance.definition.index === undefined) {
    throw new Refusal("the agent declares no index");
  }
  const data = dataOf(step);
  const base = baseOf(data);
  // No list is answered before any entity was compared. That also spares a small store the wait.
  if (base.index.count === 0) base.sweepIndex();
  if (!base.index.isBuilding) return;
  throw new Refusal(
    `its index is being built, and has had ${base.index.count} of ${data.entities.size} entities; ask again later`,
    "indexing",
  );
}

/** A typing error would otherwise look like an empty list. */
function validateField(step: Step, field: string, changed: Changed): string | undefined {
  const { definition, attrs } = step.instance;
  let known: string[];
  try {
    known = Object.keys(indexFieldsOf(definition, definition["~entity"]?.durable(attrs)));
  } catch {
    // No entity need ever have the initial state.
    return;
  }
  const isKnown = known.length === 0 || known.includes(field) ||
    baseOf(dataOf(step)).index.hasField(field) ||
    changed.values().some((fields) => Object.hasOwn(fields ?? {}, field)) ||
    // It may be one that only some states have.
    String(definition.index).split(/[^\w$]+/).includes(field);
  if (isKnown) return;
  return `where: the index has no field ${JSON.stringify(field)}, expected one of ${
    known.join(", ")
  }`;
}
