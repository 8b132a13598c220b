// One client's connection to the device `http`: requests and their answers, one after another. Everything sent or
// received has a limit and a deadline, which bound what an untrusted client can cost.

import { Buffer, isUtf8 } from "node:buffer";
import type { HttpAnswer, HttpLimits, HttpRequest } from "../../core/contract/devices.ts";
import {
  asksForStream,
  finalStatus,
  hasBody,
  type HttpProblem,
  httpProblems,
  type PortRules,
  refusalOf,
  refuseCaller,
} from "../../core/contract/http_rules.ts";
import type { AllowedCallers } from "../../core/contract/http_guard.ts";
import { bulkGrace } from "../../core/messages/bulk.ts";
import type { SendQueueLimit } from "../../transport/mesh/backlog.ts";
import type { Clock } from "../../transport/clock.ts";
import { DeadlineTimer } from "../../transport/deadline.ts";
import { validateRight } from "../../transport/identity.ts";
import type { ReadThrottle } from "../../transport/mesh/read_pacer.ts";
import type { Connection } from "../../transport/transport.ts";
import type { HttpCapacity, Quota } from "./http_capacity.ts";
import { formatChunk, formatHead, lastChunk } from "./http_format.ts";
import { type RequestHead, RequestParser, type RequestPart } from "./http_parser.ts";
import { HttpWriter } from "./http_writer.ts";

/** What the connections of one agent's port share. */
export interface HttpPort {
  readonly clock: Clock;
  readonly limits: HttpLimits;
  readonly backlog: SendQueueLimit;
  /** Called when a large body is arriving. */
  readonly warnOfBulk?: () => void;
  readonly capacity: HttpCapacity;
  readonly requests: Quota;
  /** The bytes of the bodies that are arriving, or wait for an answer. */
  readonly bodies: Quota;
  /**
   * The quota of bytes for large bodies alone. A large body reserves its whole length while it is
   * still arriving.
   */
  readonly largeBodies: Quota;
  readonly rules: PortRules & AllowedCallers;
  nextId(): number;
  /** Called when a complete request has arrived. */
  ask(request: HttpRequest, connection: HttpConnection): void;
  /** Called when the agent can add nothing more to an answer. `isComplete` is false if it did not get to finish it. */
  finished(id: number, isComplete: boolean): void;
  /** Called when a connection has closed. */
  left(connection: HttpConnection): void;
  note(event: string, detail: string): void;
}

/**
 * `idle`: between requests; `asked`: the agent has the request; `streaming`: it has begun its answer; `answered`: the
 * rest is being written; `lingering`: a refusal is written, and what the client still sends is discarded.
 */
type Phase = "idle" | "reading" | "asked" | "streaming" | "answered" | "lingering" | "closed";

/** A request body of more than this many bytes counts as large. */
const largeBodyBytes = 1 << 20;

/**
 * How many bytes of a large body may arrive before its length is reserved in `largeBodies`. A
 * client that sends only headers must not use up that quota.
 */
const uncheckedBytes = 1 << 16;

const empty = Buffer.alloc(0);

export class HttpConnection {
  readonly #connection: Connection;
  readonly #port: HttpPort;
  readonly #parser: RequestParser;
  readonly #writer: HttpWriter;
  readonly #deadline: DeadlineTimer;
  readonly #pace: ReadThrottle;
  #phase: Phase = "reading";
  /** The phase that follows the current answer. */
  #then: "idle" | "lingering" | "closed" = "idle";
  /** Parsed parts of requests. Those from `#next` on are unprocessed, and the socket is paused until they are done. */
  #parts: readonly RequestPart[] = [];
  #next = 0;
  #isReading = false;
  /** The text of a request head that the parser has not accepted yet. Only kept to find its Origin. */
  #rawHead = "";
  #head: RequestHead | undefined;
  #body: Buffer = empty;
  /** The length of the body so far, all of which is taken from the port's quota. */
  #bodyBytes = 0;
  /** The bytes that the body has taken from the quota of large bodies. */
  #largeBytes = 0;
  /**
   * Whether the body exceeds the quota of large bodies. The refusal waits for the body's end, since
   * many clients read no answer before.
   */
  #isDiscarding = false;
  /** The request that the agent works on, and the quota in which it counts. */
  #exchange: { readonly id: number; quota: Quota } | undefined;
  /** Whether the current stream is sent in chunks. Otherwise it ends with the connection, or has no body. */
  #isChunked = false;
  #hasStreamed = false;

