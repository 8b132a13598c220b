// Reads the steps that an operator names in a repair, and words the refusals that ask for names.

import {
  commandStart,
  pairAdvice,
  type RepairChoice,
  type RepairClock,
  type StepNames,
} from "../contract/repair_choices.ts";
import type { Json } from "../data/data.ts";
import { oneOf, quote, shellLiteral, shellWord } from "../text/wording.ts";
import type { RunContext } from "./context.ts";
import type { Workflow } from "./flow.ts";
import { inputOf } from "./history.ts";
import { likeliestCalls, type Unpaired } from "./pairing.ts";
import type { ReplayPreview } from "./preview.ts";
import { repairType } from "./protocol.ts";
import type { Reason, RepairPlan } from "./repair_plan.ts";
import { isWait, nameOfStep, type Run, type RunStep, type SetAsideStep } from "./run.ts";
import { stampOf } from "./run_stamp.ts";
import { listedIds, listedSteps, type Verdicts } from "./set_aside.ts";
import { divergenceWords, StuckError } from "./stuck.ts";
import { valuesOf } from "./step_values.ts";
import type { UndoneSteps } from "./undone_steps.ts";

/** The fields of `workflow.repair`. */
export type RepairFields = {
  readonly keep?: StepNames | undefined;
  readonly redo?: StepNames | undefined;
  readonly pair?: RepairChoice["pair"] | undefined;
  readonly clock?: RepairClock | undefined;
  readonly stamp?: string | undefined;
};

/** Why a repair is refused, and the choices whose commands that text shows. */
export type RefusedRepair = {
  readonly refusal: string;
  readonly choices?: readonly RepairChoice[];
};

/** How many steps a refusal lists, how many that an undo may have undone, and how many characters of a value. */
const shownMax = { steps: 20, undone: 3, valueLength: 80 };

const reasons: Readonly<Record<Reason, string>> = {
  otherArguments: "the code gives it other arguments",
  unpaired: "Ovid cannot tell which of the code's calls it is",
  otherWait: "Ovid cannot tell whether the code waits here for the same thing",
  missing: "the code may not come to it again",
  undo: "the code takes it when a new step fails, so it may be an undo that came too soon",
  earlierSignal: "a new wait comes before it, and might take a signal that belongs here",
  afterRedo: "it came after a step that you redo",
  noResult: "it was cancelled, and the code now needs its result",
};

const shortNameOf = ({ kind, name }: RunStep): string => name || kind;

const isRedone = (step: RunStep): boolean => (step as SetAsideStep).verdict === "redone";

/** The steps that an operator has named; or why the names cannot be used. */
export function readVerdicts(run: Run, named: RepairFields): Verdicts | string {
  const { redo = [], pair = {} } = named;
  const paired = Object.entries(pair).map(([step, call]) =>
    [/^\d+$/.test(step) ? Number(step) : step, call] as const
  );
  const keep = [...named.keep ?? [], ...paired.map(([step]) => step)];
  const listed = listedSteps(run);
  const byName = new Map<string, number[]>();
  listed.forEach((step, at) => {
    if (isRedone(step)) return;
    for (const name of new Set([shortNameOf(step), nameOfStep(step)])) {
      byName.getOrInsert(name, []).push(at);
    }
  });
  const isStray = (last: number) => (each: number | string) =>
    typeof each === "string" ? !byName.has(each) : each < 1 || each > last;
  // The timeline goes on with the notices. Keeping one of them changes nothing.
  const stray = keep.find(isStray(listed.length + (run.notices?.length ?? 0))) ??
    redo.find(isStray(listed.length));
  if (stray !== undefined) {
    if (listed.length === 0) return `it has no steps, so it has no step ${JSON.stringify(stray)}`;
    return typeof stray === "string"
      ? `it has no step ${quote(stray)}, expected ${oneOf([...new Set(listed.map(shortNameOf))])}`
      : `it has no step ${stray}, expected a number from 1 to ${listed.length}`;
  }
  const numbered = (names: StepNames) =>
    new Set(names.flatMap((at) => typeof at === "number" ? at - 1 : []));
  // A number is an exception to a name in the other list.
  const stepsOf = (names: StepNames, exceptions: Set<number>) =>
    new Set([
      ...numbered(names),
      ...names.flatMap((name) => byName.get(String(name)) ?? []).filter((at) =>
        !exceptions.has(at)
      ),
    ]);
  const kept = stepsOf(keep, numbered(redo));
  const redone = stepsOf(redo, numbered(keep));
  const [both] = kept.intersection(redone);
  if (both !== undefined) return `${describeStep(listed, both)} is in both keep and redo`;
  const sorted = (steps: Set<number>) =>
    [...steps].filter((at) => at < listed.length && !isRedone(listed[at] as RunStep)).sort((a, b) =>
      a - b
    );
  // The steps of a name get consecutive calls. A number is an exception to that, so it comes last.
  const pairs = [
    ...new Map(
      paired.toReversed().flatMap(([step, call]) =>
        sorted(stepsOf([step], numbered(redo))).map((at, index) =>
          [at, call && call + index] as const
        )
      ),
    ),
  ];
  const [wait] = pairs.find(([at]) => isWait(listed[at] as RunStep)) ?? [];
  if (wait !== undefined) return `${describeStep(listed, wait)} is a wait, which cannot be paired`;
  return { keep: sorted(kept), redo: sorted(redone), ...pairs.length > 0 && { pairs } };
}

