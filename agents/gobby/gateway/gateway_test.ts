import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { HttpOutput, HttpRequest } from "../../../core/contract/devices.ts";
import type { Json } from "../../../core/data/data.ts";
import { type Rig, rig } from "../../../sim/rig/rig.ts";
import { gatewayAsksMax, gobbyGateway } from "./gateway.ts";
import { isSame } from "../../http/guard.ts";
import { requestLengthMax } from "./routes.ts";

const token = "correct-horse-battery";
const host = "127.0.0.1:8080";
const page = "http://127.0.0.1:3000";

function gateway(attrs: { readonly [name: string]: Json } = {}): Rig {
  const agent = rig(gobbyGateway, {
    id: "g",
    attrs: { client: "c", port: 8080, token, ...attrs },
    peers: ["c", "stranger"],
  });
  assertEquals(agent.take().http, [{
    type: "listen",
    checksCallers: true,
    hostname: String(attrs["hostname"] ?? "127.0.0.1"),
    port: 8080,
    ...Array.isArray(attrs["origins"]) ? { origins: attrs["origins"].map(String) } : {},
  }]);
  return agent;
}

type Wanted = Partial<Omit<HttpRequest, "headers">> & {
  readonly headers?: { readonly [name: string]: string | undefined };
};

/** Sends a request with the right token. */
function request(agent: Rig, { headers = {}, ...wanted }: Wanted): void {
  const isJson = wanted.body !== undefined ? { "content-type": "application/json" } : {};
  const all = { host, authorization: `Bearer ${token}`, ...isJson, ...headers };
  const given: Record<string, string> = {};
  for (const [name, value] of Object.entries(all)) if (value !== undefined) given[name] = value;
  agent.event({
    device: "http",
    event: {
      ...{ type: "request", id: 1, method: "GET", path: "/v1/status", query: "", body: "" },
      ...wanted,
      headers: given,
    },
  });
}

/** The only answer since the last look: its status, and its body as JSON. */
function answered(agent: Rig): { status: number; body: Record<string, unknown>; headers: object } {
  const { http } = agent.take();
  const [only] = http;
  assertEquals(http.length, 1);
  assert(only?.type === "respond");
  const { status, body, headers = {} } = only;
  return { status, body: body === "" ? {} : JSON.parse(body), headers };
}

/** What the client was asked since the last look. */
function asked(agent: Rig): readonly Record<string, unknown>[] {
  return agent.take().sent.map(({ to, message }) => {
    assertEquals(to, "c");
    return Object(message);
  });
}

const foreign: readonly [string, number, NonNullable<Wanted["headers"]>][] = [
  ["no token", 401, { authorization: undefined }],
  ["a wrong token", 401, { authorization: "Bearer correct-horse-batterz" }],
  ["a token that is too long", 401, { authorization: `Bearer ${token}x` }],
  ["another scheme", 401, { authorization: `Basic ${token}` }],
  ["an Origin", 403, { origin: "https://foreign.example" }],
  ["no origin at all", 403, { origin: "null" }],
  ["a name that points here", 403, { host: "foreign.example:8080" }],
  ["a name that begins like loopback", 403, { host: "127.0.0.1.foreign.example" }],
  ["no Host", 403, { host: undefined }],
  ["another site's picture", 403, { "sec-fetch-site": "cross-site" }],
];

Deno.test("gobby_gateway refuses requests without a token, and foreign pages with or without one", () => {
  for (const [what, status, headers] of foreign) {
    const agent = gateway({ origins: [page] });
    for (const method of ["GET", "POST", "OPTIONS"]) {
      request(agent, { method, path: "/v1/ask", headers });
      const answer = answered(agent);
      assertEquals([what, method, answer.status], [what, method, status]);
      assertEquals(answer.body["certain"], true);
      assertEquals(Object.keys(answer.headers).filter((name) => /access/.test(name)), []);
    }
  }
});

