// Decodes the text of plain data while it arrives, in pieces that may end anywhere. `decodeData` takes seconds for a
// large state, and its box cannot answer meanwhile. The time for a piece depends only on its length, and on that of
// a string that it continues. A reader is plain data itself, so it can be part of a durable state.

import { copyData, type Data, dataDepthMax, decodePart } from "./data.ts";
import { addItem, itemsIn } from "./copy.ts";
import { type DecodingState, link, linkAtOnce } from "./sharing.ts";
import { messageOf } from "../error.ts";
import { stringEnd } from "./json.ts";

type Collection = Data[] | Map<Data, Data> | Set<Data> | { [key: string]: Data };

/** A collection whose end has not been read yet. It is added to its parent only when it ends. */
interface Open {
  /** The text that opens the collection. */
  readonly start: keyof typeof ends;
  /** The collection's property name, if its parent is an object. */
  readonly key: string;
  /** The items read so far: one collection for each copy that the reader makes. */
  readonly copies: readonly Collection[];
}

/** The progress of reading some data. It can make several copies, which share only their strings. */
export interface DataReader extends DecodingState {
  /**
   * The unfinished collections, from the outermost to the innermost. The first is a list around the
   * data.
   */
  readonly open: Open[];
  /** The text that is not decoded yet: the beginning of the next item. */
  rest: string;
  /** Why the text cannot be read. A replica stores its reader, so this name stays. */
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

const startPattern = /^(?:\[|\{(?:"\$(?:map|set|bytes)":\[|"\$object":\{|(?="[^$])))/;

/**
 * Decodes the pieces of a text. Pauses between them, so that a caller can do other work.
 *
 * @param take After each piece, gets each Map that is not whole yet and lies only within objects, with their keys on the
 * way to it. It may remove the entries so far, unless the text has references.
 * @throws {SyntaxError} if together they are not what `encodeData` writes.
 */
export function* readPieces(
  pieces: Iterable<string>,
  take?: (path: string, entries: Map<Data, Data>) => void,
): Generator<void, Data> {
  const reader = newDataReader(1);
  let last: string | undefined;
  for (const piece of pieces) {
    if (last !== undefined) {
      readPiece(reader, last, false);
      if (take !== undefined) offerEntries(reader, take);
      yield;
    }
    last = piece;
  }
  if (last !== undefined) readPiece(reader, last, true);
  const list = copiesOf(reader);
  if (reader.hasReferences) yield* link(list);
  return list[0];
}

function offerEntries(
  { open }: DataReader,
  take: (path: string, entries: Map<Data, Data>) => void,
): void {
  const depth = open.findIndex(({ start }, index) => index > 0 && start !== "{");
  const [entries] = open[depth]?.copies ?? [];
  if (!(entries instanceof Map)) return;
  take(open.slice(2, depth + 1).map(({ key }) => key).join(" "), entries);
}

/** A reader that makes `copies` copies of the data. */
export function newDataReader(copies: number): DataReader {
  return { open: [opened("[", "", copies)], rest: "" };
}

/** Reads the next piece of the text. If the text is malformed, {@linkcode copiesOf} says so. */
export function readOn(reader: DataReader, piece: string, isLast: boolean): void {
  readPiece(reader, piece, isLast);
  if (!isLast || !reader.hasReferences || reader.fault !== undefined) return;
  delete reader.hasReferences;
  try {
    for (const list of reader.open[0]?.copies ?? []) linkAtOnce(list as Data[]);
  } catch (error) {
    reader.fault = messageOf(error);
  }
}

function readPiece(reader: DataReader, piece: string, isLast: boolean): void {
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
 * The copies of the data, after its last piece.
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
  const outer = open.at(-2);
  const inner = open.at(-1) as Open;
  const text = reader.rest.startsWith(",") ? reader.rest.slice(1) : reader.rest;
  const length = itemsLength(text);
  const whole = text.slice(0, length);
  // The list around the data does not count towards its depth.
  if (length > 0) {
    add(
      inner,
      outer === undefined ? [decodePart(whole, reader)] : decodeItems(inner, whole, reader),
    );
  }
  const rest = reader.rest = text.slice(text[length] === "," ? length + 1 : length);
  const end = ends[inner.start];
  if (outer !== undefined && rest.startsWith(end)) {
    close(inner, outer);
    open.pop();
    reader.rest = rest.slice(end.length);
    return true;
  }
  const name = rest.startsWith('"') ? rest.slice(0, stringEnd(rest, 0) + 2) : "";
  const [start] = startPattern.exec(rest.slice(name.length)) ?? [];
  if (start === undefined || open.length > dataDepthMax) return false;
  const key = name === "" ? "" : name.endsWith(":") ? JSON.parse(name.slice(0, -1)) : undefined;
  if (key === undefined) return false;
  open.push(opened(start as Open["start"], key, inner.copies.length));
  reader.rest = rest.slice(name.length + start.length);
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

function opened(start: Open["start"], key: string, length: number): Open {
  return { start, key, copies: Array.from({ length }, () => decodeItems({ start }, "", {})) };
}

/** Decodes some items of a collection into a collection of the same kind. Bytes become a list. */
function decodeItems(
  { start }: Pick<Open, "start">,
  items: string,
  reading: DecodingState,
): Collection {
  const kind = start === "{" ? '{"$object":{' : start === '{"$bytes":[' ? "[" : start;
  return decodePart(kind + items + ends[kind], reading) as Collection;
}

function add({ copies }: Open, items: Collection): void {
  for (const [index, copy] of copies.entries()) {
    for (const item of itemsIn(items)) addItem(copy, index === 0 ? item : copyData(item));
  }
}

/** Puts a collection that has ended into the one around it. */
function close({ start, key, copies }: Open, outer: Open): void {
  for (const [index, into] of outer.copies.entries()) {
    const items = copies[index] as Data[];
    const value = start === '{"$bytes":[' ? Uint8Array.from(items as number[]) : items;
    addItem(into, Symbol.iterator in into ? value : [key, value]);
  }
}