const describeStep = (listed: readonly RunStep[], at: number): string =>
  `step ${at + 1} (${nameOfStep(listed[at] as RunStep)})`;

/** The doubts about a run, by the indexes of their steps in its timeline, in that order. */
function placed(run: Run, doubts: ReadonlyMap<number, Reason>): (readonly [number, Reason])[] {
  const listed = listedSteps(run);
  return listedIds(run).flatMap((id, at) => {
    const reason = doubts.get(id);
    return reason === undefined || isRedone(listed[at] as RunStep) ? [] : [[at, reason] as const];
  });
}

/** The error of a repaired run that cannot go on until an operator names further steps. */
export function stuckWithDoubts(run: Run, doubts: ReadonlyMap<number, Reason>): StuckError {
  const [[at, reason] = [0, "missing" as const]] = placed(run, doubts);
  const step = describeStep(listedSteps(run), at);
  const error = new StuckError(`The code ${divergenceWords} at ${step}: ${reasons[reason]}`);
  return Object.assign(error, { needsRepair: true });
}

export const stuckAtClock = (): StuckError =>
  new StuckError(
    `The code decides by flow.wallNow, and would decide otherwise now than before the run stood still. Send the run "${repairType}" to choose`,
  );

/** A repair that is about to be refused. */
export interface Refused {
  readonly workflow: Workflow;
  readonly run: Run;
  readonly ctx: Pick<RunContext, "self" | "key">;
  readonly named: RepairFields;
  /** The steps that it would redo, by their indexes in the timeline. */
  readonly redo: readonly number[];
}

type Line = string | RepairChoice;

export function describeDoubts(
  refused: Refused,
  { doubts, newInputs, unpaired = [], undos }: RepairPlan,
): RefusedRepair {
  const found = placed(refused.run, doubts);
  const ids = listedIds(refused.run);
  const namedUndos = refused.redo.filter((at) => undos?.has(ids[at] ?? -1));
  const these = found.length === 1 ? "this step" : "these steps";
  const listed = listedSteps(refused.run);
  const isSpent = (at: number) => listed[at]?.kind === "sleep" && listed[at].end?.[0] === "done";
  const whyOf = (at: number, reason: Reason) =>
    [
      reasons[reason],
      ...reason === "afterRedo" && isSpent(at) ? ["and ends at once if you keep it"] : [],
      ...shownValue("now", newInputs?.get(ids[at] ?? -1)),
    ].join(", ");
  return refusalOf(refused, [
    `name ${these} in "keep"${unpaired.length === 0 ? "" : ', in "pair"'} or in "redo"`,
    ...linesOf(refused, found.map(([at, reason]) => [at, whyOf(at, reason)])),
    ...unpaired.length === 0
      ? verdictChoices(refused, found, namedUndos)
      : pairChoices(refused, unpaired),
  ]);
}

