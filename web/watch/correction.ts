// The button and the dialog that correct an entity's stored fields. The dialog never refreshes its
// preview by itself, since the write must fail if the entity differs from what the operator has
// read.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import {
  type CorrectionPreview,
  correctionTexts,
  type EntityView,
} from "../../core/messages/inspection.ts";
import { printableLines } from "../../core/text/escape.ts";
import { button, onValue } from "../viewer/view.ts";
import { ask, newIdempotencyKey } from "./ask.ts";
import { Confirmation } from "./confirmation.ts";
import { quiet, userText, withWholeDates } from "./elements.ts";
import { markedLines } from "./marked_state.ts";
import type { AgentProps } from "./work.ts";

export function Correction(
  { agent, act, controlFlag, entity }: AgentProps & { readonly entity: EntityView },
): ComponentChild {
  const [isOpen, setOpen] = useState(false);
  const [outcome, setOutcome] = useState<string>();
  const isOffered = entity.exists && !entity.isRun;
  if (act === undefined) {
    return isOffered && quiet(
      "To correct a value, start ",
      h("code", null, "ovid watch"),
      " with ",
      h("code", null, controlFlag),
      ".",
    );
  }
  const open = (): void => {
    setOutcome(undefined);
    setOpen(true);
  };
  return [
    isOffered && h("p", { class: "buttons" }, button("Correct…", open)),
    outcome !== undefined && h("p", { role: "status", class: "note" }, userText(outcome, 1000)),
    isOpen && h(CorrectionDialog, { agent, entity, setOutcome, close: () => setOpen(false) }),
  ];
}

interface CorrectionDialogProps {
  readonly agent: string;
  readonly entity: EntityView;
  /** Shows the outcome outside the dialog, which may be closed by the time the answer arrives. */
  readonly setOutcome: (outcome: string) => void;
  readonly close: () => void;
}

/** The preview of the fields in `set`. Every attempt to write it uses the same idempotency key. */
interface Previewed {
  readonly set: string;
  readonly idempotencyKey: string;
  readonly preview?: CorrectionPreview;
  readonly problem?: string;
}

function CorrectionDialog(
  { agent, entity: { key, state }, setOutcome, close }: CorrectionDialogProps,
): ComponentChild {
  const [set, setText] = useState("");
  const [latest, setLatest] = useState<Previewed>();
  const current = latest?.set === set ? latest : undefined;
  async function look(): Promise<void> {
    const asked = { set, idempotencyKey: newIdempotencyKey() };
    try {
      setLatest({ ...asked, preview: await ask({ type: "preview", agent, key, set }) });
    } catch (error) {
      setLatest({ ...asked, problem: messageOf(error) });
    }
  }
  async function write(): Promise<string | undefined> {
    if (!current?.preview?.fields.length) return "";
    const { idempotencyKey, preview: { stamp, fields } } = current;
    try {
      await ask({ type: "correct", agent, key, set, stamp, idempotencyKey });
      setOutcome(`Corrected ${fields.join(", ")}. ${correctionTexts.consequence}`);
    } catch (error) {
      setOutcome(messageOf(error));
      setLatest({ ...current, problem: messageOf(error) });
      return "";
    }
  }
  return h(
    Confirmation,
    {
      question: `Correct ${key}`,
      consequence: correctionTexts.consequence,
      label: "Correct it",
      isReady: Boolean(current?.preview?.fields.length),
      run: write,
      close,
    },
    h(
      "label",
      null,
      "The fields to replace, as a JSON object",
      h("textarea", { rows: 4, spellcheck: false, value: set, onInput: onValue(setText) }),
    ),
    h("p", null, button("Preview", look)),
    current?.preview
      ? statesOf(current.preview)
      : state !== undefined && h("div", { class: "states" }, h(State, { label: "Now", state })),
    current?.problem !== undefined &&
      h("p", { role: "alert", class: "failed" }, userText(current.problem, 2000)),
  );
}

function statesOf({ before, after, fields, isPartial }: CorrectionPreview): ComponentChild {
  return [
    h(
      "div",
      { class: "states" },
      h(State, { label: "Before", state: before, other: after, tag: "del" }),
      h(State, { label: "After", state: after, other: before, tag: "ins" }),
    ),
    isPartial && quiet(correctionTexts.partial),
    h(
      "p",
      { "aria-live": "polite" },
      fields.length === 0
        ? correctionTexts.unchanged
        : ["This changes ", h("b", null, userText(fields.join(", "), 1000)), "."],
    ),
  ];
}

interface StateProps {
  readonly label: string;
  readonly state: Json;
  /** The state to compare it with, and the tag that marks a difference. */
  readonly other?: Json;
  readonly tag?: "del" | "ins";
}

function State({ label, state, other = state, tag = "ins" }: StateProps): ComponentChild {
  const pre = useRef<HTMLElement>(null);
  // In a long state, the first difference would be out of sight.
  useLayoutEffect(() => {
    const first = pre.current?.querySelector(tag);
    if (first) pre.current?.scrollTo(0, first.offsetTop - pre.current.clientHeight / 3);
  }, [state]);
  const lines = markedLines(state, other).map(({ text, isChanged, note }) =>
    h(isChanged ? tag : "span", { "data-note": note }, withWholeDates(printableLines(text)))
  );
  return h(
    "section",
    { "aria-label": label },
    h("h3", null, label),
    h("pre", { ref: pre, class: "state", tabindex: 0 }, lines),
  );
}
