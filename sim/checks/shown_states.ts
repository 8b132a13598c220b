// The states that a failure shows: those of the user's agents and stand-ins, each entity on its own, and short.

import type { Json } from "../../core/data/data.ts";
import { outline } from "../../core/data/outline.ts";
import { fieldsOf, mapValues } from "../../core/data/record.ts";
import { ownState } from "../../core/host/whole_agents.ts";
import { isInfrastructure, wordsOf } from "../world/service_words.ts";
import type { Sighting } from "./past_views.ts";

/** How many entities of an agent are shown, unless the failure names some. */
const entitiesMax = 5;

/**
 * The states by name: `counter`, or `orders key1` for an entity.
 *
 * @param seen What the failure says. If it names entities of an agent, its others are left out.
 */
export function statesToShow(
  agents: readonly Sighting[],
  standIns: ReadonlyMap<string, unknown>,
  seen: string,
): { [name: string]: Json } {
  const own = Map.groupBy(
    agents.filter(({ type }) => !isInfrastructure(type)),
    ({ id }) => id,
  );
  const states = [...own].flatMap(([id, shards]): [string, unknown][] => {
    if (shards[0]?.isKeyed) return entitiesOf(id, shards, seen);
    return shards.map(({ state }, index) => [
      shards.length === 1 ? id : `${id} (${index + 1} of ${shards.length} running shards)`,
      withoutWrapping(ownState(fieldsOf(state))),
    ]);
  });
  const shorten = (state: unknown) => outline(state, { depthMax: 5, entriesMax: 12, parts: 60 });
  const present = [...states, ...standIns].filter(([, state]) => state !== undefined);
  return mapValues(Object.fromEntries(present), shorten);
}

function entitiesOf(id: string, shards: readonly Sighting[], seen: string): [string, unknown][] {
  const all = shards.flatMap(({ state }) => [...fieldsOf(state).durable as Map<string, unknown>]);
  const words = wordsOf(seen);
  const named = all.filter(([key]) => words.has(key));
  const shown = (named.length > 0 ? named : all).slice(0, entitiesMax);
  const states = shown.map(([key, state]): [string, unknown] => [`${id} ${key}`, state]);
  return shown.length > 0 && shown.length === all.length
    ? states
    : [...states, [id, { entities: all.length }]];
}

/** Most agents have only a durable state. Undefined for an agent without any. */
function withoutWrapping(state: object): unknown {
  const { durable, ...others } = fieldsOf(state);
  return Object.keys(others).length === 0 ? durable : state;
}