Deno.test("gobby_gateway serves pages of the origins of its attrs, and tells browsers so", () => {
  const agent = gateway({ origins: [page] });
  request(agent, { method: "OPTIONS", headers: { origin: page, authorization: undefined } });
  const preflight = answered(agent);
  assertEquals(preflight.status, 204);
  assertEquals(Object(preflight.headers)["access-control-allow-origin"], page);
  assertStringIncludes(Object(preflight.headers)["access-control-allow-headers"], "cache-control");
  request(agent, { headers: { origin: page, "sec-fetch-site": "same-site" } });
  assertEquals(asked(agent).length, 1);
  request(agent, { headers: { origin: page, authorization: undefined } });
  const refused = answered(agent);
  assertEquals(refused.status, 401);
  assertEquals(Object(refused.headers)["access-control-expose-headers"], "etag");
});

Deno.test("gobby_gateway answers to its own names and those of loopback", () => {
  const agent = gateway({ hostname: "10.0.0.7", public: true, hosts: ["gobby.example"] });
  const names = ["10.0.0.7:8080", "GOBBY.example", "localhost:8080", "[::1]:8080", "127.9.9.9"];
  for (const name of names) {
    request(agent, { headers: { host: name } });
    assertEquals(asked(agent).length, 1, name);
  }
  for (const site of ["none", "same-origin"]) {
    request(agent, { headers: { "sec-fetch-site": site } });
    assertEquals(asked(agent).length, 1, site);
  }
});

Deno.test("gobby_gateway wants a token, and leave to listen elsewhere than on loopback", () => {
  const attrs = (more: object) => gobbyGateway.attrs["~standard"].validate(more);
  const good = { client: "c", port: 1, token };
  const faults = [{ ...good, token: "" }, { ...good, hostname: "0.0.0.0" }, {
    client: "c",
    port: 1,
  }];
  for (const fault of faults) assert("issues" in Object(attrs(fault)), JSON.stringify(fault));
  for (const right of [good, { ...good, hostname: "0.0.0.0", public: true }]) {
    assert(!("issues" in Object(attrs(right))), JSON.stringify(right));
  }
});

Deno.test("isSame() compares whole texts", () => {
  assert(isSame("abc", "abc"));
  for (const given of ["", "a", "abd", "abcabc", "xbc"]) assert(!isSame(given, "abc"), given);
});

const put = { kind: "put", key: "a/b", value: "1" };
/** The longest value that fits into an operation. */
const longest = "x".repeat(requestLengthMax - JSON.stringify({ ...put, value: "" }).length);
const asks: readonly [Wanted, object][] = [
  [{ method: "PUT", path: "/v1/keys/a/b", body: JSON.stringify({ value: longest }) }, {
    ...put,
    value: longest,
  }],
  [{ method: "POST", path: "/v1/ask", body: JSON.stringify(put) }, put],
  [{ method: "HEAD", path: "/v1/status" }, { kind: "status" }],
  [{ path: "/v1/keys/a%2fb" }, { kind: "get", key: "a/b" }],
  [{ path: "/v1/keys/a/b" }, { kind: "get", key: "a/b" }],
  [{ path: "/v1/keys", query: "prefix=a%2f&limit=5&after=a%2fc" }, {
    kind: "range",
    range: { prefix: "a/" },
    limit: 5,
    after: "a/c",
  }],
  [{ path: "/v1/keys" }, { kind: "range", range: { prefix: "" }, limit: 100 }],
  [{ method: "PUT", path: "/v1/keys/a/b", body: '{"value":"1"}' }, put],
  ...['"7"', 'W/"7"', '"7-gzip"'].map((tag): [Wanted, object] => [
    { method: "PUT", path: "/v1/keys/a/b", body: '{"value":"1"}', headers: { "if-match": tag } },
    { ...put, ifRevision: 7 },
  ]),
  [
    {
      method: "PUT",
      path: "/v1/keys/a/b",
      body: '{"value":"1"}',
      headers: { "if-none-match": "*" },
    },
    { ...put, ifRevision: 0 },
  ],
  [{ method: "DELETE", path: "/v1/keys/a", headers: { "if-match": "7" } }, {
    kind: "delete",
    key: "a",
    ifRevision: 7,
  }],
  [{ method: "POST", path: "/v1/sessions", body: '{"ttlMs":5000}' }, {
    kind: "openSession",
    client: "http",
    ttlMs: 5000,
  }],
  [{ method: "POST", path: "/v1/sessions/4/keep-alive" }, { kind: "renewSession", session: 4 }],
  [{ path: "/v1/sessions/4" }, { kind: "getSession", session: 4 }],
  [{ method: "DELETE", path: "/v1/sessions/4" }, { kind: "closeSession", session: 4 }],
  [{ path: "/v1/locks/l" }, { kind: "getLock", key: "l" }],
  [{ method: "POST", path: "/v1/locks/l", body: '{"session":4,"waitMs":30000}' }, {
    kind: "acquire",
    key: "l",
    session: 4,
    waitMs: 30_000,
    mode: "exclusive",
  }],
  [{ method: "DELETE", path: "/v1/locks/l", query: "token=6" }, {
    kind: "release",
    key: "l",
    token: 6,
  }],
  [{ method: "DELETE", path: "/v1/locks/l", query: "session=4" }, {
    kind: "withdraw",
    key: "l",
    session: 4,
  }],
  [{ path: "/v1/status" }, { kind: "status" }],
];

