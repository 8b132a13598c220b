// The progress value of a run. It follows from the run's history, as a variable of its code does,
// so an open run stores none, and a replay finds it again. Only the records that discard the
// history carry it: those of a restart and of the end.

import { copyJson, type Json } from "../data/data.ts";
import { describeSize, isWithinBytes, jsonBytes, valueBytesMax } from "../data/lengths.ts";
import { dropUnknown } from "../schema/fields/unknown.ts";
import { describeJsonMismatch } from "../schema/quick_check.ts";
import type { Workflow } from "./flow.ts";
import type { Ending } from "./run.ts";

/** The largest progress value, in bytes of JSON. Clients of every release can read that much. */
export const progressBytesMax = 256 << 10;

/**
 * A copy of the argument of `flow.progress`, as `status` returns it.
 *
 * @throws {TypeError} if the schema refuses the value, or it is too large.
 */
export function checkedProgress(workflow: Workflow, given: unknown): Json | undefined {
  const { progress: schema, unknownFields } = workflow;
  if (schema === undefined) throw new TypeError("the workflow needs a schema named progress");
  const { progress } = copyJson({ progress: given });
  const problem = describeJsonMismatch(schema, progress, "progress");
  if (problem !== undefined) throw new TypeError(problem);
  const known = unknownFields === "drop" ? dropUnknown(schema, progress) : progress;
  if (isWithinBytes(known, progressBytesMax)) return known as Json | undefined;
  const bytes = describeSize(known, jsonBytes);
  throw new TypeError(
    `the value has ${bytes} bytes of JSON, expected at most ${progressBytesMax}. Report a summary, and return large data as the output`,
  );
}

/** Whether one answer to `status` has room for both the run's output and its progress. */
export const fitsBeside = (ending: Ending, progress: Json): boolean =>
  isWithinBytes({ ...ending, progress }, valueBytesMax);
