// The buttons that repair and cancel a run, and the dialog that confirms a cancel.

import { type ComponentChild, h } from "preact";
import { useState } from "preact/hooks";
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

const consequences = {
  cancel:
    "The run's code gets a CancelledError, and can undo its steps. A stuck run takes the cancel once its code is fixed. A second cancel changes nothing.",
  forceCancel: "The run ends at once. None of its code runs, so its steps keep their effects.",
} as const;

function repairsOf({ isRun, index }: EntityView): RunRepair[] {
  if (!isRun) return [];
  if (index?.status === "failed") return ["repair"];
  const isOpen = index?.status === "stuck" || index?.status === "running";
  return isOpen ? ["repair", "cancel", "forceCancel"] : [];
}

export function RunRepairs(
  { agent, act, controlFlag, entity }: AgentProps & { readonly entity: EntityView },
): ComponentChild {
  const [asked, setAsked] = useState<{ repair: RunRepair; idempotencyKey: string }>();
  const [outcome, setOutcome] = useState<string>();
  const repairs = repairsOf(entity);
  if (act === undefined) {
    return repairs.length > 0 &&
      quiet(
        `To ${repairs.includes("cancel") ? "cancel or " : ""}repair the run, start `,
        h("code", null, "ovid watch"),
        " with ",
        h("code", null, controlFlag),
        ".",
      );
  }
  const showStatus = (repair: RunRepair, status: string): void =>
    setOutcome(`${verbs[repair]} was sent. The run answered with the status "${status}".`);
  async function cancel(request: NonNullable<typeof asked>): Promise<string | undefined> {
    try {
      const { status } = await ask({ type: "repair", agent, key: entity.key, ...request });
      showStatus(request.repair, status);
    } catch (error) {
      setOutcome(messageOf(error));
      return messageOf(error);
    }
  }
  const open = (repair: RunRepair) => setAsked({ repair, idempotencyKey: newIdempotencyKey() });
  const close = () => setAsked(undefined);
  return [
    repairs.length > 0 &&
    h(
      "p",
      { class: "buttons" },
      repairs.map((repair) => button(`${verbs[repair]} run…`, () => open(repair))),
    ),
    outcome !== undefined && h("p", { role: "status", class: "note" }, userText(outcome, 1000)),
    asked?.repair === "repair" && h(RepairDialog, {
      agent,
      entity,
      onAccepted: (status) => showStatus("repair", status),
      onProblem: setOutcome,
      close,
    }),
    asked && asked.repair !== "repair" && h(Confirmation, {
      question: `${verbs[asked.repair]} run ${entity.key}`,
      consequence: consequences[asked.repair],
      label: `${verbs[asked.repair]} it`,
      run: () => cancel(asked),
      close,
    }),
  ];
}
