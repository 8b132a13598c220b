// The dialog that sends `workflow.repair`: keep or redo for each step, and the run's refusal.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import {
  linesOfRefusal,
  type RepairChoice,
  type RepairRefusal,
} from "../../core/contract/repair_choices.ts";
import { isRepairableStep } from "../../core/contract/step_entries.ts";
import { messageOf } from "../../core/error.ts";
import type { EntityView } from "../../core/messages/inspection.ts";
import { button, onValue } from "../viewer/view.ts";
import { ask, newIdempotencyKey } from "./ask.ts";
import { Confirmation } from "./confirmation.ts";
import { quiet, userText } from "./elements.ts";
import { describeChoice, verdictOf, verdicts, withVerdict } from "./repair_choice.ts";

interface RepairDialogProps {
  readonly agent: string;
  readonly entity: EntityView;
  readonly onAccepted: (status: string) => void;
  /** Shows a refusal or an error outside the dialog, which may be closed by the time it arrives. */
  readonly onProblem: (problem: string) => void;
  readonly close: () => void;
}

type Choose = (choice: RepairChoice) => void;

const consequence =
  "The run goes on with the present code, and repeats no step unless you choose so. Keep lets a step's result stand, even for another input. Redo runs the step again if the code asks for it.";

export function RepairDialog(
  { agent, entity, onAccepted, onProblem, close }: RepairDialogProps,
): ComponentChild {
  const [choice, choose] = useState<RepairChoice>({});
  const [refusal, setRefusal] = useState<RepairRefusal>();
  // A choice keeps its idempotency key until it is answered, so that a retry redoes no step twice.
  const keys = useRef(new Map<string, string>()).current;
  async function send(): Promise<string | undefined> {
    const id = JSON.stringify(choice);
    const idempotencyKey = keys.get(id) ?? newIdempotencyKey();
    keys.set(id, idempotencyKey);
    setRefusal(undefined);
    try {
      const { key } = entity;
      const { status, refusal } = await ask({
        type: "repair",
        repair: "repair",
        agent,
        key,
        choice,
        idempotencyKey,
      });
      if (refusal === undefined) return void onAccepted(status);
      // The run stores its refusal under the key, so a retry after a deploy needs a new key.
      keys.delete(id);
      setRefusal(refusal);
      onProblem("The run has refused the repair. Nothing has changed.");
      return "";
    } catch (error) {
      onProblem(messageOf(error));
      return messageOf(error);
    }
  }
  return h(
    Confirmation,
    { question: `Repair run ${entity.key}`, consequence, label: "Repair it", run: send, close },
    refusal && h(Refusal, { refusal, choose }),
    verdictList(entity, choice, choose),
    h(
      "p",
      { "aria-live": "polite" },
      "Your choice: ",
      h("b", null, userText(describeChoice(choice) || "name no step", 1000)),
    ),
  );
}

function verdictList(
  { timeline = [], timelineLength = 0 }: EntityView,
  choice: RepairChoice,
  choose: Choose,
): ComponentChild {
  const steps = timeline.filter(isRepairableStep);
  const rows = steps.map((step) =>
    h(
      "label",
      { key: step.number },
      h(
        "span",
        null,
        `${step.number}. `,
        userText(step.name),
        " ",
        h("span", { class: "quiet" }, userText(step.status)),
      ),
      h(
        "select",
        {
          value: verdictOf(choice, step) ?? "",
          onChange: onValue((value) =>
            choose(withVerdict(choice, steps, step, verdicts.find((each) => each === value)))
          ),
        },
        h("option", { value: "" }, "not named"),
        verdicts.map((value) => h("option", { value }, value)),
      ),
    )
  );
  return h(
    "div",
    { class: "verdicts" },
    rows,
    timeline.length < timelineLength &&
      quiet(
        "These are the steps that the page shows. To name others, open them in its table of steps first.",
      ),
  );
}

/** The lines of a refusal, with a button in place of each command. */
function Refusal(
  { refusal, choose }: { readonly refusal: RepairRefusal; readonly choose: Choose },
): ComponentChild {
  const note = useRef<HTMLDivElement>(null);
  // Scroll the refusal into view: the submit button may be a whole screen below it.
  useLayoutEffect(() => note.current?.scrollIntoView({ block: "nearest" }), [refusal]);
  const lines = linesOfRefusal(refusal).map((line) =>
    typeof line === "string"
      ? h(
        "p",
        { class: line.startsWith(" ") ? "step" : "" },
        line.trim() && userText(line.trim(), 2000),
      )
      : h("p", null, button(["Choose: ", userText(describeChoice(line), 300)], () => choose(line)))
  );
  return h("div", { ref: note, role: "alert", class: "note failed refusal" }, lines);
}
