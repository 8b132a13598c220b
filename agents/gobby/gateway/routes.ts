// Turns the path, query and body of an HTTP request into an operation or a watch. These functions have no side effects.

import type { HttpRequest } from "../../../core/contract/devices.ts";
import { jsonLength, lengths } from "../../../core/data/lengths.ts";
import { describeIssues, validate } from "../../../core/schema/schema.ts";
import { quote } from "../../../core/text/wording.ts";
import { errorAnswer, type GatewayAnswer, notFound, wrongMethod } from "../../http/answer.ts";
import { readBody } from "../../http/body.ts";
import { percentDecoded, refuseEncoding } from "../../http/encoding.ts";
import {
  type EventTarget,
  eventTarget,
  type GobbyOperation,
  gobbyOperation,
  isForClients,
} from "../machine/operation.ts";
import { validateUserKeys } from "../machine/recipe_keys.ts";
import { clientNameMax } from "../service_operation.ts";
import type { Wish } from "./answer.ts";

/** An operation that a request asks for. */
export interface WantedOperation extends Wish {
  readonly kind: "ask";
  readonly operation: GobbyOperation;
  /** The greatest age of an answer that a stale read accepts. Other operations have none. */
  readonly maxAgeMs?: number;
}

/** What a request asks for. */
export type RequestedAction =
  | WantedOperation
  | { readonly kind: "watch"; readonly target: EventTarget; readonly from: number | undefined }
  /** A malformed request, which certainly had no effect. */
  | { readonly kind: "invalid"; readonly answer: GatewayAnswer };

/** The longest wait for a lock over HTTP. The wait must end before the HTTP exchange times out. */
export const httpWaitMsMax = 30_000;

/** How many characters an operation may have as JSON, beside the longest name of a client. */
export const requestLengthMax = lengths.answer - 6 * clientNameMax - 200;

const defaultLimit = 100;

/** The `maxAgeMs` of a stale read that accepts an answer of any age. */
const anyAgeMs = 2 ** 40;

type Fields = { readonly [name: string]: unknown };

/**
 * Carries the answer to a malformed request up to {@linkcode wantedOf}. It never leaves this file.
 */
class RequestError extends Error {
  constructor(readonly answer: GatewayAnswer) {
    super(answer.body);
  }
}

function refusal(status: number, error: string): RequestError {
  return new RequestError(errorAnswer(status, error, true));
}

type Route = (request: HttpRequest, rest: string) => RequestedAction;

/** The routes, by path and method. A path that ends in `/` is followed by a key or a number. */
export const routes: ReadonlyMap<string, ReadonlyMap<string, Route>> = new Map(
  Object.entries<{ readonly [method: string]: Route }>({
    "/v1/ask": { POST: (request) => wantOperation(bodyOf(request)) },
    "/v1/status": { GET: (request) => wantOperation({ kind: "status", ...queryOf(request, []) }) },
    "/v1/watch": { GET: watch },
    "/v1/keys": { GET: range },
    "/v1/keys/": { GET: get, PUT: put, DELETE: remove },
    "/v1/sessions": {
      POST: (request) => wantOperation({ client: "http", ...bodyOf(request), kind: "openSession" }),
    },
    "/v1/sessions/": {
      GET: (_request, rest) => wantOperation({ kind: "getSession", session: countOf(rest) }),
      POST: keepAlive,
      DELETE: (_request, rest) => wantOperation({ kind: "closeSession", session: countOf(rest) }),
    },
    "/v1/locks/": {
      GET: (_request, rest) => wantOperation({ kind: "getLock", key: keyOf(rest) }),
      POST: acquire,
      DELETE: release,
    },
  }).map(([path, methods]) => [path, new Map(Object.entries(methods))]),
);

/** What a request asks for, or what is wrong with it. */
export function wantedOf(request: HttpRequest): RequestedAction {
  try {
    return route(request);
  } catch (error) {
    if (error instanceof RequestError) return { kind: "invalid", answer: error.answer };
    throw error;
  }
}

