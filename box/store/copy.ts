// Copies a store row by row. That checks each row, and leaves the free pages out.

import { isLostEntity } from "../../core/host/records/entity_row.ts";
import { type LostRow, noteOf } from "../../core/host/store/lost_rows.ts";
import { metaKey } from "../../core/host/store/meta.ts";
import type { Change } from "../../core/store.ts";
import { settleLosses } from "./copy_losses.ts";
import { FileStore } from "./folder.ts";
import { isMarkedLost, parseLine } from "./row_lines.ts";

/** How many characters of rows share a transaction of a copy. */
const batchLength = 8_000_000;

/** Writes a new store from the lines of row_lines.ts. */
export class StoreCopy {
  readonly #store: FileStore;
  #changes: Change[] = [];
  #length = 0;
  /** The beginning of the next line. */
  #rest = "";
  /** The rows whose latest lines say that they are lost. */
  readonly #lost = new Map<string, LostRow>();

  constructor(folder: string, name: string) {
    this.#store = new FileStore(folder, name, true);
  }

  /** Takes more of the text, which may end anywhere. */
  write(text: string): void {
    const lines = text.split("\n");
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop() ?? "";
    for (const line of lines) {
      this.#add(parseLine(line));
      this.#length += line.length + 100;
    }
    if (this.#length >= batchLength) this.#commit();
  }

  /** Makes all of it durable, in one file. */
  finish(): void {
    if (this.#rest !== "") throw new Error("Cannot copy a store: its last row is not whole");
    this.#commit();
    // The metadata of a replica also tell of entities that the copy has taken from another one.
    if (this.#lost.size > 0 || this.#store.get("meta", metaKey)?.includes('"damage":"')) {
      settleLosses(this.#store, [...this.#lost.values()]);
    }
    this.close();
  }

  close(): void {
    this.#store.close();
  }

  #add(change: Change): void {
    const [table, key, value] = change;
    this.#changes.push(change);
    if (isMarkedLost(change) || (table === "entity" && isLostEntity(value))) {
      this.#lost.set(noteOf([table, key]), [table, key]);
    } else if (this.#lost.size > 0) this.#lost.delete(noteOf([table, key]));
  }

  #commit(): void {
    this.#store.commit(this.#changes);
    [this.#changes, this.#length] = [[], 0];
  }
}
