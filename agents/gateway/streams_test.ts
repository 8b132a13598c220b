// A gateway's streams of events in the simulator.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { Validator } from "@cfworker/json-schema";
import { z } from "zod";
import { parseGrid } from "../../core/config/parse.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { httpLimits } from "../../core/contract/devices.ts";
import { type SimulatedExchange, SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import topic from "../../tests/rigs/topics/topic.ts";
import { asNew } from "../new_group.ts";
import { builtIns } from "../registry.ts";
import { withParts } from "../replicated/definitions.ts";
import { openApiOf } from "./openapi.ts";

/** Has no keys, and a request with the name of the stream's path. */
const plain = defineAgent({
  type: "plain",
  protocol: {
    events: z.object({ times: z.int(), length: z.int() }),
    done: z.object({ text: z.string().optional() }),
  },
  requests: { events: "done" },
  on: {
    events(_state, { times, length }, ctx) {
      const event = { type: "done", text: "x".repeat(length) } as const;
      for (let at = 0; at < times; at++) ctx.publish(event);
      ctx.answer({ type: "done" });
    },
  },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as const;
const front = "127.0.0.1:4";
const homes = {
  "one box": { box: boxes[0] },
  "its own box": { box: front },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 4 } },
};
const missed = { type: "ovid.missed" };
const said = (key: string, count: number, text = "") => ({ type: "said", key, count, text });

/** The events of a stream and its last id, as section 9.2.6 of the HTML standard reads them. */
function parse({ body }: SimulatedExchange) {
  const events: unknown[] = [];
  let id = "";
  for (const line of body.replace(/^event: ovid.started\ndata: .+$/m, "").split(/\r\n|\r|\n/)) {
    if (line.startsWith("data: ")) events.push(JSON.parse(line.slice(6)));
    else if (line.startsWith("id: ")) id = line.slice(4);
    else assertMatch(line, /^(|:|retry: \d+)$/);
  }
  return { events, id };
}

const eventsOf = (stream: SimulatedExchange) => parse(stream).events;

function site(home: object = homes["one box"], attrs = {}) {
  const agents = {
    topics: { type: "topic", ...home },
    plain: { type: "plain", box: front },
    web: {
      type: "gateway",
      box: front,
      attrs: { port: 80, expose: ["topics", "plain"], list: ["topics"], ...attrs },
    },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const own: [string, AgentDefinition][] = [["topic", topic], ["plain", plain]];
  const definitions = withParts(new Map([...builtIns, ...own]), grid);
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: 1n,
  });
  const http = new SimulatedHttp(world);
  world.start();
  const answered = (exchange: SimulatedExchange) => {
    world.runUntil(() => exchange.answer !== undefined, { withinMs: 70_000 });
    return exchange;
  };
  const headers = { host: "localhost", "content-type": "application/json" };
  const begin = (query = "", more = {}, path = "/topics/events") =>
    http.request("web", { path, query, headers: { ...headers, ...more } });
  const post = (path: string, body: object) => {
    const request = { method: "POST", path, headers, body: JSON.stringify(body) };
    const { answer } = answered(http.request("web", request));
    world.runFor(50);
    return answer?.status;
  };
  return {
    world,
    http,
    begin,
    post,
    get: (...given: Parameters<typeof begin>) => answered(begin(...given)),
    say: (key: string, text = "") => assertEquals(post("/topics/say", { key, text }), 200),
    leave: (stream: SimulatedExchange) => http.leave("web", stream),
  };
}

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`gateway streams the events of an agent and of a key, on ${where}`, () => {
    const { world, get, say } = site(home);
    say("a b");
    const [all, one] = [get(), get("key=a+b")];
    assertEquals([one.answer?.status, one.answer?.contentType], [
      200,
      "text/event-stream; charset=utf-8",
    ]);
    const forged = 'x\n\ndata: {"type":"forged"}\r\rid: 7\u2028';
    say("a b", forged);
    for (const key of "cdef") say(key);
    world.runFor(40_000);
    assertEquals(eventsOf(one), [said("a b", 2, forged)]);
    assertEquals(eventsOf(all), [
      said("a b", 2, forged),
      ...[..."cdef"].map((key) => said(key, 1)),
    ]);
    assertEquals(one.body.match(/^:$/gm)?.length, 2, "it has heartbeats");
  });
}

