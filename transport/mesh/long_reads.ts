// Limits how many clients of a box are in the middle of a long line, and so bounds the memory of
// their incomplete lines. The box stops reading from the others, whose bytes wait in their sockets.

/** How many links may read a long line at once. */
export const longReadsMax = 8;

/** A link that is silent for this long inside a line is closed if another needs its place. */
export const stalledMs = 5000;

interface Reader {
  readonly silentMs: number;
  /** Must call {@linkcode LongReads.leave}. */
  close(reason: string): void;
}

export class LongReads {
  /** In the order of arrival. The first `longReadsMax` may read. */
  readonly #readers = new Set<Reader>();

  /** Returns whether the reader may continue its long line. If not, it stays in the queue. */
  enter(reader: Reader): boolean {
    const reading = this.#readers.add(reader).values().take(longReadsMax).toArray();
    if (reading.includes(reader)) return true;
    reading.find(({ silentMs }) => silentMs >= stalledMs)
      ?.close("it has stalled inside a long line, and other clients wait");
    return false;
  }

  leave(reader: Reader): void {
    this.#readers.delete(reader);
  }
}
