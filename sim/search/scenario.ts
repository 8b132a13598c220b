// A scenario: a grid of some size, a workload for it, and what must be true of the answers. It does not choose the
// faults; it only says which ones it does not promise to survive.

import type { AimedFault, FaultKind, WorkFault } from "../../core/config/fault_kinds.ts";
import type { Json } from "../../core/data/data.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { isToken } from "../../core/id.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { Random } from "../../core/random.ts";
import type { History } from "../checker/history.ts";
import type { Model } from "../checker/model.ts";
import type { Aim } from "../faults/aimed.ts";
import type { Aiming, Count, Quorum } from "../faults/injector.ts";
import type { Chase, Climate, Groups, Isolation, WrongFile } from "../faults/schedule.ts";
import type { Entity } from "../report/narrative/entry.ts";
import type { StepObserver } from "../checks/purity/step_checks.ts";
import type { WorldEvent } from "../world/event.ts";
import type { GridStages } from "../world/staging.ts";
import type { StandIns } from "../world/devices/stand_in.ts";
import type { DiskOptions } from "../world/disk/disk.ts";
import type { StackOf } from "../world/thrown.ts";
import type { OldCode } from "../world/upgrade.ts";
import type { World } from "../world/world.ts";
import type { Protocol } from "./protocol.ts";
import type { Finding } from "../world/failure.ts";

/** The numbers that set the size of a run, by name. */
export type Sizes<S extends string> = { readonly [K in S]: number };

/** Where faults may strike. */
export interface Exposure {
  /** The boxes that are not those of clients, and so compare their clocks; default: the victims. */
  readonly ownBoxes?: readonly string[];
  /** Boxes that may crash, pause and so on; default: all. */
  readonly victims?: readonly string[];
  /** Boxes whose disks may be lost, and how many in one run; default: none. */
  readonly disks?: { readonly boxes: readonly string[]; readonly max: number };
  /** The quorum that is needed: after the safety phase a random set of boxes with one is healed. Default: all. */
  readonly quorum?: Quorum;
  /**
   * Moments for a crash: `append`, `sync`, names of notes, and `sync after NOTE`, when what belongs to the note is on
   * the disk; default: `append` and `sync`. At an `Isolation` the box does not crash, but is cut off.
   */
  readonly ambushes?: readonly (string | Isolation)[];
  /**
   * The moments of a change at which boxes crash, by kind: see {@linkcode Play.change}.
   *
   * @internal
   */
  readonly aims?: readonly (readonly Aim[])[];
  /** The leaders that some runs cut off, one after the other; default: none. */
  readonly chase?: Chase;
  /** The replicated groups, for the faults that only they have; default: none. */
  readonly groups?: Groups;
  /**
   * Whether each pause suspends a machine, so that its monotonic clock stands still and its wall clock goes on; default
   * false.
   */
  readonly suspends?: boolean;
  /** Faults that a grid of these sizes does not promise to survive, besides those of the scenario. */
  readonly spares?: readonly FaultKind[];
}

/** What a play has to work with. */
export interface Stage<S extends string> {
  /** The world of this run: send requests to it, and watch it. */
  readonly world: World;
  /** The sizes that the seed has drawn. */
  readonly sizes: Sizes<S>;
  /** How long the faults last, from the start of the run, in virtual milliseconds. */
  readonly safetyMs: number;
  /**
   * Whether the run has the fault `churn`.
   *
   * @internal
   */
  readonly hasChurn?: boolean;
  /**
   * How many times as long as usual the faults and the waits of this run are; default 1.
   *
   * @internal
   */
  readonly timeScale?: number;
  /**
   * Whether clients should ask at the same moments, and without pauses.
   *
   * @internal
   */
  readonly hasRaces?: boolean;
  /** Randomness for the play alone. */
  readonly random: Random;
  /** Where the play records what the clients saw. */
  readonly history: History;
  /** Counts something that the run has reached, or a fault that had an effect. */
  readonly count: Count;
  /**
   * Ends the run: something happened that must never happen. May be called at any time, also by an observer.
   *
   * @throws {Error} always.
   */
  violated(what: string): never;
  /** Says that something was too hard to judge. The run goes on, and is `unknown` unless another check fails. */
  readonly unjudged?: (what: string) => void;
  /** @internal */
  readonly observeSteps?: (observer: StepObserver) => void;
}