Deno.test("gobby_gateway translates requests into operations", () => {
  const agent = gateway();
  for (const [wanted, operation] of asks) {
    request(agent, wanted);
    // An acquire gets a number as well, by which it can be withdrawn.
    const [{ attempt: _, ...found }, ...others] = asked(agent).map((ask) =>
      Object(ask["operation"])
    );
    assertEquals([found, others], [operation, []]);
  }
});

const bad: readonly [number, Wanted][] = [
  [404, { path: "/" }],
  [404, { path: "/v1/asks" }],
  [400, { path: "/v1/keys/" }],
  [404, { method: "POST", path: "/v1/sessions/4/close" }],
  [405, { method: "GET", path: "/v1/ask" }],
  [405, { method: "HEAD", path: "/v1/watch", query: "prefix=" }],
  [405, { method: "HEAD", path: "/v1/ask" }],
  [415, { method: "POST", path: "/v1/ask", body: "{}", headers: { "content-type": "text/plain" } }],
  [415, { method: "PUT", path: "/v1/keys/a", body: "{}", headers: { "content-type": undefined } }],
  [400, { method: "POST", path: "/v1/ask", body: "{" }],
  [400, { method: "POST", path: "/v1/ask", body: "[]" }],
  [400, { method: "POST", path: "/v1/ask", body: '{"kind":"dance"}' }],
  [400, { method: "POST", path: "/v1/ask", body: JSON.stringify({ ...put, more: 1 }) }],
  [403, {
    method: "POST",
    path: "/v1/ask",
    body: '{"kind":"expireSession","session":1,"renewal":0,"term":1}',
  }],
  [400, { method: "POST", path: "/v1/locks/l", body: '{"session":4,"waitMs":30001}' }],
  [400, { path: "/v1/keys/%ff" }],
  [413, { method: "PUT", path: "/v1/keys/a/b", body: `{"value":"${longest}x"}` }],
  // Size comes before shape.
  [413, { method: "POST", path: "/v1/ask", body: `{"then":[${"{},".repeat(100_000)}{}]}` }],
  [400, { method: "POST", path: "/v1/ask", body: `{"a":${"[".repeat(1e5)}${"]".repeat(1e5)}}` }],
  [400, { path: "/v1/keys", query: "limit=many" }],
  [400, { path: "/v1/keys", query: "limit=1&limit=2" }],
  [400, { path: "/v1/keys", query: "colour=red" }],
  [400, { path: "/v1/keys/a", body: "{}" }],
  [400, { method: "HEAD", path: "/v1/keys/a", body: "{}" }],
  [400, { method: "DELETE", path: "/v1/keys/a", body: "{}" }],
  ...["[]", "null", "5"].map((body): [number, Wanted] => [
    400,
    { method: "POST", path: "/v1/sessions/4/keep-alive", body },
  ]),
  [400, { method: "PUT", path: "/v1/keys/a", body: "{}", headers: { "if-match": "W/x" } }],
  [400, { method: "DELETE", path: "/v1/keys/a", headers: { "if-none-match": '"7"' } }],
  [400, {
    method: "DELETE",
    path: "/v1/keys/a",
    headers: { "if-match": "7", "if-none-match": "*" },
  }],
  [400, { method: "DELETE", path: "/v1/locks/l" }],
  [400, { method: "DELETE", path: "/v1/locks/l", query: "token=6&session=4" }],
  [400, { path: "/v1/watch" }],
  [400, { path: "/v1/watch", query: "key=a&prefix=b" }],
  [400, { path: "/v1/watch", query: "key=a&from=0" }],
  [400, { path: "/v1/watch", query: "key=a&only=cats" }],
  [400, { path: "/v1/watch", query: "key=a", headers: { "last-event-id": "x" } }],
];

