// The host in which an executor runs its agent. To the agent it looks like the box of the grid: the same names, routes,
// clients and checks. All other agents are elsewhere, so that whatever it sends them comes back to the executor.

import { internalsOf } from "../../../core/host/handlers/context.ts";
import type { Json } from "../../../core/data/data.ts";
import type { AgentEntry, Grid } from "../../../core/grid/grid.ts";
import { Host, type HostOptions } from "../../../core/host/host.ts";
import type { AgentId, BoxId } from "../../../core/id.ts";
import { omittedRoutesOf } from "../../../core/grid/omitted_routes.ts";
import { groupOf, roleOf, shardIn, wholeType } from "../../../core/grid/parts.ts";
import { shardOf } from "../../../core/grid/shard.ts";
import { askingShardOf } from "../../../core/contract/tags.ts";
import { roomThrough } from "../../group/leader/full_disk.ts";
import { type ExecutorStep, replicaOf } from "./executor_state.ts";

const here = "here" as BoxId;
const elsewhere = "elsewhere" as BoxId;

/** The grid as the executor's agent sees it. */
function innerGridOf({ ctx, grid }: ExecutorStep): Grid {
  const { name } = ctx.attrs;
  const agents = new Map<AgentId, AgentEntry>();
  for (const entry of grid.agents.values()) {
    agents.set(entry.id, { ...entry, box: elsewhere });
    if (roleOf(entry.type) !== "executor") continue;
    // Another agent on several boxes is no client, though no entry has its name.
    const id = entry.attrs["name"] as AgentId;
    agents.set(id, { ...entry, id, type: wholeType(entry.type), box: elsewhere });
  }
  const routes = grid.agents.get(ctx.self)?.routes ?? new Map();
  // The executor's grid is as it was written, but a box may have taken the rules from its data.
  const { compatibility } = internalsOf(ctx).instance.rules;
  const attrs = ctx.attrs.agent as { [name: string]: Json };
  agents.set(name, {
    id: name,
    type: "own",
    box: here,
    routes,
    omittedRoutes: omittedRoutesOf(grid, ctx.self),
    attrs,
    compatibility,
  });
  return { file: "", agents, boxes: [], plugins: new Map() };
}

const innerDefinitionsOf = ({ definitions, inner }: ExecutorStep) =>
  new Map([...definitions, ["own", inner]]);

/** Updates the agent's routes to the executor's current grid. */
export function rerouteAgent(step: ExecutorStep, host: Host): void {
  host.reroute(innerGridOf(step), innerDefinitionsOf(step));
}

/** A host with the executor's agent, which is not built yet. */
export function newInnerHost(step: ExecutorStep): Host {
  const { state, ctx } = step;
  const { spans } = internalsOf(ctx).tracing;
  const host: Host = new Host({
    box: here,
    grid: innerGridOf(step),
    definitions: innerDefinitionsOf(step),
    seed: BigInt(Math.floor(ctx.random() * 2 ** 52)),
    isGuest: (id) => !host.grid.agents.has(id),
    wallNow: () => state.wallNow,
    checks: internalsOf(ctx).checks,
    room: () =>
      roomThrough(ctx, internalsOf(ctx).disk.roomOfGroups.size > 0 ? replicaOf(step) : undefined),
    monitor: internalsOf(ctx).monitor,
    holdsWork: internalsOf(ctx).holdsWork,
    acting: internalsOf(ctx).acting?.inner?.(),
    outerBudget: internalsOf(ctx).budget,
    defersWork: true,
    subscriberTables: state.subscriberTables,
    spans,
    needsCopies: true,
    recordsAttrs: false,
    attempts: state.attempts.running,
    format: () => state.format,
    ...shardingOf(step),
  });
  host.observer = spans && ((envelope) => spans.mail(envelope));
  return host;
}

/** The shard of an executor, and which of the messages that its agent sends to its own name are for another one. */
function shardingOf({ ctx, rules }: ExecutorStep): Pick<HostOptions, "shard" | "leavesBox"> {
  const own = shardIn(groupOf(ctx.self), ctx.attrs.name);
  if (own === undefined) return {};
  const { by, into, shard } = own;
  return {
    shard,
    leavesBox: (message) =>
      rules.leavesShard(shard, askingShardOf(message) ?? shardOf(message[by], into)),
  };
}
