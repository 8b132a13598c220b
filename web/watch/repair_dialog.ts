// The dialog that sends `workflow.repair`: keep or redo for each step, and the run's refusal.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import {
  asksForPairs,
  linesOfRefusal,
  type RepairChoice,
  type RepairRefusal,
} from "../../core/contract/repair_choices.ts";
import { isRepairableStep } from "../../core/contract/step_entries.ts";
import { messageOf } from "../../core/error.ts";
import type { EntityView, Preview } from "../../core/messages/inspection.ts";
import { button, onValue, select, type SelectOption } from "../viewer/view.ts";
import { ask, newIdempotencyKey } from "./ask.ts";
import { Confirmation } from "./confirmation.ts";
import { quiet, userText } from "./elements.ts";
import { describeChoice, verdictOf, verdicts, withPair, withVerdict } from "./repair_choice.ts";

interface RepairDialogProps {
  readonly agent: string;
  /** The run as the operator has seen it. The repair is for this state. */
  readonly entity: EntityView;
  readonly onAccepted: (status: string) => void;
  /** Shows a refusal or an error outside the dialog, which may be closed by the time it arrives. */
  readonly onProblem: (problem: string) => void;
  readonly close: () => void;
}

type Choose = (choice: RepairChoice) => void;

const consequence =
  "The run goes on with the present code, and repeats no step unless you choose so. Keep lets a step's result stand, even for another input. Redo runs the step again with a new idempotency key, so its effect happens again. Redo an undo only together with the step that it undid.";

export function RepairDialog(
  { agent, entity, onAccepted, onProblem, close }: RepairDialogProps,
): ComponentChild {
  const [choice, choose] = useState<RepairChoice>({});
  const [refusal, setRefusal] = useState<RepairRefusal>();
  const mayPair = useRef(false);
  mayPair.current ||= refusal !== undefined && asksForPairs(refusal);
  // A choice keeps its idempotency key until it is answered, so that a retry redoes no step twice.
  const keys = useRef(new Map<string, string>()).current;
  async function send(): Promise<string | undefined> {
    const id = JSON.stringify(choice);
    const idempotencyKey = keys.get(id) ?? newIdempotencyKey();
    keys.set(id, idempotencyKey);
    setRefusal(undefined);
    try {
      const { key, stamp } = entity;
      const { status, refusal } = await ask({
        type: "repair",
        repair: "repair",
        agent,
        key,
        choice,
        ...stamp !== undefined && { stamp },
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
    verdictList(entity, choice, choose, mayPair.current),
    h(
      "p",
      { "aria-live": "polite" },
      "Your choice: ",
      h("b", null, userText(describeChoice(choice) || "name no step", 1000)),
    ),
  );
}

const verdictOptions: readonly SelectOption[] = [
  ["", "not named"],
  ...verdicts.map((each) => [each, each] as const),
];

function verdictList(
  { timeline = [], timelineLength = 0, previews = {} }: EntityView,
  choice: RepairChoice,
  choose: Choose,
  mayPair: boolean,
): ComponentChild {
  const steps = timeline.filter(isRepairableStep);
  const rows = steps.map((step) => {
    const verdict = verdictOf(choice, step);
    const change = (value: string) =>
      choose(withVerdict(choice, steps, step, verdicts.find((each) => each === value)));
    // A paired step is kept without being in `keep`, where it must be once its call is cleared.
    const pair = (text: string) =>
      choose(
        withPair(withVerdict(choice, steps, step, "keep"), step, text ? Number(text) : undefined),
      );
    return h(
      "div",
      { key: step.number, class: "verdict-row" },
      h(
        "label",
        null,
        h(
          "span",
          null,
          `${step.number}. `,
          userText(step.name),
          " ",
          h("span", { class: "quiet" }, userText(step.status)),
          inputLine(previews[`${step.number}.input`]),
        ),
        select(verdict ?? "", verdictOptions, change),
      ),
      mayPair && verdict === "keep" && h("input", {
        type: "number",
        min: 0,
        placeholder: "call",
        "aria-label": `Call for step ${step.number}`,
        value: choice.pair?.[step.number] ?? "",
        onInput: onValue(pair),
      }),
    );
  });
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

/** Tells the steps of one name apart, as the bookings of a flight and of a hotel. */
function inputLine(input: Preview | undefined): ComponentChild {
  return input && h("code", null, userText(input.isCut ? `${input.text}…` : input.text, Infinity));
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
