// Which actions the console offers on a piece of work: those that actions.ts accepts, and that
// would change something.

import { awaitsNextStart } from "../../contract/next_start.ts";
import { isStuckRun } from "../../contract/run_statuses.ts";
import {
  type WorkAction,
  workActions,
  type WorkOffer,
  type WorkView,
} from "../../messages/inspection.ts";
import type { Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { hasOutcome, wouldRepeat } from "../work/unusable_result.ts";
import { findWork } from "../work/work.ts";
import { validateAction } from "./actions.ts";

export function withOffer(step: Step, view: WorkView): WorkView {
  const work = view.kind === "request" ? undefined : findWork(step, view.id);
  return { ...view, offer: work ? offerFor(step, view, work) : { actions: ["cancel", "resolve"] } };
}

function offerFor(step: Step, view: WorkView, work: Work): WorkOffer {
  const isAlarm = work.kind === "alarm";
  const hasEffect: Record<WorkAction, boolean> = {
    retry: helpsToRetry(view, work),
    hold: !work.isHeld,
    release: work.isHeld === true,
    cancel: true,
    // Resolving an alarm fires it before its time. For one that has failed, a retry does that.
    resolve: !isAlarm || (work.error === undefined && work.at > step.wallNow),
  };
  const isPending = !work.isGivenUp;
  return {
    actions: workActions.filter((action) =>
      hasEffect[action] && validateAction(step, action, work) === undefined
    ),
    ...work.isHeld && { hasOwnHold: true },
    ...isPending && hasOutcome(work) && { hasOutcome: true },
    ...wouldRepeat(step, work) && { wouldRepeat: true },
  };
}

/** Whether a retry begins an attempt, or runs a handler, sooner than a release or waiting would. */
function helpsToRetry(view: WorkView, work: Work): boolean {
  if (view.isActivityHeld || view.isHeldByRestore) return false;
  // A retry with the same code leaves a stuck run stuck.
  if (awaitsNextStart(work)) return !isStuckRun(view);
  if (view.status === "running") return true;
  if (work.kind === "question" && !work.isHeld) return true;
  // A retry gives an activity no place in its queue, and no turn under its limits.
  return work.error !== undefined && view.waitsFor === undefined;
}
