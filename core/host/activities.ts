// Activities as pending work. The host decides when an attempt starts, times out and is repeated, so that all of this is
// the same in a box and in the simulator. A driver only runs the code of an attempt, and reports how it has ended.
//
// The command to start is an output of the step, and so waits for the step's records:
//
//   1. A handler takes an order, and asks for its charge. The charge starts at once.
//   2. The box crashes before the record is on disk.
//   3. The client asks again, and the handler asks for a charge with another idempotency key. The customer pays twice.

import { activityDefaults, type ActivityEvent, type ActivityResult } from "../activity.ts";
import { copyJson, type Json } from "../data/data.ts";
import { digestOf } from "../data/digest.ts";
import { describeIssues, describeMismatch, validate } from "../schema.ts";
import type { Intent, Work } from "./ledger.ts";
import { type Step, volatilePart } from "./step.ts";
import {
  beginWork,
  completeWork,
  errorLengthMax,
  findWork,
  nextWorkNumber,
  scheduleWork,
} from "./work.ts";

export type Activity = Work<Extract<Intent, { kind: "activity" }>>;

/** The timer, with the id as its key, on which an attempt times out. */
export const attemptTimer = "ovid.attempt";

/** The attempts of one name that run, each with its `run`, and the ids of those that wait for room, in order. */
interface Lane {
  readonly running: Map<string, number>;
  readonly waiting: string[];
  /** How many of `waiting` have been started. */
  head: number;
}

function laneOf(step: Step, name: string): Lane {
  const lanes = volatilePart(step, "ovid.activities", () => new Map<string, Lane>());
  return lanes.getOrInsertComputed(name, () => ({ running: new Map(), waiting: [], head: 0 }));
}

function declarationOf({ instance }: Step, name: string) {
  const { activities = {} } = instance.definition;
  return Object.hasOwn(activities, name) ? activities[name] : undefined;
}

function optionOf(step: Step, name: string, option: keyof typeof activityDefaults): number {
  return declarationOf(step, name)?.[option] ?? activityDefaults[option];
}

/**
 * Begins an activity, and returns its idempotency key.
 *
 * @throws {TypeError} if the definition does not declare it, or its schema refuses the input.
 */
export function runActivity(step: Step, name: string, given: unknown): string {
  const declared = declarationOf(step, name);
  if (declared === undefined) {
    throw new TypeError(
      `Cannot run ${JSON.stringify(name)}, expected one that activities declares`,
    );
  }
  const input = copyJson(given ?? null) as Json;
  const problem = describeMismatch(declared.input, input, "input");
  if (problem !== undefined) throw new TypeError(`Cannot run ${name}: ${problem}`);
  const number = nextWorkNumber(step);
  const owner = digestOf([step.self, step.shard ?? null]);
  const id = [owner, number, Math.floor(step.random() * 2 ** 50)].map((part) => part.toString(36))
    .join("-");
  const work = beginWork(step, id, { kind: "activity", name, input }, { number });
  if (step.instance.agenda === undefined) queueAttempt(step, id, work);
  return id;
}

/** Starts an attempt as soon as its name has room. */
export function queueAttempt(step: Step, id: string, { name }: Activity): void {
  const lane = laneOf(step, name);
  lane.waiting.push(id);
  startAttempts(step, name, lane);
}

/** How many further attempts of a name could start now. Those that wait are started first. */
export function attemptsWanted(step: Step, name: string): number {
  const lane = laneOf(step, name);
  startAttempts(step, name, lane);
  return optionOf(step, name, "concurrency") - lane.running.size;
}

/** Like {@linkcode queueAttempt}, for several. */
export function startQueued(step: Step, name: string, ids: readonly string[]): void {
  const lane = laneOf(step, name);
  lane.waiting.push(...ids);
  startAttempts(step, name, lane);
}

/** An attempt has made room. With an agenda, the next one starts when the handler has returned. */
function startNext(step: Step, name: string): void {
  if (step.instance.agenda === undefined) startAttempts(step, name, laneOf(step, name));
}

