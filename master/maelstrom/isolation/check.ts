// Checks a history of transactions against a consistency model, and describes what it finds. It
// follows Elle (Kingsbury and Alvaro, 2020): it infers only dependencies that every explanation of
// the answers has, so it never rejects a correct history.

import type { Json } from "../../../core/data/data.ts";
import { assert } from "../../../core/error.ts";
import type { Call } from "../../../sim/checker/history.ts";
import { formatMs } from "../../../sim/world/event.ts";
import { asked, fateOf, finding, listed, type WorkloadViolation } from "../workload.ts";
import { type Cycle, findCycle } from "./cycles.ts";
import {
  byKey,
  IsolationEvidence,
  type KeyUse,
  type MicroOperation,
  type Sentence,
  shown,
  type Txn,
} from "./evidence.ts";
import { type Anomaly, type CycleKind, flaws, models, type Rules } from "./models.ts";

/** What a key holds: a list or a register. */
export interface Datatype {
  /** The name of the step that writes. */
  readonly verb: string;
  /** Normalizes the value that a read returned; undefined if it is not a valid value. */
  valueOf(answer: Json): Json | undefined;
  examine(use: KeyUse, evidence: IsolationEvidence, rules: Rules): void;
}

const meanings: Readonly<Record<Anomaly | CycleKind, string>> = {
  "unwritten-value": "a read of a value that was never written",
  "duplicate-elements": "an append that took effect twice",
  "dirty-update": "a write on top of one that failed",
  "G1a": "a read of a write that failed",
  "G1b": "a read from the middle of another transaction",
  "future-read": "a read of the transaction's own later write",
  "internal": "a transaction that contradicts itself",
  "lost-update": "two updates of the same version",
  "incompatible-order": "two reads that disagree about the appends",
  "G0": "writes in an impossible order",
  "G1c": "reads and writes in an impossible order",
  "G-single": "a read that missed an earlier write",
  "G-nonadjacent": "reads that saw writes in different orders",
  "G2-item": "transactions that missed each other's writes, as in a write skew",
};

/** How many dependencies of a cycle are explained. */
const explainedMax = 30;

/**
 * Finds an anomaly in the calls that the model forbids.
 *
 * @param calls All calls, in the order of invocation.
 */
export function checkTransactions(
  calls: readonly Call[],
  datatype: Datatype,
  model: string,
): WorkloadViolation | undefined {
  const rules = models.get(model);
  assert(rules !== undefined, "the model of a run is known");
  const txns: Txn[] = [];
  for (const [index, call] of calls.entries()) {
    const steps = stepsOf(call, datatype);
    if (steps === undefined) {
      return finding("safety", "This answer is not the transaction with its reads filled in", [
        call,
      ]);
    }
    txns.push({ index, call, fate: fateOf(call), steps });
  }
  const evidence = new IsolationEvidence();
  for (const use of byKey(txns)) datatype.examine(use, evidence, rules);
  const found = flaws.flatMap((flaw) => {
    const sentence = evidence.flaws.get(flaw);
    if (sentence === undefined || !rules.flaws.includes(flaw)) return [];
    return { name: String(flaw), meaning: meanings[flaw], sentences: [sentence] };
  });
  const cycle = findCycle(txns, evidence.dependencies, rules);
  if (cycle !== undefined) {
    const name = cycle.order === "data" ? cycle.kind : `${cycle.kind}-${cycle.order}`;
    found.push({ name, meaning: meanings[cycle.kind], sentences: explain(cycle) });
  }
  const [first, ...more] = found;
  if (first === undefined) return undefined;
  const labels = new Map<Txn, string>();
  const label = (txn: Txn) => labels.getOrInsert(txn, `T${labels.size + 1}`);
  const sentences = first.sentences.map((sentence) => sentence(label));
  const lines = [
    `The history is not ${model}: ${first.name}, ${first.meaning}`,
    ...Array.from(labels, ([txn, name]) => `  ${name}  ${txnLine(txn)}`),
    ...sentences,
    ...more.length === 0 ? [] : [`Also found: ${more.map(({ name }) => name).join(", ")}`],
  ];
  return { kind: "safety", lines, clash: [...labels.keys()].map(({ call }) => call), others: [] };
}

/**
 * The steps of a transaction; undefined if the answer is not the request with its reads filled in.
 */
function stepsOf(call: Call, datatype: Datatype): MicroOperation[] | undefined {
  const request = partsOf(asked(call, "txn")).map(partsOf)
    .map(([verb, key = null, value = null]) => ({ isRead: verb === "r", key, value }));
  if (fateOf(call) !== "done") return request.filter(({ isRead }) => !isRead);
  const answer = listed(call, "txn");
  if (answer.length !== request.length) return undefined;
  for (const [index, step] of request.entries()) {
    const [verb, key, value = null] = partsOf(answer[index]);
    if (verb !== (step.isRead ? "r" : datatype.verb) || key !== step.key) return undefined;
    const found = step.isRead ? datatype.valueOf(value) : value;
    if (found === undefined || (!step.isRead && found !== step.value)) return undefined;
    step.value = found;
  }
  return request;
}

const partsOf = (value: Json | undefined): readonly Json[] => Array.isArray(value) ? value : [];

function explain({ dependencies }: Cycle): Sentence[] {
  const sentences = dependencies.slice(0, explainedMax).map(
    ({ from, to, why }): Sentence => (name) =>
      `${name(from)} must come before ${name(to)}: ${why(name)}`,
  );
  const rest = dependencies.length - sentences.length;
  if (rest > 0) sentences.push(() => `${rest} more such steps lead back to T1`);
  return [...sentences, () => "So T1 must come before itself"];
}

function txnLine({ call, fate }: Txn): string {
  const until = call.returnUs === undefined ? "" : formatMs(call.returnUs);
  const steps = shown(fate === "done" ? listed(call, "txn") : asked(call, "txn"), 240);
  const end = { done: "", refused: "  failed", unknown: "  no answer" }[fate];
  return `${call.client}  ${formatMs(call.invokeUs)}..${until} ms  ${steps}${end}`;
}
