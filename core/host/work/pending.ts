// The timers of pending work.

import {
  attemptTimer,
  deliverResult,
  onAttemptTimeout,
  onPauseEnd,
  pauseTimer,
  startAttempts,
} from "./activities.ts";
import { lossTimer, queuesTimer, roundTimer, sweepTimer } from "./agenda.ts";
import { fireAlarm } from "./alarms.ts";
import { hangTimer } from "./attempt_times.ts";
import { endHungAttempts } from "./hung_attempts.ts";
import { repeatLost, repeatQuestion, sendProbe } from "./durable_questions.ts";
import { agendaOf, type Step } from "../step.ts";
import { dueTimer, endWork, findWork, isDue, workTimer } from "./work.ts";
import { backfillTimer, defaultsTimer, storeDefaults } from "./backfill.ts";
import { probeTimer } from "./probes.ts";
import { rateTimer } from "./rate_limit.ts";
import { purgeTimer } from "../collections/purge.ts";
import { itemsTimer, migrationTimer } from "./array_migration.ts";

/** The handlers of the timers that pending work sets. */
export const workTimers: ReadonlyMap<string, (step: Step, key: string) => unknown> = new Map([
  [workTimer, continueWork],
  [pauseTimer, onPauseEnd],
  [rateTimer, onPauseEnd],
  [dueTimer, (step) => agendaOf(step).releaseDue(step)],
  [roundTimer, (step) => agendaOf(step).continueRound(step)],
  [queuesTimer, (step) => agendaOf(step).scanQueues(step)],
  [sweepTimer, (step) => agendaOf(step).sweepOn(step)],
  [backfillTimer, (step) => agendaOf(step).backfill.advance(step)],
  [defaultsTimer, storeDefaults],
  [migrationTimer, (step) => agendaOf(step).migration.advance(step)],
  [itemsTimer, (step, key) => agendaOf(step).migration.storeItems(step, key)],
  [purgeTimer, (step) => agendaOf(step).purge.advance(step)],
  [probeTimer, sendProbe],
  [lossTimer, repeatLost],
  [attemptTimer, onAttemptTimeout],
  [hangTimer, endHungAttempts],
]);

function continueWork(step: Step, id: string): unknown {
  const work = findWork(step, id);
  if (work === undefined || work.isHeld) return;
  if (!isDue(step, work)) return agendaOf(step).wait(step, id, work);
  if (work.isGivenUp) return endWork(step, id);
  switch (work.kind) {
    case "alarm":
      return fireAlarm(step, id, work);
    case "activity":
      return work.result
        ? deliverResult(step, id, work, work.result)
        : void startAttempts(step, work.name, [id]);
    case "question":
      return repeatQuestion(step, work);
  }
}
