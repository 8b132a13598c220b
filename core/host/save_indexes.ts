// Saves the indexes of a box that stops gracefully. Real and simulated boxes share this code.
//
// The journal has every change, but only the present code can compute the fields of the changed
// entities. If the next start has code that fails for one of them, its fields are unknown
// (index/unindexed.ts). A store that no snapshot names is rebuilt by that start, so it needs a
// snapshot as well as a flush.

import type { CommitPath } from "./commit.ts";
import type { Host } from "./host.ts";

/** The timeout of {@linkcode saveIndexes}. A stop calls it before and after its handover. */
const saveMsMax = 1500;

const pollMs = 5;

/**
 * Writes the changes so far to the stores, if an index lacks any, and waits until that is done or
 * the timeout. Each yielded value is a number of milliseconds to sleep.
 */
export function* saveIndexes(
  host: Pick<Host, "stored">,
  commit: Pick<CommitPath, "compact" | "flushAll">,
  now: () => number,
): Generator<number, void> {
  const indexed = [...host.stored.keys()]
    .filter((data) => data.index.isUsed && !data.isBlank && data.damage === undefined);
  const areNamed = () => indexed.every(({ snapshot }) => snapshot.naming === "done");
  let isFlushed = indexed.every((data) => !data.isChanged && data.flushed === data.begun);
  const until = now() + saveMsMax;
  if (indexed.some(({ snapshot }) => snapshot.naming === "none")) commit.compact();
  if (!isFlushed) commit.flushAll(() => isFlushed = true);
  while (!(isFlushed && areNamed()) && now() < until) yield pollMs;
}
