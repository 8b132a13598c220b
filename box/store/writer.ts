// The thread that writes to the stores of a box, so that neither SQLite nor its syncs hold up the agents.
//
// A transaction holds its store's write lock while the thread waits for further parts from the box.
// So the box must not block on that lock: `Store.commit` never runs during a flush of the same store.

import { assert } from "../../core/error.ts";
import { lengthOfValues, type RowChange, tables } from "../../core/store.ts";
import { type Database, loadModules, type SqliteModules } from "./database.ts";
import { listScrubParts } from "./lists/scrub.ts";
import { inKeyRanges } from "./key_ranges.ts";
import { openToWrite, restartLog } from "./sqlite.ts";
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
import { commitParts, type StoreTransaction } from "./transaction.ts";

/** A request to the writer's thread. A request with only a path closes that store. */
interface Request {
  readonly path: string;
  /** Asks for the result of {@linkcode scrubSlice}. */
  readonly scrub?: ScrubCursor;
  readonly changes?: readonly RowChange[];
  /** How many pages the write-ahead log already has. The checkpoint must copy them too. */
  readonly logPages?: number;
}

/** A message to the thread: a request, or one part of a request's changes. */
interface Message extends Pick<Request, "path" | "scrub"> {
  /**
   * The table's index, the key and the value of each change. The array is flat, since that is copied
   * three times as fast as an array for each change.
   */
  readonly part?: readonly (number | string | null)[];
  /** Whether further parts follow, before any other message. Only the last part gets an answer. */
  readonly hasMore?: boolean;
  /** Set in the first part of a paced transaction. */
  readonly pace?: WritePace | undefined;
}

type OnPart = (part: readonly RowChange[]) => void;

/** The changes per message to the thread. Copying 1,024 blocks the box for about a millisecond. */
export const partSizes = { hurried: 1024, paced: 128 };

/** The most characters of values in a part. The change that reaches this length is its last. */
const partLength = 1_000_000;

/** How many parts may wait for the thread. Each is a copy of rows that the box holds anyway. */
export const waitingPartsMax = 4;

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
  receiverOf,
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

/** A transaction whose parts are arriving in the thread. */
interface Receiver {
  readonly path: string;
  /** How many changes have arrived. */
  readonly count: number;
  readonly pacer: Pacer | undefined;
  /** Only the last part throws. After an error, the transaction is rolled back, and ignores its parts. */
  take(message: Message): void;
}

/** Begins to receive a transaction. Sent to the thread as source code, so it must be self-contained. */
function receiverOf(
  parts: typeof threadParts & SqliteModules,
  open: () => Database,
  { path, pace }: Message,
): Receiver {
  let pacer: Pacer | undefined;
  let transaction: StoreTransaction | undefined;
  let failure: unknown;
  let count = 0;
  try {
    const database = open();
    pacer = pace && parts.pacerOf(parts, database, path, pace);
    transaction = parts.beginTransaction(parts, database, pacer?.begin() ?? (() => {}));
  } catch (error) {
    failure = error;
  }
  const take = ({ part = [], hasMore }: Message): void => {
    const changes: RowChange[] = [];
    for (let at = 0; at < part.length; at += 3) {
      changes.push([parts.tables[Number(part[at])], part[at + 1], part[at + 2]] as RowChange);
    }
    count += changes.length;
    const finish = (): void => {
      if (transaction === undefined) throw failure;
      transaction.commit(changes);
    };
    if (!hasMore) return pacer === undefined ? finish() : pacer.commit(finish);
    try {
      transaction?.add(changes);
    } catch (error) {
      [transaction, failure] = [undefined, error];
    }
  };
  return {
    get count() {
      return count;
    },
    path,
    pacer,
    take,
  };
}

/**
 * The thread's request handlers. Its progress is the number of leading parts that it has taken. Sent
 * as source code, so this must be self-contained.
 */
