// The rows that a handler has read or written in its step. It limits their number, and keeps their texts, so that
// replacing a row that was just read takes no second read of the store.

import { type RowId, rowLimits } from "../../contract/rows.ts";

export class TouchedRows {
  /** The touched rows' texts, by collection and id. A text is undefined if it is not known. */
  readonly #texts = new Map<string, Map<RowId, string | undefined>>();
  #count = 0;

  /** The text that a row has now, if that is known. */
  textOf(name: string, id: RowId): string | undefined {
    return this.#texts.get(name)?.get(id);
  }

  /**
   * @param text The text that the row has now, if that is known.
   * @throws {RangeError} if the step has touched too many rows.
   */
  add(name: string, id: RowId, text?: string): void {
    const texts = this.#texts.get(name) ?? this.#texts.getOrInsert(name, new Map());
    const { size } = texts;
    if ((this.#count += texts.set(id, text).size - size) <= rowLimits.step) return;
    throw new RangeError(
      `a step may touch at most ${rowLimits.step} rows. Spread them over several steps, as with an alarm`,
    );
  }

  /** Drops the cached texts of a collection. Call this when a range or all of it is deleted. */
  forgetTexts(name: string): void {
    const texts = this.#texts.get(name);
    texts?.forEach((_, id) => texts.set(id, undefined));
  }
}
