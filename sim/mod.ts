/**
 * Scenarios for `ovid sim`, with invariants, workloads and models, and the parts of a simulated world. `ovid` itself has
 * the world and the rig.
 *
 * @module
 */

export type { PlainAgent, PlainRoutes } from "./plain_grid.ts";
export type { Effects, RigOptions, Sent, Written } from "./rig.ts";
export { type HttpWorld, SimulatedExchange, SimulatedHttp } from "./http.ts";
export type { Failure, RunUntilOptions } from "./world.ts";
export type { Delay } from "./chance.ts";
export type { DiskCounters, DiskOptions } from "./disk.ts";
export type { Late, NetworkCounters, NetworkOptions } from "./network.ts";
export type { Observer, Transcript } from "./transcript.ts";
export {
  type BoxEvent,
  type Fate,
  formatEvent,
  type LinkEvent,
  type Mail,
  type WorldEvent,
} from "./world_event.ts";
export { retell, type RetellOptions, type Teller } from "./golden.ts";
export { type Story, storyOf } from "./story.ts";
export { type Cast, type CastOptions, defineCast, type Typed } from "./cast.ts";
export { kvsCast } from "../proofs/kvs/cast.ts";
export { vrCast } from "../proofs/vr/cast.ts";
export {
  defineScenario,
  type Definitions,
  type Exposure,
  type Play,
  type Scenario,
  type Seldom,
  type Sizes,
  type Stage,
} from "./scenario.ts";
export {
  type AgentView,
  defineInvariant,
  type Invariant,
  type NamedInvariant,
  type View,
} from "./invariant.ts";
export { type Asked, defineWorkload, type Workload } from "./workloads/workload.ts";
export { gridScenario, type GridSimulation } from "./grid_scenario.ts";
export { type CheckedSimulation, checkSimulation } from "../core/config/check_simulation.ts";
export type { MailSettings, Simulation, TerminalSettings } from "../core/config/simulation.ts";
export type { FaultKind } from "../core/config/fault_kinds.ts";
export type { Chase, Climate, Isolation } from "./fault_schedule.ts";
export type { Count, Quorum } from "./injector.ts";
export { type Call, History, historyLines, parseHistory } from "./history.ts";
export { type CheckLimits, checkLinearizable, type Verdict, verdictLines } from "./linearizable.ts";
export type { Premise } from "./linearizable_clash.ts";
export {
  counterModel,
  kvModel,
  machineModel,
  type Model,
  type Passage,
} from "./linearizable_model.ts";
export type { OneWay } from "./boxes.ts";
export type { Clock } from "./clock.ts";
export type { StackOf } from "./thrown.ts";