function startAttempts(step: Step, name: string, lane: Lane): void {
  const { running, waiting } = lane;
  const concurrency = optionOf(step, name, "concurrency");
  while (running.size < concurrency && lane.head < waiting.length) {
    const id = waiting[lane.head++] ?? "";
    const work = findWork(step, id);
    // An attempt that was given up may have succeeded meanwhile.
    if (work?.kind !== "activity" || running.has(id)) continue;
    // An agenda may find it twice, and finds it again when it is due.
    if (step.instance.agenda !== undefined && work.at > step.wallNow) {
      step.instance.agenda.wait(step, id, work);
      continue;
    }
    const run = Math.floor(step.random() * 2 ** 50);
    const { input, failures = 0, origin: { entity: key } } = work;
    running.set(id, run);
    const timeoutMs = optionOf(step, name, "timeoutMs");
    step.armTimer(attemptTimer, timeoutMs, id);
    const start = {
      type: "start",
      id,
      run,
      name,
      input: copyJson(input),
      attempt: failures + 1,
      timeoutMs,
    } as const;
    step.commandActivity(key === undefined ? start : { ...start, key });
  }
  if (lane.head * 2 < waiting.length) return;
  waiting.splice(0, lane.head);
  lane.head = 0;
}

/** Frees the room of an attempt, if one runs. */
function endAttempt(step: Step, id: string, name: string, cancels: boolean): void {
  if (!laneOf(step, name).running.delete(id)) return;
  step.disarmTimer(attemptTimer, id);
  if (cancels) step.commandActivity({ type: "cancel", id });
}

/** An attempt has ended. Any attempt may bring the result, but only the one that runs can fail. */
export function onAttemptEnd(step: Step, event: ActivityEvent): unknown {
  const { id } = event;
  const work = findWork(step, id);
  if (work?.kind !== "activity") return step.note("activity.late");
  const isRunning = laneOf(step, work.name).running.get(id) === event.run;
  if (event.type === "failed" && !isRunning) return step.note("activity.late");
  endAttempt(step, id, work.name, !isRunning);
  if (event.type === "failed") return failAttempt(step, id, work, event.error, event.isFinal);
  const schema = declarationOf(step, work.name)?.output;
  const read = schema === undefined ? undefined : validate(schema, event.value);
  if (read?.ok === false) {
    const error = `it returned what its schema refuses: ${describeIssues(read.issues, "output")}`;
    return failAttempt(step, id, work, error, true);
  }
  return deliverResult(step, id, work, { ok: true, value: read?.value });
}

export function onAttemptTimeout(step: Step, id: string): unknown {
  const work = findWork(step, id);
  if (work?.kind !== "activity") return;
  endAttempt(step, id, work.name, true);
  const error = `it did not end within ${optionOf(step, work.name, "timeoutMs")} ms`;
  return failAttempt(step, id, work, error, false);
}

function failAttempt(
  step: Step,
  id: string,
  work: Activity,
  why: string,
  isFinal: boolean,
): unknown {
  const { name, failures = 0 } = work;
  const error = why.slice(0, errorLengthMax);
  step.note("activity.failed", { name, attempt: failures + 1, error });
  if (isFinal || failures + 1 >= optionOf(step, name, "attempts")) {
    return deliverResult(step, id, work, { ok: false, error });
  }
  const doubled = optionOf(step, name, "retryMs") * 2 ** Math.min(failures, 50);
  const waitMs = Math.min(doubled, optionOf(step, name, "retryMsMax")) * (1 + step.random() / 2);
  const at = Math.ceil(step.wallNow + waitMs);
  step.appendToLedger(["delayed", id, "failures", at, error]);
  scheduleWork(step, id, at);
  startNext(step, name);
}

function deliverResult(
  step: Step,
  id: string,
  work: Activity,
  result: ActivityResult<unknown>,
): unknown {
  const { name, input } = work;
  const { definition, state } = step.instance;
  completeWork(step, id, work);
  startNext(step, name);
  const handler = definition.onResult?.[name];
  if (handler === undefined) {
    throw new TypeError(`Cannot end activity ${name}: onResult does not have it`);
  }
  return handler(state, result, step, input);
}
