// Reads and edits the choice of a repair: its lists of steps to keep and to redo. A list has step
// numbers or names. A name stands for all steps of that name, even those that the page does not
// list.

import type { RepairChoice } from "../../core/contract/repair_choices.ts";
import type { NumberedEntry } from "../../core/messages/inspection.ts";

export const verdicts = ["keep", "redo"] as const;

export type RepairVerdict = typeof verdicts[number];

type Step = Pick<NumberedEntry, "number" | "name">;

/** The timeline calls a step `run charge`, and a repair may also call it `charge`. */
const hasName = ({ name }: Step, given: number | string): boolean =>
  given === name || given === name.slice(name.indexOf(" ") + 1);

/** Whether a step is kept or redone. Its number in one list overrides its name in the other. */
export function verdictOf(choice: RepairChoice, step: Step): RepairVerdict | undefined {
  if (choice.pair?.[step.number] !== undefined) return "keep";
  return verdicts.find((each) => choice[each]?.includes(step.number)) ??
    verdicts.find((each) => choice[each]?.some((given) => hasName(step, given)));
}

/** Returns the choice with another of the code's calls for a kept step, or with none. */
export function withPair(choice: RepairChoice, step: Step, call: number | undefined): RepairChoice {
  const { pair: { [step.number]: _, ...others } = {}, ...rest } = choice;
  const pair = { ...others, ...call !== undefined && { [step.number]: call } };
  return Object.keys(pair).length === 0 ? rest : { ...rest, pair };
}

/**
 * Returns the choice with another verdict for `step`. If a list has that step by name, the name is
 * replaced by the numbers of the other `steps` that share it.
 */
export function withVerdict(
  choice: RepairChoice,
  steps: readonly Step[],
  step: Step,
  verdict: RepairVerdict | undefined,
): RepairChoice {
  const numbersOf = (name: number | string, list: RepairVerdict): number[] =>
    steps.filter((each) => hasName(each, name) && verdictOf(choice, each) === list)
      .map(({ number }) => number);
  const lists = Object.fromEntries(verdicts.flatMap((list) => {
    const names = new Set(
      choice[list]?.flatMap((given) => hasName(step, given) ? numbersOf(given, list) : given),
    );
    names.delete(step.number);
    if (list === verdict) names.add(step.number);
    return names.size === 0 ? [] : [[list, [...names]]];
  }));
  const { keep: _keep, redo: _redo, ...others } = verdict === "keep"
    ? choice
    : withPair(choice, step, undefined);
  return { ...lists, ...others };
}

/** A choice in words, such as `keep charge; redo step 1, issue`. */
export const describeChoice = (choice: RepairChoice): string =>
  [
    ...verdicts.flatMap((list) => {
      const names = choice[list]?.map((given) =>
        typeof given === "number" ? `step ${given}` : given
      );
      return names === undefined ? [] : `${list} ${names.join(", ")}`;
    }),
    ...Object.entries(choice.pair ?? {}).map(([step, call]) =>
      call === 0 ? `step ${step} is dropped` : `step ${step} is call ${call}`
    ),
    ...choice.clock === undefined ? [] : [`decide by the ${choice.clock} time`],
  ].join("; ");