function serve(parts: typeof threadParts): ThreadHandlers<Message, ScrubCursor | null> {
  const modules = parts.loadModules();
  const open = new Map<string, Database>();
  const all = { ...modules, ...parts };
  /** The message of a fatal error while a store was shrinking. The next request reports it. */
  let failure: string | undefined;
  let receiver: Receiver | undefined;
  const shrink = (path: string, isIdle: boolean) => {
    // Between two parts, a connection is within its transaction.
    if (receiver?.path === path) return "later";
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
  const collectedRowsMin = 10_000;
  let partsTaken = 0;
  let reportedAt = 0;
  return {
    answer(message, report) {
      if (failure !== undefined) throw new Error(failure, { cause: "fatal" });
      const { path, scrub, part, hasMore } = message;
      if (scrub !== undefined) return parts.scrubSlice(all, path, scrub);
      if (part === undefined) {
        const database = open.get(path);
        open.delete(path);
        database?.close();
        return null;
      }
      // Report progress twice a second, so that a pause is not mistaken for a stalled disk.
      const restIn = (pace: WritePace, ms: number): boolean => {
        if (performance.now() > reportedAt + 500) {
          reportedAt = performance.now();
          report(partsTaken);
        }
        return parts.restIn(pace, ms);
      };
      const connect = () =>
        open.getOrInsertComputed(path, () => parts.openToWrite(modules, path, parts.tables));
      receiver ??= parts.receiverOf({ ...all, restIn }, connect, message);
      receiver.take(message);
      return hasMore ? void report(++partsTaken) : null;
    },
    afterAnswer({ path }, { why }) {
      if (receiver === undefined) return;
      const { count, pacer } = receiver;
      receiver = undefined;
      // An idle thread never collects its garbage, so it would keep the rows until the next flush.
      if (count >= collectedRowsMin) Reflect.get(globalThis, "gc")?.();
      const database = open.get(path);
      if (database === undefined) return;
      pacer?.copyAhead();
      parts.requireCopies(all, database, path, parts.restartLog(database));
      // A transaction that did not fit has left its pages in the log.
      if (why?.endsWith("disk is full")) shrink(path, true);
      shrinkLater(path, count, pacer !== undefined);
      // Each open connection has its own page cache, so free it if there are many.
      if (open.size > 2 && failure === undefined) database.exec("pragma shrink_memory");
    },
  };
}

export interface WriterListener {
  /** Called if no store can be written any more. */
  onFailure: ((error: Error) => void) | undefined;
  /** Called now and then while a long transaction advances. */
  onProgress: (() => void) | undefined;
}

export class StoreWriter {
  readonly #listener: WriterListener;
  /** The thread, started only when needed, since most boxes have no store. */
  #started: Thread<typeof threadParts, Message, ScrubCursor | null> | undefined;
  /** The requests to post to the thread. Each step of a generator posts at most one message. */
  readonly #outbox: Generator<void, void>[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** How many leading parts of transactions have been posted, and how many the thread has taken. */
  readonly #parts = { posted: 0, taken: 0 };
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
    this.#started.onProgress = (partsTaken) => {
      this.#parts.taken = partsTaken;
      this.#listener.onProgress?.();
      this.#resume();
    };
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
    this.#outbox.push(this.#postInParts(request, pace, onPart));
    this.#resume();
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

  *#postInParts(request: Request, pace?: WritePace, onPart?: OnPart): Generator<void, void> {
    if (request.changes === undefined) return this.#thread.post(request);
    const changes = yield* inKeyRanges(request.changes);
    for (let at = 0;;) {
      const isPaced = pace !== undefined && Atomics.load(this.#hurried, 0) < pace.number;
      const part = partAt(changes, at, partSizes[isPaced ? "paced" : "hurried"]);
      const first = at === 0 && { pace };
      const hasMore = (at += part.length) < changes.length;
      onPart?.(part);
      this.#thread.post({ path: request.path, part: flattened(part), hasMore, ...first });
      if (!hasMore) return;
      this.#parts.posted++;
      yield;
    }
  }

  /** Runs the next step of the outbox, unless that waits for its timer or for the thread. */
  #resume(): void {
    const [posting] = this.#outbox;
    const { posted, taken } = this.#parts;
    if (posting === undefined || this.#timer !== undefined) return;
    if (posted - taken >= waitingPartsMax) return;
    if (posting.next().done) this.#outbox.shift();
    if (this.#outbox.length === 0) return;
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#resume();
    });
  }

  /** Ends the thread. Close its stores first. */
  end(): void {
    clearTimeout(this.#timer);
    this.#started?.end();
  }
}

/** Up to `size` changes from `at` on, and fewer if they are long. */
function partAt(changes: readonly RowChange[], at: number, size: number): readonly RowChange[] {
  const part = changes.slice(at, at + size);
  let length = 0;
  const last = part.findIndex((change) => (length += change[2]?.length ?? 0) >= partLength);
  return last < 0 ? part : part.slice(0, last + 1);
}

function flattened(changes: readonly RowChange[]): (number | string | null)[] {
  const flat = [];
  for (const [table, key, value] of changes) flat.push(tables.indexOf(table), key, value);
  return flat;
}
