// Finds the step that takes a signal in `awaited`. Such a signal is never buffered: it is stored as
// the end of that step, like the result of an activity. So no second signal can reach the same
// wait, and a replay need not ask `accept` again.

import type { Expectation } from "../contract/definition.ts";
import type { Json } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";
import { weakField } from "../data/weak_field.ts";
import { unlessThrown } from "../error.ts";
import { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { signalFieldsOf } from "./protocol.ts";
import { isCheapToReplay, type Run } from "./run.ts";
import { isAccepted, valueOfSignal } from "./tasks.ts";
import { parseOnce, readStored, type ValueSource } from "./values.ts";

type Signal = { readonly name: string; readonly sent: Json };

/**
 * For each long run, the replay whose waits are asked. It is not the execution that advances the
 * run, so an `accept` that changes a variable cannot make the run take a path that no replay repeats.
 */
const replays = weakField<Execution>();

export const stuckRefusal = "the run is stuck. Send the signal again once it goes on";

/** The state of a run's code after all events; undefined if the code is stuck. */
function replayOf(workflow: Workflow, run: Run, key: string): Execution | undefined {
  let replay = replays.get(run);
  if (replay === undefined || replay.findTrouble() !== undefined || !replay.follows(run)) {
    replay = new Execution(workflow, run, key);
    if (replay.findTrouble() !== undefined) replay = undefined;
  }
  replays.set(run, replay?.isRecorded && !isCheapToReplay(run) ? replay : undefined);
  return replay;
}

/** Frees the replay of a run that has ended. */
export function forgetReplay(run: Run): void {
  replays.set(run, undefined);
}

/**
 * The number of the oldest step that waits for a signal and accepts it, or else the refusal.
 *
 * @throws what an `accept` throws.
 */
export function findTaker(
  workflow: Workflow,
  run: Run,
  key: string,
  signal: Signal,
): number | string {
  if (run.status === "unknown") return "the key has no run";
  if (run.status === "stuck") return stuckRefusal;
  if (run.status !== "running") return `the run has ended as ${run.status}`;
  // Until its steps are recorded, only the plan of a repair knows which steps the code waits for.
  if (run.repair !== undefined && run.handled < run.history.length) {
    return "the run is being repaired";
  }
  const replay = replayOf(workflow, run, key);
  return replay === undefined ? stuckRefusal : takerIn(workflow, run, replay, signal);
}

/** What a simulated client may learn of a run; undefined unless it waits for an awaited signal. */
export function expectationOf(workflow: Workflow, run: Run, key: string): Expectation | undefined {
  const names = run.steps.filter(({ kind, name, end }) =>
    kind === "signal" && end === undefined && workflow.awaited?.includes(name)
  ).map(({ name }) => name);
  if (run.status !== "running" || names.length === 0) return undefined;
  const replay = new Execution(workflow, run, key);
  if (replay.findTrouble() !== undefined) return undefined;
  return {
    progress: replay.findProgress(),
    refuses(message) {
      const signal = { name: message.type, sent: signalFieldsOf(message) as Json };
      return names.includes(signal.name) &&
        typeof unlessThrown(() => takerIn(workflow, run, replay, signal)) === "string";
    },
  };
}

function takerIn(
  workflow: Workflow,
  run: Run,
  replay: Execution,
  { name, sent }: Signal,
): number | string {
  let refusal = "the run does not wait for this signal now";
  if (replay.isOver) return refusal;
  let copy: (() => unknown) | undefined;
  for (const [step, wait] of replay.open) {
    if (wait.kind !== "signal" || wait.name !== name) continue;
    if (run.steps[step] === undefined || run.steps[step].end !== undefined) continue;
    refusal = "the run waits for this signal, but does not accept these values";
    copy ??= copierOf(workflow, wait, sent);
    if (copy === undefined) break;
    if (isAccepted(wait, valueOfSignal(wait, copy()))) return step;
  }
  return refusal;
}

/**
 * Returns a function that gives each `accept` its own copy of a signal, since it may change that.
 * Undefined if the schema refuses the signal. A run may have thousands of waits, so it is parsed once.
 */
function copierOf(
  workflow: Workflow,
  source: ValueSource,
  sent: Json,
): (() => unknown) | undefined {
  const parsed = parseOnce(workflow, source, sent);
  const read = () => readStored(workflow, source, sent, parsed);
  const first = read();
  if (!first.ok) return undefined;
  const { value } = first;
  return isFlat(value) ? () => ({ ...value }) : () => fieldsOf(read())["value"];
}

/** Whether a value is a plain object without objects in it. */
const isFlat = (value: unknown): value is object =>
  typeof value === "object" && value !== null &&
  Object.getPrototypeOf(value) === Object.prototype &&
  Object.values(value).every((each) => typeof each !== "object" || each === null);