  constructor(connection: Connection, port: HttpPort) {
    this.#connection = connection;
    this.#port = port;
    this.#pace = port.capacity.reads.join();
    this.#deadline = new DeadlineTimer(() => this.#late(), port.clock);
    this.#parser = new RequestParser(port.limits);
    this.#writer = new HttpWriter(connection, {
      clock: port.clock,
      backlog: port.backlog,
      limits: port.limits,
      drained: () => this.#drained(),
      failed: () => this.cut(),
    });
    port.capacity.spare.add(this);
    this.#deadline.set(port.limits.requestMs);
    this.#read();
  }

  respond(answer: HttpAnswer, body: string): void {
    if (this.#phase !== "asked") return;
    this.#finishExchange(true);
    this.#answer(answer, body);
  }

  begin(answer: HttpAnswer): void {
    const exchange = this.#exchange;
    const head = this.#head;
    const { streams } = this.#port.capacity;
    if (this.#phase !== "asked" || exchange === undefined || head === undefined) return;
    if (exchange.quota !== streams) {
      if (!streams.take(1)) return this.#refuseAsFull(streams);
      exchange.quota.release(1);
      exchange.quota = streams;
    }
    this.#releaseBody();
    this.#phase = "streaming";
    this.#hasStreamed = true;
    this.#deadline.close();
    const isEmpty = !hasBody(head.method, finalStatus(answer.status));
    this.#isChunked = !isEmpty && !head.isOld;
    const framing = this.#isChunked ? "Transfer-Encoding: chunked\r\n" : "";
    this.#writer.write(Buffer.from(this.#formatHead(answer, framing)));
    // End an empty stream at once, or the client would send its next request behind a stream that it cannot see.
    if (isEmpty) this.#endStream(false);
  }

  chunk(text: string): void {
    // An empty chunk would end the answer.
    if (this.#phase !== "streaming" || text === "") return;
    this.#writer.write(this.#isChunked ? formatChunk(text) : Buffer.from(text));
    if (this.#writer.waitingBytes > this.#port.limits.waitingBytes) this.cut();
  }

  end(): void {
    if (this.#phase === "streaming") this.#endStream(true);
  }

  /** Closes the connection, but lets the client have an answer that is on its way. */
  leave(): void {
    if (this.#exchange !== undefined || this.#phase === "lingering") return this.cut();
    if (this.#phase === "closed") return;
    // A refusal in advance would end an EventSource for good, and could promise nothing to a request with a key.
    const mayMislead = this.#hasStreamed || this.#port.rules.takesKeys;
    if (mayMislead && this.#phase !== "answered" && this.#head === undefined) return this.cut();
    // Any other idle client gets a 503: its next request may be on its way, and will certainly not run.
    if (this.#phase !== "answered") this.#refuse({ status: 503, error: "The agent has stopped" });
    this.#then = "closed";
    this.#deadline.set(this.#port.limits.lingerMs);
  }

  /** Closes the connection at once. */
  cut(): void {
    if (this.#phase === "closed") return;
    this.#phase = "closed";
    this.#deadline.close();
    this.#writer.close();
    this.#parser.close();
    this.#connection.close();
    this.#finishExchange(false);
    this.#port.capacity.spare.delete(this);
    this.#port.left(this);
  }

  // Also reads while the agent works, to notice a client that goes away.
  #read(): void {
    if (this.#isReading || this.#phase === "closed" || this.#next < this.#parts.length) return;
    this.#isReading = true;
    this.#connection.read().then((bytes) => {
      const turn = this.#isDiscarding ? undefined : this.#pace(bytes?.length ?? 0);
      if (turn === undefined) this.#receive(bytes);
      else void turn.then(() => this.#receive(bytes));
    }, () => this.cut());
  }

  #receive(bytes: Uint8Array | undefined): void {
    this.#isReading = false;
    if (bytes === undefined || this.#phase === "closed") return this.cut();
    if (this.#then !== "idle") return this.#read();
    this.#parts = this.#parser.parse(bytes);
    this.#next = 0;
    const { rules: { origins = [] }, limits } = this.#port;
    const isRaw = this.#head === undefined && this.#parts[0]?.kind !== "head";
    if (isRaw && origins.length > 0 && this.#rawHead.length <= limits.headBytes) {
      this.#rawHead += Buffer.from(bytes).toString("latin1");
    }
    if (this.#phase === "idle") this.#beginRequest();
    this.#takeParts();
  }

  #beginRequest(): void {
    this.#phase = "reading";
    this.#deadline.set(this.#port.limits.requestMs);
  }

  #takeParts(): void {
    for (let part; this.#phase === "reading" && (part = this.#parts[this.#next]) !== undefined;) {
      this.#next++;
      if (part.kind === "head") this.#takeHead(part.head);
      else if (part.kind === "body") this.#takeBody(part.bytes);
      else if (part.kind === "problem") this.#refuse(part.problem);
      else if (this.#isDiscarding) {
        this.#refuseAsFull(this.#port.largeBodies, this.#head?.keepsAlive);
      } else if (this.#head !== undefined) this.#askAgent(this.#head);
    }
    if (this.#then !== "idle" || this.#next === this.#parts.length) this.#parts = [];
    this.#read();
  }

  #takeHead(head: RequestHead): void {
    this.#head = head;
    this.#rawHead = "";
    const { method, headers, isOld } = head;
    // A browser asks by OPTIONS before it sends a GET with a token.
    const isPreflight = method === "OPTIONS" &&
      this.#port.rules.origins?.includes(headers["origin"] ?? "");
    const isReading = method === "GET" || method === "HEAD" || isPreflight;
    const error = validateRight(this.#connection, isReading ? "read" : "write");
    if (error !== undefined) return this.#refuse({ status: 403, error });
    const isWaiting = headers["expect"]?.toLowerCase() === "100-continue" && !isOld;
    if (isWaiting && this.#parts[this.#next]?.kind !== "problem") {
      this.#writer.write(Buffer.from("HTTP/1.1 100 Continue\r\n\r\n"));
    }
  }

  #takeBody(bytes: Uint8Array): void {
    const { limits, rules, bodies } = this.#port;
    const length = this.#bodyBytes + bytes.length;
    if (length > limits.bodyBytes) {
      return this.#refuse(httpProblems.longBody(limits.bodyBytes, `at least ${length}`));
    }
    if (length > uncheckedBytes && this.#largeBytes === 0 && !this.#isDiscarding) {
      this.#admitLargeBody(length);
    }
    if (!bodies.take(bytes.length, rules)) return this.#refuseAsFull(bodies);
    if (length >= bulkGrace.length) this.#port.warnOfBulk?.();
    if (this.#isDiscarding) return void (this.#bodyBytes = length);
    if (length > this.#body.length) {
      const larger = Buffer.allocUnsafe(Math.max(length, 2 * this.#body.length));
      larger.set(this.#body);
      this.#body = larger;
    }
    this.#body.set(bytes, this.#bodyBytes);
    this.#bodyBytes = length;
  }

  #admitLargeBody(arrivedBytes: number): void {
    const { largeBodies, limits } = this.#port;
    const declared = this.#head?.headers["content-length"];
    if (Number(declared ?? arrivedBytes) <= largeBodyBytes) return;
    const bytes = Number(declared ?? limits.bodyBytes);
    if (largeBodies.take(bytes)) this.#largeBytes = bytes;
    else {
      this.#isDiscarding = true;
      this.#body = empty;
    }
  }

  #askAgent({ method, target, headers, keepsAlive }: RequestHead): void {
    const port = this.#port;
    const foreign = refuseCaller(headers, port.rules);
    if (foreign !== undefined) return this.#refuse(foreign);
    const bytes = this.#body.subarray(0, this.#bodyBytes);
    if (!isUtf8(bytes)) return this.#refuse({ status: 400, error: "The body is not UTF-8" });
    const quota = asksForStream(headers) ? port.capacity.streams : port.requests;
    if (!quota.take(1, quota === port.requests ? port.rules : {})) {
      // The request has been read, and a new connection for each refusal would add to the overload.
      return this.#refuseAsFull(quota, keepsAlive && quota === port.requests);
    }
    const id = port.nextId();
    this.#exchange = { id, quota };
    this.#phase = "asked";
    this.#body = empty;
    if (!keepsAlive) this.#then = "closed";
    this.#deadline.set(port.limits.answerMs);
    port.capacity.spare.delete(this);
    const mark = target.indexOf("?");
    const path = mark < 0 ? target : target.slice(0, mark);
    const query = mark < 0 ? "" : target.slice(mark + 1);
    const request = { id, method, path, query, headers, body: bytes.toString() };
    const share = port.rules.hasReserve ? this.#reserveShare(quota) : 0;
    port.ask(share === 0 ? request : { ...request, "~reserveShare": share }, this);
  }

  /** The share of the port's reserve that the request uses: by count or by body size, whichever is more. */
  #reserveShare(places: Quota): number {
    const { bodies } = this.#port;
    const ofPlaces = places.reserveShareOf(1);
    const share = Math.max(ofPlaces, bodies.reserveShareOf(this.#bodyBytes));
    if (share > 0) this.#port.note("http.full", (ofPlaces > 0 ? places : bodies).problem.error);
    return share;
  }

  #releaseBody(): void {
    this.#port.bodies.release(this.#bodyBytes);
    this.#port.largeBodies.release(this.#largeBytes);
    this.#body = empty;
    this.#bodyBytes = this.#largeBytes = 0;
    this.#isDiscarding = false;
  }

  #finishExchange(isComplete: boolean): void {
    this.#releaseBody();
    const exchange = this.#exchange;
    if (exchange === undefined) return;
    this.#exchange = undefined;
    exchange.quota.release(1);
    this.#port.capacity.spare.add(this);
    this.#port.finished(exchange.id, isComplete);
  }

  #endStream(isComplete: boolean): void {
    this.#phase = "answered";
    this.#finishExchange(isComplete);
    if (this.#isChunked) this.#writer.write(lastChunk);
    if (this.#writer.waitingBytes === 0) this.#drained();
  }

  #late(): void {
    const { requestMs, answerMs } = this.#port.limits;
    if (this.#phase === "reading") {
      this.#refuse({ status: 408, error: `The request took longer than ${requestMs} ms` });
    } else if (this.#phase === "asked") {
      this.#refuse({ status: 503, error: `There was no answer within ${answerMs} ms` });
    } else this.cut();
  }

  #refuseAsFull({ problem }: Quota, staysOpen = false): void {
    this.#port.note("http.full", problem.error);
    this.#refuse(problem, staysOpen);
  }

  #refuse(problem: HttpProblem, staysOpen = false): void {
    const origin = this.#head?.headers["origin"] ??
      /\r\norigin:[ \t]*([!-~]+)[ \t]*\r\n/i.exec(this.#rawHead)?.[1];
    const request = { headers: this.#head?.headers, origin, isSeen: this.#exchange !== undefined };
    const { body, ...answer } = refusalOf(problem, request, this.#port.rules);
    if (!staysOpen) {
      // Closing while the client still sends would reset the connection, and the refusal might be lost.
      this.#then = "lingering";
      this.#parts = [];
    }
    this.#finishExchange(false);
    this.#answer({ id: 0, ...answer }, body);
    this.#read();
  }

  #answer(answer: HttpAnswer, body: string): void {
    this.#phase = "answered";
    this.#deadline.clear();
    const status = finalStatus(answer.status);
    // The answer to HEAD has the length that the answer to GET would have.
    const length = hasBody("GET", status) ? `Content-Length: ${Buffer.byteLength(body)}\r\n` : "";
    const head = this.#formatHead(answer, length);
    this.#writer.write(Buffer.from(hasBody(this.#head?.method ?? "", status) ? head + body : head));
  }

  #formatHead(answer: HttpAnswer, framing: string): string {
    const port = this.#port;
    const head = formatHead(answer, (name) => {
      const why = "it is the device's own, or has other characters than visible ASCII";
      port.note("http.dropped", `the header ${JSON.stringify(name.slice(0, 80))}: ${why}`);
    });
    const connection = this.#then === "idle"
      ? `keep-alive: timeout=${Math.floor(port.limits.idleMs / 1000)}`
      : "connection: close";
    return `${head}${framing}${connection}\r\n\r\n`;
  }

  #drained(): void {
    if (this.#phase !== "answered") return;
    if (this.#then === "closed") return this.cut();
    const { idleMs, lingerMs } = this.#port.limits;
    this.#phase = this.#then;
    this.#head = undefined;
    if (this.#next >= this.#parts.length) {
      return this.#deadline.set(this.#phase === "idle" ? idleMs : lingerMs);
    }
    // The client sent its next request without waiting for this answer.
    this.#beginRequest();
    this.#takeParts();
  }
}
