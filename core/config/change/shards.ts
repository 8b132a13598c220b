// Plans a change of the number of shards. It is a handover from all old shards to all new ones, whose groups have other
// names. So mail that goes by the old map can reach only an old shard, which returns it once it has closed.
// ../../host/transfer/division.ts says what each new shard gets.

import type { DraftEntry } from "../draft.ts";
import { plural, quote } from "../wording.ts";
import { handoverOf } from "./handover.ts";
import type { Planner } from "./migration.ts";

const offline = 'Add it under a new name, and copy its data with a program: see "Share the load" ' +
  "in docs/boxes.md";

/** Plans a change to, from or of `shard`, also together with other boxes. */
export const planShards: Planner = (relocation) => {
  const { before: { entry: was }, after: { entry: now }, definition } = relocation;
  if (was.shard?.into === now.shard?.into && was.shard?.by === now.shard?.by) return undefined;
  const change = `${now.id} would go from ${shardsOf(was)} to ${shardsOf(now)}`;
  const { keyedBy } = definition ?? {};
  if (keyedBy === undefined) {
    const found = `${change}, but its type has no keyedBy, so its data cannot be divided by keys`;
    return { found, advice: offline };
  }
  if ([was, now].some(({ shard }) => shard !== undefined && shard.by !== keyedBy)) {
    return { found: `${change}, but its type is keyed by ${quote(keyedBy)}`, advice: offline };
  }
  return handoverOf(relocation);
};

function shardsOf({ shard }: DraftEntry): string {
  if (shard === undefined) return "no shards";
  return `${plural(shard.into, "shard")} by ${quote(shard.by)}`;
}
