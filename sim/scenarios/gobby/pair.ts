// Checks Gobby's conditional writes and transactions from the client's side. Two keys are only ever
// written and deleted together, so every read must find them alike. A write on the condition that a
// key is unchanged must succeed exactly if it is.

import type { KeyEntry } from "../../../agents/gobby/machine/event.ts";
import type { Comparison } from "../../../agents/gobby/machine/operation.ts";
import type { TransactionStepResult } from "../../../agents/gobby/machine/result.ts";
import { pick } from "../../../core/random.ts";
import type { Stage } from "../../search/scenario.ts";
import { resultOf, type ScriptPart } from "./script_runner.ts";

const prefix = "pair.";
const key = `${prefix}a`;
const keys = [key, `${prefix}b`];
const gets = keys.map((key) => ({ kind: "get", key }));

/**
 * Reads the pair, writes it twice on the same condition, and perhaps deletes it. `value` is unique.
 */
export function* changePair(stage: Stage<never>, value: string): ScriptPart<void> {
  const { random, violated } = stage;
  const read = resultOf(yield { ask: { kind: "transaction", if: [], then: gets, else: [] } });
  if (read?.kind !== "transaction") return;
  const seen = entryOfPair(stage, read.results);
  const unchanged = drawComparisons(stage, seen);
  const puts = keys.map((key) => ({ kind: "put", key, value }));
  for (let attempt = 1; attempt <= 2; attempt++) {
    const ask = { kind: "transaction", if: unchanged, then: puts, else: gets };
    const result = resultOf(yield { ask });
    if (result?.kind !== "transaction") return;
    const isRight = result.succeeded
      ? result.results.length === 2 && result.results.every((step) => follows(step, seen))
      : entryOfPair(stage, result.results)?.modifyRevision !== seen?.modifyRevision;
    if (isRight) continue;
    violated(`${JSON.stringify(ask)} gives ${JSON.stringify(result)}`);
  }
  if (random() < 0.6) return;
  const gone = resultOf(yield { ask: { kind: "deleteRange", range: { prefix }, limit: 9 } });
  if (gone?.kind !== "deleted" || (gone.count % 2 === 0 && !gone.more)) return;
  violated(`half of a pair is deleted: ${JSON.stringify(gone)}`);
}

/** Reads a single key, and then writes it twice with the same `ifRevision`. */
export function* changeSingle({ random, violated }: Stage<never>, value: string): ScriptPart<void> {
  const read = resultOf(yield { ask: { kind: "get", key: "single" } });
  if (read?.kind !== "entry") return;
  const ifRevision = read.entry?.modifyRevision ?? 0;
  for (let attempt = 1; attempt <= 2; attempt++) {
    const write = ifRevision > 0 && random() < 0.3 ? { kind: "delete" } : { kind: "put", value };
    const ask = { ...write, key: "single", ifRevision };
    const result = resultOf(yield { ask });
    if (result === undefined) return;
    const isRight = result.kind === "refused"
      ? result.why !== "revisionDiffers" || result.found !== ifRevision
      : result.kind === "deleted"
      ? attempt === 1 && result.count === 1
      : result.kind === "stored" && follows(result, read.entry);
    if (!isRight) violated(`${JSON.stringify(ask)} gives ${JSON.stringify(result)}`);
  }
}

/** Whether a put has stored the version right after that of `entry`. */
function follows(put: TransactionStepResult, entry: KeyEntry | null): boolean {
  return put.kind === "stored" && put.version === (entry?.version ?? 0) + 1;
}

/** The entry of the first key. Fails unless the other one has the same. */
function entryOfPair(
  { violated }: Stage<never>,
  results: readonly TransactionStepResult[],
): KeyEntry | null {
  const [a, b] = results.map((result) => result.kind === "entry" ? result.entry : undefined);
  const withoutKey = (entry?: KeyEntry | null) => JSON.stringify(entry && { ...entry, key: "" });
  if (a !== undefined && withoutKey(a) === withoutKey(b)) return a;
  return violated(`the keys of a pair differ: ${JSON.stringify(results)}`);
}

/** Draws one of several equivalent conditions that the first key still has this entry. */
function drawComparisons({ random }: Stage<never>, entry: KeyEntry | null): Comparison[] {
  if (entry === null) return [{ target: "version", key, is: "less", number: 1 }];
  const ways: Comparison[][] = [
    [{ target: "modifyRevision", key, is: "equal", number: entry.modifyRevision }],
    [{ target: "value", key, is: "equal", value: entry.value }],
    [
      { target: "createRevision", key, is: "less", number: entry.createRevision + 1 },
      { target: "version", key, is: "greater", number: entry.version - 1 },
      { target: "version", key, is: "notEqual", number: 0 },
      { target: "version", key, is: "less", number: entry.version + 1 },
    ],
  ];
  return pick(random, ways) ?? [];
}
