// Turns a sandbox's answer into a batch as the box's own host would make it. The sender is always the agent itself, and
// outputs go only to devices that the agent declared.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { boxItself, isConfigAgent } from "../../../core/grid/change.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Envelope, Output } from "../../../core/messages/envelope.ts";
import { type AgentId, isToken } from "../../../core/id.ts";
import type { SandboxBatch, SandboxOutput } from "./protocol.ts";

/** Its mail, except what could change the grid. The box looks up where the receivers live. */
export function sendsOf(agent: AgentId, batch: SandboxBatch): Envelope[] {
  return batch.sends.flatMap(({ to, message }) =>
    isToken(to) && !isConfigAgent(to) && to !== boxItself
      ? [{ from: agent, to: to as AgentId, message: message as AnyMessage }]
      : []
  );
}

/** Its outputs, and the devices of those that were refused. */
export function outputsOf(
  agent: AgentId,
  batch: SandboxBatch,
  { devices = [] }: AgentDefinition,
): { taken: Output[]; refused: string[] } {
  const taken: Output[] = [];
  const refused: string[] = [];
  for (const each of batch.outputs) {
    const output = devices.includes(each.device) ? inOwnFolder(agent, each) : undefined;
    if (output === undefined) refused.push(each.device);
    else taken.push({ agent, output });
  }
  return { taken, refused };
}

// All agents of a box share one folder for files, and a sandboxed agent must not replace the files of others.
function inOwnFolder(agent: AgentId, output: SandboxOutput): SandboxOutput | undefined {
  if (output.device !== "file") return output;
  const steps = output.output.path.split(/[\\/]/);
  if (steps.includes("..") || steps[0] === "") return undefined;
  const path = `sandbox/agent_${encodeURIComponent(agent)}/${output.output.path}`;
  return { ...output, output: { ...output.output, path } };
}
