// What the answers to transactions prove: anomalies, and which transaction must come before which.

import type { Json } from "../../../core/data/data.ts";
import { printable } from "../../../core/text/escape.ts";
import type { Call } from "../../../sim/checker/history.ts";
import type { Anomaly, TransactionOrder } from "./models.ts";

/**
 * A step of a transaction. Within a key, each value is written only once, so a read identifies its
 * writer.
 */
export interface MicroOperation {
  readonly isRead: boolean;
  readonly key: Json;
  readonly value: Json;
}

export interface Txn {
  /** The index among all transactions, which are in the order of invocation. */
  readonly index: number;
  readonly call: Call;
  readonly fate: "done" | "refused" | "unknown";
  /** The transaction's steps; only its writes unless `fate` is "done". */
  readonly steps: readonly MicroOperation[];
}

/**
 * A sentence that is built only if it is shown. `name` returns a transaction's label in the report.
 */
export type Sentence = (name: (txn: Txn) => string) => string;

/** Why one transaction must come before another. */
export interface Dependency {
  readonly from: Txn;
  readonly to: Txn;
  /**
   * `ww`: `to` overwrote what `from` wrote. `wr`: `to` read what `from` wrote. `rw`: `to` overwrote
   * what `from` read. `ended`: `from` ended before `to` began.
   */
  readonly kind: "ww" | "wr" | "rw" | "ended";
  /** The order that this dependency assumes. */
  readonly order: TransactionOrder;
  readonly why: Sentence;
}

export interface TransactionWrite {
  readonly txn: Txn;
  readonly value: Json;
  /** The index of this step in its transaction. */
  readonly position: number;
  /** Whether this is the transaction's last write to the key. */
  isFinal: boolean;
}

export interface Read {
  readonly txn: Txn;
  readonly value: Json;
  readonly position: number;
  /** The transaction's previous read of the key. */
  readonly previous: Read | undefined;
  /** What the transaction has written to the key before this read. */
  readonly written: readonly TransactionWrite[];
  /** The transaction's last write to the key, before or after this read. */
  final: TransactionWrite | undefined;
}

/** All reads and writes of one key. */
export interface KeyUse {
  /** The key as a report names it, such as `key 3`. */
  readonly key: string;
  readonly writes: Map<Json, TransactionWrite>;
  readonly reads: Read[];
}

/**
 * How many later writes a read or a version is compared with. Omitting dependencies never rejects a
 * correct history, and the limit keeps the cost linear. By default no key has more writes than
 * this.
 */
export const successorsMax = 16;

export class IsolationEvidence {
  /** The first example of each anomaly. */
  readonly flaws: Map<Anomaly, Sentence> = new Map();
  readonly dependencies: Dependency[] = [];

  flaw(flaw: Anomaly, sentence: Sentence): void {
    if (!this.flaws.has(flaw)) this.flaws.set(flaw, sentence);
  }

  depend(
    kind: Dependency["kind"],
    from: Txn,
    to: Txn,
    why: Sentence,
    order: TransactionOrder = "data",
  ): void {
    if (from === to || from.fate === "refused" || to.fate === "refused") return;
    this.dependencies.push({ from, to, kind, order, why });
  }

  /** Finds the write of a value that a read has seen, and records any anomaly in seeing it. */
  source(
    { key, writes }: KeyUse,
    { txn, position }: Read,
    value: Json,
  ): TransactionWrite | undefined {
    const write = writes.get(value);
    const saw: Sentence = (name) => `${name(txn)} saw ${shown(value)} in ${key}`;
    if (write === undefined || write.txn.call.invokeUs > endUs(txn)) {
      this.flaw("unwritten-value", (name) => `${saw(name)}, which no transaction had written`);
      return undefined;
    }
    if (write.txn.fate === "refused") {
      this.flaw("G1a", (name) => `${saw(name)}, but ${name(write.txn)}, which wrote it, failed`);
    } else if (write.txn === txn && write.position > position) {
      this.flaw("future-read", (name) => `${saw(name)} before it wrote that itself`);
    }
    return write;
  }

  /** Notes that `write` is the last one that `read` has seen. */
  readFrom(key: string, { txn, value }: Read, write: TransactionWrite): void {
    if (write.txn === txn) return;
    const saw: Sentence = (name) => `${name(txn)} read ${shown(value)} in ${key}`;
    const wrote: Sentence = (name) => `${name(write.txn)} wrote ${shown(write.value)}`;
    this.depend("wr", write.txn, txn, (name) => `${wrote(name)}, and ${saw(name)}`);
    if (write.isFinal) return;
    this.flaw("G1b", (name) => `${saw(name)}, but ${wrote(name)} and then wrote that key again`);
  }

  /** Looks for two transactions that read the same version of a key, and then both wrote it. */
  findLostUpdate({ key, reads }: KeyUse): void {
    const updaters = new Map<string, Txn>();
    for (const { txn, value, previous, written, final } of reads) {
      if (final === undefined || previous !== undefined || written.length > 0) continue;
      const version = JSON.stringify(value);
      const other = updaters.get(version);
      updaters.set(version, txn);
      if (other === undefined) continue;
      this.flaw(
        "lost-update",
        (name) =>
          `${name(other)} and ${name(txn)} both read ${
            shown(value)
          } in ${key} and then wrote it, ` +
          "so neither saw the other's write",
      );
    }
  }
}

/** The time by which a transaction had certainly ended. */
export const endUs = ({ call }: Txn): number => call.returnUs ?? Number.MAX_SAFE_INTEGER;

/** Groups the steps of all transactions by key. */
export function byKey(txns: readonly Txn[]): Iterable<KeyUse> {
  const uses = new Map<Json, KeyUse>();
  for (const txn of txns) {
    for (const [key, steps] of Map.groupBy(txn.steps.entries(), ([, step]) => step.key)) {
      const use: KeyUse = uses.get(key) ??
        { key: `key ${shown(key)}`, writes: new Map(), reads: [] };
      uses.set(key, use);
      const reads: Read[] = [];
      let written: readonly TransactionWrite[] = [];
      for (const [position, { isRead, value }] of steps) {
        if (isRead) {
          reads.push({ txn, value, position, previous: reads.at(-1), written, final: undefined });
        } else written = [...written, { txn, value, position, isFinal: false }];
      }
      const final = written.at(-1);
      if (final !== undefined) final.isFinal = true;
      for (const write of written) use.writes.set(write.value, write);
      for (const read of reads) use.reads.push(Object.assign(read, { final }));
    }
  }
  return uses.values();
}

/**
 * Formats a value for a report. A long one is cut in the middle, since lists differ at their end.
 */
export function shown(value: Json, lengthMax = 80): string {
  const text = printable(JSON.stringify(value));
  const half = lengthMax >> 1;
  return text.length > lengthMax ? `${text.slice(0, half)}...${text.slice(-half)}` : text;
}
