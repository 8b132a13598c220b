// Recognizes a huge value without copying or encoding it. A value that takes little memory can have
// gigabytes of JSON, if it holds one string or object many times.

/**
 * Whether a value's JSON has more than `lengthMax` characters even without escapes, and with one
 * digit for each number. The time that this takes depends on the limit, and not on the value.
 *
 * @param known An earlier form of the value. The parts that both have in the same place are skipped.
 */
export function isFarLongerThan(value: unknown, lengthMax: number, known?: unknown): boolean {
  return roomAfter(value, lengthMax, 1, depthMax, known) < 0;
}

/** Like {@linkcode isFarLongerThan}, but a string counts as empty, since a copy shares it. */
export function isFarLongerWithoutStrings(value: unknown, lengthMax: number): boolean {
  return roomAfter(value, lengthMax, 0, depthMax) < 0;
}

/** Deeper parts are not counted, which avoids a stack overflow. No data may be so deep. */
const depthMax = 512;

/** @param weight What each character of a string counts. */
function roomAfter(
  value: unknown,
  room: number,
  weight: number,
  depth: number,
  known?: unknown,
): number {
  if (typeof value === "string") return room - weight * value.length - 2;
  if (typeof value !== "object" || value === null || value === known || depth === 0) {
    return room - 1;
  }
  if (Array.isArray(value)) {
    const old: readonly unknown[] = Array.isArray(known) ? known : [];
    room -= value.length + 1;
    // `next` follows the kept items past an added or a removed one.
    for (let at = 0, next = 0; at < value.length && room >= 0; at++) {
      const part = at < old.length ? old[at] : undefined;
      if (next < old.length && value[at] === old[next]) next++;
      else if (next + 1 < old.length && value[at] === old[next + 1]) next += 2;
      else if (value[at] !== part) room = roomAfter(value[at], room, weight, depth - 1, part);
    }
    return room;
  }
  if (ArrayBuffer.isView(value)) return room - 2 * value.byteLength;
  if (value instanceof Map || value instanceof Set) {
    for (const part of value) {
      if (room < 0) break;
      room = roomAfter(part, room - 1, weight, depth - 1);
    }
    return room;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  const old = typeof known === "object" ? known as typeof fields | null : null;
  room--;
  for (const name in fields) {
    if (room < 0) break;
    const part = fields[name];
    if (part === undefined) continue;
    room = roomAfter(part, room - weight * name.length - 4, weight, depth - 1, old?.[name]);
  }
  return room;
}
