// Takes the copy of a running agent for a dump. Its journals go to a folder like that of a backup, and its stores to
// spools. Only a store that its spool cannot serve is written as in a backup, which also settles its lost rows.

import { basename, dirname, join } from "@std/path";
import { assert } from "../../../core/error.ts";
import type { StoreView } from "../../../core/store.ts";
import { inStretches } from "../../../box/turns.ts";
import { FolderTarget } from "../../backup/folder_target.ts";
import { markBackup } from "../../backup/marker.ts";
import type { BackupTarget, Copied, Point } from "../../backup/target.ts";
import { fileNameOf } from "../../folders.ts";
import { Spool } from "./spool.ts";

/** Finds the copy of a store that has no file beside its journal. */
export type SpooledStores = (journal: string, name: string) => StoreView | undefined;

export class DumpTarget implements BackupTarget, Disposable {
  readonly #folder: string;
  readonly #files: FolderTarget;
  /** The spools, by the id of each copy. */
  readonly #spools = new Map<number, Spool>();

  /** @param folder An empty folder. */
  constructor(folder: string) {
    markBackup(folder);
    this.#folder = folder;
    this.#files = new FolderTarget(folder);
  }

  append(file: Copied, bytes: Uint8Array): Promise<void> {
    return this.#files.append(file, bytes);
  }

  beginScan({ id }: Copied): Promise<void> {
    return Promise.try(() => {
      this.#spools.get(id)?.[Symbol.dispose]();
      this.#spools.delete(id);
      this.#spools.set(id, new Spool(join(this.#folder, `spool-${id}`)));
    });
  }

  writeRows(store: Copied, lines: Uint8Array, isScan = false): Promise<void> {
    return Promise.try(() => this.#spoolOf(store).append(lines, isScan));
  }

  endScan(): Promise<void> {
    return Promise.resolve();
  }

  /** Leaves the files of a point. The result is valid until the target is disposed. */
  async finish(point: Pick<Point, "files" | "stores">): Promise<SpooledStores> {
    const spooled = new Map<string, Spool>();
    const pause = inStretches();
    for (const store of point.stores) {
      const spool = this.#spoolOf(store);
      if (store.lost === undefined && spool.isReadable()) {
        spooled.set(join(fileNameOf(store.box), store.name), spool);
        continue;
      }
      await this.#files.beginScan(store);
      for (const lines of spool.lines()) {
        await this.#files.writeRows(store, lines);
        await pause();
      }
    }
    await this.#files.finish(point);
    return (journal, name) => spooled.get(join(basename(dirname(journal)), name))?.view();
  }

  [Symbol.dispose](): void {
    for (const spool of this.#spools.values()) spool[Symbol.dispose]();
    this.#files[Symbol.dispose]();
  }

  #spoolOf({ id }: Copied): Spool {
    const spool = this.#spools.get(id);
    assert(spool !== undefined, "the scan of a store begins before its rows");
    return spool;
  }
}
