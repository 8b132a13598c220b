// Where a host meets the pending work of an agent: at its start, and in its timers.

import {
  attemptTimer,
  deliverResult,
  onAttemptTimeout,
  queueAttempt,
  resumeAttempts,
} from "./activities.ts";
import { Agenda, roundTimer, sweepTimer } from "./agenda.ts";
import { fireAlarm } from "./alarms.ts";
import { repeatQuestion, resumeQuestion, sendProbe } from "./durable_questions.ts";
import { workIn } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import {
  dueTimer,
  endWork,
  findWork,
  isDue,
  isHeld,
  releaseDue,
  scheduleWork,
  waitForWork,
  workTimer,
} from "./work.ts";
import { probeTimer } from "./probes.ts";
import { repeatSome, repeatTimer } from "./repeats.ts";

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
  for (const id of ledger.work.keys()) scheduleWork(step, id);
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
  [repeatTimer, (_state: object, step: unknown, to = "") => repeatSome(step as Step, to)],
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
  if (work === undefined || isHeld(step, id, work)) return;
  if (!isDue(step, work)) return waitForWork(step, id, work);
  if (work.isGivenUp) return endWork(step, id);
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
