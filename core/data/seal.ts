// Protects a large value from changes in place, at a cost that is paid once instead of in each step. Most of it is
// frozen, so that a write throws. The rest has to be watched.

import { dateAt, type Fields, isFields } from "./data.ts";
import { addedBy, findEdit, isArrayEdit } from "./edit.ts";
import { isObject, ownValue } from "./record.ts";
import { MutationWatch } from "./watch.ts";

/**
 * Arrays of these lengths are watched. V8 searches a frozen array several times more slowly, which costs about 25 ns
 * for each element, whereas a comparison costs about 1 ns.
 */
const watchedLengths = { least: 33, most: 50_000 };

function refuse(this: object): never {
  const kind = this instanceof Map ? "Map" : this instanceof Set ? "Set" : "Date";
  throw new TypeError(
    `Cannot change a ${kind} of the durable state in place. Pass a changed copy to ctx.update`,
  );
}

/**
 * Overrides for the mutating methods of a Map, a Set or a Date, which throw. They are not
 * enumerable, so no copy or comparison sees them.
 */
const refusing = (...names: string[]): PropertyDescriptorMap =>
  Object.fromEntries(names.map((name) => [name, { value: refuse }]));

const mapMethods = refusing("set", "delete", "clear", "getOrInsert", "getOrInsertComputed");
const setMethods = refusing("add", "delete", "clear");
const dateMethods = refusing(
  ...Object.getOwnPropertyNames(Object.getPrototypeOf(dateAt(0))).filter((name) =>
    name.startsWith("set")
  ),
);

export class Sealer {
  /** The sealed objects that have a watched object in them, at any depth. */
  readonly #partlyWatched = new WeakSet<object>();

  /**
   * Freezes plain data without cycles at any depth. Returns a watch of the parts that are left unprotected by that.
   *
   * @param sealed A value that this object has sealed, of which `value` may keep parts. Those need not be frozen again.
   */
  seal(value: object, sealed?: object): MutationWatch {
    const watch = new MutationWatch();
    this.#sealInto(watch, value, sealed);
    return watch;
  }

  #sealInto(watch: MutationWatch, value: object, sealed?: unknown): void {
    const { size } = watch;
    this.#sealParts(watch, value, sealed);
    if (watch.size > size) this.#partlyWatched.add(value);
    if (Array.isArray(value)) {
      const { least, most } = watchedLengths;
      if (value.length >= least && value.length <= most) return watch.add(value);
    } else if (value instanceof Uint8Array) {
      return watch.add(value);
    } else if (value instanceof Date || value instanceof Map || value instanceof Set) {
      // Other code has frozen this object, so its mutating methods cannot be overridden and may still
      // work.
      if (!Object.isExtensible(value)) return watch.add(value);
      const methods = value instanceof Map
        ? mapMethods
        : value instanceof Set
        ? setMethods
        : dateMethods;
      Object.defineProperties(value, methods);
    }
    Object.freeze(value);
  }

  #sealParts(watch: MutationWatch, value: object, sealed: unknown): void {
    const skipsKept = isObject(sealed) && !this.#partlyWatched.has(sealed);
    if (Array.isArray(value)) {
      const edit = skipsKept ? findEdit(sealed, value) : undefined;
      for (const element of edit && isArrayEdit(edit) ? addedBy(edit) : value) {
        if (isObject(element)) this.#sealInto(watch, element);
      }
    } else if (value instanceof Map || value instanceof Set) {
      for (const part of [...value.keys(), ...value instanceof Map ? value.values() : []]) {
        if (isObject(part)) this.#sealInto(watch, part);
      }
    } else if (!(value instanceof Uint8Array)) {
      const earlier = isFields(sealed) ? sealed : undefined;
      for (const name in value) {
        const part = (value as Fields)[name];
        if (!isObject(part)) continue;
        const old = earlier && ownValue(earlier, name);
        if (!skipsKept || part !== old) this.#sealInto(watch, part, old);
      }
    }
  }
}
