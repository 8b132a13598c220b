// One connection, one request, one answer. node:http reads the request and frames the answer. Everything sent or
// received has a limit and a deadline, which bound what an untrusted client can cost.

import type { Buffer } from "node:buffer";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import {
  corsHeaders,
  type HttpAnswer,
  type HttpLimits,
  type HttpRequest,
} from "../../core/devices.ts";
import { joinHeaders } from "../../core/http_headers.ts";
import type { Backlog, Share } from "../../transport/backlog.ts";
import { validateRight } from "../../transport/identity.ts";
import { socketOver } from "../../transport/node_tcp.ts";
import { startTimer, stopTimer, type Timer } from "../../transport/timer.ts";
import type { Connection } from "../../transport/transport.ts";

export interface ExchangeOptions {
  readonly id: number;
  readonly connection: Connection;
  readonly limits: HttpLimits;
  readonly backlog: Backlog;
  /** The web pages that may read a refusal. */
  readonly origins: readonly string[];
  /** A complete request has arrived. */
  readonly request: (request: HttpRequest) => void;
  /** The client has gone, or the time for the answer is over, before the answer was complete. Called at most once. */
  readonly closed: () => void;
}

/** Why a request is refused before any agent sees it. */
interface RequestProblem {
  readonly status: number;
  readonly error: string;
}

const headersMax = 100;
const headerName = /^[a-z][a-z-]*$/;
const visible = /^[\x20-\x7e]*$/;
/** They say where an answer ends, which is for node:http to say. */
const framing = ["content-length", "transfer-encoding", "trailer"];
const json = "application/json";
const encoder = new TextEncoder();

export class HttpExchange {
  /** Resolves when the connection is closed. */
  readonly done: Promise<void>;
  readonly #options: ExchangeOptions;
  readonly #socket: Duplex;
  /**
   * `asked`: the agent has the request; `streaming`: it has begun its answer; `answered`: the rest is written and read.
   */
  #phase: "reading" | "asked" | "streaming" | "answered" | "over" = "reading";
  /** The answer, from when the head of the request has arrived. */
  #response: ServerResponse | undefined;
  readonly #share: Share;
  readonly #refusal: RequestProblem | undefined;
  /** What has arrived of a head that node:http has not accepted yet. Only kept to find its Origin. */
  #rawHead = "";
  #isLast = false;
  #timer: Timer | undefined;
  #writeTimer: Timer | undefined;

