// The dialog that says what an action will do, and asks for it.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { button } from "../viewer/view.ts";
import { userText } from "./elements.ts";

export interface ConfirmationTexts {
  readonly consequence: string;
  /** The text of the button that confirms. */
  readonly label: string;
  /** The label of a field for JSON, if the action takes a value. */
  readonly valueLabel?: string | undefined;
  /** Set if another action reverses this one. */
  readonly isReversible?: boolean;
}

interface ConfirmationProps extends ConfirmationTexts {
  readonly question: string;
  /** False until the controls in `children` have all the input that the action needs. */
  readonly isReady?: boolean;
  /**
   * Runs the action. If nothing was accepted, it returns the problem, so that the operator can
   * correct the value. It returns "" if `children` show the problem themselves.
   */
  readonly run: (value?: Json) => Promise<string | undefined>;
  readonly close: () => void;
  /** Further controls, shown below the text that explains the action. */
  readonly children?: ComponentChild;
}

export function Confirmation(
  { question, consequence, label, valueLabel, isReversible, isReady = true, run, close, children }:
    ConfirmationProps,
): ComponentChild {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  async function confirm(): Promise<void> {
    if (isBusy) return;
    const text = dialog.current?.querySelector("textarea")?.value.trim();
    let value: Json | undefined;
    try {
      value = text ? JSON.parse(text) : undefined;
    } catch (error) {
      return setProblem(`Expected JSON, such as "text" or {"id": 7}: ${messageOf(error)}`);
    }
    setBusy(true);
    const refusal = await run(value);
    setBusy(false);
    setProblem(refusal);
    if (refusal === undefined) dialog.current?.close();
  }
  return h(
    "dialog",
    {
      ref: dialog,
      onClose: close,
      // The keys of the page must not act behind the dialog.
      onKeyDown: (event: KeyboardEvent) => event.stopPropagation(),
      "aria-labelledby": "question",
    },
    h("h2", { id: "question" }, userText(question, 300), "?"),
    h("p", null, consequence, !isReversible && " This cannot be undone."),
    children,
    valueLabel !== undefined &&
      h("label", null, valueLabel, h("textarea", { rows: 4, spellcheck: false })),
    problem && h("p", { role: "alert", class: "failed" }, userText(problem, 1000)),
    h(
      "div",
      { class: "buttons" },
      button(isBusy ? "Hide" : "Go back", () => dialog.current?.close()),
      button(label, confirm, {
        class: isReversible ? "" : "final",
        "aria-disabled": isBusy,
        disabled: !isReady,
      }),
    ),
  );
}
