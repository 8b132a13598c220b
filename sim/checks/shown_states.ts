// The abridged states that a failure report shows: those of the user's agents and stand-ins, with
// each entity listed separately.

import type { RowId } from "../../core/contract/rows.ts";
import { isPlainObject, type Json } from "../../core/data/data.ts";
import { isShown, outline } from "../../core/data/outline.ts";
import { fieldsOf, isObject, mapValues } from "../../core/data/record.ts";
import { ownState } from "../../core/host/whole_agents.ts";
import { isGeneratedName } from "../world/devices/stand_in.ts";
import { wordsOf } from "../world/service_words.ts";
import type { Sighting } from "./past_views.ts";
import type { OwnTexts } from "./row_texts.ts";
import type { EntityStates } from "./step_views.ts";
import { type PendingTimer, pendingTimers, type WorldWithTimers } from "./pending_timers.ts";
import { unlessThrown } from "../../core/error.ts";
import { storedRowOf } from "../../core/schema/updates/row_schema.ts";

/**
 * The field of a shown state that lists its pending timers. No field of a user's state begins with
 * `ovid.`.
 */
export const timersField = "ovid.timers";

/** How many timers of one state are shown. */
const timersMax = 8;

/** How many entities of an agent are shown, unless the failure names some. */
const entitiesMax = 5;

/** An object with more fields is shortened as a whole, like a Map. */
const fieldsMax = 32;

/**
 * The states by name: `counter`, or `orders key1` for an entity.
 *
 * @param seen The failure's text. If it names entities of an agent, the agent's other entities are
 * omitted.
 */
export function statesToShow(
  agents: readonly Sighting[],
  standIns: ReadonlyMap<string, unknown>,
  seen: string,
  world: WorldWithTimers,
): { [name: string]: Json } {
  const own = Map.groupBy(agents, ({ id }) => id);
  const states = [...own].flatMap(([id, shards]): (readonly [string, Json])[] => {
    if (shards[0]?.isKeyed) {
      const timers = shards.flatMap((shard) => pendingTimers(world, shard));
      const byName = Map.groupBy(timers, ({ entity }) => `${id} ${entity}`);
      return outlines(entitiesOf(id, shards, seen))
        .map(([name, state]) => [name, withTimers(state, byName.get(name) ?? []) ?? null]);
    }
    return shards.flatMap((shard, index) => {
      const name = shards.length === 1
        ? id
        : `${id} (${index + 1} of ${shards.length} running shards)`;
      const state = outlineAgent(ownState(fieldsOf(shard.state)));
      const shown = withTimers(state, pendingTimers(world, shard));
      return shown === undefined ? [] : [[name, shown]];
    });
  });
  const written = [...standIns].filter(([name]) => !isGeneratedName(name));
  return Object.fromEntries([...states, ...outlines(written)]);
}

/** The states to show with a failure in `onRequest` or `onChange`. */
export function statesAround(view: EntityStates): { [name: string]: Json } {
  const { agent, key, rows } = view;
  const [before, after] = (["before", "after"] as const).map((when) => {
    const changed = Object.entries(rows).filter(([, { before, after }]) => before !== after);
    return withRows(view[when], changed.map(([name, around]) => [name, around[when]]));
  });
  const name = key === undefined ? agent : `${agent} ${key}`;
  const isChanged = (field: string) => fieldsOf(before)[field] !== fieldsOf(after)[field];
  const show = (state: unknown): Json => {
    if (!isObject(state) || !isPlainObject(state)) return outlineFields(state ?? null);
    // Changed fields come first, since a report shortens a long state.
    const changed = Object.entries(state).filter(([field]) => isChanged(field));
    return outlineFields({ ...Object.fromEntries(changed), ...state });
  };
  return { [`${name} before`]: show(before), [`${name} after`]: show(after) };
}

/**
 * Adds the field `ovid.timers` to a state that has timers. A state that is no object moves into the
 * field `durable`.
 */
function withTimers(state: Json | undefined, timers: readonly PendingTimer[]): Json | undefined {
  if (timers.length === 0) return state;
  const texts = timers.slice(0, timersMax).map(({ text }) => text);
  if (timers.length > timersMax) texts.push(`${timers.length - timersMax} more`);
  const hasFields = state === undefined || (isObject(state) && !Array.isArray(state));
  return Object.assign({}, hasFields ? state : { durable: state }, { [timersField]: texts });
}

type ShownRows = readonly [collection: string, rows: readonly { id: RowId; row: unknown }[]];

/** Adds a field for each of these collections, such as `rows.messages`. */
function withRows(state: unknown, collections: readonly ShownRows[]): unknown {
  if (state === undefined || collections.length === 0) return state;
  const fields = collections.map(([name, rows]) => [`rows.${name}`, rows]);
  return { ...fieldsOf(state), ...Object.fromEntries(fields) };
}

/** The rows as they are stored, which needs none of the agent's code. */
const storedRowsOf = (texts: OwnTexts = new Map()): ShownRows[] =>
  Array.from(texts, ([name, rows]) => [
    name,
    Array.from(rows, ([id, text]) => ({ id, row: unlessThrown(() => storedRowOf(text).state) })),
  ]);

function outlines(states: readonly [string, unknown][]): [string, Json][] {
  return states.filter(([, state]) => state !== undefined)
    .map(([name, state]) => [name, outline(state, { depthMax: 5, entriesMax: 12, parts: 60 })]);
}

function entitiesOf(id: string, shards: readonly Sighting[], seen: string): [string, unknown][] {
  const all = shards.flatMap(({ state, rows }) =>
    Array.from(
      fieldsOf(state).durable as Map<string, unknown>,
      ([key, entity]) => [key, withRows(entity, storedRowsOf(rows().get(key)))] as const,
    )
  );
  const words = wordsOf(seen);
  const named = all.filter(([key]) => words.has(key));
  const shown = (named.length > 0 ? named : all).slice(0, entitiesMax);
  const states = shown.map(([key, state]): [string, unknown] => [`${id} ${key}`, state]);
  return shown.length > 0 && shown.length === all.length
    ? states
    : [...states, [id, { entities: all.length }]];
}

/**
 * An abridged state of an agent: just its durable state if it has no other, and undefined if it has
 * none.
 */
function outlineAgent(state: object): Json | undefined {
  const { durable, ...others } = fieldsOf(state);
  const shown = durable === undefined ? undefined : outlineFields(durable);
  if (Object.keys(others).length === 0) return shown;
  return Object.assign(shown === undefined ? {} : { durable: shown }, outlineFields(others));
}

/** Abridges each field separately, so that a large one hides no other. */
function outlineFields(state: unknown): Json {
  const shorten = (part: unknown) => outline(part, { depthMax: 5, entriesMax: 12, parts: 150 });
  if (!isObject(state) || !isPlainObject(state)) return shorten(state);
  const fields = Object.entries(state).filter(([, part]) => isShown(part));
  return fields.length > fieldsMax
    ? shorten(state)
    : mapValues(Object.fromEntries(fields), shorten);
}
