// The model of a grid's picture: boxes, their agents, and the links between agents, from routes,
// calls and attrs. It has no positions or styles.

import type { Json } from "../../core/data/data.ts";
import type { AgentEntry, Grid, Target } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { Sharding } from "../../core/grid/shard.ts";
import { plural } from "../../core/text/wording.ts";

/** The origin of a link: a route, the `calls` of a definition, or the attrs of one agent that name the other. */
export type LinkKind = "route" | "calls" | "attrs";

/** An arrow between two nodes: agents, or hubs. */
export interface GraphLink {
  readonly kind: LinkKind;
  readonly from: string;
  readonly to: string;
  readonly label: string;
  /** The label of the opposite direction, if the link has one; it may equal `label`. */
  readonly back?: string;
}

/**
 * A point where many links meet: several agents use one name for the same agents, such as
 * `replicas`.
 */
export interface GraphHub {
  readonly name: string;
  readonly label: string;
  /** The box of the hub's agents, if all of them are in one. */
  readonly box: BoxId | undefined;
}

/** How an agent with `boxes` is spread over them. */
export interface Distribution {
  /** On how many boxes the agent is replicated. */
  readonly replicas?: number;
  readonly shard?: Sharding;
}

/** An agent as a picture shows it. */
export interface GraphAgent extends Distribution {
  readonly id: AgentId;
  readonly type: string;
}

/** The lines below the name of an agent: its type, and how it is spread. */
export function detailsOf({ type, replicas, shard }: GraphAgent): string[] {
  return [
    type,
    ...replicas === undefined
      ? []
      : shard?.copies !== undefined
      ? [`each shard on ${shard.copies} of ${replicas} boxes`]
      : [`replicated on ${plural(replicas, "box", "boxes")}`],
    ...shard === undefined ? [] : [`${plural(shard.into, "shard")}, by ${shard.by}`],
  ];
}

/** A grid as a picture shows it. */
export interface GridGraph {
  readonly boxes: readonly {
    readonly box: BoxId;
    readonly agents: readonly GraphAgent[];
  }[];
  readonly hubs: readonly GraphHub[];
  readonly links: readonly GraphLink[];
}

/** A route, a call or an attr by which one agent refers to others. */
interface Naming {
  readonly kind: LinkKind;
  readonly from: AgentId;
  readonly label: string;
  readonly targets: readonly AgentId[];
}

/** The names in `calls` of each type of agent. */
export type CallsByType = ReadonlyMap<string, ReadonlySet<string>>;

/** @param spreads The replication and sharding of each agent that stands for several parts. */
export function graphOf(
  grid: Grid,
  spreads?: ReadonlyMap<AgentId, Distribution>,
  calls?: CallsByType,
): GridGraph {
  const namings = [...grid.agents.values()].flatMap((
    entry,
  ) => [...namingsOf(entry, grid), ...callsOf(entry, grid, calls)]);
  const hubs: GraphHub[] = [];
  const links: GraphLink[] = [];
  for (const group of gather(namings)) {
    const direct = directLinks(group);
    const hub = hubOf(group, grid, `hub ${hubs.length}`);
    // Use a hub if it needs no more arrows than direct links, and at least three. It also shows
    // that its agents are peers.
    const isWorthIt = hub.links.length <= direct.length && hub.links.length >= 3;
    if (isWorthIt) hubs.push(hub.hub);
    for (const link of isWorthIt ? hub.links : direct) links.push(link);
  }
  const byBox = Map.groupBy(grid.agents.values(), ({ box }) => box);
  const boxes = grid.boxes.map((box) => ({
    box,
    agents: (byBox.get(box) ?? []).map(({ id, type }) => ({ id, type, ...spreads?.get(id) })),
  }));
  return { boxes, hubs, links: pair(links) };
}

function namingsOf(entry: AgentEntry, grid: Grid): Naming[] {
  const routes = routeNamings(entry, grid);
  const reached = new Set<AgentId>(routes.flatMap(({ targets }) => targets));
  const attrs = Object.entries(entry.attrs).flatMap(([label, value]): Naming[] => {
    // Skip agents that a route already names, since the route says more.
    const targets = agentsNamed(value, grid).filter((id) => id !== entry.id && !reached.has(id));
    return targets.length === 0 ? [] : [{ kind: "attrs", from: entry.id, label, targets }];
  });
  return [...routes, ...attrs];
}

