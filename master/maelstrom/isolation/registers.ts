// Infers dependencies from reads of registers. A write erases what was there, so the order of a
// key's versions is known only in part: null is the first, a transaction writes after it has read,
// and some models add the order in real time.

import {
  endUs,
  type IsolationEvidence,
  type KeyUse,
  type Read,
  type Sentence,
  shown,
  successorsMax,
  type TransactionWrite,
  type Txn,
} from "./evidence.ts";
import type { Rules, TransactionOrder } from "./models.ts";

/** A value that a transaction has left in the register. */
interface Version {
  readonly write: TransactionWrite;
  readonly reads: Read[];
  /** The writes of the transactions that had read this version. */
  readonly updates: TransactionWrite[];
  /** Among this version's writer and readers, the first to end and the last to begin. */
  first: Txn;
  last: Txn;
}

export function examineRegister(use: KeyUse, evidence: IsolationEvidence, rules: Rules): void {
  const { key } = use;
  const versions = versionsOf(use, evidence);
  evidence.findLostUpdate(use);
  const overwrite = (
    read: Read,
    next: TransactionWrite,
    reason: Sentence,
    order?: TransactionOrder,
  ) =>
    evidence.depend(
      "rw",
      read.txn,
      next.txn,
      (name) =>
        `${name(read.txn)} read ${shown(read.value)} in ${key}, and ${name(next.txn)} wrote ` +
        `the later value ${shown(next.value)}${reason(name)}`,
      order,
    );
  const earliest = versions.slice(0, successorsMax);
  for (const read of use.reads) {
    if (read.value !== null || read.written.length > 0) continue;
    for (const { write } of earliest) overwrite(read, write, () => "");
  }
  for (const [index, { write, reads, updates, first }] of versions.entries()) {
    const reason = () => ` after reading ${shown(write.value)}`;
    for (const next of updates.slice(0, successorsMax)) {
      evidence.depend(
        "ww",
        write.txn,
        next.txn,
        (name) =>
          `${name(write.txn)} wrote ${shown(write.value)} to ${key}, and ${name(next.txn)} ` +
          `wrote ${shown(next.value)}${reason()}`,
      );
      for (const read of reads) overwrite(read, next, reason);
    }
    if (rules.order !== "realtime" || reads.length === 0) continue;
    // A transaction that begins after a version was seen can read only that version or a later one,
    // and writes a later one.
    for (const next of versions.slice(Math.max(0, index - successorsMax), index + successorsMax)) {
      const later = next.write.txn.call.invokeUs > endUs(first) ? next.write.txn : next.last;
      if (next.write === write || later.call.invokeUs <= endUs(first)) continue;
      const reason: Sentence = (name) =>
        ` (${name(first)} had ended with ${shown(write.value)} before ${name(later)}, ` +
        `which has ${shown(next.write.value)}, began)`;
      for (const read of reads) overwrite(read, next.write, reason, "realtime");
    }
  }
}

/** The versions that were certainly written, sorted by the time at which that became certain. */
function versionsOf(use: KeyUse, evidence: IsolationEvidence): readonly Version[] {
  const versions = new Map<TransactionWrite | undefined, Version>();
  for (const write of use.writes.values()) {
    const { txn, isFinal } = write;
    if (!isFinal || txn.fate === "refused") continue;
    versions.set(write, { write, reads: [], updates: [], first: txn, last: txn });
  }
  for (const read of use.reads) {
    const { txn, value, written, final } = read;
    examineOwn(use.key, read, evidence);
    const write = value === null ? undefined : evidence.source(use, read, value);
    if (write !== undefined) evidence.readFrom(use.key, read, write);
    const version = versions.get(write);
    if (version === undefined || write?.txn === txn || written.length > 0) continue;
    version.reads.push(read);
    if (final !== undefined) version.updates.push(final);
    if (endUs(txn) < endUs(version.first)) version.first = txn;
    if (txn.call.invokeUs > version.last.call.invokeUs) version.last = txn;
  }
  return [...versions.values()].filter(({ first }) => first.fate === "done")
    .sort((a, b) => endUs(a.first) - endUs(b.first));
}

/**
 * Checks internal consistency: a read must return what the transaction itself last wrote or read.
 */
function examineOwn(
  key: string,
  { txn, value, previous, written }: Read,
  evidence: IsolationEvidence,
): void {
  const isWritten = written.length > (previous?.written.length ?? 0);
  const own = isWritten ? written.at(-1) : previous;
  if (own === undefined || own.value === value) return;
  evidence.flaw(
    "internal",
    (name) =>
      `${name(txn)} read ${shown(value)} in ${key}, but it had just ` +
      `${isWritten ? "written" : "read"} ${shown(own.value)} there`,
  );
}
