// The runs of workflows by status, for `ovid status` and the page of `ovid watch`.

import { type RunsByStatus, sumRuns } from "../../core/contract/run_statuses.ts";
import type { AgentReport } from "../../core/host/findings.ts";
import { count } from "../../core/text/wording.ts";
import type { LineOf } from "./pending.ts";

/** The runs of one agent or shard, as phrases. */
export function countRuns(reported: RunsByStatus): string[] {
  const runs = sumRuns([reported]);
  if (runs === null) return ["counts its runs"];
  const parts = Object.entries(runs ?? {}).filter(([, amount]) => amount > 0)
    .map(([status, amount]) => `${amount} ${status}`);
  return parts.length === 0 ? [] : [`runs (${parts.join(", ")})`];
}

/** A line for each workflow with failed runs. It is no warning, since a run may fail on purpose. */
export function pointToFailedRuns(
  agents: ReadonlyMap<string, readonly AgentReport[]>,
  lineOf: LineOf,
): string[] {
  return [...agents].flatMap(([agent, parts]) => {
    const { failed = 0 } = sumRuns(parts.map(({ findings }) => findings.runs)) ?? {};
    const command = `${lineOf("entities", agent)} --where status=failed`;
    return failed === 0 ? [] : [`${agent} has ${count(failed, "failed run")}: see ${command}`];
  });
}
