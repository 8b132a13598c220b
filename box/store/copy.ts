// Copies a store row by row. That checks each row, and leaves the free pages out.

import { type Change, rowsIn, type StoreReader, type Table, tables } from "../../core/store.ts";
import { FileStore } from "./folder.ts";

/** How many characters of rows share a transaction of a copy. */
const batchLength = 8_000_000;

/** The rows of a store as lines of text. Neither a key nor a value has a tab or a line feed. */
export function* linesOf(view: StoreReader): Generator<string, void> {
  for (const [table, key, value] of rowsIn(view)) yield `${table}\t${key}\t${value}\n`;
}

/** Writes a new store of such lines. */
export class StoreCopy {
  readonly #store: FileStore;
  #changes: Change[] = [];
  #length = 0;
  /** The beginning of the next line. */
  #rest = "";

  constructor(folder: string, name: string) {
    this.#store = new FileStore(folder, name, true);
  }

  /** Takes more of the text, which may end anywhere. */
  write(text: string): void {
    const lines = text.split("\n");
    lines[0] = this.#rest + lines[0];
    this.#rest = lines.pop() ?? "";
    for (const line of lines) {
      const [table, key, value] = line.split("\t") as [Table, string?, string?];
      if (!tables.includes(table) || key === undefined || value === undefined) {
        throw new Error(`Cannot copy a store: ${JSON.stringify(line.slice(0, 80))} is not a row`);
      }
      this.#changes.push([table, key, value]);
      this.#length += line.length + 100;
    }
    if (this.#length >= batchLength) this.#commit();
  }

  /** Makes all of it durable, in one file. */
  finish(): void {
    if (this.#rest !== "") throw new Error("Cannot copy a store: its last row is not whole");
    this.#commit();
    this.close();
  }

  close(): void {
    this.#store.close();
  }

  #commit(): void {
    this.#store.commit(this.#changes);
    [this.#changes, this.#length] = [[], 0];
  }
}