Deno.test("gateway tells a stream of an agent's restart, and goes on", () => {
  const { world, get, say } = site();
  const stream = get("key=a");
  world.crash(boxes[0]);
  world.start(boxes[0]);
  world.runFor(1500);
  say("a");
  assertEquals(eventsOf(stream), [missed, said("a", 1)]);
});

Deno.test("gateway tells a reader that comes back of a gap, unless it certainly has every event", () => {
  const { world, get, say, leave } = site();
  let stream = get("key=a");
  const comeBack = (meanwhile: () => void, query = "key=a") => {
    world.runFor(10);
    leave(stream);
    meanwhile();
    stream = get(query, { "last-event-id": parse(stream).id });
    return eventsOf(stream);
  };
  assertEquals(comeBack(() => world.runFor(1000)), []);
  say("a");
  assertEquals(comeBack(() => say("b")), []);
  assertEquals(comeBack(() => say("a")), [missed]);
  assertEquals(comeBack(() => {}), []);
  assertEquals(comeBack(() => world.runFor(11_000)), [missed]);
  assertEquals(comeBack(() => {}, "key=b"), [missed]);
  const restart = () => (world.crash(front), world.start(front), world.runFor(10));
  assertEquals(comeBack(restart, "key=b"), [missed]);
});

Deno.test("gateway answers 503 while the agent is down, and lets a reader that comes back retry", () => {
  const { world, get } = site();
  world.crash(boxes[0]);
  assertEquals([get().answer?.status, (get().json as { code: string }).code], [503, "timeout"]);
  const back = get("", { "last-event-id": "earlier" });
  assertEquals([back.answer?.status, back.state], [200, "answered"]);
  assertEquals(parse(back), { events: [missed], id: "0" });
});

Deno.test("gateway refuses a wrong request for events", () => {
  const { get, post } = site();
  assertEquals([get("order=a"), get("key=a&key=b")].map(({ answer }) => answer?.status), [
    400,
    400,
  ]);
  assertMatch(get("key=a", {}, "/plain/events").body, /plain has no keyedBy/);
  assertEquals(get("", { origin: "http://elsewhere.example" }).answer?.status, 403);
  assertEquals(post("/topics/events", {}), 405);
  const token = "0123456789abcdef";
  const guarded = site(undefined, { token });
  assertEquals(guarded.get().answer?.status, 401);
  assertEquals(guarded.get("", { authorization: `Bearer ${token}` }).answer?.status, 200);
});

Deno.test("gateway drops events that come faster than it can write them, and says so", () => {
  const { get, post } = site();
  const stream = get("", {}, "/plain/events");
  assertEquals(post("/plain/events", { times: 7, length: 250_000 }), 200);
  const types = eventsOf(stream).map((event) => (event as { type: string }).type);
  assertEquals(types, ["ovid.missed", "done", "done"]);
});

Deno.test("gateway has one subscription for all streams, and is silent once they have gone", () => {
  const { world, begin, say, leave } = site();
  const streams = Array.from({ length: 900 }, (_, at) => begin(`key=${at % 300}`));
  world.runFor(100);
  const sent: string[] = [];
  world.observe((event) => {
    if (event.kind === "mail") sent.push(event.envelope.message.type);
  });
  say("7");
  assertEquals(streams.map(eventsOf), streams.map((_, at) => at % 300 === 7 ? [said("7", 1)] : []));
  assertEquals(sent.filter((type) => type === "ovid.event").length, 1);
  streams.forEach(leave);
  world.runFor(11_000);
  sent.length = 0;
  say("7");
  world.runFor(5000);
  assertEquals(sent, ["say", "count"]);
});