/** @param namedUndos The steps that may be undos, and that the operator already redoes. */
function verdictChoices(
  refused: Refused,
  found: readonly (readonly [number, Reason])[],
  namedUndos: readonly number[],
): Line[] {
  const listed = listedSteps(refused.run);
  const stepsFor = (...wanted: Reason[]) =>
    found.filter(([, reason]) => wanted.includes(reason)).map(([at]) => at);
  const steps = found.map(([at]) => at);
  const withoutResult = new Set(stepsFor("noResult"));
  const withResult = steps.filter((at) => !withoutResult.has(at));
  const them = steps.length === 1 ? "it" : "them";
  const undos = stepsFor("undo", "missing").filter((at) => !isWait(listed[at] as RunStep));
  const allUndos = new Set(undos.length === 0 ? [] : [...undos, ...namedUndos]);
  const lastUndo = allUndos.values().reduce((last, at) => Math.max(last, at), 0);
  const effects = [...refused.run.steps.keys()].filter((at) =>
    at < lastUndo && !allUndos.has(at) && !isWait(listed[at] as RunStep) &&
    listed[at]?.end?.[0] === "done"
  );
  const redone = new Set([...refused.redo, ...steps]);
  const standing = effects.filter((at) => !redone.has(at));
  // Each undo needs a step of its own among those that run again. At least this many lack one.
  const lacking = allUndos.size - (effects.length - standing.length);
  const undoing = standing.length > 0
    ? undoChoices(refused, steps, standing, { undos: [...allUndos], lacking })
    : [];
  const hasUndo = stepsFor("undo").length > 0;
  // After a refund, to keep it or to redo it alone would finish the order unpaid.
  if (hasUndo && lacking > 0 && undoing.length > 0) return undoing;
  const toKeep = `${
    undoing.length === 0 ? "To" : "Otherwise, to"
  } let ${them} stand, even for other arguments:`;
  const toRedo = undoing.length === 0
    ? `To run ${them} again if the code asks for ${them}`
    : `If none of those steps is undone, to run only ${them} again if the code asks for ${them}`;
  return [
    ...undoing,
    ...withResult.length === 0 || hasUndo
      ? []
      : [toKeep, choiceOf(refused, withResult, [...withoutResult])],
    `${toRedo}${childAdvice(listed, steps)}:`,
    choiceOf(refused, [], steps),
  ];
}

/**
 * The choices that redo `steps` together with the `earlier` ones, which they may have undone. Ovid
 * cannot tell which step an undo has undone, so several undos get a choice only if it leaves no
 * earlier step out, and needs them all.
 */
function undoChoices(
  refused: Refused,
  steps: number[],
  earlier: number[],
  { undos, lacking }: { readonly undos: number[]; readonly lacking: number },
): Line[] {
  const linesFor = (undone: number[]) => linesOf(refused, undone.map((at) => [at]));
  const choiceFor = (
    undone: number[],
  ) => [...linesFor(undone), choiceOf(refused, [], [...undone, ...steps])];
  if (undos.length === 1) {
    return [
      `If ${steps.length === 1 ? "it" : "one of them"} has undone an earlier step, redo both:`,
      ...earlier.slice(-shownMax.undone).reverse().flatMap((at) => choiceFor([at])),
    ];
  }
  // The undos include those that the operator already redoes, which the refusal has not listed.
  const named = `steps ${undos.toSorted((a, b) => a - b).map((at) => at + 1).join(", ")}`;
  return earlier.length <= Math.max(1, lacking)
    ? [`If ${named} have undone these earlier steps, redo them all:`, ...choiceFor(earlier)]
    : [
      `Redo ${named} together with each of these earlier steps that they have undone:`,
      ...linesFor(earlier.toReversed()),
    ];
}

