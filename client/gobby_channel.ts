// Connects a GobbyClient's promises to its client agent. The channel numbers requests and watches,
// and tracks the session's state.

import { gobbyClient } from "../agents/gobby/client/client.ts";
import type { GobbyOutcome, GobbyResult } from "../agents/gobby/machine/result.ts";
import { type AskOutcome, gobbyClientProtocol } from "../agents/gobby/protocol.ts";
import type { AnyMessage } from "../core/contract/agent.ts";
import type { Json } from "../core/data/data.ts";
import { quickParse } from "../core/schema/quick_check.ts";
import type { Clock } from "../transport/clock.ts";
import type { Transport } from "../transport/transport.ts";
import { Calls } from "./calls.ts";
import { longestMs, possibleMs } from "./durations.ts";
import { RefusedError, SessionError } from "./gobby_error.ts";
import { type GobbySession, SafeSession, type SessionRecord } from "./gobby_session.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { ClientHost } from "./client_host.ts";

export interface ChannelOptions {
  readonly name: string | undefined;
  readonly servers: Readonly<Record<string, string>>;
  readonly sessionTtlMs: number;
  readonly deadlineMs: number;
  readonly transport: Transport;
  readonly isCommand?: boolean | undefined;
  readonly clock: Clock;
  readonly warn: (warning: string) => void;
  /** Called when someone else has released a lock of the session. */
  readonly revoked: (key: string, token: number) => void;
}

export interface ChannelAskOptions {
  /** Stops waiting. The operation may have happened, or may still happen. */
  readonly signal?: AbortSignal | undefined;
  /** How long the operation may take; default: the client's deadline for operations. */
  readonly deadlineMs?: number | undefined;
  /** For a stale read: how old the answer may be. */
  readonly maxAgeMs?: number | undefined;
  /** Whether the operation is retried until it is done, even if the caller stops waiting. */
  readonly untilDone?: boolean | undefined;
}

/** Effectively no limit for the age of a stale read. */
const anyAgeMs = 2 ** 40;

/** The reason with which requests fail after `close`. */
const closedWhy = "The client was closed";

/** Receives the messages of a watch. */
export interface WatchListener {
  hear(message: WatchMessage): void;
  /** Ends the watch: with an error, unless the client was closed. */
  end(error?: Error): void;
}

export type WatchMessage =
  & { readonly type: "watching" | "events" | "watchEnded" }
  & AnyMessage;

/** An operation in the agent's format, without the session's number. */
export type ChannelOperation = {
  readonly kind: string;
  readonly [field: string]: Json | undefined;
};

type Done = Extract<AskOutcome, { kind: "done" }>;

type Request = { type: "ask"; id: number; [field: string]: Json | undefined };

const readAnswer = quickParse(gobbyClientProtocol.answer);
const readRevoked = quickParse(gobbyClientProtocol.revoked);
const readSession = quickParse(gobbyClientProtocol.session);

/** The requests, watches and session of one GobbyClient. */
export class GobbyChannel {
  readonly id: string;
  readonly clock: Clock;
  /** How long an operation may take by default. */
  readonly deadlineMs: number;
  readonly #host: ClientHost;
  readonly #sessionTtlMs: number;
  readonly #revoked: ChannelOptions["revoked"];
  readonly #calls: Calls<Done>;
  readonly #watches = new Map<number, WatchListener>();
  #lastId = 0;
  /** The wall-clock time of the latest {@linkcode lookAtClock}. */
  #clockCheckedAt = 0;
  #record: SessionRecord | undefined;
  #session: SafeSession | undefined;
  /** Why no more requests are possible; undefined while the channel is open. */
  #endReason: string | undefined;
  #closed: Promise<void> | undefined;