/**
 * The change of the grid in a run.
 *
 * @internal
 */
export interface ChangePlay {
  /** The boxes that are not lost for good. */
  readonly core: readonly string[];
  /** Whether all of them run the last grid. */
  isOver(): boolean;
  /** Where they are instead. */
  waitsFor(): string | undefined;
  /** Which of `Exposure.aims` an event is. */
  momentsOf(event: WorldEvent): readonly string[];
  /** Restarts a box from a wrong grid file. Returns false if that has to wait. */
  restartFrom(act: WrongFile): boolean;
}

/**
 * Further rounds of requests and of waiting, after the faults. Each has the full time for liveness.
 *
 * @internal
 */
export interface Rounds {
  /** Whether the next one wants to begin before the work of this one has ended. */
  readonly isDue: boolean;
  /** The faults are over, and this run may have rounds. */
  allow(): void;
  /** Returns false after the last round. */
  beginNext(): boolean;
}

/** The workload of one run, and its checks. */
export interface Play {
  /** @internal */
  readonly change?: ChangePlay;
  /** @internal */
  readonly aiming?: Aiming;
  /** @internal */
  readonly rounds?: Rounds;
  /** How many operations were answered; a run that ends with none has failed. */
  committed(): number;
  /** Whether all requests are answered; called after every event. */
  done(): boolean;
  /** The answers that are still missing, for the error when they do not come in time. */
  waitsFor?(): string | undefined;
  /**
   * The `Finding.subject` of what `waitsFor` describes; undefined if nothing is missing. Only plays
   * that users write lack it: see `subjectOfUsersPlay`.
   *
   * @internal
   */
  awaitedSubject?(): string | undefined;
  /** The activities and durable questions that have not ended, for the same error; undefined if all have. */
  pending?(): string | undefined;
  /** When an activity with `perSecond` last had its result. The run gets more time while such work advances. @internal */
  pacedAt?(): number;
  /**
   * The invariant that is broken, or that the run still waits for.
   *
   * @internal
   */
  broken?(): Finding | undefined;
  /**
   * The states to show with a failure, which has seen this.
   *
   * @internal
   */
  states?(seen: string): { readonly [name: string]: Json };
  /** Called when the faults are over for `core`. For other boxes they never end: stop waiting for those. */
  healed?(core: readonly string[]): void;
  /** Whether a box may lose its disk now without losing data that the grid promises to keep; default: always. */
  mayLose?(box: string): boolean;
  /**
   * Makes the client on this box ask something now, unless it is down or awaits an answer. The
   * fault `churn` also names the boxes of the servers to ask.
   */
  call?(box: string, servers?: readonly string[]): void;
  /** Makes the clients ask an entity before, at and after its alarm; undefined if those of this run do not. */
  readonly visit?: ((entity: Entity, inMs: number) => void) | undefined;
  /** Asks the replica on this box to lead its group. The fault `churn` does so often. */
  lead?(box: string): void;
  /** For the fault `idle`: skips to this long before the next alarm, and returns whether there was one. */
  skipToAlarm?(beforeMs: number): boolean;
  /**
   * Lets an operator act on some pending work.
   *
   * @internal
   */
  actOnWork?(kind: WorkFault, forMs: number): void;
  /** Which boxes to heal; default: any that hold a quorum. */
  core?(random: Random): readonly string[];
  /**
   * Called in half of all runs, once the core is healed: boxes of the core of which any two may stay cut off from each
   * other for good. The play must request nothing more that would not survive it. Default: none.
   */
  bridged?(): readonly string[];
  /** Whether all of the core has caught up and agrees; called after every event once all is answered. */
  converged?(): boolean;
  /** The model that must explain the history; without it the history is not checked. */
  readonly model?: Model<unknown>;
  /** Judges the whole run, by throwing or by `violated`. */
  conclude?(): void;
}

