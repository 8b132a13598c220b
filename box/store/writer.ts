// The thread that writes to the stores of a box, so that neither SQLite nor its syncs hold up the agents.

import { assert } from "../../core/error.ts";
import { lengthOfValues, type RowChange, tables } from "../../core/store.ts";
import { type Database, loadModules } from "./database.ts";
import { listScrubParts } from "./lists/scrub.ts";
import { commitParts, commitTo, openToWrite, restartLog } from "./sqlite.ts";
import {
  type Pacer,
  pacerOf,
  requireCopies,
  resetIndex,
  restIn,
  stopWriting,
  syncLog,
  writeAhead,
  type WritePace,
} from "./pacing.ts";
import { shrinkingBy, shrinkStore } from "./shrink.ts";
import { lostChecksum } from "../../core/store_check.ts";
import { scannerOf, type ScrubCursor, scrubSlice } from "./scrub.ts";
import { Thread, type ThreadAnswer, type ThreadHandlers } from "./thread.ts";

/** A request to the writer's thread. A request with only a path closes that store. */
interface Request {
  readonly path: string;
  /** Asks for the result of {@linkcode scrubSlice}. */
  readonly scrub?: ScrubCursor;
  readonly changes?: readonly RowChange[];
  /** How many pages the write-ahead log already has. The checkpoint must copy them too. */
  readonly logPages?: number;
  readonly pace?: WritePace | undefined;
}

/**
 * A leading part of the next request's changes, which gets no answer. The array is flat, since that
 * is copied three times as fast as an array for each change.
 */
interface FirstChanges {
  readonly part: readonly RowChange[number][];
}

type OnPart = (part: readonly RowChange[]) => void;

/** The changes per message to the thread. Copying 1,024 blocks the box for about a millisecond. */
export const partSizes = { hurried: 1024, paced: 128 };

/**
 * A transaction may pause `msPerRow` for each row, and for each `rowLength` characters. It is not
 * paced if that totals less than `msMin`. All pending transactions together pause at most `msMax`.
 * A call of `hurry` suspends pacing for `hurriedMs`.
 */
const pacing = { msPerRow: 0.3, rowLength: 2048, msMin: 20, msMax: 12_000, hurriedMs: 4000 };

const threadParts = {
  ...commitParts,
  ...listScrubParts,
  loadModules,
  openToWrite,
  commitTo,
  pacerOf,
  requireCopies,
  resetIndex,
  restIn,
  stopWriting,
  syncLog,
  writeAhead,
  restartLog,
  shrinkStore,
  shrinkingBy,
  scannerOf,
  scrubSlice,
  lostChecksum,
  tables,
};

/** The thread's request handlers. Sent as source code, so this must be self-contained. */
function serve(
  parts: typeof threadParts,
): ThreadHandlers<Request | FirstChanges, ScrubCursor | null> {
  const modules = parts.loadModules();
  const open = new Map<string, Database>();
  const all = { ...modules, ...parts };
  /** The message of a fatal error while a store was shrinking. The next request reports it. */
  let failure: string | undefined;
  const shrink = (path: string, isIdle: boolean) => {
    const database = open.get(path);
    if (database === undefined || failure !== undefined) return "done";
    let error: unknown;
    const next = parts.shrinkStore(database, isIdle, (thrown) => error = thrown);
    try {
      parts.requireCopies(all, database, path, error);
    } catch (fatal) {
      failure = fatal instanceof Error ? fatal.message : String(fatal);
    }
    return next;
  };
  const shrinkLater = parts.shrinkingBy(shrink);
  const received: RowChange[] = [];
  const collectedRowsMin = 10_000;
  let pacer: Pacer | undefined;
  let reportedAt = 0;
  return {
    answer(request, report) {
      if (failure !== undefined) throw new Error(failure, { cause: "fatal" });
      if ("part" in request) {
        const { part } = request;
        for (let at = 0; at < part.length; at += 3) {
          // Share one string for the table's name, since the message has a copy for each change.
          const table = parts.tables.find((each) => each === part[at]);
          received.push([table, part[at + 1], part[at + 2]] as RowChange);
        }
        return;
      }
      const { path, scrub, changes, pace } = request;
      pacer = undefined;
      if (scrub !== undefined) return parts.scrubSlice(all, path, scrub);
      let database = open.get(path);
      if (changes === undefined) {
        open.delete(path);
        database?.close();
      } else {
        open.set(path, database ??= parts.openToWrite(modules, path, parts.tables));
        const transact = parts.commitTo.bind(null, all, database, received.concat(changes));
        // Report progress twice a second, so that a pause is not mistaken for a stalled disk.
        const restIn = (pace: WritePace, ms: number): boolean => {
          if (performance.now() > reportedAt + 500) report(reportedAt = performance.now());
          return parts.restIn(pace, ms);
        };
        pacer = pace && parts.pacerOf({ ...all, restIn }, database, path, pace);
        if (pacer === undefined) transact();
        else pacer.commit(transact);
      }
      return null;
    },
    afterAnswer({ path, changes }: Request, { why }) {
      const earlier = received.splice(0).length;
      // An idle thread never collects its garbage, so it would keep the rows until the next flush.
      if (earlier >= collectedRowsMin) Reflect.get(globalThis, "gc")?.();
      const database = open.get(path);
      if (database === undefined || changes === undefined) return;
      pacer?.copyAhead();
      parts.requireCopies(all, database, path, parts.restartLog(database));
      // A transaction that did not fit has left its pages in the log.
      if (why?.endsWith("disk is full")) shrink(path, true);
      shrinkLater(path, earlier + changes.length, pacer !== undefined);
      // Each open connection has its own page cache, so free it if there are many.
      if (open.size > 2 && failure === undefined) database.exec("pragma shrink_memory");
    },
  };
}

