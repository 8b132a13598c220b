/** The key that a field holds; undefined unless it is a string or a number. Equal keys reach the same shard. */
export function entityKeyOf(value: unknown): string | undefined {
  if (typeof value === "string") return value;
  return typeof value === "number" ? String(value) : undefined;
}
