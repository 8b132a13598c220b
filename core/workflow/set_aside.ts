// What a repair does to the state of a run: it sets aside every step with its end, and leaves a
// history that makes the code begin again. A step that the code asks for again then takes over the
// end of the one that it stands for. repair.ts has the rules.

import { weakField } from "../data/weak_field.ts";
import { assert } from "../error.ts";
import { childTypes } from "./protocol.ts";
import {
  type EarlierEnd,
  isStepEnd,
  isWait,
  type RepairBacklog,
  type Resumption,
  type Run,
  type RunEvent,
  type RunStep,
  type SetAsideStep,
  type StepEnd,
  withKeptHistory,
} from "./run.ts";

/** The steps that an operator has named, by their indexes in {@linkcode listedSteps}. */
export type Verdicts = {
  readonly keep: readonly number[];
  readonly redo: readonly number[];
  /** Kept steps, each with the call that it stands for. Stored since format 8. */
  readonly pairs?: readonly (readonly [step: number, call: number])[];
  /** The kept steps that the code is going to ask for. It may leave out only the other kept ones. */
  readonly expected?: readonly number[];
  /** The kept steps, also of earlier repairs, that the code leaves out. Stored since format 8. */
  readonly leftOut?: readonly number[];
  readonly isForced?: true;
};

/** The id of the step with this number. Unlike the number, it stays the same through repairs. */
export const idOf = ({ steps, repair }: Readonly<Run>, number: number): number =>
  steps[number]?.id ?? (repair?.firstId ?? 0) + number;

/** A run's steps in the order of its timeline, in which those that are set aside come last. */
export function listedSteps({ steps, setAside = [], repair }: Readonly<Run>): RunStep[] {
  const rewound = setAside.filter(({ isReused }) => !isReused).map(({ step, event }) => ({
    ...step,
    ...step.end && { earlierEnd: { ...event && { event }, order: 0, events: 0, cancels: 0 } },
  }));
  return [...steps, ...rewound, ...repair?.steps ?? []];
}

/** The ids of the {@linkcode listedSteps}. */
export const listedIds = (run: Readonly<Run>): number[] =>
  listedSteps(run).map(({ id }, number) => id ?? (run.repair?.firstId ?? 0) + number);

/** Whether a step's activity, question or child was started, so that it may have had an effect. */
export const wasStarted = ({ work, reuses }: RunStep): boolean =>
  work !== undefined || reuses !== undefined;

/** Whether the world has seen a step, or the step has decided something. A repair must keep those. */
export function matters(step: RunStep): boolean {
  if (step.kind === "sleep") return step.end?.[0] !== "cancelled";
  if (step.kind === "signal") return step.end !== undefined || step.dueAt !== undefined;
  // The cancel of a child is part of the child's step, and a refused child never ran.
  return wasStarted(step) && step.name !== childTypes.cancel &&
    step.earlierEnd?.event?.[0] !== "refused";
}

export const isUnnamed = (step: SetAsideStep): boolean =>
  step.verdict === undefined && matters(step);

/**
 * Whether the code may not leave a step out. That includes a kept step whose result it was going to
 * get: if a later deploy renames that step, the new name would repeat its effect.
 */
export const mustComeAgain = (step: SetAsideStep): boolean =>
  isUnnamed(step) || step.isExpected === true;

/** The end of each step that has a result or a signal in the history, with its index there. */
export function endsInHistory(
  { history, steps }: Readonly<Run>,
): Map<number, { readonly event: StepEnd; readonly index: number }> {
  const ends = new Map<number, { event: StepEnd; index: number }>();
  history.forEach((event, index) => isStepEnd(event) && ends.set(event[2], { event, index }));
  // The oldest buffered signal of a name has gone to the oldest step that waited for it (inbox.ts).
  const newestFirst = [...history.entries()].filter(([, [kind]]) => kind === "signal").reverse();
  const signals = Map.groupBy(newestFirst, ([, event]) => event[2]);
  steps.forEach(({ kind, name, end, earlierEnd }, step) => {
    if (kind !== "signal" || earlierEnd !== undefined || ends.has(step)) return;
    const [index = -1, signal] = end?.[0] === "done" && signals.get(name)?.pop() || [];
    if (signal?.[0] !== "signal") return;
    const [, at, , ...value] = signal;
    ends.set(step, { event: ["done", at, step, ...value], index });
  });
  return ends;
}

