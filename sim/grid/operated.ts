// Wraps the play of a grid's clients with the checks of invariants, replicas and pending work. It
// also adds a simulated operator, who acts on pending work and lists entities, and the faults that
// are aimed at that work.

import type { Simulation } from "../../core/config/simulation.ts";
import { isWorkflow } from "../../core/contract/is_workflow.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { unlessThrown } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { InvariantWatch, type NamedInvariant, type Shown } from "../checks/invariant.ts";
import { withReads } from "../checks/invariant_reads.ts";
import { beforeOverdue } from "../checks/overdue.ts";
import { livenessMsDefault } from "../search/plan.ts";
import { type Play, type Stage, subjectOfUsersPlay } from "../search/scenario.ts";
import type { Replicated } from "../workload/replicated.ts";
import type { SkippingPlay } from "../workload/scripted_play.ts";
import type { StandIns } from "../world/devices/stand_in.ts";
import { LateRounds } from "../workload/late_rounds.ts";
import { ListWatch } from "../checks/list_watch.ts";
import { PendingWatch } from "../workload/pending.ts";
import { requireQuestionOrder } from "../checks/question_order.ts";
import { requireUsableResults, ResultWatch } from "../checks/result_watch.ts";
import { OwnershipWatch } from "../checks/ownership.ts";
import { RevivalWatch } from "../checks/revivals.ts";
import { checkQueues, type LocatedAgent } from "../checks/work_checks.ts";
import { failRun } from "../world/failure.ts";
import { WorkAims } from "./work_aims.ts";
import { WorkFaults } from "./work_faults.ts";
import { StuckWatch } from "../checks/workflow_checks.ts";
import { priorityOf } from "../../core/host/scheduling/priority.ts";
import type { World } from "../world/world.ts";
import { declaredQuestions } from "../../core/definitions/calls.ts";
import { feedWatchesOf } from "../checks/feed_watch.ts";

/** The agents that a grid file names, with their definitions. */
type OwnAgents = readonly (readonly [name: string, definition: AgentDefinition])[];

export interface OperatedOptions {
  readonly agents: OwnAgents;
  /** The grid of the file, without the simulated clients. */
  readonly grid: Grid;
  readonly simulation: Simulation;
  readonly invariants: readonly NamedInvariant[];
  readonly standIns?: StandIns;
  readonly shown?: Shown;
  readonly sinceOf?: InvariantWatch["sinceOf"];
  readonly model: Play["model"];
  readonly groups:
    & Pick<Replicated, "bridged" | "mayLose" | "isWhole" | "conclude">
    & Partial<Pick<Replicated, "isAny">>;
  /**
   * Whether the clients are Ovid's own, which retry their requests and send one on each
   * `Play.call`. A user's workload may instead rely on there being no faults after `healed`.
   */
  readonly hasOwnClients?: boolean;
}

/**
 * Returns `play` with the checks and the operator. The checks run in `done`, which is called after
 * every event.
 */
