// The device `http`: ports at which untrusted clients make requests to agents. The device frames requests and answers
// and enforces limits; it also refuses foreign web pages. The agent decides what is served, and to whom.

import { fieldsOf } from "../../core/data/record.ts";
import type { HttpEvent, HttpLimits, HttpOutput } from "../../core/contract/devices.ts";
import { messageOf } from "../../core/error.ts";
import type { AllowedCallers } from "../../core/contract/http_guard.ts";
import { limitsOfPort, type PortRules } from "../../core/contract/http_rules.ts";
import type { AgentId } from "../../core/id.ts";
import { formatAddress, parseAddress, shiftPort } from "../../transport/address.ts";
import { arrivals, listenWhenFree } from "../../transport/listen.ts";
import { NoteThrottle } from "../../transport/throttle.ts";
import type { Listener, Transport } from "../../transport/transport.ts";
import { HttpCapacity, openFilesMax, Quota } from "./http_capacity.ts";
import type { HttpConnection, HttpPort } from "./http_connection.ts";
import type { Clock } from "../../transport/clock.ts";
import type { SendQueueLimit } from "../../transport/mesh/backlog.ts";

export interface HttpServersOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly limits: HttpLimits;
  /** How many files the box may have open; by default what the system says. */
  readonly filesMax?: number;
  /** Added to each port that an agent names, except 0. */
  readonly portOffset?: number | undefined;
  /** Shared with the box's other queues of unread output. */
  readonly backlog: SendQueueLimit;
  /** Called when a large value is arriving. */
  readonly warnOfBulk?: () => void;
  readonly event: (agent: AgentId, event: HttpEvent) => void;
  readonly note: (event: string, detail: string) => void;
}

/** The servers of the agents of one box. */
export class HttpServers {
  readonly #options: HttpServersOptions;
  readonly #servers = new Map<AgentId, HttpServer>();
  readonly #closing = new Set<Promise<void>>();
  /** The limits that all ports share. Created when the first port opens. */
  #capacity: HttpCapacity | undefined;
  #isClosed = false;
  /** The counter of exchanges. It is kept here so that their numbers stay unique when an agent restarts. */
  #exchanges = 0;

  constructor(options: HttpServersOptions) {
    this.#options = options;
  }

  takeOutput(agent: AgentId, output: HttpOutput): void {
    if (output.type !== "listen") return this.#servers.get(agent)?.takeOutput(output);
    if (this.#isClosed) return;
    const before = this.stop(agent);
    const { limits, filesMax, portOffset } = this.#options;
    const server = new HttpServer({
      ...this.#options,
      capacity: this.#capacity ??= new HttpCapacity(limits, filesMax ?? openFilesMax()),
      address: formatAddress(shiftPort(output, portOffset)),
      limits: limitsOfPort(limits, output),
      rules: output,
      event: (event) => {
        if (this.#servers.get(agent) === server) this.#options.event(agent, event);
      },
      nextId: () => ++this.#exchanges,
    }, before);
    this.#servers.set(agent, server);
  }

  /** Closes the server of an agent; its port is free once this resolves. */
  async stop(agent: AgentId): Promise<void> {
    const server = this.#servers.get(agent);
    this.#servers.delete(agent);
    if (server !== undefined) {
      const closing = server.close();
      this.#closing.add(closing);
      closing.finally(() => this.#closing.delete(closing));
    }
    await Promise.all(this.#closing);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#capacity?.reads.close();
    await Promise.all([...this.#servers.keys()].map((agent) => this.stop(agent)));
    await Promise.all(this.#closing);
  }
}

interface HttpServerOptions extends Omit<HttpServersOptions, "event"> {
  readonly capacity: HttpCapacity;
  readonly address: string;
  readonly rules: PortRules & AllowedCallers;
  readonly event: (event: HttpEvent) => void;
  readonly nextId: () => number;
}

/** The shortest time between two log lines of a kind that clients can cause. */
const noteEveryMs = 10_000;

class HttpServer {
  readonly #options: HttpServerOptions;
  readonly #connections = new Set<HttpConnection>();
  /** The connections that wait for the agent, by the number of their request. */
  readonly #exchanges = new Map<number, HttpConnection>();
  /** Called when the last connection has ended. Set only while the server closes. */
  #emptied: (() => void) | undefined;
  #listener: Listener | undefined;
  readonly #serving: Promise<void>;
  readonly #closing = new AbortController();

  /** Starts serving once `before` resolves. */
  constructor(options: HttpServerOptions, before: Promise<void>) {
    this.#options = options;
    this.#serving = before.then(() => this.#serve());
  }

  takeOutput(output: Exclude<HttpOutput, { readonly type: "listen" }>): void {
    const exchange = this.#exchanges.get(output.id);
    switch (output.type) {
      case "respond":
        return exchange?.respond(output, output.body);
      case "begin":
        return exchange?.begin(output);
      case "chunk":
        return exchange?.chunk(output.text);
      case "end":
        return exchange?.end();
    }
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#listener?.close();
    const emptied = this.#connections.size > 0 && new Promise<void>((done) => this.#emptied = done);
    for (const connection of this.#connections) connection.leave();
    await this.#serving;
    await emptied;
  }

  async #serve(): Promise<void> {
    const { transport, address, event, note, clock } = this.#options;
    if (this.#closing.signal.aborted) return;
    let listener: Listener;
    try {
      const waits = () => note("http.waits", `an old connection holds ${address}`);
      listener = await listenWhenFree(transport, address, this.#closing.signal, waits, clock);
    } catch (error) {
      const reason = messageOf(error);
      note("http.failed", reason);
      return event({ type: "failed", reason });
    }
    this.#listener = listener;
    if (this.#closing.signal.aborted) return listener.close();
    note("http.listening", listener.address);
    event({ type: "listening", ...parseAddress(listener.address) });
    await this.#accept(listener);
  }

  async #accept(listener: Listener): Promise<void> {
    const { capacity: { connections, spare }, note, clock } = this.#options;
    const { signal } = this.#closing;
    // Loaded late: few boxes need Node's HTTP.
    const { HttpConnection } = await import("./http_connection.ts");
    const port = this.#makePort();
    const failed = (error: unknown) => note("http.accept", messageOf(error));
    for await (const connection of arrivals(listener, signal, failed, clock)) {
      if (signal.aborted) return connection.close();
      if (!connections.take(1)) {
        port.note("http.full", connections.problem.error);
        const [oldest] = spare;
        oldest?.cut();
        if (!connections.take(1)) {
          connection.close();
          continue;
        }
      }
      this.#connections.add(new HttpConnection(connection, port));
    }
  }

  #makePort(): HttpPort {
    const { limits, capacity, event, note, clock } = this.#options;
    const notes = new NoteThrottle(
      noteEveryMs,
      (name, detail) => note(name, `${fieldsOf(detail).text}`),
      clock,
    );
    return {
      ...this.#options,
      requests: capacity.requests(),
      bodies: new Quota(limits.allBodiesBytes, "bytes of bodies"),
      largeBodies: new Quota(limits.allBodiesBytes / 2, "bytes of large bodies"),
      ask: (request, connection) => {
        this.#exchanges.set(request.id, connection);
        event({ type: "request", ...request });
      },
      finished: (id, isComplete) => {
        this.#exchanges.delete(id);
        if (!isComplete) event({ type: "closed", id });
      },
      left: (connection) => {
        capacity.connections.release(1);
        this.#connections.delete(connection);
        if (this.#connections.size === 0) this.#emptied?.();
      },
      note: (name, text) => notes.note(name, name, { text }),
    };
  }
}
