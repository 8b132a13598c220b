// What the merging of pages and of counts have in common. A "part" is one shard's share of a result.

import type { AnyMessage } from "../../../core/contract/agent.ts";
import { InspectionRefusal } from "../../../core/host/inspect/refusal.ts";
import type { FilterVerdict, Relay } from "../../../core/messages/inspection.ts";

/** What one shard is asked: the fields that differ from the caller's question, and its relay. */
export interface PartQuestion {
  readonly fields?: Omit<AnyMessage, "type">;
  readonly found?: Relay["found"];
}

/** What one shard has answered. */
export type ShardAnswer = Pick<Relay, "found" | "verdicts">;

/** The mistakes that one shard sees in a question. Another shard may know better. */
export interface Doubts {
  readonly problems: readonly string[] | undefined;
  readonly verdicts: readonly FilterVerdict[] | undefined;
}

/**
 * @param all The doubts of every shard, in the order of the shards.
 * @throws {Refusal} for a mistake that no shard rules out.
 */
export function refuseMistakes(all: readonly Doubts[]): void {
  // A shard gives no verdicts if the filter has a match there.
  const judged = all.every(({ verdicts }) => verdicts !== undefined) ? all[0]?.verdicts ?? [] : [];
  for (const at of judged.keys()) {
    const verdicts = all.map(({ verdicts }) => verdicts?.[at]);
    const mistake = verdicts.findLast((verdict) => typeof verdict === "string");
    if (mistake !== undefined && !verdicts.includes(true)) throw new InspectionRefusal(mistake);
  }
  const shared = all.at(-1)?.problems?.find((problem) =>
    all.every(({ problems }) => problems?.includes(problem))
  );
  if (shared !== undefined) throw new InspectionRefusal(shared);
}
