// Summarises what a grid would run: its boxes, their agents, and the targets of each agent.

import { assert } from "../error.ts";
import { type AgentEntry, type Grid, ownAgentsOn, type Target } from "../grid/grid.ts";
import { roleOf, wholeType } from "../grid/parts.ts";
import { listNames } from "./counted.ts";
import type { LookUp } from "./shape.ts";
import { count, inColumns, plural } from "../text/wording.ts";

/**
 * The boxes of a grid with their agents, types and routes, as lines of text without a line feed at the end. The
 * same grid gives the same text. An agent with `boxes` has a line on each of them.
 *
 * @example
 * ```text
 * 3 agents in 2 boxes
 * 127.0.0.1:5000
 *   100  kvs_tty      terminal  1 -> 200 port 1
 *   200  kvs_client             1 -> 100 port 1
 *                               2 -> 300 port 1
 * 127.0.0.1:5001
 *   300  kvs_replica            200 -> 200 port 2
 * ```
 */
export function summariseGrid(grid: Grid, lookUp: LookUp): string {
  const own = grid.boxes.map((box) => [...ownAgentsOn(grid, box)]);
  const rows = own.map((agents) =>
    agents.flatMap(([name, entries]) => rowsOf(name, entries, lookUp))
  );
  const lines = inColumns(rows.flat());
  const agents = new Set(own.flat().map(([name]) => name)).size;
  return [
    `${count(agents, "agent")} in ${plural(grid.boxes.length, "box", "boxes")}`,
    ...grid.boxes.flatMap((box, index) => [
      box,
      ...lines.splice(0, rows[index]?.length).map((line) => `  ${line}`),
    ]),
  ].join("\n");
}

/** The lines of an agent: id, type, devices, route. Its further routes stand below the first. */
function rowsOf(name: string, entries: readonly AgentEntry[], lookUp: LookUp): string[][] {
  const [entry] = entries;
  assert(entry !== undefined, "an agent on a box has an entry");
  const type = wholeType(entry.type);
  const shape = lookUp(type);
  const devices = shape !== undefined && "devices" in shape ? shape.devices ?? [] : [];
  const routes = [...entry.routes].map(([virtual, targets]) =>
    `${virtual} -> ${describeTargets(targets)}`
  );
  const replicas = entries.length === 1 ? "replica" : `replicas of ${entries.length} shards`;
  const title = roleOf(entry.type) === "executor" ? `${name} (${replicas})` : name;
  const first = [title, type, devices.join(" "), routes[0] ?? ""];
  return [first, ...routes.slice(1).map((route) => ["", "", "", route])];
}

function describeTargets(targets: readonly Target[]): string {
  if (targets.length === 0) return "no agent";
  // Only text has a port; port 0 is what a list of agents has.
  if (targets.every(({ port }) => port === 0)) return listNames(targets.map(({ agent }) => agent));
  return targets.map(({ agent, port }) => port === 0 ? agent : `${agent} port ${port}`).join(", ");
}
