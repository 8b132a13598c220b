import { assert, assertEquals, assertLess, assertStringIncludes } from "@std/assert";
import { copyJson } from "../../core/data/data.ts";
import { FailingTransport } from "../../tests/rigs/failing_transport.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { agent, bench, json, plain, readAll, send } from "../../tests/rigs/http_bench.ts";
import { tcp } from "../../transport/tcp.ts";
import { slow } from "../../tests/rigs/slow.ts";

Deno.test("HttpServers hands a request over whole, and answers it once", async () => {
  await using a = await bench();
  const answer = fetch(`${a.url}/a%20b?c=d?e`, {
    method: "POST",
    body: "{}é",
    headers: { "content-type": json, "x-own": "1" },
  });
  const request = await a.next("request");
  const { id, method, path, query, body, headers } = request;
  assertEquals([method, path, query, body], ["POST", "/a%20b", "c=d?e", "{}é"]);
  assertEquals([headers["content-type"], headers["x-own"]], [json, "1"]);
  a.servers.takeOutput(agent, {
    ...{ type: "respond", id, status: 201, contentType: json, body: "1é" },
    headers: { etag: '"1"', "x-bad": "a\r\nset-cookie: b" },
  });
  a.servers.takeOutput(agent, { type: "respond", id, status: 500, contentType: json, body: "2" });
  const response = await answer;
  assertEquals([response.status, await response.text()], [201, "1é"]);
  assertEquals(response.headers.get("etag"), '"1"');
  assertEquals(response.headers.get("cache-control"), "no-store, no-transform");
  assertEquals(response.headers.get("x-content-type-options"), "nosniff");
  assertEquals([...response.headers.keys()].filter((name) => /bad|cookie/.test(name)), []);
});

Deno.test("HttpServers passes on every header, and the exact body", async () => {
  await using a = await bench({ lingerMs: 0 });
  using connection = await a.connect();
  const lines = [
    "Host: a",
    "Idempotency-Key: k",
    "Cookie: a=1",
    "cookie: b=2",
    "X-Forwarded-For: 192.0.2.1",
    "X-Forwarded-For: 192.0.2.2",
    "X-Hub-Signature-256: sha256=0",
    "__proto__: p",
    "Constructor: c",
    "Content-Length: 7",
  ];
  await send(connection, `POST / HTTP/1.1\r\n${lines.join("\r\n")}\r\n\r\n\ufeff{}\r\n`);
  const { headers, body } = await a.next("request");
  assertEquals(copyJson(headers), {
    host: "a",
    "idempotency-key": "k",
    cookie: "a=1; b=2",
    "x-forwarded-for": "192.0.2.1, 192.0.2.2",
    "x-hub-signature-256": "sha256=0",
    constructor: "c",
    "content-length": "7",
  });
  assertEquals([headers["__proto__"], body], ["p", "\ufeff{}\r\n"]);
});

Deno.test("HttpServers streams, and tells when the reader has gone", async () => {
  await using a = await bench();
  const gone = new AbortController();
  const answer = fetch(a.url, { signal: gone.signal });
  const { id } = await a.next("request");
  a.servers.takeOutput(agent, { type: "begin", id, status: 200, contentType: "text/event-stream" });
  a.servers.takeOutput(agent, { type: "chunk", id, text: "data: é\n\n" });
  const reader = (await answer).body?.getReader();
  const { value } = await reader?.read() ?? {};
  assertEquals(new TextDecoder().decode(value), "data: é\n\n");
  gone.abort();
  assertEquals((await a.next("closed")).id, id);

  const other = fetch(a.url);
  const { id: second } = await a.next("request");
  a.servers.takeOutput(agent, {
    type: "begin",
    id: second,
    status: 200,
    contentType: "text/plain",
  });
  a.servers.takeOutput(agent, { type: "chunk", id: second, text: "all" });
  a.servers.takeOutput(agent, { type: "end", id: second });
  assertEquals(await (await other).text(), "all");
});

Deno.test("HttpServers takes HTTP/1.0 without a Host, as HAProxy sends it", async () => {
  await using a = await bench();
  using probe = await a.connect();
  await send(probe, "OPTIONS /health HTTP/1.0\r\n\r\n");
  const { path, headers } = await a.next("request");
  assertEquals([path, headers["host"]], ["/health", ""]);
});