/** What a user's play waits for. It may name that before a colon in the text of `waitsFor`. */
export function subjectOfUsersPlay(play: Play): string | undefined {
  return play.waitsFor?.()?.split(":", 1)[0];
}

/** Types of agents, by name or as a list. */
export type Definitions = readonly AgentDefinition[] | ReadonlyMap<string, AgentDefinition>;

/** What a run is about. Give it to {@linkcode defineScenario}. */
export interface Scenario<S extends string = string> extends Climate {
  /** A name without white space, for reports and `ovid sim`. */
  readonly name: string;
  /** What it shows, a sentence or two. */
  readonly doc: string;
  /** The minimum and maximum of each size; a seed draws from this range, and shrinking goes towards the minimum. */
  readonly sizes: { readonly [K in S]: readonly [least: number, most: number] };
  /** The grid for a run of these sizes. */
  grid(sizes: Sizes<S>): Grid;
  /** See `WorldOptions.laterGrid`. */
  laterGrid?(sizes: Sizes<S>): Grid;
  /** The types of all agents. */
  readonly definitions: Definitions;
  /** Replaces `definitions` where the agents depend on the sizes. */
  definitionsFor?(sizes: Sizes<S>): Definitions;
  /** What plays the activities of each agent that has any. */
  readonly standIns?: StandIns;
  /** When its runs begin, as `date` in the "simulation" of a grid. */
  readonly date?: string;
  /** Whether its agents may set alarms, so that runs have the fault `idle`: see `Play.skipToAlarm`. */
  readonly hasAlarms?: boolean;
  /**
   * The faults that `Play.actOnWork` and `Play.aiming` are called for; default: none.
   *
   * @internal
   */
  readonly workFaults?: readonly (WorkFault | AimedFault)[];
  /**
   * Gives runs the fault `wrongClock`, and says which checks must hold under it. With "host", a run that fails any other
   * is repeated without the fault.
   */
  readonly wrongClocks?: "host" | "all";
  /**
   * See `WorldOptions.allowFaults`.
   *
   * @internal
   */
  readonly allowFaults?: boolean;
  /** Makes each run the rehearsal of an upgrade: its boxes begin with this code, and get the new one in turn. */
  old?(sizes: Sizes<S>): OldCode;
  /**
   * See `WorldOptions.stages`.
   *
   * @internal
   */
  stages?(sizes: Sizes<S>): GridStages;
  /** Faults that it does not promise to survive. */
  readonly spares?: readonly FaultKind[];
  /** Where faults may strike a grid of these sizes; default: everywhere. */
  exposure?(sizes: Sizes<S>): Exposure;
  /** How long the run stays free of faults at first, in virtual milliseconds; default 20. */
  readonly calmMs?: number;
  /** How long the faults last, minimum and maximum; default 500 to 3000. */
  readonly safetyMs?: readonly [least: number, most: number];
  /**
   * Replaces `safetyMs` in a run with churn, whose faults then end with its last step.
   *
   * @internal
   */
  readonly churnMs?: number;
  /** How long everything may take after the faults; default 60,000. */
  readonly livenessMs?: number;
  /**
   * What its runs must know of the user's protocol; undefined for a service. It is called for each
   * run, and rehearsals do without.
   *
   * @internal
   */
  protocol?(): Protocol | undefined;
  /** Begins the workload of one run. The world has started, and no time has passed. */
  play(stage: Stage<S>): Play;
  /**
   * Whether agents write to their journals without a request, by a timer for example. Otherwise a run fails if the
   * journals go on growing after all is answered and the faults are over.
   */
  readonly writesByItself?: boolean;
  /** Lets boxes send before they sync, which is wrong: for tests that must detect it. */
  readonly sendBeforeSync?: boolean;
  /**
   * See `DiskOptions.storeRules`.
   *
   * @internal
   */
  readonly storeRules?: DiskOptions["storeRules"];
  /** See `WorldOptions.stackOf`. */
  readonly stackOf?: StackOf;
  /**
   * Marks that must be counted at least once over a batch of runs: those of `count`, `note.` and `fault.`. A mark that
   * fewer than one in eight seeds reach comes with its share, and is required only of batches that are large enough.
   */
  readonly sometimes?: readonly (string | Seldom)[];
  /**
   * The last lines of a summary: what runs with these marks have not tested.
   *
   * @internal
   */
  advice?(isReached: (mark: string) => boolean): readonly string[];
  /**
   * The requests that clients may send, and that runs with these marks have never sent.
   *
   * @internal
   */
  unsent?(isReached: (mark: string) => boolean): readonly string[];
}

