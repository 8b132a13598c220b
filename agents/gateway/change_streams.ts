// Server-sent events that can be resumed: `GET /AGENT/rows/NAME/events?key=KEY` for rows, and
// `GET /AGENT/events/emitted?key=KEY` for what activities emit. The id of each event is its cursor, so a browser goes on by
// itself, also at another gateway. Streams at the same position share each query (core/messages/follower.ts).

import type { AnyMessage } from "../../core/contract/agent.ts";
import type { HttpRequest } from "../../core/contract/devices.ts";
import { asksForStream, retryLine } from "../../core/contract/http_rules.ts";
import { answerField, requestField } from "../../core/contract/tags.ts";
import type { AgentId } from "../../core/id.ts";
import { changeLimits, type ChangesResult } from "../../core/messages/changes.ts";
import { failureType } from "../../core/messages/failure.ts";
import {
  addReader,
  type FollowerPorts,
  removeReader,
  takeChanges,
  takeFailure,
  tickFollower,
} from "../../core/messages/follower.ts";
import { nextTag } from "../../core/messages/retry.ts";
import { quote } from "../../core/text/wording.ts";
import {
  askToRetry,
  beginEvents,
  errorAnswer,
  type GatewayAnswer,
  respond,
  stoppingAnswer,
  wrongMethod,
} from "../http/answer.ts";
import { refuseEncoding } from "../http/encoding.ts";
import { sessionWith } from "./calls.ts";
import { enterReserve, leaveReserve } from "./reserve.ts";
import type { ChangeStream, Gateway, GatewayContext, Publisher } from "./state.ts";
import { crowdedAnswer, frameOf, lateAnswer, started, writesMax } from "./stream_texts.ts";

/** What these streams need of the gateway's subscriptions to plain events. */
export interface Topics {
  publisherOf(agent: AgentId): Publisher;
  /** As in {@linkcode FollowerPorts}. */
  want(agent: AgentId, key: string): boolean;
  unwant(agent: AgentId, key: string): void;
}

/** The agent of a path, and its collection unless the path is for emitted events. */
export type ChangeSource = Pick<ChangeStream, "agent" | "rows">;

/** The streams of one step of the gateway. */
export class ChangeStreams {
  readonly #state: Gateway;
  readonly #ctx: GatewayContext;
  readonly #topics: Topics;

  constructor(state: Gateway, ctx: GatewayContext, topics: Topics) {
    this.#state = state;
    this.#ctx = ctx;
    this.#topics = topics;
  }

  /** Takes a request for a stream. Returns the answer that refuses it, if any. */
  open(request: HttpRequest, { agent, rows }: ChangeSource): GatewayAnswer | undefined {
    const { id, method, query, headers } = request;
    if (method !== "GET" && method !== "HEAD") return wrongMethod(method, "GET");
    const refusal = refuseEncoding(query);
    if (refusal !== undefined) return refusal;
    const given = new URLSearchParams(query);
    const keys = [...new Set(given.getAll("key"))];
    const hasOthers = given.keys().some((name) => name !== "key" && name !== "after");
    if (hasOthers || keys.length === 0 || keys.length > changeLimits.keys) {
      const expected = `key=KEY up to ${changeLimits.keys} times, and perhaps after=CURSOR`;
      return errorAnswer(400, `The query is ${quote(query)}, expected ${expected}`, true);
    }
    const lastId = headers["last-event-id"] || undefined;
    const stream: ChangeStream = {
      agent,
      rows,
      exchange: id,
      origin: headers["origin"],
      retries: lastId !== undefined || asksForStream(headers),
      endsAt: this.#ctx.now + this.#ctx.attrs.timeoutMs,
      unsent: "",
    };
    const { reserve, isStopping, streams: { changes } } = this.#state;
    if (isStopping) return void this.end(stream, stoppingAnswer);
    if (!enterReserve(reserve, request, () => [agent, undefined, rows, keys[0]])) {
      return void this.end(stream, crowdedAnswer(agent));
    }
    const wanted = { rows, keys, after: lastId ?? given.get("after") ?? undefined };
    const { follower } = this.#topics.publisherOf(agent);
    changes.starting.add(stream);
    changes.readers.set(id, addReader(follower, stream, wanted, this.portsOf(agent)));
  }

