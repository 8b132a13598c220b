// Checks the result of a list or a count against samples of the agent's entities. An entity that
// was not written during the query must appear as it was when the query began. Rows are
// checked like entities: see row_samples.ts.
//
// A crash may undo a write that no client was told of, so the state after a restart is accepted
// too.

import {
  type IndexedFields,
  indexFieldsOf,
  type IndexValue,
  valuesOf,
} from "../../core/contract/index_fields.ts";
import { searchTextOf } from "../../core/contract/search_text.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Entities } from "../../core/definitions/entities.ts";
import { shardIn } from "../../core/grid/parts.ts";
import { shardOf } from "../../core/grid/shard.ts";
import type { Filter, Ordering } from "../../core/messages/list_query.ts";
import type { CountProgress } from "../../core/messages/list_steps.ts";
import { compareListed, hasWords, type Listed, matches, projected, sumOf } from "./plain_list.ts";
import type { LocatedAgent } from "./work_checks.ts";
import { headKeyOf, isOwnedKey, ownerOf } from "../../core/contract/owned_keys.ts";

/** The index fields that the entities of an agent or a shard had at one moment. */
export interface IndexSample {
  readonly runner: LocatedAgent;
  readonly fields: ReadonlyMap<string, IndexedFields>;
  /** The text of each entity, which is empty if the agent declares no `search`. */
  readonly texts: ReadonlyMap<string, string>;
}

/** A query for a list or a count that is under way, with the samples to check it against. */
export interface OpenListQuery {
  readonly query: Filter & {
    readonly orderBy?: Ordering;
    /** It must name the fields of `where` and `orderBy`, by which the page is judged. */
    readonly fields?: readonly string[];
    readonly by?: string;
    readonly sum?: string;
  };
  readonly samples: IndexSample[];
  /** The records that any box has appended since the query began. */
  readonly records: string[];
}

/**
 * Placeholder for the fields of an entity whose `index` or `search` fails. Lists may still find that
 * entity by the fields that older code gave it.
 */
export const unindexed: IndexedFields = {};

/** Whether the samples cannot tell if the query finds an entity. */
const isUndecided = (key: string, { samples, query: { search } }: OpenListQuery): boolean =>
  samples.some(({ fields, texts }) =>
    fields.get(key) === unindexed ||
    (search !== undefined && hasWords(texts.get(key) ?? "", search) === undefined)
  );

const quote = JSON.stringify;

const describe = (fields: IndexedFields): string => quote(fields, Object.keys(fields).sort());

export function sampleOf(runner: LocatedAgent): IndexSample {
  const fields = new Map<string, IndexedFields>();
  const texts = new Map<string, string>();
  for (const [key, durable] of fieldsOf(runner.state).durable as Entities) {
    try {
      const own = { ...indexFieldsOf(runner.definition ?? {}, durable, key) };
      // Copy arrays, since one may be a part of the live state, which goes on changing.
      for (const field in own) if (Array.isArray(own[field])) own[field] = [...own[field]];
      fields.set(key, own);
      texts.set(key, searchTextOf(runner.definition ?? {}, durable, key));
    } catch {
      fields.set(key, unindexed);
    }
  }
  return { runner, fields, texts };
}

/**
 * What is wrong with a whole list; undefined if nothing is.
 *
 * @param spared The keys that are not judged.
 */
export function validateList(
  reading: OpenListQuery,
  entities: readonly Listed[],
  spared?: ReadonlySet<string>,
): string | undefined {
  const { query, records } = reading;
  const odd = entities.find((entity, at) => {
    const before = entities[at - 1];
    const order = before === undefined ? -1 : compareListed(before, entity, query.orderBy);
    return order > 0 || (order === 0 && before?.key === entity.key);
  });
  if (odd !== undefined) return `has ${quote(odd.key)} twice, or out of order`;
  const listed = Map.groupBy(entities, ({ key }) => key);
  for (const key of new Set([...listed.keys(), ...keysIn(reading)])) {
    if (spared?.has(key) || isUndecided(key, reading)) continue;
    const allowed = statesOf(key, reading).map((fields) =>
      fields ? describe(projected(fields, query.fields)) : "nothing"
    );
    // A write that a crash undoes may move its entity behind the cursor, so that the list misses
    // it.
    if (query.orderBy !== undefined && new Set(allowed).size > 1) allowed.push("nothing");
    const found = listed.get(key)?.map(({ index }) => describe(index)) ?? ["nothing"];
    const wrong = found.find((each) => !allowed.includes(each));
    if (allowed.length === 0 || wrong === undefined || mayBeWritten(key, records)) continue;
    return `has ${wrong} for ${quote(key)}, expected ${allowed[0]}`;
  }
  const stray = entities.find(({ index }) => !matches(index, query));
  return stray && `has ${quote(stray.index)} for ${quote(stray.key)}, expected nothing`;
}

/**
 * As {@linkcode validateList}, for the keys that the rows of a list have in its samples. A page has no
 * index fields of rows, so only the rows whose fields the samples tell are judged.
 */
