// The records of a run, and what each does to its state. Applying one never calls the workflow's
// code, so a run can be stored, replicated and shown whatever that code does.

import type { Retries } from "../contract/timeline.ts";
import type { Json } from "../data/data.ts";
import { jsonLength } from "../data/lengths.ts";
import { assert } from "../error.ts";
import { advanceCall, beginCall } from "../messages/list_calls.ts";
import { withQuickCheck } from "../schema/quick_check.ts";
import { plainSchema, type Schema } from "../schema/schema.ts";
import { applyRewind, reuseRewound } from "./legacy/format6_rewind.ts";
import {
  type Closing,
  type Ending,
  findNotice,
  newRun,
  type Notice,
  type RepairBacklog,
  type Run,
  type RunBeginning,
  type RunEvent,
  runLimits,
  type RunStatus,
  type RunStep,
  type Spared,
  type StepEnd,
  type WaiterKind,
} from "./run.ts";
import {
  repairedRun,
  resumedHistory,
  takeOverSetAside,
  type Verdicts,
  withCancelFirst,
} from "./set_aside.ts";
import type { Divergence } from "./stuck.ts";

export type RunRecord =
  | RunEvent
  /** After a restart, `taken` says how many signals of each name the code has consumed. */
  | readonly [
    kind: "began",
    at: number,
    RunBeginning,
    taken: readonly (readonly [string, number])[],
  ]
  | readonly [kind: "stepped", at: number, readonly RunStep[], readonly Closing[], isAll: boolean]
  | readonly [kind: "stuck", at: number, error: string, line?: string]
  | readonly [
    kind: "ended",
    at: number,
    Ending & Pick<Run, "keptMs" | "progress" | "isFailureTaken" | "hasLongHistory">,
    keepsHistory?: true,
  ]
  | readonly [kind: "retried", step: number, Retries]
  /**
   * The answer to a question of a list or a count, and the question that follows it. Since format 8.
   * The `exactSum` of a part counts only with `isExact`, since format 9.
   */
  | readonly [kind: "listed", question: number, part: Json, isExact?: true]
  | readonly [kind: "continued", question: number, next: number]
  | readonly [kind: "noticed", at: number, Notice, count: number]
  | readonly [kind: "rewound", at: number, Divergence]
  | readonly [kind: "repaired", at: number, Verdicts]
  /** The end of a step that is set aside, with the step's id in place of its number. */
  | readonly [kind: "endedAside", StepEnd]
  /** A cancel that must wait for a repaired run to catch up, and the end of the oldest such wait. */
  | readonly [kind: "cancelDeferred", at: number]
  | readonly [kind: "cancelReleased"]
  /** See cancel_order.ts. */
  | readonly [kind: "cancelFirst"]
  /** Comes before the code gets the cancel; see cancel_spares.ts. Stored since format 8. */
  | readonly [kind: "spared", Spared]
  | readonly [kind: "failureTaken"]
  | readonly [kind: "kept", ms: number]
  /** An ended run drops its values. Since format 8. */
  | readonly [kind: "dropped"]
  | readonly [kind: "waits", WaiterKind, request: string, hasOtherInput?: true]
  | readonly [kind: "answered", WaiterKind, count: number];

const recordKinds: readonly RunRecord[0][] = [
  "stepped",
  "done",
  "began",
  "ended",
  "waits",
  "answered",
  "signal",
  "due",
  "failed",
  "cancel",
  "stuck",
  "upgraded",
  "refused",
  "noticed",
  "rewound",
  "kept",
  "retried",
  "resumed",
  "repaired",
  "endedAside",
  "cancelDeferred",
  "cancelReleased",
  "cancelFirst",
  "failureTaken",
  "spared",
  "dropped",
  "listed",
  "continued",
];

const isRunRecord = (value: unknown): value is RunRecord =>
  Array.isArray(value) && recordKinds.includes(value[0]);

export const runRecord: Schema<RunRecord> = withQuickCheck(
  plainSchema<RunRecord>(
    (value) =>
      isRunRecord(value)
        ? { value }
        : { issues: [{ message: "it was not written by a workflow" }] },
    { type: "array" },
  ),
  () => isRunRecord,
);

