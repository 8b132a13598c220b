// The CRC-32C (Castagnoli, reflected) of RFC 3720, as journals and snapshots have it.

/** The tables of the slicing-by-8 algorithm: table k is for a byte that k more bytes follow. */
export const crcTable = makeCrcTable();

function makeCrcTable(): Int32Array {
  const table = new Int32Array(8 * 256);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
    table[byte] = crc;
  }
  for (let i = 256; i < table.length; i++) {
    const shorter = table[i - 256] ?? 0;
    table[i] = (shorter >>> 8) ^ (table[shorter & 0xff] ?? 0);
  }
  return table;
}

function crcOf(slice: number, byte: number): number {
  return crcTable[(slice << 8) | (byte & 0xff)] ?? 0;
}

/** The CRC-32C of `bytes`. Give the checksum of preceding bytes as `before` to get that of both together. */
export function crc32c(bytes: Uint8Array, before = 0): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let crc = ~before;
  let i = 0;
  for (const end = bytes.length - 7; i < end; i += 8) {
    const low = crc ^ view.getInt32(i, true);
    const high = view.getInt32(i + 4, true);
    crc = crcOf(7, low) ^ crcOf(6, low >>> 8) ^ crcOf(5, low >>> 16) ^ crcOf(4, low >>> 24) ^
      crcOf(3, high) ^ crcOf(2, high >>> 8) ^ crcOf(1, high >>> 16) ^ crcOf(0, high >>> 24);
  }
  for (; i < bytes.length; i++) crc = (crc >>> 8) ^ crcOf(0, crc ^ view.getUint8(i));
  return ~crc >>> 0;
}

/**
 * The CRC-32C of a short ASCII text, several times as fast as encoding it first; undefined for
 * other text.
 */
export function crc32cOfAscii(text: string): number | undefined {
  let crc = ~0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0x7f) return undefined;
    crc = (crc >>> 8) ^ crcOf(0, crc ^ code);
  }
  return ~crc >>> 0;
}

// Finds the single wrong bit in bytes whose CRC-32C does not match. Disks and memory mostly flip single bits, and each
// of 2^31 - 1 bits in a row changes the checksum differently. So a damaged record can often be repaired.

const bitsMax = 2 ** 31 - 1;

/** How each bit of the last byte changes the checksum. */
const ofLastByte = Array.from({ length: 8 }, (_, bit) => (crcTable[1 << bit] ?? 0) >>> 0);

/** Table entries by their high byte, which is unique, so that steps of the checksum can be undone. */
const stepsBack: ReadonlyMap<number, readonly [index: number, entry: number]> = new Map(
  Array.from({ length: 256 }, (_, index) => {
    const entry = crcTable[index] ?? 0;
    return [entry >>> 24, [index, entry]];
  }),
);

/** How many bytes are checked between two pauses. */
const stretchBytes = 64 * 1024;

/**
 * The number of the flipped bit, counted from 0 over all bytes; undefined if more than one bit is wrong.
 *
 * @param difference The exclusive or of the actual checksum of `bytes` and the expected one.
 */
export function* findFlippedBit(
  bytes: Uint8Array,
  difference: number,
): Generator<void, number | undefined> {
  if (8 * bytes.length > bitsMax) return undefined;
  let rest = difference >>> 0;
  for (let at = bytes.length - 1; at >= 0; at--) {
    const bit = ofLastByte.indexOf(rest);
    if (bit >= 0) return 8 * at + bit;
    const [index, entry] = stepsBack.get(rest >>> 24) ?? [0, 0];
    rest = (((rest ^ entry) << 8) | index) >>> 0;
    if (at % stretchBytes === 0) yield;
  }
  return undefined;
}

/** Flips a bit, counted as {@linkcode findFlippedBit} does. */
export function flipBit(bytes: Uint8Array, bit: number): void {
  bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) ^ (1 << (bit & 7));
}
