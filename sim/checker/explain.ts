// Decides how to search one part of a history. The plain search solves nearly all histories at
// once. But if the model does not say what unanswered calls lead to, each subset of them is a
// configuration, and the search blows up. Such a history also gets searches that prune by a
// counter's sums, and incomplete ("hasty") ones that skip most subsets. An explanation that a hasty
// search finds is valid; if it finds none, that proves nothing.

import type { HistoryPart } from "./part.ts";
import {
  type CheckerBudget,
  type Haste,
  LinearizationSearch,
  type SearchOutcome,
} from "./search.ts";
import { findSummands, hasGap } from "./sums.ts";

/** The share of the remaining steps that each attempt but the last may use. */
const attemptShare = 1 / 12;

/** The share of the steps for testing whether the model is a counter. */
const surveyShare = 1 / 8;

const hastes: readonly Haste[] = [
  { inRowMax: 1 },
  { waysMax: 1 },
  { inRowMax: 2 },
  { waysMax: 4 },
  { inRowMax: 3 },
  { inRowMax: 4, waysMax: 16 },
];

/** Searches for an order of the part's steps that explains all answers. */
export function explain<S>(part: HistoryPart<S>, budget: CheckerBudget): SearchOutcome {
  const plain = new LinearizationSearch(part, budget);
  if (part.isFullyDescribed) return plain.run();
  const first = plain.run(attemptShare);
  if (first.explained !== "unknown") return first;
  const summands = findSummands(part, plain.outcome, surveyShare * budget.steps);
  if (summands !== undefined && hasGap(summands)) return { ...first, explained: "no" };
  const thorough = summands === undefined
    ? plain
    : new LinearizationSearch(part, budget, { summands });
  const second = thorough === plain ? first : thorough.run(attemptShare);
  if (second.explained !== "unknown") return farthest(second, first);
  for (const haste of part.steps.every(({ answered }) => answered) ? [] : hastes) {
    const hasty = new LinearizationSearch(part, budget, { summands, ...haste });
    const found = hasty.run(attemptShare);
    if (found.explained === "yes") return found;
    hasty.forget();
  }
  if (thorough !== plain) plain.forget();
  return farthest(thorough.run(), first);
}

/**
 * The last finding, with the higher count of explained answers. A search that prunes by looking
 * ahead stops short of the contradiction, so its own count is too low.
 */
function farthest(last: SearchOutcome, first: SearchOutcome): SearchOutcome {
  return { ...last, answers: Math.max(last.answers, first.answers) };
}
