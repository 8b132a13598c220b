// Parses chatroom scripts as the masters before Ovid did: the command in each line, and for an
// invalid line, what those masters did about it. It has no side effects.

import { quote } from "../core/text/wording.ts";

/**
 * How a script names its servers: by numbers (`0 start 3 10000`), or by the addresses of boxes
 * (`127.0.0.1:5000 start 10000`, or without the port, which lets the master pick a free one).
 */
export type ScriptDialect = "numeric" | "box";

export type ScriptCommand =
  | { readonly kind: "exit" }
  | { readonly kind: "sleep"; readonly ms: number }
  | StartCommand
  | AskCommand
  /** `text` is sent to the server, including the word `broadcast`; the server does not answer. */
  | { readonly kind: "broadcast"; readonly box: string; readonly text: string }
  | { readonly kind: "crash"; readonly box: string };

/** How a lab starts a server: PROGRAM ARGS... PORT. */
export interface LabLaunch {
  readonly name: string;
  /** A file in the servers' folder. */
  readonly program: string;
  readonly args: readonly string[];
}

export interface StartCommand {
  readonly kind: "start";
  /** The server's name in the script: a number, or the address of a box. */
  readonly box: string;
  /** The maximum number of servers; only in the numeric dialect. */
  readonly count?: number;
  /** The port on which the server takes commands; undefined for any free port. */
  readonly port?: number;
  /** How to launch a lab's server; undefined for the chatroom. */
  readonly lab?: LabLaunch;
}

/** Sends `text` to a server, which answers with one line. */
export interface AskCommand {
  readonly kind: "ask";
  readonly box: string;
  readonly verb: "get" | "alive";
  readonly text: string;
}

export interface Malformed {
  readonly kind: "malformed";
  /** What the original master printed on standard output; undefined if it printed nothing. */
  readonly said?: string;
  /**
   * What the original master did with this line. Where it crashed, at once or later, Ovid continues
   * and records the error.
   */
  readonly original: "went on" | "exited" | "crashed";
  /** The error for standard error. */
  readonly error: string;
}

/** The result of {@linkcode parseLine}; undefined for a blank line. */
export type ParsedLine = ScriptCommand | Malformed | undefined;

// White space as in Python 2's byte strings: a no-break space counts as text.
const blanks = /[ \t\n\v\f\r]+/;
const edges = /^[ \t\n\v\f\r]+|[ \t\n\v\f\r]+$/g;
const integerForm = /^[+-]?\d+$/;
const floatForm = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
export const verbs: readonly string[] = ["start", "get", "alive", "broadcast", "crash"];

/** The longest sleep that a timer can measure, about 24 days. */
export const sleepMsMax: number = 2 ** 31 - 1;

/** `text` without surrounding white space, as the original master defined it. */
export function strip(text: string): string {
  return text.replace(edges, "");
}

export function wordsOf(text: string): string[] {
  return strip(text).split(blanks);
}

/**
 * Parses a line of a script.
 *
 * @example
 * ```ts
 * parseLine("0 start 3 10000", "numeric"); // { kind: "start", box: "0", count: 3, port: 10000 }
 * parseLine("0 broadcast I'm here  now", "numeric"); // { ..., text: "broadcast I'm here  now" }
 * parseLine("hello", "box"); // { kind: "malformed", said: "Invalid command: hello", ... }
 * ```
 */
export function parseLine(text: string, dialect: ScriptDialect): ParsedLine {
  const line = strip(text);
  if (line === "") return undefined;
  if (line === "exit") return { kind: "exit" };
  const words = wordsOf(line);
  const [first = "", verb] = words;
  if (verb === undefined) {
    return invalidCommand(line, dialect, dialect === "numeric" ? "exited" : "went on");
  }
  const rest = strip(line.slice(first.length));
  // The original master looked for `sleep` before it looked for a server's number.
  if (first === "sleep") return parseSleep(rest);
  if (dialect === "numeric" && !integerForm.test(first)) {
    const hint = first.includes(":") ? "; boxes with addresses need the grid that they are in" : "";
    const error = `Cannot use ${quote(first)} as a server, expected a number${hint}`;
    return exited(`Invalid pid: ${first}`, error);
  }
  if (!verbs.includes(verb)) return invalidCommand(line, dialect, "went on");
  // Use BigInt to compare exactly, as the original master did: two different, very large numbers
  // are two servers.
  const box = dialect === "numeric" ? String(BigInt(first.replace("+", ""))) : first;
  if (box.startsWith("-") && dialect === "numeric") {
    return failed(`Cannot use ${quote(first)} as a server, expected 0 or higher`);
  }
  switch (verb) {
    case "start":
      return dialect === "numeric" ? parseNumericStart(box, words) : parseBoxStart(box, words);
    case "get":
    case "alive":
      return { kind: "ask", box, verb, text: rest };
    case "broadcast":
      return { kind: "broadcast", box, text: rest };
    default:
      return { kind: "crash", box };
  }
}

