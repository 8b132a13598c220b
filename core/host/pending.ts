// Where a host meets the pending work of an agent: at its start, in its timers, and in its status.

import type { Json } from "../data/data.ts";
import {
  attemptTimer,
  deliverResult,
  onAttemptTimeout,
  queueAttempt,
  resumeAttempts,
} from "./activities.ts";
import { Agenda, firstIn, roundTimer, sweepTimer } from "./agenda.ts";
import { fireAlarm, resumeAlarm } from "./alarms.ts";
import { repeatQuestion, resumeQuestion, sendProbe } from "./durable_questions.ts";
import { type Work, workIn } from "./ledger.ts";
import type { Step } from "./step.ts";
import type { AgentData } from "./store/overlay.ts";
import { alarmQueues, parseQueue } from "./store/queues.ts";
import {
  dueTimer,
  findWork,
  isDue,
  releaseDue,
  scheduleWork,
  waitForWork,
  workTimer,
} from "./work.ts";
import { probeTimer, repeatSome, repeatTimer } from "./receipts.ts";

/** How many activities and durable questions a status lists. */
const listedMax = 10;

/** Takes up the work in the ledger of an agent that starts. An agenda takes up that of a store. */
export function resumeWork(step: Step): void {
  const { definition, ledger } = step.instance;
  if (definition["~isIdle"]) return;
  if (definition.activities !== undefined) resumeAttempts(step);
  if (ledger === undefined) return;
  // Rows may have come in another order than that of their numbers.
  const questions = [...workIn(ledger)].filter((work) => work.kind === "question");
  for (const work of questions.sort((a, b) => a.number - b.number)) resumeQuestion(step, work);
  // By its keys, since a snapshot may be under way: see data/capture_guard.ts.
  for (const id of ledger.work.keys()) {
    const work = findWork(step, id);
    if (work?.kind === "alarm") resumeAlarm(step, id, work);
    else if (work !== undefined) scheduleWork(step, id);
  }
}

/** The handlers of the timers that pending work sets. */
export const workTimers: ReadonlyMap<
  string,
  (state: object, ctx: unknown, key?: string) => unknown
> = new Map([
  [dueTimer, (_state: object, step: unknown) => onDue(step as Step)],
  [roundTimer, (_state: object, step: unknown) => agendaOf(step)?.continueRound(step as Step)],
  [sweepTimer, (_state: object, step: unknown) => agendaOf(step)?.sweepOn(step as Step)],
  [workTimer, (_state: object, step: unknown, id = "") => continueWork(step as Step, id)],
  [probeTimer, (_state: object, step: unknown, feed = "") => sendProbe(step as Step, feed)],
  [repeatTimer, (_state: object, step: unknown) => repeatSome(step as Step)],
  [attemptTimer, (_state: object, step: unknown, id = "") => onAttemptTimeout(step as Step, id)],
]);

function agendaOf(step: unknown): Agenda | undefined {
  const { agenda } = (step as Step).instance;
  return agenda instanceof Agenda ? agenda : undefined;
}

function onDue(step: Step): void {
  const agenda = agendaOf(step);
  if (agenda === undefined) releaseDue(step);
  else agenda.releaseDue(step);
}

function continueWork(step: Step, id: string): unknown {
  const work = findWork(step, id);
  if (work === undefined || work.isHeld) return;
  if (!isDue(step, work)) return waitForWork(step, id, work);
  switch (work.kind) {
    case "alarm":
      return fireAlarm(step, id, work);
    case "activity":
      return work.result
        ? deliverResult(step, id, work, work.result)
        : queueAttempt(step, id, work);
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
  const { definition, ledger, data } = step.instance;
  if (definition["~isIdle"]) return undefined;
  if (data !== undefined) return statusOfQueues(step, data);
  if (ledger === undefined || ledger.work.size === 0) return undefined;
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

/** The same without a look at all of the work. */
function statusOfQueues(
  step: Pick<Step, "instance" | "wallNow">,
  data: AgentData,
): PendingStatus | undefined {
  const { queues } = data.ledger;
  if (queues.size === 0) return undefined;
  const counts = { alarm: 0, activity: 0, question: 0 };
  for (const [queue, size] of queues) counts[parseQueue(queue).kind] += size;
  const oldest = [...queues.keys()].filter((queue) => queue !== alarmQueues[0])
    .flatMap((queue) => firstIn(data, queue, listedMax)).sort((a, b) => a.since - b.since)
    .slice(0, listedMax).map((work) => statusOfWork(step, work));
  const next = alarmQueues.flatMap((queue) => firstIn(data, queue, 1)).map(({ at }) => at);
  const { alarm: alarms, activity: activities, question: questions } = counts;
  return {
    alarms,
    activities,
    questions,
    ...alarms > 0 && { nextAlarmAt: Math.min(...next) },
    oldest,
  };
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
