// Plans how a run goes on that was stuck, or has set-aside steps. The rule of repair.ts is checked
// here: before a repair is accepted, and again before each step that begins while the code has yet
// to catch up.

import { identityFormat } from "../contract/stored_format.ts";
import type { RepairClock } from "../contract/repair_choices.ts";
import type { Json } from "../data/data.ts";
import { mustCancelFirst } from "./cancel_order.ts";
import type { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { inputOf } from "./history.ts";
import type { Matching, RequestedStep } from "./matcher.ts";
import { findUnpaired, type Unpaired } from "./pairing.ts";
import { cancelledSteps, isSamePath, mayFail, preview, type ReplayPreview } from "./preview.ts";
import type { RunRecord } from "./records.ts";
import { isWait, nameOfStep, type Resumption, type Run, type SetAsideStep } from "./run.ts";
import {
  idOf,
  isUnnamed,
  matters,
  mustComeAgain,
  resumedHistory,
  wasStarted,
  withCancelFirst,
} from "./set_aside.ts";

/** Why an operator must name a step. */
export type Reason =
  | "otherArguments"
  | "unpaired"
  | "otherWait"
  | "missing"
  | "undo"
  | "earlierSignal"
  | "afterRedo"
  | "noResult";

export interface RepairPlan {
  /** The run as it is after `records`. */
  readonly run: Run;
  /** The records to append before the code runs. */
  readonly records: readonly RunRecord[];
  readonly matching: Matching;
  readonly preview: ReplayPreview;
  /** The steps that an operator must name first, by their ids. */
  readonly doubts: ReadonlyMap<number, Reason>;
  /** The other inputs that the code now gives those steps, where no made-up result is involved. */
  readonly newInputs?: ReadonlyMap<number, Json | undefined>;
  readonly unpaired?: readonly Unpaired[];
  /** The ids of the steps that may be undos, also of those that the operator has named. */
  readonly undos?: ReadonlySet<number>;
  /** Set if an operator must choose the clock first: how the code goes on by each. */
  readonly paths?: Readonly<Record<RepairClock, ReplayPreview>>;
}

/** Whether an execution may have matched its latest steps wrongly, or too soon. */
export function needsPlan({ repair }: Run, execution: Execution): boolean {
  const { matcher } = execution;
  if (repair === undefined || matcher === undefined) return false;
  return repair.cancels.length > 0 || cancelledSteps(execution).length > 0 ||
    (!repair.isForced && matcher.lacksRequired) || matcher.hasLeftPlan ||
    matcher.requests.values().some(({ command, earlier }) => !earlier && matcher.hasAlike(command));
}

/**
 * @param resumedAt The present, if the run's clock should move there.
 * @param clock The operator's choice, if moving the clock would change the code's path. Only a
 *   person can tell a signal that came in time from an offer that has expired meanwhile.
 */
export function planRepair(
  workflow: Workflow,
  run: Run,
  key: string,
  resumedAt?: number,
  clock?: RepairClock,
): RepairPlan {
  const unmoved = planMatching(workflow, run, key, []);
  if (resumedAt === undefined) return withDoubts(workflow, key, unmoved);
  const resumedAfter = (steps: number, at = resumedAt) => {
    const resumption: Resumption = ["resumed", at, { steps }];
    const resumed = { ...run, history: resumedHistory(run, resumption) };
    return planMatching(workflow, resumed, key, [resumption]);
  };
  const { certain, unmatched, trouble } = unmoved.preview;
  const afterAll = run.steps.length + certain.length;
  const firstNew = certain.find(({ earlier, isRedone }) => earlier === undefined || isRedone);
  const first = firstNew?.number ?? afterAll;
  const draft = resumedAfter(first);
  // A forced repair must not repeat a step only because the step has the old time in its arguments.
  const repeatsMore = run.repair?.isForced && draft.preview.unmatched.length > unmatched.length;
  const moved = repeatsMore ? resumedAfter(afterAll) : draft;
  const mayAsk = run.beginning?.format === identityFormat;
  // The time in a step's arguments may change when a cancel is due, which is no decision of the code.
  const isSame = ({ preview: seen, records, matching }: Draft) =>
    isSamePath(unmoved.preview, seen) ||
    (mayAsk && records.some(([kind]) => kind !== "resumed") &&
      isSamePath(preview(workflow, records.reduce(withCancelRecord, run), key, matching), seen));
  // A clock that moves before the first new step may also move a deadline, and so hide its expiry.
  const present = mayAsk && first < afterAll && isSame(moved) ? resumedAfter(first + 1) : moved;
  if (trouble !== undefined || isSame(present)) return withDoubts(workflow, key, moved);
  if (clock === "present") return withDoubts(workflow, key, present);
  if (clock === "earlier" || !mayAsk) return withDoubts(workflow, key, unmoved);
  const paths = { present: present.preview, earlier: unmoved.preview };
  // An output that changes with each millisecond only tells the time, and decides nothing by it.
  const tellsTime = Object.values(paths).every(({ ending }) => ending?.status === "done") &&
    !isSamePath(moved.preview, resumedAfter(first, resumedAt + 1).preview);
  return tellsTime
    ? withDoubts(workflow, key, moved)
    : { ...withDoubts(workflow, key, unmoved), paths };
}

type Draft = Omit<RepairPlan, "doubts">;

/** Adds exceptions to the matching, and releases cancels, until a preview calls for no more. */
function planMatching(workflow: Workflow, given: Run, key: string, records: RunRecord[]): Draft {
  const matching = { loose: new Set<number>(), restarted: new Set<number>() };
  const isForced = given.repair?.isForced === true;
  for (let run = given;;) {
    const seen = preview(workflow, run, key, matching);
    const isKept = isForced ? keptByForce(seen) : () => false;
    const mayBeLoose = (step: SetAsideStep) =>
      (step.verdict !== undefined && !step.isLeftOut) || isKept(step);
    const loose = nextLoose(seen, mayBeLoose, matching.loose);
    const restarted = nextRestarted(seen, isForced);
    if (loose.length > 0) loose.forEach(({ id }) => matching.loose.add(id));
    else if (isCancelDue(run, seen, (run) => preview(workflow, run, key, matching))) {
      run = withCancelReleased(run);
      records.push(["cancelReleased"]);
    } else if (restarted.length > 0) restarted.forEach(({ id }) => matching.restarted.add(id));
    else if (seen.trouble === undefined && mustCancelFirst(workflow, run, key, matching)) {
      const first = withCancelFirst(run);
      records.push(["cancelFirst"]);
      return { run: first, records, matching, preview: preview(workflow, first, key, matching) };
    } else return { run, records, matching, preview: seen };
  }
}

/** The steps that would begin now, although an unnamed step of their name has had its effect. */
export function repeatsOf({ certain, awaited, unmatched }: ReplayPreview): RequestedStep[] {
  const hasRun = (step: SetAsideStep) => !isWait(step) && isUnnamed(step);
  const names = new Set(unmatched.filter(hasRun).map(nameOfStep));
  return certain.filter(({ number, command, earlier, isRedone }) =>
    awaited.has(number) &&
    (earlier === undefined ? names.has(nameOfStep(command)) : isRedone && hasRun(earlier))
  );
}

/** The matching by which a run carries out a plan. */
export function matchingToFollow({ matching, preview }: RepairPlan): Matching {
  const foreseen = requestsOf(preview).flatMap(({ number, earlier }) =>
    earlier === undefined ? [] : [[number, earlier.id] as const]
  );
  return { ...matching, foreseen: new Map(foreseen) };
}

const requestsOf = ({ certain, later }: ReplayPreview): RequestedStep[] => [...certain, ...later];

/** The kinds and names of the new steps. */
const newNamesOf = (requests: readonly RequestedStep[]): Set<string> =>
  new Set(requests.filter(({ earlier }) => !earlier).map(({ command }) => nameOfStep(command)));

/**
 * The unmatched steps that may stand for a step with other arguments. Only those of one name are
 * returned, since their results may make the arguments of later steps equal again.
 */
function nextLoose(
  seen: ReplayPreview,
  mayBeLoose: (step: SetAsideStep) => boolean,
  loose: ReadonlySet<number>,
): SetAsideStep[] {
  const candidates = seen.unmatched.filter((step) => mayBeLoose(step) && !loose.has(step.id));
  const byName = Map.groupBy(candidates, nameOfStep);
  const name = newNamesOf(requestsOf(seen)).values().find((name) => byName.has(name));
  return byName.get(name ?? "") ?? [];
}

/**
 * Tells which unmatched waits a forced repair keeps. It repeats a changed step. But it neither loses a
 * signal nor prolongs a sleep, and a timeout that has led to further steps stays one.
 */
function keptByForce(seen: ReplayPreview): (step: SetAsideStep) => boolean {
  const requests = requestsOf(seen);
  const names = newNamesOf(requests);
  const repeated = new Set(
    seen.unmatched.filter((step) => names.has(nameOfStep(step))).map(({ id }) => id),
  );
  const setAside = [...seen.unmatched, ...requests.flatMap(({ earlier }) => earlier ?? [])];
  const latest = setAside.reduce((at, { since }) => Math.max(at, since), -Infinity);
  return ({ kind, end, place, begunAfter = -1 }) => {
    const [how, at = Infinity] = end ?? [];
    if (kind !== "signal") return kind === "sleep" && how !== "cancelled";
    return how === "done" ||
      (how === "timed out" && at <= latest && repeated.has(place?.[0] ?? begunAfter));
  };
}

/**
 * Whether the code may get the next deferred cancel. Not if it would then miss a set-aside step,
 * since the run would end without the undo of that step. But a forced repair repeats no step for that.
 */
function isCancelDue(
  run: Run,
  seen: ReplayPreview,
  previewOf: (run: Run) => ReplayPreview,
): boolean {
  if (seen.trouble !== undefined || !run.repair?.cancels.length) return false;
  if (run.repair.isForced && repeatsOf(seen).length > 0) return true;
  const unmatched = new Set(seen.unmatched);
  return previewOf(withCancelReleased(run)).unmatched.every((step) =>
    unmatched.has(step) || step.verdict === "redo" || !matters(step)
  );
}

function withCancelReleased(run: Run): Run {
  const [at = run.since, ...cancels] = run.repair?.cancels ?? [];
  const repair = run.repair && { ...run.repair, cancels };
  return { ...run, history: [...run.history, ["cancel", at]], ...repair && { repair } };
}

/** A run after a record of a plan, if that concerns a cancel. */
function withCancelRecord(run: Run, [kind]: RunRecord): Run {
  if (kind === "cancelReleased") return withCancelReleased(run);
  return kind === "cancelFirst" ? withCancelFirst(run) : run;
}

/** The stalled steps that are not recorded yet. */
function stalledOf(seen: ReplayPreview): SetAsideStep[] {
  const stalled = new Set(seen.stalled);
  return requestsOf(seen).flatMap(({ number, earlier }) => stalled.has(number) && earlier || []);
}

/**
 * The cancelled steps that begin again without being named. A wait does so together with its rival
 * in a race: alone it would win, and without it the rival would have no time limit.
 */
function nextRestarted(seen: ReplayPreview, isForced: boolean): SetAsideStep[] {
  const requests = requestsOf(seen);
  const isCancelled = ({ earlier, isRedone }: RequestedStep) =>
    !isRedone && earlier?.end?.[0] === "cancelled";
  // A run that gets stuck when the rival fails does not come to cancel the sleep.
  const isUndecided = ({ earlier, isRedone }: RequestedStep) =>
    !isForced && !isRedone && earlier?.kind === "sleep" &&
    (earlier.end === undefined || earlier.earlierEnd?.isUnhandled === true);
  const limits = requests.flatMap((request, at) => {
    // Either neighbour may be the rival.
    const rivals = [requests[at - 1], requests[at + 1]].flatMap((each) =>
      each && !isWait(each.command) ? each : []
    );
    const isDue = (isCancelled(request) || isUndecided(request)) &&
      rivals.some(({ isRedone }) => isRedone) &&
      !rivals.some(isCancelled);
    return isDue && request.earlier?.place?.[1] !== undefined ? request.earlier : [];
  });
  const stalled = stalledOf(seen);
  return isForced || !stalled.some(wasStarted) ? [...limits, ...stalled] : limits;
}

/** Whether an operator must say if a step stands for one with other arguments, or in another place. */
const isUnsettled = (step: SetAsideStep): boolean =>
  isUnnamed(step) || (step.isLeftOut === true && matters(step));

function withDoubts(workflow: Workflow, key: string, plan: Draft): RepairPlan {
  const { run, preview: seen } = plan;
  const doubts = new Map<number, Reason>();
  if (seen.trouble !== undefined) return { ...plan, doubts };
  for (const { id } of stalledOf(seen).filter(wasStarted)) doubts.set(id, "noResult");
  for (const step of seen.stalled) {
    if (step < run.steps.length) doubts.set(idOf(run, step), "noResult");
  }
  if (run.repair?.isForced) return { ...plan, doubts };
  const doubt = ({ id }: SetAsideStep, reason: Reason) => doubts.getOrInsert(id, reason);
  const ifKept = previewIfKept(seen, plan.matching, (each) => preview(workflow, run, key, each));
  const unpaired = ifKept.loose.size === 0 ? [] : findUnpaired(
    preview(workflow, run, key, { ...plan.matching, loose: ifKept.loose }, "toEnd"),
  );
  for (const step of unpaired.flatMap(({ steps }) => steps)) doubt(step, "unpaired");
  const unmatched = new Set(seen.unmatched.filter(isUnsettled));
  for (const { command, earlier } of requestsOf(ifKept)) {
    if (earlier === undefined || !unmatched.has(earlier)) continue;
    if (!isWait(earlier) && earlier.digest !== command.digest) doubt(earlier, "otherArguments");
    if (isWait(earlier) && ifKept.loose.has(earlier.id)) doubt(earlier, "otherWait");
  }
  // A step that the code takes when a new step fails protects that new step, as the release of a
  // lock does. It has already run, so the new step would go without that protection.
  const isAhead = seen.unmatched.length + seen.later.length > 0;
  const undos = new Set<number>();
  if (isAhead && seen.certain.some(mayFail)) {
    for (const { earlier } of preview(workflow, run, key, plan.matching, "failing").later) {
      if (earlier === undefined || isWait(earlier)) continue;
      undos.add(earlier.id);
      if (isUnnamed(earlier)) doubt(earlier, "undo");
    }
  }
  for (const step of ifKept.unmatched.filter(mustComeAgain)) doubt(step, "missing");
  for (const step of afterNewSignalWaits(requestsOf(seen))) doubt(step, "earlierSignal");
  const newInputs = new Map(
    ifKept.certain.flatMap(({ command, earlier }) =>
      earlier && doubts.get(earlier.id) === "otherArguments" ? [[earlier.id, inputOf(command)]] : []
    ),
  );
  return { ...plan, doubts, newInputs, unpaired, undos };
}

/**
 * The preview if the operator kept each changed step. A later step whose arguments come from the
 * result of such a step is equal again then, and needs no name.
 */
function previewIfKept(
  first: ReplayPreview,
  { loose: named, restarted }: Matching,
  previewWith: (matching: Matching) => ReplayPreview,
): ReplayPreview & Pick<Matching, "loose"> {
  const loose = new Set(named);
  for (let seen = first;; seen = previewWith({ loose, restarted })) {
    const more = nextLoose(seen, isUnsettled, loose);
    if (more.length === 0) return { ...seen, loose };
    for (const { id } of more) loose.add(id);
  }
}

/** The unnamed steps whose signals a new wait might take, since the code has put it before them. */
function* afterNewSignalWaits(requests: readonly RequestedStep[]): Generator<SetAsideStep> {
  const signals = new Set<string>();
  for (const { command, earlier } of requests) {
    if (earlier === undefined && command.kind === "signal") signals.add(command.name);
    if (earlier === undefined || earlier.verdict !== undefined || signals.size === 0) continue;
    const isOpenWait = earlier.kind === "signal" && !earlier.end && signals.has(earlier.name);
    if (isOpenWait || (!isWait(earlier) && matters(earlier))) yield earlier;
  }
}
