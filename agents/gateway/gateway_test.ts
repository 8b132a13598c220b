// The gateway in the simulator, before a counter that is deployed in each way.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { parseGrid } from "../../core/config/parse.ts";
import { valueBytesMax } from "../../core/data/lengths.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { httpLimits } from "../../core/contract/devices.ts";
import { ledgerOf } from "../../core/host/records/ledger.ts";
import { seededRandom } from "../../core/random.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { asNew } from "../new_group.ts";
import { builtIns } from "../registry.ts";
import { withParts } from "../replicated/definitions.ts";
import { slow } from "../../tests/rigs/slow.ts";

const keyed = z.object({ name: z.union([z.string(), z.number()]) });
const counter = defineAgent({
  type: "counter",
  keyedBy: "name",
  index: (marks) => ({ limit: marks[0], count: marks.length }),
  protocol: {
    add: keyed.extend({ mark: z.int(), lines: z.array(z.object({ units: z.int() })).optional() }),
    slow: keyed.extend({ ms: z.int().default(1) }),
    reset: keyed,
    nudge: keyed,
    get: keyed,
    marks: z.object({ marks: z.array(z.int()) }),
  },
  strict: false,
  requests: { add: "marks", slow: "marks", reset: "marks" },
  queries: { get: "marks" },
  fromClients: ["add", "slow", "nudge", "get"],
  timers: ["due"],
  record: z.int(),
  durable: (): number[] => [],
  apply: (marks, mark) => void marks.push(mark),
  on: {
    add({ durable: marks }, { mark }, ctx) {
      ctx.append(mark);
      if (mark < 0) throw new Error("no debts");
      ctx.answer({ type: "marks", marks });
    },
    slow: (_, { ms }, ctx) => ctx.setAlarm("due", ctx.wallNow + ms),
    reset() {},
    nudge() {},
    get: ({ durable: marks }, _, ctx) => ctx.answer({ type: "marks", marks }),
  },
  onTimer: { due: ({ durable: marks }, ctx) => ctx.answer({ type: "marks", marks }) },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as const;
const front = "127.0.0.1:4";
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "name", into: 2 } },
};

