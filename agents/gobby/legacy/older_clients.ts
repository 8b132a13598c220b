// The forms in which a result goes to a client. The clients of the first two releases say no version, and drop an answer
// with a field or a limit that they do not know. The second knows more than the first, but their requests look the same.
// So they get a result in the form of each, the later one first. A client takes the first that it understands, and
// ignores a second answer as it ignores any duplicate.

import type { GobbyResult } from "../machine/result.ts";
import type { ReplyOutcome } from "../protocol.ts";

/** What to send to a client of this version, in this order. */
export function resultsFor(version: number | undefined, result: GobbyResult): GobbyResult[] {
  if (version !== undefined) return [result];
  if (result.kind === "status" && result.store !== undefined) {
    const { store: _, ...first } = result;
    return [result, first];
  }
  if (result.kind === "refused" && result.why === "limit" && result.limit === "revisionLength") {
    return [result, { ...result, limit: "answerLength" }];
  }
  return [result];
}

/** The same for the outcome of a request. */
export function outcomesFor(version: number | undefined, outcome: ReplyOutcome): ReplyOutcome[] {
  if (version !== undefined || outcome.kind !== "done") return [outcome];
  return resultsFor(version, outcome.result).map((result) => ({ ...outcome, result }));
}
