// The buttons that cancel and rewind an open run, and the question that each asks first.

import { type ComponentChild, h } from "preact";
import { useState } from "preact/hooks";
import { messageOf } from "../../core/error.ts";
import type { EntityView } from "../../core/messages/inspection.ts";
import { button } from "../viewer/view.ts";
import { ask } from "./ask.ts";
import { Confirmation } from "./confirmation.ts";
import { quiet, userText } from "./elements.ts";
import type { RunRepair } from "./question.ts";
import type { AgentProps } from "./work.ts";

const wording: Record<RunRepair, { readonly verb: string; readonly consequence: string }> = {
  rewind: {
    verb: "Rewind",
    consequence:
      "The run goes on from the first step that its code does not repeat. Later steps are set aside, and keep their effects.",
  },
  cancel: {
    verb: "Cancel",
    consequence:
      "The run's code gets a CancelledError, and can undo its steps. A stuck run takes the cancel once its code is fixed.",
  },
  forceCancel: {
    verb: "Force-cancel",
    consequence: "The run ends at once. None of its code runs, so its steps keep their effects.",
  },
};

function repairsOf({ isRun, index }: EntityView): RunRepair[] {
  if (!isRun) return [];
  if (index?.status === "stuck") return ["rewind", "cancel", "forceCancel"];
  return index?.status === "running" ? ["cancel", "forceCancel"] : [];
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
        "To cancel or rewind the run, start ",
        h("code", null, "ovid watch"),
        " with ",
        h("code", null, controlFlag),
        ".",
      );
  }
  async function send(request: NonNullable<typeof asked>): Promise<string | undefined> {
    const { verb } = wording[request.repair];
    try {
      const { status } = await ask({ type: "repair", agent, key: entity.key, ...request });
      setOutcome(`${verb} was sent. The run answered with the status "${status}".`);
    } catch (error) {
      setOutcome(messageOf(error));
      return messageOf(error);
    }
  }
  // One key serves all tries within a dialog, since a second cancel would interrupt the steps that undo the run.
  const open = (repair: RunRepair) =>
    setAsked({ repair, idempotencyKey: crypto.getRandomValues(new Uint32Array(4)).join("-") });
  return [
    repairs.length > 0 &&
    h(
      "p",
      { class: "buttons" },
      repairs.map((repair) => button(`${wording[repair].verb} run…`, () => open(repair))),
    ),
    outcome !== undefined && h("p", { role: "status", class: "note" }, userText(outcome, 1000)),
    asked && h(Confirmation, {
      question: `${wording[asked.repair].verb} run ${entity.key}`,
      consequence: wording[asked.repair].consequence,
      label: `${wording[asked.repair].verb} it`,
      run: () => send(asked),
      close: () => setAsked(undefined),
    }),
  ];
}
