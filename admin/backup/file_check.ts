// Checks a journal or a snapshot while it is copied. Each byte is checked once, so a point costs only what it adds.

import { crc32c } from "../../core/data/crc.ts";
import { snapshotLineOf } from "../../core/host/journal/first_line.ts";
import {
  concat,
  decodeJournal,
  groupHeaderBytes,
  lengthOfGroup,
  readGroup,
} from "../../core/host/journal/journal_format.ts";

/** Checks the next part, after which the file has `left` more bytes at this cut. Returns what is wrong, if anything. */
export type FileCheck = (part: Uint8Array, left: number) => string | undefined;

/**
 * The check for a file; undefined for a small file, which its box checks.
 *
 * @param bytes How much of the file an earlier point has.
 */
export function checkOf(name: string, bytes: number): FileCheck | undefined {
  const [kind, generation] = name.split("-");
  if (kind === "snapshot") return snapshotCheck(Number(generation));
  return kind === "journal" ? journalCheck(Number(generation), bytes === 0) : undefined;
}

const wrongStart = "its first line is wrong";

function snapshotCheck(generation: number): FileCheck {
  let expected: number | undefined;
  let checksum = 0;
  return (part, left) => {
    if (expected === undefined) {
      const first = snapshotLineOf(part);
      if (first?.generation !== generation) return wrongStart;
      expected = first.checksum;
      part = part.subarray(first.checkedFrom);
    }
    checksum = crc32c(part, checksum);
    return left > 0 || checksum === expected ? undefined : "it has a wrong checksum";
  };
}

/** The check for a journal. A cut is always at the end of a group. */
function journalCheck(generation: number, isAtStart: boolean): FileCheck {
  /** The number of the next group, once that is known. */
  let sequence: number | undefined;
  /** The parts of a group whose end has not come yet. */
  const begun: Uint8Array[] = [];
  /** How many bytes that group lacks at least. */
  let lacking = 0;

  function validateGroups(bytes: Uint8Array): string | undefined {
    while (bytes.length > 0) {
      const length = lengthOfGroup(bytes) ?? groupHeaderBytes;
      lacking = length - bytes.length;
      if (lacking > 0) return void begun.push(bytes);
      const group = readGroup(bytes, 0);
      if (typeof group === "string") return group;
      if (group.sequence !== (sequence ??= group.sequence)) {
        return `found group ${group.sequence}, expected group ${sequence}`;
      }
      sequence++;
      bytes = bytes.subarray(length);
    }
  }

  return (part, left) => {
    if (isAtStart && sequence === undefined) {
      // The decoder corrects a wrong bit in place, so it gets a copy.
      const first = decodeJournal(part.slice(0, part.indexOf(0x0a) + 1));
      const isSound = !first.corrupt && first.mended.length === 0;
      if (!isSound || first.header?.generation !== generation) return wrongStart;
      sequence = first.nextSequence;
      part = part.subarray(first.validBytes);
    }
    begun.push(part);
    lacking -= part.length;
    const problem = lacking > 0 ? undefined : validateGroups(concat(begun.splice(0)));
    return problem ?? (lacking > left ? "a group goes beyond its end" : undefined);
  };
}