Deno.test("gobby_gateway says what is wrong with a bad request, and does not forward it", () => {
  const agent = gateway();
  for (const [status, wanted] of bad) {
    request(agent, wanted);
    assertEquals(agent.sent, []);
    const { body, ...answer } = answered(agent);
    assertEquals([wanted, answer.status, body["certain"]], [wanted, status, true]);
    assert(String(body["error"]).length > 10);
  }
});

const advice: readonly [Wanted, string][] = [
  [{ path: "/" }, "/v1/keys, /v1/keys/"],
  [{ path: "/v1/ask" }, "expected POST"],
  [{ query: "colour=red" }, "expected none"],
  [{ path: "/v1/watch", query: "colour=red" }, "expected each of prefix, key"],
  [
    { method: "POST", path: "/v1/ask", body: '{"kind":"put","key":"a"}' },
    "It is no operation: value: ",
  ],
  [
    { method: "POST", path: "/v1/ask", body: JSON.stringify({ ...put, more: 1 }) },
    "It is no operation: Unrecognized key",
  ],
];

Deno.test("gobby_gateway says what it expects instead of a bad request", () => {
  const agent = gateway();
  for (const [wanted, text] of advice) {
    request(agent, wanted);
    assertStringIncludes(String(answered(agent).body["error"]), text);
  }
});

const outcomes: readonly [number, boolean, object][] = [
  [503, true, { kind: "failed", certain: true, why: "there was no answer in time" }],
  [503, false, { kind: "failed", certain: false, why: "there was no answer in time" }],
  [412, true, {
    kind: "done",
    result: { kind: "refused", why: "revisionDiffers", key: "a", wanted: 1, found: 2 },
  }],
  [404, true, { kind: "done", result: { kind: "refused", why: "unknownSession", session: 3 } }],
  [412, true, { kind: "done", result: { kind: "refused", why: "fenced", lock: "l", token: 3 } }],
  [409, true, {
    kind: "done",
    result: { kind: "refused", why: "notHeld", key: "a", token: 3 },
  }],
  [404, true, { kind: "done", result: { kind: "entry", revision: 3, entry: null } }],
  ...([[413, "valueLength"], [400, "sessions"]] as const).map(
    ([status, limit]): [number, boolean, object] => [status, true, {
      kind: "done",
      result: { kind: "refused", why: "limit", limit, found: 9, allowed: 8 },
    }],
  ),
];

Deno.test("gobby_gateway says whether a failed operation may have happened", () => {
  const agent = gateway();
  for (const [status, certain, outcome] of outcomes) {
    request(agent, { path: "/v1/keys/a" });
    const id = Number(asked(agent)[0]?.["id"]);
    agent.deliver("stranger", { type: "answer", id, outcome: { ...outcome } });
    assertEquals(agent.take().http, []);
    agent.deliver("c", { type: "answer", id, outcome: { ...outcome } });
    const answer = answered(agent);
    assertEquals([answer.status, answer.body["certain"]], [status, certain]);
  }
});

Deno.test("gobby_gateway limits how long requests wait, and how many", () => {
  const agent = gateway();
  request(agent, { method: "POST", path: "/v1/locks/l", body: '{"session":4,"waitMs":30000}' });
  for (let id = 2; id <= gatewayAsksMax.requests + 1; id++) request(agent, { id });
  const [lock, second, ...others] = asked(agent);
  assertEquals([lock?.["deadlineMs"], others.length], [50_000, gatewayAsksMax.requests - 1]);
  request(agent, { id: 1000 });
  const { status, body } = answered(agent);
  assertEquals([status, body["certain"]], [503, true]);
  agent.event({ device: "http", event: { type: "closed", id: 1 } });
  agent.advance(50_000);
  assertEquals(agent.take().http, []);
  agent.advance(10_000);
  const { http } = agent.take();
  assertEquals(http.length, gatewayAsksMax.requests);
  for (const output of http) assertStringIncludes(JSON.stringify(output), '\\"certain\\":false');
  const outcome = { kind: "failed", certain: true, why: "no answer" };
  agent.deliver("c", { type: "answer", id: Number(second?.["id"]), outcome });
  assertEquals(agent.take().http, []);
});

