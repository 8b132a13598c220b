// All that commands print goes through here, so that no text of a message, a file or a name reaches a terminal as an
// escape. A text that must also stay on its line is the caller's job: see `printable`.

import { printableLines } from "../../core/text/escape.ts";

/** What `console.log` is while agents are not muted. */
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

/** Prints a text as it is: a document, or one that has colours and was escaped before it got them. */
export function printRaw(text: string, stream: "output" | "error" = "output"): void {
  if (stream === "output") (unmuted ?? console.log)(text);
  else console.error(text);
}
