// A query with its right answer, which plain code has computed from all entities. Every product
// must give that answer, so the products also agree with each other.

import { isDeepStrictEqual } from "node:util";

/** The number of entities for each value of a field. */
export type CountsByValue = Readonly<Record<string, number>>;

type KeyedEntries = readonly { readonly key: string }[];

type QueryAnswer = number | CountsByValue | KeyedEntries;

/** `Lists` is a product's interface to one set of entities. */
export interface CheckedQuery<Lists> {
  readonly title: string;
  readonly expected: QueryAnswer;
  run(lists: Lists): Promise<QueryAnswer>;
}

export function countValues(values: readonly string[]): CountsByValue {
  const counts: Record<string, number> = {};
  for (const value of values) counts[value] = (counts[value] ?? 0) + 1;
  return counts;
}

/** @throws {Error} unless the whole answer is right. */
export async function checkWhole<Lists>(query: CheckedQuery<Lists>, lists: Lists): Promise<void> {
  requireEqual(query.title, await query.run(lists), query.expected);
}

/**
 * Compares only the keys of a page, since a comparison of its contents would slow the driver down.
 *
 * @throws {Error} if the answer is wrong.
 */
export async function checkQuickly<Lists>(query: CheckedQuery<Lists>, lists: Lists): Promise<void> {
  const outlineOf = (answer: QueryAnswer): unknown =>
    Array.isArray(answer) ? answer.map(({ key }) => key).join() : answer;
  requireEqual(query.title, outlineOf(await query.run(lists)), outlineOf(query.expected));
}

function requireEqual(title: string, found: unknown, expected: unknown): void {
  if (isDeepStrictEqual(found, expected)) return;
  throw new Error(
    `Wrong answer for ${title}: ${JSON.stringify(found)}, expected ${JSON.stringify(expected)}`,
  );
}
