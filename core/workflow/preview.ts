// Shows which set-aside steps the code of a repaired run will come to. The steps that have no
// result yet get made-up ones, which are never stored. So a preview can be wrong, and it is made
// again before each step that it may be wrong about: see `needsPlan`.

import { isEqual } from "../data/equal.ts";
import { unlessThrown } from "../error.ts";
import { Execution } from "./execution.ts";
import { StepFailedError, type Workflow } from "./flow.ts";
import { Matcher, type Matching, type RequestedStep } from "./matcher.ts";
import type { Outcome } from "./outcome.ts";
import { type Ending, isWait, nameOfStep, type Run, type SetAsideStep } from "./run.ts";
import type { StuckError } from "./stuck.ts";
import type { StepCommand } from "./tasks.ts";
import { readStored, sampleValue } from "./values.ts";

/**
 * How many further steps a preview ends with made-up results. The code may loop for ever. It ends one
 * more for each recorded step, so that the plans of a long redo become rarer as their replays grow.
 */
const stepsMax = 256;

export interface ReplayPreview {
  /** Why the run would be stuck now, before any result is made up. */
  readonly trouble: StuckError | undefined;
  /** How the run would end now. */
  readonly ending: Ending | undefined;
  /** Whether the code ends with an error, now or after made-up results. */
  readonly throws: boolean;
  /** Whether the run would restart now. */
  readonly restarts: boolean;
  /** The kind and name of each step that the code would begin now. */
  readonly begins: readonly string[];
  /** In a repaired run, the steps that the code asks for now. */
  readonly certain: readonly RequestedStep[];
  /** The numbers of the steps that it then waits for. */
  readonly awaited: ReadonlySet<number>;
  /** The steps that it asks for after those. */
  readonly later: readonly RequestedStep[];
  readonly unmatched: readonly SetAsideStep[];
  /** The numbers of the cancelled steps that the code now waits for, and that will never end. */
  readonly stalled: readonly number[];
}

/** Whether the code begins the same steps in two previews, and ends alike. Arguments may differ. */
export function isSamePath(one: ReplayPreview, other: ReplayPreview): boolean {
  const pathOf = ({ trouble, ending, restarts, begins }: ReplayPreview) => (
    { isStuck: trouble !== undefined, ending, restarts, begins }
  );
  return isEqual(pathOf(one), pathOf(other));
}

/** Whether a step is new, or does its work again. */
export const mayFail = ({ command, earlier, isRedone }: RequestedStep): boolean =>
  earlier === undefined || (isRedone && !isWait(command));

/**
 * @param mode A preview stops once the code has caught up, unless it goes `toEnd`. If it is
 *   `failing`, the new and redone steps that the code asks for now fail; or else only the step
 *   with the given number.
 */
export function preview(
  workflow: Workflow,
  run: Run,
  key: string,
  matching: Matching,
  mode?: "failing" | "toEnd" | { readonly failing: number },
): ReplayPreview {
  const failingStep = typeof mode === "object" ? mode.failing : undefined;
  const fails = mode === "failing" || failingStep !== undefined;
  const execution = new Execution(workflow, run, key, { matching });
  let ending: Ending | undefined;
  let trouble: StuckError | undefined;
  try {
    ending = execution.catchUp();
  } catch (error) {
    trouble = error as StuckError;
  }
  const matcher = execution.matcher ?? new Matcher(run);
  const restarts = execution.restart !== undefined;
  const begins = execution.commands.map(([command]) => nameOfStep(command));
  const certain = [...matcher.requests.values()];
  const awaited = new Set(execution.isOver ? [] : execution.open.keys());
  const failing = mode === "failing" ? certain.filter(mayFail) : [];
  const play = () => {
    for (const { number, command } of failing) execution.suppose(number, madeUpFailure(command));
    let cancels = fails ? 0 : run.repair?.cancels.length ?? 0;
    for (
      let left = stepsMax + awaited.size + run.steps.length;
      left > 0 && !execution.isOver;
      left--
    ) {
      const hasCaughtUp = matcher.unmatched.size === 0 && cancelledSteps(execution).length === 0;
      if (hasCaughtUp && mode !== "toEnd") break;
      const [step, command] = nextToEnd(execution) ?? [];
      if (step !== undefined && command !== undefined) {
        const end = step === failingStep
          ? madeUpFailure(command)
          : madeUpEnd(workflow, command, matcher.requests.get(step));
        execution.suppose(step, end);
      } else if (cancels-- > 0) execution.supposeCancel();
      else break;
    }
    return execution.isOver ? [] : cancelledSteps(execution);
  };
  const stalled = trouble === undefined ? unlessThrown(play) : undefined;
  const later = [...matcher.requests.values()].slice(certain.length);
  return {
    trouble,
    ending,
    throws: execution.hasThrown,
    restarts,
    begins,
    certain,
    awaited,
    later,
    unmatched: [...matcher.unmatched],
    stalled: stalled ?? [],
  };
}

/** The steps that the code waits for, although it had cancelled them before the repair. */
export function cancelledSteps({ matcher }: Execution): number[] {
  return [...matcher?.cancelled ?? []].sort((a, b) => a - b);
}

/** The next step to get a made-up end. Waits come last, since they are often time limits. */
function nextToEnd({ open, matcher }: Execution): [number, StepCommand] | undefined {
  const live = () => open.entries().filter(([step]) => !matcher?.earlierEnds.has(step));
  // An earlier end is still open only behind a deferred cancel. If it is the time limit of a signal,
  // the code must not count on that signal.
  const isHeld = (step: number) => open.has(step) && matcher?.earlierEnds.get(step)?.event;
  const mayNeverEnd = (step: number, { kind, ms }: StepCommand) =>
    kind === "signal" && ms === undefined && (isHeld(step - 1) || isHeld(step + 1));
  return live().find(([, command]) => !isWait(command)) ??
    live().find(([step, command]) => !mayNeverEnd(step, command));
}

const madeUpFailure = ({ name }: StepCommand): Outcome => (
  { ok: false, error: new StepFailedError(name, "") }
);

/**
 * The outcome that a preview assumes for a step. A redone step gets its old result, which has led
 * the code to the later steps before.
 */
function madeUpEnd(
  workflow: Workflow,
  command: StepCommand,
  request: RequestedStep | undefined,
): Outcome {
  const event = request?.earlier?.earlierEnd?.event;
  const old = event?.[0] === "done" ? readStored(workflow, command, event[3], event[4]) : undefined;
  return { ok: true, value: old?.ok ? old.value : sampleValue(workflow, command) };
}
