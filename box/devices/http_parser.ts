// Splits the bytes of a connection into the parts of requests. The work is done by llhttp, the strict parser below
// node:http. The server of node:http is not used: it makes two streams for each request, and needs a Node socket.

import { Buffer } from "node:buffer";
import { getBuiltinModule } from "node:process";
import type { HttpLimits } from "../../core/contract/devices.ts";
import {
  type HttpHeaders,
  type HttpProblem,
  httpProblems,
  joinHeaders,
} from "../../core/contract/http_rules.ts";

/** The request line and the headers. */
export interface RequestHead {
  readonly method: string;
  readonly target: string;
  readonly headers: HttpHeaders;
  /** Whether the request is HTTP/1.0, which has no chunks. */
  readonly isOld: boolean;
  /** Whether the client may send another request on this connection. */
  readonly keepsAlive: boolean;
}

/** A request is a head, any number of body parts, and an end. Nothing that follows a problem counts. */
export type RequestPart =
  | { readonly kind: "head"; readonly head: RequestHead }
  | { readonly kind: "body"; readonly bytes: Uint8Array }
  | { readonly kind: "end" }
  | { readonly kind: "problem"; readonly problem: HttpProblem };

/** What we use of Node's binding of llhttp. */
interface Binding {
  readonly methods: readonly string[];
  readonly HTTPParser:
    & (new () => Llhttp)
    & Readonly<
      Record<"REQUEST" | `kOn${"Headers" | "HeadersComplete" | "Body" | "MessageComplete"}`, number>
    >;
}

interface Llhttp {
  [callback: number]: (...values: never[]) => unknown;
  initialize(kind: number, resource: object, headBytes: number): void;
  execute(bytes: Uint8Array): number | Error & { readonly code?: string };
  close(): void;
}

const { HTTPParser, methods } = getBuiltinModule("_http_common") as Binding;

type ParserLimits = Pick<HttpLimits, "headBytes" | "headers" | "bodyBytes">;

/** The parser of one connection. */
export class RequestParser {
  readonly #llhttp = new HTTPParser();
  readonly #limits: ParserLimits;
  #parts: RequestPart[] = [];
  /** The headers and the target of a long head, which llhttp hands over in pieces. Trailers come this way, too. */
  #lines: string[] = [];
  #target = "";

  constructor(limits: ParserLimits) {
    this.#limits = limits;
    const llhttp = this.#llhttp;
    llhttp.initialize(HTTPParser.REQUEST, {}, limits.headBytes);
    llhttp[HTTPParser.kOnHeaders] = (lines: string[], target: string) => {
      if (this.#lines.length <= 2 * limits.headers) this.#lines.push(...lines);
      this.#target += target;
    };
    llhttp[HTTPParser.kOnHeadersComplete] = this.#takeHead.bind(this);
    llhttp[HTTPParser.kOnBody] = (bytes: Uint8Array) => this.#parts.push({ kind: "body", bytes });
    llhttp[HTTPParser.kOnMessageComplete] = () => {
      this.#lines = [];
      this.#target = "";
      this.#parts.push({ kind: "end" });
    };
  }

  /** Returns the parts that these bytes complete. Body parts are valid only as long as `bytes` is. */
  parse(bytes: Uint8Array): RequestPart[] {
    const result = this.#llhttp.execute(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    if (typeof result !== "number") {
      const problem = result.code === "HPE_HEADER_OVERFLOW"
        ? httpProblems.longHead(this.#limits.headBytes)
        : result.code === "HPE_INVALID_URL"
        ? bad(`${result.message}; a path and a query must be percent-encoded as UTF-8`)
        : bad(result.message);
      this.#parts.push({ kind: "problem", problem });
    }
    const parts = this.#parts;
    this.#parts = [];
    return parts;
  }

  close(): void {
    this.#llhttp.close();
  }

  #takeHead(
    major: number,
    minor: number,
    lines: string[] = this.#lines,
    method: number,
    target: string = this.#target,
    _status: unknown,
    _reason: unknown,
    isUpgrade: boolean,
    keepsAlive: boolean,
  ): number {
    const { headers, twice } = joinHeaders(lines);
    const isOld = minor === 0;
    // Only HTTP/1.1 requires a Host. Agents can still rely on the header.
    if (isOld && headers["host"] === undefined) Object.assign(headers, { host: "" });
    const head = {
      method: methods[method] ?? "",
      ...inOriginForm(target, headers),
      isOld,
      // No upgrade is granted, but llhttp reads nothing after a request for one.
      keepsAlive: keepsAlive && !isUpgrade && !isOld,
    };
    this.#parts.push({ kind: "head", head });
    const problem = major !== 1
      ? bad(`The version is HTTP/${major}.${minor}, expected HTTP/1.1`)
      : lines.length > 2 * this.#limits.headers
      ? httpProblems.manyHeaders(this.#limits.headers)
      : twice !== undefined
      ? httpProblems.twice(twice)
      : validateHead(head, this.#limits);
    if (problem !== undefined) this.#parts.push({ kind: "problem", problem });
    // Tells llhttp to go on with the body.
    return 0;
  }
}

/** Converts a target to a path. The host of an absolute target replaces `Host`, by RFC 9112, section 3.2.2. */
function inOriginForm(
  target: string,
  headers: HttpHeaders,
): Pick<RequestHead, "target" | "headers"> {
  const [, host, rest = ""] = /^https?:\/\/([^/?#@]+)([/?].*)?$/i.exec(target) ?? [];
  if (host === undefined) return { target, headers };
  return {
    target: rest.startsWith("/") ? rest : `/${rest}`,
    headers: Object.assign(headers, { host }),
  };
}

/** Refuses requests that llhttp accepts, but that are too long, or that a browser or proxy might read differently. */
function validateHead(
  { target, headers, isOld }: RequestHead,
  { bodyBytes }: ParserLimits,
): HttpProblem | undefined {
  if (!/^\/[!-~]*$/.test(target)) {
    return bad(`The request is for ${JSON.stringify(target.slice(0, 80))}, expected a path`);
  }
  if (headers["host"] === undefined) return bad("There is no Host, expected one");
  const encoding = headers["transfer-encoding"];
  if (encoding !== undefined && isOld) {
    return bad("HTTP/1.0 has no Transfer-Encoding, expected a Content-Length");
  }
  if (encoding !== undefined && encoding.toLowerCase() !== "chunked") {
    const error = `The Transfer-Encoding is ${JSON.stringify(encoding)}, expected chunked`;
    return { status: 501, error };
  }
  const size = Number(headers["content-length"] ?? 0);
  return size > bodyBytes ? httpProblems.longBody(bodyBytes, size) : undefined;
}

function bad(error: string): HttpProblem {
  return { status: 400, error };
}
