// The sum of the digests in a replica's rows, which replicas compare. It is kept up as rows change, so an audit reads only
// the entities that have changed since the last one.
//
// A row's digest is that of its state after its last record. It stays when the row is upgraded or copied, which each
// replica does at another time. A row that came whole through the log may have none.

import { assert } from "../../error.ts";
import type { Rows } from "./rows.ts";

/** The key of the sum, in the table `meta`. */
export const sumKey = "digest";

export class Digests<Entity> {
  /** The sum over the present rows. The rows of dirty entities are out of date. */
  #sum: number;
  /** The sum that the store has after the current flush. */
  #flushSum = 0;
  /** The sum at the start of the audit; complete once `#unaudited` is empty. */
  #auditSum = 0;
  #unaudited = new Set<Entity>();
  readonly #rows: Rows;

  constructor(rows: Rows) {
    this.#rows = rows;
    this.#sum = Number(rows.get("meta", sumKey) ?? 0);
  }

  /** The entities that have been dirty since the audit began. Each must be written before it changes again. */
  get unaudited(): ReadonlySet<Entity> {
    return this.#unaudited;
  }

  /** The sum over the entities as they were when the audit began. */
  get auditSum(): number {
    assert(this.#unaudited.size === 0, "the audit has written every dirty entity");
    return this.#auditSum;
  }

  /** The digest of a row has changed by `difference`. */
  add(difference: number, entity: Entity | undefined, isFlushing: boolean): void {
    this.#sum = (this.#sum + difference) >>> 0;
    if (isFlushing) this.#flushSum = (this.#flushSum + difference) >>> 0;
    if (entity !== undefined && this.#unaudited.delete(entity)) {
      this.#auditSum = (this.#auditSum + difference) >>> 0;
    }
  }

  beginAudit(changed: Iterable<Entity>): void {
    this.#auditSum = this.#sum;
    this.#unaudited = new Set(changed);
  }

  beginFlush(): void {
    this.#flushSum = this.#sum;
  }

  /** Adds the sum to the current flush, once all of its entities are encoded. */
  writeSum(): void {
    this.#rows.setFlushing("meta", sumKey, String(this.#flushSum));
  }
}
