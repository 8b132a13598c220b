// The state of each workflow run when a simulation fails: what it waits for, and at which line of
// its code. Finding the lines needs a replay of the user's code, which is done only after the
// simulation, so as not to disturb it.

import type { CodeLines } from "../../../core/contract/timeline.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { formatSpan } from "../../../core/text/span.ts";
import { isOpen, type Run } from "../../../core/workflow/run.ts";
import { linesOfRun, openRunsIn } from "../../world/workflow_runs.ts";
import type { NarratedEntity, StoryEntry } from "./entry.ts";
import { entryAt, type Log } from "./log.ts";
import { atLine, describeFailure, describeStuck, nameStep } from "./workflow_words.ts";

/** How many of the steps that a run waits for are named. */
const stepsMax = 3;

/** What a report shows of a workflow run besides its state. */
export interface RunEnd {
  /** Each step that the run waits for, with its line of code. */
  readonly waitsFor?: readonly string[];
  readonly output?: Json | undefined;
  readonly error?: string | undefined;
  /** The line of code at which the run has failed. */
  readonly line?: string | undefined;
  /**
   * For an open run: the entry that says what it waits for. It has `isUnusual` if a replay gets
   * stuck.
   */
  readonly entry?: StoryEntry;
}

/** A step in which a run has ended. */
interface Ending {
  readonly step: StoryEntry;
  readonly entity: NarratedEntity;
  readonly definition: AgentDefinition;
  /** The run just before it ended, since ending drops its history. */
  readonly before: Run;
  readonly after: Run;
}

export class WorkflowEnds {
  readonly #log: Log;
  readonly #agents: ReadonlyMap<string, AgentDefinition>;
  readonly #endings: Ending[] = [];
  /** The workflow run of the current step, as it was before the step's latest context call. */
  #before: Run | undefined;

  constructor(log: Log, agents: ReadonlyMap<string, AgentDefinition>) {
    this.#log = log;
    this.#agents = agents;
  }

  /** Called when a step begins to work on a workflow run. */
  enter(run: Run): void {
    this.#before = { ...run };
  }

  /** Called after each context call of such a step, to notice when the run ends. */
  follow(step: StoryEntry, definition: AgentDefinition, run: Run): void {
    const before = this.#before;
    const { entity } = step;
    if (entity !== undefined && before !== undefined && isOpen(before) && !isOpen(run)) {
      this.#endings.push({ step, entity, definition, before, after: { ...run } });
    }
    this.enter(run);
  }

  /**
   * Adds the line of code to each step in which a run has failed, and returns how each run stands.
   * Call it once, when the simulation is over.
   */
  conclude(): Map<NarratedEntity, RunEnd> {
    const ends = new Map<NarratedEntity, RunEnd>();
    for (const { step, entity, definition, before, after } of this.#endings) {
      const { status, output, error = "" } = after;
      const line = status === "failed"
        ? linesOfRun(definition, before, entity.key ?? "")?.end
        : undefined;
      const index = step.effects.indexOf(describeFailure(status, error));
      if (index >= 0) step.effects[index] = describeFailure(status, error, line);
      if (!step.isUndone) ends.set(entity, { output, error: after.error, line });
    }
    for (const [agent, definition] of this.#agents) {
      for (const [key, run] of openRunsIn(this.#log.world, agent)) {
        const entity = this.#log.entity(agent, key);
        // A stuck run needs no entry: the step in which it got stuck has one.
        if (run.status === "stuck") ends.set(entity, { error: run.error, line: run.line });
        else ends.set(entity, this.#endOfOpen(entity, run, linesOfRun(definition, run, key)));
      }
    }
    return ends;
  }

  #endOfOpen(entity: NarratedEntity, run: Run, lines: CodeLines | undefined): RunEnd {
    const { wallNow } = this.#log.world;
    const entryOf = (head: string): StoryEntry => ({
      ...entryAt(this.#log.world, "wait", head),
      entity,
    });
    if (lines?.trouble !== undefined) {
      const head = `a replay => ${describeStuck(lines.trouble, lines.end)}`;
      return { entry: { ...entryOf(head), isUnusual: true } };
    }
    const open = [...run.steps.entries()].filter(([, { end }]) => end === undefined);
    if (open[0] === undefined) return {};
    const waitsFor = open.slice(0, stepsMax).map(([at]) =>
      `${nameStep(run, at)}${atLine(lines?.steps[at])}`
    );
    if (open.length > stepsMax) waitsFor.push(`${open.length - stepsMax} more`);
    const age = formatSpan(Math.max(0, wallNow - open[0][1].since));
    return { waitsFor, entry: entryOf(`still waits, after ${age}, for ${waitsFor.join(", ")}`) };
  }
}

/**
 * The state of a run as its author knows it, without its history. Any other state is returned as it
 * is.
 */
export function withoutInternals(state: Json, end: RunEnd = {}): unknown {
  const fields = fieldsOf(state);
  if (!["status", "since", "history", "handled", "steps"].every((name) => name in fields)) {
    return state;
  }
  // A result's state is truncated and may lack its last fields, so `end` supplies them.
  const { status, output, error, line, waitsFor } = fieldsOf({ ...fields, ...end });
  return { status, output, error, line, waitsFor };
}