export function operated(play: SkippingPlay, stage: Stage<string>, options: OperatedOptions): Play {
  const { agents, grid, groups, standIns = {}, hasOwnClients = false } = options;
  const model = options.model ?? play.model;
  const { livenessMs = livenessMsDefault } = options.simulation;
  const watch = watchInvariants(stage, options, () => pending.allRunners());
  const pending: PendingWatch = new PendingWatch(stage.world, grid, livenessMs);
  play.watchWork?.(pending);
  enableBatches(stage.world, agents);
  const runners = () => pending.runners();
  const faults = new WorkFaults(stage, runners, standIns);
  // Only the user's agents are targets. The clients and replicas of groups have timers too, and are
  // skipped.
  const whole = new WholeAgents(stage.world.grid.agents.values());
  const own = agents.filter(([name, { replica, requests, activities, asks, durable }]) =>
    !whole.isPart(name) && replica === undefined &&
    (requests ?? activities ?? asks ?? durable) !== undefined
  );
  const rounds = new LateRounds(stage, pending, {
    call: hasOwnClients
      ? () => stage.world.grid.boxes.forEach((box) => play.call?.(box))
      : undefined,
    visit: hasOwnClients ? play.visit : undefined,
    callsAfterIdle: model === undefined,
  });
  const aiming = new WorkAims(stage, pending, {
    asks: new Map(own.map(([name, definition]) => [name, declaredQuestions(definition)])),
    survivesLateCrashes: hasOwnClients,
    armIdle: (random) => rounds.armIdle(random),
  });
  const revivals = new RevivalWatch(stage);
  const ownership = new OwnershipWatch(stage, own.some(([, { keyedBy }]) => keyedBy !== undefined));
  const results = new ResultWatch(stage);
  const paced = own.flatMap(([, { activities = {} }]) =>
    Object.keys(activities).filter((name) => activities[name]?.perSecond !== undefined)
  );
  requireUsableResults(stage);
  requireQuestionOrder(stage);
  if (own.some(([, { activities = {} }]) => Object.values(activities).some(({ queue }) => queue))) {
    stage.world.observe((event) => {
      if (event.kind === "note" && event.note.event === "activity.acts") {
        runners().forEach(checkQueues);
      }
    });
  }
  const stuck = own.some(([, definition]) => isWorkflow(definition))
    ? new StuckWatch(stage)
    : undefined;
  const lists = [...Map.groupBy(agents, ([name]) => name)].flatMap(([agent, versions]) => {
    const definitions = versions.map(([, definition]) => definition);
    const collections = new Set(definitions.flatMap(({ rows = {} }) => Object.keys(rows)));
    return [...definitions.some(({ index }) => index) ? [undefined] : [], ...collections]
      .map((rows) => new ListWatch(stage, agent, runners, definitions, rows));
  });
  const feeds = feedWatchesOf(stage, agents, runners);
  let core: readonly string[] = [];
  /** What the last checks wait for. */
  let awaited: string | undefined;
  const look = () => {
    aiming.look();
    results.look();
    revivals.look();
    ownership.look();
    for (const list of lists) list.look();
    watch.checkAlways();
  };
  return {
    ...model && { model },
    aiming,
    rounds,
    checks: [
      ...options.invariants.map(({ name, invariant }) =>
        `The invariant ${name} held: ${invariant.doc}`
      ),
      ...Object.keys(standIns).length > 0 ? ["No activity was left pending."] : [],
      ...lists.map(({ agent }) => `The lists of ${agent} matched its entities.`),
      ...feeds.map(({ feed }) => `The readers of ${feed.agent} had its stored ${feed.rows}.`),
      ...groups.isAny ? ["Replicas that executed the same log have the same state."] : [],
      ...hasOwnClients || !play.conclude ? [] : ["The workload's own checks held."],
    ],
    actOnWork: (kind, forMs) => faults.strike(kind, forMs),
    done: () => (look(), play.done()),
    call: (box, servers) => play.call?.(box, servers),
    committed: () => play.committed(),
    mayLackAnswers: play.mayLackAnswers,
    moves: () => play.moves?.() ?? 0,
    waitsFor: () => play.waitsFor?.() ?? watch.waitsFor(),
    awaitedSubject() {
      if (play.waitsFor?.() === undefined) return watch.waitsFor() && watch.broken?.subject;
      const isUsersWorkload = typeof options.simulation.workload === "string";
      return isUsersWorkload ? subjectOfUsersPlay(play) : "all answers";
    },
    // An `eventually` may throw for a state that it need not expect, such as one during the faults.
    holdsEventually: options.invariants.some(({ invariant }) => invariant.eventually)
      ? () => unlessThrown(() => watch.waitsFor() === undefined) === true
      : undefined,
    broken: () => watch.broken,
    states: (seen) => watch.states(seen),
    skipToAlarm: (beforeMs) => pending.skipToAlarm(beforeMs),
    bridged: () => groups.bridged(core),
    mayLose: (box) => (play.mayLose?.(box) ?? true) && groups.mayLose(box),
    healed(healed) {
      core = healed;
      play.healed?.(core);
      watch.heal(core);
      pending.heal(core, play);
      stage.world.operator.boxes = core;
      faults.heal();
      for (const each of [...lists, ...feeds]) each.heal();
    },
    hasGivenUp: () => pending.hasGivenUp && groups.isWhole,
    describeWait: () => pending.describeWait(),
    pacedAt: () => results.latestAt(paced),
    pending: () => pending.waitsFor() ?? awaited,
    converged() {
      look();
      awaited = undefined;
      if (play.converged?.() === false || !pending.isSettled()) return false;
      if (watch.waitsFor() !== undefined || !groups.isWhole) return false;
      const list = lists.find((list) =>
        list.isListedBy(pending.shardsOf(list.agent)[0]?.definition) && !list.finish()
      );
      const { feed } = feeds.find((each) => !each.finish()) ?? {};
      if (list !== undefined) awaited = `a list of ${list.agent} gets no answer`;
      else if (feed) awaited = `a reader of ${feed.agent} rows "${feed.rows}" does not catch up`;
      return awaited === undefined;
    },
    conclude() {
      stuck?.conclude(runners());
      results.conclude((agent) => pending.shardsOf(agent));
      watch.end();
      groups.conclude();
      play.conclude?.();
    },
  };
}

function watchInvariants(
  stage: Stage<string>,
  options: OperatedOptions,
  runners: () => LocatedAgent[],
) {
  const { world } = stage;
  const { invariants, grid, shown, sinceOf } = options;
  const patient = world.staging ? invariants : beforeOverdue(invariants, world, runners);
  const watch = new InvariantWatch(world, withReads(patient, stage), failRun, grid);
  return Object.assign(watch, { ...shown && { shown }, ...sinceOf && { sinceOf } });
}

/**
 * Lets boxes handle messages in batches: all boxes of a service, and any other box with several
 * agents. A protocol with one agent on each box gains little from batches, and its stories are
 * easier to read without them.
 */
export function enableBatches(world: World, agents: OwnAgents): void {
  const isService = agents.some(([, definition]) => definition.derived?.isService);
  const plain = [...world.grid.agents.values()].filter(({ id }) =>
    agents.some(([name, definition]) => name === id && priorityOf(definition) === "agent")
  );
  for (const box of world.grid.boxes) {
    world.inboxOf(box).takesBatches = isService ||
      plain.filter((each) => each.box === box).length > 1;
  }
}
