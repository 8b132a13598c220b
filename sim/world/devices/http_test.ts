import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { httpLimits } from "../../../core/contract/devices.ts";
import { SimulatedHttp } from "./http.ts";
import { plainGrid } from "../plain_grid.ts";
import { World } from "../world.ts";

/** Answers `/now` at once, streams at `/stream`, and never answers anything else. */
const echo = defineAgent({
  type: "echo",
  doc: "Answers what it is asked.",
  protocol: {},
  record: z.object({}),
  durable: () => ({ asked: 0 }),
  apply(durable) {
    durable.asked++;
  },
  devices: ["http", "console"],
  start(_state, ctx) {
    ctx.output("http", { type: "listen", hostname: "127.0.0.1", port: 80 });
  },
  on: {},
  onDevice: {
    http(state, event, ctx) {
      ctx.output("console", { type: "print", text: event.type });
      if (event.type !== "request") return;
      ctx.append({});
      const { id, path, headers } = event;
      const answer = { id, status: 200, contentType: "text/plain", headers };
      const body = String(state.durable.asked);
      if (path === "/now") ctx.output("http", { type: "respond", ...answer, body });
      if (path !== "/stream") return;
      ctx.output("http", { type: "begin", ...answer });
      ctx.output("http", { type: "chunk", id, text: body });
    },
  },
});

function bench() {
  const grid = plainGrid({ e: { type: "echo", box: "b" } });
  const world = new World({ grid, definitions: [echo], seed: 3n });
  const http = new SimulatedHttp(world);
  return { world, http, told: () => world.printed("e") };
}

Deno.test("SimulatedHttp makes requests once an agent listens, and tells the answer", () => {
  const { world, http, told } = bench();
  assertEquals(http.request("e", { path: "/now" }).state, "cut");
  world.start();
  const exchange = http.request("e", { path: "/now" });
  assertEquals(exchange.state, "open");
  world.runUntil(() => exchange.state === "answered");
  assertEquals([exchange.answer?.status, exchange.json], [200, 1]);
  assertEquals(told(), ["listening", "request"]);
});

Deno.test("SimulatedHttp tells an agent who has gone, and whom it let wait for too long", () => {
  const { world, http, told } = bench();
  world.start();
  const stream = http.request("e", { path: "/stream" });
  const never = http.request("e", { path: "/never" });
  world.runUntil(() => stream.body === "1");
  http.leave("e", stream);
  world.runFor(59_000);
  assertEquals([stream.state, never.state], ["cut", "open"]);
  world.runFor(2000);
  assertEquals([never.state, never.answer?.status], ["answered", 503]);
  assertEquals(told().filter((type) => type === "closed").length, 2);
});

Deno.test("SimulatedHttp cuts what is open when a box goes down, and serves its next life", () => {
  const { world, http } = bench();
  world.start();
  const stream = http.request("e", { path: "/stream" });
  world.runUntil(() => stream.body === "1");
  world.crash("b");
  assertEquals([stream.state, http.request("e", { path: "/now" }).state], ["cut", "cut"]);
  world.start("b");
  const again = http.request("e", { path: "/now" });
  world.runUntil(() => again.state === "answered");
  // What was answered was durable.
  assertEquals(again.json, 2);
});

Deno.test("SimulatedHttp has the headers and the limits of the real device", () => {
  const { world, http } = bench();
  world.start();
  const statusOf = (request: object) =>
    http.request("e", { path: "/now", ...request }).answer?.status;
  assertEquals(statusOf({ headers: { "Idempotency-Key": "a", "idempotency-key": "b" } }), 400);
  assertEquals(statusOf({ body: "é".repeat(httpLimits.bodyBytes / 2 + 1) }), 413);
  assertEquals(statusOf({ headers: { cookie: "x".repeat(httpLimits.headBytes) } }), 431);
  const headers = { Cookie: "a=1", cookie: "b=2", "X-B3-Sampled": "1", bad: "a\r\nb: c" };
  const mirrored = http.request("e", { path: "/now", method: "HEAD", headers });
  world.runUntil(() => mirrored.state === "answered");
  assertEquals(mirrored.answer?.headers, { cookie: "a=1; b=2", "x-b3-sampled": "1" });
  assertEquals(mirrored.body, "");

  const stream = http.request("e", { path: "/stream" });
  world.runUntil(() => stream.body !== "");
  for (let n = 0; n < httpLimits.requests; n++) assertEquals(statusOf({}), undefined);
  assertEquals(statusOf({}), 503);
  const events = { headers: { accept: "text/event-stream" } };
  for (let n = 1; n < httpLimits.streams; n++) assertEquals(statusOf(events), undefined);
  assertEquals(statusOf(events), 503);
  http.leave("e", stream);
  assertEquals(statusOf(events), undefined);
});