  /** @param refusal Refuses the request, whatever it is. */
  constructor(options: ExchangeOptions, refusal?: RequestProblem) {
    this.#options = options;
    this.#refusal = refusal;
    const { connection, backlog, origins, limits: { headBytes, requestMs, lingerMs } } = options;
    this.#share = backlog.join(() => this.cut());
    this.#socket = socketOver(connection, () => this.cut());
    this.done = new Promise((resolve) => this.#socket.on("close", resolve));
    this.#socket.on("close", () => this.cut());
    this.#socket.on("end", () => this.cut());
    this.#socket.on("finish", () => this.#linger());
    // A refusal waits a moment for the head, which says whether a web page may read it.
    this.#timer = startTimer(refusal === undefined ? requestMs : lingerMs, () => {
      this.#refuse(
        refusal ?? { status: 408, error: `The request took longer than ${requestMs} ms` },
      );
    });
    // It never listens: it only reads this connection.
    createServer({ maxHeaderSize: headBytes, requireHostHeader: false })
      .on("request", (request, response) => this.#receive(request, response))
      .on("clientError", ({ code, message }: Error & { readonly code?: string }) => {
        const isTooLong = code === "HPE_HEADER_OVERFLOW";
        const error = `The head has more than ${headBytes} bytes`;
        this.#refuse(isTooLong ? { status: 431, error } : bad(message));
      })
      .emit("connection", this.#socket);
    if (origins.length > 0) {
      this.#socket.prependListener("data", (bytes: Buffer) => {
        const isHead = this.#phase === "reading" && this.#response === undefined;
        if (isHead && this.#rawHead.length <= headBytes) this.#rawHead += bytes.toString("latin1");
      });
    } else if (refusal !== undefined) this.#refuse(refusal);
  }

  respond(answer: HttpAnswer, body: string): void {
    if (this.#phase === "asked") this.#finish(answer, body);
  }

  begin(answer: HttpAnswer): void {
    if (this.#phase !== "asked") return;
    this.#phase = "streaming";
    stopTimer(this.#timer);
    this.#head(answer)?.flushHeaders();
  }

  chunk(text: string): void {
    if (this.#phase !== "streaming") return;
    const bytes = encoder.encode(text);
    this.#response?.write(bytes, this.#owe(bytes.length));
    if (this.#share.size > this.#options.limits.waitingBytes) this.cut();
  }

  end(): void {
    if (this.#phase !== "streaming") return;
    this.#phase = "answered";
    this.#response?.end();
  }

  /** Closes the connection, but lets the client have an answer that is on its way. */
  leave(): void {
    if (this.#phase === "reading") this.#refuse({ status: 503, error: "The agent has stopped" });
    if (this.#phase !== "answered" || this.#socket.writableFinished) return this.cut();
    this.#isLast = true;
    stopTimer(this.#timer);
    this.#timer = startTimer(this.#options.limits.lingerMs, () => this.cut());
  }

  /** Closes the connection at once. */
  cut(): void {
    const isOwed = this.#phase === "asked" || this.#phase === "streaming";
    this.#phase = "over";
    stopTimer(this.#timer);
    stopTimer(this.#writeTimer);
    this.#options.backlog.leave(this.#share);
    this.#socket.destroy();
    if (isOwed) this.#options.closed();
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    // The socket reports it, too.
    request.on("error", () => {});
    // Refused before its head had arrived.
    if (this.#phase === "answered") return void request.resume();
    // A second request.
    if (this.#response !== undefined) return this.cut();
    this.#response = response;
    const { connection, limits, origins } = this.#options;
    const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
    let body = "";
    let bytesLeft = limits.bodyBytes;
    const take = (part?: Uint8Array) => {
      bytesLeft -= part?.length ?? 0;
      if (this.#phase !== "reading") return;
      if (bytesLeft < 0) return this.#refuse(tooLong(limits.bodyBytes));
      try {
        body += decoder.decode(part, { stream: part !== undefined });
      } catch {
        return this.#refuse(bad("The body is not UTF-8"));
      }
      if (part === undefined) this.#askAgent(request, body);
    };
    // A browser asks by OPTIONS before it sends a GET with a token.
    const isPreflight = request.method === "OPTIONS" &&
      origins.includes(request.headers.origin ?? "");
    const isReading = request.method === "GET" || request.method === "HEAD" || isPreflight;
    const error = validateRight(connection, isReading ? "read" : "write");
    const problem = this.#refusal ?? validateRequest(request, limits) ??
      (error && { status: 403, error });
    if (problem) this.#refuse(problem);
    request.on("data", take).on("end", take);
  }

  #askAgent({ method = "", url = "", rawHeaders }: IncomingMessage, body: string): void {
    const { id, limits, request } = this.#options;
    this.#phase = "asked";
    stopTimer(this.#timer);
    this.#timer = startTimer(limits.answerMs, () => this.#late());
    const [, path = "", query = ""] = /^([^?]*)\??(.*)$/.exec(url) ?? [];
    request({ id, method, path, query, headers: joinHeaders(rawHeaders).headers, body });
  }

  #late(): void {
    const { limits: { answerMs }, closed } = this.#options;
    this.#refuse({ status: 503, error: `There was no answer within ${answerMs} ms` }, false);
    closed();
  }

  #refuse({ status, error }: RequestProblem, certain = true): void {
    if (this.#phase !== "reading" && this.#phase !== "asked") return;
    const { id, origins } = this.#options;
    const body = JSON.stringify({ error, certain });
    const origin = this.#response === undefined
      ? /\r\norigin:[ \t]*([!-~]+)[ \t]*\r\n/i.exec(this.#rawHead)?.[1]
      : this.#response.req.headers.origin;
    const answer = { id, status, contentType: json, headers: corsHeaders(origins, origin) };
    if (this.#response !== undefined) return this.#finish(answer, body);
    // node:http answers requests only, and this is not one.
    this.#phase = "answered";
    const length = encoder.encode(body).length;
    const head = [...headersOf(answer), ["content-length", length]]
      .map(([name, value]) => `${name}: ${value}`).join("\r\n");
    this.#socket.end(`HTTP/1.1 ${status} \r\n${head}\r\n\r\n${body}`);
  }

  #finish(answer: HttpAnswer, body: string): void {
    this.#phase = "answered";
    const bytes = encoder.encode(body);
    this.#head(answer)?.end(bytes, this.#owe(bytes.length));
  }

  #head(answer: HttpAnswer): ServerResponse | undefined {
    const response = this.#response;
    if (response === undefined) return undefined;
    response.statusCode = Math.min(Math.max(Math.floor(answer.status) || 500, 200), 599);
    for (const [name, value] of headersOf(answer)) response.setHeader(name, value);
    return response;
  }

  /** Counts what the client has to read, and gives it time for that. Call the result once it is written. */
  #owe(length: number): () => void {
    const { backlog, limits: { readMs } } = this.#options;
    const wait = () => this.#writeTimer = startTimer(readMs, () => this.cut());
    if (this.#share.size === 0) wait();
    if (!backlog.reserve(this.#share, length)) this.cut();
    return () => {
      stopTimer(this.#writeTimer);
      backlog.release(this.#share, length);
      if (this.#share.size > 0) wait();
    };
  }

  /** Reads and discards for a while, so that a client that is still sending can read its answer. */
  #linger(): void {
    stopTimer(this.#timer);
    // An answer by HTTP/1.0 ends with its connection.
    const isOver = this.#isLast || this.#response?.req.httpVersion === "1.0";
    this.#timer = startTimer(isOver ? 0 : this.#options.limits.lingerMs, () => this.cut());
  }
}

/** The headers of an answer, without those by which an agent's text could add a line or move the end of the body. */
function headersOf({ contentType, headers = {} }: HttpAnswer): [name: string, value: string][] {
  return Object.entries({
    // A proxy that compressed a stream would hold back its events until it has enough of them.
    ...headers,
    "content-type": contentType,
    "cache-control": "no-store, no-transform",
    "x-content-type-options": "nosniff",
    connection: "close",
  }).filter(([name, value]) =>
    headerName.test(name) && !framing.includes(name) && value !== undefined && visible.test(value)
  );
}

/**
 * What node:http accepts of the head of a request and Ovid does not: what is too long, and what a browser or a proxy might
 * have read differently.
 */
function validateRequest(
  { url = "", httpVersion, rawHeaders, headers }: IncomingMessage,
  { bodyBytes }: Pick<HttpLimits, "bodyBytes">,
): RequestProblem | undefined {
  if (!/^\/[!-~]*$/.test(url)) {
    return bad(`The request is for ${JSON.stringify(url.slice(0, 80))}, expected a path`);
  }
  const count = rawHeaders.length / 2;
  if (count > headersMax) {
    return { status: 431, error: `There are ${count} headers, expected at most ${headersMax}` };
  }
  const { twice } = joinHeaders(rawHeaders);
  if (twice !== undefined) return bad(`The header ${twice} comes twice`);
  if (headers.host === undefined) return bad("There is no Host, expected one");
  const encoding = headers["transfer-encoding"];
  if (encoding !== undefined && httpVersion === "1.0") {
    return bad("HTTP/1.0 has no Transfer-Encoding, expected a Content-Length");
  }
  if (encoding !== undefined && encoding.toLowerCase() !== "chunked") {
    const error = `The Transfer-Encoding is ${JSON.stringify(encoding)}, expected chunked`;
    return { status: 501, error };
  }
  return Number(headers["content-length"] ?? 0) > bodyBytes ? tooLong(bodyBytes) : undefined;
}

function bad(error: string): RequestProblem {
  return { status: 400, error };
}

function tooLong(bodyBytes: number): RequestProblem {
  return { status: 413, error: `The body has more than ${bodyBytes} bytes` };
}
