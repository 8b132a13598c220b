// Checks the result of a list or a count against samples of the agent's entities. An entity that
// was not written during the query must appear as it was when the query began.
//
// A crash may undo a write that no client was told of, so the state after a restart is accepted
// too.

import {
  type IndexedFields,
  indexFieldsOf,
  type IndexValue,
  valuesOf,
} from "../../core/contract/index_fields.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Entities } from "../../core/definitions/entities.ts";
import { shardIn } from "../../core/grid/parts.ts";
import { shardOf } from "../../core/grid/shard.ts";
import type { Filter, Ordering } from "../../core/messages/list_query.ts";
import type { CountProgress } from "../../core/messages/list_steps.ts";
import { compareListed, type Listed, matches } from "./plain_list.ts";
import type { LocatedAgent } from "./work_checks.ts";

/** The index fields that the entities of an agent or a shard had at one moment. */
export interface IndexSample {
  readonly runner: LocatedAgent;
  readonly fields: ReadonlyMap<string, IndexedFields>;
}

/** A query for a list or a count that is under way, with the samples to check it against. */
export interface OpenListQuery {
  readonly query: Filter & { readonly orderBy?: Ordering; readonly by?: string };
  readonly samples: IndexSample[];
  /** The records that any box has appended since the query began. */
  readonly records: string[];
}

/**
 * Placeholder for the fields of an entity whose `index` fails. Lists may still find that entity by
 * the fields that older code gave it.
 */
const unindexed: IndexedFields = {};

const isUnindexed = (key: string, { samples }: OpenListQuery): boolean =>
  samples.some(({ fields }) => fields.get(key) === unindexed);

const quote = JSON.stringify;

export function sampleOf(runner: LocatedAgent): IndexSample {
  const fields = new Map<string, IndexedFields>();
  for (const [key, durable] of fieldsOf(runner.state).durable as Entities) {
    try {
      const own = { ...indexFieldsOf(runner.definition ?? {}, durable, key) };
      // Copy arrays, since one may be a part of the live state, which goes on changing.
      for (const field in own) if (Array.isArray(own[field])) own[field] = [...own[field]];
      fields.set(key, own);
    } catch {
      fields.set(key, unindexed);
    }
  }
  return { runner, fields };
}

/** What is wrong with a whole list; undefined if nothing is. */
export function validateList(
  reading: OpenListQuery,
  entities: readonly Listed[],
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
    if (isUnindexed(key, reading)) continue;
    const allowed = statesOf(key, reading).map((fields) => fields ? quote(fields) : "nothing");
    // A write that a crash undoes may move its entity behind the cursor, so that the list misses
    // it.
    if (query.orderBy !== undefined && new Set(allowed).size > 1) allowed.push("nothing");
    const found = listed.get(key)?.map(({ index }) => quote(index)) ?? ["nothing"];
    const wrong = found.find((each) => !allowed.includes(each));
    if (allowed.length === 0 || wrong === undefined || mayBeWritten(key, records)) continue;
    return `has ${wrong} for ${quote(key)}, expected ${allowed[0]}`;
  }
  const stray = entities.find(({ index }) => !matches(index, query));
  return stray && `has ${quote(stray.index)} for ${quote(stray.key)}, expected nothing`;
}

/** What is wrong with a whole count; undefined if nothing is. */
export function validateCount(reading: OpenListQuery, progress: CountProgress): string | undefined {
  const { query: { by }, records, samples } = reading;
  // Without `by`, all entities are counted under the value null.
  const found = by === undefined ? new Map([[null, progress.count]]) : progress.counts;
  const least = new Map<IndexValue, number>();
  const most = new Map<IndexValue, number>();
  for (const key of keysIn(reading)) {
    if (mayBeWritten(key, records)) continue;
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
  // There is no upper bound after a write, which may have created an entity that no sample has.
  const hasUpperBound = records.length === 0 && samples.length > 0 &&
    !keysIn(reading).values().some((key) => isUnindexed(key, reading));
  for (const value of new Set([...found.keys(), ...least.keys()])) {
    const [count = 0, low = 0, high = 0] = [found, least, most].map((each) => each.get(value));
    if (count >= low && (count <= high || !hasUpperBound)) continue;
    const expected = count < low ? `at least ${low}` : `at most ${high}`;
    return `is ${count}${by === undefined ? "" : ` for ${quote(value)}`}, expected ${expected}`;
  }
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
  return samples.filter(({ runner }) => owns(runner, key)).map(({ fields }) => fields.get(key))
    .map((fields) => fields && matches(fields, query) ? fields : undefined);
}

function owns({ name, agent }: LocatedAgent, key: string): boolean {
  const { shard = 0, into = 1 } = shardIn(name, agent) ?? {};
  return shardOf(key, into) === shard;
}

/**
 * Whether a record may mention `key`. A replicated log escapes its records once more, so this looks
 * only for the key's longest suffix that needs no escapes.
 */
function mayBeWritten(key: string, records: readonly string[]): boolean {
  const [end = ""] = /[\w .:-]*$/.exec(key) ?? [];
  return records.some((record) => record.includes(`${end}"`) || record.includes(`${end}\\`));
}
