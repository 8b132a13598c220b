// The durable state of an agent as text, in parts that each fit in one operation of its journal.

import { type DataSlices, isComplete, nextSlice, sliceData } from "../../../core/data/slices.ts";
import { storedIn } from "../../../core/host/records/ledger.ts";
import { oldPartLength } from "../protocol.ts";

/** The progress through a state, which must not change meanwhile. */
export interface StateText {
  readonly slices: DataSlices;
  /** What is encoded, and in no part yet. */
  rest: string;
  offset: number;
}

/** Begins with what is stored of an agent's state. */
export function beginText(state: object = {}): StateText {
  return { slices: sliceData(storedIn(state)), rest: "", offset: 0 };
}

/** The next part; undefined after the last. */
export function nextPart(
  progress: StateText,
): { offset: number; text: string; isLast: boolean } | undefined {
  const { slices, offset } = progress;
  const encoded = progress.rest + nextSlice(slices, oldPartLength - progress.rest.length);
  if (encoded === "") return undefined;
  const text = encoded.slice(0, oldPartLength);
  progress.rest = encoded.slice(oldPartLength);
  progress.offset += text.length;
  return { offset, text, isLast: progress.rest === "" && isComplete(slices) };
}
