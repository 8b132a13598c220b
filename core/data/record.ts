// Reads the fields of data whose shape is not known.

const noFields: Readonly<Record<string, unknown>> = Object.freeze({});

/** Whether a value is an object of any class, or an array. */
export const isObject = (value: unknown): value is object =>
  typeof value === "object" && value !== null;

/** The fields of an object or a function, each of unknown type; none for any other value. */
export function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  const hasFields = (typeof value === "object" && value !== null) || typeof value === "function";
  return hasFields ? value as Record<string, unknown> : noFields;
}

/** The value at a path of keys and indices; undefined if it is missing. Inherited fields do not count. */
export function valueAt(root: unknown, path: readonly (string | number)[]): unknown {
  return path.reduce((value, step) => ownValue(fieldsOf(value), String(step)), root);
}

/** An object with the same keys, and each value mapped. */
export function mapValues<T, U>(
  fields: Readonly<Record<string, T>>,
  change: (value: T, name: string) => U,
): Record<string, U> {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [name, change(value, name)]),
  );
}

/** An entry of a table whose names a user chooses. `table[name]` would also find `toString`. */
export function ownValue<T>(
  table: Readonly<Record<string, T>> | undefined,
  name: string,
): T | undefined {
  return table !== undefined && Object.hasOwn(table, name) ? table[name] : undefined;
}
