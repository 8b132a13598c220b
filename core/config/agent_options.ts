// The options of `defineAgent`. It ignores any other, and a plugin is not type-checked when it is loaded.

import type { Agent } from "../contract/agent.ts";
import { isWorkflow } from "../contract/is_workflow.ts";
import { isComposite } from "./composite.ts";
import type { AgentShape } from "./shape.ts";

/** The type makes the compiler ask for each new option. */
const options: Readonly<Record<keyof Agent, true>> = {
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
  asks: true,
  requests: true,
  queries: true,
  keyedBy: true,
  index: true,
  sortable: true,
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

export const agentOptions: readonly string[] = Object.keys(options);

/** The fields of a definition that are no options, and that Ovid has not added. */
export function unknownOptionsOf(definition: AgentShape): readonly string[] {
  // `defineWorkflow` refuses unknown options itself.
  if (isWorkflow(definition) || isComposite(definition)) return [];
  return definition["~unknownOptions"] ??
    Object.keys(definition).filter((name) =>
      !name.startsWith("~") && !Object.hasOwn(options, name)
    );
}