export interface WriterListener {
  /** Called if no store can be written any more. */
  onFailure: ((error: Error) => void) | undefined;
  /** Called now and then while a paced transaction advances. */
  onProgress: (() => void) | undefined;
}

export class StoreWriter {
  readonly #listener: WriterListener;
  /** The thread, started only when needed, since most boxes have no store. */
  #started: Thread<typeof threadParts, Request | FirstChanges, ScrubCursor | null> | undefined;
  /** The requests to post to the thread. Each step of a generator posts one message. */
  readonly #outbox: Generator<void, void>[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** How many transactions have been submitted, which is also the latest one's sequence number. */
  #transactions = 0;
  readonly #hurried = new Int32Array(new SharedArrayBuffer(4));
  #hurriedAt = -Infinity;
  /** The total pause time allowed to the unanswered transactions. */
  #restMs = 0;
  /** The store of each unanswered request, oldest first. */
  readonly #unanswered: string[] = [];

  constructor(listener: WriterListener) {
    this.#listener = listener;
  }

  get #thread() {
    this.#started ??= new Thread(serve, threadParts);
    this.#started.onFailure = (error) => this.#listener.onFailure?.(error);
    this.#started.onProgress = () => this.#listener.onProgress?.();
    return this.#started;
  }

  /** Starts the thread before its first request. That blocks the caller for tens of milliseconds. */
  start(): void {
    void this.#thread;
  }

  /** The paths of the stores for which the thread still has work. */
  get busyWith(): ReadonlySet<string> {
    return new Set(this.#unanswered);
  }

  /** Whether pacing is suspended by a recent call of `hurry`. */
  get isHurried(): boolean {
    return performance.now() < this.#hurriedAt + pacing.hurriedMs;
  }

  /** Ends the pacing of all transactions so far, and of those that follow soon. */
  hurry(): void {
    this.#hurriedAt = performance.now();
    if (Atomics.exchange(this.#hurried, 0, this.#transactions) < this.#transactions) {
      Atomics.notify(this.#hurried, 0);
    }
  }

  #paceOf(changes: readonly RowChange[], logPages: number): WritePace | undefined {
    const number = ++this.#transactions;
    if (this.isHurried) return undefined;
    const rows = logPages + changes.length + lengthOfValues(changes) / pacing.rowLength;
    const restMs = Math.min(pacing.msPerRow * rows, pacing.msMax);
    if (restMs < pacing.msMin) return undefined;
    if (this.#restMs + restMs > pacing.msMax) return void this.hurry();
    return { restMs, number, hurried: this.#hurried };
  }

  /** @param onPart Gets each part of the changes before the thread does, in a turn of its own. */
  ask(request: Request, onPart?: OnPart): Promise<ThreadAnswer<ScrubCursor | null>> {
    const { path, changes, scrub, logPages = 0 } = request;
    assert(changes === undefined || scrub === undefined, "a scrub carries no transaction");
    if (!this.#started && !changes && !scrub) return Promise.resolve({ result: null });
    // A close or an empty transaction is urgent, so end the pauses of the transactions before it.
    if (scrub === undefined && !changes?.length && logPages === 0) this.hurry();
    const pace = changes && this.#paceOf(changes, logPages);
    this.#outbox.push(this.#postInParts({ ...request, pace }, onPart));
    if (this.#timer === undefined) this.#postNext();
    const restMs = Math.floor(pace?.restMs ?? 0);
    this.#restMs += restMs;
    assert(this.#restMs <= pacing.msMax, "pending transactions pause at most msMax in total");
    this.#unanswered.push(path);
    return this.#thread.nextAnswer().finally(() => {
      this.#restMs -= restMs;
      const oldest = this.#unanswered.shift();
      assert(oldest === path, "the writer answers in the order of its requests");
      assert(this.#unanswered.length > 0 || this.#restMs === 0, "an idle writer has no pause left");
    });
  }

  *#postInParts(request: Request, onPart?: OnPart): Generator<void, void> {
    const { changes, pace } = request;
    if (changes === undefined) return this.#thread.post(request);
    for (let at = 0;;) {
      const isPaced = pace !== undefined && Atomics.load(this.#hurried, 0) < pace.number;
      const part = changes.slice(at, at += partSizes[isPaced ? "paced" : "hurried"]);
      onPart?.(part);
      if (at >= changes.length) return this.#thread.post({ ...request, changes: part });
      yield this.#thread.post({ part: part.flat() });
    }
  }

  #postNext(): void {
    const [posting] = this.#outbox;
    assert(posting !== undefined, "the writer's timer runs only while messages wait");
    if (posting.next().done) this.#outbox.shift();
    this.#timer = this.#outbox.length === 0 ? undefined : setTimeout(() => this.#postNext());
  }

  /** Ends the thread. Close its stores first. */
  end(): void {
    clearTimeout(this.#timer);
    this.#started?.end();
  }
}
