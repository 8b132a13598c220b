// Finds the runs of workflows in a simulated grid.

import { isWorkflow } from "../../core/contract/is_workflow.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Work } from "../../core/host/records/ledger.ts";
import { rewindType } from "../../core/workflow/protocol.ts";
import { isOpen, type Run } from "../../core/workflow/run.ts";

/** An agent or a shard that runs. */
interface Running {
  readonly definition: AgentDefinition | undefined;
  readonly state: object;
}

/** Whether a message that a workflow takes from clients is one of its signals. */
export const isSignal = (type: string): boolean =>
  !["start", "result", "status", "cancel", rewindType].includes(type);

/** No time is skipped for the alarm that deletes an ended run: invariants would then find none. */
export const isRetention = ({ definition }: Running, work: Work): boolean =>
  work.kind === "alarm" && work.name === "delete" && isWorkflow(definition);

/** Empty for any other agent. */
export function openRunsOf({ definition, state }: Running): [key: string, run: Run][] {
  if (!isWorkflow(definition)) return [];
  return [...fieldsOf(state).durable as Map<string, Run>].filter(([, run]) => isOpen(run));
}
