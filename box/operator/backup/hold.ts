// Stops the writes of a box's journal while backups take their cuts. They share one hold: if each waited for its own, two
// of them could hold different boxes, and wait for each other.

import { basename, join } from "@std/path";
import { ifThere } from "../../if_there.ts";
import type { OpenedJournal, SyncedFile } from "../../journal/journal.ts";
import { systemHas } from "../../system.ts";

/** The journal's files while it is held, and a value from a moment whose records are all in them. */
export interface FrozenJournal<T> {
  readonly files: readonly SyncedFile[];
  readonly synced: T;
}

export class JournalHold<T> {
  readonly #journal: Pick<Required<OpenedJournal>, "journal" | "freeze">;
  readonly #sample: () => T;
  #current: { held: Promise<FrozenJournal<T>>; holders: Set<object>; end(): void } | undefined;

  constructor(journal: Pick<Required<OpenedJournal>, "journal" | "freeze">, sample: () => T) {
    this.#journal = journal;
    this.#sample = sample;
  }

  /**
   * Resolves once the writes have stopped. They resume when all holders have released the hold, which may be earlier.
   */
  acquire(holder: object): Promise<FrozenJournal<T>> {
    if (this.#current === undefined) {
      const held = Promise.withResolvers<FrozenJournal<T>>();
      const ended = Promise.withResolvers<void>();
      const { journal, freeze } = this.#journal;
      const synced = this.#sample();
      journal.commit().then(() =>
        freeze((files) => {
          held.resolve({ files, synced });
          return ended.promise;
        })
      ).catch(held.reject);
      this.#current = { held: held.promise, holders: new Set(), end: ended.resolve };
    }
    this.#current.holders.add(holder);
    return this.#current.held;
  }

  release(holder: object): void {
    if (!this.#current?.holders.delete(holder) || this.#current.holders.size > 0) return;
    this.#current.end();
    this.#current = undefined;
  }
}

/** A file as it was during a hold. It can be read also after the journal has removed it. */
export interface OpenFile {
  readonly name: string;
  readonly bytes: number;
  readonly file: Deno.FsFile;
}

export function openHeld({ path, bytes }: SyncedFile, open: DisposableStack): OpenFile {
  const file = open.use(Deno.openSync(path));
  // Where locks are advisory, the journal truncates a file that it removes, unless it is locked.
  if (systemHas.advisoryLocks) file.lockSync(false);
  return { name: basename(path), bytes, file };
}

/** A small file beside the journal, if the box has it. */
export function fileIn(folder: string, name: string): SyncedFile[] {
  const path = join(folder, name);
  const found = ifThere(() => Deno.statSync(path));
  return found === undefined ? [] : [{ path, bytes: found.size }];
}
