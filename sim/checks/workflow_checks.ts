// Checks that no run of a workflow gets stuck. A run may, however, wait or loop for ever.

import { fieldsOf } from "../../core/data/record.ts";
import type { Work } from "../../core/host/records/ledger.ts";
import { readCaller } from "../../core/host/requests/requests.ts";
import { stuckNote } from "../../core/workflow/runner.ts";
import { divergenceWords } from "../../core/workflow/stuck.ts";
import type { Stage } from "../search/scenario.ts";
import { inHandlers, muted } from "../world/ambient.ts";
import { linesOfRun, openRunsOf } from "../world/workflow_runs.ts";
import type { LocatedAgent } from "./work_checks.ts";
import { failRun } from "../world/failure.ts";

/** A run with more steps than this counts as a loop. */
const loopSteps = 50;

const pathAdvice = {
  plain: "A workflow must depend only on its input and its flow, not on a variable of its module.",
  upgraded:
    "If the code has changed, raise `version`, and keep the old steps for runs with an older flow.version.",
};

export class StuckWatch {
  #advice = pathAdvice.plain;

  constructor({ world }: Stage<string>) {
    world.observe((event) => {
      if (event.kind === "upgrade") this.#advice = pathAdvice.upgraded;
      if (event.kind !== "note" || event.note.event !== stuckNote) return;
      // On a box with old code, the upgrade may still fix the run. If not, `conclude` finds it.
      if (world.oldBoxes.includes(event.box)) return;
      const { key, error, line } = fieldsOf(event.note.detail);
      this.#fail(`${event.note.agent} ${JSON.stringify(key)}`, String(error), line);
    });
  }

  /**
   * Replays the open runs, since one that still waits may not have run under the present code yet.
   */
  conclude(runners: readonly LocatedAgent[]): void {
    for (const runner of runners) {
      for (const [key, run] of openRunsOf(runner)) {
        const error = muted(() => inHandlers(() => runner.definition.verify?.(run, key, {})));
        if (error === undefined) continue;
        const line = linesOfRun(runner.definition, run, key)?.end;
        this.#fail(`${runner.agent} ${JSON.stringify(key)}`, error, line);
      }
    }
  }

  #fail(run: string, error: string, line: unknown): never {
    const place = line ? ` (${line})` : "";
    const advice = error.includes(divergenceWords) ? `\n${this.#advice}` : "";
    const text = `A workflow gets stuck, in ${run}: ${error}${place}${advice}`;
    return failRun({ kind: "workflow", text });
  }
}

/**
 * Returns a predicate: whether a piece of work is a question that an open run, such as a child
 * workflow, will answer when it ends.
 */
export function awaitsRunAmong(
  runners: readonly LocatedAgent[],
): (asker: LocatedAgent, work: Work) => boolean {
  let callers: ReadonlySet<string> | undefined;
  return ({ agent }, work) => {
    if (work.kind !== "question" || work.result !== undefined) return false;
    callers ??= new Set(
      runners.flatMap(openRunsOf).flatMap(([, { waiting }]) => Object.values(waiting).flat())
        .map(readCaller).map((caller) => `${caller?.agent} ${caller?.number}`),
    );
    return callers.has(`${agent} ${work.number}`);
  };
}

/**
 * Whether an open run has restarted, or has many steps. Then there may never be a moment without
 * work.
 */
export function hasLoop(runners: readonly LocatedAgent[]): boolean {
  return runners.flatMap(openRunsOf).some(([, { since, history: [start], steps }]) =>
    start?.[1] !== since || steps.length > loopSteps
  );
}