/** Lists the calls that unpaired steps may stand for. It offers a command only if the inputs agree on one. */
function pairChoices(refused: Refused, unpaired: readonly Unpaired[]): Line[] {
  const numbers = new Map(listedIds(refused.run).map((id, at) => [id, at + 1]));
  const calls = unpaired.flatMap(({ calls }) => calls.slice(0, shownMax.steps)).map((
    { call, command },
  ) =>
    [`  call ${call} (${nameOfStep(command)})`, ...shownValue("input", inputOf(command))].join(", ")
  );
  const pairs = unpaired.flatMap((each) =>
    likeliestCalls(each)?.map(({ call }, at) => [numbers.get(each.steps[at]?.id ?? -1), call]) ?? []
  );
  const choice = choiceOf(refused, [], []);
  return [
    pairAdvice,
    ...calls,
    ...pairs.length < unpaired.flatMap(({ steps }) => steps).length ? [] : [
      `If ${
        pairs.slice(0, shownMax.steps).map(([step, call]) => `step ${step} is call ${call}`).join(
          ", and ",
        )
      }, as the inputs suggest:`,
      { ...choice, pair: { ...choice.pair, ...Object.fromEntries(pairs) } },
    ],
  ];
}

/** The refusal for a run whose code would decide otherwise by the present time. */
export function describeClocks(
  refused: Refused,
  paths: Readonly<Record<RepairClock, ReplayPreview>>,
): RefusedRepair {
  const choiceFor = (clock: RepairClock, how: string): Line[] => {
    const { trouble, ending, restarts, begins } = paths[clock];
    if (trouble !== undefined) return [`Deciding ${how} would make it stuck: ${trouble.message}`];
    const output = ending?.status === "done" ? shownValue("output", ending.output) : [];
    const next = ending
      ? [`ends as ${ending.status}`, ...output].join(", ")
      : restarts
      ? "restarts"
      : begins.length === 0
      ? "waits"
      : `begins ${begins.at(-1)}`;
    return [`To decide ${how}, so that it ${next}:`, { ...choiceOf(refused, [], []), clock }];
  };
  return refusalOf(refused, [
    'its code decides by flow.wallNow, and time has passed. Choose a "clock"',
    ...choiceFor("present", "by the present time"),
    ...choiceFor("earlier", "as if it had not stood still"),
  ]);
}

/** The refusal for a failed run in which the operator has named no step that would reopen it. */
export function describeFailure(refused: Refused): RefusedRepair {
  const listed = listedSteps(refused.run);
  const failed = [...refused.run.steps.keys()].filter((at) => listed[at]?.end?.[0] === "failed");
  if (failed.length === 0) {
    return {
      refusal:
        'its code has failed it. To reopen it, fix the code, and name its last step in "keep", or a step with a wrong result in "redo"',
    };
  }
  return refusalOf(refused, [
    'it has failed. To reopen it, name the steps to run again in "redo"',
    ...linesOf(refused, failed.map((at) => [at])),
    `To run ${failed.length === 1 ? "it" : "them"} again${childAdvice(listed, failed)}:`,
    choiceOf(refused, [], failed),
  ]);
}

/** The refusal of a repair that leaves steps unnamed which an undo may have undone. */
export function describeUndone(refused: Refused, undone: UndoneSteps): RefusedRepair {
  const ids = listedIds(refused.run);
  const stepsOf = (wanted: readonly number[]) => {
    const all = new Set(wanted);
    return ids.flatMap((id, at) => all.has(id) ? at : []);
  };
  const earlier = stepsOf(undone.earlier);
  const undos = stepsOf(undone.undos);
  const isOne = earlier.length === 1;
  return refusalOf(refused, [
    `name ${isOne ? "this step" : "each of these steps"} in "keep" or in "redo"`,
    ...linesOf(refused, earlier.map((at) => [at, "a later step may have undone it"])),
    "To tell, look at the steps that the code takes after a failure:",
    ...linesOf(refused, undos.map((at) => [at])),
    ...isOne
      ? ["If it has been undone, to run it again:", choiceOf(refused, [], earlier)]
      : ["Redo each step that has been undone, and keep the others."],
    `If ${isOne ? "it has not" : "none has"} been undone, to let ${isOne ? "it" : "them"} stand:`,
    choiceOf(refused, earlier, []),
  ]);
}

