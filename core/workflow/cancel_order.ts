// Decides whether a run that has stood still gets a cancel before the results that came first.
//
// The code gets all of those events at once. If a result takes it into a `finally` block, the
// cancel would stop the undo there before it has begun. The cancel may just as well have come
// while that step was under way, and then the undo runs.

import type { Workflow } from "./flow.ts";
import type { Matching, RequestedStep } from "./matcher.ts";
import { preview, type ReplayPreview } from "./preview.ts";
import { isWait, nameOfStep, type Run } from "./run.ts";
import { withCancelFirst } from "./set_aside.ts";

/** Whether the cancel would otherwise stop a step that it makes the code take if it comes first. */
export function mustCancelFirst(
  workflow: Workflow,
  given: Run,
  key: string,
  matching: Matching,
): boolean {
  if (!given.history.slice(given.handled).some(([kind]) => kind === "cancel")) return false;
  // Only the preview of a repaired run lists its steps.
  const run = { repair: { steps: [], cancels: [], firstId: 0, firstOrder: 0 }, ...given };
  const inOrder = preview(workflow, run, key, matching, "toEnd");
  const stopped = effectsOf(inOrder.certain.filter(({ number }) => !inOrder.awaited.has(number)));
  if (stopped.size === 0) return false;
  const first = preview(workflow, withCancelFirst(run), key, matching, "toEnd");
  const taken = takenIn(first);
  return first.trouble === undefined && first.unmatched.length <= inOrder.unmatched.length &&
    taken.isSupersetOf(takenIn(inOrder)) && !taken.isDisjointFrom(stopped);
}

const takenIn = ({ certain, awaited, later }: ReplayPreview): Set<string> =>
  effectsOf([...certain.filter(({ number }) => awaited.has(number)), ...later]);

/** The steps among these that would have an effect, by their names and arguments. */
function effectsOf(requests: readonly RequestedStep[]): Set<string> {
  const live = requests.filter(({ command, earlier, isRedone }) =>
    !isWait(command) && (earlier === undefined || isRedone)
  );
  return new Set(live.map(({ command }) => `${nameOfStep(command)} ${command.digest}`));
}