Deno.test("HttpServers speaks HTTP/1.0 to a proxy that does: no chunks, and no word before the body", async () => {
  await using a = await bench();
  const proxy = await a.connect();
  await send(proxy, "GET /watch HTTP/1.0\r\nHost: a\r\nConnection: close\r\n\r\n");
  const { id, path } = await a.next("request");
  assertEquals(path, "/watch");
  a.servers.takeOutput(agent, { type: "begin", id, status: 200, contentType: "text/event-stream" });
  a.servers.takeOutput(agent, { type: "chunk", id, text: "data: 1\n\n" });
  a.servers.takeOutput(agent, { type: "chunk", id, text: "data: 2\n\n" });
  a.servers.takeOutput(agent, { type: "end", id });
  const [head = "", body] = (await readAll(proxy)).split("\r\n\r\n");
  assertEquals(body, "data: 1\n\ndata: 2\n\n");
  assert(!/transfer-encoding/i.test(head), head);

  const other = await a.connect();
  const expecting = "Content-Length: 2\r\nExpect: 100-continue\r\n\r\n{}";
  await send(other, `POST / HTTP/1.0\r\nHost: a\r\n${expecting}`);
  const second = await a.next("request");
  assertEquals(second.body, "{}");
  a.servers.takeOutput(agent, {
    type: "respond",
    id: second.id,
    status: 200,
    contentType: json,
    body: "1",
  });
  assertStringIncludes(await readAll(other), "HTTP/1.1 200 ");
});

