// Reads expected output as a person wrote it, and compares it with what servers printed. Editors
// add and remove blanks, so both the literal file and a cleaned-up reading of it are accepted. No
// side effects.

import { quote } from "../core/text/wording.ts";
import { asInCode, type OptionNamer } from "../core/text/option_name.ts";
import { compareOutputs, conditionFlaw, type DiffLine, diffLines } from "./diff.ts";
import type { Lab } from "./labs.ts";
import { isComment, type ScriptFlaw, unknownServer } from "./saved_script.ts";
import { strip, wordsOf } from "./script.ts";

export interface ExpectedOutput {
  /** The file as written, normalized by {@linkcode comparable}. */
  readonly written: string;
  /** The expected output without comments, blank lines and stray blanks. */
  readonly meant: string;
  readonly flaws: readonly ScriptFlaw[];
}

/**
 * Normalizes an output as the original master did: removes surrounding white space, and carriage
 * returns at the ends of lines.
 */
export function comparable(output: string): string {
  return strip(output.replace(/\r*\n|\r/g, "\n"));
}

const masterLine = /^(Invalid (command|pid|port|Response): |Timeout!$)/;

/**
 * @param script The script without comments. In labs its words come back in answers, so an expected
 * line that begins with one is no comment.
 */
export function readExpected(
  text: string,
  lab: Lab | undefined,
  script: string,
  nameOption: OptionNamer = asInCode,
): ExpectedOutput {
  const scriptWords = new Set(lab === undefined ? [] : wordsOf(script));
  const sent = lab === undefined ? messagesOf(script) : undefined;
  const flaws: ScriptFlaw[] = [];
  const meant = text.split("\n").flatMap((written, index) => {
    const line = strip(written);
    const [first = ""] = line.split(/[\s,]/, 1);
    if (line === "" || isComment(line) && !scriptWords.has(first)) return [];
    const answer = lab === undefined ? chatroomAnswer(line) : line.replace(/\s+/g, " ");
    const why = answer === undefined
      ? `No server of the chatroom prints ${quote(line)}, expected alive IDS or messages TEXTS; ` +
        `${nameOption("lab")} names another lab`
      : lab && conditionFlaw(answer);
    if (why !== undefined) flaws.push({ line: index + 1, why, weight: "doubtful" });
    const unsent = sent && unsentFlaw(answer ?? "", sent);
    if (unsent !== undefined) flaws.push({ line: index + 1, ...unsent });
    return [answer ?? line];
  });
  if (lab === undefined && meant.length === 0 && /^\S+ (get|alive)\b/m.test(script)) {
    flaws.push({ line: 1, why: "It is empty, but the script asks a server", weight: "doubtful" });
  }
  return { written: comparable(text), meant: comparable(meant.join("\n")), flaws };
}

/**
 * The texts that a script broadcasts, split at commas as answers are; undefined if the script asks
 * for answers of another form.
 */
function messagesOf(script: string): ReadonlySet<string> | undefined {
  if (/^\S+ get ./m.test(script)) return undefined;
  const texts = Array.from(script.matchAll(/^\S+ broadcast ([^\n]*)/gm), ([, text = ""]) => text);
  return new Set(["", ...texts.flatMap((text) => text.split(",").map(strip))]);
}

// Finds an expected message that the script never broadcasts. Two texts may look the same and still
// differ, in a no-break space or in how an accent is encoded.
function unsentFlaw(
  answer: string,
  sent: ReadonlySet<string>,
): Omit<ScriptFlaw, "line"> | undefined {
  const [, texts = ""] = /^messages (.*)$/s.exec(answer) ?? [];
  const unsent = texts.split(",").map(strip).find((text) => !sent.has(text));
  if (unsent === undefined) return undefined;
  const look = (text: string) => text.normalize("NFKC");
  const why = `The script does not broadcast ${quote(unsent)}`;
  if (!sent.values().some((text) => look(text) === look(unsent))) {
    return { why, weight: "unmeetable" };
  }
  const hint = "only a text that looks the same and has other Unicode characters";
  return { why: `${why}, ${hint}`, weight: "doubtful" };
}

/** A line as a correct server prints it; undefined if no server would print it. */
function chatroomAnswer(line: string): string | undefined {
  if (line === unknownServer || masterLine.test(line)) return line;
  const [, verb, rest = ""] = /^(alive|messages)(?:\s+(.*))?$/is.exec(line) ?? [];
  // Restore the space before an empty list, which many editors remove.
  return verb && `${verb.toLowerCase()} ${rest}`;
}

/**
 * Compares the actual output with the expected one, both as written and as meant, and returns the
 * smaller diff.
 *
 * @throws {Error} if a condition cannot be read.
 */
export function compare(
  { written, meant }: ExpectedOutput,
  actual: string,
  lab: Lab | undefined,
): DiffLine[] {
  const diffTo = (expected: string) =>
    lab === undefined ? diffLines(expected, actual) : compareOutputs(expected, actual);
  const cost = (diff: readonly DiffLine[]) => diff.filter(({ side }) => side !== "both").length;
  const asMeant = diffTo(meant);
  if (written === meant || cost(asMeant) === 0) return asMeant;
  const asWritten = diffTo(written);
  return cost(asWritten) < cost(asMeant) ? asWritten : asMeant;
}