Deno.test("gobby_gateway reads what may be old, and says how old it is", () => {
  const agent = gateway();
  for (const [query, maxAgeMs] of [["stale", 2 ** 40], ["stale=500", 500]] as const) {
    request(agent, { path: "/v1/keys/a", query });
    const [ask] = asked(agent);
    assertEquals([ask?.["operation"], ask?.["maxAgeMs"]], [{ kind: "get", key: "a" }, maxAgeMs]);
    const entry = { key: "a", value: "1", createRevision: 2, modifyRevision: 2, version: 1 };
    const result = { kind: "entry", revision: 3, entry: { ...entry, session: null, ttlMs: null } };
    const outcome = { kind: "done", result, ageMs: 40 };
    agent.deliver("c", { type: "answer", id: Number(ask?.["id"]), outcome });
    const { status, body, headers } = answered(agent);
    assertEquals([status, body["ageMs"], body["revision"]], [200, 40, 3]);
    assertEquals(headers, { etag: '"2"' });
  }
  request(agent, { path: "/v1/keys", query: "prefix=a&stale=" });
  assertEquals(asked(agent)[0]?.["maxAgeMs"], 2 ** 40);
  request(agent, { path: "/v1/keys/a", query: "stale=soon" });
  assertEquals(answered(agent).status, 400);
});

Deno.test("gobby_gateway gives back what an HTTP client has taken that left before the answer", () => {
  const agent = gateway();
  const lock = { method: "POST", path: "/v1/locks/l", body: '{"session":4,"waitMs":9}' };
  const opening = { method: "POST", path: "/v1/sessions", body: '{"ttlMs":5000}' };
  const session = { revision: 7, session: 7, client: "http", ttlMs: 5000, renewal: 0 };
  const done = (result: object) => ({ kind: "done", result: { ...result } });
  const cases: readonly [Wanted, Json, (attempt: unknown) => object[]][] = [
    [lock, done({ kind: "acquired", token: 6 }), (attempt) => [
      { kind: "withdraw", session: 4, key: "l", attempt },
    ]],
    [opening, done({ kind: "session", ...session, keys: 0, locks: 0 }), () => [
      { kind: "closeSession", session: 7 },
    ]],
    [opening, { kind: "failed", certain: true, why: "no answer" }, () => []],
    [
      { path: "/v1/sessions/7" },
      done({ kind: "session", ...session, keys: 0, locks: 0 }),
      () => [],
    ],
  ];
  for (const [wanted, outcome, givenBack] of cases) {
    request(agent, wanted);
    request(agent, { id: 2 });
    const [{ id, operation } = {}, other] = asked(agent);
    agent.event({ device: "http", event: { type: "closed", id: 1 } });
    assertEquals(asked(agent), [{ type: "cancel", id }]);
    // The answer was on its way.
    agent.deliver("c", { type: "answer", id: Number(id), outcome });
    const asks = asked(agent);
    assertEquals(asks.map((ask) => ask["operation"]), givenBack(Object(operation).attempt));
    assert(asks.every((ask) => ask["id"] !== id && ask["id"] !== other?.["id"]));
  }
});

Deno.test("gobby_gateway answers a request once, and not by an answer to an earlier life", () => {
  const agent = gateway();
  const outcome = { kind: "failed", certain: true, why: "no answer" };
  const answerTo = (id: unknown) => agent.deliver("c", { type: "answer", id: Number(id), outcome });
  request(agent, {});
  const [first] = asked(agent);
  agent.restart();
  agent.take();
  request(agent, {});
  const [second] = asked(agent);
  answerTo(first?.["id"]);
  assertEquals(agent.take().http, []);
  answerTo(second?.["id"]);
  answerTo(second?.["id"]);
  assertEquals(answered(agent).status, 503);
});

/** What was sent on a stream since the last look. */
function told(agent: Rig): string[] {
  return agent.take().http.map((output: HttpOutput) =>
    output.type === "chunk" ? output.text : output.type
  );
}

const deleted = (revision: number, key: string) => ({
  kind: "keyDeleted",
  revision,
  key,
  how: "deleted",
});

