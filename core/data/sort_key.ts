// A value as printable ASCII that sorts as the value does: undefined, null, false, true, numbers, and then strings by their
// UTF-16 code units. A sort key ends with its only space, so none is a prefix of another, and other text may follow it.

type Sortable = string | number | boolean | null | undefined;

/** The first character of the sort keys of each type that has ranges. */
export const sortTags = { number: "4", string: "5" } as const;

/** Makes {@linkcode sortKeyOf}. It is sent to threads as source code, so it must be self-contained. */
export function makeSortKeyOf(): (value: Sortable) => string {
  const digitOf = (bits: number): string => String.fromCharCode(48 + (bits & 63));
  const escaped = (unit: string): string => {
    const code = unit.charCodeAt(0);
    if (unit < '"') return `!${digitOf(code)}`;
    return `~${digitOf(code >> 12)}${digitOf(code >> 6)}${digitOf(code)}`;
  };
  // Allocating the scratch space for each number would take most of the time of its key.
  const view = new DataView(new ArrayBuffer(8));
  const hex = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
  // A number's IEEE 754 bits sort as the number does once the sign bit is flipped, and for a
  // negative number all other bits too.
  const bitsOf = (number: number): string => {
    // Adding 0 turns -0 into 0.
    view.setFloat64(0, number + 0);
    const mask = number < 0 ? 0xff : 0;
    view.setUint8(0, view.getUint8(0) ^ (~mask & 0x80));
    // Zeros at the end are left out.
    let last = 7;
    while (last > 0 && view.getUint8(last) === mask) last--;
    let text = "";
    for (let at = 0; at <= last; at++) text += hex[view.getUint8(at) ^ mask];
    return text.endsWith("0") ? text.slice(0, -1) : text;
  };
  return (value) => {
    if (typeof value === "string") return `5${value.replace(/[^"-}]/g, escaped)} `;
    if (typeof value === "number") return `4${bitsOf(value)} `;
    return value === undefined ? "0 " : value === null ? "1 " : value ? "3 " : "2 ";
  };
}

export const sortKeyOf: (value: Sortable) => string = makeSortKeyOf();

/**
 * The start of the sort key of several values, given the joined sort keys of all but the last, which follows as it is. In place
 * of its space each ends in "!!", which sorts before any character or escape. Self-contained.
 */
export const compositePrefixOf = (sortKeys: string): string => sortKeys.replaceAll(" ", "!!");

/** The sort key of a field that an entity lacks. */
export const missingSortKey: string = sortKeyOf(undefined);

/** The reverse of {@linkcode sortKeyOf}. */
export function valueOfSortKey(sortKey: string): Sortable {
  const body = sortKey.slice(1, -1);
  if (sortKey.startsWith(sortTags.string)) return body.replace(/!.|~.../g, unescaped);
  if (sortKey.startsWith(sortTags.number)) return numberOf(body);
  return [undefined, null, false, true][Number(sortKey[0])];
}

function unescaped([, ...digits]: string): string {
  return String.fromCharCode(digits.reduce((code, each) => 64 * code + each.charCodeAt(0) - 48, 0));
}

const numberBytes = new DataView(new ArrayBuffer(8));

function numberOf(hex: string): number {
  const high = Number.parseInt(hex.slice(0, 8).padEnd(8, "0"), 16);
  const low = hex.length > 8 ? Number.parseInt(hex.slice(8).padEnd(8, "0"), 16) : 0;
  const isNegative = high >>> 31 === 0;
  numberBytes.setInt32(0, isNegative ? ~high : high ^ 1 << 31);
  numberBytes.setInt32(4, isNegative ? ~low : low);
  return numberBytes.getFloat64(0);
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
