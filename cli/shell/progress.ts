// The progress line of a command that takes a while.

import { printable } from "../../core/text/escape.ts";

/** A line that is overwritten in place on a terminal. */
export class ProgressLine {
  readonly #start = performance.now();
  readonly #shown = Deno.stderr.isTerminal();
  #shownAt = 0;

  show(text: () => string): void {
    const now = performance.now();
    if (!this.#shown || now - this.#shownAt < 200) return;
    this.#shownAt = now;
    Deno.stderr.writeSync(new TextEncoder().encode(`\r\x1b[K${printable(text())}`));
  }

  end(): void {
    if (this.#shownAt > 0) Deno.stderr.writeSync(new TextEncoder().encode("\r\x1b[K"));
  }

  get seconds(): number {
    return (performance.now() - this.#start) / 1000;
  }
}
