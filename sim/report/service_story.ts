// The story of a failure, step by step. The run is repeated with traced handlers: see
// sim/report/narrative/.

import { WholeAgents } from "../../core/host/whole_agents.ts";
import type { GridStages } from "../world/staging.ts";
import type { StepPointer } from "../world/failure.ts";
import type { Code } from "../world/upgrade.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type Call, personOf } from "../checker/history.ts";
import { abbreviatorOf } from "./narrative/abbreviations.ts";
import { nameOf, type NarratedEntity, type StoryEntry, type ToldLine } from "./narrative/entry.ts";
import { focusOf, type InvariantReads, type Lapse } from "./narrative/focus.ts";
import { entryAt, Log } from "./narrative/log.ts";
import { recordOutages } from "./narrative/outages.ts";
import { type RecordedStory, Recorder } from "./narrative/recorder.ts";
import { partsOf, tell } from "./narrative/tell.ts";
import { type Tracer, tracing } from "./narrative/traced.ts";
import type { RunEnd } from "./narrative/workflow_ends.ts";
import { ownAgentsOf } from "../world/devices/activities.ts";
import { type Changes, makePlan, programOf } from "../search/plan.ts";
import { type Result, runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";

export interface ServiceStory {
  /**
   * Whether the story suffices. False for a grid change and for plain agents, whose failures need
   * the list of all faults too.
   */
  readonly standsAlone: boolean;
  /** The entities that the failure is about; empty if it points to none. */
  readonly focus: readonly NarratedEntity[];
  /** What is known of the runs of workflows beside their states. */
  readonly runEnds: ReadonlyMap<NarratedEntity, RunEnd>;
  /** Shortens the ids and the long strings in a state of the result, as the story does. */
  readonly abbreviate: (text: string) => string;
  /** Returns the story's title and lines, if possible no more than `room`. */
  tell(room: number): ToldLine[];
}

/**
 * The story of a failed run. Undefined if none of the user's agents has taken a step, and for plain
 * agents that stay on single boxes, whose events show everything.
 */
export function serviceStoryOf(
  scenario: Scenario,
  result: Result,
  changes: Changes,
): ServiceStory | undefined {
  const repeated = repeat(scenario, BigInt(result.seed), changes);
  if (repeated === undefined) return undefined;
  const { again, entries: all, runEnds, clash, wasRead, typeOf, standsAlone } = repeated;

  // If the second run differs, the story is still about the entities that the report names.
  const { failure = "", finding, seen } = result;
  const calls = [...clash, ...again.call ? [again.call] : []];
  const endUs = calls.length === 0
    ? Infinity
    : Math.max(...calls.map(({ returnUs = Infinity }) => returnUs));
  const entries = all.filter(({ atUs }) => atUs <= endUs);
  const isOfInvariant = finding?.kind === "invariant";
  const steps = isOfInvariant
    ? finding.steps?.flatMap((pointer) => stepAt(entries, pointer) ?? []) ?? []
    : stepsOf(entries, calls, result);
  // Drop the entries after a step that has failed a check, since they cannot be its cause.
  const last = result.verdict === "determinism" || isOfInvariant ? steps.at(-1) : undefined;
  if (last !== undefined) entries.length = entries.indexOf(last) + 1;
  const focus = focusOf(entries, {
    text: steps.length > 0 ? "" : seen ?? finding?.text ?? failure,
    expected: result.expected ?? "",
    typeOf,
    steps,
    wasRead: (entity) => isOfInvariant && again.seen === seen && wasRead(entity),
  });
  const isVague = isOfInvariant && focus.length === 0 && result.verdict === "liveness";
  const lapse = isVague ? lapseOf(scenario, result, changes) : undefined;
  if (lapse !== undefined) addLastHeldRemark(entries, lapse.heldAtUs);
  const isSudden = result.verdict !== "liveness";
  const waits = [...runEnds].flatMap(([entity, { entry }]) =>
    entry && (!isSudden || (entry.isUnusual && focus.includes(entity))) ? [entry] : []
  );
  const abbreviate = abbreviatorOf([
    failure,
    ...Object.entries(result.states ?? {}).flatMap((
      [name, state],
    ) => [name, JSON.stringify(state)]),
    ...Array.from(runEnds.values(), ({ output, error }) => JSON.stringify([output, error])),
    ...[...entries, ...waits].flatMap((entry) => [
      ...entry.entity ? [nameOf(entry.entity)] : [],
      ...partsOf(entry),
    ]),
  ]);
  return {
    standsAlone,
    focus,
    runEnds,
    abbreviate,
    tell(room) {
      const options = { focus, steps, room, isSudden, lapse, waits, abbreviate };
      const lines = tell(entries, { ...options, tellsAllFaults: !standsAlone });
      if (again.hash === result.hash) return lines;
      // The events and states of the second run are not those of the run that failed.
      return lines.map(({ text }, index) => ({
        text: index === 0 ? `${text.slice(0, -1)}, ${differs}:` : text,
      }));
    },
  };
}

const namedStepsMax = 8;

const differs = "in a second run that went differently (does a module keep state?)";

/** Runs a seed again, and records its steps. */
function repeat(scenario: Scenario, seed: bigint, changes: Changes) {
  const { sizes } = makePlan(scenario, seed, changes);
  const stages = scenario.stages?.(sizes);
  const { grid: first, definitions } = programOf(scenario, sizes);
  const grid = stages?.all ?? first;
  const agents = ownAgentsOf(grid, definitions);
  const whole = new WholeAgents(grid.agents.values());
  const standsAlone = stages === undefined &&
    agents.values().some((each) => each.derived?.isService);
  if (!standsAlone && stages === undefined && whole.names.size === 0) return undefined;
  let recorder: Recorder | undefined;
  let recording: RecordedStory = { entries: [], runEnds: new Map() };
  let clash: readonly Call[] = [];
  const reads: InvariantReads = { entities: [], looksEarly: false };
  const tracer: Tracer = (call, run) => recorder ? recorder.trace(call, run) : run(() => {});
  const again = runScenario(traced(recordingReads(scenario, reads), definitions, tracer), seed, {
    changes,
    world(world) {
      recorder = new Recorder(new Log(world, whole), agents, scenario.standIns ?? {});
      if (!standsAlone) recordOutages(recorder.log);
    },
    // Stop recording here: further runs may follow, and they are not part of the story.
    history: (_all, calls) =>
      [clash, recording, recorder] = [calls, recorder?.conclude() ?? recording, undefined],
  });
  const typeOf = (agent: string): string => agents.get(agent)?.type ?? agent;
  const wasRead = ({ agent, key }: NarratedEntity) =>
    reads.entities.some((read) => read.key === key && read.type === typeOf(agent));
  const isTold = recording.entries.some(({ kind }) => standsAlone || kind === "step");
  return isTold ? { again, ...recording, clash, wasRead, typeOf, standsAlone } : undefined;
}

/** Runs the seed a third time, to find when the invariant's `eventually` became false. */
function lapseOf(scenario: Scenario, { seed, hash }: Result, changes: Changes): Lapse | undefined {
  const reads: InvariantReads = { entities: [], looksEarly: true };
  const again = runScenario(recordingReads(scenario, reads), BigInt(seed), {
    changes,
    brief: true,
  });
  return again.hash === hash ? reads.lapse : undefined;
}

/**
 * A scenario whose invariants record in `reads` what they read; see sim/checks/invariant_reads.ts.
 */
function recordingReads(scenario: Scenario, reads: InvariantReads): Scenario {
  return { ...scenario, play: (stage) => scenario.play(Object.assign(stage, { reads })) };
}

function traced(
  scenario: Scenario,
  definitions: ReadonlyMap<string, AgentDefinition>,
  tracer: Tracer,
): Scenario {
  const trace = tracing(tracer);
  const traceAll = (all: typeof definitions) =>
    new Map(Array.from(all, ([type, each]) => [type, trace(each)]));
  const traceCode = <T extends Pick<Code, "definitions">>(code: T): T => ({
    ...code,
    definitions: traceAll(code.definitions),
  });
  const traceStages = (plain: GridStages): GridStages => ({
    all: plain.all,
    settingOf: (...args) => traceCode(plain.settingOf(...args)),
  });
  const { old, stages } = scenario;
  return {
    ...scenario,
    definitionsFor: () => traceAll(definitions),
    ...old && { old: (sizes) => traceCode(old.call(scenario, sizes)) },
    ...stages && { stages: (sizes) => traceStages(stages(sizes)) },
  };
}

/**
 * The steps that a failure points to: those whose error or unanswered request it quotes, that ran
 * the handler it blames, or that served these calls.
 */
function stepsOf(
  entries: readonly StoryEntry[],
  calls: readonly Call[],
  result: Result,
): StoryEntry[] {
  const { failure = "", finding: { culprit } = {} } = result;
  const isNamed = (text: string | undefined) => text !== undefined && failure.includes(text);
  const named = entries.findLast(({ thrown }) => isNamed(thrown)) ??
    entries.find(({ unanswered }) => isNamed(unanswered));
  if (named !== undefined) return [named];
  if (culprit !== undefined) {
    return entries.filter(({ handler, entity }) =>
      handler === culprit.handler && entity?.agent === culprit.agent && entity.key === culprit.key
    ).slice(0, namedStepsMax);
  }
  return calls.flatMap(({ client, invokeUs, returnUs }) => {
    const own = entries.filter(({ atUs, clients, isUndone }) =>
      atUs >= invokeUs && atUs <= (returnUs ?? Infinity) && !isUndone &&
      clients.includes(personOf({ client }))
    );
    return returnUs === undefined ? own.filter(({ cause }) => !cause).slice(0, 1) : own.slice(-1);
  });
}

function stepAt(entries: readonly StoryEntry[], pointer: StepPointer): StoryEntry | undefined {
  const own = entries.filter(({ kind, atUs, entity }) =>
    kind === "step" && atUs === pointer.atUs && entity?.agent === pointer.agent &&
    entity.key === pointer.key
  );
  // An entry may name the handler of Ovid that has called the author's, as for a timeout.
  return own.filter(({ handler }) => handler === pointer.handler)[pointer.earlier] ?? own.at(-1);
}

function addLastHeldRemark(entries: StoryEntry[], atUs: number): void {
  const index = entries.findLastIndex((entry) => entry.atUs < atUs);
  const { skippedMs } = entries[index] ?? {};
  if (skippedMs === undefined) return;
  const head = "the invariant holds for the last time";
  entries.splice(index + 1, 0, entryAt({ nowUs: atUs, skippedMs }, "remark", head));
}
