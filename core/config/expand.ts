// Expands the entries of a grid file that stand for several agents: composites, and agents on several boxes. What `locks`
// becomes is called `locks/...`, and no other agent can have such a name.

import { proxiesOf } from "../grid/proxies.ts";
import { messageOf } from "../error.ts";
import type { AgentEntry, Grid } from "../grid/grid.ts";
import { type AgentId, agentId, type BoxId, compareBytes } from "../id.ts";
import {
  clientName,
  executorName,
  formerOf,
  partType,
  replicaName,
  shardName,
} from "../grid/parts.ts";
import { leadersOf, placeShards, type ShardPlacement } from "../grid/placement.ts";
import { inLeaderOrder } from "../grid/shard.ts";
import { groupClientTimesOf, replicaTimesOf } from "../grid/timing.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import { gridLimits } from "./form.ts";
import { readJson } from "./json.ts";
import { readAgent } from "./read_agent.ts";
import { builtInComposites, type ServiceAgents, type Services } from "./composite.ts";
import { oneOf, showPath } from "../text/wording.ts";
import { type ReportAt, withAdvice } from "./field.ts";
import { describeFinding } from "./problem.ts";

type Agents = ReadonlyMap<AgentId, DraftEntry>;

/**
 * The agents of a file, each composite followed by the agents that it stands for.
 *
 * @param report Called with a composite that cannot be expanded, and the reason.
 */
export function addComposites(
  agents: Agents,
  services: Services,
  report: (composite: DraftEntry, why: string) => void,
): Agents {
  function add(entry: DraftEntry, owner: DraftEntry, above: readonly string[]): DraftEntry[] {
    const { type = "", box, boxes = box === undefined ? [] : [box], attrs } = entry;
    const composite = services.get(type);
    if (composite === undefined || boxes.length === 0 || attrs === undefined) return [entry];
    try {
      if (above.includes(type)) throw new RangeError(`${type} is a part of itself`);
      const made = readMade(entry, boxes, composite.expand({ name: entry.id, boxes, attrs }));
      return [
        entry,
        ...made.flatMap((each) => add({ ...each, owner: owner.id }, owner, [...above, type])),
      ];
    } catch (error) {
      report(owner, messageOf(error));
      return [entry];
    }
  }
  const all = [...agents.values()].flatMap((entry) => add(entry, entry, []));
  return new Map(all.map((entry) => [entry.id, entry]));
}

/**
 * Reads the agents of a composite like those of a file.
 *
 * @throws {TypeError} for the first mistake.
 */
function readMade(
  { id, routes, compatibility }: DraftEntry,
  boxes: readonly BoxId[],
  made: ServiceAgents,
): DraftEntry[] {
  const refuse: ReportAt = (path, _offset, finding) => {
    throw new TypeError(`${showPath(path)} ${describeFinding(finding)}`);
  };
  const agents = Object.entries(made).map(([key, agent]) => [`${id}/${key}`, agent]);
  const root = readJson(JSON.stringify(Object.fromEntries(agents)), gridLimits.depthMax, refuse);
  return (root?.members ?? []).flatMap((named) => {
    const entry = readAgent(named, false);
    if (entry === undefined) return [];
    named.get("count")?.reportKey(withAdvice("is only for a grid file", "Return each agent"));
    const strange = (entry.boxes ?? [entry.box]).find((box) => box && !boxes.includes(box));
    if (strange !== undefined) {
      named.report({ found: `lives on ${strange}`, wanted: oneOf(boxes) });
    }
    return [{
      ...compatibility && { compatibility },
      ...entry,
      routes: new Map([...routes, ...entry.routes]),
    }];
  });
}

/** The agents of a grid, each on one box. */
export function expandAgents(
  { agents, services = builtInComposites }: Pick<Draft, "agents" | "services">,
): Agents {
  const entries = [...agents.values()].filter(({ type = "" }) => !services.has(type));
  const expanded = new Map(entries.flatMap(partsOf).map((part) => [part.id, part]));
  const boxes = new Set(Array.from(expanded.values(), ({ box }) => box));
  const proxies = proxiesOf(expanded, [...boxes].flatMap((box) => box ?? []));
  return new Map<AgentId, DraftEntry>([...expanded, ...proxies]);
}

