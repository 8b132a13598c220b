// Runs with short lines: in half of all runs, a message may have only some hundred characters, so
// that parts, pages and batches often reach their limits. This file checks the length of every
// message then, as a real link would.

import { jsonLength, type Lengths, lengths, lengthsOf } from "../../../core/data/lengths.ts";
import type { Stage } from "../../search/scenario.ts";

/** The range of the size `line`: 1 for short lines. */
export const lineSizes = [0, 1] as const;

/** The most bytes that a line of 1500 characters can take. */
const shortLineBytes = 3000;

/**
 * Extra bytes allowed for a message with a checkpoint's part. A fifth of a line is reserved for a
 * message's other fields. That is ample in a real line, but in a short one it is 200 characters,
 * and a part's fields can take a few more.
 */
const partFieldsBytes = 60;

const shortLengths = lengthsOf(shortLineBytes);

export function lengthsOfSize(line: number): Lengths {
  return line === 0 ? lengths : shortLengths;
}

/** Fails a run with short lines if a message does not fit in a line. */
export function watchLines({ world, sizes, violated }: Stage<"line">): void {
  if (sizes.line === 0) return;
  world.observe((event) => {
    if (event.kind !== "mail") return;
    const { from, to, message } = event.envelope;
    const { part } = message;
    const text = (part as { readonly text?: string } | undefined)?.text ?? "";
    // Do not count the escapes in a snapshot's text, since those characters take only one byte
    // each.
    const length = "mail   ".length + from.length + to.length + jsonLength(message) -
      (text === "" ? '""'.length : jsonLength(text) - text.length);
    if (3 * length > shortLineBytes + (text === "" ? 0 : partFieldsBytes)) {
      violated(
        `a ${message.type} from ${from} to ${to} has ${length} characters: ${
          JSON.stringify(message)
        }`,
      );
    }
  });
}