function route(request: HttpRequest): RequestedAction {
  const { method, path, body } = request;
  const [start = "", rest = ""] = /^(\/v1\/[a-z]+\/)(.+)$/.exec(path)?.slice(1) ?? [path];
  const methods = routes.get(start);
  if (methods === undefined) throw new RequestError(notFound(path, [...routes.keys()]));
  // Health checks of proxies send HEAD; the HTTP device leaves out the body. A watch has nothing but a body.
  const isCheck = method === "HEAD" && start !== "/v1/watch";
  const act = methods.get(isCheck ? "GET" : method);
  if (act === undefined) {
    throw new RequestError(wrongMethod(method, [...methods.keys()].join(", ")));
  }
  if (body !== "" && (method === "GET" || isCheck || method === "DELETE")) {
    throw refusal(400, `There is a body, expected none with ${method}`);
  }
  return act(request, rest);
}

function wantOperation(fields: Fields): WantedOperation {
  // Servers refuse longer operations, and a link might drop one, so that the client would never get an answer.
  const length = jsonLength(fields);
  if (length > requestLengthMax) {
    throw refusal(
      413,
      `The operation has ${length} characters, expected at most ${requestLengthMax}`,
    );
  }
  const parsed = validate(gobbyOperation, fields);
  if (!parsed.ok) {
    throw refusal(400, `It is no operation: ${describeIssues(parsed.issues.slice(0, 1))}`);
  }
  const operation = parsed.value;
  if (!isForClients(operation)) {
    throw refusal(403, `${operation.kind} is for the master alone`);
  }
  const problem = validateUserKeys(operation);
  if (problem !== undefined) throw refusal(400, `Cannot put it: ${problem}`);
  if (operation.kind === "acquire" && operation.waitMs > httpWaitMsMax) {
    throw refusal(400, `waitMs is ${operation.waitMs}, expected at most ${httpWaitMsMax}`);
  }
  return { kind: "ask", operation };
}

function get(request: HttpRequest, rest: string): RequestedAction {
  const { stale } = queryOf(request, ["stale"]);
  const key = keyOf(rest);
  return { ...wantRead({ kind: "get", key }, stale), absent: key };
}

/** `stale` alone accepts an answer of any age, `stale=MS` one of at most that age. */
function wantRead(fields: Fields, stale: string | undefined): WantedOperation {
  const wanted = wantOperation(fields);
  if (stale === undefined) return wanted;
  return { ...wanted, maxAgeMs: stale === "" ? anyAgeMs : countOf(stale) };
}

function put(request: HttpRequest, rest: string): RequestedAction {
  return write(request, { ...bodyOf(request), kind: "put", key: keyOf(rest) });
}

function remove(request: HttpRequest, rest: string): RequestedAction {
  return write(request, { kind: "delete", key: keyOf(rest) });
}

/** A put or a delete, on the condition in the request's headers. */
function write(request: HttpRequest, fields: Fields): RequestedAction {
  const wanted = wantOperation({ ...fields, ...conditionOf(request) });
  if (request.headers["if-match"] !== "*") return wanted;
  const { operation } = wanted;
  if (operation.kind !== "put" && operation.kind !== "delete") return wanted;
  // RFC 9110, section 13.1.1: any revision will do, if the key exists. Only a transaction can say that.
  const { ifRevision, fence, ...step } = operation;
  if (ifRevision !== undefined) {
    throw refusal(400, "There is If-Match: * and an ifRevision, expected one of them");
  }
  const exists = { target: "version", key: step.key, is: "greater", number: 0 };
  const guarded = { kind: "transaction", if: [exists], then: [step], else: [], fence };
  return { ...wantOperation(guarded), existing: step.key };
}

function range(request: HttpRequest): RequestedAction {
  const known = ["prefix", "limit", "after", "stale"];
  const { prefix = "", limit, stale, ...more } = queryOf(request, known);
  const wanted = limit === undefined ? defaultLimit : countOf(limit);
  return wantRead({ kind: "range", range: { prefix }, limit: wanted, ...more }, stale);
}

