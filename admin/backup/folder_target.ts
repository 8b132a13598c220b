// Writes one point as a folder like the one in which the boxes keep their data, so that whatever reads that can read a backup.

import { dirname, join } from "@std/path";
import { assert } from "../../core/error.ts";
import { ifThere } from "../../box/if_there.ts";
import { StoreCopy } from "../../box/store/copy.ts";
import { fileNameOf } from "../folders.ts";
import { journalsIn } from "../offline/journals.ts";
import type { BackupTarget, Copied, Point } from "./target.ts";
import { ownerOnly } from "../../box/owner_only.ts";

export class FolderTarget implements BackupTarget, Disposable {
  readonly #folder: string;
  /** The id of the copy at each path. */
  readonly #ids = new Map<string, number>();
  readonly #stores = new Map<string, StoreCopy>();
  readonly #decoder = new TextDecoder("utf-8", { fatal: true });

  constructor(folder: string) {
    this.#folder = folder;
  }

  append(file: Copied, bytes: Uint8Array): Promise<void> {
    const path = this.#pathOf(file);
    if (this.#ids.get(path) !== file.id) this.#begin(file);
    return Deno.writeFile(path, bytes, { append: true });
  }

  beginScan(store: Copied): Promise<void> {
    const path = this.#begin(store);
    this.#stores.set(path, new StoreCopy(dirname(path), store.name));
    return Promise.resolve();
  }

  writeRows(store: Copied, lines: Uint8Array): Promise<void> {
    const copy = this.#stores.get(this.#pathOf(store));
    assert(copy !== undefined, "the scan of a store begins before its rows");
    return Promise.try(() => copy.write(this.#decoder.decode(lines)));
  }

  endScan(): Promise<void> {
    return Promise.resolve();
  }

  /** Leaves exactly the files of a point. */
  finish({ files, stores }: Pick<Point, "files" | "stores">): void {
    const paths = new Set([...files, ...stores].map((each) => this.#pathOf(each)));
    for (const path of this.#ids.keys()) {
      if (paths.has(path)) this.#stores.get(path)?.finish();
      else this.#remove(path);
    }
    const journals = new Set(paths.values().map((path) => dirname(path)));
    for (const journal of journalsIn(this.#folder)) {
      if (!journals.has(journal)) Deno.removeSync(dirname(journal), { recursive: true });
    }
  }

  [Symbol.dispose](): void {
    for (const store of this.#stores.values()) store[Symbol.dispose]();
  }

  #begin(copied: Copied): string {
    const path = this.#pathOf(copied);
    for (const [each, id] of this.#ids) if (each === path || id === copied.id) this.#remove(each);
    // A folder that a signal has removed must not come back.
    Deno.statSync(this.#folder);
    Deno.mkdirSync(dirname(path), { recursive: true, mode: ownerOnly.folder });
    this.#ids.set(path, copied.id);
    return path;
  }

  #remove(path: string): void {
    this.#stores.get(path)?.[Symbol.dispose]();
    this.#stores.delete(path);
    this.#ids.delete(path);
    ifThere(() => Deno.removeSync(path));
  }

  #pathOf({ box, name }: Copied): string {
    return join(this.#folder, fileNameOf(box), "journal", name);
  }
}
