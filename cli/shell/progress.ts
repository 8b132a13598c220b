// The progress line of a command that takes a while.

import { printable } from "../../core/text/escape.ts";

/** How often {@linkcode ProgressLine.showOrLog} adds a line to a log. */
const logMs = 5000;

/** A line that is overwritten in place on a terminal. */
export class ProgressLine {
  readonly #start = performance.now();
  readonly #shown = Deno.stderr.isTerminal();
  #shownAt = 0;
  #loggedAt = this.#start;
  #news: string | undefined;

  show(text: () => string): void {
    this.#writeNews();
    const now = performance.now();
    if (!this.#shown || now - this.#shownAt < 200) return;
    this.#shownAt = now;
    Deno.stderr.writeSync(new TextEncoder().encode(`\r\x1b[K${printable(text())}`));
  }

  /** Like `show`, but a log gets a line too, every few seconds. */
  showOrLog(text: () => string): void {
    this.#writeNews();
    const now = performance.now();
    if (this.#shown) return this.show(text);
    if (now - this.#loggedAt < logMs) return;
    this.#loggedAt = now;
    Deno.stderr.writeSync(new TextEncoder().encode(`${printable(text())}\n`));
  }

  /**
   * Adds a line that stays, for news that the command's result will repeat. A terminal gets it at
   * once. A log gets it once the command has run for a few seconds, so a quick command logs nothing.
   */
  announce(news: string): void {
    this.#news = news;
    this.#writeNews();
  }

  #writeNews(): void {
    if (this.#news === undefined) return;
    if (!this.#shown && performance.now() - this.#start < logMs) return;
    this.end();
    Deno.stderr.writeSync(new TextEncoder().encode(`${printable(this.#news)}\n`));
    this.#news = undefined;
  }

  end(): void {
    if (this.#shownAt > 0) Deno.stderr.writeSync(new TextEncoder().encode("\r\x1b[K"));
  }

  get seconds(): number {
    return (performance.now() - this.#start) / 1000;
  }
}
