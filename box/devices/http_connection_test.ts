import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import {
  again,
  agent,
  bench,
  json,
  plain,
  readAll,
  readUntil,
  send,
} from "../../tests/rigs/http_bench.ts";
import { tcp } from "../../transport/tcp.ts";

type Bench = Awaited<ReturnType<typeof bench>>;

const forEvents = "GET / HTTP/1.1\r\nHost: a\r\nAccept: text/event-stream\r\n\r\n";

function respond({ servers }: Bench, id: number, body: string, more = {}) {
  servers.takeOutput(agent, { type: "respond", id, status: 200, contentType: json, body, ...more });
}

function begin({ servers }: Bench, id: number) {
  servers.takeOutput(agent, { type: "begin", id, status: 200, contentType: "text/event-stream" });
}

async function ask(a: Bench, text = again) {
  const connection = await a.connect();
  await send(connection, text);
  return {
    connection,
    id: (await a.next("request")).id,
    [Symbol.dispose]: () => connection[Symbol.dispose](),
  };
}

async function refusalOf(a: Bench, text = plain) {
  const connection = await a.connect();
  await send(connection, text);
  return await a.skipPauses(readAll(connection));
}

Deno.test("HttpConnection serves one request after another, and closes when it is idle", async () => {
  await using a = await bench({ idleMs: 200 });
  const { connection, id } = await ask(a);
  respond(a, id, "one");
  assertMatch(await readUntil(connection, "one"), /^HTTP\/1\.1 200 OK\r\n.*keep-alive: timeout/s);
  await send(connection, again);
  const stream = await a.next("request");
  assert(stream.id > id);
  begin(a, stream.id);
  for (const text of ["", "é"]) a.servers.takeOutput(agent, { type: "chunk", id: stream.id, text });
  a.servers.takeOutput(agent, { type: "end", id: stream.id });
  await send(connection, again);
  const third = await a.next("request");
  respond(a, id, "late");
  respond(a, third.id, "three");
  await a.pass(200);
  assertMatch(
    await readAll(connection),
    /\r\n\r\n2\r\né\r\n0\r\n\r\nHTTP\/1\.1 200 .*\r\n\r\nthree$/s,
  );
});

Deno.test("HttpConnection answers requests that were sent at once in their order", async () => {
  await using a = await bench({ lingerMs: 0 });
  const connection = await a.connect();
  const many = Array.from({ length: 90 }, (_, at) => `h${at}: ${at}\r\n`).join("");
  const post = (at: number) =>
    `POST /${at} HTTP/1.1\r\nHost: a\r\n${at % 2 ? many : ""}Content-Length: 1\r\n\r\n${at}`;
  await send(
    connection,
    `${[0, 1, 2, 3].map(post).join("")}HEAD / HTTP/1.1\r\nHost: a\r\n\r\nwrong\r\n\r\n`,
  );
  for (const at of [0, 1, 2, 3]) {
    const { id, path, body, headers } = await a.next("request");
    assertEquals([path, body, Object.keys(headers).length], [`/${at}`, `${at}`, at % 2 ? 92 : 2]);
    respond(a, id, `<${at}>`);
  }
  respond(a, (await a.next("request")).id, "<head>");
  const seen = (await a.skipPauses(readAll(connection))).match(/<\w+>|HTTP\/1\.1 \d+/g)?.join(" ");
  assertEquals(seen?.replaceAll("HTTP/1.1 ", ""), "200 <0> 200 <1> 200 <2> 200 <3> 200 400");
});

Deno.test("HttpConnection gives each request of a connection its own limits", async () => {
  await using a = await bench({ requestMs: 200, headBytes: 100, lingerMs: 0 });
  const { connection, id } = await ask(a);
  respond(a, id, "1");
  for (let count = 0; count < 20; count++) {
    await readUntil(connection, "1");
    await a.pass(50);
    await send(connection, again);
    respond(a, (await a.next("request")).id, "1");
  }
  await a.deliver(connection, "GET / HT");
  await readUntil(connection, "1");
  await a.deliver(connection, "TP");
  await a.pass(200);
  assertStringIncludes(await a.skipPauses(readAll(connection)), "HTTP/1.1 408 ");
});

Deno.test("HttpConnection declines an upgrade, and serves the request", async () => {
  await using a = await bench();
  const connection = await a.connect();
  const upgrade = "Connection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 2\r\n";
  await send(connection, `POST / HTTP/1.1\r\nHost: a\r\n${upgrade}\r\n{}`);
  const { id, body } = await a.next("request");
  respond(a, id, body);
  assertMatch(await readAll(connection), /^HTTP\/1\.1 200 .*connection: close\r\n\r\n\{\}$/s);
});

Deno.test("HttpConnection sends an agent's headers and cookies, and logs what it drops", async () => {
  await using a = await bench();
  const answer = fetch(a.url);
  respond(a, (await a.next("request")).id, "1", {
    headers: { "X-B3-Sampled": "1", "Cache-Control": "max-age=5", "Content-Length": "9" },
    cookies: ["a=1", "b=2", "c=3\r\nx-forged: 1"],
  });
  const response = await answer;
  const { headers } = response;
  assertEquals([headers.get("x-b3-sampled"), headers.get("cache-control")], ["1", "max-age=5"]);
  assertEquals([headers.getSetCookie(), await response.text()], [["a=1", "b=2"], "1"]);
  assertStringIncludes(a.notes.join("\n"), 'http.dropped the header "Content-Length"');
});

