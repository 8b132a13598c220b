// What the page shows of an operator's action: its confirmation, progress and outcome.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { button } from "../viewer/view.ts";
import { Confirmation, type ConfirmationTexts } from "./confirmation.ts";
import { userText } from "./elements.ts";
import type { PageLocation } from "./place.ts";

export interface ConsoleAction {
  /** Such as `Retry charge of o-17`. */
  readonly title: string;
  /** What the dialog says before the action. Without it, the action runs at once. */
  readonly confirmation?: ConfirmationTexts | undefined;
  /**
   * @param say Shows the progress.
   * @throws {Error} if it has failed, with the reason.
   */
  run(value: Json | undefined, say: (words: string) => void): Promise<ActionOutcome>;
}

/** `isPartial` is set if the action has stopped at a problem, after it had changed something. */
export type ActionOutcome = { readonly words: string; readonly isPartial?: boolean };

/** Starts an action. It is a promise while the work that it concerns is being listed. */
export type StartAction = (action: ConsoleAction | Promise<ConsoleAction>) => void;

interface Actions {
  readonly act: StartAction;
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
  const [asked, setAsked] = useState<ConsoleAction>();
  const [notice, setNotice] = useState<{ words: ComponentChild; isFailure?: boolean }>();
  useLayoutEffect(() => setNotice((shown) => shown?.isFailure ? shown : undefined), [place]);
  async function run(action: ConsoleAction, value?: Json): Promise<string | undefined> {
    const say = (words: string, isFailure = false) =>
      setNotice({ words: [userText(action.title), ": ", userText(words, 1000)], isFailure });
    say("sending…");
    try {
      const { words, isPartial } = await action.run(value, say);
      say(words, isPartial);
    } catch (error) {
      say(messageOf(error), true);
      return messageOf(error);
    } finally {
      setRevision((before) => before + 1);
    }
  }
  async function act(given: ConsoleAction | Promise<ConsoleAction>): Promise<void> {
    try {
      if (given instanceof Promise) setNotice({ words: "Listing the work…" });
      const action = await given;
      setNotice(undefined);
      // If another action's dialog has opened while the work was being listed, keep that one.
      if (action.confirmation) setAsked((open) => open ?? action);
      else await run(action);
    } catch (error) {
      setNotice({ words: userText(messageOf(error), 1000), isFailure: true });
    }
  }
  const panel = [
    asked?.confirmation && h(Confirmation, {
      ...asked.confirmation,
      question: asked.title,
      run: (value) => run(asked, value),
      close: () => setAsked(undefined),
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
