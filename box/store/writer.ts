// The thread that writes to the stores of a box, so that neither SQLite nor its syncs hold up the agents.

import { assert } from "../../core/error.ts";
import { type Change, tables } from "../../core/store.ts";
import { commitTo, type Database, loadModules, openToWrite, restartLog } from "./sqlite.ts";
import { shrinkingBy, shrinkStore } from "./shrink.ts";
import { lostChecksum } from "../../core/store_check.ts";
import { scannerOf, type ScrubCursor, scrubSlice } from "./scrub.ts";
import { type Answer, type Service, Thread } from "./thread.ts";

/** With only a path, the store is closed. */
interface Request {
  readonly path: string;
  /** Asks for the result of {@linkcode scrubSlice}. */
  readonly scrub?: ScrubCursor;
  readonly changes?: readonly Change[];
}

/** The first changes of the next request. They get no answer. One flat array is copied three times as fast as one for each. */
interface FirstChanges {
  readonly part: readonly Change[number][];
}

type OnPart = (part: readonly Change[]) => void;

/** How many changes one message has. Copying them to the thread holds up the box for about a millisecond. */
export const partSize = 1024;

const threadParts = {
  loadModules,
  openToWrite,
  commitTo,
  restartLog,
  shrinkStore,
  shrinkingBy,
  scannerOf,
  scrubSlice,
  lostChecksum,
  tables,
};

/** Runs in the thread, as text. */
function serve(parts: typeof threadParts): Service<Request | FirstChanges, ScrubCursor | null> {
  const modules = parts.loadModules();
  const open = new Map<string, Database>();
  const shrinkLater = parts.shrinkingBy(parts.shrinkStore, open);
  const received: Change[] = [];
  return {
    answer(request) {
      if ("part" in request) {
        const { part } = request;
        for (let at = 0; at < part.length; at += 3) {
          received.push([part[at], part[at + 1], part[at + 2]] as Change);
        }
        return;
      }
      const { path, scrub, changes } = request;
      if (scrub !== undefined) return parts.scrubSlice({ ...modules, ...parts }, path, scrub);
      let database = open.get(path);
      if (changes === undefined) {
        open.delete(path);
        database?.close();
      } else {
        open.set(path, database ??= parts.openToWrite(modules, path, parts.tables));
        parts.commitTo(modules, database, received.concat(changes));
      }
      return null;
    },
    afterAnswer({ path, changes }: Request, { why }) {
      const earlier = received.splice(0);
      const database = open.get(path);
      if (database === undefined || changes === undefined) return;
      parts.restartLog(database);
      // A transaction that did not fit has left its pages in the log.
      if (why?.endsWith("disk is full")) parts.shrinkStore(database, true);
      shrinkLater(path, earlier.length + changes.length);
      // Each has a cache of its own.
      if (open.size > 2) database.exec("pragma shrink_memory");
    },
  };
}

export class Writer {
  readonly #thread = new Thread(serve, threadParts);
  /** Each step of these posts one message. While there are any, `#timer` is set. */
  readonly #outbox: Generator<void, void>[] = [];
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param onPart Gets each part of the changes before the thread does, in a turn of its own. */
  ask(request: Request, onPart?: OnPart): Promise<Answer<ScrubCursor | null>> {
    this.#outbox.push(this.#postInParts(request, onPart));
    if (this.#timer === undefined) this.#postNext();
    return this.#thread.nextAnswer();
  }

  *#postInParts(request: Request, onPart?: OnPart): Generator<void, void> {
    const { changes } = request;
    if (changes === undefined) return this.#thread.post(request);
    for (let at = 0;;) {
      const part = changes.slice(at, at += partSize);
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
    this.#thread.end();
  }
}
