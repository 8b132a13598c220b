// Writes plain data as it was at one moment, piece by piece, while its owner goes on changing it. So a box can write a
// snapshot of any size and answer its peers meanwhile.
//
// Small values are written at once. A large Map is written in slices. Before an entry changes, or is handed to code
// that could change it, the capture writes that entry first. That is enough for a tree, where an entry is
// reached only through its Map. A state that may share objects is written from its `PastState`, in the order of the text.
// The elements of a large array, Set or object are copied at once, since nothing can guard them, and written in slices.
// Strings are never copied.

import { isObject } from "./record.ts";
import { guardMap, isFreeMap, releaseMap } from "./capture_guard.ts";
import { PastState } from "./capture_past.ts";
import { dataDepthMax, encodeData, encodePart, isPlainObject } from "./data.ts";
import { isKeptShared } from "./sharing.ts";
import { countDown } from "./slices.ts";

/**
 * How data is cut into pieces.
 *
 * @internal
 */
export interface Slicing {
  /** Data with fewer parts than this, at any depth, is written at once. */
  readonly entriesMin: number;
  /** How many characters a piece has, unless a single entry is longer. */
  readonly length: number;
}

/** Pieces that take a fraction of a millisecond each. */
export const slicingDefault: Slicing = { entriesMin: 256, length: 64 * 1024 };

/**
 * Separates pieces in a file. JSON treats it as white space and never has it inside a string. The text of all pieces is
 * what `encodeData` would have written.
 */
export const pieceEnd = "\t";

/**
 * Plain data as it was when the capture was made. Its pieces can be read once.
 *
 * @internal
 */
export class Capture {
  readonly #parts: (string | Sliced | SharingState)[] = [];
  /** The error that encoding the data has thrown. It is rethrown when the pieces are read. */
  readonly #failure: { readonly error: unknown } | undefined;
  #isReleased = false;

  constructor(data: unknown, slicing = slicingDefault, depth = 0) {
    try {
      this.#add(data, depth, slicing);
    } catch (error) {
      this.release();
      this.#failure = { error };
    }
  }

  /**
   * The text, piece by piece. Take them all, or call {@linkcode release}.
   *
   * @throws {TypeError} if a value is not plain data.
   */
  *[Symbol.iterator](): Generator<string, void> {
    if (this.#failure !== undefined) throw this.#failure.error;
    let text = "";
    for (const whole of this.#parts) {
      for (const part of whole instanceof SharingState ? whole.parts() : [whole]) {
        if (typeof part === "string") text += part;
        else {
          yield text;
          yield* part.pieces();
          text = "";
        }
      }
    }
    // The snapshot may take much longer, and the owner may drop its data meanwhile.
    if (this.holdsData) this.#parts.length = 0;
    yield text;
  }

  /** Whether the capture still refers to large parts of the data, and so keeps them in memory. */
  get holdsData(): boolean {
    return !this.#isReleased && this.#parts.some((part) => typeof part !== "string");
  }

  /** Drops what has not been written yet, so that changes cost nothing again. */
  release(): void {
    this.#isReleased = true;
    for (const part of this.#parts) if (typeof part !== "string") part.release();
  }

  #add(value: unknown, depth: number, slicing: Slicing): void {
    const { entriesMin, length } = slicing;
    if (isObject(value) && isKeptShared(value)) {
      this.#parts.push(new SharingState(value, depth, slicing));
      return;
    }
    // A Map that the data holds twice is guarded already, and copied the second time.
    if (isFreeMap(value) && value.size >= entriesMin) {
      this.#parts.push('{"$map":[', sliceMap(value, depth + 2, length), "]}");
      return;
    }
    const items = depth < dataDepthMax ? itemsOf(value, entriesMin) : undefined;
    if (items === undefined) {
      this.#parts.push(encodeData(value, depth));
      return;
    }
    const { start, values, names, end } = items;
    this.#parts.push(start);
    if (isSliced(value, items, entriesMin)) {
      this.#parts.push(sliceItems(items, depth + 1, slicing));
    } else {
      for (const [index, each] of values.entries()) {
        this.#parts.push(`${index === 0 ? "" : ","}${nameIn(names, index)}`);
        this.#add(each, depth + 1, slicing);
      }
    }
    this.#parts.push(end);
  }
}

interface Items {
  readonly start: string;
  readonly values: readonly unknown[];
  /** The names of the values, if they are an object's properties. */
  readonly names?: readonly string[];
  readonly end: string;
}

/**
 * The items of a large collection, with a Map's entries as pairs; undefined for a value that is
 * written at once.
 */
function itemsOf(value: unknown, entriesMin: number): Items | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value) || value instanceof Map || value instanceof Set) {
    if (countDown(value, entriesMin) > 0) return undefined;
    if (Array.isArray(value)) return { start: "[", values: value, end: "]" };
    const tag = value instanceof Map ? "$map" : "$set";
    return { start: `{"${tag}":[`, values: [...value], end: "]}" };
  }
  if (!isPlainObject(value)) return undefined;
  const names = Object.keys(value);
  // Names that begin with "$" need a special encoding. They are rare, so such an object is written
  // at once.
  if (names.some((name) => name.startsWith("$"))) return undefined;
  // Object.values() takes several times as long for a large object.
  return { start: "{", values: names.map((name) => value[name]), names, end: "}" };
}

function isSliced(value: unknown, { values }: Items, entriesMin: number): boolean {
  // The simulator sets a low limit, to find bugs in captures of Maps. Sets and objects are copied at once anyway.
  const isListed = Array.isArray(value) || value instanceof Map;
  return values.length >= (isListed ? entriesMin : slicingDefault.entriesMin);
}

