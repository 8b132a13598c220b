// Turns the value or the error of a run's code into the run's stored ending.

import { copyJson, type Json } from "../data/data.ts";
import { isWithinBytes, oldLineBytesMax, validateValueBytes } from "../data/lengths.ts";
import { causeOf, errorLengthMax, messageOf } from "../error.ts";
import { dropUnknown } from "../schema/fields/unknown.ts";
import { describeJsonMismatch } from "../schema/quick_check.ts";
import { trimResult } from "../schema/trim_result.ts";
import { CancelledError, StepFailedError, type Workflow } from "./flow.ts";
import type { Ending } from "./run.ts";

/**
 * Above this size, an output is stored without the fields that its schema would strip, so that
 * clients of releases up to 0.3.0 may still be able to read it.
 */
const untrimmedBytesMax = oldLineBytesMax - 2048;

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
  const trim = () => {
    const trimmed = trimResult(schema, returned, (candidate) => store(candidate).output);
    return trimmed && store(trimmed.value);
  };
  try {
    const whole = store(returned);
    return isWithinBytes(whole, untrimmedBytesMax) ? whole : trim() ?? whole;
  } catch (error) {
    const trimmed = trim();
    if (trimmed === undefined) throw error;
    return trimmed;
  }
}

export function failureOf(thrown: unknown, isUndoFailed = false): Ending {
  const error = messageOf(thrown).slice(0, errorLengthMax);
  if (thrown instanceof CancelledError) return { status: "cancelled", error };
  const cause = causeOf(thrown instanceof StepFailedError ? thrown.cause : thrown);
  return { status: "failed", error, ...cause && { cause }, ...isUndoFailed && { isUndoFailed } };
}
