// The choices in a refusal of `workflow.repair`. Its `error` shows a command for each, and its
// `choices` has the same as data, so that the CLI and the console can offer them in their own form.

/** Steps by their numbers in the timeline, or by their names. */
export type StepNames = readonly (number | string)[];

/** The time by which a run decides after it has stood still: the present, or that of its latest event. */
export type RepairClock = "present" | "earlier";

/** The fields of `workflow.repair`, without the run's key. */
export type RepairChoice = {
  readonly keep?: StepNames;
  readonly redo?: StepNames;
  /** For the number or name of a kept step, which of the code's calls of that name it is. */
  readonly pair?: Readonly<Record<string, number>>;
  readonly clock?: RepairClock;
  /** The state of the run for which the choice was made; see stamp.ts. */
  readonly stamp?: string;
};

/** `error` has one line that begins with {@linkcode commandStart} for each of `choices`, in order. */
export type RepairRefusal = { readonly error: string; readonly choices: readonly RepairChoice[] };

/** A run does not know the path of its grid file, so its commands have a placeholder. */
export const commandStart = "  ovid send GRID ";

/** The line of a refusal above the calls with which steps can be paired. */
export const pairAdvice =
  'To let a step stand, give its call in "pair", or 0 if the code has dropped it. The code makes these calls:';

export const asksForPairs = ({ error }: RepairRefusal): boolean => error.includes(pairAdvice);

/** The choices in a run's answer. Many refusals offer none. */
export const choicesOf = ({ choices }: Readonly<Record<string, unknown>>): RepairChoice[] =>
  Array.isArray(choices) ? choices : [];

/** The lines of a refusal, with each choice in place of its command. */
export function linesOfRefusal({ error, choices }: RepairRefusal): (string | RepairChoice)[] {
  const left = choices.values();
  return error.split("\n").map((line) =>
    line.startsWith(commandStart) ? left.next().value ?? line : line
  );
}