/** A world with two gateways: `web` on a box of its own, and `near` beside the counter. */
function site(home: object = homes["one box"], attrs: object = {}, seed = 1n) {
  const entry = { type: "gateway", attrs: { port: 8080, expose: ["counter"], ...attrs } };
  const agents = {
    counter: { type: "counter", ...home },
    hidden: { type: "counter", box: boxes[0] },
    web: { ...entry, box: front },
    near: { ...entry, box: boxes[0] },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const definitions = withParts(new Map([...builtIns, ["counter", counter]]), grid);
  const first = asNew(grid, definitions);
  const world = new World({ grid: first, laterGrid: grid, definitions, seed, allowFaults: true });
  const http = new SimulatedHttp(world);
  world.start();
  const begin = (
    path: string,
    body: unknown,
    headers = {},
    { via = "web", method = "POST" } = {},
  ) =>
    http.request(via, {
      method,
      path,
      body: typeof body === "string" ? body : JSON.stringify(body),
      headers: { host: "localhost", "content-type": "application/json", ...headers },
    });
  const finish = (exchange: ReturnType<typeof begin>) => {
    world.runUntil(() => exchange.state !== "open", { withinMs: 70_000 });
    return [exchange.answer?.status, exchange.body === "" ? {} : exchange.json] as [
      number,
      { error?: string; certain?: boolean; code?: string; field?: string; marks?: number[] },
    ];
  };
  const post = (...given: Parameters<typeof begin>) => finish(begin(...given));
  const marks = (name = "a") => post("/counter/get", { name })[1].marks;
  return { world, http, begin, finish, post, marks };
}

slow.test("gateway lets its agent forget the answers after one long call", () => {
  const { world, begin, finish, post } = site();
  const waiting = begin("/counter/slow", { name: "a", ms: 15_000 });
  for (let name = 0; name < 1100; name++) {
    assertEquals(post("/counter/add", { name, mark: 1 }), [200, { marks: [1] }]);
  }
  const weight = ledgerOf(world.stateOf("counter"))?.answers.sessions.weight;
  assert(waiting.state === "open" && weight < 200, `${weight} answers are kept`);
  assertEquals(finish(waiting), [200, { marks: [] }]);
});

Deno.test("gateway holds back large calls while earlier ones are under way, and no small ones", () => {
  const { world, begin, finish } = site();
  const pad = "x".repeat(1 << 18);
  const calls = Array.from(
    { length: 12 },
    (_, name) => begin("/counter/slow", { name, ms: 100, pad }),
  );
  calls.push(begin("/counter/slow", { name: "small", ms: 100 }));
  world.runFor(170);
  assertEquals(calls.flatMap(({ state }, index) => state === "open" ? [index] : []), [
    8,
    9,
    10,
    11,
  ]);
  for (const call of calls) assertEquals(finish(call)[0], 200);
});

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`gateway serves the requests and queries of an agent on ${where}`, () => {
    const { post } = site(home);
    assertEquals(post("/counter/add", { name: "a", mark: 1 }), [200, { marks: [1] }]);
    assertEquals(post("/counter/add", { name: "a", mark: 1 }), [200, { marks: [1, 1] }]);
    assertEquals(post("/counter/add", { name: "d", mark: 2 }, {}, { via: "near" })[0], 200);
    assertEquals(post("/counter/get", { name: "d" }), [200, { marks: [2] }]);
    assertEquals(post("/counter/slow", { name: "a", ms: 15_000 }), [200, { marks: [1, 1] }]);
    assertEquals(post("/counter/add", { name: "a", mark: -1 }), [500, {
      error: "counter threw an error for add: the details are in the log",
      certain: true,
    }]);
    assertEquals(post("/counter/get", { name: "a" }), [200, { marks: [1, 1] }]);
  });

  Deno.test(`gateway lists the entities of an agent on ${where}, if the grid says so`, () => {
    const lister = ({ http, finish }) => (query: string, path = "/counter/entities") =>
      finish(http.request("web", { method: "GET", path, query, headers: { host: "localhost" } }));
    assertEquals(lister(site(home))("")[0], 404);
    const open = site(home, { list: ["counter"] });
    const list = lister(open);
    for (const [at, name] of [..."fedcba"].entries()) {
      open.post("/counter/add", { name, mark: at % 2 });
    }
    const entitiesOf = (keys: string) =>
      [...keys].map((key) => ({ key, index: { limit: 1, count: 1 } }));
    const [, { entities, next }] = list("where.limit=1&count=1&limit=2");
    assertEquals(entities, entitiesOf("ac"));
    assertEquals(list(`where.limit=1&after=${next}`), [200, { entities: entitiesOf("e") }]);
    for (
      const query of [
        "limit=x",
        "after=a",
        "cuont=1",
        "count=1&count=2",
        "count=%FC",
        "__proto__=1",
      ]
    ) assertEquals(list(query)[0], 400, query);
    assertEquals(
      list("", "/openapi.json")[1].paths["/counter/entities"].get.operationId,
      "counter_entities",
    );
  });

  Deno.test(`gateway: an idempotency key outlives it and holds in another, on ${where}`, () => {
    const { world, post, marks } = site(home);
    const key = { "idempotency-key": "k1" };
    const first: ReturnType<typeof post> = [200, { marks: [1] }];
    assertEquals(post("/counter/add", { name: "a", mark: 1 }, key), first);
    post("/counter/add", { name: "a", mark: 2 });
    world.crash(front);
    world.restart(front);
    assertEquals(post("/counter/add", { mark: 1, name: "a" }, key), first);
    const quoted = { "idempotency-key": '"k1"' };
    assertEquals(post("/counter/add", { name: "a", mark: 1 }, quoted, { via: "near" }), first);
    const [status, { certain, code }] = post("/counter/add", { name: "a", mark: 3 }, key);
    assertEquals([status, certain, code], [422, true, "keyReused"]);
    assertEquals(post("/counter/get", { name: "a" }, key)[0], 200);
    assertEquals(marks(), [1, 2]);
  });

  slow.test(`gateway: under faults a request counts once, and certain is true, on ${where}`, () => {
    const seen = new Set<string>();
    for (let seed = 1n; seed <= 5n; seed++) runUnderFaults(home, seed, seen);
    for (const each of ["200", "500 true", "503 false", "cut"]) assert(seen.has(each), each);
    assert(seen.has("repeated"), "no copy of a request has met its first");
  });
}