  constructor(options: ChannelOptions) {
    const { name, servers, sessionTtlMs, deadlineMs, transport, clock, warn } = options;
    const names = Object.keys(servers);
    if (names.length === 0) {
      throw new RangeError("Cannot create a client without servers. Pass at least one");
    }
    this.clock = clock;
    this.deadlineMs = deadlineMs;
    this.#sessionTtlMs = sessionTtlMs;
    this.#revoked = options.revoked;
    this.#host = new ClientHost({
      name,
      definition: gobbyClient,
      attrs: { servers: names, sessionTtlMs, deadlineMs },
      peers: servers,
      peersAttr: "servers",
      peerType: "gobby_server",
      transport,
      isCommand: options.isCommand,
      clock,
      receive: (message) => this.#receive(message),
      broken: (why) => this.#end(`The client broke: ${why}`),
      silent: (why) => warn(`No server of Gobby answers yet: ${why}`),
    });
    this.id = this.#host.id;
    this.#calls = new Calls(this.#host, (asks) => ({ type: "askAll", asks }));
  }

  /** The current session, if the client has one. */
  get session(): SafeSession | undefined {
    return this.#session;
  }

  /** Whether the program has called `close`. */
  get isClosed(): boolean {
    return this.#closed !== undefined;
  }

  /** Requests an operation, and expects a result of one of these kinds. */
  async ask<Kind extends GobbyResult["kind"]>(
    operation: ChannelOperation,
    kinds: readonly Kind[],
    options: ChannelAskOptions = {},
  ): Promise<GobbyOutcome<Kind>> {
    const { deadlineMs, signal } = options;
    const { result } = await this.#makeRequest(operation, false, { deadlineMs, signal });
    return expect(result, kinds);
  }

  /** Requests a stale read. */
  async askStale<Kind extends GobbyResult["kind"]>(
    operation: ChannelOperation,
    kinds: readonly Kind[],
    options: ChannelAskOptions,
  ): Promise<GobbyOutcome<Kind> & { readonly ageMs: number }> {
    const maxAgeMs = Math.min(anyAgeMs, Math.floor(options.maxAgeMs ?? anyAgeMs));
    const wanted = { ...options, maxAgeMs };
    const { result, ageMs } = await this.#makeRequest(operation, false, wanted);
    if (ageMs === undefined) throw new TypeError("Gobby did not say how old its answer is");
    return { ...expect(result, kinds), ageMs };
  }

  /** Requests an operation of the session. Opens a session first if the client has no session. */
  async askWithSession<Kind extends GobbyResult["kind"]>(
    operation: ChannelOperation,
    kinds: readonly Kind[],
    options: ChannelAskOptions = {},
  ): Promise<GobbyOutcome<Kind>> {
    return expect((await this.#makeRequest(operation, true, options)).result, kinds);
  }

  /**
   * Releases a lock or a key by an idempotent operation. Resolves with its result, or without one
   * when the session that holds it is over. Never rejects, and the client agent keeps retrying.
   */
  async giveBack(
    operation: ChannelOperation,
    session?: GobbySession,
  ): Promise<GobbyResult | undefined> {
    // Update the abort signals now, since a program may check its lock's signal right after it has
    // begun the release.
    this.lookAtClock();
    const options = { signal: session?.ended, deadlineMs: longestMs, untilDone: true };
    return (await this.#makeRequest(operation, false, options).catch(() => undefined))?.result;
  }

  /**
   * Updates the session's abort signals now. Otherwise, after its machine wakes from suspend, a
   * program may learn of a lost session a second late.
   */
  lookAtClock(): void {
    const wallNow = this.clock.wallNow();
    if (this.#endReason !== undefined || wallNow === this.#clockCheckedAt) return;
    this.#clockCheckedAt = wallNow;
    this.#host.tell({ type: "attend" });
  }

  /**
   * Begins a watch, and returns its number.
   *
   * @throws {TypeError} if the target or the revision is invalid.
   */
  watch(
    wanted: { target: Json; from?: number | undefined; oneShot: boolean },
    listener: WatchListener,
  ): number {
    const id = ++this.#lastId;
    if (this.#endReason === closedWhy) listener.end();
    else if (this.#endReason !== undefined) listener.end(new OperationError(true, this.#endReason));
    else {
      this.#watches.set(id, listener);
      try {
        this.#calls.tell({ type: "watch", id, ...wanted });
      } catch (error) {
        this.#watches.delete(id);
        throw error;
      }
    }
    return id;
  }

  unwatch(id: number): void {
    if (this.#watches.delete(id) && this.#endReason === undefined) {
      this.#calls.tell({ type: "unwatch", id });
    }
  }

  /** Closes the session, even one that is still opening, so that its locks need not expire. */
  close(): Promise<void> {
    // Abort the holders' signals first: others may get the locks before the server's answer
    // arrives.
    if (this.#record !== undefined && this.#session !== undefined) {
      this.#record.state = "closed";
      this.#session.warn("closed");
    }
    return this.#closed ??= this.#close();
  }

  async #close(): Promise<void> {
    if (this.#endReason === undefined) {
      const others = this.#calls.ids;
      // If no server gets the request, the session expires.
      const closing = this.#makeRequest({ kind: "closeSession" }, true, { deadlineMs: 1000 });
      this.#endReason = closedWhy;
      this.#calls.fail(closedWhy, others);
      for (const id of others) this.#calls.tell({ type: "cancel", id });
      await closing.catch(() => {});
      for (const watch of this.#watches.values()) watch.end();
    }
    this.#end(closedWhy);
    await this.#host.close();
  }

  #makeRequest(
    operation: ChannelOperation,
    session: boolean,
    options: ChannelAskOptions,
  ): Promise<Done> {
    if (this.#endReason !== undefined) {
      return Promise.reject(new OperationError(true, this.#endReason));
    }
    const { signal, deadlineMs, maxAgeMs, untilDone } = options;
    const request: Request = { type: "ask", id: ++this.#lastId, operation, session };
    // An object with undefined fields takes several times as long to copy.
    if (deadlineMs !== undefined) request.deadlineMs = possibleMs(deadlineMs);
    if (maxAgeMs !== undefined) request.maxAgeMs = maxAgeMs;
    if (untilDone !== undefined) request.untilDone = untilDone;
    return this.#calls.make(request, signal);
  }

  #receive(message: AnyMessage): void {
    const { type } = message;
    if (type === "answer") {
      const { id, outcome } = readAnswer(message);
      this.#calls.settleCall(id, outcome);
    } else if (type === "session") this.#onSessionState(readSession(message));
    else if (type === "revoked") {
      const { key, token } = readRevoked(message);
      this.#revoked(key, token);
    } else if (type === "watching" || type === "events" || type === "watchEnded") {
      if (typeof message.id !== "number") return;
      const watch = this.#watches.get(message.id);
      if (type === "watchEnded") this.#watches.delete(message.id);
      watch?.hear({ ...message, type });
    }
  }

  #onSessionState({ state, session: number }: ReturnType<typeof readSession>): void {
    if (this.#record?.number !== number) {
      if (state === "lost" || state === "closed") return;
      this.#record = { number, ttlMs: this.#sessionTtlMs, state, end: new AbortController() };
    }
    const record = this.#record;
    record.state = state;
    if (state === "safe") {
      // An aborted signal stays aborted, so a session that is safe again after `jeopardy` gets a
      // new object.
      if (this.#session?.number !== number || this.#session.signal.aborted) {
        this.#session = new SafeSession(record);
      }
      return;
    }
    const known = this.#session;
    if (state !== "jeopardy") this.#session = undefined;
    known?.warn(state);
    if (state !== "jeopardy") record.end.abort(new SessionError(state, number));
  }

  #end(why: string): void {
    this.#endReason ??= why;
    this.#calls.fail(why);
    for (const watch of this.#watches.values()) watch.end(new OperationError(true, why));
    this.#watches.clear();
    if (this.#record !== undefined && this.#session !== undefined) {
      this.#onSessionState({ state: "lost", session: this.#record.number });
    }
  }
}

function expect<Kind extends GobbyResult["kind"]>(
  result: GobbyResult,
  kinds: readonly Kind[],
): GobbyOutcome<Kind> {
  if (kinds.some((kind) => kind === result.kind)) return result as GobbyOutcome<Kind>;
  if (result.kind === "refused") throw new RefusedError(result);
  throw new TypeError(
    `Gobby answered ${JSON.stringify(result.kind)}, expected ${kinds.join(" or ")}`,
  );
}