export function validateRowList(
  reading: OpenListQuery,
  keys: readonly string[],
): string | undefined {
  const unsure = new Set(
    keys.filter((key) =>
      mayBeWritten(key, reading.records) || isUndecided(key, reading) ||
      new Set(statesOf(key, reading).map((fields) => fields && describe(fields))).size !== 1
    ),
  );
  const sure = keys.filter((key) => !unsure.has(key))
    .map((key) => ({ key, index: statesOf(key, reading)[0] ?? {} }));
  return validateList(reading, sure, unsure);
}

/** What is wrong with a whole count; undefined if nothing is. */
export function validateCount(reading: OpenListQuery, progress: CountProgress): string | undefined {
  const { query: { by, sum }, records } = reading;
  if (sum !== undefined) return validateSum(reading, sum, progress.sum);
  // Without `by`, all entities are counted under the value null.
  const found = by === undefined ? new Map([[null, progress.count]]) : progress.counts;
  const least = new Map<IndexValue, number>();
  const most = new Map<IndexValue, number>();
  for (const key of keysIn(reading)) {
    if (mayBeWritten(key, records) || isUndecided(key, reading)) continue;
    const states = statesOf(key, reading)
      .map((fields) =>
        fields === undefined ? [] : by === undefined ? [null] : valuesOf(fields, by)
      );
    for (const value of new Set(states.flat())) {
      most.set(value, (most.get(value) ?? 0) + 1);
      if (states.every((each) => each.includes(value))) {
        least.set(value, (least.get(value) ?? 0) + 1);
      }
    }
  }
  const hasUpperBound = areAllKnown(reading);
  for (const value of new Set([...found.keys(), ...least.keys()])) {
    const [count = 0, low = 0, high = 0] = [found, least, most].map((each) => each.get(value));
    if (count >= low && (count <= high || !hasUpperBound)) continue;
    const expected = count < low ? `at least ${low}` : `at most ${high}`;
    return `is ${count}${by === undefined ? "" : ` for ${quote(value)}`}, expected ${expected}`;
  }
}

/** A sum has no bounds, so it is judged only if all samples agree on each entity's part. */
function validateSum(reading: OpenListQuery, field: string, found: number): string | undefined {
  if (!areAllKnown(reading)) return undefined;
  const states = Array.from(keysIn(reading), (key) => statesOf(key, reading));
  if (states.some((all) => new Set(all.map((each) => quote(each))).size !== 1)) return undefined;
  const { sum, tolerance } = sumOf(states.map(([fields = {}]) => fields), field);
  if (tolerance === Infinity || Math.abs(found - sum) <= tolerance) return undefined;
  return `is ${found}, expected ${sum}`;
}

/** Whether the samples have all that a query can find. Any write may have created an entity. */
function areAllKnown(reading: OpenListQuery): boolean {
  return reading.records.length === 0 && reading.samples.length > 0 &&
    !keysIn(reading).values().some((key) => isUndecided(key, reading));
}

/** Names two entities that have the same value in a field; undefined if all values differ. */
export function validateUnique({ fields }: IndexSample, field: string): string | undefined {
  const holders = new Map<IndexValue, string>();
  for (const [key, own] of fields) {
    for (const value of valuesOf(own, field)) {
      const holder = holders.getOrInsert(value, key);
      if (value === null || holder === key) continue;
      return `is ${quote(value)} for both ${quote(holder)} and ${quote(key)}`;
    }
  }
}

function keysIn({ samples }: OpenListQuery): Set<string> {
  return new Set(samples.flatMap(({ fields }) => [...fields.keys()]));
}

/**
 * The fields of an entity in each sample of its shard; undefined where the filter does not find it.
 */
function statesOf(key: string, { samples, query }: OpenListQuery): (IndexedFields | undefined)[] {
  return samples.filter(({ runner }) => owns(runner, key)).map(({ fields, texts }) => {
    const own = fields.get(key);
    const isFound = own !== undefined && matches(own, query) &&
      (query.search === undefined || hasWords(texts.get(key) ?? "", query.search));
    return isFound ? own : undefined;
  });
}

function owns({ name, agent }: LocatedAgent, key: string): boolean {
  const { shard = 0, into = 1 } = shardIn(name, agent) ?? {};
  return shardOf(ownerOf(key), into) === shard;
}

/**
 * Whether a record may mention `key`. A replicated log escapes its records once more, so this looks
 * only for the key's longest suffix that needs no escapes. A row counts as written with any key that
 * its entity owns, since a large deletion writes only the head.
 */
function mayBeWritten(key: string, records: readonly string[]): boolean {
  const [end = ""] = /[\w .:-]*$/.exec(isOwnedKey(key) ? headKeyOf(ownerOf(key)) : key) ?? [];
  if (isOwnedKey(key)) return records.some((record) => record.includes(end));
  return records.some((record) => record.includes(`${end}"`) || record.includes(`${end}\\`));
}
