// The durable state of one run of a workflow, and its records. `apply` never calls the workflow's code, so a run can be
// stored, replicated and shown whatever that code does.

import type { Retries } from "../contract/timeline.ts";
import { copyJson, type DeepReadonly, type Json } from "../data/data.ts";
import { jsonLength, valueBytesMax } from "../data/lengths.ts";
import { assert, type Cause } from "../error.ts";
import { withQuickCheck } from "../schema/quick_check.ts";
import { plainSchema, type Schema } from "../schema/schema.ts";
import type { Divergence } from "./stuck.ts";

/** A run's status. A `stuck` run has hit a bug or changed code, and resumes once that is fixed. */
export type RunStatus = "unknown" | "running" | "done" | "failed" | "cancelled" | "stuck";

/** The limits of a run. Those on its history count from its start or latest restart. */
export const runLimits = {
  steps: 20_000,
  signals: 20_000,
  /** The total characters of all step results and signals. */
  historyLength: 16 * valueBytesMax,
  waitingClients: 1000,
  waitingParents: 20_000,
  cancels: 1000,
  /**
   * How many distinct reports of dropped errors, signals and the like a run stores. Older ones
   * remain only in the log.
   */
  notices: 50,
} as const;

/** What a schema made of a value: 0 if it changed nothing, or else the result, encoded as JSON. */
export type Parsed = 0 | readonly [Json];

/** An event in a run's history. `at` is its wall-clock time. */
export type RunEvent =
  /** From its `upgraded` event on, a run that began in format 4 follows format 5's rules. */
  | readonly [kind: "start" | "cancel" | "upgraded", at: number]
  | readonly [kind: "signal", at: number, name: string, fields: Json, parsed?: Parsed]
  | StepEnd;

export type StepEnd =
  | readonly [kind: "done", at: number, step: number, value?: Json, parsed?: Parsed]
  | readonly [kind: "failed", at: number, step: number, error: string, cause?: Cause]
  /** A child is `refused` if its key has a run with another input. */
  | readonly [kind: "due" | "refused", at: number, step: number];

export const isStepEnd = (event: RunEvent): event is StepEnd => typeof event[2] === "number";

/** A timeline entry for something that the run's code never sees; see notices.ts. */
export type Notice = { readonly name: string; readonly status: string; readonly detail: string };

/** A step that a rewind has removed, with its result, which a later equal step reuses. */
export type SetAside = { readonly step: RunStep; readonly event?: StepEnd; isReused?: true };

/** A step: an activity, sleep, signal, question or child that a run waits or has waited for. */
export type RunStep = {
  readonly kind: "run" | "sleep" | "signal" | "ask" | "child";
  readonly name: string;
  /** A digest of the step's arguments, so that changed code cannot get another call's result. */
  readonly digest: number;
  readonly since: number;
  /** When the step's alarm fires, if it has one. */
  readonly dueAt?: number;
  /** The id of the step's activity or the number of its question; null once the step has ended. */
  work?: string | number | null;
  /** The child's key, or the error if the step has failed. */
  detail?: string;
  /** If this step repeats one that a rewind has removed, that step's index in `Run.setAside`. */
  readonly reuses?: number;
  /** The step's input, for operators. Stored only with `recover`, and only if it is small. */
  input?: Json;
  /** The step's attempts, for operators. Stored only with `recover`, and only if one has failed. */
  retries?: Retries;
  /** How and when the step ended; missing while it is open. */
  end?: readonly [how: "done" | "failed" | "cancelled" | "timed out", at: number];
};

export const nameOfStep = ({ kind, name }: Pick<RunStep, "kind" | "name">): string =>
  `${kind} ${name}`.trim();

/** The end of a step that the code itself caused: it consumed a signal, or cancelled the step. */
export type Closing = readonly [step: number, how: "done" | "cancelled"];

/** The values that are fixed at a run's start or restart. */
export type Beginning = {
  readonly version: number;
  readonly seed: number;
  readonly input?: Json;
  /** Missing if the run began under format 4's rules. */
  readonly format?: 5;
  readonly parsed?: Parsed;
  /** The digests of the first start's input, as sent and as parsed. A restart keeps them. */
  readonly digests?: readonly number[];
  /** The progress value from before a restart. */
  readonly progress?: Json;
};

export type Ending =
  | { readonly status: "done"; readonly output?: Json }
  | {
    readonly status: "failed" | "cancelled";
    readonly error: string;
    readonly cause?: Cause;
    /** Set if the run was cancelled, and has failed while it undid its work. */
    readonly isUndoFailed?: true;
  };

