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

export interface FileCheck {
  /** Takes the next part, after which the file has `left` more bytes at this cut. Returns what is wrong, if anything. */
  validate(part: Uint8Array, left: number): string | undefined;
}

/**
 * Undefined for a small file, which its box checks.
 *
 * @param bytes How much of the file an earlier point has.
 */
export function checkOf(name: string, bytes: number): FileCheck | undefined {
  const [kind, generation] = name.split("-");
  if (kind === "snapshot") return new SnapshotCheck(Number(generation));
  return kind === "journal" ? new JournalCheck(Number(generation), bytes === 0) : undefined;
}

const wrongStart = "its first line is wrong";

class SnapshotCheck implements FileCheck {
  readonly #generation: number;
  #expected: number | undefined;
  #checksum = 0;

  constructor(generation: number) {
    this.#generation = generation;
  }

  validate(part: Uint8Array, left: number): string | undefined {
    if (this.#expected === undefined) {
      const first = snapshotLineOf(part);
      if (first?.generation !== this.#generation) return wrongStart;
      this.#expected = first.checksum;
      part = part.subarray(first.checkedFrom);
    }
    this.#checksum = crc32c(part, this.#checksum);
    return left > 0 || this.#checksum === this.#expected ? undefined : "it has a wrong checksum";
  }
}

/** A cut is always at the end of a group. */
class JournalCheck implements FileCheck {
  readonly #generation: number;
  #isAtStart: boolean;
  /** The number of the next group, once that is known. */
  #sequence: number | undefined;
  /** The parts of a group whose end has not come yet, and how many bytes it lacks at least. */
  #begun: Uint8Array[] = [];
  #lacking = 0;

  constructor(generation: number, isAtStart: boolean) {
    this.#generation = generation;
    this.#isAtStart = isAtStart;
  }

  validate(part: Uint8Array, left: number): string | undefined {
    if (this.#isAtStart) {
      // The decoder corrects a wrong bit in place, so it gets a copy.
      const first = decodeJournal(part.slice(0, part.indexOf(0x0a) + 1));
      if (
        first.corrupt || first.header?.generation !== this.#generation || first.mended.length > 0
      ) return wrongStart;
      [this.#isAtStart, this.#sequence] = [false, first.nextSequence];
      part = part.subarray(first.validBytes);
    }
    this.#begun.push(part);
    this.#lacking -= part.length;
    const problem = this.#lacking > 0 ? undefined : this.#validateGroups(concat(this.#begun));
    return problem ?? (this.#lacking > left ? "a group goes beyond its end" : undefined);
  }

  #validateGroups(bytes: Uint8Array): string | undefined {
    [this.#begun, this.#lacking] = [[], 0];
    while (bytes.length > 0) {
      const length = lengthOfGroup(bytes) ?? groupHeaderBytes;
      if (length > bytes.length) {
        [this.#begun, this.#lacking] = [[bytes], length - bytes.length];
        return undefined;
      }
      const group = readGroup(bytes, 0);
      if (typeof group === "string") return group;
      if (group.sequence !== (this.#sequence ??= group.sequence)) {
        return `found group ${group.sequence}, expected group ${this.#sequence}`;
      }
      this.#sequence++;
      bytes = bytes.subarray(length);
    }
  }
}
