// Reads the version from the first line of a journal or snapshot, whatever follows it.

export const firstLineBytesMax = 128;

/** The version that the first line names; "1" if it names none. */
export function claimedVersion(bytes: Uint8Array): string {
  const start = String.fromCharCode(...bytes.subarray(0, firstLineBytesMax));
  return /^ovid [a-z]+ ([0-9]+) /.exec(start)?.[1] ?? "1";
}