/** The durable state of one run. */
export interface Run {
  status: RunStatus;
  /** When the run got its current status. */
  since: number;
  /** When the run first started. Missing in format 4, since older replicas would not set it. */
  startedAt?: number;
  beginning?: Beginning;
  /** The run's events: `start`, then the others in arrival order. Empty once the run has ended. */
  history: RunEvent[];
  /** The history of a run that has ended with `recover`. Only operators read it. */
  keptHistory?: RunEvent[];
  /** How many events of `history` have had all their consequences recorded. */
  handled: number;
  /** The run's steps, in the order in which they began. */
  steps: RunStep[];
  /**
   * The step number of each unfinished activity or question, by its id. Null instead of an empty
   * Map, so that an idle run is plain JSON.
   */
  pending: Map<string | number, number> | null;
  /** The signal count and the characters of `history`, for {@linkcode runLimits}. */
  size: { signals: number; length: number };
  isCancelled?: true;
  /** The requests that wait for the run's end, oldest first. */
  readonly waiting: Record<Waiter, string[]>;
  output?: Json;
  /** The last progress value of an ended run; see progress.ts. */
  progress?: Json;
  error?: string;
  cause?: Cause;
  isUndoFailed?: true;
  /** The source position at which the run is stuck, such as `trip.ts:12:5`. */
  line?: string;
  /** Set once a run that began under format 4's rules (release 0.1.0) uses format 5's. */
  isUpgraded?: true;
  /** The start requests that wait for the run's end, but gave another input than the run has. */
  otherInputs?: string[];
  /** What the run has dropped or skipped, oldest first, each with its latest time and count. */
  notices?: (Notice & { at: number; count: number })[];
  setAside?: SetAside[];
  /** The `retentionMs` with which the run's `delete` alarm was set. */
  keptMs?: number;
}

export type Waiter = "clients" | "parents";

export type RunRecord =
  | RunEvent
  /** After a restart, `taken` says how many signals of each name the code has consumed. */
  | readonly [kind: "began", at: number, Beginning, taken: readonly (readonly [string, number])[]]
  | readonly [kind: "stepped", at: number, readonly RunStep[], readonly Closing[], isAll: boolean]
  | readonly [kind: "stuck", at: number, error: string, line?: string]
  | readonly [
    kind: "ended",
    at: number,
    Ending & Pick<Run, "keptMs" | "progress">,
    keepsHistory?: true,
  ]
  | readonly [kind: "retried", step: number, Retries]
  | readonly [kind: "noticed", at: number, Notice, count: number]
  | readonly [kind: "rewound", at: number, Divergence]
  | readonly [kind: "kept", ms: number]
  | readonly [kind: "waits", Waiter, request: string, hasOtherInput?: true]
  | readonly [kind: "answered", Waiter, count: number];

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

export const newRun = (): Run => ({
  status: "unknown",
  since: 0,
  history: [],
  handled: 0,
  steps: [],
  pending: null,
  size: { signals: 0, length: 0 },
  waiting: { clients: [], parents: [] },
});

export const isOpen = ({ status }: DeepReadonly<Run>): boolean =>
  status === "running" || status === "stuck";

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
      return setAside(run, record);
    case "kept":
      return void (run.keptMs = record[1]);
    case "retried":
      return void (stepOf(run, record[1]).retries = record[2]);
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
  addEvent(run, ["start", at]);
  const toSkip = new Map(taken);
  for (const event of history) {
    if (event[0] !== "signal") continue;
    const count = toSkip.get(event[2]) ?? 0;
    if (count > 0) toSkip.set(event[2], count - 1);
    else addEvent(run, event);
  }
}

function addSteps(run: Run, [, at, steps, closings, isAll]: RunRecord & { 0: "stepped" }): void {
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
  steps.forEach(({ reuses = -1 }, index) => {
    const earlier = run.setAside?.[reuses];
    if (earlier === undefined) return;
    earlier.isReused = true;
    const [kind, , , ...result] = earlier.event ?? [];
    const step = run.steps.length - steps.length + index;
    if (kind !== undefined) addEvent(run, [kind, at, step, ...copyJson(result)] as StepEnd);
  });
}

function setAside(run: Run, [, , { events, steps }]: RunRecord & { 0: "rewound" }): void {
  const isKept = (event: RunEvent) => !isStepEnd(event) || event[2] < steps;
  const ends = new Map(run.history.filter(isStepEnd).map((event) => [event[2], event]));
  run.steps.splice(steps).forEach((step, index) => {
    assert(!step.work, "no step is set aside while its work is pending");
    const event = ends.get(steps + index);
    // Neither has a result to reuse: a signal stays in the history, and a refused child never ran.
    if (step.kind === "signal" || event?.[0] === "refused") return;
    (run.setAside ??= []).push({ step, ...event && { event } });
  });
  run.handled = run.history.slice(0, Math.min(events, run.handled)).filter(isKept).length;
  run.history = run.history.filter(isKept);
}

function forgetWaiting(run: Run, [, waiter, count]: RunRecord & { 0: "answered" }): void {
  const answered = run.waiting[waiter].splice(0, count);
  if (run.otherInputs === undefined) return;
  run.otherInputs = run.otherInputs.filter((request) => !answered.includes(request));
}

export function findNotice(
  { notices = [] }: Run,
  { name, status, detail }: Notice,
): NonNullable<Run["notices"]>[number] | undefined {
  return notices.find((each) =>
    each.name === name && each.status === status && each.detail === detail
  );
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

function endStep(run: Run, number: number, end: NonNullable<RunStep["end"]>): RunStep {
  const step = stepOf(run, number);
  if (step.work) run.pending?.delete(step.work);
  if (run.pending?.size === 0) run.pending = null;
  if (step.work) step.work = null;
  step.end = end;
  return step;
}