/** Each request has a mark of its own. One with a key is sent again through any gateway, until its outcome is known. */
function runUnderFaults(home: object, seed: bigint, seen: Set<string>): void {
  const { world, begin, finish, marks } = site(home, { timeoutMs: 700 }, seed);
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const all = [...new Set(["box" in home ? boxes[0] : boxes].flat()), front];
  world.observe((event) => {
    if (event.kind === "note" && event.note.event === "request.repeated") seen.add("repeated");
  });
  const send = (name: string, mark: number, via = pick(["web", "near"])) =>
    begin("/counter/add", { name, mark }, mark % 3 ? {} : { "idempotency-key": `k${mark}` }, {
      via,
    });
  world.runFor(1000);
  const sent = [];
  for (let count = 1; count <= 120; count++) {
    const [name, mark] = [pick(["a", "d"]), random() < 0.1 ? -count : count];
    sent.push({ name, mark, exchange: send(name, mark) });
    world.runFor(random() < 0.5 ? random() * 2 : random() * 200);
    const [box, other, luck] = [pick(all), pick(all), random()];
    if (luck < 0.06 && world.isUp(box)) world.crash(box);
    else if (luck < 0.2 && box !== other) world.cut(box, other, { oneWay: random() < 0.5 });
    else if (luck > 0.94) world.heal();
    else if (luck > 0.6 && !world.isUp(box)) world.restart(box);
  }
  world.heal();
  for (const box of all) if (!world.isUp(box)) world.restart(box);
  world.runFor(10_000);
  const outcomes = sent.map(({ name, mark, exchange }) => {
    let [status, { certain }] = exchange.state === "cut"
      ? [0, { certain: false }]
      : finish(exchange);
    seen.add(status === 0 ? "cut" : status === 200 ? "200" : `${status} ${certain}`);
    if (mark % 3 === 0 && !certain) [status, { certain }] = finish(send(name, mark));
    return { name, mark, status, certain };
  });
  const found = new Map(["a", "d"].map((name) => [name, marks(name) ?? []]));
  for (const { name, mark, status, certain } of outcomes) {
    const times = found.get(name)?.filter((each) => each === mark).length ?? NaN;
    const allowed = status === 200 ? [1] : certain || mark < 0 ? [0] : mark % 3 ? [0, 1] : [];
    assert(
      allowed.includes(times),
      `seed ${seed}: ${mark} got ${status}, and counts ${times} times`,
    );
  }
}

Deno.test("gateway repeats a request through the loss of any one box", () => {
  for (const box of boxes) {
    const { world, begin, finish, marks } = site(homes["three boxes"]);
    assertEquals(marks(), []);
    const exchange = begin("/counter/add", { name: "a", mark: 1 });
    world.runFor(1);
    world.crash(box);
    assertEquals(finish(exchange), [200, { marks: [1] }]);
    assertEquals(marks(), [1]);
  }
});

