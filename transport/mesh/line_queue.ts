// A queue of lines to write. The lines are joined into blocks, which take less memory.

/** The length at which a block is closed. Larger blocks delay heartbeats, and are hardly faster. */
export const blockCharacters = 1 << 16;

export class LineQueue {
  #blocks: string[] = [];
  /** The lines after the last block. */
  #lines: string[] = [];
  #lineCharacters = 0;
  #characters = 0;

  /** The length of all lines, with their line feeds. */
  get characters(): number {
    return this.#characters;
  }

  push(line: string): void {
    this.#lines.push(line);
    this.#lineCharacters += line.length + 1;
    this.#characters += line.length + 1;
    if (this.#lineCharacters >= blockCharacters) this.#closeBlock();
  }

  /** Adds a block of another queue. */
  pushBlock(block: string): void {
    this.#closeBlock();
    this.#blocks.push(block);
    this.#characters += block.length;
  }

  /** Takes out the oldest block. */
  shift(): string | undefined {
    if (this.#blocks.length === 0) this.#closeBlock();
    const block = this.#blocks.shift();
    this.#characters -= block?.length ?? 0;
    return block;
  }

  /** Takes out the newest block. */
  pop(): string | undefined {
    this.#closeBlock();
    const block = this.#blocks.pop();
    this.#characters -= block?.length ?? 0;
    return block;
  }

  clear(): void {
    this.#blocks = [];
    this.#lines = [];
    this.#characters = this.#lineCharacters = 0;
  }

  #closeBlock(): void {
    if (this.#lines.length === 0) return;
    // One join makes a flat string. Appending the line feed would make a rope, which is slower to
    // encode.
    this.#lines.push("");
    this.#blocks.push(this.#lines.join("\n"));
    this.#lines = [];
    this.#lineCharacters = 0;
  }
}
