// Recognizes a box of release 0.5.0 or earlier, which lacks the action `release`. Its refusal has
// only the general code "invalid", so its text is the only way to tell.

import { OperationError } from "../../../core/messages/operation_error.ts";

/** Advice for the operator if an old box has refused `release`; undefined for any other error. */
export function explainUnknownRelease(error: unknown): string | undefined {
  if (!(error instanceof OperationError)) return undefined;
  const { why, refusal = why } = error.reasons;
  if (!refusal.includes("expected one of retry, hold, cancel, resolve")) return undefined;
  return "a box runs Ovid 0.5.0 or earlier, which has no release. Upgrade it, or use retry, which also cuts backoffs short, and with --all ends the holds on single items that have failed";
}