Deno.test("gateway ends its streams when its box stops, and lists them in its OpenAPI document", () => {
  const { world, get } = site();
  const { paths } = get("", {}, "/openapi.json").json as { paths: Record<string, object> };
  const methods = ["/topics/events", "/plain/events"].map((path) => Object.keys(paths[path] ?? {}));
  assertEquals(methods, [["get"], ["post", "get"]]);
  const stream = get();
  world.stop(front);
  world.runFor(100);
  assertEquals(stream.state, "answered");
});

Deno.test("gateway lets an EventSource retry while its box stops", () => {
  const { world, http, begin, get } = site();
  world.crash(boxes[0]);
  const headers = { host: "localhost", "content-type": "application/json" };
  http.request("web", { method: "POST", path: "/topics/say", headers, body: '{"key":"a"}' });
  const accept = "text/event-stream";
  const waiting = begin("", { accept });
  world.runFor(100);
  world.stop(front);
  for (const each of [waiting, get("", { accept }), get("", { "last-event-id": "earlier" })]) {
    assertEquals([each.answer?.status, parse(each)], [200, { events: [missed], id: "0" }]);
  }
  assertEquals(get().answer?.status, 503);
});

Deno.test("gateway reads the key of a stream as UTF-8, or refuses it", () => {
  const { get, say } = site();
  const streams = [get("key=b%C3%BCro"), get("key=5%")];
  say("büro");
  say("5%");
  assertEquals(streams.map(eventsOf), [[said("büro", 1)], [said("5%", 1)]]);
  assertMatch(get("key=b%FCro").body, /must be percent-encoded as UTF-8/);
});

Deno.test("gateway's OpenAPI document has the schemas of events", () => {
  const { paths, components } = JSON.parse(site().get("", {}, "/openapi.json").body);
  const { schema } = paths["/topics/events"].get.responses[200].content["text/event-stream"];
  const validator = new Validator({ ...schema, components }, "2020-12");
  const good = [said("a", 1), missed, { type: "ovid.started" }];
  const bad = [{ ...said("a", 1), count: "1" }, { type: "unknown" }, { count: 1 }];
  assertEquals([...good, ...bad].filter((event) => validator.validate(event).valid), good);
});

Deno.test("gateway's OpenAPI document does not list an agent's questions as events", () => {
  const types = ["place", "get", "order", "shipped", "reserve", "reserved", "copy"];
  const orders = defineAgent({
    type: "orders",
    protocol: Object.fromEntries(types.map((type) => [type, z.object({})])),
    requests: { place: "order" },
    queries: { get: "order" },
    asks: { reserve: "reserved", copy: "order" },
    on: { place() {}, get() {} },
  });
  const { paths } = openApiOf(new Map([["orders", orders]]), { title: "web", listed: [] });
  const { schema } = paths["/orders/events"].get.responses[200].content["text/event-stream"];
  const events = schema.oneOf.flatMap(({ allOf }) => allOf?.[0].properties.type.const ?? []);
  assertEquals(events, ["place", "order", "shipped"]);
});

Deno.test("gateway's full port lets a reader that comes back retry", () => {
  const { begin } = site();
  const accept = "text/event-stream";
  for (let count = 0; count < httpLimits.streams; count++) begin("", { accept });
  const { answer, body } = begin("", { accept, "last-event-id": "earlier" });
  assertEquals([answer?.status, body], [200, "retry: 1000\n"]);
});

Deno.test("gateway streams the events of all keys only of an agent in its list", () => {
  const { get } = site(homes["shards"], { list: [] });
  for (const headers of [{}, { "last-event-id": "0" }]) {
    assertEquals(get("", headers).answer?.status, 403);
  }
  assertEquals(get("key=a").answer?.status, 200);
  assertEquals(get("", {}, "/plain/events").answer?.status, 200);
});
