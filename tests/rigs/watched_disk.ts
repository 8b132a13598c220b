// A real temporary folder that shows what a power cut would leave of it, by the weakest rules of
// POSIX: a file has the bytes of its last sync, and a folder has the names of its last sync.
// lossy_files.ts replaces the journal's file operations; this rig tests the real ones.
//
// SQLite syncs in native code, which the rig cannot see. So the bytes of a store count as synced,
// and box/store/sqlite_test.ts checks SQLite's settings.

import { basename, join, relative } from "@std/path";
import { ifThere, namesIn } from "../../box/if_there.ts";

interface Entry {
  readonly path: string;
  readonly id: string;
  readonly isDirectory: boolean;
}

/** Identifies a file across renames. A new file may reuse the inode of a deleted one. */
const idOf = ({ ino, birthtime }: Deno.FileInfo): string => `${ino} ${birthtime?.getTime()}`;

function entryAt(path: string): Entry[] {
  const found = ifThere(() => Deno.lstatSync(path));
  return found === undefined ? [] : [{ path, id: idOf(found), isDirectory: found.isDirectory }];
}

function entriesIn(folder: string): Entry[] {
  return namesIn(folder).flatMap((name) => entryAt(join(folder, name)));
}

function find(id: string, entries: readonly Entry[]): Entry | undefined {
  if (entries.length === 0) return undefined;
  return entries.find((entry) => entry.id === id) ??
    find(id, entries.flatMap(({ path, isDirectory }) => isDirectory ? entriesIn(path) : []));
}

/** Replaces the syncs of this thread, and records its renames, until it is disposed. */
export class WatchedDisk implements Disposable {
  /** The finished syncs and renames in order, such as `sync a/b` and `rename to a/c`. */
  readonly steps: string[] = [];
  /** Called after each step. */
  onStep: (step: string) => void = () => {};
  readonly #home = Deno.makeTempDirSync({ prefix: "ovid-disk-" });
  readonly #root = join(this.#home, "disk");
  readonly #synced = new Map<string, Uint8Array | Entry[]>();
  readonly #replaced = new DisposableStack();

  constructor() {
    Deno.mkdirSync(this.#root);
    const begin = (file: Deno.FsFile) => this.#beginSync(file);
    function syncSync(this: Deno.FsFile): void {
      begin(this)();
    }
    async function sync(this: Deno.FsFile): Promise<void> {
      const end = begin(this);
      // A caller that does not wait for the sync goes on before it has ended.
      await new Promise((resolve) => setImmediate(resolve));
      end();
    }
    const { renameSync } = Deno;
    const rename = (from: string, to: string) => {
      renameSync(from, to);
      this.#record("rename to", to);
    };
    this.#replace(Deno.FsFile.prototype, {
      sync,
      syncData: sync,
      syncSync,
      syncDataSync: syncSync,
    });
    this.#replace(Deno, {
      renameSync: rename,
      rename: (from: string, to: string) => Promise.resolve().then(() => rename(from, to)),
    });
  }

  file(...names: string[]): string {
    return join(this.#root, ...names);
  }

  /** Copies what a power cut would leave now, and returns the place of `path` in that copy. */
  afterPowerCut(path: string): string {
    const copy = Deno.makeTempDirSync({ dir: this.#home });
    this.#copySynced(entryAt(this.#root), copy);
    return join(copy, relative(this.#home, path));
  }

  [Symbol.dispose](): void {
    this.#replaced.dispose();
    Deno.removeSync(this.#home, { recursive: true });
  }

  #copySynced(entries: readonly Entry[], folder: string): void {
    for (const { path, id, isDirectory } of entries) {
      const copy = join(folder, basename(path));
      const synced = this.#synced.get(id);
      const store = /\.sqlite(-wal)?$/.test(path) ? find(id, entryAt(this.#root)) : undefined;
      if (isDirectory) {
        Deno.mkdirSync(copy);
        if (Array.isArray(synced)) this.#copySynced(synced, copy);
      } else if (store !== undefined) Deno.copyFileSync(store.path, copy);
      else Deno.writeFileSync(copy, synced instanceof Uint8Array ? synced : new Uint8Array());
    }
  }

  /** A sync covers what was written before it began. Returns the function that ends it. */
  #beginSync(file: Deno.FsFile): () => void {
    const entry = find(idOf(file.statSync()), entryAt(this.#root));
    if (entry === undefined) return () => {};
    const content = entry.isDirectory ? entriesIn(entry.path) : Deno.readFileSync(entry.path);
    return () => {
      this.#synced.set(entry.id, content);
      this.#record("sync", entry.path);
    };
  }

  #record(action: string, path: string): void {
    const step = `${action} ${relative(this.#root, path) || "."}`;
    this.steps.push(step);
    this.onStep(step);
  }

  #replace(target: object, methods: object): void {
    for (const [name, method] of Object.entries(methods)) {
      const original = Reflect.get(target, name);
      this.#replaced.defer(() => void Reflect.set(target, name, original));
      Reflect.set(target, name, method);
    }
  }
}
