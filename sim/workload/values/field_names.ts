// What the name of a field says about its value. Schemas do not tell an id from a title, nor which
// ids belong together.

/** How many names each function of `cached` remembers. */
const namesMax = 10_000;

/** Caches a function of a name alone. Each step and each request asks it for all known values. */
function cached<T>(read: (field: string) => T): (field: string) => T {
  const known = new Map<string, T>();
  return (field) => {
    if (known.size >= namesMax) known.clear();
    return known.getOrInsertComputed(field, read);
  };
}

/**
 * The words of a name, each in lower case and in the singular: `expectedVersions` has "expected"
 * and "version".
 */
const wordsOf = cached((field): readonly string[] =>
  (field.match(/[A-Z]{2,}s?(?![a-z])|[A-Za-z][a-z]*/g) ?? [])
    .map((word) => word.toLowerCase().replace(/(?<=..)ies$/, "y").replace(/(?<=.[^su])s$/, ""))
);

const hasEnding = (pattern: RegExp) => cached((field) => pattern.test(wordsOf(field).join("_")));

/** Whether a field has a time of day. */
export const isTime: (field: string) => boolean = hasEnding(
  /(^|_)(at|until|when|deadline|due|time|timestamp|date|expire|expiry|not_before)(_ms)?$/,
);

/** Whether a field names an entity, or a part of one. */
export const isId: (field: string) => boolean = hasEnding(/(^|_)(id|key|to|from|by)$/);

/** Whether a field holds something that a service gives out and expects back, such as a token. */
export const isCredential: (field: string) => boolean = hasEnding(
  /(^|_)(token|code|pin|otp|secret|nonce|password|version|revision|rev|etag|ref|reference|receipt|ticket|cursor)$/,
);

/** Whether a field has an amount of money, or a duration. Those are often large numbers. */
export const isLarge = (field: string): boolean =>
  wordsOf(field).some((word) =>
    /^(cent|amount|price|total|balance|cost|fee|limit|budget|salary|ms|second|byte)$/.test(word)
  );

/** Whether a field has a date of birth. */
export const isBirth = (field: string): boolean => /birth|born|^dob$/i.test(field);

/** What a field is about: `listing` for `listingId`. Empty for a plain `id`. */
export const subjectOf: (field: string) => readonly string[] = cached((field) =>
  wordsOf(field).filter((word) => !/^(id|key|uuid)$/.test(word))
);

/** From 0 to 1: how likely two fields with these subjects have the same kind of value. */
export function likenessOf(first: readonly string[], second: readonly string[]): number {
  const shared = first.filter((word) => second.includes(word)).length;
  if (shared === 0) return 0;
  if (shared === first.length && shared === second.length) return 1;
  return shared === Math.min(first.length, second.length) || first.at(-1) === second.at(-1)
    ? 0.6
    : 0.2;
}
