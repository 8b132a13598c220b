// Infers dependencies from reads of lists. A list shows the order of all appends so far, so the
// longest read of a key orders its versions, and each other read names one of them.

import type { Json } from "../../../core/data/data.ts";
import {
  endUs,
  type IsolationEvidence,
  type KeyUse,
  type Read,
  shown,
  successorsMax,
  type TransactionWrite,
} from "./evidence.ts";
import { forbids, type Rules } from "./models.ts";

const listOf = ({ value }: Read): readonly Json[] => Array.isArray(value) ? value : [];

export function examineList(use: KeyUse, evidence: IsolationEvidence, rules: Rules): void {
  const { key, reads, writes } = use;
  let longest: Read | undefined;
  for (const read of reads) {
    examineElements(use, read, evidence);
    examineOwn(key, read, evidence);
    if (longest === undefined || listOf(read).length > listOf(longest).length) longest = read;
  }
  evidence.findLostUpdate(use);
  if (longest === undefined) return;
  const witness = longest;
  const list = listOf(longest);
  const stray = reads.find((read) => listOf(read).some((value, index) => value !== list[index]));
  if (stray !== undefined) {
    return evidence.flaw(
      "incompatible-order",
      (name) =>
        `${name(stray.txn)} read ${shown(stray.value)} in ${key} and ${name(witness.txn)} read ` +
        `${shown(list)}, but neither list begins with the other`,
    );
  }
  const seen = new Set(list);
  const versions = list.flatMap((value) => writes.get(value) ?? []);
  // A list with a duplicate, or with an element that was never appended, gives no order of appends.
  if (versions.length !== seen.size || seen.size !== list.length) return;
  // Appends that were never read come after all that were. Weak models skip this inference, since
  // they let replicas disagree.
  const unseen = !forbids(rules, "G-single") ? [] : [...writes.values()]
    .filter(({ txn, value }) => txn.fate === "done" && !seen.has(value))
    .sort((a, b) => endUs(a.txn) - endUs(b.txn)).slice(0, successorsMax);
  const after = (length: number): readonly TransactionWrite[] =>
    length < versions.length ? versions.slice(length, length + 1) : unseen;
  for (const [index, { txn, value }] of versions.entries()) {
    for (const next of after(index + 1)) {
      evidence.depend(
        "ww",
        txn,
        next.txn,
        (name) =>
          `${name(txn)} appended ${shown(value)} to ${key} before ${name(next.txn)} appended ` +
          `${shown(next.value)}, as ${name(witness.txn)} read ${shown(list)}`,
      );
    }
  }
  for (const read of reads) {
    for (const next of after(listOf(read).length)) {
      evidence.depend(
        "rw",
        read.txn,
        next.txn,
        (name) =>
          `${name(read.txn)} read ${shown(read.value)} in ${key}, without the ` +
          `${shown(next.value)} that ${name(next.txn)} appended`,
      );
    }
  }
}

function examineElements(use: KeyUse, read: Read, evidence: IsolationEvidence): void {
  const seen = new Set<Json>();
  let last: TransactionWrite | undefined;
  for (const value of listOf(read)) {
    if (seen.has(value)) {
      evidence.flaw(
        "duplicate-elements",
        (name) =>
          `${name(read.txn)} read ${shown(read.value)} in ${use.key}, ` +
          `but ${shown(value)} was appended only once`,
      );
    }
    seen.add(value);
    const before = last;
    const write = evidence.source(use, read, value);
    if (before?.txn.fate === "refused" && write?.txn.fate === "done") {
      evidence.flaw(
        "dirty-update",
        (name) =>
          `${name(before.txn)} failed, but ${name(write.txn)} appended ${shown(value)} to ` +
          `${use.key} after its ${shown(before.value)}, as ${name(read.txn)} read ${
            shown(read.value)
          }`,
      );
    }
    last = write;
  }
  if (last !== undefined) evidence.readFrom(use.key, read, last);
}

/**
 * Checks internal consistency: a read must equal the transaction's previous read, if there is one,
 * plus what it has appended since.
 */
function examineOwn(key: string, read: Read, evidence: IsolationEvidence): void {
  const { previous, written, txn } = read;
  const list = listOf(read);
  const since = written.slice(previous?.written.length).map(({ value }) => value);
  const expected = previous === undefined ? since : [...listOf(previous), ...since];
  const start = previous === undefined ? Math.max(0, list.length - expected.length) : 0;
  const isRight = list.length === start + expected.length &&
    expected.every((value, index) => value === list[start + index]);
  if (isRight) return;
  evidence.flaw(
    "internal",
    (name) =>
      `${name(txn)} read ${shown(read.value)} in ${key}, but after its own steps the list must ` +
      `${previous === undefined ? "end with" : "be"} ${shown(expected)}`,
  );
}