/**
 * The dialect of a whole script; undefined if no line reveals it. Lines that start servers are the
 * best evidence: in a script with a mistake, other lines may name invalid servers.
 */
export function recogniseDialect(text: string): ScriptDialect | undefined {
  const lines = text.split("\n").map(wordsOf).filter(([first = "", verb = ""]) =>
    first !== "sleep" && verbs.includes(verb)
  );
  const starts = lines.filter(([, verb]) => verb === "start");
  for (const [first = ""] of [...starts, ...lines]) {
    if (integerForm.test(first)) return "numeric";
    if (first.includes(":")) return "box";
  }
  return starts.length > 0 ? "box" : undefined;
}

function parseSleep(rest: string): ScriptCommand | Malformed {
  const ms = Number(rest);
  if (!floatForm.test(rest) || !(ms >= 0 && ms <= sleepMsMax)) {
    return failed(`Cannot sleep for ${quote(rest)}, expected milliseconds from 0 to ${sleepMsMax}`);
  }
  return { kind: "sleep", ms };
}

function parseNumericStart(box: string, words: readonly string[]): StartCommand | Malformed {
  const [, , countText, portText] = words;
  if (countText === undefined || portText === undefined) {
    return failed(`Cannot read ${quote(words.join(" "))}, expected ID start N PORT`);
  }
  const port = parsePort(portText);
  if (typeof port !== "number") return port;
  const count = Number(countText);
  if (!/^\+?\d{1,9}$/.test(countText) || count < 1) {
    return failed(
      `Cannot start server ${box} of ${quote(countText)}, expected a number of servers`,
    );
  }
  // Refuse an id beyond the count. The original master started such a server, and its peers
  // crashed.
  if (Number(box) >= count) {
    return failed(
      `Cannot start server ${box} of ${count}, expected a server from 0 to ${count - 1}`,
    );
  }
  return { kind: "start", box, count, port };
}

function parseBoxStart(box: string, [, , portText]: readonly string[]): StartCommand | Malformed {
  if (portText === undefined) return { kind: "start", box };
  const port = parsePort(portText);
  return typeof port === "number" ? { kind: "start", box, port } : port;
}

// Any valid port is accepted here; the server decides whether it can use it.
function parsePort(text: string): number | Malformed {
  if (!integerForm.test(text)) {
    const error = `Cannot use ${quote(text)} as a port, expected a number`;
    return exited(`Invalid port: ${text}`, error);
  }
  const port = Number(text);
  return port >= 1 && port <= 65535
    ? port
    : failed(`Cannot use ${quote(text)} as a port, expected 1 to 65535`);
}

function invalidCommand(
  line: string,
  dialect: ScriptDialect,
  original: Malformed["original"],
): Malformed {
  const [name, start] = dialect === "numeric"
    ? ["ID", "ID start N PORT"]
    : ["BOX", "BOX start [PORT]"];
  return {
    kind: "malformed",
    said: `Invalid command: ${line}`,
    original,
    error: `Cannot read ${quote(line)}, expected ${start}, ${name} get, ${name} alive, ` +
      `${name} broadcast TEXT, ${name} crash, sleep MS or exit`,
  };
}

function failed(error: string): Malformed {
  return { kind: "malformed", original: "crashed", error };
}

function exited(said: string, error: string): Malformed {
  return { kind: "malformed", said, original: "exited", error };
}
