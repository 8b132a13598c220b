import { isFields } from "../../data/data.ts";
import { isObject } from "../../data/record.ts";

/** The names of the fields of a value, at any depth, the outer ones first. A name may come more than once. */
export function* fieldNamesIn(value: unknown): Generator<string> {
  const objects = new Set(isObject(value) ? [value] : []);
  for (const object of objects) {
    if (ArrayBuffer.isView(object)) continue;
    if (isFields(object)) yield* Object.keys(object);
    const parts = object instanceof Map || object instanceof Set ? object : Object.values(object);
    for (const part of parts) if (isObject(part)) objects.add(part);
  }
}
