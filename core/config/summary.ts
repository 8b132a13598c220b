// Summarises what a grid would run: its boxes, their agents, and the targets of each agent.

import { type AgentEntry, agentsOf, type Grid, type Target } from "../grid/grid.ts";
import type { LookUp } from "./shape.ts";
import { count, inColumns, plural } from "../text/wording.ts";

/**
 * The boxes of a grid with their agents, types and routes, as lines of text without a line feed at the end. The
 * same grid gives the same text.
 *
 * @param nameOf Gives the agent that a part belongs to, so that an agent with `boxes` counts once.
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
export function summariseGrid(
  grid: Grid,
  lookUp: LookUp,
  nameOf: (id: string) => string = (id) => id,
): string {
  const rows = grid.boxes.map((box) =>
    agentsOf(grid, box).flatMap((entry) => rowsOf(entry, lookUp))
  );
  const lines = inColumns(rows.flat());
  const agents = new Set(grid.agents.keys().map(nameOf)).size;
  const parts = agents === grid.agents.size ? "" : `, running as these ${grid.agents.size} parts`;
  return [
    `${count(agents, "agent")} in ${plural(grid.boxes.length, "box", "boxes")}${parts}`,
    ...grid.boxes.flatMap((box, index) => [
      box,
      ...lines.splice(0, rows[index]?.length).map((line) => `  ${line}`),
    ]),
  ].join("\n");
}

/** The lines of an agent: id, type, devices, route. Its further routes stand below the first. */
function rowsOf(entry: AgentEntry, lookUp: LookUp): string[][] {
  const shape = lookUp(entry.type);
  const devices = shape !== undefined && "devices" in shape ? shape.devices ?? [] : [];
  const routes = [...entry.routes].map(([virtual, targets]) =>
    `${virtual} -> ${describeTargets(targets)}`
  );
  const first = [entry.id, entry.type, devices.join(" "), routes[0] ?? ""];
  return [first, ...routes.slice(1).map((route) => ["", "", "", route])];
}

function describeTargets(targets: readonly Target[]): string {
  if (targets.length === 0) return "no agent";
  // Only text has a port; port 0 is what a list of agents has.
  return targets.map(({ agent, port }) => port === 0 ? agent : `${agent} port ${port}`).join(", ");
}