/** The state of a run after a repair. A failed run is open again. The given state is not changed. */
export function repairedRun(stored: Run, at: number, verdicts: Verdicts): Run {
  const run = withKeptHistory(stored);
  const { history, repair } = run;
  const listed = listedSteps(run);
  const ends = endsInHistory(run);
  const taken = new Set(ends.values().map(({ index }) => index));
  const stays = (event: RunEvent, index: number) =>
    !isStepEnd(event) && event[0] !== "cancel" && !taken.has(index);
  const earlierEndOf = earlierEndsOf(run, ends, stays);
  const keep = new Set(verdicts.keep);
  const redo = new Set(verdicts.redo);
  const expected = new Set(verdicts.expected);
  const leftOut = new Set(verdicts.leftOut);
  const calls = new Map(verdicts.pairs);
  const ids = listedIds(run);
  const steps = listed.flatMap((old, number): SetAsideStep[] => {
    // A child whose start was refused never ran.
    if ((old.earlierEnd ?? ends.get(number))?.event?.[0] === "refused") return [];
    const step = withoutEnd(old, ids[number] ?? -1);
    if (isWait(old) && old.place === undefined && number < run.steps.length) {
      Object.assign(step, neighboursOf(run.steps, ids, number));
    }
    const earlierEnd = earlierEndOf(old, number);
    if (earlierEnd !== undefined) Object.assign(step, { end: old.end, earlierEnd });
    if (step.verdict === "redone") return [step];
    if (keep.has(number)) step.verdict = "keep";
    // An earlier pair counted the calls of the code that ran then.
    delete step.call;
    const call = calls.get(number);
    if (call !== undefined) step.call = call;
    if (expected.has(number)) step.isExpected = true;
    else if (keep.has(number) || redo.has(number)) delete step.isExpected;
    if (leftOut.has(number)) step.isLeftOut = true;
    else if (keep.has(number) || redo.has(number)) delete step.isLeftOut;
    if (!redo.has(number)) return [step];
    const isStopped = !isWait(step) && step.end === undefined;
    delete step.listing;
    return [{ ...step, verdict: "redo", ...isStopped && { work: null, end: ["cancelled", at] } }];
  });
  const cancels = history.flatMap(([kind, at]) => kind === "cancel" ? [at] : []);
  const kept = history.filter(stays);
  return {
    ...withoutTrouble(run),
    status: "running",
    since: run.status === "running" ? run.since : at,
    startedAt: run.startedAt ?? history[0]?.[1] ?? at,
    history: kept,
    handled: 0,
    steps: [],
    pending: null,
    size: { ...run.size, signals: kept.filter(([kind]) => kind === "signal").length },
    repair: {
      steps,
      cancels: [...cancels, ...repair?.cancels ?? []],
      firstId: (repair?.firstId ?? 0) + listed.length,
      firstOrder: (repair?.firstOrder ?? 0) + history.length + 1,
      ...verdicts.isForced && { isForced: true },
    },
  };
}

/** What identifies a wait that was stored without a place, before format 7. */
function neighboursOf(steps: readonly RunStep[], ids: readonly number[], number: number) {
  const { kind, since } = steps[number] as RunStep;
  let before = number - 1;
  while (kind === "signal" && steps[before]?.kind === "sleep") before--;
  const isTogether = steps[number + 1]?.since === since;
  return { begunAfter: ids[before] ?? -1, ...isTogether && { begunBefore: ids[number + 1] } };
}

function withoutEnd(old: RunStep, id: number): SetAsideStep {
  const { end: _, earlierEnd: _end, reuses: _reuses, isRedone: _isRedone, ...step } = old;
  return { ...step, id, ...wasStarted(old) && !isWait(old) && { work: old.work ?? null } };
}

function withoutTrouble(run: Run): Run {
  const fields = ["error", "line", "cause", "isUndoFailed", "isFailureTaken", "progress"] as const;
  const rest = { ...run };
  const kept = ["keptHistory", "hasLongHistory", "keptMs", "setAside"] as const;
  for (const field of [...fields, ...kept]) delete rest[field];
  return rest;
}

