// All output of commands goes through this module, so that no message, file or name can send escape
// sequences to a terminal. Keeping a text on one line is the caller's job: see `printable`.

import { printableLines } from "../../core/text/escape.ts";

/** The real `console.log`, saved while agents are muted. */
let unmuted: typeof console.log | undefined;

/** Until the result is disposed, agents print nothing by `console.log`. */
export function muteAgents(): Disposable {
  const before = unmuted;
  const { log } = console;
  unmuted ??= log;
  console.log = () => {};
  return { [Symbol.dispose]: () => void ([unmuted, console.log] = [before, log]) };
}

/** Prints lines on standard output. */
export function print(text: string): void {
  printRaw(printableLines(text));
}

/** Prints lines on standard error. */
export function printError(text: string): void {
  printRaw(printableLines(text), "error");
}

/**
 * Prints a text without escaping it: a document, or text that was escaped before it was coloured.
 */
export function printRaw(text: string, stream: "output" | "error" = "output"): void {
  if (stream === "output") (unmuted ?? console.log)(text);
  else console.error(text);
}