function keepAlive(request: HttpRequest, rest: string): RequestedAction {
  const [, session] = /^(\d+)\/keep-alive$/.exec(rest) ?? [];
  if (session === undefined) throw refusal(404, "expected /v1/sessions/NUMBER/keep-alive");
  if (request.body !== "") bodyOf(request);
  return wantOperation({ kind: "renewSession", session: countOf(session) });
}

function acquire(request: HttpRequest, rest: string): RequestedAction {
  const fields = { mode: "exclusive", waitMs: 0, ...bodyOf(request) };
  return wantOperation({ ...fields, kind: "acquire", key: keyOf(rest) });
}

function release(request: HttpRequest, rest: string): RequestedAction {
  const { token, session } = queryOf(request, ["token", "session"]);
  if ((token === undefined) === (session === undefined)) {
    throw refusal(400, "expected either token or session in the query");
  }
  const key = keyOf(rest);
  return wantOperation(
    token === undefined
      ? { kind: "withdraw", key, session: countOf(session ?? "") }
      : { kind: "release", key, token: countOf(token) },
  );
}

function watch(request: HttpRequest): RequestedAction {
  const known = ["prefix", "key", "from", "only", "lastEventId"];
  const { prefix, key, from: asked, lastEventId, ...more } = queryOf(request, known);
  if ((prefix === undefined) === (key === undefined)) {
    throw refusal(400, "expected either prefix or key in the query");
  }
  const parsed = eventTarget.safeParse(
    key === undefined ? { kind: "prefix", prefix, ...more } : { kind: "key", key, ...more },
  );
  if (!parsed.success) {
    throw refusal(400, `It is no watch: ${parsed.error.issues[0]?.message}`);
  }
  // A reader that reconnects sends the same query, and the last event that it has seen: in a header,
  // or in the query, as event-source-polyfill does.
  const seen = request.headers["last-event-id"] || lastEventId;
  let from: number | undefined;
  if (seen) from = countOf(seen) + 1;
  else if (asked !== undefined) from = countOf(asked);
  if (from === 0) throw refusal(400, "from is 0, expected a revision from 1 on");
  return { kind: "watch", target: parsed.data, from };
}

function conditionOf({ headers }: HttpRequest): Fields {
  const { "if-match": given, "if-none-match": other } = headers;
  if (other !== undefined) {
    if (other === "*" && given === undefined) return { ifRevision: 0 };
    throw refusal(
      400,
      `If-None-Match is ${quote(other)}, expected * alone, for a new key`,
    );
  }
  if (given === undefined || given === "*") return {};
  // Proxies that compress change the ETag of an answer: nginx to W/"7", Apache to "7-gzip". It is the same revision.
  const [, digits] = /^(?:W\/)?"?(\d+)(?:-\w+)?"?$/.exec(given) ?? [];
  if (digits === undefined) {
    throw refusal(
      400,
      `If-Match is ${quote(given)}, expected a revision, 0 for a new key, or *`,
    );
  }
  return { ifRevision: countOf(digits) };
}

function bodyOf(request: HttpRequest): Fields {
  const body = readBody(request);
  if (body.refusal !== undefined) throw new RequestError(body.refusal);
  return body.fields;
}

function queryOf(
  { query }: HttpRequest,
  known: readonly string[],
): Partial<Record<string, string>> {
  const misencoded = refuseEncoding(query);
  if (misencoded !== undefined) throw new RequestError(misencoded);
  const found: Record<string, string> = {};
  for (const [name, value] of new URLSearchParams(query)) {
    if (!known.includes(name) || Object.hasOwn(found, name)) {
      const want = known.length === 0 ? "none" : `each of ${known.join(", ")} once at most`;
      throw refusal(400, `The query has ${quote(name)}, expected ${want}`);
    }
    found[name] = value;
  }
  return found;
}

function keyOf(rest: string): string {
  const key = percentDecoded(rest);
  if (key !== undefined) return key;
  throw refusal(400, `The key is ${quote(rest)}; it must be percent-encoded as UTF-8`);
}

function countOf(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw refusal(400, `${quote(text)} is no whole number`);
  return Number(text);
}
