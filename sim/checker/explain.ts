// Decides how to search one part of a history. Nearly all histories yield to the plain search at once. It gets lost among
// calls without an answer if the model does not tell what they lead to: each subset of them is a configuration. Such a
// history gets searches that know of sums, and hasty ones, which skip most subsets. An explanation that a hasty search
// finds is as good as any; if it finds none, that proves nothing.

import type { Part } from "./part.ts";
import { type Budget, type Finding, type Haste, Search } from "./search.ts";
import { findSummands, hasGap } from "./sums.ts";

/** The share of the steps that are left for each attempt but the last. */
const attemptShare = 1 / 12;

/** The share of the steps for trying whether a model is a counter. */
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
export function explain<S>(part: Part<S>, budget: Budget): Finding {
  const plain = new Search(part, budget);
  if (part.isTold) return plain.run();
  const first = plain.run(attemptShare);
  if (first.explained !== "unknown") return first;
  const summands = findSummands(part, plain.outcome, surveyShare * budget.steps);
  if (summands !== undefined && hasGap(summands)) return { ...first, explained: "no" };
  const thorough = summands === undefined ? plain : new Search(part, budget, { summands });
  const second = thorough === plain ? first : thorough.run(attemptShare);
  if (second.explained !== "unknown") return farthest(second, first);
  for (const haste of part.steps.every(({ answered }) => answered) ? [] : hastes) {
    const hasty = new Search(part, budget, { summands, ...haste });
    const found = hasty.run(attemptShare);
    if (found.explained === "yes") return found;
    hasty.forget();
  }
  if (thorough !== plain) plain.forget();
  return farthest(thorough.run(), first);
}

/** A search that sees a contradiction from afar explains fewer answers than there are before it. */
function farthest(last: Finding, first: Finding): Finding {
  return { ...last, answers: Math.max(last.answers, first.answers) };
}
