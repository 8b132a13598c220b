// How an attempt ends, by what its code has returned or thrown. Boxes, the simulator and the rig share these rules.

import { isNonRetryable } from "./activity.ts";
import { copyJson, isWithinDepth, type Json, messageDepthMax } from "./data/data.ts";
import { jsonLength } from "./data/lengths.ts";
import { fieldsOf } from "./data/record.ts";
import { withoutPasswords } from "./escape.ts";

/** The longest result, in characters of JSON. An agent with `boxes` can append that in one step, however it is escaped. */
export const resultLengthMax = 64 * 1024;

export type Outcome =
  | { readonly type: "done"; readonly value?: Json }
  | { readonly type: "failed"; readonly error: string; readonly isFinal: boolean };

export function outcomeOfThrow(error: unknown): Outcome {
  return { type: "failed", error: messageWithCause(error), isFinal: isNonRetryable(error) };
}

/** The activity has acted, so another attempt would not mend a result that cannot be used. */
export function outcomeWith(result: unknown): Outcome {
  if (result === undefined) return { type: "done" };
  const refuse = (what: string): Outcome => (
    { type: "failed", error: `it returned ${what}`, isFinal: true }
  );
  try {
    const value = copyJson(result) as Json;
    const length = jsonLength(value);
    if (length > resultLengthMax) {
      return refuse(`${length} characters of JSON, expected at most ${resultLengthMax}`);
    }
    return isWithinDepth(value, messageDepthMax)
      ? { type: "done", value }
      : refuse(`data nested deeper than ${messageDepthMax} levels`);
  } catch (error) {
    return refuse(`what is not JSON: ${messageWithCause(error)}`);
  }
}

/** The message of anything that can be thrown, fit to be logged and stored. That of `fetch` says little without its cause. */
export function messageWithCause(error: unknown): string {
  try {
    const { message, cause } = fieldsOf(error);
    if (typeof message !== "string") {
      return withoutPasswords(
        typeof error === "object" ? `${JSON.stringify(error)}` : String(error),
      );
    }
    const text = message === "" ? String(error) : message;
    const isNews = cause instanceof Error && !text.includes(cause.message);
    return withoutPasswords(isNews ? `${text}: ${cause.message}` : text);
  } catch {
    return "it threw a value that cannot be shown";
  }
}
