// Copy-on-write views of a backup's stores, on which a replica replays the end of its log. The
// files are only read, and changes stay in memory. There are few changes: a box flushes to its
// store continually, so a backup's store lacks only the latest records.

import { encodeData } from "../../../core/data/data.ts";
import { assert } from "../../../core/error.ts";
import { metaKey, readMeta } from "../../../core/host/store/meta.ts";
import { MapStore } from "../../../core/host/store/map_store.ts";
import { Rows } from "../../../core/host/rows/rows.ts";
import type { RowChange, Store, Stores, StoreView } from "../../../core/store.ts";

export class DraftStores implements Stores, Disposable {
  readonly #originals: Pick<Stores, "view"> | undefined;
  readonly #changes = new Map<string, (readonly RowChange[])[]>();
  readonly #created = new Set<string>();
  readonly #open: StoreView[] = [];

  constructor(originals: Pick<Stores, "view"> | undefined) {
    this.#originals = originals;
  }

  create(): Store {
    const name = `draft ${this.#created.size}`;
    this.#created.add(name);
    return this.open(name);
  }

  open(name: string): Store {
    const rows = this.view(name);
    this.#open.push(rows);
    const commit = (changes: readonly RowChange[]) => {
      this.#changes.getOrInsert(name, []).push(changes);
      for (const change of changes) rows.set(...change);
    };
    const readIndex = (): never => {
      assert(false, "no list reads a draft");
    };
    return Object.assign(rows, { name, commit, readIndex });
  }

  view(name: string): Rows & StoreView {
    const isCreated = this.#created.has(name);
    const original = isCreated ? undefined : this.#originals?.view(name);
    assert(isCreated || original !== undefined, "an image with a checkpoint has its store");
    const rows = new Rows(original ?? new MapStore(name));
    for (const change of this.#changes.get(name)?.flat() ?? []) rows.set(...change);
    return Object.assign(rows, { close: () => original?.close() });
  }

  /** Returns a set of stores in which every name gives a copy of the store `source`. */
  copiesOf(source: string): Pick<Stores, "view"> {
    return {
      view: (name) => {
        const rows = this.view(source);
        rows.set("meta", metaKey, encodeData({ ...readMeta(rows, source), name }));
        return rows;
      },
    };
  }

  /** Closes the stores that `open` returned. `view` still works afterwards. */
  [Symbol.dispose](): void {
    for (const view of this.#open.splice(0)) view.close();
  }
}