/** A mark that only few seeds reach. */
export interface Seldom {
  /** The name under which it is counted, such as `fault.tornTail`. */
  readonly mark: string;
  /** At least this share of all seeds, above 0 and below 1. */
  readonly share: number;
}

/**
 * Defines a scenario for `ovid sim FILE`, where FILE has it as its default export.
 *
 * @example An agent of one's own under every fault.
 * ```ts
 * import { defineAgent, plainGrid } from "ovid";
 * import { defineScenario } from "ovid/sim";
 *
 * const echo = defineAgent({
 *   type: "echo",
 *   doc: "Prints what is typed.",
 *   protocol: {},
 *   devices: ["terminal"],
 *   on: {},
 *   onDevice: {
 *     terminal(_state, event, ctx) {
 *       if (event.type === "line") ctx.output("terminal", { type: "print", text: event.text });
 *     },
 *   },
 * });
 *
 * const scenario = defineScenario({ // To be the default export of a file.
 *   name: "echo",
 *   doc: "Types lines, and reads them again.",
 *   sizes: { lines: [1, 9] },
 *   grid: () => plainGrid({ echo: { type: "echo", box: "b1" } }),
 *   definitions: [echo],
 *   // What is typed while the box is down is lost.
 *   spares: ["kill", "powerCut", "ambush", "fullDisk"],
 *   play({ world, sizes, violated }) {
 *     for (let i = 1; i <= sizes.lines; i++) world.at(10 * i, () => world.line("echo", `${i}`));
 *     const answers = () => world.printed("echo");
 *     return {
 *       committed: () => answers().length,
 *       done: () => answers().length >= sizes.lines,
 *       conclude() {
 *         if (answers().some((line, index) => line !== `${index + 1}`)) violated("out of order");
 *       },
 *     };
 *   },
 * });
 * ```
 *
 * @throws {TypeError} if the definition contradicts itself.
 */
export function defineScenario<const S extends string>(scenario: Scenario<S>): Scenario {
  const problem = validateScenario(scenario);
  if (problem !== undefined) {
    throw new TypeError(`Cannot define scenario ${JSON.stringify(scenario.name)}: ${problem}`);
  }
  return Object.freeze(scenario);
}

export function validateScenario(value: unknown): string | undefined {
  if (typeof value !== "object" || value === null) return "it is not an object";
  const { name, doc, sizes, grid, definitions, play, sometimes } = value as Partial<Scenario>;
  if (typeof name !== "string" || !isToken(name)) return "name is not a name without white space";
  if (typeof doc !== "string" || doc === "") {
    return "doc is empty, expected a sentence on what it shows";
  }
  const problem = validateSizes(sizes);
  if (problem !== undefined) return problem;
  if (typeof grid !== "function") return "grid is not a function";
  if (typeof definitions !== "object" || definitions === null) return "definitions is not a list";
  if (typeof play !== "function") return "play is not a function";
  const wrong = sometimes?.find((wanted) =>
    typeof wanted !== "string" && !(wanted.share > 0 && wanted.share < 1)
  );
  if (wrong === undefined) return undefined;
  return `sometimes has ${JSON.stringify(wrong)}, expected a share above 0 and below 1`;
}

export function validateSizes(sizes: unknown): string | undefined {
  if (typeof sizes !== "object" || sizes === null) return "sizes is not an object of ranges";
  for (const [size, range] of Object.entries(sizes)) {
    const [least, most]: unknown[] = Array.isArray(range) ? range : [];
    if (!isSize(least) || !isSize(most) || least > most) {
      return `sizes.${size} is not a range of whole numbers, expected [least, most]`;
    }
  }
  return undefined;
}

function isSize(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}
