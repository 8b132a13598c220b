// Protects a large value from changes in place, at a cost that is paid once instead of in each step. Most of it is
// frozen, so that a write throws. The rest has to be watched.

import { dateAt, type Fields } from "./data.ts";
import { isObject } from "./record.ts";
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

/** Freezes plain data without cycles at any depth. Returns a watch of the parts that are left unprotected by that. */
export function seal(value: object): MutationWatch {
  const watch = new MutationWatch();
  sealInto(watch, value);
  return watch;
}

function sealInto(watch: MutationWatch, value: object): void {
  if (Array.isArray(value)) {
    for (const element of value) if (isObject(element)) sealInto(watch, element);
    const { least, most } = watchedLengths;
    if (value.length >= least && value.length <= most) return watch.add(value);
  } else if (value instanceof Uint8Array) {
    return watch.add(value);
  } else if (value instanceof Date) {
    if (!Object.isExtensible(value)) return watch.add(value);
    Object.defineProperties(value, dateMethods);
  } else if (value instanceof Map || value instanceof Set) {
    for (const part of [...value.keys(), ...value instanceof Map ? value.values() : []]) {
      if (isObject(part)) sealInto(watch, part);
    }
    // Other code has frozen this object, so its mutating methods cannot be overridden and may still
    // work.
    if (!Object.isExtensible(value)) return watch.add(value);
    Object.defineProperties(value, value instanceof Map ? mapMethods : setMethods);
  } else {
    for (const name in value) {
      const part = (value as Fields)[name];
      if (isObject(part)) sealInto(watch, part);
    }
  }
  Object.freeze(value);
}
