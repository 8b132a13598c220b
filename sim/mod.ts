/**
 * Tests: {@linkcode rig} runs one agent, and {@linkcode simulate} a whole grid under faults. This
 * module also has scenarios for `ovid sim`, with invariants, workloads and models, and the parts of
 * a simulated world.
 *
 * @module
 */

export { type Rig, rig } from "./rig/rig.ts";
export { simulate } from "./simulate/simulate.ts";
export type { SimulationSummary } from "./simulate/search.ts";
export type { SimulateOptions } from "./simulate/options.ts";
export { SimulationError } from "./simulate/error.ts";
export { checkActivities } from "./activities/check_activities.ts";
export type {
  ActivitiesSummary,
  ActivityFunctions,
  CheckActivitiesOptions,
} from "./activities/options.ts";
export type { PlainAgent, PlainRoutes } from "./world/plain_grid.ts";
export type { Published } from "../core/host/subscriber_table.ts";
export type { Effects, RigOptions, RigRequest, Sent, Written } from "./rig/rig.ts";
export { type HttpWorld, SimulatedExchange, SimulatedHttp } from "./world/devices/http.ts";
export type { Failure, RunUntilOptions } from "./world/world.ts";
export type {
  EntityList,
  EntityView,
  FailedEntity,
  ListOptions,
  NumberedEntry,
  Paging,
  Preview,
  TimelineView,
  WorkAction,
  WorkView,
} from "../core/messages/inspection.ts";
export type { ValueCount } from "../core/messages/list_steps.ts";
export type {
  AnsweredList,
  CountByOptions,
  CountOptions,
  OrderBy,
  PageOptions,
  Where,
} from "../core/messages/list_types.ts";
export type { IndexedFields, IndexFields, IndexValue } from "../core/contract/index_fields.ts";
export type { Operator } from "./world/operator.ts";
export type { Delay } from "./world/chance.ts";
export type { DiskCounters, DiskOptions } from "./world/disk/disk.ts";
export type { Late, NetworkCounters, NetworkOptions } from "./world/network.ts";
export type { Observer, Transcript } from "./world/transcript.ts";
export {
  type BoxEvent,
  type Fate,
  formatEvent,
  type LinkEvent,
  type Mail,
  type WorldEvent,
} from "./world/event.ts";
export { retell, type RetellOptions, type Teller } from "./stories/golden.ts";
export { type Story, storyOf } from "./stories/story.ts";
export { type Cast, type CastOptions, defineCast, type Typed } from "./stories/cast.ts";
export { kvsCast } from "./scenarios/kvs/cast.ts";
export { vrCast } from "./scenarios/vr/cast.ts";
export {
  defineScenario,
  type Definitions,
  type Exposure,
  type Play,
  type Scenario,
  type Seldom,
  type Sizes,
  type Stage,
} from "./search/scenario.ts";
export {
  type AgentView,
  defineInvariant,
  type Invariant,
  type NamedInvariant,
  type Shown,
  type View,
} from "./checks/invariant.ts";
export {
  defineScriptedClient,
  type ScriptedAgents,
  type ScriptedClient,
  type ScriptedContext,
  type ScriptedStep,
} from "./workload/scripted_client.ts";
export { OperationError, type OperationErrorCode } from "../core/messages/operation_error.ts";
export { type Asked, defineWorkload, type Workload } from "./workload/workload.ts";
export { gridScenario, type GridSimulation } from "./grid/scenario.ts";
export { type CheckedSimulation, checkSimulation } from "./grid/check.ts";
export type { GridObject } from "./simulate/grid_object.ts";
export type { MailSettings, Simulation, TerminalSettings } from "../core/config/simulation.ts";
export type { FaultKind } from "../core/config/fault_kinds.ts";
export type { Chase, Climate, Groups, Isolation } from "./faults/schedule.ts";
export type { Count, Quorum } from "./faults/injector.ts";
export { type Call, History, historyLines, parseHistory } from "./checker/history.ts";
export {
  type CheckLimits,
  checkLinearizable,
  type Verdict,
  verdictLines,
} from "./checker/linearizable.ts";
export type { Premise } from "./checker/clash.ts";
export { counterModel, kvModel, machineModel, type Model, type Passage } from "./checker/model.ts";
export type { OneWay } from "./world/box/boxes.ts";
export type { Code, OldCode } from "./world/upgrade.ts";
export type { Clock } from "./world/clock.ts";
export type { StackOf } from "./world/thrown.ts";
export {
  type Callback,
  type CalledAgents,
  defineStandIn,
  type StandIn,
  type StandInContext,
  type StandInContextOf,
  type StandIns,
} from "./world/devices/stand_in.ts";
export type {
  ActivityFaults,
  ActivityWorld,
  SimulatedActivities,
} from "./world/devices/activities.ts";
export type { ActivityFault } from "../core/config/fault_kinds.ts";
export type { ThrowSite } from "../core/contract/activity.ts";
