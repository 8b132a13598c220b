// The options of `defineAgent`.

import type { Agent } from "../contract/agent.ts";
import type { AgentDefinition } from "../contract/definition.ts";
import { isWorkflow } from "../contract/is_workflow.ts";
import { type OptionTable, validateOptions } from "../text/option_table.ts";
import { isOwnPart } from "../contract/own_parts.ts";

const agentOptions: OptionTable<Agent> = {
  type: true,
  version: true,
  doc: true,
  attrs: true,
  protocol: true,
  strict: true,
  recover: true,
  unknownFields: true,
  ports: true,
  routes: true,
  timers: true,
  requiredAlarms: true,
  early: true,
  fromClients: true,
  replica: true,
  record: true,
  devices: true,
  calls: true,
  asks: true,
  requests: true,
  queries: true,
  volatile: true,
  keyedBy: true,
  rows: true,
  index: true,
  sortable: true,
  search: true,
  unique: true,
  timeline: true,
  verify: true,
  activities: true,
  durable: true,
  apply: true,
  init: true,
  prepare: true,
  start: true,
  on: true,
  onAnswer: true,
  onTimeout: true,
  onFailure: true,
  onResult: true,
  onTimer: true,
  onDevice: true,
  onStop: true,
  status: true,
  check: true,
  upgrade: true,
};

/** `defineWorkflow` and `defineService` add these fields to the agents that they make. */
const workflowFields = { ...agentOptions, input: true, output: true };
const serviceFields = { ...agentOptions, expand: true };

/** Describes the first unknown option of a definition; undefined if it has none. */
export function validateAgentOptions(definition: AgentDefinition): string | undefined {
  const given = Object.fromEntries(
    Object.entries(definition).filter(([, value]) => !isOwnPart(value)),
  );
  if ("expand" in given) return validateOptions(given, serviceFields);
  return validateOptions(given, isWorkflow(definition) ? workflowFields : agentOptions);
}