/** The refusal of a repair that needs a stamp. It shows the latest steps, which that stamp names. */
export function describeUnseen(refused: Refused, why: string): RefusedRepair {
  const steps = [...listedSteps(refused.run).keys()];
  const shown = steps.slice(-shownMax.steps);
  const hidden = steps.length - shown.length;
  return refusalOf(refused, [
    `${why}, so the repair needs its "stamp". It is ${refused.run.status}, with these steps:`,
    ...hidden === 0 ? [] : [`  ${hidden} earlier ones, which ovid entity shows`],
    ...linesOf(refused, shown.map((at) => [at])),
    "If your repair is still right:",
    choiceOf(refused, [], []),
  ]);
}

/** Joins the lines of a refusal, with a command for each choice among them. */
function refusalOf(
  { ctx: { self, key } }: Refused,
  lines: readonly (string | RepairChoice)[],
): RefusedRepair {
  const commandOf = (choice: RepairChoice): string => {
    const message = JSON.stringify({ type: repairType, key, ...choice });
    return `${commandStart}${shellWord(self)} ${shellLiteral(message)}`;
  };
  return {
    refusal: lines.map((line) => typeof line === "string" ? line : commandOf(line)).join("\n"),
    choices: lines.filter((line) => typeof line !== "string"),
  };
}

const childAdvice = (listed: readonly RunStep[], steps: readonly number[]): string =>
  steps.some((at) => listed[at]?.kind === "child") ? ", a child from its first step" : "";

function linesOf(
  { workflow, run, ctx }: Refused,
  steps: readonly (readonly [at: number, why?: string])[],
): string[] {
  const listed = listedSteps(run);
  const values = valuesOf(workflow, run, ctx.key);
  const lines = steps.slice(0, shownMax.steps).map(([at, why]) => {
    const { end, detail } = listed[at] as RunStep;
    const facts = [
      end?.[0] ?? "under way",
      ...isRedone(listed[at] as RunStep) ? ["redone"] : [],
      ...shownValue("input", values.get(`${at + 1}.input`)),
      ...shownValue("result", values.get(`${at + 1}.result`)),
      ...shownValue("error", end?.[0] === "failed" ? detail : undefined),
    ];
    return `  ${describeStep(listed, at)}, ${facts.join(", ")}${
      why === undefined ? "" : `: ${why}`
    }`;
  });
  const more = steps.length - lines.length;
  return more === 0 ? lines : [...lines, `  and ${more} more`];
}

function shownValue(label: string, value: Json | undefined): string[] {
  if (value === undefined) return [];
  const text = JSON.stringify(value);
  const { valueLength } = shownMax;
  return [
    `${label} ${
      text.length > valueLength ? `${text.slice(0, valueLength).toWellFormed()}...` : text
    }`,
  ];
}

/** The refused choice, with further steps in `keep` and `redo`, for the run's present state. */
function choiceOf(
  { run, named }: Refused,
  keep: readonly number[],
  redo: readonly number[],
): RepairChoice {
  const listed = listedSteps(run);
  const redone = namesOf(listed, redo);
  const stays = (name: number | string) => !redone.includes(name);
  const lists = {
    keep: [...new Set([...named.keep?.filter(stays) ?? [], ...namesOf(listed, keep)])],
    redo: [...new Set([...named.redo ?? [], ...redone])],
  };
  const { pair, clock } = named;
  return {
    ...Object.fromEntries(Object.entries(lists).filter(([, names]) => names.length > 0)),
    ...pair && Object.keys(pair).length > 0 && { pair },
    ...clock && { clock },
    stamp: stampOf(run),
  };
}

/** A name where it means just these steps, since it also serves other runs; otherwise numbers. */
function namesOf(listed: readonly RunStep[], steps: readonly number[]): (number | string)[] {
  const chosen = new Set(steps);
  const others = new Set(
    listed.filter((step, at) => !chosen.has(at) && !isRedone(step)).map(shortNameOf),
  );
  const names = steps.map((at) => shortNameOf(listed[at] as RunStep));
  return [
    ...new Set(names.map((name, index) => others.has(name) ? (steps[index] ?? 0) + 1 : name)),
  ];
}