Deno.test("gobby_gateway streams events, those of one revision at once", () => {
  const agent = gateway();
  request(agent, { path: "/v1/watch", query: "prefix=a" });
  const [watch] = asked(agent);
  assertEquals(watch, { type: "watch", id: 1, target: { kind: "prefix", prefix: "a" } });
  agent.deliver("stranger", { type: "watching", id: 1, from: 3 });
  agent.deliver("stranger", { type: "watchEnded", id: 1, end: { why: "told" } });
  agent.deliver("c", { type: "watching", id: 1, from: 5 });
  assertEquals(told(agent), [
    "begin",
    'retry: 1000\nid: 4\nevent: watching\ndata: {"from":5}\n\n',
  ]);
  const events = [deleted(5, "a"), deleted(5, "ab"), deleted(7, "a")];
  agent.deliver("c", { type: "events", id: 1, next: 8, events });
  const [first = "", second = "", ...more] = told(agent);
  assertEquals(more, []);
  assertEquals(first.split("\n")[0], "id: 5");
  assertEquals(JSON.parse(first.slice(first.indexOf("{"))).events.length, 2);
  assertEquals(second.split("\n")[0], "id: 7");
  // Another watch, which has not begun, neither delays the signs of life nor gets any.
  agent.advance(10_000);
  request(agent, { id: 2, path: "/v1/watch", query: "prefix=b" });
  assertEquals(asked(agent).length, 1);
  agent.advance(5000);
  agent.deliver("c", { type: "watching", id: 1, from: 90 });
  agent.advance(15_000);
  assertEquals(told(agent), [": alive\nid: 7\n\n", ": alive\nid: 89\n\n"]);
  agent.event({ device: "http", event: { type: "closed", id: 1 } });
  assertEquals(asked(agent), [{ type: "unwatch", id: 1 }]);
  agent.deliver("c", { type: "watchEnded", id: 1, end: { why: "told" } });
  agent.deliver("c", { type: "events", id: 1, next: 9, events: [deleted(8, "a")] });
  const { http, sent } = agent.take();
  assertEquals([http, sent.map(({ message }) => message.type)], [[], ["unwatch"]]);
  agent.event({ device: "http", event: { type: "closed", id: 2 } });
  agent.advance(15_000);
  assertEquals(agent.nextTimerMs, undefined);
});

Deno.test("gobby_gateway resumes a stream behind the last event, or says that it cannot", () => {
  const agent = gateway();
  const watch = { path: "/v1/watch", query: "key=a&from=3" };
  request(agent, { ...watch, headers: { "last-event-id": "41" } });
  request(agent, { ...watch, id: 2, query: `${watch.query}&lastEventId=41` });
  request(agent, { ...watch, id: 3, query: `${watch.query}&lastEventId=` });
  assertEquals(asked(agent).map((message) => message["from"]), [42, 42, 3]);
  const ended = 'id: 89\nevent: compacted\ndata: {"oldest":90}\n\n';
  for (
    const [id, end] of [{ why: "compacted", oldest: 90 }, { why: "future", next: 90 }].entries()
  ) {
    agent.deliver("c", { type: "watchEnded", id: id + 1, end });
    assertEquals(told(agent), ["begin", ended, "end"]);
    agent.event({ device: "http", event: { type: "closed", id: id + 1 } });
    assertEquals(asked(agent), []);
  }
  agent.deliver("c", { type: "watching", id: 3, from: 3 });
  const end = { why: "limit", limit: "answerLength" };
  agent.deliver("c", { type: "watchEnded", id: 3, end });
  assertEquals(told(agent).slice(2), [`event: ended\ndata: ${JSON.stringify(end)}\n\n`, "end"]);
  for (const [limit, status] of [["watches", 503], ["keyLength", 413]] as const) {
    request(agent, { id: status, path: "/v1/watch", query: "key=a" });
    agent.deliver("c", { type: "watchEnded", id: status, end: { why: "limit", limit } });
    const answer = answered(agent);
    assertEquals([answer.status, answer.body["certain"]], [status, true]);
  }
});

