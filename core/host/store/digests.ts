// The sum of the digests in a replica's rows, which replicas compare. It is kept up as rows change, so an audit reads only
// the entities that have changed since the last one.
//
// A row's digest is that of its state after its last record. It stays when the row is upgraded or copied, which each
// replica does at another time. A row that came whole through the log may have none.

import type { Rows } from "./rows.ts";

const sumKey = "digest";

export class Digests<Entity> {
  /** Of the rows as they are now. Those of changed entities are out of date. */
  #sum: number;
  /** Of the rows of the flush that has begun. */
  #flushSum = 0;
  /** Of the entities as they were at the start of the audit, once `unaudited` is empty. */
  auditSum = 0;
  /** The entities whose rows were out of date then. Each must be written before it changes again. */
  unaudited = new Set<Entity>();
  readonly #rows: Rows;

  constructor(rows: Rows) {
    this.#rows = rows;
    this.#sum = Number(rows.get("meta", sumKey) ?? 0);
  }

  /** The digest of a row has changed by `difference`. */
  add(difference: number, entity: Entity | undefined, isFlushing: boolean): void {
    this.#sum = (this.#sum + difference) >>> 0;
    if (isFlushing) this.#flushSum = (this.#flushSum + difference) >>> 0;
    if (entity !== undefined && this.unaudited.delete(entity)) {
      this.auditSum = (this.auditSum + difference) >>> 0;
    }
  }

  beginAudit(changed: Iterable<Entity>): void {
    this.auditSum = this.#sum;
    this.unaudited = new Set(changed);
  }

  beginFlush(): void {
    this.#flushSum = this.#sum;
  }

  /** All entities of the flush are encoded. */
  writeSum(): void {
    this.#rows.setFlushing("meta", sumKey, String(this.#flushSum));
  }
}