Deno.test("gateway refuses a wrong request, certainly, and names the field", () => {
  const { post, marks } = site();
  const good = { name: "a", mark: 1 };
  const deep = `{"name":"a","mark":1,"x":${"[".repeat(5000)}${"]".repeat(5000)}}`;
  const cases: [Parameters<typeof post>, number, string?][] = [
    [["/counter/add", { name: "a", mark: "1" }], 400, "mark"],
    [["/counter/add", { ...good, lines: [{ units: 1 }, {}] }], 400, "lines[1].units"],
    [["/counter/add", ""], 400, "name"],
    [["/counter/add", { ...good, type: "reset" }], 400, "type"],
    [["/counter/add", { ...good, "ovid.request": [1, 0, 0] }], 400, "ovid.request"],
    [["/counter/add", { ...good, "ovid.answer": 1, "ovid.shard": 0 }], 400, "ovid.answer"],
    [["/counter/add", '{"name":"a","mark":1,"__proto__":{"type":"reset"}}'], 400],
    [["/counter/add", '{"name":"a","mark":1,"x":1e999}'], 400],
    [["/counter/add", deep], 400],
    [["/counter/add", "[]"], 400],
    [["/counter/add", "{"], 400],
    [["/counter/add", good, { "idempotency-key": "" }], 400],
    [["/counter/add", good, { "idempotency-key": "k".repeat(257) }], 400],
    [["/counter/add", { ...good, x: "x".repeat(valueBytesMax) }], 413],
    [["/counter/add", `{"x":[${Array(Math.ceil(valueBytesMax / 22)).fill("1e20")}]}`], 413],
    [["/counter/add", good, { "content-type": "text/plain" }], 415],
    [["/counter/add", good, {}, { method: "PUT" }], 405],
    [["/counter/get", "", {}, { method: "GET" }], 405],
    [["/openapi.json", {}], 405],
    [["/counter/add", good, { host: "shop.example" }], 403],
    [["/counter/add", good, { origin: "http://shop.example" }], 403],
    ...["reset", "nudge", "marks", "constructor", "ovid.mail", "%", "add/", ""].map((
      name,
    ): [Parameters<typeof post>, number] => [[`/counter/${name}`, good], 404]),
    [["/hidden/add", good], 404],
    [["/", good], 404],
  ];
  for (const [request, status, field] of cases) {
    const [found, body] = post(...request);
    assertEquals([found, body.certain, body.field], [status, true, field], body.error);
    assertEquals(body.code, status === 400 ? "invalid" : undefined, body.error);
  }
  for (const path of ["/counter/ad", "/counter"]) {
    assertMatch(post(path, good)[1].error ?? "", /one of \/counter\/add, .*\/counter\/events$/);
  }
  assertMatch(post("/counter/add", "{name:1}")[1].error ?? "", /is not valid JSON/);
  assertEquals(post("/counter/add", "[]")[1].error, "The body is an array, expected a JSON object");
  assertEquals(marks(), []);
  assertEquals(post("/counter/%61dd", { ...good, type: "add" }), [200, { marks: [1] }]);
});

Deno.test("gateway: a timeout is certain only for a query", () => {
  const { world, post } = site(homes["one box"], { timeoutMs: 2000 });
  world.crash(boxes[0]);
  const began = world.now;
  assertEquals(post("/counter/add", { name: "a", mark: 1 }), [503, {
    error: "counter has not answered add in time",
    certain: false,
    code: "timeout",
  }]);
  assert(world.now - began >= 1990 && world.now - began < 2200);
  assertEquals(post("/counter/get", { name: "a" })[1].certain, true);
  assertEquals(post("/counter/add", { name: "a" })[1].field, "mark");
});

Deno.test("gateway stops repeating a request when its client has gone", () => {
  const { world, http, begin, marks } = site();
  world.crash(boxes[0]);
  const exchange = begin("/counter/add", { name: "a", mark: 1 });
  world.runFor(500);
  http.leave("web", exchange);
  world.runFor(5000);
  world.restart(boxes[0]);
  world.runFor(5000);
  assertEquals(marks(), []);
});

