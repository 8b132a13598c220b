// The inputs and results of a run's steps, for operators.

import type { RunValues } from "../contract/timeline.ts";
import type { Json } from "../data/data.ts";
import { roughLength } from "../data/lengths.ts";
import { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { inputOf } from "./history.ts";
import { isOpen, isWait, type Run, withKeptHistory } from "./run.ts";
import { endsInHistory, listedSteps } from "./set_aside.ts";
import { StuckError } from "./stuck.ts";

/**
 * A replay that lists all values of a run stops at these limits, since the console asks for that
 * list every second.
 */
const overviewMax = { steps: 2000, length: 2_000_000 };

/**
 * The values of a run and of its steps. Results are in its history. A replay finds the inputs that
 * are not stored, as far as the code still repeats the recorded steps.
 *
 * @param wanted The id of the only value that the caller needs; undefined for an overview.
 */
export function valuesOf(workflow: Workflow, stored: Run, key: string, wanted?: string): RunValues {
  const run = withKeptHistory(stored);
  const values = new Map(storedValuesOf(run).filter(([, value]) => value !== undefined));
  // Replay an ended run only up to the last step whose input is not stored. Its code may loop for
  // ever after that, if the run was cancelled by force.
  const last = isOpen(run)
    ? Infinity
    : run.steps.findLastIndex((step) => !isWait(step) && step.input === undefined);
  if (last < 0 || run.history.length === 0 || values.has(wanted ?? "")) return values;
  let length = 0;
  let isStopped = wanted === undefined && roughLength(values.get("input")) > overviewMax.length;
  const execution = new Execution(workflow, run, key, {
    onStep(step, command) {
      // A kept step ran with other arguments than the code now gives it.
      const input = run.steps[step]?.isKept ? undefined : inputOf(command);
      if (input !== undefined) values.set(`${step + 1}.input`, input);
      length += roughLength([input, values.get(`${step + 1}.result`)]);
      isStopped = wanted === undefined
        ? step >= overviewMax.steps || length > overviewMax.length
        : values.has(wanted);
      if (isStopped || step === last) throw new StuckError("The replay has gone far enough");
    },
  });
  if (!isStopped) execution.findTrouble();
  if (isStopped) {
    run.steps.forEach((step, index) => {
      if (!isWait(step)) values.getOrInsert(`${index + 1}.input`, undefined);
    });
  }
  if (!isOpen(run)) return values;
  if (isStopped) return workflow.progress ? values.set("progress", undefined) : values;
  const progress = execution.findProgress();
  return progress === undefined ? values : values.set("progress", progress);
}

function* storedValuesOf(run: Run): Generator<[id: string, value: Json | undefined]> {
  const { beginning, progress, output } = run;
  yield* Object.entries({ input: beginning?.input, progress, output });
  const ends = endsInHistory(run);
  for (const [step, { input, earlierEnd }] of listedSteps(run).entries()) {
    const { event } = earlierEnd ?? ends.get(step) ?? {};
    yield [`${step + 1}.input`, input];
    if (event?.[0] === "done") yield [`${step + 1}.result`, event[3]];
  }
}
