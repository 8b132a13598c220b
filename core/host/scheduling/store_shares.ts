// Shares among an agent's callers the changes that its store can still buffer during a long flush. Without that, one
// import fills the buffer, and all callers wait until the flush ends.
//
// This is the dynamic threshold of network switches (Choudhury and Hahne, 1998): a caller may use only as much as is
// still free. So the first heavy writer gets half, the next a quarter, and a reader never waits.

import type { FlushPressure } from "../../contract/definition.ts";
import type { AgentId } from "../../id.ts";
import { storeLimits } from "../store/rules.ts";

/** How many characters weigh as much as one record. */
const recordLength = storeLimits.recordsLength / storeLimits.rows;

export class StoreShares {
  #flush = 0;
  /** What each caller has written under the pressure of that flush, in records. */
  readonly #written = new Map<AgentId, number>();
  #total = 0;

  /** Notes that a caller's message of `length` characters has appended `records`. */
  charge(caller: AgentId, { flush }: FlushPressure, records: number, length: number): void {
    if (flush !== this.#flush) {
      this.#flush = flush;
      this.#written.clear();
      this.#total = 0;
    }
    const weight = records + length / recordLength;
    this.#written.set(caller, (this.#written.get(caller) ?? 0) + weight);
    this.#total += weight;
  }

  /** Whether a caller must wait for the end of the flush. */
  isSpent(caller: AgentId, { flush, used }: FlushPressure): boolean {
    const written = flush === this.#flush ? this.#written.get(caller) : undefined;
    return written !== undefined && used * written / this.#total >= 1 - used;
  }
}
