// The holds on whole activities, an operator's and that of a restore: their notes, and the buttons
// that begin and end them.

import { type ComponentChild, h } from "preact";
import type { ActivityHold } from "../../core/messages/inspection.ts";
import { describeReach } from "../../core/messages/work_wording.ts";
import { button } from "../viewer/view.ts";
import type { ConsoleAction } from "./action_panel.ts";
import { ask } from "./ask.ts";
import { formatNumber, link, userText } from "./elements.ts";
import type { AgentProps } from "./work.ts";

function holdAction(agent: string, name: string): ConsoleAction {
  return {
    title: `Hold activity ${name} of ${agent}`,
    confirmation: {
      consequence:
        "No attempt starts until you release the activity, also for new work. Running attempts finish, and held work uses up no attempts.",
      label: "Hold it",
      isReversible: true,
    },
    async run() {
      await ask({ type: "hold", agent, name, action: "hold" });
      return { words: "held, including new work" };
    },
  };
}

function releaseAction(agent: string, hold: ActivityHold, isHeldByRestore: boolean): ConsoleAction {
  const { name, pending } = hold;
  const next = isHeldByRestore
    ? "No attempt starts yet, since a restore holds all activities too."
    : `Its attempts start again, for new work and for the ${formatNumber(pending)} pending. ` +
      "Work that has failed still waits for its next attempt, and work with a hold of its own stays held.";
  return {
    title: `Release activity ${name} of ${agent}`,
    confirmation: {
      consequence: `The hold ends, even if another operator began it. ${next}`,
      label: "Release it",
    },
    async run() {
      const { wasHeld } = await ask({ type: "hold", agent, name, action: "release" });
      return { words: wasHeld ? "the hold has ended" : "it was no longer held" };
    },
  };
}

const releaseRestoredAction: ConsoleAction = {
  title: "Release the restored grid",
  confirmation: {
    consequence:
      "The activities of all agents start, and act on the real world. Work that has finished since the backup runs again. Do not release a copy of a grid that still runs elsewhere.",
    label: "Release it",
  },
  async run() {
    const { agents } = await ask({ type: "release" });
    return {
      words: agents.length === 0
        ? "it was no longer held"
        : `released the activities of ${agents.join(", ")}`,
    };
  },
};

/** The holds on an agent's activities, as a list of its work reports them. */
export type AgentHolds = {
  readonly holds?: readonly ActivityHold[];
  readonly isHeldByRestore?: true;
};

/** The buttons that hold an activity in all shards, or release it, as far as its state allows. */
export function holdButtons(
  name: string,
  { holds, isHeldByRestore }: AgentHolds,
  { agent, act }: AgentProps,
): ComponentChild {
  const hold = holds?.find((each) => each.name === name);
  const release = (hold: ActivityHold) => releaseAction(agent, hold, isHeldByRestore === true);
  // Each button replaces the other, maybe elsewhere on the page, and takes over its focus.
  const subject = { "data-subject": `activity ${name}` };
  return act && [
    (hold === undefined || hold.shards !== undefined) &&
    button("Hold activity…", () => act(holdAction(agent, name)), { key: "hold", ...subject }),
    hold && button("Release activity…", () => act(release(hold)), { key: "release", ...subject }),
  ];
}

/** A note for each hold, with a link to its work. */
export function holdNotes(held: AgentHolds, props: AgentProps): ComponentChild {
  const { agent, act, place } = props;
  const note = (words: ComponentChild, name: string | undefined, buttons: ComponentChild) =>
    h(
      "div",
      { class: "note warned group", key: name },
      h(
        "p",
        null,
        words,
        place.view !== "held" &&
          [" ", link({ view: "held", agent, name }, "Show the waiting work")],
      ),
      h("div", { class: "buttons" }, buttons),
    );
  return [
    held.isHeldByRestore && note(
      "A restore holds all activities.",
      undefined,
      act && button("Release the grid…", () => act(releaseRestoredAction)),
    ),
    held.holds?.map((hold) =>
      note(
        [
          "Activity ",
          userText(hold.name),
          ` is held${describeReach(hold)}, with ${formatNumber(hold.pending)} pending.`,
          hold.shards && " Attempts still start in the other shards.",
        ],
        hold.name,
        holdButtons(hold.name, held, props),
      )
    ),
  ];
}