  /** Forgets a stream that has ended. */
  drop(exchange: number): void {
    const { reserve, streams: { changes } } = this.#state;
    const reader = changes.readers.get(exchange);
    if (reader === undefined) return;
    const { owner: stream, owner: { agent } } = reader;
    changes.readers.delete(exchange);
    changes.starting.delete(stream);
    changes.due.delete(stream);
    leaveReserve(reserve, exchange);
    removeReader(this.#topics.publisherOf(agent).follower, reader, this.portsOf(agent));
  }

  /** Handles an agent's message if it answers a query for changes. Returns whether it did. */
  take(message: AnyMessage): boolean {
    const { from } = this.#ctx;
    const publisher = this.#state.streams.publishers.get(from);
    const number = Number(message[answerField]);
    const open = publisher?.queries.get(number)?.open;
    if (publisher === undefined || open === undefined) return false;
    const { follower, queries } = publisher;
    queries.delete(number);
    if (message.type === failureType) takeFailure(follower, open, message, this.portsOf(from));
    else takeChanges(follower, open, message as unknown as ChangesResult, this.portsOf(from));
    return true;
  }

  /** Repeats queries, turns away the requests that have waited too long, and with `beats` sends each stream a comment. */
  tick(beats: boolean): void {
    const { now } = this.#ctx;
    const { publishers, changes: { starting, readers } } = this.#state.streams;
    for (const stream of starting) {
      if (stream.endsAt <= now) this.end(stream, lateAnswer(stream.agent));
    }
    for (const { agent, follower, queries } of publishers.values()) {
      for (const [number, { endsAt }] of queries) if (endsAt <= now) queries.delete(number);
      tickFollower(follower, this.portsOf(agent));
    }
    for (const { owner } of beats ? readers.values() : []) {
      if (!starting.has(owner)) this.#addText(owner, ":\n\n");
    }
  }

  /** Writes to the next streams for which text waits. */
  write(most = writesMax): void {
    const { due } = this.#state.streams.changes;
    for (const stream of due.values().take(most)) {
      this.#ctx.output("http", { type: "chunk", id: stream.exchange, text: stream.unsent });
      stream.unsent = "";
      due.delete(stream);
    }
    if (due.size > 0) this.#ctx.setTimer("writeChanges", 0);
  }

  /** Ends the streams for which `answerOf` has an answer. Their readers come back with their cursors. */
  endAll(answerOf: (source: ChangeSource) => GatewayAnswer | undefined): void {
    this.write(Infinity);
    for (const { owner } of this.#state.streams.changes.readers.values()) {
      const answer = answerOf(owner);
      if (answer !== undefined) this.end(owner, answer);
    }
  }

  portsOf(agent: AgentId): FollowerPorts<ChangeStream> {
    const ctx = this.#ctx;
    const state = this.#state;
    /** The text of the events that were delivered last. The next reader often gets the same. */
    let last: readonly [events: unknown, text: string] | undefined;
    return {
      want: (key) => this.#topics.want(agent, key),
      unwant: (key) => this.#topics.unwant(agent, key),
      ask: (open) => {
        const tag = nextTag(sessionWith(state, agent), ctx.wallNow, { session: state.life });
        const endsAt = ctx.now + ctx.attrs.timeoutMs;
        this.#topics.publisherOf(agent).queries.set(tag[0], { open, endsAt });
        const query = { ...open.group.query, type: "ovid.changes", [requestField]: tag };
        ctx.system.sendUnchecked(agent, query as AnyMessage);
      },
      started: (stream, cursor) => {
        state.streams.changes.starting.delete(stream);
        leaveReserve(state.reserve, stream.exchange);
        beginEvents(ctx, stream.exchange, stream.origin);
        // With a name, an event does not reach `onmessage`.
        const frame = `event: ${started.type}\n${frameOf(started)}`;
        this.#addText(stream, `${retryLine}id: ${cursor}\n${frame}`);
      },
      deliver: (stream, events) => {
        if (last?.[0] !== events) {
          const frames = events.map(({ cursor, ...event }) =>
            `id: ${cursor}\n${frameOf(event as AnyMessage)}`
          );
          last = [events, frames.join("")];
        }
        this.#addText(stream, last[1]);
        return true;
      },
      failed: (stream, why, code) => this.end(stream, errorAnswer(400, why, true, { code })),
    };
  }

  #addText(stream: ChangeStream, text: string): void {
    const { due } = this.#state.streams.changes;
    stream.unsent += text;
    if (due.size === 0) this.#ctx.setTimer("writeChanges", 0);
    due.add(stream);
  }

  /** Ends a stream, or refuses its request. `EventSource` gives up after an error, so it is asked to retry a passing one. */
  end({ exchange: id, origin, retries }: ChangeStream, answer: GatewayAnswer): void {
    const { readers, starting } = this.#state.streams.changes;
    const stream = readers.get(id)?.owner;
    const hasBegun = stream !== undefined && !starting.has(stream);
    this.drop(id);
    if (hasBegun) this.#ctx.output("http", { type: "end", id });
    else if (retries && answer.status === 503) askToRetry(this.#ctx, id, origin);
    else respond(this.#ctx, id, answer, origin);
  }
}
