// A watch as an async iterable. Its buffer is bounded: at the limit the watch is suspended, and it
// resumes from the same revision once the program has emptied the buffer.

import type { EventTarget } from "../agents/gobby/machine/operation.ts";
import type { GobbyEvent } from "../agents/gobby/machine/event.ts";
import { gobbyClientProtocol } from "../agents/gobby/protocol.ts";
import { quickParse } from "../core/schema/quick_check.ts";
import type { GobbyChannel, WatchMessage } from "./gobby_channel.ts";
import { CompactedError } from "./gobby_error.ts";
import { OperationError } from "../core/messages/operation_error.ts";

/** How many events may be buffered before the watch is suspended. */
const bufferMax = 4096;

/** A place between two events. It is JSON, so a program can store it. */
export interface WatchPosition {
  /** The revision of the next event. */
  readonly revision: number;
  /** How many of the target's events of that revision were yielded already. */
  readonly yielded: number;
}

/** The options of a watch. */
export interface WatchOptions {
  /** The first revision whose events are wanted, or the `position` of a watch of the same target; default: new events only. */
  readonly from?: number | WatchPosition;
  /** Ends the watch after the first revision that has events. */
  readonly oneShot?: boolean;
  /** Ends the watch; its loop throws the signal's reason. */
  readonly signal?: AbortSignal;
}

const { watching, watchEnded } = gobbyClientProtocol;
const readEvents = quickParse(gobbyClientProtocol.events);

/** The events of a key, a prefix, a session or the whole store: in order, without gaps or duplicates. */
export class GobbyWatch implements AsyncIterable<GobbyEvent>, Disposable {
  readonly #channel: GobbyChannel;
  readonly #target: EventTarget;
  readonly #oneShot: boolean;
  readonly #signal: AbortSignal | undefined;
  readonly #buffer: GobbyEvent[] = [];
  /** The channel's number for this watch; undefined while it is suspended, or over. */
  #id: number | undefined;
  /** The first revision not received yet; undefined until the start of the watch is known. */
  #nextRevision: number | undefined;
  /** The position behind the last event that was yielded, by this watch or by the one that it continues. */
  #behind: WatchPosition = { revision: 0, yielded: 0 };
  /** The events before this position are dropped as they arrive. */
  readonly #skipped: WatchPosition;
  #isClosed = false;
  #over = false;
  #failure: { readonly error: unknown } | undefined;
  readonly #wakeups: (() => void)[] = [];
  readonly #abort = () => this.#stop({ error: this.#signal?.reason });

  /** Made by `GobbyClient.watch`. */
  constructor(channel: GobbyChannel, target: EventTarget, options: WatchOptions = {}) {
    this.#channel = channel;
    this.#target = target;
    this.#oneShot = options.oneShot ?? false;
    this.#signal = options.signal;
    const { from } = options;
    if (typeof from === "object") this.#behind = { revision: from.revision, yielded: from.yielded };
    this.#nextRevision = typeof from === "object" ? from.revision : from;
    this.#skipped = this.#behind;
    if (options.signal?.aborted) {
      this.#abort();
      return;
    }
    options.signal?.addEventListener("abort", this.#abort);
    this.#begin();
  }

  /** Where a new watch of the same target continues, without a gap or a duplicate. */
  get position(): WatchPosition | undefined {
    const revision = this.#buffer[0]?.revision ?? this.#nextRevision;
    if (revision === undefined) return undefined;
    return { revision, yielded: revision === this.#behind.revision ? this.#behind.yielded : 0 };
  }

  /**
   * The first revision with events that this watch has not yielded.
   *
   * @throws {RangeError} if the watch was closed inside a revision. Continue from {@linkcode position}.
   */
  get revision(): number | undefined {
    const { revision, yielded = 0 } = this.position ?? {};
    if (!this.#isClosed || yielded === 0) return revision;
    throw new RangeError(
      `Cannot continue from revision ${revision}: the watch has stopped inside it, and a new one would repeat ` +
        "its first events. Pass watch.position as the option from",
    );
  }

  /** Resolves when the watch has begun, with its first revision. It misses no event from then on. */
  async started(): Promise<number> {
    while (this.position === undefined) {
      if (this.#failure !== undefined) throw this.#failure.error;
      if (this.#over) throw new OperationError(true, "The watch was closed");
      await this.#nextChange();
    }
    return this.position.revision;
  }

  /** Ends the watch and its loop. */
  close(): void {
    this.#nextRevision = this.position?.revision;
    this.#isClosed = true;
    this.#buffer.length = 0;
    this.#stop(undefined);
  }

  /** Ends the watch at the end of a `using` block. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** The events, until the watch or its client is closed. Leaving the loop closes the watch. */
  async *[Symbol.asyncIterator](): AsyncGenerator<GobbyEvent, void> {
    try {
      while (true) {
        const event = this.#buffer.shift();
        if (event !== undefined) {
          const { revision, yielded } = this.#behind;
          this.#behind = {
            revision: event.revision,
            yielded: event.revision === revision ? yielded + 1 : 1,
          };
          yield event;
        } else if (this.#failure !== undefined) throw this.#failure.error;
        else if (this.#over) return;
        // Resuming may end the watch at once, so loop again before waiting.
        else if (this.#id === undefined) this.#begin();
        else await this.#nextChange();
      }
    } finally {
      this.close();
    }
  }

  #onMessage(message: WatchMessage): void {
    if (this.#over) return;
    if (message.type === "watching") this.#nextRevision = watching.parse(message).from;
    else if (message.type === "events") {
      const heard = readEvents(message);
      // A revision arrives whole, and the watch's first revision comes first.
      const { revision, yielded } = this.#skipped;
      this.#buffer.push(
        ...heard.events.slice(heard.events[0]?.revision === revision ? yielded : 0),
      );
      this.#nextRevision = heard.next;
      if (this.#buffer.length > bufferMax && !this.#oneShot) this.#suspend();
    } else {
      const { end } = watchEnded.parse(message);
      if (end.why === "told") this.#stop(undefined);
      else if (end.why === "limit") {
        this.#stop({ error: new RangeError(`Cannot watch: the limit ${end.limit} is reached`) });
      } else {
        const oldest = end.why === "future" ? end.next : end.oldest;
        this.#stop({ error: new CompactedError(oldest, this.#nextRevision ?? 1) });
      }
    }
    this.#wake();
  }

  #begin(): void {
    const wanted = { target: this.#target, from: this.#nextRevision, oneShot: this.#oneShot };
    this.#id = this.#channel.watch(wanted, {
      hear: (message) => this.#onMessage(message),
      end: (error) => this.#stop(error && { error }),
    });
  }

  #suspend(): void {
    if (this.#id !== undefined) this.#channel.unwatch(this.#id);
    this.#id = undefined;
  }

  #stop(failure: { readonly error: unknown } | undefined): void {
    if (this.#over) return;
    this.#over = true;
    this.#failure = failure;
    this.#suspend();
    this.#signal?.removeEventListener("abort", this.#abort);
    this.#wake();
  }

  #nextChange(): Promise<void> {
    return new Promise((resolve) => void this.#wakeups.push(resolve));
  }

  #wake(): void {
    for (const wake of this.#wakeups.splice(0)) wake();
  }
}
