// Converts the dates in an operator's correction, which are typed as text. The schema and the stored
// value decide what each one becomes, so text that only looks like a date stays text.

import { dateAt, isFields } from "../../data/data.ts";
import { fieldsOf, ownValue } from "../../data/record.ts";
import { anyType, type ValueType } from "../../schema/state/value_type.ts";
import { isInTimeRange } from "../../text/index_time.ts";
import { parseZonedMoment } from "../../text/moment.ts";

/**
 * Copies `given`, with a Date or milliseconds for each date in a place that holds a time.
 *
 * @param types The types that this place may have.
 * @param stored The value that it has now.
 */
export function readDates(given: unknown, types: readonly ValueType[], stored: unknown): unknown {
  const options = optionsOf(types);
  if (typeof given === "string") return readDate(given, options, stored);
  const read = (part: unknown, place: unknown): unknown => {
    const inner = options.flatMap((type) => typeAt(type, place) ?? []);
    return readDates(part, inner, valueAt(stored, place));
  };
  if (Array.isArray(given)) return given.map(read);
  if (given instanceof Set) return new Set(Array.from(given, read));
  if (given instanceof Map) {
    const keyTypes = options.flatMap((type) => type.kind === "Map" ? type.key : []);
    const [storedKey] = stored instanceof Map ? stored.keys() : [];
    return new Map(
      Array.from(given, ([key, part]) => [readDates(key, keyTypes, storedKey), read(part, key)]),
    );
  }
  if (!isFields(given)) return given;
  return Object.fromEntries(Object.entries(given).map(([name, part]) => [name, read(part, name)]));
}

function readDate(text: string, options: readonly ValueType[], stored: unknown): unknown {
  const at = parseZonedMoment(text)?.at;
  if (at === undefined) return text;
  const takes = (kind: ValueType["kind"], value: unknown): boolean =>
    options.some((type) =>
      type.kind === "literal"
        ? type.values.includes(value)
        : type.kind === kind || (type.kind === "any" && type.parse(value).ok)
    );
  const holdsMs = typeof stored === "number" && isInTimeRange(stored);
  if (holdsMs && takes("number", at)) return at;
  if (!(stored instanceof Date) && takes("string", text)) return text;
  if (takes("Date", dateAt(at))) return dateAt(at);
  // A count, or a time in seconds, must not get milliseconds. 0 and -1 often stand for no time.
  const hasOtherUnit = typeof stored === "number" && stored > 0;
  return takes("number", at) && !hasOtherUnit ? at : text;
}

/** The types, and those within each union and wrapper among them. */
function optionsOf(types: readonly ValueType[]): ValueType[] {
  // A recursive schema may contain itself, and a set visits it only once.
  const all = new Set(types);
  for (const type of all) {
    if ("options" in type) type.options.forEach((option) => all.add(option));
    else if (type.kind === "lazy") all.add(type.resolve());
    else if (type.kind === "pipe") all.add(type.input);
  }
  return [...all];
}

/** The type of the part with this name, index or key. */
function typeAt(type: ValueType, place: unknown): ValueType | undefined {
  switch (type.kind) {
    case "any":
      return anyType;
    case "array":
      return type.items[Number(place)]?.type ?? type.element;
    case "Set":
      return type.element;
    case "Map":
      return type.value;
    case "object":
      return type.fields.get(String(place))?.type ??
        (typeof type.rest === "string" ? undefined : type.rest.value);
  }
}

/** The stored part with this name, index or key. The first element stands in for a new one. */
function valueAt(stored: unknown, place: unknown): unknown {
  if (Array.isArray(stored)) return stored[Number(place)] ?? stored[0];
  if (stored instanceof Map) return stored.get(place) ?? stored.values().next().value;
  if (stored instanceof Set) return stored.values().next().value;
  return ownValue(fieldsOf(stored), String(place));
}