export function applyToRun(run: Run, record: RunRecord): void {
  switch (record[0]) {
    case "began":
      return begin(run, record);
    case "stepped":
      return addSteps(run, record);
    case "stuck":
      setStatus(run, "stuck", record[1]);
      if (record[3] === undefined) delete run.line;
      else run.line = record[3];
      return void (run.error = record[2]);
    case "ended":
      setStatus(run, record[2].status, record[1]);
      run.steps.forEach(({ end }, step) => end ?? endStep(run, step, ["cancelled", record[1]]));
      if (record[3]) run.keptHistory = run.history;
      else if (run.repair !== undefined) forgetEarlierEnds(run);
      forgetHistory(run);
      return void Object.assign(run, record[2]);
    case "waits":
      if (record[3]) (run.otherInputs ??= []).push(record[2]);
      return void run.waiting[record[1]].push(record[2]);
    case "answered":
      return forgetWaiting(run, record);
    case "noticed":
      return addNotice(run, record);
    case "rewound":
      return applyRewind(run, record[2]);
    case "repaired":
      return replaceRun(run, repairedRun(run, record[1], record[2]));
    case "resumed":
      // Without `startedAt`, the index of a run from format 4 has the time of its first event.
      run.startedAt ??= run.history[0]?.[1] ?? record[1];
      return void (run.history = resumedHistory(run, record));
    case "endedAside":
      return endSetAside(run, record[1]);
    case "cancelDeferred":
      run.isCancelled = true;
      return void repairOf(run).cancels.push(record[1]);
    case "cancelReleased":
      return addEvent(run, ["cancel", repairOf(run).cancels.shift() ?? run.since]);
    case "cancelFirst":
      return void Object.assign(run, withCancelFirst(run));
    case "spared":
      return void (run.spared = record[1]);
    case "failureTaken":
      return void (run.isFailureTaken = true);
    case "kept":
      return void (run.keptMs = record[1]);
    case "dropped":
      return replaceRun(run, withoutValues(run));
    case "retried":
      return void (stepOf(run, record[1]).retries = record[2]);
    case "listed":
      return addPart(stepAsking(run, record[1]), record);
    case "continued":
      return continueStep(run, record);
    default:
      return addEvent(run, record);
  }
}

function setStatus(run: Run, status: RunStatus, at: number): void {
  if (run.status === status) return;
  if (run.status === "stuck") {
    delete run.error;
    delete run.line;
  }
  run.status = status;
  run.since = at;
}

function forgetHistory(run: Run): void {
  run.history = [];
  run.handled = 0;
  run.size = { signals: 0, length: 0 };
}

function begin(run: Run, [, at, beginning, taken]: RunRecord & { 0: "began" }): void {
  const { history } = run;
  if (beginning.format !== undefined) run.startedAt ??= (run.beginning && history[0]?.[1]) ?? at;
  forgetHistory(run);
  setStatus(run, "running", at);
  run.beginning = beginning;
  run.steps = [];
  run.pending = null;
  if (run.setAside !== undefined) delete run.setAside;
  if (run.repair !== undefined) delete run.repair;
  addEvent(run, ["start", at]);
  const toSkip = new Map(taken);
  for (const event of history) {
    if (event[0] !== "signal") continue;
    const count = toSkip.get(event[2]) ?? 0;
    if (count > 0) toSkip.set(event[2], count - 1);
    else addEvent(run, event);
  }
}

function addSteps(run: Run, [, at, begun, closings, isAll]: RunRecord & { 0: "stepped" }): void {
  const steps = run.repair === undefined ? begun : takeOverSetAside(run.repair, begun);
  for (const step of steps) {
    if (step.work) (run.pending ??= new Map()).set(step.work, run.steps.length);
    run.steps.push(step);
  }
  for (const [step, how] of closings) endStep(run, step, [how, at]);
  if (isAll) {
    run.handled = run.history.length;
    setStatus(run, "running", at);
  }
  if (run.setAside === undefined) return;
  for (const event of reuseRewound(run, steps, at)) addEvent(run, event);
}

/** An ended run with only its status, its times, and the digests that recognize its input. */
function withoutValues(run: Run): Run {
  const { status, since, startedAt, steps, beginning, error, isUndoFailed } = run;
  return {
    ...newRun(),
    status,
    since,
    startedAt: startedAt ?? steps[0]?.since ?? since,
    ...beginning && {
      beginning: {
        version: beginning.version,
        seed: beginning.seed,
        ...beginning.generation !== undefined && { generation: beginning.generation },
        ...beginning.format && { format: beginning.format },
        ...beginning.digests && { digests: beginning.digests },
      },
    },
    ...error !== undefined && { error: "its error was dropped a week after its end" },
    ...isUndoFailed && { isUndoFailed },
    hasDroppedValues: true,
  };
}

