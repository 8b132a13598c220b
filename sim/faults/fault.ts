// The type of an entry in fault_table.ts. It makes the compiler ask for each part of a new fault.

import type { FaultKind } from "../../core/config/fault_kinds.ts";
import type { Simulation } from "../../core/config/simulation.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Random } from "../../core/random.ts";
import type { Climate, FaultAct, FaultScene, FaultStep } from "./schedule.ts";

/** The facts about a scenario that decide which faults its runs may have. */
export interface ScenarioTraits {
  /** Whether it has replicated groups. */
  readonly hasGroups: boolean;
  /** Whether it says which notes a new leader emits. */
  readonly hasLeaders: boolean;
  /** Whether the replicas of its groups may have stores. */
  readonly hasStores: boolean;
  /** Whether several boxes form a quorum or a group, or run the peers of a protocol. */
  readonly hasServers: boolean;
  /** Whether any agent has `onStop`. */
  readonly hasOnStop: boolean;
  /** Whether it has stand-ins, which play the activities of its agents. */
  readonly hasStandIns: boolean;
  readonly hasAlarms: boolean;
  /** Whether it rehearses an upgrade of the code. */
  readonly isUpgrade: boolean;
  /** Whether it rehearses a change of the grid. */
  readonly isChange: boolean;
  /** See `Scenario.wrongClocks`. */
  readonly wrongClocks: "host" | "all" | undefined;
}

/** The facts about a grid file that decide which faults its runs may have. */
export interface GridTraits {
  /** The definitions of the agents that the file names. */
  readonly agents: readonly AgentDefinition[];
  /** The file's `simulation.faults`. */
  readonly settings: Simulation["faults"];
  /** Whether any agent has a stand-in for its activities. */
  readonly hasStandIns: boolean;
  /** Whether any agent has a `leaseMs` other than 0. */
  readonly hasLeases: boolean;
  /** Whether any agent is a replica that leaves reads to rounds of heartbeats. */
  readonly hasReplicas: boolean;
}

/** When runs may have a fault. All the conditions that are given must hold. */
export interface FaultConditions {
  /** A condition for every scenario, also for that of a grid file. */
  scenario?(traits: ScenarioTraits): boolean;
  /** A further condition for the scenario of a grid file. */
  grid?(traits: GridTraits): boolean;
  /** A grid file that spares one of these kinds spares this fault too. `--without` does not. */
  readonly unlessGridSpares?: readonly FaultKind[];
}

/** The parts that every fault has. */
export interface FaultBase {
  /** What it does, in Markdown, for the table in docs/reference/simulator.md. */
  readonly does: string;
  /**
   * The faults of which this one is a special case. Sparing or omitting any of them omits it too.
   * List each fault that looks the same to an agent. Otherwise this one fails a correct grid that
   * does not promise to survive the other.
   */
  readonly needs: readonly FaultKind[];
  readonly applies: FaultConditions;
  /** The share of seeds that have it. `churnShare` stands for the seeds that have churn. */
  readonly share: number | "churnShare";
  /**
   * Whether a run with churn may have it too. Churn decides by itself when boxes and links fail.
   * With random failures on top, few leaders would make progress.
   */
  readonly besideChurn: boolean;
  /** Whether a run that has no other fault counts as calm: see `RunPlan.isCalm`. */
  readonly isCalm: boolean;
}

/** The acts of one kind of fault. */
export type ActOf<Kind extends FaultKind> = FaultAct & { readonly kind: Kind };

/** A step of a schedule that has no number yet. */
export type DrawnStep<Act extends FaultAct> = Omit<FaultStep, "id" | "act"> & { readonly act: Act };

/** A fault that happens in steps of the schedule, which injector.ts carries out. */
interface Scheduled<Kind extends FaultKind> extends FaultBase {
  /** Draws the fault's steps in one run, with a generator that no other fault uses. */
  readonly steps: (random: Random, scene: FaultScene) => DrawnStep<ActOf<Kind>>[];
  /**
   * Steps are numbered by rank, and then by time. A new fault gets a rank above all others, so that
   * `--steps` keeps selecting the same steps of existing seeds.
   */
  readonly rank: number;
  /** Whether a step lasts for a while, so that reports print its duration. */
  readonly lasts: boolean;
  /** What a step does, for reports. */
  describe(act: ActOf<Kind>): string;
}

/** A fault that has no steps, and is equally severe throughout a run. */
interface Constant extends FaultBase {
  /** Draws how severe the fault is in one run. draw.ts puts the number into the fault profile. */
  severity(random: Random, climate: Climate): number;
}

/** The kinds of faults that have steps: those with a member in `FaultAct`. */
export type ScheduledFault = FaultKind & FaultAct["kind"];

/** The kinds of faults that a run only has or lacks. The code that injects them draws the rest. */
type SwitchedFault = "tornTail" | "straggler" | "coldStart";

/** The kinds of faults that have a severity. */
export type ConstantFault = Exclude<FaultKind, ScheduledFault | SwitchedFault>;

/** The entry of one kind of fault. */
export type FaultDefinition<Kind extends FaultKind> = Kind extends ScheduledFault ? Scheduled<Kind>
  : Kind extends ConstantFault ? Constant
  : FaultBase;
