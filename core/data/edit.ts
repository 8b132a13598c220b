// Describes a long array or a large object by what it keeps of an earlier one. Parts are compared by identity, so finding
// an edit reads no item, and is right only while no part of the earlier value changes in place.

import { type Fields, isFields, setProperty } from "./data.ts";
import { assert } from "../error.ts";
import { isObject, ownValue } from "./record.ts";

/** The items of the earlier array from `start` up to, but not including, `end`. */
export type KeptRun = readonly [start: number, end: number];

export interface ArrayEdit {
  /** The length of the earlier array. */
  readonly length: number;
  /** The new array, in order. No two runs overlap, and a run lies between any two lists of new items. */
  readonly pieces: readonly (KeptRun | { readonly add: readonly unknown[] })[];
}

/** An edit of an object. Existing keys keep their order, and new ones follow them. */
export interface ObjectEdit {
  readonly set: Fields;
  readonly edit: Readonly<Record<string, ValueEdit>>;
  readonly drop: readonly string[];
}

export type ValueEdit = ArrayEdit | ObjectEdit;

/** An edit keeps at least so many items or keys. A smaller value is cheap, and easier to read whole. */
const keptLeast = 32;

/** How many objects may lie around an edited array. */
const depthMax = 4;

/** Equal primitives meet by chance, so fewer of them in a row do not count as kept. */
const primitiveRunLeast = 4;

/** How many passes over the earlier array the searches for moved items may take together. */
const passesMax = 16;

/** How many values one call may get by a spread. */
const argumentsMax = 1000;

/** Each `splice` may move the whole array, so with more pieces than this a copy is faster. */
const splicesMax = 8;

export const isArrayEdit = (edit: ValueEdit): edit is ArrayEdit => "pieces" in edit;

/** The edit that makes `after` of `before`; undefined if it would keep too little. */
export function findEdit(before: unknown, after: unknown, depth = 0): ValueEdit | undefined {
  if (!isObject(before) || !isObject(after)) return undefined;
  if (Array.isArray(before)) return Array.isArray(after) ? findArrayEdit(before, after) : undefined;
  const areObjects = depth < depthMax && isFields(before) && isFields(after);
  return areObjects ? findObjectEdit(before, after, depth) : undefined;
}

function findArrayEdit(
  before: readonly unknown[],
  after: readonly unknown[],
): ValueEdit | undefined {
  if (before.length < keptLeast || after.length < keptLeast) return undefined;
  const runs = new RunSearch(before, after);
  const pieces: ArrayEdit["pieces"][number][] = [];
  let add: unknown[] = [];
  let kept = 0;
  for (let at = 0; at < after.length;) {
    const run = runs.take(at, add.length);
    if (run === undefined) {
      if (add.push(after[at++]) === 1) pieces.push({ add });
      continue;
    }
    pieces.push(run);
    add = [];
    at += run[1] - run[0];
    kept += run[1] - run[0];
  }
  return kept < keptLeast ? undefined : { length: before.length, pieces };
}

/** Finds the runs of a new array in the earlier one. Each earlier item is taken once, so the result shares no object. */
class RunSearch {
  readonly #before: readonly unknown[];
  readonly #after: readonly unknown[];
  readonly #isTaken: Uint8Array;
  /** Where the last run has ended in the earlier array. */
  #end = 0;
  #comparisonsLeft: number;

  constructor(before: readonly unknown[], after: readonly unknown[]) {
    this.#before = before;
    this.#after = after;
    this.#isTaken = new Uint8Array(before.length);
    this.#comparisonsLeft = passesMax * before.length;
  }

  /** The run that begins at index `at` of the new array, which has had `added` new items since the last run. */
  take(at: number, added: number): KeptRun | undefined {
    const replaced = this.#end + added;
    const near = this.#runFrom(replaced, at) ?? this.#runFrom(this.#end, at);
    // If the next item is in its old place, this one replaces another, and needs no search.
    const run = near ?? (this.#runFrom(replaced + 1, at + 1) ? undefined : this.#search(at));
    if (run === undefined) return undefined;
    this.#isTaken.fill(1, ...run);
    this.#end = run[1];
    return run;
  }

  #search(at: number): KeptRun | undefined {
    const before = this.#before;
    for (let from of this.#end === 0 ? [0] : [this.#end, 0]) {
      while (this.#comparisonsLeft > 0) {
        const start = before.indexOf(this.#after[at], from);
        this.#comparisonsLeft -= (start < 0 ? before.length : start + 1) - from;
        if (start < 0) break;
        const run = this.#runFrom(start, at);
        if (run !== undefined) return run;
        from = start + 1;
      }
    }
  }

  #runFrom(start: number, at: number): KeptRun | undefined {
    const before = this.#before;
    const after = this.#after;
    const isTaken = this.#isTaken;
    const limit = Math.min(before.length, start + after.length - at);
    let end = start;
    while (end < limit && before[end] === after[at + end - start] && isTaken[end] === 0) end++;
    return end - start >= (isObject(after[at]) ? 1 : primitiveRunLeast) ? [start, end] : undefined;
  }
}

