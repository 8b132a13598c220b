// Adds up the shards' parts of one step of a count. Each shard goes on from a place of its own, and
// the caller carries these places to the next step.

import type { IndexValue } from "../../../core/contract/index_fields.ts";
import { formatSum, readSum, type SumFields } from "../../../core/data/exact_sum.ts";
import { jsonLength, lengths } from "../../../core/data/lengths.ts";
import type { Counted } from "../../../core/host/inspect/counts.ts";
import { type Inspections, partShards, type Results } from "../../../core/messages/inspection.ts";
import { type Doubts, type PartQuestion, refuseMistakes, type ShardAnswer } from "./parts.ts";

export interface CountMerge {
  readonly kind: "count";
  readonly round: "count";
  readonly isRestarted: boolean;
  /** Where each shard goes on; null once it is counted. */
  readonly places: (string | null)[];
  /** The shards that this step asks. */
  readonly asked: readonly number[];
  readonly doubts: (Doubts | null)[];
  count: number;
  readonly counts: Map<IndexValue, number>;
  /** Undefined unless the question has `sum`. */
  sum: Pick<Results["ovid.count"], keyof SumFields> | undefined;
  /** The length of the result, and how many parts it has. */
  length: number;
  added: number;
}

export function beginCount({ resume, sum }: Inspections["ovid.count"], shards: number): CountMerge {
  const start = resume?.places?.length === shards ? resume : undefined;
  const places = [...start?.places ?? Array<string>(shards).fill("")];
  return {
    kind: "count",
    round: "count",
    isRestarted: resume !== start,
    places,
    asked: [...places.keys()].filter((shard) => places[shard] !== null).slice(0, start?.window),
    doubts: Array(shards).fill(null),
    count: 0,
    counts: new Map(),
    sum: sum === undefined ? undefined : formatSum(0n),
    length: jsonLength(places),
    added: 0,
  };
}

export function countQuestionFor({ places }: CountMerge, shard: number): PartQuestion {
  return { fields: { resume: { shard: 0, shards: partShards, from: places[shard] ?? "" } } };
}

/** Whether a shard has only indexed recent changes, and must be asked again. */
export function hasNotBegun(
  { places }: CountMerge,
  shard: number,
  { found }: ShardAnswer,
): boolean {
  const { count, resume } = found as Counted;
  return count === 0 && resume?.from === places[shard];
}

/** Adds a part, unless the result has no room for it. Its shard then stays at its place. */
export function addCountPart(
  merge: CountMerge,
  shard: number,
  { found, verdicts }: ShardAnswer,
): void {
  const part = found as Counted;
  const { count, counts, resume, problems } = part;
  merge.doubts[shard] = { problems, verdicts };
  const fresh = counts.filter(([value]) => !merge.counts.has(value));
  const growth = jsonLength([fresh, resume?.from]);
  if (merge.added > 0 && merge.length + growth > lengths.part) return;
  merge.length += growth;
  merge.added++;
  merge.count += count;
  if (merge.sum !== undefined) merge.sum = formatSum(readSum(merge.sum) + readSum(part));
  for (const [value, more] of counts) {
    merge.counts.set(value, (merge.counts.get(value) ?? 0) + more);
  }
  merge.places[shard] = resume?.from ?? null;
}

/** @throws {Refusal} if the question has a mistake. */
export function countResultOf(merge: CountMerge): Results["ovid.count"] {
  const { count, counts, sum, places, doubts, added, isRestarted } = merge;
  if (doubts.every((each) => each !== null)) refuseMistakes(doubts);
  // The window keeps the next step from asking for many more parts than it has room for.
  const resume = { shard: 0, shards: 0, from: "", places, window: Math.max(1, 2 * added) };
  return {
    count,
    counts: [...counts],
    ...sum,
    ...isRestarted && { isRestarted },
    ...places.some((place) => place !== null) && { resume },
  };
}