function replaceRun(run: Run, next: Run): void {
  for (const field of Object.keys(run)) {
    if (!(field in next)) Reflect.deleteProperty(run, field);
  }
  Object.assign(run, next);
}

function endSetAside(run: Run, event: StepEnd): void {
  const repair = repairOf(run);
  const step = repair.steps.find(({ id, work }) => id === event[2] && work);
  assert(step !== undefined, "only a set-aside step with pending work ends");
  step.work = null;
  if (step.listing) delete step.listing;
  step.end = [event[0] === "done" ? "done" : "failed", event[1]];
  if (event[0] === "failed") step.detail = event[3];
  if (event[3] !== undefined) run.size.length += jsonLength(event[3]);
  const order = repair.firstOrder + run.history.length;
  step.earlierEnd = { event, order, events: 0, cancels: 0, isUnhandled: true };
}

function forgetEarlierEnds(run: Run): void {
  for (const step of [...run.steps, ...repairOf(run).steps]) delete step.earlierEnd;
}

function repairOf({ repair }: Run): RepairBacklog {
  assert(repair !== undefined, "the run has been repaired");
  return repair;
}

function forgetWaiting(run: Run, [, waiter, count]: RunRecord & { 0: "answered" }): void {
  const answered = run.waiting[waiter].splice(0, count);
  if (run.otherInputs === undefined) return;
  run.otherInputs = run.otherInputs.filter((request) => !answered.includes(request));
}

function addNotice(run: Run, [, at, notice, count]: RunRecord & { 0: "noticed" }): void {
  const known = findNotice(run, notice);
  if (known !== undefined) Object.assign(known, { at, count: known.count + count });
  else run.notices = [...run.notices ?? [], { ...notice, at, count }].slice(-runLimits.notices);
}

function addEvent(run: Run, event: RunEvent): void {
  const [, at, , value] = event;
  run.history.push(event);
  if (value !== undefined) run.size.length += jsonLength(value);
  if (event[0] === "signal") run.size.signals++;
  else if (event[0] === "cancel") run.isCancelled = true;
  else if (event[0] === "upgraded") run.isUpgraded = true;
  else if (event[0] === "refused") endStep(run, event[2], ["failed", at]);
  else if (event[0] === "done") endStep(run, event[2], ["done", at]);
  else if (event[0] === "failed") endStep(run, event[2], ["failed", at]).detail = event[3];
  else if (event[0] === "due") {
    endStep(run, event[2], [run.steps[event[2]]?.kind === "sleep" ? "done" : "timed out", at]);
  }
}

function stepOf({ steps }: Run, number: number): RunStep {
  const step = steps[number];
  assert(step !== undefined, "a step is recorded before its end");
  return step;
}

/** The step that waits for a question. It may be set aside. */
function stepAsking(run: Run, question: number): RunStep {
  const step = run.steps[run.pending?.get(question) ?? -1] ??
    run.repair?.steps.find(({ work }) => work === question);
  assert(step !== undefined, "a step waits for the question");
  return step;
}

function addPart({ listing }: RunStep, [, , part, isExact]: RunRecord & { 0: "listed" }): void {
  assert(listing !== undefined, "only an open list or count gets a part");
  // Release 0.7.0 records the exact sum of a newer store too, but its replicas add the rounded one.
  const used = isExact ? part : { ...part as object, exactSum: undefined };
  advanceCall(listing.progress ??= beginCall(listing.call), used);
}

function continueStep(run: Run, [, question, next]: RunRecord & { 0: "continued" }): void {
  stepAsking(run, question).work = next;
  const number = run.pending?.get(question);
  if (number !== undefined) run.pending?.set(next, number).delete(question);
}

function endStep(run: Run, number: number, end: NonNullable<RunStep["end"]>): RunStep {
  const step = stepOf(run, number);
  if (step.work) run.pending?.delete(step.work);
  if (run.pending?.size === 0) run.pending = null;
  if (step.work) step.work = null;
  if (step.listing) delete step.listing;
  step.end = end;
  return step;
}