/** Gives the end of a listed step, placed among the events that stay; undefined if it is open. */
function earlierEndsOf(
  { history, handled, repair, steps }: Run,
  ends: ReturnType<typeof endsInHistory>,
  stays: (event: RunEvent, index: number) => boolean,
): (step: RunStep, number: number) => EarlierEnd | undefined {
  const start = history.findIndex(([kind]) => kind === "start");
  // For each index of the history, what has come before it.
  const before = [{ events: 0, cancels: 0 }];
  history.forEach((event, index) => {
    const { events = 0, cancels = 0 } = before[index] ?? {};
    before.push({
      events: events + Number(index >= start && stays(event, index)),
      cancels: cancels + Number(event[0] === "cancel"),
    });
  });
  const firstSignals = new Map(
    history.flatMap((event, index) =>
      event[0] === "signal" && stays(event, index) ? [[event[2], index] as const] : []
    ).reverse(),
  );
  return ({ kind, name, end, earlierEnd }, number) => {
    if (earlierEnd !== undefined) {
      const { isUnhandled: _, ...handledEnd } = earlierEnd;
      const events = before[start + earlierEnd.events]?.events ?? 0;
      return { ...number < steps.length ? handledEnd : earlierEnd, events };
    }
    if (end === undefined) return undefined;
    const found = end[0] === "cancelled" ? undefined : ends.get(number);
    if (found === undefined) return { order: 0, events: 0, cancels: 0 };
    const { event, index } = found;
    // A stuck run records the timeout of a wait even if the signal has come in time.
    const isInTime = kind === "signal" && event[0] === "due" && index >= handled &&
      (firstSignals.get(name) ?? Infinity) < index;
    const { events = 0, cancels = 0 } = before[index] ?? {};
    const order = (repair?.firstOrder ?? 0) + index;
    if (isInTime) return undefined;
    return { event, order, events, cancels, ...index >= handled && { isUnhandled: true } };
  };
}

/** The steps of a backlog that can be taken over, by their ids. Each new step looks one up. */
const openSteps = weakField<Map<number, SetAsideStep>>();

/** Completes newly recorded steps with what they take over, and removes that from `repair`. */
export function takeOverSetAside(
  repair: RepairBacklog,
  begun: readonly RunStep[],
): readonly RunStep[] {
  if (!begun.some(({ id }) => id !== undefined)) return begun;
  const byId = openSteps.get(repair.steps) ?? new Map(
    repair.steps.filter(({ verdict }) => verdict !== "redone").map((step) => [step.id, step]),
  );
  const gone = new Set<SetAsideStep>();
  const steps = begun.map((step) => {
    if (step.id === undefined) return step;
    const earlier = byId.get(step.id);
    assert(earlier !== undefined, "a set-aside step is taken over once");
    byId.delete(step.id);
    if (step.isRedone && matters(earlier)) earlier.verdict = "redone";
    else gone.add(earlier);
    if (step.isRedone) return step;
    const { verdict: _, isExpected: _expected, isLeftOut: _left, call: _call, ...unnamed } =
      earlier;
    const { begunAfter: _after, begunBefore: _before, place: _place, ...taken } = unnamed;
    return { ...step, ...taken, digest: step.digest };
  });
  if (gone.size > 0) repair.steps = repair.steps.filter((step) => !gone.has(step));
  openSteps.set(repair.steps, byId);
  return steps;
}

/** A run's history, with the resumption before the events that its code has yet to handle. */
export function resumedHistory({ history, handled }: Run, resumption: Resumption): RunEvent[] {
  const next = history[handled];
  // An earlier resumption that has begun no step is replaced, so that retries take no room.
  const isRetry = next?.[0] === "resumed" && next[2].steps === resumption[2].steps;
  return history.toSpliced(handled, Number(isRetry), resumption);
}

/** A run whose oldest unhandled cancel comes before the ends that its code has not got yet. */
export function withCancelFirst(run: Run): Run {
  const { history, handled, repair } = run;
  const from = history.findIndex(([kind], index) => index >= handled && kind === "cancel");
  const cancel = history[from];
  assert(cancel !== undefined, "the code has yet to get a cancel");
  const to = history.findIndex((event, index) =>
    index === from || (index >= handled && isStepEnd(event))
  );
  const cancels = history.slice(0, from + 1).filter(([kind]) => kind === "cancel").length;
  const steps = repair?.steps.map((step) => {
    const { earlierEnd } = step;
    const isLater = earlierEnd?.isUnhandled && earlierEnd.cancels < cancels;
    return isLater ? { ...step, earlierEnd: { ...earlierEnd, cancels } } : step;
  });
  return {
    ...run,
    history: history.toSpliced(from, 1).toSpliced(to, 0, cancel),
    ...repair && steps && { repair: { ...repair, steps } },
  };
}
