// A model of a disk and its page cache, which replays a recording and says what a power cut would
// leave. As on Linux, a failed sync marks a file's pages as clean: they can still be read, but no
// later sync writes them (Rebello et al., "Can Applications Recover from fsync Failures?", 2020).

import { basename, dirname, join, normalize } from "@std/path";
import type { Random } from "../../core/random.ts";
import { type Call, errorNumbers } from "./recording.ts";

const pageBytes = 4096;

/**
 * What has reached the disk without a sync: `nothing`; the `names` and truncations; those and a
 * random `half` of the dirty pages; or, for a view of the cache, `everything`.
 */
export type Unsynced = "nothing" | "names" | "half" | "everything";

/** The bytes of each file by its path, and null for each folder. A folder precedes its files. */
export type Image = ReadonlyMap<string, Uint8Array | null>;

export function writeImage(image: Image, folder: string): void {
  for (const [path, bytes] of image) {
    if (bytes === null) Deno.mkdirSync(join(folder, path));
    else Deno.writeFileSync(join(folder, path), bytes);
  }
}

/** The files as a process reads them after these calls. */
export function cacheAfter(calls: readonly Call[]): Image {
  const disk = new Disk();
  for (const call of calls) disk.apply(call);
  return disk.image("everything", () => 0);
}

class File {
  readonly #cached = new Map<number, Uint8Array>();
  readonly #stored = new Map<number, Uint8Array>();
  readonly #dirty = new Set<number>();
  #size = 0;
  #syncedSize = 0;
  /** The least size since the last sync. */
  #leastSize = 0;

  write(offset: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const number = Math.floor((offset + done) / pageBytes);
      const start = (offset + done) % pageBytes;
      const part = bytes.subarray(done, done + pageBytes - start);
      const page = this.#cached.get(number)?.slice() ?? new Uint8Array(pageBytes);
      page.set(part, start);
      this.#cached.set(number, page);
      this.#dirty.add(number);
      done += part.length;
    }
    this.#size = Math.max(this.#size, offset + bytes.length);
  }

  truncate(size: number): void {
    const pages = Math.ceil(size / pageBytes);
    if (size < this.#size) this.write(size, new Uint8Array(pages * pageBytes - size));
    for (const number of this.#cached.keys()) {
      if (number < pages) continue;
      this.#cached.delete(number);
      this.#dirty.delete(number);
    }
    this.#size = size;
    this.#leastSize = Math.min(this.#leastSize, size);
  }

  sync(): void {
    for (const number of this.#stored.keys()) {
      if (number * pageBytes >= this.#leastSize) this.#stored.delete(number);
    }
    for (const [number, page] of this.#cached) {
      if (this.#dirty.delete(number)) this.#stored.set(number, page);
    }
    this.#syncedSize = this.#leastSize = this.#size;
  }

  failSync(): void {
    this.#dirty.clear();
  }

  read(unsynced: Unsynced, random: Random): Uint8Array {
    const sizes = { nothing: this.#syncedSize, names: this.#leastSize };
    const bytes = new Uint8Array({ half: this.#size, everything: this.#size, ...sizes }[unsynced]);
    for (let number = 0, at = 0; at < bytes.length; number++, at += pageBytes) {
      const isCached = unsynced === "everything" ||
        (unsynced === "half" && this.#dirty.has(number) && random() < 0.5);
      if (!isCached && unsynced !== "nothing" && at >= this.#leastSize) continue;
      const page = (isCached ? this.#cached : this.#stored).get(number);
      if (page !== undefined) bytes.set(page.subarray(0, bytes.length - at), at);
    }
    return bytes;
  }
}

class Folder {
  readonly entries = new Map<string, File | Folder>();
  syncedEntries: ReadonlyMap<string, File | Folder> = new Map();

  sync(): void {
    this.syncedEntries = new Map(this.entries);
  }
}

export class Disk {
  readonly #root = new Folder();

  /** Ignores a call on a file that has no name any more. */
  apply({ operation, error, path, offset, bytes }: Call): void {
    const found = this.#find(path);
    const file = found instanceof File ? found : undefined;
    if (error !== 0) {
      if (operation === "sync" && error !== errorNumbers.kill) file?.failSync();
      return;
    }
    switch (operation) {
      case "create":
        return this.#name(path, found ?? new File());
      case "makeFolder":
        return this.#name(path, new Folder());
      case "write":
        return file?.write(offset, bytes);
      case "truncate":
        return file?.truncate(offset);
      case "sync":
        return found?.sync();
      case "rename":
        this.#name(path, undefined);
        return this.#name(new TextDecoder().decode(bytes), found);
      case "remove":
        return this.#name(path, undefined);
    }
  }

  image(unsynced: Unsynced, random: Random): Image {
    const image = new Map<string, Uint8Array | null>();
    const add = (folder: Folder, prefix: string): void => {
      for (const [name, entry] of unsynced === "nothing" ? folder.syncedEntries : folder.entries) {
        image.set(prefix + name, entry instanceof File ? entry.read(unsynced, random) : null);
        if (entry instanceof Folder) add(entry, `${prefix}${name}/`);
      }
    };
    add(this.#root, "");
    return image;
  }

  #find(path: string): File | Folder | undefined {
    let found: File | Folder | undefined = this.#root;
    for (const name of normalize(`/${path}`).split("/").filter((name) => name !== "")) {
      found = found instanceof Folder ? found.entries.get(name) : undefined;
    }
    return found;
  }

  #name(path: string, entry: File | Folder | undefined): void {
    const folder = this.#find(dirname(path));
    if (!(folder instanceof Folder)) throw new Error(`The recording lacks the folder of ${path}`);
    if (entry === undefined) folder.entries.delete(basename(path));
    else folder.entries.set(basename(path), entry);
  }
}
