// Reads a script as a person wrote it, before it runs: removes comments, restores the spelling of
// commands, and finds the lines that no server could get right. Lines keep their numbers. It has no
// side effects.

import { oneOf, quote } from "../core/text/wording.ts";
import type { Lab } from "./labs.ts";
import { parseLine, type ScriptDialect, strip, wordsOf } from "./script.ts";

/** Something that is wrong with a line of a test's file. */
export interface ScriptFlaw {
  /** The line's number, from 1. */
  readonly line: number;
  readonly why: string;
  /**
   * `fatal`: the test cannot run. `doubtful`: it runs, but a failure may be the fault of this line,
   * and does not count. `unmeetable`: a clear expectation that no server can meet. That counts as
   * doubtful for a submission, but fails Ovid's own servers, which are run to find such lines.
   * `harmless`: the verdict counts.
   */
  readonly weight: "fatal" | "doubtful" | "unmeetable" | "harmless";
}

export interface SavedScript {
  /** The cleaned script that a master runs. */
  readonly text: string;
  readonly flaws: readonly ScriptFlaw[];
}

/** What the masters print for a command to a server that was never started. */
export const unknownServer = "Master or testcase error!";

export function isComment(line: string): boolean {
  return /^\s*(#|\/\/)/.test(line);
}

/**
 * A line of a chatroom script without its comment, and with its command in lower case. A message
 * stays as it is.
 */
export function cleanLine(written: string): string {
  if (isComment(written)) return "";
  const line = strip(written).trimStart();
  const [, server, gap, message] = /^(\S+)\s+broadcast(\s|$)(.*)$/is.exec(line) ?? [];
  if (server !== undefined) return `${server} broadcast${gap && " "}${message}`;
  const words = line.replace(/\s(#|\/\/).*/s, "").trim().split(/\s+/);
  const at = /^(sleep|exit)$/i.test(words[0] ?? "") ? 0 : 1;
  if (words[at] === undefined) return line;
  const verb = words[at].toLowerCase();
  const isKnown = /^(sleep|exit|start|get|alive|crash)$/.test(verb);
  return isKnown ? words.with(at, verb).join(" ") : line;
}

/**
 * A line of a lab's script without its comment, with single blanks, and with its command spelled as
 * the lab does.
 */
export function cleanLabLine(written: string, lab: Lab): string {
  if (isComment(written)) return "";
  const all = written.trim().split(/\s+/);
  if (/^exit$/i.test(all[0] ?? "") && (all.length === 1 || isComment(all[1] ?? ""))) return "exit";
  const at = lab.isAddressed ? 1 : 0;
  const verbs = Object.keys(lab.commands);
  const verb = verbs.find((each) => each === all[at]) ??
    verbs.find((each) => each.toLowerCase() === all[at]?.toLowerCase());
  if (verb === undefined) return all.join(" ");
  const form = formOf(lab, verb);
  const words = all.slice(at + 1);
  // A required argument is never a comment, even if it begins like one, as the URL #1 does.
  const needed = form.filter((name) => name !== "IDS").length;
  const end = words.findIndex((word, index) => index >= needed && isComment(word));
  const spelled = words.slice(0, end < 0 ? undefined : end).map((word, index) => {
    const [, literal] = /^'(.*)'$/.exec(form[index] ?? "") ?? [];
    return literal?.toLowerCase() === word.toLowerCase() ? literal : word;
  });
  return [...all.slice(0, at), verb, ...spelled].join(" ");
}

function formOf(lab: Lab, verb: string): string[] {
  return lab.commands[verb]?.form.split(" ").filter((name) => name !== "") ?? [];
}

/**
 * Reads a script of the chatroom.
 *
 * @param expected The script's expected output. A test may expect what the master prints for an
 * invalid line.
 */
export function readScript(text: string, dialect: ScriptDialect, expected: string): SavedScript {
  const awaited = new Set(expected.split("\n").map(strip));
  const isRunning = new Map<string, boolean>();
  const flaws: ScriptFlaw[] = [];
  const lines = text.split("\n");
  for (const [index, written] of lines.entries()) {
    const flaw = (weight: ScriptFlaw["weight"], why: string) =>
      flaws.push({ line: index + 1, why, weight });
    const original = parseLine(written, dialect);
    if (original?.kind === "malformed" && original.said && awaited.has(original.said)) {
      if (original.original === "exited") break;
      continue;
    }
    const line = lines[index] = cleanLine(written);
    const command = parseLine(line, dialect);
    if (command === undefined || command.kind === "sleep") continue;
    if (command.kind === "exit") {
      flaws.push(...afterExit(lines, index));
      break;
    }
    if (command.kind === "malformed") {
      flaw("fatal", command.error);
      continue;
    }
    const { kind, box } = command;
    const state = isRunning.get(box);
    const wordsMax = kind === "crash" ? 2 : kind !== "start" ? Infinity : dialect === "box" ? 3 : 4;
    const extra = wordsOf(line).slice(wordsMax).join(" ");
    if (extra !== "") flaw("doubtful", `${quote(extra)} after the command is ignored`);
    if (kind === "start") {
      if (state === true) flaw("doubtful", `Server ${box} is already running`);
      isRunning.set(box, true);
    } else if (state === undefined) {
      if (!awaited.has(unknownServer)) flaw("doubtful", `Server ${box} was never started`);
    } else if (kind === "crash") isRunning.set(box, false);
    else if (kind === "ask" && !state) flaw("doubtful", `Server ${box} has crashed by then`);
    else if (command.text === "broadcast") flaw("fatal", "There is no text to broadcast");
  }
  return { text: lines.join("\n"), flaws };
}

/**
 * Reads a script of a later lab. The original masters skipped unknown commands, so no flaw is
 * fatal.
 */
export function readLabScript(text: string, lab: Lab, expected: string): SavedScript {
  const lines = text.split("\n").map((line) => cleanLabLine(line, lab));
  const started = new Set<string>();
  const flaws: ScriptFlaw[] = [];
  for (const [index, line] of lines.entries()) {
    if (line === "") continue;
    if (line === "exit") {
      flaws.push(...afterExit(lines, index));
      break;
    }
    const [id = "", verb = "", ...words] = [...lab.isAddressed ? [] : ["0"], ...line.split(" ")];
    const does = lab.commands[verb]?.does ?? "crash";
    if (does === "start") started.add(id);
    const isLost = ["tell", "ask", "crash"].includes(does) && !id.startsWith("-") &&
      !started.has(id) && !expected.includes(unknownServer);
    const form = expectedForm(lab, id, verb, words);
    const why = form !== undefined
      ? `Cannot read ${quote(line)} in the lab "${lab.title}", expected ${form}`
      : isLost
      ? `Server ${id} was never started`
      : undefined;
    if (why !== undefined) flaws.push({ line: index + 1, why, weight: "doubtful" });
  }
  return { text: lines.join("\n"), flaws };
}

const numbers = /^(N|PORT|K|IDS|SERVER|CLUSTERS?|PARTITIONS|SECONDS)$/;

/** The form that a line should have; undefined if it has that form. */
function expectedForm(
  lab: Lab,
  id: string,
  verb: string,
  words: readonly string[],
): string | undefined {
  const before = lab.isAddressed ? ["ID"] : [];
  if (!Object.hasOwn(lab.commands, verb)) {
    return [...before.map(() => "ID and"), oneOf(Object.keys(lab.commands))].join(" ");
  }
  const form = formOf(lab, verb);
  const isList = form.at(-1) === "IDS";
  const fits = /^-?\d+$/.test(id) && (isList || words.length === form.length) &&
    words.every((word, index) => !numbers.test(form[index] ?? "IDS") || Number(word) >= 0);
  return fits ? undefined : [...before, verb, ...form].join(" ").replaceAll("'", "");
}

function afterExit(lines: readonly string[], exit: number): ScriptFlaw[] {
  const index = lines.findIndex((line, at) => at > exit && !/^(exit)?$/.test(cleanLine(line)));
  const why = `The script ends with exit in line ${exit + 1}, so the rest is not run`;
  return index < 0 ? [] : [{ line: index + 1, why, weight: "harmless" }];
}
