// The buttons that repair and cancel a run, and the dialog that confirms a cancel.

import { type ComponentChild, h } from "preact";
import { useState } from "preact/hooks";
import { isPendingCancel } from "../../core/contract/step_entries.ts";
import { messageOf } from "../../core/error.ts";
import type { EntityView } from "../../core/messages/inspection.ts";
import { button } from "../viewer/view.ts";
import { ask, newIdempotencyKey } from "./ask.ts";
import { Confirmation } from "./confirmation.ts";
import { quiet, userText } from "./elements.ts";
import { RepairDialog } from "./repair_dialog.ts";
import type { AgentProps } from "./work.ts";

const verbs = { repair: "Repair", cancel: "Cancel", forceCancel: "Force-cancel" } as const;

type RunRepair = keyof typeof verbs;

export const hasPendingCancel = ({ timeline = [] }: EntityView): boolean =>
  timeline.some(isPendingCancel);

/** What the state of a run allows. A second cancel would do nothing. */
function repairsOf(run: EntityView): RunRepair[] {
  const status = run.index?.status;
  if (status === "failed") return run.whyFinal === undefined ? ["repair"] : [];
  if (status !== "stuck" && status !== "running") return [];
  return hasPendingCancel(run) ? ["repair", "forceCancel"] : ["repair", "cancel", "forceCancel"];
}

function consequenceOf(repair: Exclude<RunRepair, "repair">, run: EntityView): string {
  if (repair === "forceCancel") {
    const lost = hasPendingCancel(run)
      ? "It is already cancelling, and each undo that has not finished, such as a refund, is dropped."
      : "It undoes nothing, so a charge is not refunded.";
    return `The run ends at once, and none of its code runs. ${lost} Its steps keep their effects, and it cannot be repaired afterwards.`;
  }
  return run.index?.status === "stuck"
    ? "The run's code gets a CancelledError, and can undo its steps. It may stay stuck until you have fixed its code, or repaired it."
    : "The run's code gets a CancelledError, and can undo its steps. The run ends when that code does.";
}

function describeAnswer(repair: RunRepair, status: string): string {
  const isOpen = status === "running" || status === "stuck";
  if (repair === "cancel" && isOpen) return "The run has accepted the cancel.";
  const answer = `${verbs[repair]} was sent. The run answered with the status "${status}".`;
  return repair === "repair" && status === "stuck"
    ? `${answer} If its code throws, only a deploy of the fix lets it go on.`
    : answer;
}

interface RunRepairsProps extends AgentProps {
  /** The run with the steps that the page shows. */
  readonly entity: EntityView;
  /** The run with its latest steps. */
  readonly latest: EntityView;
}

/** An open dialog. It keeps the view of the run from which it was opened, while the page goes on. */
interface OpenDialog {
  readonly repair: RunRepair;
  readonly seen: EntityView;
  readonly idempotencyKey: string;
}

export function RunRepairs(
  { agent, act, controlFlag, entity, latest }: RunRepairsProps,
): ComponentChild {
  const [asked, setAsked] = useState<OpenDialog>();
  const [outcome, setOutcome] = useState<string>();
  const repairs = repairsOf(latest);
  const whyFinal = latest.index?.status === "failed" && latest.whyFinal !== undefined &&
    quiet(`The run cannot be repaired: ${latest.whyFinal}.`);
  if (act === undefined) {
    return whyFinal || repairs.length > 0 &&
        quiet(
          `To ${repairs.includes("forceCancel") ? "cancel or " : ""}repair the run, start `,
          h("code", null, "ovid watch"),
          " with ",
          h("code", null, controlFlag),
          ".",
        );
  }
  async function cancel(
    { seen: { key, stamp }, ...request }: OpenDialog,
  ): Promise<string | undefined> {
    try {
      const { status } = await ask({
        type: "repair",
        agent,
        key,
        ...request,
        ...stamp !== undefined && { stamp },
      });
      setOutcome(describeAnswer(request.repair, status));
    } catch (error) {
      setOutcome(messageOf(error));
      return messageOf(error);
    }
  }
  const open = (repair: RunRepair) =>
    setAsked({
      repair,
      seen: repair === "repair" ? entity : latest,
      idempotencyKey: newIdempotencyKey(),
    });
  const close = () => setAsked(undefined);
  return [
    whyFinal,
    repairs.length > 0 &&
    h(
      "p",
      { class: "buttons" },
      repairs.map((repair) => button(`${verbs[repair]} run…`, () => open(repair), { key: repair })),
    ),
    outcome !== undefined && h("p", { role: "status", class: "note" }, userText(outcome, 1000)),
    asked?.repair === "repair" && h(RepairDialog, {
      agent,
      entity: asked.seen,
      onAccepted: (status) => setOutcome(describeAnswer("repair", status)),
      onProblem: setOutcome,
      close,
    }),
    asked && asked.repair !== "repair" && h(Confirmation, {
      question: `${verbs[asked.repair]} run ${entity.key}`,
      consequence: consequenceOf(asked.repair, asked.seen),
      label: `${verbs[asked.repair]} it`,
      run: () => cancel(asked),
      close,
    }),
  ];
}
