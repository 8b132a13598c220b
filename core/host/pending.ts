// Where a host meets the pending work of an agent: at its start, in its timers, and in its status.

import type { Json } from "../data/data.ts";
import { attemptTimer, onAttemptTimeout, queueAttempt } from "./activities.ts";
import { fireAlarm, resumeAlarm } from "./alarms.ts";
import { repeatQuestion, resumeQuestion } from "./durable_questions.ts";
import { type Work, workIn } from "./ledger.ts";
import type { Step } from "./step.ts";
import { dueTimer, findWork, releaseDue, scheduleWork, workTimer } from "./work.ts";

/** How many activities and durable questions a status lists. */
const listedMax = 10;

/** Takes up the work in the ledger of an agent that starts. */
export function resumeWork(step: Step): void {
  const { definition, ledger } = step.instance;
  if (ledger === undefined || definition["~isIdle"]) return;
  // By its keys, since a snapshot may be under way: see data/capture_guard.ts.
  for (const id of ledger.work.keys()) {
    const work = findWork(step, id);
    if (work?.kind === "alarm") resumeAlarm(step, id, work);
    else if (work !== undefined) {
      if (work.kind === "question") resumeQuestion(step, work);
      scheduleWork(step, id, work.at);
    }
  }
}

/** The handlers of the timers that pending work sets. */
export const workTimers: ReadonlyMap<
  string,
  (state: object, ctx: unknown, key?: string) => unknown
> = new Map([
  [dueTimer, (_state: object, step: unknown) => releaseDue(step as Step)],
  [workTimer, (_state: object, step: unknown, id = "") => continueWork(step as Step, id)],
  [attemptTimer, (_state: object, step: unknown, id = "") => onAttemptTimeout(step as Step, id)],
]);

function continueWork(step: Step, id: string): unknown {
  const work = findWork(step, id);
  if (work === undefined) return;
  // It was moved since its timer was set, or the clock was set back.
  if (work.at > step.wallNow) return scheduleWork(step, id, work.at);
  switch (work.kind) {
    case "alarm":
      return fireAlarm(step, id, work);
    case "activity":
      return queueAttempt(step, id, work);
    case "question":
      return repeatQuestion(step, work);
  }
}

/** What an agent has pending, as its status shows it. */
export type PendingStatus = {
  readonly alarms: number;
  readonly activities: number;
  readonly questions: number;
  /** The time of day of the earliest alarm. */
  readonly nextAlarmAt?: number;
  /** The oldest activities and questions, and alarms whose handlers have thrown. */
  readonly oldest: readonly Json[];
};

/** Undefined if nothing is pending. */
export function pendingStatusOf(
  step: Pick<Step, "instance" | "wallNow">,
): PendingStatus | undefined {
  const { definition, ledger } = step.instance;
  if (definition["~isIdle"] || ledger === undefined || ledger.work.size === 0) return undefined;
  const counts = { alarm: 0, activity: 0, question: 0 };
  const oldest: Json[] = [];
  let nextAlarmAt = Infinity;
  for (const work of workIn(ledger)) {
    counts[work.kind]++;
    if (work.kind === "alarm") nextAlarmAt = Math.min(nextAlarmAt, work.at);
    const isListed = work.kind !== "alarm" || work.error !== undefined;
    if (isListed && oldest.length < listedMax) oldest.push(statusOfWork(step, work));
  }
  const { alarm: alarms, activity: activities, question: questions } = counts;
  return { alarms, activities, questions, ...alarms > 0 && { nextAlarmAt }, oldest };
}

function statusOfWork(step: Pick<Step, "instance" | "wallNow">, work: Work): Json {
  const { kind, since, origin: { entity }, failures = 0, error } = work;
  return {
    kind,
    ...kind === "question" ? { name: work.message.type, to: work.to } : { name: work.name },
    ...entity !== undefined && { key: entity },
    ageMs: Math.max(0, Math.round(step.wallNow - since)),
    ...kind === "activity" && { attempt: failures + 1 },
    ...error !== undefined && { error },
  };
}