Deno.test("gobby_gateway answers before its box stops, and withdraws its waits for locks", () => {
  const agent = gateway();
  request(agent, { id: 1, path: "/v1/keys/a" });
  request(agent, { id: 2, path: "/v1/keys/a" });
  request(agent, { id: 3, method: "POST", path: "/v1/locks/l", body: '{"session":4,"waitMs":9}' });
  const [first, , wait] = asked(agent);
  agent.stop();
  const [cancel, last] = asked(agent);
  assertEquals(cancel, { type: "cancel", id: wait?.["id"] });
  request(agent, { id: 4 });
  const refused = answered(agent);
  assertEquals([refused.status, refused.body["certain"], asked(agent)], [503, true, []]);
  agent.event({ device: "http", event: { type: "closed", id: 2 } });
  const entry = { kind: "done", result: { kind: "entry", revision: 3, entry: null } };
  agent.deliver("c", { type: "answer", id: Number(first?.["id"]), outcome: entry });
  assertEquals(answered(agent).status, 404);
  const outcome = { kind: "failed", certain: false, why: "the request was cancelled" };
  agent.deliver("c", { type: "answer", id: Number(wait?.["id"]), outcome });
  assertEquals([answered(agent).status, agent.stopped], [503, false]);
  // The client carries out one request after another, and the withdrawal comes before this one.
  agent.deliver("c", { type: "answer", id: Number(last?.["id"]), outcome });
  assert(agent.stopped);
  const idle = gateway();
  idle.stop();
  assert(idle.stopped);
  const left = gateway();
  request(left, {});
  left.stop();
  assertEquals(left.stopped, false);
  left.event({ device: "http", event: { type: "closed", id: 1 } });
  assert(left.stopped);
});

Deno.test("gobby_gateway ends with a fault if it cannot listen", () => {
  const agent = gateway();
  let error: unknown;
  try {
    agent.event({ device: "http", event: { type: "failed", reason: "the address is in use" } });
  } catch (thrown) {
    error = thrown;
  }
  assertStringIncludes(String(error), "the address is in use");
  assert(agent.stopped);
});

Deno.test("gobby_gateway lets a watch that comes back retry while its box stops", () => {
  const agent = gateway();
  request(agent, {});
  agent.stop();
  request(agent, { id: 2, path: "/v1/watch", query: "key=a", headers: { "last-event-id": "3" } });
  assertEquals(agent.take().http.map(({ type }) => type), ["begin", "chunk", "end"]);
});

Deno.test("gobby_gateway skips a byte order mark, and refuses a query that is not UTF-8", () => {
  const agent = gateway();
  request(agent, { method: "POST", path: "/v1/ask", body: '\ufeff{"kind":"status"}' });
  assertEquals(asked(agent)[0]?.["operation"], { kind: "status" });
  request(agent, { id: 2, path: "/v1/keys", query: "prefix=b%FCro" });
  assertEquals(answered(agent).status, 400);
});

Deno.test("gobby_gateway asks once for probes that overlap, and fails them when it stops", () => {
  const agent = gateway();
  for (const id of [1, 2]) request(agent, { id, path: "/health" });
  request(agent, { id: 3 });
  assertEquals(asked(agent).length, 2);
  agent.stop();
  request(agent, { id: 4, path: "/health" });
  const answers = agent.take().http.map((it) => it.type === "respond" && [it.id, it.status]);
  assertEquals(answers, [[1, 503], [2, 503], [4, 503]]);
});

Deno.test("gobby_gateway has separate quotas for waits, other requests and keep-alives", () => {
  const agent = gateway();
  let id = 0;
  const admitted = (count: number, wanted: Parameters<typeof request>[1]) => {
    for (let left = count; left > 0; left--) request(agent, { ...wanted, id: ++id });
    return asked(agent).length;
  };
  const body = '{"session":4,"waitMs":30000}';
  assertEquals(admitted(300, { method: "POST", path: "/v1/locks/l", body }), 256);
  assertEquals(admitted(300, { path: "/v1/keys/a" }), 256);
  for (const query of ["token=7", "session=4"]) {
    assertEquals(admitted(1, { method: "DELETE", path: "/v1/locks/l", query }), 1);
  }
  assertEquals(admitted(1, { method: "DELETE", path: "/v1/sessions/4" }), 1);
  assertEquals(admitted(1024, { method: "POST", path: "/v1/sessions/5/keep-alive" }), 1021);
});
