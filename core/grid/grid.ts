// The grid as the rest of Ovid sees it: all boxes and agents of one config file, parsed and checked.

import type { Json } from "../data/data.ts";
import type { Handover } from "./handover.ts";
import type { AgentId, BoxId, VirtualId } from "../id.ts";
import {
  agentOfGroup,
  formerOf,
  groupOf,
  importerOf,
  nameOfProxy,
  proxyOn,
  roleOf,
  wholeType,
} from "./parts.ts";

/** One agent behind a virtual destination, and the port at which text reaches it. */
export interface Target {
  /** The agent that the mail goes to. */
  readonly agent: AgentId;
  /** The port for text; typed messages do not use it. */
  readonly port: number;
}

/**
 * How the code of an agent is run.
 *
 * @internal
 */
export interface AgentSettings {
  /** The module with the code of its activities, as written: a path below the folder of the grid file. */
  readonly activities?: string;
  /** Whether `ovid box` runs its activities in the box, and not in a process of their own. */
  readonly activitiesInBox?: boolean;
  /** For an agent with `keyedBy`: how many megabytes of its entities, as text, are kept in memory; default: a share of 80, at least 32. */
  readonly cacheMb?: number;
  /**
   * How long one of its handlers may run before it is interrupted; default 25,000, or 10,000 with
   * `boxes`.
   */
  readonly handlerMs?: number;
  /**
   * Only in a grid that formats 5 to 7 have stored. It has no effect, but the fingerprint covers it.
   *
   * @internal
   */
  readonly compatibility?: string;
  /** Whether the plugin with its type runs in a sandbox; default false. */
  readonly sandbox?: boolean;
}

/** An agent of the grid. */
export interface AgentEntry extends AgentSettings {
  /** The key of its entry in the grid file. */
  readonly id: AgentId;
  /** A built-in name, an entry of `plugins`, a file of a plugin folder, or a relative path. */
  readonly type: string;
  /** The box that runs it. */
  readonly box: BoxId;
  /** As written in the file; the agent's schema converts them for its handlers. */
  readonly attrs: { readonly [name: string]: Json };
  /** The agents behind each destination that it sends to, in the order of the file. */
  readonly routes: ReadonlyMap<VirtualId, readonly Target[]>;
  /**
   * The result of `omittedRoutesOf`, for an executor's or a sandbox's partial copy of the grid.
   *
   * @internal
   */
  readonly omittedRoutes?: readonly string[];
  /**
   * Set for an agent that stands for a client in a simulation: if a handler throws for its message, only that fails.
   *
   * @internal
   */
  readonly isClient?: true;
  /**
   * Set in the stages of a change in which it helps to move an agent. Unlike its attrs, this changes without a restart.
   *
   * @internal
   */
  readonly handover?: Handover;
}

/**
 * The files by which boxes and clients prove who they are, relative to the grid file. `{name}` in a path stands for the
 * name of each: `10.0.0.1_5000` for a box, `client` for a client.
 */
export interface GridSecurity {
  /** The certificate of the authority that signs all others. */
  readonly ca: string;
  /** The certificate of the box or client. */
  readonly cert: string;
  /** The private key of `cert`. */
  readonly key: string;
}

/** How boxes reach each other, if not by a connection between any two. */
export interface GridLinks {
  /**
   * The address of a NATS server: `nats://10.0.0.9:4222` or `tls://...`, with a user and password if it wants them.
   * The servers of a cluster have commas between them.
   */
  readonly nats: string;
}

/** A whole grid. */
export interface Grid {
  /** Where it was read from, absolute; empty for a grid made by a program. */
  readonly file: string;
  /** All agents by their ids, in the order of the file. */
  readonly agents: ReadonlyMap<AgentId, AgentEntry>;
  /** The boxes that agents live on, ascending by bytes. */
  readonly boxes: readonly BoxId[];
  /** Plugin name -> path, as written. */
  readonly plugins: ReadonlyMap<string, string>;
  /** Present if boxes and clients talk by mutual TLS. */
  readonly security?: GridSecurity;
  /** Present if boxes do not connect to each other. */
  readonly links?: GridLinks;
}

/**
 * Renames the keys of a box's data from the agents' names on disk to their names in this grid. The
 * old data of an agent that now has `boxes` belong to its "former" part, and data that are arriving
 * on `box` to its importer.
 */
export function byPresentNames<T>(
  entries: Iterable<readonly [AgentId, T]>,
  { agents }: Grid,
  box?: BoxId,
): Map<AgentId, T> {
  function presentName(id: AgentId): AgentId {
    const importer = agents.get(importerOf(id));
    if (importer?.handover !== undefined && importer.box === box) return importer.id;
    return roleOf(agents.get(formerOf(id))?.type ?? "") === "former" ? formerOf(id) : id;
  }
  return new Map(Array.from(entries, ([id, value]) => [presentName(id), value]));
}

/** The name under which an agent's records are written. */
export function diskNameOf({ id, type }: AgentEntry): AgentId {
  return roleOf(type) === "importer" ? groupOf(id) as AgentId : id;
}

/** The name that an agent has in its grid file. For an executor, that of the agent that it runs. */
export function ownNameOf({ id, type, attrs }: AgentEntry): AgentId {
  return roleOf(type) === "executor" ? attrs.name as AgentId : id;
}

/**
 * The agents of the grid file that live on a box, each with its entries there. An agent with
 * `boxes` has an executor for each of its shards, and its other parts are left out.
 */
export function ownAgentsOn(grid: Pick<Grid, "agents">, box: string): Map<string, AgentEntry[]> {
  const entries = grid.agents.values().filter((entry) => entry.box === box).toArray();
  const isExecutor = ({ type }: AgentEntry) => roleOf(type) === "executor";
  const groups = new Set(entries.filter(isExecutor).map(({ id }) => groupOf(id)));
  // A client has no role of its own, and is known by its group.
  const isPart = ({ id, type }: AgentEntry) =>
    roleOf(type) !== undefined || groups.has(groupOf(id));
  return Map.groupBy(
    entries.filter((entry) => isExecutor(entry) || !isPart(entry)),
    (entry) => isExecutor(entry) ? agentOfGroup(groupOf(entry.id)) : entry.id,
  );
}

/** The box of sandboxed agents, as the host of the other agents sees it. */
export const sandboxBox = "sandbox" as BoxId;

/** Whether mail to `name` from `box` itself reaches an agent of that box. */
export function isOn(box: BoxId, name: AgentId, { agents }: Grid): boolean {
  return (agents.get(name) ?? agents.get(proxyOn(box, name)))?.box === box;
}

/** What lives on one box. An agent on several boxes has several parts there, `tickets/1` for one, and is named once. */
export function namesOn(grid: Grid, box: BoxId): string[] {
  const ids = agentsOf(grid, box).map(({ id }) => id).filter((id) =>
    nameOfProxy(box, id) === undefined
  );
  const parts = Map.groupBy(ids, groupOf);
  return [...parts].flatMap(([name, ids]) => name === "" || ids.length === 1 ? ids : [name]);
}

/** The agents of one box, in the grid's order. */
export function agentsOf(grid: Grid, box: BoxId): AgentEntry[] {
  return [...grid.agents.values()].filter((entry) => entry.box === box);
}

/** The type that the grid file gives an agent, also one on several boxes; undefined for a client. */
export function typeOf(id: AgentId, { agents, boxes }: Grid): string | undefined {
  const own = agents.get(id);
  if (own !== undefined) return own.type;
  for (const box of boxes) {
    const proxy = agents.get(proxyOn(box, id));
    if (proxy !== undefined) return wholeType(proxy.type);
  }
}
