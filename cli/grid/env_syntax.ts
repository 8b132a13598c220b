// Parses a `.env` file to the values that the package dotenv gives. That package reports neither
// lines nor mistakes, such as a password that is cut off at `#`, and it loads Node's library: 33 ms,
// a tenth of the start of `ovid box`. The runtime's `parseEnv` takes the next line for the value of
// `NAME= `. Problems quote nothing, since any part of a line may be a secret.

export interface Assignment {
  readonly name: string;
  readonly value: string;
  /** The line's number, counted from 1. */
  readonly line: number;
  /** The text as it was written, without indentation. */
  readonly text: string;
  /** Set if the value is hardly the one that was meant. It says why, and names the line. */
  readonly flaw?: string;
}

export interface ParsedEnv {
  readonly assignments: readonly Assignment[];
  /** The numbers of the lines that are neither an assignment nor a comment. */
  readonly ignored: readonly number[];
  readonly problems: readonly string[];
}

const blank = String.raw`[^\S\n]`;
const quoted = String.raw`(?<quote>["'\x60])(?:\\\k<quote>|(?!\k<quote>)[^])*\k<quote>${blank}*`;
const head = String.raw`${blank}*(?:export${blank}+)?(?<name>[\w.-]+)${blank}*=${blank}*`;
/** An assignment, whose quotes may span lines, or else any one line. */
const statement = String.raw`${head}(?<written>${quoted}|[^#\n]*)(?<comment>#[^\n]*)?\n|[^\n]*\n`;

/** @param source Its lines end in line feeds. */
export function parseEnv(source: string): ParsedEnv {
  const assignments: Assignment[] = [];
  const problems: string[] = [];
  const ignored: number[] = [];
  let next = 1;
  for (const { 0: whole, groups = {} } of `${source}\n`.matchAll(new RegExp(statement, "gy"))) {
    const { name, written = "", comment } = groups;
    const line = next;
    const text = whole.slice(0, -1).trimStart();
    next += whole.split("\n").length - 1;
    if (text === "" || text.startsWith("#")) continue;
    if (name === undefined || written.includes("\0")) {
      problems.push(`line ${line} is ignored, because it is not NAME=value`);
      ignored.push(line);
      continue;
    }
    const [, quote, inner = written.trim()] = /^(["'`])(.*)\1$/s.exec(written.trim()) ?? [];
    const why = quote === undefined ? flawOfUnquoted(inner, text, comment) : undefined;
    const flaw = why && `line ${line} ${why}`;
    if (flaw) problems.push(flaw);
    const value = quote === '"' ? inner.replaceAll("\\n", "\n").replaceAll("\\r", "\r") : inner;
    assignments.push({ name, value, line, text, ...flaw && { flaw } });
  }
  return { assignments, ignored, problems };
}

function flawOfUnquoted(value: string, text: string, comment?: string): string | undefined {
  if (/^["'`]/.test(value)) return "has no closing quote at the end of its value";
  const isCut = comment !== undefined && /^[^#]*[^\s#]#/.test(text);
  return isCut ? "is cut off at #; put quotes around a value with #" : undefined;
}
