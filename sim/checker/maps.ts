// Splits a text of EDN or JSON into its maps, whether they are on a line each, spread over lines,
// or in one list. The EDN library ignores mistakes such as a key without a value, so the structure
// is checked here first.

import { parseEDNString } from "edn-data";
import { copyJson, type Json } from "../../core/data/data.ts";
import { messageOf } from "../../core/error.ts";
import { readJson } from "../../core/data/json.ts";
import { isObject, type JsonObject } from "./history.ts";

/** Throws an error for a problem in this line of a history. */
export type Refuse = (line: number, problem: string) => never;

/** A map, and the line in which it begins. */
export interface HistoryMap {
  readonly line: number;
  readonly map: JsonObject;
  /** The map's source text; undefined unless it was JSON. */
  readonly json?: string;
}

/**
 * Strings, comments, characters, brackets, and words. A quote that is not closed is a token of its
 * own.
 */
const tokens =
  /"[^"\\]*(?:\\.[^"\\]*)*"|"|(?:;|\/\/|#+(?=\s|$))[^\n]*|\\.\w*|#_|#?\{|[[(\])}]|[^\s,";[\](){}]+/gs;
const comment = /^(?:;|\/\/|#+(?:\s|$))/;
const closers: ReadonlyMap<string, string> = new Map([["{", "}"], ["#{", "}"], ["[", "]"], [
  "(",
  ")",
]]);

/** The start of a text, for an error. */
export function excerpt(text: string): string {
  const [first = ""] = text.slice(0, 61).split("\n");
  return JSON.stringify(first.length > 60 ? `${first.slice(0, 60)}...` : first);
}

export function* readMaps(text: string, refuse: Refuse): Generator<HistoryMap> {
  let line = 1;
  let counted = 0;
  const lineAt = (index: number) => {
    for (; counted < index; counted++) if (text[counted] === "\n") line++;
    return line;
  };
  const scanner = new Scanner(text, (index, problem) => refuse(lineAt(index), problem));
  let list: { readonly closer: string; readonly line: number } | undefined;
  for (let token = scanner.next(); token !== undefined; token = scanner.next()) {
    const start = scanner.start;
    const here = lineAt(start);
    if (token === "{") {
      yield { line: here, ...readMap(scanner, (problem) => refuse(here, problem)) };
    } else if (token === "#_") scanner.form(scanner.next());
    else if (list === undefined && (token === "[" || token === "(")) {
      list = { closer: closers.get(token) ?? "", line: here };
    } else if (token === list?.closer) list = undefined;
    else if ("])}".includes(token)) refuse(here, `has a ${token} too many; remove it`);
    // Newer versions of Jepsen write a record, which has a tag before its map.
    else if (!/^#[a-z]/i.test(token)) {
      const found = excerpt(text.slice(start));
      refuse(
        here,
        `has ${found} where a call or an event in braces must be; begin a comment with ;`,
      );
    }
  }
  if (list !== undefined) refuse(list.line, `begins a list that has no ${list.closer}; ${cutOff}`);
}

const cutOff = "add what is missing, or check whether the file was cut off";

/** Parses the EDN value in the first column of a text. A tab begins the next column. */
export function readValue(text: string, refuse: (problem: string) => never): Json {
  const scanner = new Scanner(text, (_index, problem) => refuse(problem));
  const value = readEdn(scanner.form(scanner.next()), refuse);
  if (/^ *(?:\t|\s*$)/.test(text.slice(scanner.end))) return value;
  return refuse(`has several values in ${excerpt(text)}; put text in double quotes`);
}

function readMap(scanner: Scanner, refuse: (problem: string) => never): Omit<HistoryMap, "line"> {
  const isJson = scanner.isJson();
  const text = scanner.form("{", isJson);
  const map = isJson ? parse("JSON", () => readJson(text), refuse) : readEdn(text, refuse);
  if (!isObject(map)) return refuse("is not a map");
  return isJson ? { map, json: text } : { map };
}

class Scanner {
  /** Where the last token begins. */
  start = 0;
  readonly #text: string;
  readonly #tokens = new RegExp(tokens);
  readonly #refuse: (index: number, problem: string) => never;

  constructor(text: string, refuse: (index: number, problem: string) => never) {
    this.#text = text;
    this.#refuse = refuse;
  }

  get end(): number {
    return this.#tokens.lastIndex;
  }

  next(): string | undefined {
    for (let found; (found = this.#tokens.exec(this.#text)) !== null;) {
      this.start = found.index;
      if (!comment.test(found[0])) return found[0];
    }
    this.#tokens.lastIndex = this.#text.length;
    return undefined;
  }

  /** Whether the map that was just opened is JSON: only there does a colon follow a key at once. */
  isJson(): boolean {
    const key = /(?:\s|\/\/.*\n)*"[^"]*"\s*:/y;
    key.lastIndex = this.start + 1;
    return key.test(this.#text);
  }

  /** The text of the value that begins with this token, without comments. */
  form(first: string | undefined, isJson = false): string {
    const begin = this.start;
    const open: { readonly opener: string; values: number }[] = [];
    let text = "";
    for (let token = first, end = begin;; token = this.next()) {
      if (token === undefined || token === '"') this.#refuse(begin, `is not complete; ${cutOff}`);
      // Keep the separators only for JSON, where commas matter.
      if (isJson) text += this.#text.slice(end, this.start).replace(/(?:;|\/\/|#).*/g, "") + token;
      else text += ` ${quoteIfMisread(token)}`;
      end = this.start + token.length;
      if (closers.has(token)) {
        open.push({ opener: token, values: 0 });
        continue;
      }
      if ("])}".includes(token)) {
        const { opener = "", values = 0 } = open.pop() ?? {};
        const closer = closers.get(opener);
        if (closer !== token) {
          this.#refuse(begin, `has a ${token}, expected ${closer ?? "a value"}`);
        }
        if (!isJson && opener === "{" && values % 2 !== 0) {
          this.#refuse(
            begin,
            "has a key without a value; write nil for none, and text in double quotes",
          );
        }
      }
      // A tag is part of the next value, and `#_` discards the next value.
      const count = token === "#_" ? -1 : /^#[^#]/.test(token) ? 0 : 1;
      const inner = open.at(-1);
      if (inner !== undefined) inner.values += count;
      else if (count > 0) return text;
    }
  }
}

/**
 * Quotes the tokens that the EDN library misreads: it takes the character `\(` for a bracket, and
 * `##Inf` for a tag.
 */
function quoteIfMisread(token: string): string {
  if (token.startsWith("##")) return JSON.stringify(token);
  return token.length === 2 && token.startsWith("\\") ? JSON.stringify(token[1]) : token;
}

function readEdn(text: string, refuse: (problem: string) => never): Json {
  const options = { keywordAs: "string", listAs: "array", charAs: "string" } as const;
  return parse("EDN", () => asJson(parseEDNString(text, options)), refuse);
}

function parse(format: string, read: () => unknown, refuse: (problem: string) => never): Json {
  try {
    // The copy rejects values that are nested too deep for later readers.
    return copyJson(read() as Json);
  } catch (error) {
    return refuse(`is not ${format}: ${messageOf(error)}`);
  }
}

/** Converts parsed EDN to JSON, so that equal values give equal JSON. */
function asJson(value: unknown): unknown {
  // Databases often return big integers. Clojure writes those as 5N, and treats 5N and 5 as equal.
  if (typeof value === "bigint") return Number(value);
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(asJson);
  if (value instanceof Date) return value.toISOString();
  if ("val" in value) return { ...value, val: asJson(value.val) };
  if ("set" in value && Array.isArray(value.set)) {
    return value.set.map(asJson).sort((a, b) => JSON.stringify(a) < JSON.stringify(b) ? -1 : 1);
  }
  if (!("map" in value) || !Array.isArray(value.map)) return value;
  const entries = new Map<string, unknown>();
  for (const [key, part] of value.map) {
    const name = typeof key === "string" ? key : JSON.stringify(asJson(key));
    if (entries.has(name)) {
      throw new SyntaxError(`duplicate key ${JSON.stringify(name)}; remove one`);
    }
    entries.set(name, asJson(part));
  }
  return Object.fromEntries(entries);
}
