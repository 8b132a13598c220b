// Copies a store row by row. That checks each row, and leaves the free pages out.

import type { Change } from "../../core/store.ts";
import { FileStore } from "./folder.ts";
import { parseLine } from "./row_lines.ts";

/** How many characters of rows share a transaction of a copy. */
const batchLength = 8_000_000;

/** Writes a new store from the lines of row_lines.ts. */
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
      this.#changes.push(parseLine(line));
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
