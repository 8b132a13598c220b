// A gateway in the simulator, whose port is full of calls that hang.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { parseGrid } from "../../core/config/parse.ts";
import { httpLimits } from "../../core/contract/devices.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { type SimulatedExchange, SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { asNew } from "../new_group.ts";
import { builtIns } from "../registry.ts";
import { withParts } from "../replicated/definitions.ts";
import { newReserve } from "./reserve.ts";

const item = defineAgent({
  type: "item",
  keyedBy: "key",
  protocol: {
    get: z.object({ key: z.string() }),
    wait: z.object({ key: z.string(), ms: z.int() }),
    done: z.object({}),
  },
  requests: { wait: "done" },
  queries: { get: "done" },
  durable: z.object({}),
  timers: ["due"],
  on: {
    get: (_state, _message, ctx) => ctx.answer({ type: "done" }),
    wait: (_, { ms }, ctx) => ctx.setAlarm("due", ctx.wallNow + ms),
  },
  onTimer: { due: (_, ctx) => ctx.answer({ type: "done" }) },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2"];
const times = <T>(length: number, make: (index: number) => T) =>
  Array.from({ length }, (_, index) => make(index));
const keys = Object.groupBy(times(5000, String), (key) => shardOf(key, 2));

/** The box `lost` is down, and with it the shard of that number, and the agents `gone0` to `gone2`. */
function site(lost = 0, expose = ["well", "split", "gone0", "gone1", "gone2"]) {
  const shard = { by: "key", into: 2, copies: 1, placement: boxes.map((box) => [box]) };
  const attrs = { port: 80, expose, list: ["split"], timeoutMs: 3000 };
  const agents = {
    ...Object.fromEntries(times(3, (at) => [`gone${at}`, { type: "item", box: boxes[lost] }])),
    well: { type: "item", box: boxes[1 - lost] },
    split: { type: "item", boxes, shard },
    web: { type: "gateway", box: "127.0.0.1:3", attrs },
  };
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const definitions = withParts(new Map([...builtIns, ["item", item]]), grid);
  const world = new World({ grid: asNew(grid, definitions), definitions, seed: 1n });
  const http = new SimulatedHttp(world);
  world.start();
  world.runFor(1000);
  world.crash(boxes[lost]);
  const headers = { host: "localhost", "content-type": "application/json" };
  return {
    world,
    http,
    get: (path: string, query = "") => http.request("web", { path, query, headers }),
    post: (path: string, body: object) =>
      http.request("web", { method: "POST", path, headers, body: JSON.stringify(body) }),
    assertServed(exchanges: SimulatedExchange[], withinMs = 500) {
      world.runUntil(() => exchanges.every(({ answer }) => answer), { withinMs });
      assertEquals(new Set(exchanges.map(({ answer }) => answer?.status)), new Set([200]));
    },
  };
}

const floods: Record<string, (at: ReturnType<typeof site>, index: number) => SimulatedExchange> = {
  "three absent agents": ({ post }, index) => post(`/gone${index % 3}/get`, { key: `${index}` }),
  "a lost shard": ({ post }, index) => post("/split/get", { key: keys[0][index] }),
  "a list of a lost shard": ({ get }) => get("/split/entities"),
  "the events of a lost shard": ({ get }, index) => get("/split/events", `key=${keys[0][index]}`),
  "one entity": ({ post }) => post("/well/wait", { key: "stuck", ms: 60_000 }),
};

for (const [what, flood] of Object.entries(floods)) {
  Deno.test(`gateway serves others beside calls that wait for ${what}`, () => {
    const at = site();
    const { world, http, get, post, assertServed } = at;
    const hanging = times(2 * httpLimits.requests, (index) => flood(at, index));
    world.runFor(1);
    assert(hanging.slice(0, httpLimits.requests).every(({ state }) => state === "open"));
    const { code, certain } = Object(hanging.at(-1)?.json);
    assertEquals([code, certain], ["overloaded", true]);
    assertServed(times(100, (index) => post("/split/get", { key: keys[1][index] })));
    assertServed(times(40, (index) => post("/well/wait", { key: `${index}`, ms: 1 })));
    assertServed([get("/health"), get("/split/events", `key=${keys[1][0]}`)]);
    for (const exchange of hanging) http.leave("web", exchange);
    world.runFor(1);
    assertEquals(Object(world.stateOf("web")).reserve, newReserve());
  });
}

Deno.test("gateway takes 100 slow calls at a time beside those of an absent agent", () => {
  const { world, post, assertServed } = site();
  times(2 * httpLimits.requests, () => post("/gone0/get", { key: "a" }));
  const rows = times(100, (index) => {
    world.runFor(10);
    return post("/well/wait", { key: `${index}`, ms: 1900 });
  });
  assertServed(rows, 2000);
});

Deno.test("gateway holds back no large call behind those of a lost shard", () => {
  const { post, assertServed } = site();
  const pad = "x".repeat(1 << 18);
  times(20, () => post("/split/get", { key: keys[0][0], pad }));
  assertServed([post("/split/get", { key: keys[1][0], pad })]);
});

Deno.test("gateway is healthy while any shard answers", () => {
  for (const lost of [0, 1]) {
    const { get, assertServed } = site(lost, ["split"]);
    assertServed([get("/health")], 1000);
  }
});
