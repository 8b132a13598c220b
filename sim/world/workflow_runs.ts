// Finds the runs of workflows in a simulated grid.

import { isWorkflow } from "../../core/contract/is_workflow.ts";
import type { CodeLines } from "../../core/contract/timeline.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { ownNameOf } from "../../core/grid/grid.ts";
import type { Work } from "../../core/host/records/ledger.ts";
import { agentIn } from "../../core/host/whole_agents.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { isOpen, type Run } from "../../core/workflow/run.ts";
import { inHandlers, muted, takeRefusal } from "./ambient.ts";
import type { World } from "./world.ts";

/** An agent or a shard that runs. */
interface Running {
  readonly definition: AgentDefinition | undefined;
  readonly state: object;
}

/** No time is skipped for the alarm that deletes an ended run: invariants would then find none. */
export const isRetention = ({ definition }: Running, work: Work): boolean =>
  work.kind === "alarm" && work.name === "delete" && isWorkflow(definition);

/** Empty for any other agent. */
export function openRunsOf({ definition, state }: Running): [key: string, run: Run][] {
  if (!isWorkflow(definition)) return [];
  return [...fieldsOf(state).durable as Map<string, Run>].filter(([, run]) => isOpen(run));
}

/** Replays a run, to say where it is in its code. */
export function linesOfRun(
  definition: AgentDefinition | undefined,
  run: Run,
  key: string,
): CodeLines | undefined {
  const lines = muted(() => inHandlers(() => definition?.["~lines"]?.(run, key)));
  // A forbidden call in this replay must not be blamed on the next handler.
  takeRefusal();
  return lines;
}

/** Those of an agent of the grid file, on any box that runs it now. */
export function openRunsIn(world: World, agent: string): [key: string, run: Run][] {
  return [...world.grid.agents.values()].flatMap((entry) => {
    const role = roleOf(entry.type);
    if ((role ?? "executor") !== "executor" || ownNameOf(entry) !== agent) return [];
    const outer = world.inspect(entry.id);
    const running = outer?.status === "running" && (role ? agentIn(outer.state) : outer);
    return running ? openRunsOf(running) : [];
  });
}
