// Decodes the text of plain data while it arrives, in pieces that may end anywhere. `decodeData` takes seconds for a
// large state, and its box cannot answer meanwhile. The time for a piece depends only on its length, and on that of
// a string that it continues. A reader is plain data itself, so it can be part of a durable state.

import { copyData, type Data, dataDepthMax, decodeData } from "./data.ts";
import { messageOf } from "./error.ts";
import { stringEnd } from "./json.ts";

type Collection = Data[] | Map<Data, Data> | Set<Data> | { [key: string]: Data };

/** A collection whose end has not arrived. It is put into the one around it only then. */
interface Open {
  /** The text with which it begins. */
  readonly start: keyof typeof ends;
  /** Its name, if it is a property. */
  readonly key: string;
  /** Its items so far, twice. */
  readonly copies: readonly Collection[];
}

/** The progress of reading some data. It makes two copies, which share only their strings. */
export interface DataReader {
  /** From the outermost to the innermost. The first is a list around the data. */
  readonly open: Open[];
  /** The beginning of the next item. */
  rest: string;
  /** Why the text cannot be read. */
  fault?: string;
}

/** How each kind of collection begins and ends in the text of `encodeData`. */
const ends = {
  "[": "]",
  "{": "}",
  '{"$object":{': "}}",
  '{"$map":[': "]}",
  '{"$set":[': "]}",
  '{"$bytes":[': "]}",
} as const;

const startPattern =
  /^("(?:[^"\\]|\\.){0,1024}":)?(\[|\{(?:"\$(?:map|set|bytes)":\[|"\$object":\{|(?="[^$])))/;

/** Begins to read. */
export function newDataReader(): DataReader {
  return { open: [opened("[", "")], rest: "" };
}

/** Reads the next piece of the text. If the text is malformed, {@linkcode copiesOf} says so. */
export function readOn(reader: DataReader, piece: string, isLast: boolean): void {
  if (reader.fault !== undefined) return;
  // The comma completes data that is a single item.
  reader.rest += isLast ? `${piece},` : piece;
  try {
    while (readItems(reader));
  } catch (error) {
    reader.fault = messageOf(error);
  }
}

/**
 * Both copies of the data, after its last piece.
 *
 * @throws {SyntaxError} if the pieces are not what `encodeData` writes.
 */
export function copiesOf({ open, rest, fault }: DataReader): Data[] {
  const lists = open[0]?.copies as Data[][];
  const isWhole = open.length === 1 && rest === "" && lists[0]?.length === 1;
  if (fault === undefined && isWhole) return lists.map(([data]) => data);
  throw new SyntaxError(fault ?? "Cannot decode data: the text is not one whole value");
}

/** Reads the whole items of the innermost collection. Returns whether it then ends, or another one begins. */
function readItems(reader: DataReader): boolean {
  const { open } = reader;
  const [outer, inner] = [open.at(-2), open.at(-1) as Open];
  const text = reader.rest.startsWith(",") ? reader.rest.slice(1) : reader.rest;
  const length = itemsLength(text);
  if (length > 0) add(inner, decodeItems(inner, text.slice(0, length)));
  const rest = reader.rest = text.slice(text[length] === "," ? length + 1 : length);
  const end = ends[inner.start];
  if (outer !== undefined && rest.startsWith(end)) {
    close(inner, outer);
    open.pop();
    reader.rest = rest.slice(end.length);
    return true;
  }
  const [found, name = '"":', start] = startPattern.exec(rest) ?? [];
  const key = JSON.parse(name.slice(0, -1));
  if (found === undefined || key === "__proto__" || open.length > dataDepthMax) return false;
  open.push(opened(start as Open["start"], key));
  reader.rest = rest.slice(found.length);
  return true;
}

/** Where the last whole item ends: at a comma, or at the end of their collection. 0 if no item is whole. */
function itemsLength(text: string): number {
  let length = 0;
  for (let at = 0, depth = 0; at < text.length; at++) {
    const character = text[at];
    if (character === '"') at = stringEnd(text, at);
    else if (character === "[" || character === "{") depth++;
    else if ((character === "]" || character === "}") && --depth < 0) return at;
    else if (character === "," && depth === 0) length = at;
  }
  return length;
}

function opened(start: Open["start"], key: string): Open {
  const empty = () => decodeItems({ start }, "");
  return { start, key, copies: [empty(), empty()] };
}

/** Some items of a collection, as one of the same kind; bytes as a list. */
function decodeItems({ start }: Pick<Open, "start">, items: string): Collection {
  const kind = start === "{" ? '{"$object":{' : start === '{"$bytes":[' ? "[" : start;
  return decodeData(kind + items + ends[kind]) as Collection;
}

function add({ copies }: Open, items: Collection): void {
  for (const [index, copy] of copies.entries()) {
    const own = index === 0 ? items : copyData(items);
    if (copy instanceof Map) {
      for (const [key, value] of own as typeof copy) copy.set(key, value);
    } else if (copy instanceof Set) { for (const item of own as typeof copy) copy.add(item); }
    else if (Array.isArray(copy)) { for (const item of own as typeof copy) copy.push(item); }
    else Object.assign(copy, own);
  }
}

/** Puts a collection that has ended into the one around it. That of a Map is a pair of key and value. */
function close({ start, key, copies }: Open, outer: Open): void {
  for (const [index, into] of outer.copies.entries()) {
    const items = copies[index] as Data[];
    const value = start === '{"$bytes":[' ? Uint8Array.from(items as number[]) : items;
    if (into instanceof Map) into.set(items[0], items[1]);
    else if (into instanceof Set) into.add(value);
    else if (Array.isArray(into)) into.push(value);
    else into[key] = value;
  }
}
