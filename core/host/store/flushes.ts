// Schedules the flushes that write buffered changes to a box's stores. This is part of the commit
// path, so real and simulated boxes share it. The stages of a flush are:
//
//   begin -> encode, in slices -> wait for the journal's fsync -> write one transaction -> end
//
// A flush must wait for the fsync (the write-ahead rule). Otherwise:
//
//   1. A store gets the changes of records 1 to 10, of which only 8 are durable. The power fails.
//   2. The box's other agents restart without what they did after record 8, though this store holds
//      the consequences.
//   3. The agent appends two different records as 9 and 10. The next restart skips them, since the
//      store seems to have them.

import type { Note } from "../../messages/envelope.ts";
import { assert, messageOf } from "../../error.ts";
import type { AgentId } from "../../id.ts";
import { isStoreError, lengthOfValues, type RowChange, type Store } from "../../store.ts";
import type { KeyedData } from "./keyed_data.ts";
import { type StoreRules, storeRules } from "./rules.ts";

/** The operations that a box provides to {@linkcode Flushes}. */
export interface FlushDuties {
  /** The data of the agents that have a store. */
  stored(): ReadonlyMap<KeyedData, AgentId>;
  /**
   * Starts to write a transaction. Calls `done` without an argument when it is durable, with a
   * reason if it must be retried, or with an error if the store is damaged.
   */
  write(
    store: Store,
    changes: readonly RowChange[],
    done: (failure?: string | Error) => void,
  ): void;
  /** Calls `act` between two steps, after at least `ms`, unless the box has stopped by then. */
  after(ms: number, act: () => void): void;
  /** The `KeyedData.load` at which a flush is due; default 1. */
  dueLoad?(): number;
  /** A multiplier on how many rows may change before a flush is due; default 1. */
  rowsFactor?(): number;
  /** Asks for the transactions that are being written, and the next ones, to go at full speed. */
  hurry?(): void;
  /** Called when a flush is given up, so that a snapshot that waits for it fails. */
  abandoned?(): void;
  /** Called after a flush. Steps the host if backpressure from a store has held messages back. */
  resume(): void;
  note(note: Note): void;
}

/** What flushes need of the commit path. */
interface FlushPath {
  /** How many writes were appended to the journal. The first `synced()` of them are durable. */
  written(): number;
  synced(): number;
  /** Called when a flush has ended. */
  ended(): void;
}

export interface FlushOptions {
  readonly rules: StoreRules;
  /** The base size of a slice: how many characters are encoded before handlers may run again. */
  readonly sliceLength: number;
  /**
   * How long a store must be idle before its changes are flushed even though no flush is due.
   * Infinity disables idle flushes.
   */
  readonly idleMs: number;
  /** The delay before a failed transaction is retried. */
  readonly retryMs: number;
  /**
   * A jitter factor, at most 1, on the load and the idle time that trigger a flush. Replicas have
   * equal changes, so different factors keep them from all flushing at the same moment.
   */
  readonly dueShare: number;
}

export const flushDefaults: FlushOptions = {
  rules: storeRules,
  sliceLength: 40_000,
  idleMs: 1000,
  retryMs: 1000,
  dueShare: 1,
};

/** How many times `sliceLength` is added to a slice for each unit of `KeyedData.load`. */
const sliceGrowth = 4;

/**
 * A long flush that nothing waits for is throttled ("paced"). After `lengthMin` characters, and
 * while the load is below `loadMax`, its slices shrink to `share` of `sliceLength`, with a pause of
 * `restMs` between them.
 */
const pacing = { lengthMin: 40_000, loadMax: 0.1, share: 1 / 4, restMs: 1 };

/** From this load on, the next flush is near, and the running one is written at full speed. */
export const hurryLoad = 1 / 2;

/** Each time this many characters go into a flush, the next idle flush waits another `idleMs`. */
const idleLength = 1_000_000;

/**
 * How many idle timeouts may pass without a pause in the records before a flush starts anyway.
 * After a large flush, the limit is scaled up.
 */
const idleWaitsMax = 10;

/**
 * How many idle timeouts minor changes wait, unless the disk is short of space. Even a transaction
 * of one row writes about 50 kB, and a box may have a store for each of many shards.
 */
const minorWaits = 60;

/** The interval at which a flush to a damaged store checks whether its agent has restarted. */
const salvagePollMs = 20;

interface Flush {
  readonly agent: AgentId;
  /** How many journal writes must be durable before the flush is written. */
  readonly writes: number;
  /** The encoded changes, while they wait for the journal's fsync. */
  transaction: readonly RowChange[] | undefined;
  length: number;
  /** Runs the next slice of a throttled flush. Set only during the pause between two slices. */
  wake?: (() => void) | undefined;
}

/** A pending `flushAll`: `done` runs once each store in `needs` has finished that many flushes. */
interface Waiter {
  readonly needs: readonly (readonly [data: KeyedData, agent: AgentId, flushes: number])[];
  readonly done: () => void;
  readonly isUrgent: () => boolean;
}

