// Recognizes a box that is too old for the action `release`. Such a box refuses the action as
// invalid, in words that do not tell an operator what to do.

import { OperationError } from "../../../core/messages/operation_error.ts";

/** Why a box has refused `release`; undefined for any other error. */
export function explainUnknownRelease(error: unknown): string | undefined {
  if (!(error instanceof OperationError)) return undefined;
  const { why, refusal = why } = error.reasons;
  if (!refusal.includes("expected one of retry, hold, cancel, resolve")) return undefined;
  return "a box runs Ovid 0.5.0 or earlier, which has no release. Upgrade it, or use retry, which also cuts backoffs short, and with --all ends the holds on single items that have failed";
}