Deno.test("gateway answers what is open before its box stops, and refuses the rest", () => {
  const { world, begin, finish, post } = site();
  const soon = begin("/counter/slow", { name: "a", ms: 1000 });
  const late = begin("/counter/slow", { name: "d", ms: 10_000 });
  world.runFor(100);
  world.stop(front);
  assertEquals(post("/counter/add", { name: "a", mark: 1 }), [503, {
    error: "This box stops",
    certain: true,
  }]);
  const repeated = post("/counter/add", { name: "a", mark: 1 }, { "idempotency-key": "k" });
  assertEquals(repeated, [503, { error: "This box stops", certain: false }]);
  assertEquals(finish(soon)[0], 200);
  assertEquals([finish(late)[0], finish(late)[1].certain], [503, false]);
});

Deno.test("gateway wants its token, and lets a page of its origins send an idempotency key", () => {
  const [token, origin] = ["correct-horse-battery", "http://shop.example"];
  const { begin, finish, post } = site(homes["one box"], { token, origins: [origin] });
  assertEquals(post("/counter/get", { name: "a" })[0], 401);
  assertEquals(post("/openapi.json", "", {}, { method: "GET" })[0], 401);
  const preflight = begin("/counter/add", "", { origin }, { method: "OPTIONS" });
  assertEquals(finish(preflight)[0], 204);
  assertMatch(preflight.answer?.headers?.["access-control-allow-headers"] ?? "", /idempotency-key/);
  const call = begin("/counter/get", { name: "a" }, { origin, authorization: `Bearer ${token}` });
  assertEquals(finish(call)[0], 200);
  assertEquals(call.answer?.headers?.["access-control-allow-origin"], origin);
});

Deno.test("gateway takes each spelling of an idempotency key for the same key", () => {
  const { post, marks } = site();
  const spellings = [["büro%41", "b\xc3\xbcro%41", '"büro%41"'], ["büroA"], ['a"\\', '"a\\"\\\\"']];
  for (const [mark, keys] of spellings.entries()) {
    for (const key of keys) {
      assertEquals(post("/counter/add", { name: "a", mark }, { "idempotency-key": key })[0], 200);
    }
  }
  assertEquals(marks(), [0, 1, 2]);
});

Deno.test("gateway skips a byte order mark, and gives a mistake in JSON its place", () => {
  const { post } = site();
  assertEquals(post("/counter/get", '\ufeff{"name":"a"}')[0], 200);
  const mistakes = {
    '{\r\n "name": "a",\r\n}': '"}" at line 3, column 1',
    "\ufeff{name:1}": '"name" at line 1, column 2',
    '{"name":': "end at line 1, column 9",
    "{} // no": '"// no" at line 1, column 4',
  };
  for (const [body, place] of Object.entries(mistakes)) {
    const { error } = post("/counter/get", body)[1];
    assertEquals(error, `The body is not valid JSON: unexpected ${place}`);
  }
  assertMatch(post("/counter/get", "[".repeat(100_000))[1].error ?? "", /levels at line 1/);
});

Deno.test("gateway takes no rounded number for the key of an entity", () => {
  const { post, marks } = site();
  const add = (name: string) => post("/counter/add", `{"name":${name},"mark":1}`);
  for (const name of ["9007199254740993", "-9007199254740992", "1.00000000000000001", "1e-999"]) {
    const [status, { field, error = "" }] = add(name);
    assertEquals([status, field], [400, "name"]);
    assertMatch(error, /send it as a string/);
  }
  for (const name of ["9007199254740991", "1.5000000000000000000", "0.30000000000000004"]) {
    assertEquals([add(name)[0], marks(String(Number(name)))], [200, [1]]);
  }
});

Deno.test("gateway leaves it to the agent whether a request with a key has taken effect", () => {
  const key = { "idempotency-key": "k" };
  for (const home of Object.values(homes)) {
    const { world, post, marks } = site(home, { timeoutMs: 5000 });
    assertEquals([marks("a"), marks("d")], [[], []]);
    for (const body of [{ name: "a", mark: "1" }, { mark: 1 }]) {
      assertEquals(post("/counter/add", body, key), post("/counter/add", body));
    }
    for (const box of boxes.slice(0, "box" in home ? 1 : 3)) world.crash(box);
    const outcomes = [post("/counter/add", {}, key), post("/hidden/add", {}, key)];
    assertEquals(outcomes.map(([status, { certain }]) => [status, certain]), [[503, false], [
      404,
      false,
    ]]);
  }
});

