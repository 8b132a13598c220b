// A value as printable ASCII that sorts as the value does: undefined, null, false, true, numbers, and then strings by their
// UTF-16 code units. A sort key ends with its only space, so none is a prefix of another, and other text may follow it.

/** The first character of the sort keys of each type that has ranges. */
export const sortTags = { number: "4", string: "5" } as const;

export function sortKeyOf(value: string | number | boolean | null | undefined): string {
  if (typeof value === "string") return `${sortTags.string}${value.replace(/[^"-}]/g, escaped)} `;
  if (typeof value === "number") return `${sortTags.number}${bitsOf(value)} `;
  return value === undefined ? "0 " : value === null ? "1 " : value ? "3 " : "2 ";
}

function escaped(unit: string): string {
  const code = unit.charCodeAt(0);
  if (unit < '"') return `!${digitOf(code)}`;
  return `~${digitOf(code >> 12)}${digitOf(code >> 6)}${digitOf(code)}`;
}

const digitOf = (bits: number): string => String.fromCharCode(48 + (bits & 63));

/** Scratch space for one number. Allocating it would take most of the time of a key. */
const view = new DataView(new ArrayBuffer(8));

/**
 * A number's IEEE 754 bits in a form that sorts as the number does: the sign bit is flipped, and
 * for a negative number all other bits too.
 */
function bitsOf(number: number): string {
  // Adding 0 turns -0 into 0.
  view.setFloat64(0, number + 0);
  const mask = number < 0 ? -1 : 0;
  const hex = (bits: number) => (bits >>> 0).toString(16).padStart(8, "0");
  return (hex(view.getInt32(0) ^ (mask | 1 << 31)) + hex(view.getInt32(4) ^ mask))
    .replace(/0+$/, "");
}

/**
 * Converts an ascending sort key to a descending one, or back. A descending key ends with its only
 * tilde.
 */
export function inverted(sortKey: string): string {
  let text = "";
  for (let at = 0; at < sortKey.length; at++) {
    text += String.fromCharCode(0x20 + 0x7e - sortKey.charCodeAt(at));
  }
  return text;
}