function nameIn(names: Items["names"], index: number): string {
  return names === undefined ? "" : `${JSON.stringify(names[index])}:`;
}

/** The texts of many elements with commas between them, in pieces. */
function* joined<T>(
  elements: readonly T[],
  textOf: (element: T, index: number) => string,
  length: number,
): Generator<string, void> {
  let text = "";
  let separator = "";
  for (let index = 0; index < elements.length; index++) {
    text += separator + textOf(elements[index] as T, index);
    separator = ",";
    if (text.length < length) continue;
    yield text;
    text = "";
  }
  if (text !== "") yield text;
}

/** Many items, which are written in pieces of their own. */
interface Sliced {
  pieces(): Iterable<string>;
  release(): void;
}

/** The elements of an array or a Set, or the properties of an object, as they were. */
function sliceItems({ values, names }: Items, depth: number, slicing: Slicing): Sliced {
  /** Copies an item, or captures it in the rare case that it is not JSON. */
  const keep = (value: object): unknown => {
    try {
      return copyPlain(value);
    } catch {
      return new Capture(value, slicing, depth);
    }
  };
  const kept = values.map((value) => isObject(value) ? keep(value) : value);
  const textOf = (value: unknown, index: number) =>
    nameIn(names, index) +
    (value instanceof Capture ? [...value].join("") : encodeData(value, depth));
  return {
    pieces: () => joined(kept, textOf, slicing.length),
    release() {
      for (const value of kept) if (value instanceof Capture) value.release();
    },
  };
}

/** Like copyJson(), but keeps undefined properties, so that a state that is read back has the same fields. */
function copyPlain(value: unknown): unknown {
  if (!isObject(value)) return value;
  if (isKeptShared(value)) throw new TypeError("Not a tree");
  if (Array.isArray(value)) return value.map(copyPlain);
  if (!isPlainObject(value)) throw new TypeError("Not JSON");
  const copy = { ...value };
  for (const key in copy) if (isObject(copy[key])) copy[key] = copyPlain(copy[key]);
  return copy;
}

/** The entries of a Map as they were, in their order. */
function sliceMap(map: Map<unknown, unknown>, depth: number, length: number): Sliced {
  /** Entries that were about to change, and so had to be written before their turn. */
  const early = new Map<unknown, string>();
  const entryOf = (key: unknown): string =>
    early.get(key) ??
      `[${encodeData(key, depth)},${encodeData(Map.prototype.get.call(map, key), depth)}]`;
  const keys = guardMap(map, (key) => {
    if (map.has(key) && !early.has(key)) early.set(key, entryOf(key));
  });
  return {
    *pieces() {
      yield* joined(keys, entryOf, length);
      this.release();
    },
    release() {
      releaseMap(map);
      early.clear();
    },
  };
}

/** Text that goes into the current piece, or many items in pieces of their own. */
type Part = string | Pick<Sliced, "pieces">;

/** A state that may hold an object in several places, as it was. */
class SharingState {
  readonly #state: object;
  readonly #depth: number;
  readonly #slicing: Slicing;
  readonly #past: PastState;

  constructor(state: object, depth: number, slicing: Slicing) {
    this.#state = state;
    this.#depth = depth;
    this.#slicing = slicing;
    this.#past = new PastState(state, slicing.entriesMin);
  }

  /**
   * The parts of the state's text. The caller must read all pieces of a part before it takes the
   * next part.
   */
  *parts(): Generator<Part, void> {
    yield* this.#partsOf(this.#state, this.#depth);
    this.release();
  }

  release(): void {
    this.#past.release();
  }

  *#partsOf(value: unknown, depth: number): Generator<Part, void> {
    const { sharing } = this.#past;
    const { entriesMin, length } = this.#slicing;
    if (!isObject(value) || sharing.has(value) || depth >= dataDepthMax) {
      return yield encodePart(value, depth, sharing);
    }
    const write = (part: unknown) => encodePart(part, depth + 1, sharing);
    const past = this.#past.guarded(value);
    if (past !== undefined) {
      sharing.meet(value);
      const entry = (key: unknown) => `[${write(key)},${write(past.valueOf(key))}]`;
      return yield* ['{"$map":[', { pieces: () => joined(past.keys, entry, length) }, "]}"];
    }
    const items = itemsOf(sharing.contentOf(value), entriesMin);
    if (items === undefined) return yield encodePart(value, depth, sharing);
    sharing.meet(value);
    const { start, values, names, end } = items;
    yield start;
    if (!(value instanceof Map) && isSliced(value, items, entriesMin)) {
      const item = (part: unknown, index: number) => nameIn(names, index) + write(part);
      yield { pieces: () => joined(values, item, length) };
    } else {
      for (const [index, each] of values.entries()) {
        yield `${index === 0 ? "" : ","}${nameIn(names, index)}`;
        if (value instanceof Map) yield* this.#partsOfPair(each as unknown[], depth + 1);
        else yield* this.#partsOf(each, depth + 1);
      }
    }
    yield end;
  }

  *#partsOfPair([key, value]: unknown[], depth: number): Generator<Part, void> {
    yield "[";
    yield* this.#partsOf(key, depth);
    yield ",";
    yield* this.#partsOf(value, depth);
    yield "]";
  }
}

/** Runs a generator to its end, for callers that have nothing to do in its pauses. */
export function finish<T>(work: Generator<unknown, T>): T {
  for (;;) {
    const { done, value } = work.next();
    if (done) return value;
  }
}
