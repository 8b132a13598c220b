// Turns the value or the error of a run's code into the run's stored ending.

import { copyJson, type Json } from "../data/data.ts";
import { validateValueBytes } from "../data/lengths.ts";
import { causeOf, messageOf, shortError } from "../error.ts";
import { dropUnknown } from "../schema/fields/unknown.ts";
import { describeJsonMismatch } from "../schema/quick_check.ts";
import { trimResult } from "../schema/trim_result.ts";
import { CancelledError, StepFailedError, type Workflow } from "./flow.ts";
import type { Ending } from "./run.ts";

/** The ending for a returned value. Fields that the output schema strips need not be JSON. */
export function endingWith({ output: schema, unknownFields }: Workflow, returned: unknown): Ending {
  const store = (output: unknown) => {
    const ending = copyJson({ status: "done" as const, output: output as Json });
    const problem = describeJsonMismatch(schema, ending.output, "output") ??
      validateValueBytes(ending.output);
    if (problem !== undefined) throw new TypeError(`Cannot return this: ${problem}`);
    const known = unknownFields === "drop" ? dropUnknown(schema, ending.output) : ending.output;
    return known === ending.output ? ending : { ...ending, output: known as Json };
  };
  try {
    return store(returned);
  } catch (error) {
    const trimmed = trimResult(schema, returned, (candidate) => store(candidate).output);
    if (trimmed === undefined) throw error;
    return store(trimmed.value);
  }
}

export function failureOf(thrown: unknown, isUndoFailed = false): Ending {
  const error = shortError(messageOf(thrown));
  if (thrown instanceof CancelledError) return { status: "cancelled", error };
  const cause = causeOf(thrown instanceof StepFailedError ? thrown.cause : thrown);
  return { status: "failed", error, ...cause && { cause }, ...isUndoFailed && { isUndoFailed } };
}
