// Refuses to encode a subclass or a getter in a durable state, since it would not survive a
// restart. No step can afford to search a large state for those. The records are kept instead, and
// their replay makes the same value.

/**
 * @throws {TypeError} if this object itself would not survive a restart, whatever its parts are.
 */
export function requireStoredAsIs(object: object): void {
  const base = baseClassOf(object);
  // Names are compared, since the base class may be that of another realm.
  if (base !== undefined && object.constructor.name !== base) refuse(`a subclass of ${base}`);
  if (base !== undefined || ArrayBuffer.isView(object)) return;
  for (const name in object) {
    if (Object.getOwnPropertyDescriptor(object, name)?.get) {
      refuse(`the getter ${JSON.stringify(name.slice(0, 40))}`);
    }
  }
}

/** Like {@linkcode requireStoredAsIs}, for each object in a state. */
export function requireAllStoredAsIs(state: object): void {
  const objects = new Set([state]);
  const add = (part: unknown) => void (typeof part === "object" && part && objects.add(part));
  for (const object of objects) {
    requireStoredAsIs(object);
    if (object instanceof Map) object.forEach((part, key) => (add(key), add(part)));
    else if (object instanceof Set || Array.isArray(object)) object.forEach(add);
    else if (!ArrayBuffer.isView(object)) Object.values(object).forEach(add);
  }
}

/** The built-in class as which a collection or a Date is stored. */
export function baseClassOf(value: object): string | undefined {
  if (Array.isArray(value)) return "Array";
  if (value instanceof Map) return "Map";
  if (value instanceof Set) return "Set";
  return value instanceof Date ? "Date" : undefined;
}

function refuse(kind: string): never {
  throw new TypeError(`Cannot use ${kind} as data, expected plain data`);
}