Deno.test("HttpConnection counts streams and requests apart", async () => {
  await using a = await bench({ requests: 1, streams: 2, lingerMs: 0 });
  using begun = await ask(a);
  begin(a, begun.id);
  using _announced = await ask(a, forEvents);
  assertMatch(await refusalOf(a, forEvents), /503 .*There are 2 streams already","certain":true/s);
  const third = await ask(a);
  assertMatch(await refusalOf(a), /503 .*There are 1 requests already","certain":true/s);
  begin(a, third.id);
  assertEquals((await a.next("closed")).id, third.id);
  assertMatch(
    await a.skipPauses(readAll(third.connection)),
    /503 .*2 streams already","certain":false/s,
  );
  a.servers.takeOutput(agent, { type: "end", id: begun.id });
  using _next = await ask(a, forEvents);
  using _request = await ask(a);
});

Deno.test("HttpConnection limits all bodies together", async () => {
  await using a = await bench({ allBodiesBytes: 5, lingerMs: 0 });
  const post = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc";
  using first = await ask(a, post);
  assertStringIncludes(await refusalOf(a, post), "There are 5 bytes of bodies already");
  respond(a, first.id, "1");
  using _second = await ask(a, post);
});

Deno.test("HttpConnection says how much of a port's reserve a request takes", async () => {
  await using a = await bench({ requests: 2, allBodiesBytes: 4, lingerMs: 0 });
  const rules = { hosts: ["a"], origins: [], hasReserve: true };
  a.servers.takeOutput(agent, { type: "listen", hostname: "127.0.0.1", port: a.port, ...rules });
  await a.next("listening");
  const post = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\nabc";
  using stack = new DisposableStack();
  const shareOf = async (text: string) => {
    await send(stack.use(await a.connect()), text);
    return (await a.next("request"))["~reserveShare"];
  };
  assertEquals([await shareOf(post), await shareOf(post)], [undefined, 3 / 4]);
  assertStringIncludes(await refusalOf(a, post), "bytes of bodies already");
  assertEquals([await shareOf(again), await shareOf(again)], [1 / 2, 1 / 2]);
  assertStringIncludes(await refusalOf(a), "requests already");
});

Deno.test("HttpConnection that is idle or silent makes room for a new one, and a busy one does not", async () => {
  await using a = await bench({ connections: 3 });
  using busy = await ask(a);
  const idle = await ask(a);
  respond(a, idle.id, "1");
  await readUntil(idle.connection, "1");
  const silent = await a.connect();
  using _second = await ask(a);
  assertEquals(await readAll(idle.connection), "");
  using _third = await ask(a);
  assertEquals([await readAll(silent), await refusalOf(a)], ["", ""]);
  respond(a, busy.id, "1");
  await readUntil(busy.connection, "1");
});

Deno.test("HttpConnection leaves the box half of few open files, and says how to get more", async () => {
  await using a = await bench({ lingerMs: 0 }, tcp, [], 16);
  using stack = new DisposableStack();
  for (let count = 0; count < 5; count++) stack.use(await ask(a, forEvents));
  const why = "There are 5 streams already, as the box may have only 16 open files: raise that";
  assertStringIncludes(await refusalOf(a, forEvents), why);
  assertStringIncludes(a.notes.join("\n"), `http.full ${why}`);
  stack.use(await ask(a));
});

Deno.test("HttpConnection sends an event to more streams than the backlog has room for", async () => {
  await using a = await bench();
  using stack = new DisposableStack();
  const streams = [];
  for (let count = 0; count < 300; count++) streams.push(stack.use(await ask(a, forEvents)));
  for (const { id } of streams) begin(a, id);
  const text = `${"x".repeat(40_000)}.`;
  for (const { id } of streams) a.servers.takeOutput(agent, { type: "chunk", id, text });
  for (const { connection } of streams) {
    assertStringIncludes(await readUntil(connection, ".\r\n"), text);
  }
});

Deno.test("HttpConnection counts what a client does not read in the backlog, and cuts it off in the end", async () => {
  await using a = await bench({ readMs: 600 });
  const { connection, id } = await ask(a);
  respond(a, id, "x".repeat(20 << 20));
  await a.clock.advance(599);
  assert(a.backlog.total > 0, "it is behind");
  await a.clock.advance(1);
  assertEquals(a.backlog.total, 0, "it is cut off");
  assert((await readAll(connection)).length < 20 << 20);
});

Deno.test("HttpConnection tells an idle client that its agent has stopped", async () => {
  const a = await bench();
  const { connection, id } = await ask(a);
  respond(a, id, "1");
  await readUntil(connection, "1");
  await a.servers.close();
  assertMatch(await readAll(connection), /^HTTP\/1\.1 503 .*"certain":true/s);
});

Deno.test("HttpConnection refuses large bodies while there is still room for small ones", async () => {
  await using a = await bench({ allBodiesBytes: 6_000_000, lingerMs: 0 });
  const post = (length: number) =>
    `POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: ${length}\r\n\r\n${
      "x".repeat(length)
    }`;
  using first = await ask(a, post(2_000_000));
  assertStringIncludes(await refusalOf(a, post(2_000_000)), "3000000 bytes of large bodies");
  using _small = await ask(a, post(1 << 20));
  respond(a, first.id, "1");
  using _second = await ask(a, post(2_000_000));
});
