// The stores of a box in SQLite files, for a host or a simulated box. They are written at once, and
// restored by the code that restores a real backup.

import { indexCopy, StoreCopy } from "../../../box/store/copy.ts";
import { FileStore } from "../../../box/store/folder.ts";
import { finish } from "../../../core/data/capture.ts";
import { MapStores } from "../../../core/host/store/map_store.ts";
import type { RowChange, Store } from "../../../core/store.ts";
import { outsideHandlers } from "../../../core/in_handlers.ts";

/** A temporary folder with the stores of any number of boxes. */
export class SqliteFolder implements Disposable {
  // A simulated box writes its store after every few rows, which would take long on a disk.
  readonly #path = Deno.makeTempDirSync({ ...Deno.build.os === "linux" && { dir: "/dev/shm" } });
  readonly #files: FileStore[] = [];

  /** The stores of one more box. */
  newStores = (): MapStores => {
    let isRestoring = false;
    const stores = new MapStores((name) => this.#newStore(name, isRestoring));
    const backUp = stores.backUp.bind(stores);
    return Object.assign(stores, {
      backUp() {
        const restore = backUp();
        return () => {
          isRestoring = true;
          restore();
          isRestoring = false;
        };
      },
    });
  };

  /** @param isCopy Whether its first transaction has all rows of another store. */
  #newStore(name: string, isCopy: boolean): Store {
    const file = `store-${this.#files.length}.sqlite`;
    const store = new FileStore(this.#path, file);
    this.#files.push(store);
    // The simulator forbids the use of files while a box runs a step.
    const reads = ["get", "keys", "entries", "rows", "readIndex"].map((
      method,
    ) => [method, (...given) => outsideHandlers(() => store[method](...given))]);
    const commit = (changes: readonly RowChange[]) => {
      if (!isCopy) return outsideHandlers(() => store.commit(changes));
      isCopy = false;
      if (changes.length === 0) return;
      using copy = new StoreCopy(this.#path, file);
      copy.apply(changes);
      copy.finish();
      finish(indexCopy(copy.path));
      store.written();
    };
    return { name, commit, ...Object.fromEntries(reads) };
  }

  [Symbol.dispose](): void {
    for (const file of this.#files) file.close();
    Deno.removeSync(this.#path, { recursive: true });
  }
}