function callsOf({ id, type }: AgentEntry, grid: Grid, calls?: CallsByType): Naming[] {
  const targets = [...calls?.get(type) ?? []].flatMap((name) =>
    grid.agents.get(name as AgentId)?.id ?? []
  );
  return targets.length === 0 ? [] : [{ kind: "calls", from: id, label: "calls", targets }];
}

function routeNamings({ id, routes }: AgentEntry, grid: Grid): Naming[] {
  const namings: Naming[] = [];
  // Routes that are named after their only target are merged into one, without a name.
  const plain = new Map<string, AgentId[]>();
  for (const [virtual, targets] of routes) {
    const known = targets.filter(({ agent }) => grid.agents.has(agent));
    const [only] = known;
    if (known.length === 1 && only !== undefined && String(only.agent) === String(virtual)) {
      plain.getOrInsert(portsOf(known), []).push(only.agent);
    } else if (known.length > 0) {
      const label = [virtual, portsOf(known)].filter((part) => part !== "").join(", ");
      namings.push({ kind: "route", from: id, label, targets: known.map(({ agent }) => agent) });
    }
  }
  for (const [label, targets] of plain) namings.push({ kind: "route", from: id, label, targets });
  return namings;
}

// Agents that use typed messages have no ports: the grid says 0.
function portsOf(targets: readonly Target[]): string {
  const ports = [...new Set(targets.map(({ port }) => port))].filter((port) => port !== 0);
  return ports.length === 0 ? "" : `port ${ports.join(" ")}`;
}

// The agents that an attr's value names: a list of ids, or one id that is not a number. A single
// number could mean anything.
function agentsNamed(value: Json, grid: Grid): AgentId[] {
  const find = (item: Json) =>
    grid.agents.get((typeof item === "number" ? String(item) : item) as AgentId)?.id;
  if (Array.isArray(value)) {
    const found = value.map(find);
    return found.includes(undefined) ? [] : [...new Set(found.flatMap((id) => id ?? []))];
  }
  const id = typeof value === "string" && !/^\d+$/.test(value) ? find(value) : undefined;
  return id === undefined ? [] : [id];
}

/**
 * Groups namings with the same name and the same agents, whether or not an agent's list includes
 * itself.
 */
function gather(namings: readonly Naming[]): Naming[][] {
  const keyOf = ({ kind, label }: Naming, ids: Iterable<AgentId>) =>
    JSON.stringify([kind, label, [...new Set(ids)].sort()]);
  const closureOf = (naming: Naming) => keyOf(naming, [...naming.targets, naming.from]);
  const closures = Map.groupBy(namings, closureOf);
  const groups = Map.groupBy(namings, (naming) => {
    const closure = closureOf(naming);
    return (closures.get(closure)?.length ?? 0) > 1 ? closure : keyOf(naming, naming.targets);
  });
  return [...groups.values()];
}

function directLinks(group: readonly Naming[]): GraphLink[] {
  return pair(
    group.flatMap(({ kind, from, label, targets }) =>
      targets.map((to): GraphLink => ({ kind, from, to, label }))
    ),
  );
}

/** Merges each pair of opposite links into one. */
function pair(links: readonly GraphLink[]): GraphLink[] {
  const paired: GraphLink[] = [];
  // The links that have no opposite yet, keyed by their kind and ends.
  const waiting = new Map<string, { back?: string }[]>();
  const waitingAt = (...key: string[]) => waiting.getOrInsert(JSON.stringify(key), []);
  for (const link of links.map((link) => ({ ...link }))) {
    const { kind, from, to, label, back } = link;
    const opposite = from === to ? undefined : waitingAt(kind, to, from).shift();
    if (opposite !== undefined) opposite.back = label;
    else {
      paired.push(link);
      if (back === undefined) waitingAt(kind, from, to).push(link);
    }
  }
  return paired;
}

function hubOf(
  group: readonly Naming[],
  grid: Grid,
  name: string,
): { hub: GraphHub; links: GraphLink[] } {
  const sources = new Set(group.map(({ from }) => from));
  const targets = new Set(group.flatMap((naming) => naming.targets));
  const members = [...new Set([...sources, ...targets])];
  const [{ kind, label } = { kind: "route" as const, label: "" }] = group;
  const [home, ...others] = new Set(members.map((id) => grid.agents.get(id)?.box));
  const links = members.map((id): GraphLink => {
    if (!sources.has(id)) return { kind, from: name, to: id, label: "" };
    return { kind, from: id, to: name, label: "", ...targets.has(id) ? { back: "" } : {} };
  });
  return { hub: { name, label, box: others.length === 0 ? home : undefined }, links };
}
