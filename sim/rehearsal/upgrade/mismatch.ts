// Finds the reasons why one grid is not an upgrade of another. An upgrade may change the paths of
// plugins, attrs and routes. It may not add, remove or move agents.

import { quote } from "../../../core/text/wording.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { agentId } from "../../../core/id.ts";
import {
  consensusOfType,
  groupOf,
  isPartOf,
  roleOf,
  shardIn,
  wholeType,
} from "../../../core/grid/parts.ts";
import type { GridProgram } from "../../world/definitions.ts";

/** The properties of an agent that an upgrade must not change. */
interface Placed {
  readonly definition: AgentDefinition | undefined;
  /** Where the agent runs, in words. */
  readonly place: string;
}

/** All reasons why `next` is no upgrade of `old`, a sentence each. */
export function findMismatches(old: GridProgram, next: GridProgram): string[] {
  const before = placesIn(old);
  const after = placesIn(next);
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((id) => {
    const was = before.get(id);
    const is = after.get(id);
    const agent = `agent ${quote(id)}`;
    if (was === undefined) return `${agent} is only in the new grid`;
    if (is === undefined) return `${agent} is only in the old grid`;
    if (was.place !== is.place) {
      return `${agent} lives ${was.place} in the old grid, and ${is.place} in the new one`;
    }
    const from = was.definition;
    const to = is.definition;
    if (from === undefined || to === undefined) return [];
    if (from.type !== to.type) {
      return `${agent} has the type ${quote(from.type)} in the old grid, and ${
        quote(to.type)
      } in the new one`;
    }
    if (from.version <= to.version) return [];
    return `${agent} has version ${from.version} in the old grid, and ${to.version} in the new one: ` +
      "no agent goes back to an older version; are the grids in the wrong order?";
  });
}

/** The placement of each agent of a grid. An agent with `boxes` is one entry under its own name. */
function placesIn({ grid, definitions }: GridProgram): Map<string, Placed> {
  const entries = [...grid.agents.values()];
  const executors = entries.filter(({ type }) => roleOf(type) === "executor");
  const homes = Map.groupBy(executors, ({ attrs }) => String(attrs.name));
  const places = new Map<string, Placed>();
  for (const { id, type, box } of entries) {
    if ([...homes.keys()].some((name) => isPartOf(id, name))) continue;
    places.set(id, { definition: definitions.get(type), place: `on ${box}` });
  }
  for (const [name, own] of homes) {
    const parts = entries.filter(({ id }) => isPartOf(id, name));
    const shards = [...new Set(own.map(({ id }) => groupOf(id)))];
    const boxes = [...new Set(own.map(({ box }) => box))];
    const copies = own.length / shards.length;
    const by = shardIn(shards[0] ?? "", agentId(name))?.by;
    const replica = parts.find(({ type }) => roleOf(type) === "replica");
    const listed = replica?.attrs.replicas;
    const founders = Array.isArray(listed) ? listed.length : undefined;
    const former = parts.find(({ type }) => roleOf(type) === "former");
    const place = [
      `on ${boxes.join(", ")} by ${consensusOfType(replica?.type ?? "")}`,
      ...by === undefined ? [] : [`in ${shards.length} shards by ${quote(by)}`],
      ...copies === boxes.length ? [] : [`with ${copies} copies`],
      ...founders === copies ? [] : [`with ${founders} founders`],
      ...former === undefined ? [] : [`with data from ${former.box}`],
    ].join(" ");
    places.set(name, {
      definition: definitions.get(wholeType(own[0]?.type ?? "")),
      place,
    });
  }
  return places;
}