Deno.test("gateway's full port promises nothing for a key, and allows credentials", () => {
  const origin = "http://shop.example";
  const { begin } = site(undefined, { origins: [origin], allowCredentials: true });
  for (let count = 0; count < 2 * httpLimits.requests; count++) begin("/counter/get", {});
  const { answer, body } = begin("/counter/add", {}, { origin, "idempotency-key": "k" });
  assertEquals([answer?.status, JSON.parse(body).certain], [503, false]);
  assertEquals(answer?.headers?.["access-control-allow-credentials"], "true");
  assertEquals(JSON.parse(begin("/counter/add", {}).body).certain, true);
});

Deno.test("gateway's OpenAPI document requires no field that has a default", () => {
  const { begin, finish } = site();
  const exchange = begin("/openapi.json", "", {}, { method: "GET" });
  finish(exchange);
  assertEquals(JSON.parse(exchange.body).components.schemas["counter.slow"].required, ["name"]);
});

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`gateway tells any probe whether an agent on ${where} can serve`, () => {
    const { world, post } = site(home, { token: "0123456789abcdef" });
    const probe = (method = "GET") => post("/health", "", { host: "10.1.2.3:8080" }, { method })[0];
    const authorization = "Bearer 0123456789abcdef";
    const serves = () => post("/counter/add", { name: "a", mark: 1 }, { authorization })[0];
    assertEquals(serves(), 200);
    assertEquals(["GET", "HEAD", "OPTIONS", "POST"].map(probe), [200, 200, 200, 405]);
    // In one of these, the leader is left alone.
    for (const left of "box" in home ? boxes.slice(2) : boxes) {
      const lost = world.grid.boxes.filter((box) => box !== left && box !== front);
      for (const box of lost) world.crash(box);
      assertEquals([serves(), probe()], [503, 503]);
      for (const box of lost) world.restart(box);
      assertEquals([serves(), probe()], [200, 200]);
    }
  });
}

Deno.test("gateway refuses every token while no box has read its variable", () => {
  const { post } = site(undefined, { token: { env: "TOKEN" } });
  assertEquals(post("/counter/get", { name: "a" }, { authorization: "Bearer TOKEN" })[0], 401);
});

Deno.test("gateway serves /metrics only with its token, or if its attrs ask for that", () => {
  const token = "0123456789abcdef";
  const statusOf = (attrs, headers = {}, method = "GET") =>
    site(undefined, attrs).post("/metrics", "", headers, { method })[0];
  assertEquals(statusOf({ token }, { authorization: `Bearer ${token}` }), 200);
  assertEquals(statusOf({ token }), 401);
  assertEquals(statusOf({}), 404);
  const [, refusal] = site().post("/metrics", "", {}, { method: "GET" });
  assertMatch(refusal.error, /set "metrics": true/);
  assertEquals(statusOf({ metrics: true }), 200);
  assertEquals(statusOf({ metrics: true }, {}, "POST"), 405);
  assertEquals(statusOf({ token, metrics: false }, { authorization: `Bearer ${token}` }), 404);
});

Deno.test("a gateway takes a body of up to 4 MiB, or of its own lower limit", () => {
  const bodyOf = (bytes: number) => `${'{"name":"a","x":"'.padEnd(bytes - 2, "x")}"}`;
  assertEquals(site().post("/counter/get", bodyOf(valueBytesMax - 20))[0], 200);
  const { post } = site(homes["one box"], { bodyBytesMax: 100 });
  assertEquals(post("/counter/get", bodyOf(100))[0], 200);
  assertEquals(post("/counter/get", bodyOf(101)), [413, {
    error: "The body is too large: it has 101 bytes, expected at most 100",
    certain: true,
  }]);
});
