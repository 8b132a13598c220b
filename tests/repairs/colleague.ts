// The second operator. He looks at the run, is called away, and acts when it has moved on: he sends
// the repair that the first operator has already made, or what he had chosen for an earlier state.
// Whether it has moved on he tells from its timeline, never from a stamp.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { refusalOfRepair } from "../../core/contract/is_workflow.ts";
import { isRepairableStep } from "../../core/contract/step_entries.ts";
import type { EntityView } from "../../core/messages/inspection.ts";
import { Dice } from "./dice.ts";
import type { Service } from "./service.ts";

interface Intent {
  readonly message: AnyMessage;
  readonly seen: EntityView;
  /** Set if he types the command, and so gives no stamp. */
  readonly isTyped?: boolean;
  /** Set if the first operator's repair has been accepted since he looked. */
  readonly isSecond?: boolean;
  ticksLeft: number;
}

export class Colleague {
  /** The actions that a run has accepted although it had moved on. */
  readonly staleActions: string[] = [];
  readonly #dice: Dice;
  #intents: Intent[] = [];

  constructor(
    readonly service: Service,
    readonly options: {
      readonly seed: number;
      /** For a canary: his page gives each action the present stamp. */
      readonly followsRun: boolean;
      readonly marks: Set<string>;
      tell(line: string): void;
    },
  ) {
    this.#dice = new Dice(options.seed, "colleague");
  }

  /** He had the same view as the first operator, and has chosen the repair that she has just made. */
  chooseToo(message: AnyMessage, seen: EntityView): void {
    const isTyped = this.#dice.oneIn(3);
    const ticksLeft = this.#dice.pick([0, 0, 1, 2, 5, 12, 30]);
    this.#intents.push({ message, seen, isTyped, isSecond: true, ticksLeft });
    this.#act();
  }

  tick(): void {
    for (const intent of this.#intents) intent.ticksLeft--;
    this.#act();
    if (this.#dice.oneIn(12)) this.#look();
  }

  #look(): void {
    const seen = this.service.view();
    const steps = seen.timeline?.filter(isRepairableStep).map(({ number }) => number) ?? [];
    const message = this.#dice.pick<AnyMessage>([
      { type: "workflow.repair", redo: steps.slice(-1) },
      { type: "workflow.repair", redo: steps },
      { type: "cancel" },
      { type: "cancel", force: true },
      { type: "workflow.delete" },
    ]);
    this.#intents.push({ message, seen, ticksLeft: 1 + this.#dice.below(12) });
  }

  #act(): void {
    const due = this.#intents.filter(({ ticksLeft }) => ticksLeft <= 0);
    this.#intents = this.#intents.filter(({ ticksLeft }) => ticksLeft > 0);
    for (const intent of due) this.#send(intent);
  }

  #send({ message, seen, isTyped, isSecond }: Intent): void {
    const { followsRun, marks, tell } = this.options;
    const now = this.service.view();
    // What an action on a current view does is the first operator's part of the model.
    if (!isSecond && courseOf(now) === courseOf(seen)) return;
    // After a restart, a typed command is a first repair of the new steps.
    if (isTyped && phaseOf(now) !== phaseOf(seen)) return;
    const { stamp } = followsRun ? now : isTyped ? { stamp: undefined } : seen;
    const sent = { ...message, ...stamp !== undefined && { stamp } };
    const answer = this.service.send(sent);
    const refusal = refusalOfRepair(message.type, answer);
    tell(`the colleague's ${JSON.stringify(sent)}: ${answer.status} ${refusal ?? "accepted"}`);
    if (refusal === undefined) this.staleActions.push(JSON.stringify(sent));
    else marks.add(`a stale ${isTyped ? "typed " : isSecond ? "second " : ""}${message.type}`);
  }
}

const phaseOf = ({ previews }: EntityView): string | undefined => previews?.input?.text;

/** What a person sees of a run's progress. */
export const courseOf = (view: EntityView): string =>
  JSON.stringify([
    view.index?.status,
    phaseOf(view),
    view.timeline?.filter(isRepairableStep).map(({ name, status }) => [name, status]),
  ]);
