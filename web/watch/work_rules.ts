// Which actions the page offers on work, what it calls them, and what it says before them. An
// action asks first if it may lose or repeat work, or ends a hold.

import type { WorkAction, WorkOffer, WorkView } from "../../core/messages/inspection.ts";
import type { ConfirmationTexts } from "./confirmation.ts";

export type WorkListName = "failing" | "held";

export interface ActionIntent {
  readonly agent: string;
  readonly isWorkflow: boolean;
  readonly action: WorkAction;
  readonly work: WorkView;
  /** Set if the action is for all work in this list that has the kind and name of `work`. */
  readonly list?: WorkListName | undefined;
}

/** The console asks with `forConsole`, so its work has an offer. */
export const offerOf = ({ offer }: WorkView): WorkOffer => offer ?? { actions: [] };

/** The actions on a piece of work alone, or together with the others in a list. */
export function actionsOn(work: WorkView, list?: WorkListName): readonly WorkAction[] {
  const { actions, hasOutcome, wouldRepeat } = offerOf(work);
  if (list === undefined) return actions;
  if (list === "held") return actions.filter((action) => action === "release");
  // An action on many replaces no outcome, and repeats nothing that has succeeded.
  return actions.filter((action) => {
    if (action === "retry") return !wouldRepeat;
    if (work.status === "givenUp") return false;
    // An activity is held as a whole instead, which also stops its new work.
    if (action === "hold") return work.kind !== "activity";
    return action === "release" || !hasOutcome;
  });
}

const verbs: Readonly<Record<WorkAction, string>> = {
  retry: "Retry",
  hold: "Hold",
  release: "Release",
  cancel: "Cancel",
  resolve: "Resolve",
};

export function verbOf({ action, work }: ActionIntent): string {
  if (work.status === "givenUp" && action === "cancel") return "Dismiss";
  return action === "resolve" && work.kind === "alarm" ? "Fire" : verbs[action];
}

/** Whether an action has a dialog. One on many always has, since it shows how many they are. */
export const asksFirst = (intent: ActionIntent): boolean =>
  confirmationOf(intent, [intent.work]) !== undefined;

/** What the dialog says before an action on `all`; undefined if it needs no dialog. */
export function confirmationOf(
  intent: ActionIntent,
  all: readonly WorkView[],
): ConfirmationTexts | undefined {
  const { action, list, work: { kind } } = intent;
  const risks = action === "retry" ? risksOfRetry(all, list !== undefined) : [];
  const isHarmless = action === "hold" || (action === "retry" && risks.length === 0);
  if (isHarmless && list === undefined) return undefined;
  const valueLabel = kind === "activity" ? "Result, as JSON" : "Fields of the answer, as JSON";
  return {
    consequence: [consequenceOf(intent, all), ...risks].join(" "),
    label: `${verbOf(intent)} ${list === undefined ? "it" : "them"}`,
    isReversible: action === "hold",
    ...action === "resolve" && kind !== "alarm" && { valueLabel },
  };
}

function risksOfRetry(all: readonly WorkView[], isMany: boolean): string[] {
  const risk = (applies: (work: WorkView) => unknown, ofOne: string, ofMany: string) => {
    const { length } = all.filter(applies);
    return length === 0 ? [] : [isMany ? `For ${length} of them, ${ofMany}.` : `${ofOne}.`];
  };
  return [
    ...risk((work) => offerOf(work).hasOwnHold, "Its hold ends", "this ends a hold"),
    ...risk(
      ({ status }) => status === "running",
      "Its running attempt is given up, and may still have its effect",
      "this gives up a running attempt, which may still have its effect",
    ),
    ...risk(
      ({ status }) => status === "givenUp",
      "It has given up, and begins again with the same idempotency key",
      "which have given up, the attempts begin again with the same idempotency key",
    ),
    ...isMany || !all.some((work) => offerOf(work).wouldRepeat) ? [] : [
      "It has already succeeded, and now runs a second time with the same idempotency key. To avoid that, resolve it instead.",
    ],
  ];
}

function consequenceOf(intent: ActionIntent, all: readonly WorkView[]): string {
  const { action, list, isWorkflow, work, work: { kind, status, canRetry } } = intent;
  const it = list === undefined ? "It" : "Each";
  if (action === "retry") return `${it} is tried again now.`;
  if (action === "hold") return `${it} waits until you release it. New work is not held.`;
  if (action === "release") {
    const ends = `${
      list === undefined ? "Its" : "Each"
    } hold ends, even if another operator began it.`;
    return all.some(({ isActivityHeld, isHeldByRestore }) => isActivityHeld ?? isHeldByRestore)
      ? `${ends} No attempt starts yet, since the whole activity is held too.`
      : `${ends} The work goes on at its time, or now if that has passed.`;
  }
  if (status === "givenUp") {
    return `It is taken off the list${canRetry ? ", and you can no longer retry it" : ""}.`;
  }
  if (kind === "request") {
    const outcome = action === "resolve" ? "this value as the answer" : "an error";
    return `${list ? "Each" : "The"} caller gets ${outcome}. The request keeps its effects.`;
  }
  if (kind === "alarm") return consequenceForAlarm(intent);
  const who = isWorkflow ? "run" : "agent";
  const { hasOutcome, wouldRepeat } = offerOf(work);
  if (action === "resolve") {
    return `The ${who} goes on as if ${it.toLowerCase()} had succeeded with this value${
      hasOutcome ? ", in place of its real outcome" : ", and no further attempt starts"
    }.`;
  }
  const told = isWorkflow
    ? `${list ? "Each" : "Its"} step fails, so the run may undo its earlier steps and fail.`
    : "The agent is told that the work was cancelled.";
  return wouldRepeat
    ? `${told} But it has succeeded, and its effect stays.`
    : `${told} An earlier attempt may have had an effect.`;
}

function consequenceForAlarm({ action, list, isWorkflow, work: { name } }: ActionIntent): string {
  if (action === "cancel") {
    return isWorkflow && name === "delete"
      ? "The run and its values are then kept until you delete it."
      : `${list ? "These alarms" : "The alarm"} will not fire.`;
  }
  if (isWorkflow && name === "delete") {
    return "This erases the run's input, output and results now, so that it can no longer be repaired. If its workflow has retentionMs, the whole run is erased, and a new start with its key repeats every step.";
  }
  return isWorkflow && name === "step"
    ? "The run's sleep ends now, or its wait for a signal times out, and the run goes on."
    : "The alarm fires now, before its time.";
}