export class Flushes {
  readonly #duties: FlushDuties;
  readonly #options: FlushOptions;
  readonly #path: FlushPath;
  readonly #flushes = new Map<KeyedData, Flush>();
  /** The stores that have a timer running for an idle flush. */
  readonly #idleTimers = new Set<KeyedData>();
  /** The characters in each store's last flush. */
  readonly #lengths = new WeakMap<KeyedData, number>();
  #waiters: Waiter[] = [];

  constructor(
    duties: FlushDuties,
    options: FlushOptions,
    path: FlushPath,
  ) {
    this.#duties = duties;
    this.#options = options;
    this.#path = path;
  }

  /** The data that are being flushed, or that a snapshot waits for. Their agents may have ended. */
  get busy(): KeyedData[] {
    const awaited = this.#waiters.flatMap(({ needs }) => needs.map(([data]) => data));
    return [...this.#flushes.keys(), ...awaited];
  }

  /**
   * Whether a flush is still pending for the store of an agent that has ended. Until it finishes,
   * no other agent may open that store.
   */
  get hasOrphans(): boolean {
    return this.busy.some((data) => !this.#duties.stored().has(data));
  }

  /** Whether at least one store is dirty, and every dirty store is close to its flush threshold. */
  get areNearlyDue(): boolean {
    const changed = [...this.#duties.stored().keys()].filter((data) => data.isChanged);
    return changed.length > 0 &&
      changed.every((data) => data.load >= 0.95 * this.#options.dueShare);
  }

  /** Begins the flushes that are due, and writes the encoded ones whose records are durable. */
  advance(): void {
    if (this.#duties.stored().size + this.#flushes.size + this.#waiters.length === 0) return;
    for (const [data, agent] of this.#duties.stored()) {
      if (data.unwritten !== undefined) this.#adopt(data, agent);
      if (!data.isChanged || this.#flushes.has(data)) continue;
      // What a crash has left unflushed was not due before the crash, so it is not due now.
      data.rowsFactor ??= this.#duties.rowsFactor?.() ?? 1;
      const dueLoad = this.#options.dueShare * (this.#duties.dueLoad?.() ?? 1);
      if (data.load >= dueLoad) this.#begin(data, agent);
      else this.#flushLater(data, agent);
    }
    if (this.#flushes.size + this.#waiters.length === 0) return;
    for (const [data, agent, flushes] of this.#waiters.flatMap(({ needs }) => needs)) {
      if (data.begun < flushes && !this.#flushes.has(data)) this.#begin(data, agent);
    }
    for (const [data, flush] of this.#flushes) {
      // An agent that has ended cannot start again until its flush is over.
      const hasEnded = !this.#duties.stored().has(data);
      if (data.load >= hurryLoad || hasEnded || data.begun <= data.hurriedFlush) {
        this.#duties.hurry?.();
      }
      if (flush.wake !== undefined && !this.#isPaced(data, flush)) {
        this.#duties.after(0, flush.wake);
      }
      this.#writeIfSynced(data, flush);
    }
  }

  /**
   * Flushes all changes so far to the stores, then calls `done`, possibly synchronously.
   *
   * @param isUrgent While it returns true, no flush is paced.
   */
  flushAll(done: () => void, isUrgent = (): boolean => true): void {
    const needs = [...this.#duties.stored()]
      .map(([data, agent]) => [data, agent, data.begun + Number(data.isChanged)] as const)
      .filter(([data, , flushes]) => data.flushed < flushes);
    if (needs.length === 0) return done();
    this.#waiters.push({ needs, done, isUrgent });
    this.advance();
  }

  /**
   * Schedules an idle flush. It is postponed, up to a limit, while records keep coming, since it
   * would write hot entities again and again. It is also postponed while the changes are minor.
   */
  #flushLater(data: KeyedData, agent: AgentId, waits = 1): void {
    const { idleMs, dueShare } = this.#options;
    if (idleMs === Infinity || this.#idleTimers.has(data)) return;
    this.#idleTimers.add(data);
    const { begun, position } = data;
    const factor = 1 + (this.#lengths.get(data) ?? 0) / idleLength;
    // Only the first wait grows with the last flush's size. Later waits are short, so that a pause
    // is noticed soon, and deletes free their disk space.
    this.#duties.after(dueShare * idleMs * (waits === 1 ? factor : 1), () => {
      this.#idleTimers.delete(data);
      if (data.begun === begun && this.#duties.stored().has(data)) {
        const isDue = data.hasMinorChanges && (this.#duties.dueLoad?.() ?? 1) >= 1
          ? waits >= minorWaits
          : data.position === position || waits > (idleWaitsMax - 1) * factor;
        if (isDue) this.#begin(data, agent);
        else this.#flushLater(data, agent, waits + 1);
      }
      this.advance();
    });
  }

  /**
   * Takes over a flush that found the disk full during startup. Its records are already durable.
   */
  #adopt(data: KeyedData, agent: AgentId): void {
    this.#flushes.set(data, { agent, writes: 0, transaction: data.unwritten, length: 0 });
    data.unwritten = undefined;
  }

  #begin(data: KeyedData, agent: AgentId): void {
    // An audit has encoded most rows of a replica already.
    const { length } = data.rows;
    const flush: Flush = { agent, writes: this.#path.written(), transaction: undefined, length };
    this.#flushes.set(data, flush);
    data.rowsFactor = this.#duties.rowsFactor?.() ?? 1;
    const encoding = data.beginFlush();
    const encodeSlice = (): void => {
      if (data.isStopped) return this.#end(data, flush);
      // Each slice blocks requests, so slices are short. They grow as the next flush comes due, so
      // that the store keeps up.
      const isPaced = this.#isPaced(data, flush);
      const factor = isPaced ? pacing.share : 1 + sliceGrowth * Math.min(data.load, 2);
      let slice;
      try {
        slice = runSlice(encoding, factor * this.#options.sliceLength);
      } catch (error) {
        return this.#fail(data, flush, error);
      }
      flush.length += slice.length;
      if (!slice.done) {
        return isPaced ? this.#rest(flush, encodeSlice) : this.#duties.after(0, encodeSlice);
      }
      flush.transaction = slice.result;
      this.#writeIfSynced(data, flush);
    };
    this.#duties.after(0, encodeSlice);
  }

  #isPaced(data: KeyedData, { length }: Flush): boolean {
    return length >= pacing.lengthMin && data.load < pacing.loadMax &&
      data.begun > data.hurriedFlush &&
      !this.#waiters.some(({ isUrgent }) => isUrgent());
  }

  #rest(flush: Flush, nextSlice: () => void): void {
    const wake = flush.wake = () => {
      if (flush.wake !== wake) return;
      flush.wake = undefined;
      nextSlice();
    };
    this.#duties.after(pacing.restMs, wake);
  }

  #writeIfSynced(data: KeyedData, flush: Flush): void {
    const { rules } = this.#options;
    const { transaction, writes } = flush;
    if (transaction === undefined || !rules.mayFlush(writes, this.#path.synced())) return;
    flush.transaction = undefined;
    // `flush.length` counts a row once for each time that it was encoded.
    this.#lengths.set(data, lengthOfValues(transaction));
    this.#write(data, flush, rules.transactionsOf(transaction));
  }

  #write(data: KeyedData, flush: Flush, transactions: readonly (readonly RowChange[])[]): void {
    const [first, ...rest] = transactions;
    if (first === undefined || data.isStopped) return this.#end(data, flush);
    this.#duties.write(data.store, first, (why) => {
      if (why instanceof Error) {
        return this.#fail(data, flush, why, () => this.#write(data, flush, transactions));
      }
      if (why !== undefined && why !== data.refusal) {
        this.#duties.note({ agent: flush.agent, event: "store.refused", detail: why });
      }
      data.noteWrite(why);
      if (why === undefined) this.#write(data, flush, rest);
      else this.#duties.after(this.#options.retryMs, () => this.#write(data, flush, transactions));
    });
  }

  /**
   * Handles an error in a flush. A replica stops using its damaged store, and repairs it from other
   * replicas. An unreplicated store waits for its salvage, if it supports one. Any other error is
   * rethrown, which stops the box.
   */
  #fail(data: KeyedData, flush: Flush, error: unknown, retry?: () => void): void {
    if (!data.group && data.store.awaitsSalvage !== undefined && isStoreError(error)) {
      data.noteWrite(messageOf(error));
      return this.#awaitRestart(data, flush, retry);
    }
    if (data.group === undefined || !isStoreError(error)) throw error;
    data.stop(error);
    this.#end(data, flush);
  }

  /**
   * Keeps a failed flush open, and retries its write if possible, since the running agent still
   * reads the flush's changes from memory. The flush is abandoned once the agent restarts, which
   * replays those changes from the journal.
   */
  #awaitRestart(data: KeyedData, flush: Flush, retry?: () => void, waitedMs = 0): void {
    if (!this.#duties.stored().has(data)) {
      data.entities.forgetObserver();
      data.stop(data.refusal);
      this.#duties.abandoned?.();
      return this.#end(data, flush);
    }
    if (retry !== undefined && waitedMs >= this.#options.retryMs) return retry();
    const again = () => this.#awaitRestart(data, flush, retry, waitedMs + salvagePollMs);
    this.#duties.after(salvagePollMs, again);
  }

  #end(data: KeyedData, flush: Flush): void {
    assert(this.#flushes.get(data) === flush, "only the running flush of a store ends");
    if (data.needsJournal) this.#duties.abandoned?.();
    data.endFlush();
    this.#flushes.delete(data);
    const isMet = ({ needs }: Waiter) => needs.every(([each, , count]) => each.flushed >= count);
    const met = this.#waiters.filter(isMet);
    this.#waiters = this.#waiters.filter((waiter) => !isMet(waiter));
    for (const { done } of met) done();
    this.#path.ended();
    this.#duties.resume();
  }
}

/** Advances work until it ends, or the lengths that it yields add up to `lengthMax`. */
function runSlice<T>(
  work: Generator<number, T>,
  lengthMax: number,
): { readonly length: number; readonly done: boolean; readonly result?: T } {
  let length = 0;
  while (length < lengthMax) {
    const { done, value } = work.next();
    if (done) return { length, done, result: value };
    length += value;
  }
  return { length, done: false };
}
