/** The key that a field holds; undefined unless it is a string or a number. Equal keys reach the same shard. */
export function entityKeyOf(value: unknown): string | undefined {
  if (typeof value === "string") return value;
  return typeof value === "number" ? String(value) : undefined;
}

/** Whether a value is a number to which other whole numbers are rounded, so that they would share an entity. */
export function isInexactKey(value: unknown): boolean {
  return typeof value === "number" && !(Math.abs(value) <= Number.MAX_SAFE_INTEGER);
}

export const inexactKey = "a number that JSON cannot hold exactly is no key; send it as a string";
