// A digest of plain data. It imports nothing of Ovid, so that it is the same for every release.

import { createHash } from "node:crypto";

/** The order of the fields of an object does not count; that of a Map or a Set does, since machines iterate over them. */
export function digestOf(data: unknown): string {
  const text = JSON.stringify(data, (_, value) => {
    if (value instanceof Map || value instanceof Set) return [...value];
    if (typeof value === "bigint") return `${value}n`;
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => a < b ? -1 : 1));
  });
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
