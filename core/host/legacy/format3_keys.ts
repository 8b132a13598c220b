// Idempotency keys in ledgers of format 3. The gateway of 8cd9f530 read the UTF-8 of a key as Latin-1, and kept the
// escapes of a quoted key.

/** The other spellings under which format 3 may have stored the answer for a key. */
export function format3Spellings(key: string): string[] {
  if (!/["\\\x80-\uffff]/.test(key)) return [];
  const misread = String.fromCharCode(...new TextEncoder().encode(key));
  return [misread, misread.replace(/["\\]/g, "\\$&")];
}