Deno.test("HttpServers cuts off a reader that is too slow, at its limit", async () => {
  await using a = await bench({ waitingBytes: 100_000 });
  const slow = await a.connect();
  await send(slow, plain);
  const { id } = await a.next("request");
  a.servers.takeOutput(agent, { type: "begin", id, status: 200, contentType: "text/event-stream" });
  let closed = false;
  const closing = a.next("closed").then(() => closed = true);
  let told = 0;
  for (; !closed && told < 2000; told++) {
    a.servers.takeOutput(agent, { type: "chunk", id, text: "x".repeat(50_000) });
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  assertLess(told, 2000);
  await closing;
  const text = await readAll(slow);
  assertLess(text.length, told * 50_000);
});

const chunked = "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n";

const refused: readonly [number, string][] = [
  [400, "GET / HTTP/1.2\r\nHost: a\r\n\r\n"],
  [400, "GET http://user@a/ HTTP/1.1\r\nHost: a\r\n\r\n"],
  [400, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"],
  [400, "GET / HTTP/1.1\r\n\r\n"],
  [400, "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n"],
  [400, "GET / HTTP/1.1\r\nHost: a\r\nX: 1\r\n 2\r\n\r\n"],
  [400, "GET / HTTP/1.1\r\nHost: a\r\nX : 1\r\n\r\n"],
  [400, "GET / HTTP/1.1\nHost: a\n\r\n\r\n"],
  [400, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: -1\r\n\r\n"],
  [400, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\nab"],
  [400, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n\x80"],
  [400, "POST / HTTP/1.0\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"],
  [400, `${chunked}Content-Length: 5\r\n\r\n0\r\n\r\n`],
  [400, `${chunked}\r\n2\r\nabc\r\n0\r\n\r\n`],
  [400, `${chunked}\r\n-1\r\n\r\n`],
  [400, `${chunked}\r\n2\nab\n0\n\n`],
  [501, "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n"],
  [413, `${chunked}\r\n400001\r\n${"x".repeat(0x400001)}`],
  [413, "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4194305\r\n\r\n"],
  [431, `GET / HTTP/1.1\r\nHost: a\r\nX: ${"x".repeat(20_000)}\r\n\r\n`],
  [431, `GET / HTTP/1.1\r\nHost: a\r\n${"x: 1\r\n".repeat(200)}\r\n`],
];

slow.test("HttpServers refuses what could be read in two ways, and what is too long", async () => {
  await using a = await bench({ lingerMs: 20 });
  for (const [status, text] of refused) {
    const connection = await a.connect();
    // A byte for each character.
    await send(connection, Uint8Array.from(text, (char) => char.charCodeAt(0)));
    const answer = await a.skipPauses(readAll(connection));
    assertStringIncludes(answer, `HTTP/1.1 ${status} `, text.slice(0, 80));
    assertStringIncludes(answer, '"certain":true');
  }
});

Deno.test("HttpServers reads a body in chunks, however it arrives", async () => {
  await using a = await bench({ lingerMs: 20 });
  const text =
    `${chunked}Connection: close\r\n\r\n5;note=1\r\n{"a":\r\n0B\r\n"1\r\n3\r\n€"\r\n1\r\n}\r\n0\r\nTrailer: x\r\n\r\n`;
  const bytes = new TextEncoder().encode(text);
  for (const size of [1, 7, bytes.length]) {
    const connection = await a.connect();
    for (let at = 0; at < bytes.length; at += size) {
      await connection.write(bytes.slice(at, at + size));
      await new Promise<void>((resolve) => setImmediate(resolve));
    }
    const { id, body } = await a.next("request");
    assertEquals(body, '{"a":"1\r\n3\r\n€"}');
    a.servers.takeOutput(agent, { type: "respond", id, status: 200, contentType: json, body: "1" });
    assertStringIncludes(await readAll(connection), "HTTP/1.1 200 ");
  }
  // As fetch() sends a stream, whose length it does not know.
  const body = new Blob(["x".repeat(200_000)]).stream();
  const response = fetch(a.url, { method: "POST", body });
  const { id, body: read } = await a.next("request");
  assertEquals(read.length, 200_000);
  a.servers.takeOutput(agent, { type: "respond", id, status: 200, contentType: json, body: "1" });
  await (await response).body?.cancel();
});

Deno.test("HttpServers lets a sender that is refused read why, with all of its body on the way", async () => {
  await using a = await bench();
  const response = await fetch(a.url, { method: "POST", body: "x".repeat(6_000_000) });
  assertEquals(response.status, 413);
  await response.body?.cancel();
});

Deno.test("HttpServers gives time to a sender and to the agent, but not for ever", async () => {
  await using a = await bench({ requestMs: 100, answerMs: 200, lingerMs: 20 });
  const half = await a.connect();
  await a.deliver(half, "GET / HTTP/1.1\r\nHo");
  await a.pass(100);
  assertStringIncludes(await a.skipPauses(readAll(half)), "HTTP/1.1 408 ");
  const answer = fetch(a.url);
  const { id } = await a.next("request");
  await a.pass(200);
  const response = await answer;
  assertEquals([response.status, (await response.json()).certain], [503, false]);
  assertEquals((await a.next("closed")).id, id);
});

Deno.test("HttpServers serves so many at once, and then others again", async () => {
  await using a = await bench({ requests: 2 });
  const first = [fetch(a.url), fetch(a.url)];
  const ids = [(await a.next("request")).id, (await a.next("request")).id];
  const third = await fetch(a.url);
  assertEquals([third.status, (await third.json()).certain], [503, true]);
  for (const id of ids) {
    a.servers.takeOutput(agent, { type: "respond", id, status: 200, contentType: json, body: "" });
  }
  for (const response of await Promise.all(first)) await response.body?.cancel();
  const answered = a.next("request").then(({ id }) =>
    a.servers.takeOutput(agent, { type: "respond", id, status: 200, contentType: json, body: "" })
  );
  let status = 503;
  while (status === 503) {
    const response = await fetch(a.url);
    status = response.status;
    await response.body?.cancel();
  }
  assertEquals(status, 200);
  await answered;
});

Deno.test("HttpServers asks for a body that waits for leave", async () => {
  await using a = await bench({ lingerMs: 20 });
  const connection = await a.connect();
  await send(
    connection,
    "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\nExpect: 100-continue\r\nConnection: close\r\n\r\n",
  );
  const buffer = new Uint8Array(100);
  const count = await connection.read(buffer) ?? 0;
  assertStringIncludes(new TextDecoder().decode(buffer.subarray(0, count)), "100 Continue");
  await send(connection, "{}");
  const { id, body } = await a.next("request");
  assertEquals(body, "{}");
  a.servers.takeOutput(agent, { type: "respond", id, status: 204, contentType: json, body: "" });
  assert(!/content-length/i.test(await readAll(connection)));
});

Deno.test("HttpServers says that a port is taken, and frees its own when it ends", async () => {
  const a = await bench();
  const b = await bench();
  b.servers.takeOutput(agent, { type: "listen", hostname: "127.0.0.1", port: a.port });
  assertStringIncludes((await b.next("failed")).reason, "in use");
  const waiting = await a.connect();
  await send(waiting, plain);
  await a.next("request");
  await a.servers.close();
  assertEquals(await readAll(waiting), "");
  b.servers.takeOutput(agent, { type: "listen", hostname: "127.0.0.1", port: a.port });
  assertEquals((await b.next("listening")).port, a.port);
  await b.servers.close();
});

Deno.test("HttpServers lets a client have an answer from just before the end", async () => {
  const a = await bench();
  const body = "x".repeat(1_000_000);
  const answer = fetch(a.url).then((response) => response.text());
  const { id } = await a.next("request");
  const late = await a.connect();
  await send(late, "GET / HTTP/1.1\r\nHo");
  // Once this one is accepted, so is the one before it.
  const later = await a.connect();
  await send(later, plain);
  await a.next("request");
  a.servers.takeOutput(agent, { type: "respond", id, status: 200, contentType: json, body });
  await a.servers.close();
  assertEquals((await answer).length, body.length);
  assertStringIncludes(await readAll(late), "HTTP/1.1 503 ");
  assertEquals(await readAll(later), "");
});

Deno.test("HttpServers cuts off those whom an agent's last life has not answered", async () => {
  await using a = await bench();
  const waiting = await a.connect();
  await send(waiting, plain);
  const { id: old } = await a.next("request");
  a.servers.takeOutput(agent, { type: "listen", hostname: "127.0.0.1", port: a.port });
  assertEquals(await readAll(waiting), "");
  assertEquals((await a.next("listening")).port, a.port);
  const answer = fetch(a.url);
  const { id } = await a.next("request");
  assert(id > old);
  for (const each of [old, id]) {
    a.servers.takeOutput(agent, {
      type: "respond",
      id: each,
      status: 200,
      contentType: json,
      body: "1",
    });
  }
  assertEquals(await (await answer).text(), "1");
  await a.servers.stop(agent);
  const refused = await a.connect().then((connection) => connection.close(), () => "refused");
  assertEquals(refused, "refused");
});

Deno.test("HttpServers goes on accepting after the system could not, and says so once", async () => {
  let left = 3;
  const transport = new FailingTransport(tcp, (_, kind) => kind === "accept" && left-- > 0);
  await using served = await bench({}, transport);
  const connection = await served.connect();
  await send(connection, plain);
  const { id } = await served.skipPauses(served.next("request"));
  served.servers.takeOutput(agent, {
    type: "respond",
    id,
    status: 200,
    contentType: json,
    body: "{}",
  });
  assertStringIncludes(await readAll(connection), "{}");
  const failures = served.notes.filter((note) => note.startsWith("http.accept"));
  assertEquals(failures, ["http.accept Too many open files: accept was told to fail"]);
});

Deno.test("HttpServers lets the allowed web pages read its own refusals, and no others", async () => {
  const page = "http://page.test";
  const limits = { bodyBytes: 4, headBytes: 200, requestMs: 150, answerMs: 150, lingerMs: 0 };
  await using a = await bench(limits, tcp, ["http://other.test", page]);
  await using full = await bench({ requests: 1, lingerMs: 0 }, tcp, [page]);
  using holder = await full.connect();
  await send(holder, plain);
  await full.next("request");
  const cases = [
    [a, 413, "Content-Length: 5\r\n\r\n12345"],
    [a, 400, "If-Match: 1\r\nIf-Match: 2\r\n\r\n"],
    [a, 400, "no header\r\n\r\n"],
    [a, 431, `Cookie: ${"x".repeat(300)}\r\n\r\n`],
    [a, 408, ""],
    [a, 408, "Content-Length: 1\r\n\r\n"],
    [a, 503, "\r\n"],
    [full, 503, "Connection: close\r\n\r\n"],
  ] as const;
  for (const [server, status, rest] of cases) {
    for (const origin of server === a ? [page, "http://foreign.test"] : [page]) {
      const connection = await server.connect();
      await server.deliver(connection, `PUT / HTTP/1.1\r\nHost: a\r\nOrigin: ${origin}\r\n${rest}`);
      await server.pass(150);
      const text = await server.skipPauses(readAll(connection));
      const allowed = /^access-control-allow-origin: (.*)$/m.exec(text)?.[1];
      // A foreign page is refused once its request is whole.
      const foreign = status === 503 ? 403 : status;
      const wanted = origin === page ? [`${status}`, page] : [`${foreign}`, undefined];
      assertEquals([text.split(" ")[1], allowed], wanted, text);
    }
  }
});

Deno.test("HttpServers hands over any request as it was sent, and no text of an agent adds to the head of its answer", async () => {
  await using a = await bench({ lingerMs: 0 }, tcp, ["http://page.test"]);
  const signs = ["\r\n", "\n", "\r", "\0", ": ", "a", "é", "\u2028", "x-forged: 1"];
  const text = fc.string({ unit: fc.constantFrom(...signs), maxLength: 5 });
  const name = fc.oneof(text, fc.constantFrom("etag", "content-length", "transfer-encoding"));
  const sent = fc.record({
    path: fc.stringMatching(/^\/[!->@-~]{0,20}$/),
    query: fc.stringMatching(/^[!-~]{0,20}$/),
    parts: fc.array(fc.string({ unit: "grapheme", minLength: 1 }), { maxLength: 3 }),
    isChunked: fc.boolean(),
    cut: fc.nat(200),
  });
  const given = fc.record({ contentType: text, headers: fc.dictionary(name, text), body: text });
  const size = (part: string) => new TextEncoder().encode(part).length;
  await fc.assert(
    fc.asyncProperty(sent, given, async ({ path, query, parts, isChunked, cut }, answer) => {
      const body = parts.join("");
      const chunks = [...parts, ""].map((part) => `${size(part).toString(16)}\r\n${part}\r\n`);
      const rest = isChunked
        ? `Transfer-Encoding: chunked\r\n\r\n${chunks.join("")}`
        : `Content-Length: ${size(body)}\r\n\r\n${body}`;
      const bytes = new TextEncoder().encode(
        `PUT ${path}?${query} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n${rest}`,
      );
      const connection = await a.connect();
      connection.setNoDelay();
      for (const piece of [bytes.subarray(0, cut), bytes.subarray(cut)]) {
        await connection.write(piece);
      }
      const request = await a.next("request");
      assertEquals([request.path, request.query, request.body], [path, query, body]);
      a.servers.takeOutput(agent, { type: "respond", id: request.id, status: 200, ...answer });
      const [head = "", ...after] = (await readAll(connection)).split("\r\n\r\n");
      assertEquals(after.join("\r\n\r\n"), answer.body);
      const known =
        /^(a+|etag|date|content-type|cache-control|x-content-type-options|connection): [ -~]*$/i;
      const others = head.split("\r\n").slice(1).filter((line) => !known.test(line));
      assertEquals(others, [`Content-Length: ${size(answer.body)}`]);
    }),
    { numRuns: 60 },
  );
});

slow.test("HttpServers answers or closes, whichever bytes of a request are wrong", async () => {
  await using a = await bench({ requestMs: 100, answerMs: 100, lingerMs: 5 }, tcp, ["http://a"]);
  const whole = "PUT /a HTTP/1.1\r\nHost: a\r\nOrigin: http://a\r\nContent-Length: 2\r\n\r\n{}";
  const changes = fc.array(fc.tuple(fc.nat(whole.length - 1), fc.nat(255)), { maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(changes, async (changes) => {
      const bytes = new TextEncoder().encode(whole);
      for (const [index, byte] of changes) bytes[index] = byte;
      const connection = await a.connect();
      await a.deliver(connection, bytes);
      await a.pass(100);
      const text = await a.skipPauses(readAll(connection));
      // What follows a complete request cuts it off.
      if (text === "") return;
      assert(/^HTTP\/1\.1 [45]\d\d /.test(text), text);
      assertEquals(typeof JSON.parse(text.slice(text.indexOf("\r\n\r\n"))).error, "string");
    }),
    { numRuns: 60 },
  );
});
