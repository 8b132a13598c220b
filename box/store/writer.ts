// The thread that writes to the stores of a box, so that neither SQLite nor its syncs hold up the agents.

import { type Change, tables } from "../../core/store.ts";
import { commitTo, type Database, loadModules, openToWrite, restartLog } from "./sqlite.ts";
import { shrinkingBy, shrinkStore } from "./shrink.ts";
import { lostChecksum } from "../../core/store_check.ts";
import { type ScrubCursor, scrubSlice } from "./scrub.ts";
import { startThread } from "./thread.ts";

/** With only a path, the store is closed. */
interface Request {
  readonly path: string;
  /** Asks for the result of {@linkcode scrubSlice}, as JSON. */
  readonly scrub?: ScrubCursor;
  readonly changes?: readonly Change[];
}

/** The first changes of the next request. They get no answer. One flat array is copied three times as fast as one for each. */
interface Part {
  readonly part: readonly Change[number][];
}

/** How many changes one message has. Copying them to the thread holds up the box for some milliseconds. */
export const partSize = 4096;

const threadParts = {
  loadModules,
  openToWrite,
  commitTo,
  restartLog,
  shrinkStore,
  shrinkingBy,
  scrubSlice,
  lostChecksum,
  tables,
};

/** Runs in the thread, as text. It answers each request with the message of its error, or with null. */
function serve(parts: typeof threadParts): void {
  const modules = parts.loadModules();
  const open = new Map<string, Database>();
  const shrinkLater = parts.shrinkingBy(parts.shrinkStore, open);
  const received: Change[] = [];
  addEventListener("message", (event) => {
    const message = (event as MessageEvent<Request | Part>).data;
    if ("part" in message) {
      const { part } = message;
      for (let at = 0; at < part.length; at += 3) {
        received.push([part[at], part[at + 1], part[at + 2]] as Change);
      }
      return;
    }
    const { path, scrub } = message;
    const changes = message.changes && received.splice(0).concat(message.changes);
    if (scrub !== undefined) {
      const result = parts.scrubSlice(modules, path, scrub, parts.lostChecksum);
      return Reflect.get(globalThis, "postMessage")(JSON.stringify(result));
    }
    let answer: string | null = null;
    try {
      if (changes === undefined) {
        const database = open.get(path);
        open.delete(path);
        database?.close();
      } else {
        const database = open.get(path) ?? parts.openToWrite(modules, path, parts.tables);
        open.set(path, database);
        parts.commitTo(modules, database, changes);
      }
    } catch (error) {
      answer = error instanceof Error ? error.message : String(error);
    }
    Reflect.get(globalThis, "postMessage")(answer);
    const database = open.get(path);
    if (database === undefined) return;
    parts.restartLog(database);
    // A transaction that did not fit has left its pages in the log.
    if (answer?.endsWith("disk is full")) parts.shrinkStore(database, true);
    shrinkLater(path, changes?.length ?? 0);
    // Each has a cache of its own.
    if (open.size > 2) database.exec("pragma shrink_memory");
  });
}

export class Writer {
  readonly #worker: Worker;
  /** For the requests without an answer, oldest first. */
  readonly #waiting: PromiseWithResolvers<string | null>[] = [];
  /** The messages that are not posted yet. While there are any, `#timer` is set. */
  readonly #outbox: (Request | Change[])[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;
  #failure: Error | undefined;

  constructor() {
    this.#worker = startThread(serve, threadParts);
    this.#worker.onmessage = ({ data }) => this.#waiting.shift()?.resolve(data);
    this.#worker.onerror = (event) => {
      event.preventDefault();
      this.#failure = new Error(`Cannot write to a store: ${event.message}`);
      for (const each of this.#waiting.splice(0)) each.reject(this.#failure);
    };
  }

  /** Resolves to the message of SQLite's error, or to null. */
  ask(request: Request): Promise<string | null> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const answer = Promise.withResolvers<string | null>();
    this.#waiting.push(answer);
    this.#outbox.push(...messagesOf(request));
    if (this.#timer === undefined) this.#postNext();
    return answer.promise;
  }

  #postNext(): void {
    const next = this.#outbox.shift();
    this.#worker.postMessage(Array.isArray(next) ? { part: next.flat() } : next);
    this.#timer = this.#outbox.length === 0 ? undefined : setTimeout(() => this.#postNext());
  }

  /** Ends the thread. Close its stores first. */
  end(): void {
    clearTimeout(this.#timer);
    this.#worker.terminate();
  }
}

function* messagesOf(request: Request): Generator<Request | Change[], void> {
  const { changes = [] } = request;
  let at = 0;
  while (changes.length - at > partSize) yield changes.slice(at, at += partSize);
  yield at === 0 ? request : { ...request, changes: changes.slice(at) };
}
