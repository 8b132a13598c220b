// Where the runs of workflows stand when a simulation fails: what they wait for, and at which line of their code.
// The lines take a replay of the user's code. That is done only after the simulation, which it must not disturb.

import type { CodeLines } from "../../../core/contract/timeline.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { formatSpan } from "../../../core/text/span.ts";
import { isOpen, type Run } from "../../../core/workflow/run.ts";
import { linesOfRun, openRunsIn } from "../../world/workflow_runs.ts";
import type { Entity, Entry } from "./entry.ts";
import { entryAt, type Log } from "./log.ts";
import { atLine, describeFailure, describeStuck, nameStep } from "./workflow_words.ts";

/** How many of the steps that a run waits for are named. */
const stepsMax = 3;

/** What is known of a run beside its state. */
export interface RunEnd {
  /** Each step that it waits for, with its line. */
  readonly waitsFor?: readonly string[];
  readonly output?: Json | undefined;
  readonly error?: string | undefined;
  /** Where it has failed. */
  readonly line?: string | undefined;
  /** For an open run: the entry that says where it stands. It is `isUnusual` if a replay gets stuck. */
  readonly entry?: Entry;
}

/** A step in which a run has ended. */
interface Ending {
  readonly step: Entry;
  readonly entity: Entity;
  readonly definition: AgentDefinition;
  /** The run just before its end, which drops its history. */
  readonly before: Run;
  readonly after: Run;
}

export class WorkflowEnds {
  readonly #log: Log;
  readonly #agents: ReadonlyMap<string, AgentDefinition>;
  readonly #endings: Ending[] = [];
  /** The run of the present step, as it was before its latest call. */
  #before: Run | undefined;

  constructor(log: Log, agents: ReadonlyMap<string, AgentDefinition>) {
    this.#log = log;
    this.#agents = agents;
  }

  /** Call it when a step enters a run. */
  enter(run: Run): void {
    this.#before = { ...run };
  }

  /** Call it after each call that a step makes for its run. */
  follow(step: Entry, definition: AgentDefinition, run: Run): void {
    const before = this.#before;
    const { entity } = step;
    if (entity !== undefined && before !== undefined && isOpen(before) && !isOpen(run)) {
      this.#endings.push({ step, entity, definition, before, after: { ...run } });
    }
    this.enter(run);
  }

  /** Adds its line to each step in which a run has failed. Call it once, when the simulation is over. */
  conclude(): Map<Entity, RunEnd> {
    const ends = new Map<Entity, RunEnd>();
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
        // The step in which it got stuck has said so.
        if (run.status === "stuck") ends.set(entity, { error: run.error, line: run.line });
        else ends.set(entity, this.#endOfOpen(entity, run, linesOfRun(definition, run, key)));
      }
    }
    return ends;
  }

  #endOfOpen(entity: Entity, run: Run, lines: CodeLines | undefined): RunEnd {
    const { wallNow } = this.#log.world;
    const entryOf = (head: string): Entry => ({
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

/** The state of a run as its author knows it, without its history. Any other state is returned as it is. */
export function withoutInternals(state: Json, end: RunEnd = {}): unknown {
  const fields = fieldsOf(state);
  if (!["status", "since", "history", "handled", "steps"].every((name) => name in fields)) {
    return state;
  }
  // The state of a result is shortened, and may have lost its last fields.
  const { status, output, error, line, waitsFor } = fieldsOf({ ...fields, ...end });
  return { status, output, error, line, waitsFor };
}
