// Defaults within the fields of a state. What is stored must follow from the records alone, so no row or snapshot has
// such a default before an update has recorded it:
//
//   - A handler gets a completed copy of the field. The recorded value is kept beside the state.
//   - `apply` changes the recorded value itself, when it replays a record from before the default. It finds the default in
//     a property that is not enumerable, and so is not stored unless `apply` changes it.

import { copyData, defineField, encodeData, type Fields, isFields } from "../../data/data.ts";
import { differencesOf, fillDefaults, isMisfit, type SchemaDifference } from "./differences.ts";
import { type Fit, quickFitOf } from "./quick_fit.ts";
import type { ValueType } from "./value_type.ts";

type Gap = NonNullable<SchemaDifference["gap"]>;

export class NestedDefaults {
  readonly #type: ValueType;
  readonly #fits: Fit;
  /** For each state with completed copies, the recorded values of those fields. */
  readonly #recorded = new WeakMap<Fields, Fields>();
  /** For each state that is ready for `apply`, its hidden defaults. */
  readonly #hidden = new WeakMap<Fields, Gap[]>();
  /** The hidden defaults that the running `apply` has read, each with its text before that. */
  readonly #read = new Map<Gap, string>();

  constructor(type: ValueType) {
    this.#type = type;
    this.#fits = quickFitOf(type);
  }

  /** The recorded values of the fields that are completed copies; undefined if the state has none. */
  recordedIn(state: Fields): Readonly<Fields> | undefined {
    return this.#recorded.get(state);
  }

  /** How a state differs from the type. A default that cannot be filled in counts as a misfit. */
  differencesOf(state: Fields, isThorough: boolean): SchemaDifference[] {
    const found = differencesOf(this.#type, state, isThorough);
    const isNested = ({ gap }: SchemaDifference) => gap !== undefined && gap.object !== state;
    if (!found.some(isNested)) return found;
    const { owners, sharing } = ownersIn(state);
    // An update stores a field as a tree, so later changes by `apply` would reach only one of the places.
    const detail = "is missing in a field with shared objects, which its default would separate";
    return found.map((each) =>
      isNested(each) && sharing.has(owners.get(each.gap?.object))
        ? { kind: "misfit", path: each.path, detail }
        : each
    );
  }

  /** The misfit that {@linkcode complete} would return. The state stays as it is. */
  findMisfit(state: Fields): SchemaDifference | undefined {
    return this.#fits(state) ? undefined : this.differencesOf(state, false).find(isMisfit);
  }

  /** Completes a state that has all of its own fields. Returns its first misfit. */
  complete(state: Fields): SchemaDifference | undefined {
    this.#unhide(state);
    if (this.#fits(state)) return undefined;
    const found = this.differencesOf(state, false);
    if (found.length === 0) return undefined;
    const { owners } = ownersIn(state);
    const names = new Set(
      found.flatMap(({ gap }) => gap?.object === state ? gap.name : owners.get(gap?.object) ?? []),
    );
    const copies: Fields = {};
    for (const name of names) {
      this.#recorded.getOrInsert(state, {})[name] = state[name];
      copies[name] = copyData(state[name]);
    }
    fillDefaults(differencesOf(this.#type, copies));
    for (const name of names) state[name] = copies[name];
    return found.find(isMisfit);
  }

  /** Puts the recorded values back in place of the completed copies, before a record changes the state. */
  restore(state: Fields): void {
    const recorded = this.#recorded.get(state);
    if (recorded === undefined) return;
    Object.assign(state, recorded);
    this.#recorded.delete(state);
  }

  /** Takes note that an update has recorded the completed copies as they are. */
  markRecorded(state: Fields): void {
    this.#recorded.delete(state);
  }

  /** Takes note of the fields that an update has set. */
  updated(state: Fields, fields: Fields): void {
    const hidden = this.#hidden.get(state);
    if (hidden !== undefined) this.#hide(fields, hidden);
  }

  /** Runs `apply` on a state that may lack defaults. Only the first call searches the whole state. */
  applying(state: Fields, apply: () => void): void {
    this.#hidden.getOrInsertComputed(state, () => this.#hide(state, []));
    this.#read.clear();
    apply();
    for (const [gap, text] of this.#read) {
      if (isHidden(gap) && encodeData(gap.value) !== text) {
        defineField(gap.object, gap.name, gap.value);
      }
    }
  }

  #hide(fields: Fields, hidden: Gap[]): Gap[] {
    for (const { gap } of differencesOf(this.#type, fields)) {
      if (gap === undefined || gap.object === fields || !isFields(gap.object)) continue;
      hidden.push(gap);
      Object.defineProperty(gap.object, gap.name, {
        configurable: true,
        get: () => {
          if (typeof gap.value === "object") {
            this.#read.getOrInsertComputed(gap, () => encodeData(gap.value));
          }
          return gap.value;
        },
        set: (value) => defineField(gap.object, gap.name, value),
      });
    }
    return hidden;
  }

  #unhide(state: Fields): void {
    const hidden = this.#hidden.get(state);
    if (hidden === undefined) return;
    for (const gap of hidden) if (isHidden(gap)) delete gap.object[gap.name];
    this.#hidden.delete(state);
  }
}

const isHidden = ({ object, name }: Gap): boolean =>
  Object.getOwnPropertyDescriptor(object, name)?.get !== undefined;

/** The field of a state that each object is in, and the fields with an object that the state has in two places. */
function ownersIn(state: Fields): { owners: Map<unknown, string>; sharing: Set<unknown> } {
  const owners = new Map<unknown, string>();
  const sharing = new Set<unknown>();
  const add = (value: unknown, name: string) => {
    if (
      typeof value !== "object" || value === null || ArrayBuffer.isView(value) ||
      value instanceof Date
    ) return;
    if (owners.has(value)) sharing.add(name).add(owners.get(value));
    else owners.set(value, name);
  };
  for (const name in state) add(state[name], name);
  for (const [object, name] of owners) {
    const parts = object instanceof Map || object instanceof Set
      ? object
      : Object.values(object as object);
    for (const part of parts) add(part, name);
  }
  return { owners, sharing };
}
