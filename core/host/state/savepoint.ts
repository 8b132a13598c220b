// A recent copy of a whole state, with the records since. An agent that has thrown is rebuilt from these, so a throw costs
// about its state, however long its journal is. A savepoint is only in memory, and does not include the ledger.

import type { AgentDefinition } from "../../contract/definition.ts";
import { readPieces } from "../../data/reader.ts";
import { fieldsOf } from "../../data/record.ts";
import { keepShared } from "../../data/sharing.ts";
import { isComplete, nextSlice, sliceData } from "../../data/slices.ts";
import type { QuickChecks } from "../../schema/quick_check.ts";
import { completeWhole } from "../../schema/updates/updates.ts";
import { applyStored } from "../records/replay.ts";

/** How many characters a state may have for a savepoint. It is encoded without a pause. */
export const savepointLengthMax = 1_000_000;

export interface Savepoint {
  readonly text: string;
  /** The attrs with which all of `records` were applied. */
  readonly attrs: unknown;
  readonly records: string[];
}

/** Undefined if the state is too large, or is not plain data. */
export function savepointOf(own: unknown, attrs: unknown): Savepoint | undefined {
  try {
    const slices = sliceData(keepShared({ own }));
    const text = nextSlice(slices, savepointLengthMax);
    return isComplete(slices) && text.length <= savepointLengthMax
      ? { text, attrs, records: [] }
      : undefined;
  } catch {
    // The next snapshot reports such a state.
    return undefined;
  }
}

/** The state after the records of a savepoint. Pauses. */
export function* stateAt(
  { text, attrs, records }: Savepoint,
  definition: AgentDefinition,
  quick: QuickChecks,
): Generator<void, unknown> {
  const { own } = fieldsOf(yield* readPieces([text]));
  for (const [index, record] of records.entries()) {
    if (index % 16 === 0) yield;
    applyStored(definition, quick, own, record, attrs);
  }
  completeWhole(definition, own);
  return own;
}