function findObjectEdit(before: Fields, after: Fields, depth: number): ValueEdit | undefined {
  const names = Object.keys(before);
  const set: Fields = {};
  const edit: Record<string, ValueEdit> = {};
  const drop: string[] = [];
  let next = 0;
  let kept = 0;
  let hasNewName = false;
  for (const name of Object.keys(after)) {
    const value = after[name];
    if (name === "__proto__") return undefined;
    if (name !== names[next] && !Object.hasOwn(before, name)) {
      set[name] = value;
      hasNewName ||= !isIndex(name);
      continue;
    }
    const at = name === names[next] ? next : names.indexOf(name, next);
    // An edit cannot reorder keys.
    if (at < 0 || hasNewName) return undefined;
    for (; next < at; next++) drop.push(names[next] as string);
    next++;
    const old = before[name];
    const inner = value === old && kept >= keptLeast ? undefined : findEdit(old, value, depth + 1);
    if (inner !== undefined) kept += keptLeast;
    if (value === old) kept++;
    else if (inner === undefined) set[name] = value;
    else edit[name] = inner;
  }
  return kept < keptLeast ? undefined : { set, edit, drop: drop.concat(names.slice(next)) };
}

/** Whether JavaScript sorts this key by its number, before all others. */
const isIndex = (name: string): boolean => /^(0|[1-9]\d{0,8})$/.test(name);

/** Results of `applyEdit` that nothing else refers to. */
export type Drafts = WeakSet<object>;

/**
 * The value after an edit, which shares the kept parts with `before`.
 *
 * @param drafts Gets the result. Only a value in this set may be changed in place.
 */
export function applyEdit(before: unknown, edit: ValueEdit, drafts?: Drafts): unknown {
  const after = isArrayEdit(edit)
    ? editArray(before, edit, drafts)
    : editObject(before, edit, drafts);
  drafts?.add(after);
  return after;
}

function editArray(before: unknown, edit: ArrayEdit, drafts?: Drafts): unknown[] {
  const fits = Array.isArray(before) && before.length === edit.length;
  assert(fits, "an edit is applied to the array that it was made for");
  if (drafts?.has(before) && canSplice(edit)) {
    let end = before.length;
    let add: readonly unknown[] = [];
    for (const piece of [[0, 0] as const, ...edit.pieces].reverse()) {
      if ("add" in piece) add = piece.add;
      else {
        before.splice(piece[1], end - piece[1], ...add);
        end = piece[0];
        add = [];
      }
    }
    return before;
  }
  const parts = edit.pieces.map((piece) => "add" in piece ? piece.add : before.slice(...piece));
  // `flat` is many times slower.
  return parts.length > argumentsMax ? parts.flat() : ([] as unknown[]).concat(...parts);
}

/** Whether an edit keeps the order of the items, and takes only a few short calls of `splice`. */
function canSplice({ pieces }: ArrayEdit): boolean {
  let end = 0;
  return pieces.length <= splicesMax && pieces.every((piece) => {
    if ("add" in piece) return piece.add.length <= argumentsMax;
    const isInOrder = piece[0] >= end;
    end = piece[1];
    return isInOrder;
  });
}

function editObject(before: unknown, { set, edit, drop }: ObjectEdit, drafts?: Drafts): Fields {
  assert(isFields(before), "an edit is applied to the object that it was made for");
  const after = drafts?.has(before) ? before : { ...before };
  for (const name of drop) delete after[name];
  for (const [name, value] of Object.entries(set)) setProperty(after, name, value);
  for (const [name, inner] of Object.entries(edit)) {
    setProperty(after, name, applyEdit(ownValue(before, name), inner, drafts));
  }
  return after;
}

/** The new items of an array. */
export const addedBy = ({ pieces }: ArrayEdit): unknown[] =>
  pieces.flatMap((piece) => "add" in piece ? piece.add : []);

/** The runs of an array, in the order of the earlier one. */
export const runsOf = ({ pieces }: ArrayEdit): KeptRun[] =>
  pieces.filter((piece): piece is KeptRun => !("add" in piece)).sort(([one], [other]) =>
    one - other
  );