/** An agent on several boxes: on each an executor that can run it, a replica of its journal, and the replicas' client. */
function replicate(
  entry: DraftEntry,
  boxes: readonly BoxId[],
  group: string = entry.id,
  { first, leader }: { first?: number; leader?: number | undefined } = {},
): DraftEntry[] {
  const { id: name, type = "", attrs = {}, routes, former, consensus = "vr" } = entry;
  const { founders: count = boxes.length, activities, cacheMb, handlerMs, compatibility } = entry;
  const rules = { ...handlerMs && { handlerMs }, ...compatibility && { compatibility } };
  const cache = cacheMb === undefined ? {} : { cacheMb };
  const code = activities === undefined
    ? {}
    : { activities, ...entry.activitiesInBox && { activitiesInBox: true } };
  const names = boxes.map((_, index) => replicaName({ group, consensus, index, founders: count }));
  const founders = inLeaderOrder(names.slice(0, count), first);
  const replicas = [...founders, ...names.slice(count)];
  const parts = boxes.flatMap((box, index): DraftEntry[] => {
    const id = executorName(group, index);
    const client = clientName(group, index);
    const replica = agentId(names[index] ?? "");
    const journal = { replicas: founders, machine: "journal", ...replicaTimesOf(entry) };
    const asker = {
      replicas,
      replica,
      ...count < boxes.length ? { joins: true } : {},
      ...groupClientTimesOf(entry),
    };
    // Otherwise all shards would gather on the box that has run longest.
    const preferred = index === leader;
    const executor = {
      name,
      client,
      replica,
      agent: attrs,
      ...preferred ? { preferred } : {},
      ...former === undefined ? {} : { former: formerOf(name) },
    };
    return [
      { id, type: partType(type, "executor"), box, attrs: executor, routes, ...code, ...rules },
      { id: client, type: "vr_client", box, attrs: asker, routes: new Map() },
      {
        id: replica,
        type: partType(type, consensus),
        box,
        attrs: journal,
        routes: new Map(),
        ...cache,
      },
    ];
  });
  if (former === undefined) return parts;
  const old = { id: formerOf(name), type: partType(type, "former"), box: former, attrs };
  return [...parts, { ...old, routes: new Map() }];
}

/** The agents that an entry stands for: itself, or the parts of each of its shards. */
function partsOf(entry: DraftEntry): DraftEntry[] {
  const { id, boxes, shard } = entry;
  if (boxes === undefined) return [entry];
  if (shard === undefined) return replicate(entry, boxes);
  const placement = placementOf(entry);
  const leaders = leadersIn(entry, placement);
  return placement.flatMap((own, first) =>
    replicate(entry, own, shardName(id, shard, first), { first, leader: leaders[first] })
  );
}

/** The boxes of each shard of an entry. One without shards has a single list. */
export function placementOf({ id: name, boxes = [], shard }: DraftEntry): ShardPlacement {
  const { into = 1, copies, placement } = shard ?? {};
  if (copies === undefined) return Array.from({ length: into }, () => boxes);
  return placement as ShardPlacement | undefined ?? placeShards({ name, boxes, into, copies });
}

/** For each shard, the place among its boxes of the one that is to lead it. Without `copies`, the boxes take turns. */
export function leadersIn(entry: DraftEntry, placement: ShardPlacement): number[] {
  const { id, boxes = [], shard } = entry;
  if (shard?.copies !== undefined) return leadersOf(id, boxes, placement);
  return placement.map((_, index) => index % boxes.length);
}

/** The entry whose expansion has the agent `id`: `locks` for `locks/s1`. */
export function ownerOf(id: AgentId, agents: Agents, services: Services): DraftEntry | undefined {
  for (let end = id.lastIndexOf("/"); end > 0; end = id.lastIndexOf("/", end - 1)) {
    const entry = agents.get(id.slice(0, end) as AgentId);
    if (entry?.boxes !== undefined || services.has(entry?.type ?? "")) return entry;
  }
  return undefined;
}

/** The grid of a draft, with its composites expanded; undefined if any part of an agent is missing. */
export function gridOf(draft: Draft, file: string): Grid | undefined {
  const agents = new Map<AgentId, AgentEntry>();
  const boxes = new Set<BoxId>();
  for (const entry of expandAgents(draft).values()) {
    const { id, type, box, attrs, routes, activities, sandbox, cacheMb } = entry;
    if (type === undefined || box === undefined || attrs === undefined) return undefined;
    agents.set(id, {
      id,
      type,
      box,
      attrs,
      routes,
      ...activities && { activities },
      ...entry.activitiesInBox && { activitiesInBox: true },
      ...sandbox && { sandbox },
      ...cacheMb !== undefined && { cacheMb },
      ...entry.handlerMs !== undefined && { handlerMs: entry.handlerMs },
      ...entry.compatibility && { compatibility: entry.compatibility },
    });
    boxes.add(box);
  }
  const { agents: _agents, services: _services, simulation: _simulation, ...others } = draft;
  return { file, agents, boxes: [...boxes].sort(compareBytes), ...others };
}
