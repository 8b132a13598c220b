// Finds the agents that run in a simulated grid, and the runs of workflows in them.

import { isWorkflow } from "../../core/contract/is_workflow.ts";
import type { CodeLines } from "../../core/contract/timeline.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type AgentEntry, type Grid, ownNameOf } from "../../core/grid/grid.ts";
import type { Host } from "../../core/host/host.ts";
import type { Work } from "../../core/host/records/ledger.ts";
import { groupOf, roleOf } from "../../core/grid/parts.ts";
import type { AgentId } from "../../core/id.ts";
import { isOpen, type Run } from "../../core/workflow/run.ts";
import { inHandlers, muted, takeRefusal } from "./ambient.ts";
import type { World } from "./world.ts";
import { agentIn } from "../../core/host/inner_view.ts";

/** A running agent or shard. */
export interface RunningAgent {
  readonly definition: AgentDefinition;
  readonly state: object;
  /** The term of the agent's group; 0 on a single box. */
  readonly term: number;
  /** Whether the agent's group has committed all of its steps; true on a single box. */
  readonly isCommitted: boolean;
  /** The inner host in which the executor runs the agent; undefined on a single box. */
  readonly host?: Host | undefined;
}

/** An entry that may run an agent of the grid file: that agent itself, or an executor of it. */
export interface AgentPlace {
  readonly entry: AgentEntry;
  /** The agent's name in the grid file. */
  readonly agent: AgentId;
  /** The executor's group; undefined on a single box. */
  readonly group: string | undefined;
}

const runsOwnCode = ({ type }: AgentEntry): boolean => (roleOf(type) ?? "executor") === "executor";

/** By the agents of a grid, which never change. Checks look at all places after most events. */
const places = new WeakMap<Grid["agents"], readonly AgentPlace[]>();

/** The places of all agents of the grid file, in the order of the grid. */
export function placesIn({ agents }: Grid): readonly AgentPlace[] {
  return places.getOrInsertComputed(
    agents,
    () =>
      [...agents.values()].filter(runsOwnCode).map((entry) => ({
        entry,
        agent: ownNameOf(entry),
        group: roleOf(entry.type) && groupOf(entry.id),
      })),
  );
}

/** The entries that may run an agent of the grid file. */
export const placesOf = (grid: Grid, agent: string | undefined): AgentEntry[] =>
  placesIn(grid).filter((place) => place.agent === agent).map(({ entry }) => entry);

/** The agent of the grid file that an entry runs now. */
export function runningAt(world: World, entry: AgentEntry): RunningAgent | undefined {
  const outer = runsOwnCode(entry) ? world.inspect(entry.id) : undefined;
  if (outer?.status !== "running") return undefined;
  const { state, definition } = outer;
  return roleOf(entry.type) ? agentIn(outer) : { state, definition, term: 0, isCommitted: true };
}

/**
 * Whether `work` is the alarm that deletes an ended workflow run. Time is not skipped to that
 * alarm, since invariants would then find no runs.
 */
export const isRetention = ({ definition }: RunningAgent, work: Work): boolean =>
  work.kind === "alarm" && work.name === "delete" && isWorkflow(definition);

/** The open runs of a workflow; empty for any other agent. */
export function openRunsOf({ definition, state }: RunningAgent): [key: string, run: Run][] {
  if (!isWorkflow(definition)) return [];
  return [...fieldsOf(state).durable as Map<string, Run>].filter(([, run]) => isOpen(run));
}

/** Replays a run, to say where it is in its code. */
export function linesOfRun(
  definition: AgentDefinition | undefined,
  run: Run,
  key: string,
): CodeLines | undefined {
  return replayed(() => definition?.derived?.lines?.(run, key));
}

/** Calls a function that replays a run outside its handlers. */
export function replayed<T>(replay: () => T): T {
  const result = muted(() => inHandlers(replay));
  // A forbidden call in this replay must not be blamed on the next handler.
  takeRefusal();
  return result;
}

/** The open runs of a workflow of the grid file, on any box that runs it now. */
export function openRunsIn(world: World, agent: string): [key: string, run: Run][] {
  const running = placesOf(world.grid, agent).flatMap((entry) => runningAt(world, entry) ?? []);
  return running.flatMap(openRunsOf);
}
