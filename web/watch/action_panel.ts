// What the page shows of an operator's action: its confirmation, progress and outcome.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { button } from "../viewer/view.ts";
import {
  type ActionIntent,
  type ActionPlan,
  asksFirst,
  carryOut,
  describeOutcome,
  describePlan,
  planOf,
  verbOf,
} from "./actions.ts";
import { Confirmation } from "./confirmation.ts";
import { userText } from "./elements.ts";
import type { PageLocation } from "./place.ts";

interface Actions {
  readonly act: (intent: ActionIntent) => void;
  /** Counts the finished actions. Views reload their data when it changes. */
  readonly revision: number;
  readonly panel: ComponentChild;
}

/**
 * Runs actions, and shows a notice of each outcome. A success notice disappears when the operator
 * leaves `place`. A failure notice stays until it is closed.
 */
export function useActions(place: PageLocation): Actions {
  const [revision, setRevision] = useState(0);
  const [asked, setAsked] = useState<ActionPlan>();
  const [notice, setNotice] = useState<{ words: ComponentChild; isFailure?: boolean }>();
  useLayoutEffect(() => setNotice((shown) => shown?.isFailure ? shown : undefined), [place]);
  async function run(plan: ActionPlan, value?: Json): Promise<string | undefined> {
    const say = (words: string, isFailure = false) =>
      setNotice({ words: [userText(describePlan(plan)), ": ", userText(words, 1000)], isFailure });
    const outcome = await carryOut(
      plan,
      value,
      (done) => say(plan.isAll ? `${done} so far; keep this page open` : "sending…"),
    );
    say(describeOutcome(plan, outcome), outcome.problem !== undefined);
    setRevision((before) => before + 1);
    return outcome.done === 0 ? outcome.problem : undefined;
  }
  async function act(intent: ActionIntent): Promise<void> {
    try {
      if (intent.isAll) setNotice({ words: "Listing the failing work…" });
      const plan = await planOf(intent);
      setNotice(undefined);
      // If another action's dialog has opened while the work was being listed, keep that one.
      if (asksFirst(plan)) setAsked((open) => open ?? plan);
      else await run(plan);
    } catch (error) {
      setNotice({ words: userText(messageOf(error), 1000), isFailure: true });
    }
  }
  const close = () => setAsked(undefined);
  const panel = [
    asked && h(Confirmation, {
      question: describePlan(asked),
      consequence: consequenceOf(asked),
      label: `${verbOf(asked)} ${asked.isAll ? "them" : "it"}`,
      valueLabel: valueLabelOf(asked),
      run: (value) => run(asked, value),
      close,
    }),
    h(
      "div",
      { role: "status", class: notice?.isFailure ? "notice failed" : "notice" },
      notice && !(asked && notice.isFailure) &&
        [h("span", null, notice.words), button("Close", () => setNotice(undefined))],
    ),
  ];
  return { act, revision, panel };
}

function valueLabelOf({ action, work: { kind } }: ActionPlan): string | undefined {
  if (action !== "resolve" || kind === "alarm") return undefined;
  return kind === "question" ? "Fields of the answer, as JSON" : "Result, as JSON";
}

function consequenceOf({ action, isAll, work: { kind, status } }: ActionPlan): string {
  if (status === "givenUp") return "It has given up, and is taken off the list.";
  if (action === "release") {
    return "The hold on each of them ends, even if another operator began it for another reason.";
  }
  if (kind === "request") {
    const outcome = action === "resolve" ? "this value as the answer" : "an error";
    return `${isAll ? "Each" : "The"} caller gets ${outcome}. The request keeps its effects.`;
  }
  if (kind === "alarm" && action === "resolve") return "The alarm fires now, before its time.";
  if (kind === "alarm") return `${isAll ? "These alarms" : "The alarm"} will not fire.`;
  if (action === "resolve") {
    return `The agent goes on as if ${isAll ? "each" : "it"} had succeeded with this value.`;
  }
  return "The agent is told that the work was cancelled. An earlier attempt may have had an effect.";
}
