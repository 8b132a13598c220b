// The names of `ovid` that are not deprecated.

export type {
  Agent,
  AgentParts,
  AnyMessage,
  AskOptions,
  Context,
  ContextOf,
  Protocol,
  Received,
  State,
  StateOf,
} from "../core/contract/agent.ts";
export type { Compatibility } from "../core/contract/compatibility.ts";
export {
  type ActivityContext,
  type ActivityDeclaration,
  type ActivityDeclarations,
  type ActivityQueue,
  type ActivityResult,
  NonRetryableError,
} from "../core/contract/activity.ts";
export { RetryAfterError } from "../core/contract/retry_after.ts";
export type { Activities, ActivityContextOf } from "../core/contract/activity_types.ts";
export { type AgentDefinition, defineAgent } from "../core/definitions/define.ts";
export { defineWorkflow } from "../core/workflow/define.ts";
export {
  CancelledError,
  type Flow,
  type FlowOf,
  StepFailedError,
  type Task,
  type Workflow,
} from "../core/workflow/flow.ts";
export type { RunStatus } from "../core/workflow/run.ts";
export { historyOf, type RunHistory } from "../core/workflow/views.ts";
export { text } from "../core/contract/text.ts";
export type { TimelineEntry } from "../core/contract/timeline.ts";
export type { DeepReadonly, Json } from "../core/data/data.ts";
export { type AgentId, agentId, type VirtualId, virtualId } from "../core/id.ts";
export { randomInteger } from "../core/random.ts";
export { plainGrid } from "../sim/world/plain_grid.ts";
export { Box } from "../box/box.ts";
export type { BoxOptions, Guest } from "../box/box_options.ts";
export { type Rig, rig } from "../sim/rig/rig.ts";
export { World } from "../sim/world/world.ts";
export type { WorldOptions } from "../sim/world/world.ts";
