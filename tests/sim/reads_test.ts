// Queries through a gateway, while the writes of their own or of other entities wait for disks,
// and while the clocks of a leader stand still.

import { assertEquals } from "@std/assert";
import { asNew } from "../../agents/new_group.ts";
import type { ExecutorRules } from "../../agents/replicated/rules.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { boxes, places, registerGrid } from "./register_trials.ts";

const [first, second, third] = boxes;
const apart = "127.0.0.1:4";
const syncMs = 60;

/** Starts the service, with "old" under the keys a and b. */
function start(place: object, box: string, rules?: Partial<ExecutorRules>, takesBatches = false) {
  const web = { type: "gateway", box, attrs: { port: 8080, expose: ["register"] } };
  const timing = "boxes" in place && { electionTimeoutMs: 1000 };
  const { grid, definitions } = registerGrid({ ...place, ...timing }, rules, {
    web,
    other: { ...web, box: third, attrs: { ...web.attrs, port: 8081 } },
  });
  const grids = { grid: asNew(grid, definitions), laterGrid: grid };
  const world = new World({ ...grids, definitions, seed: 1n, disk: { tornTails: false } });
  const http = new SimulatedHttp(world);
  const headers = { host: "localhost", "content-type": "application/json" };
  /** Begins a call, and gives it much less time than a slow sync takes. */
  function call(type: string, key: string, value?: string, gateway = "web") {
    const [path, body] = [`/register/${type}`, JSON.stringify({ key, value })];
    const exchange = http.request(gateway, { method: "POST", path, body, headers });
    world.runFor(syncMs / 6);
    return exchange;
  }
  function finish(exchange: ReturnType<typeof call>) {
    world.runUntil(() => exchange.state !== "open", { withinMs: 20_000, what: "an answer" });
    return shown(exchange);
  }
  world.inboxOf(box).takesBatches = takesBatches;
  world.start();
  world.runFor(3000);
  for (const key of ["a", "b"]) finish(call("put", key, "old"));
  const slowDisks = () => grid.boxes.forEach((each) => world.dataOn(each).delay.set(syncMs));
  return { world, call, finish, slowDisks };
}

const shown = (exchange) => exchange.state === "open" ? "nothing" : exchange.json.value;

for (const [name, place] of Object.entries(places)) {
  for (const [where, box] of [["its box", first], ["another box", second]]) {
    Deno.test(`${name}: a query through a gateway on ${where} waits only for its own entity`, () => {
      const { call, finish, slowDisks } = start(place, box);
      slowDisks();
      for (const value of ["new", undefined]) {
        const write = call(value === undefined ? "delete" : "put", "a", value);
        const own = call("get", "a");
        const later = ["c", "d"].map((key) => call("put", key, "later"));
        assertEquals([shown(call("get", "b")), shown(own)], ["old", "nothing"]);
        assertEquals(write.state, "open");
        assertEquals(finish(own), value ?? null);
        // Another shard commits on its own.
        if (name !== "shards") assertEquals(later.map(({ state }) => state), ["open", "open"]);
        later.forEach(finish);
      }
    });
  }
}

for (const consensus of ["vr", "paxos"] as const) {
  Deno.test(`${consensus}: a query does not show a commit before the leader has synced its vote`, () => {
    /** What a query shows while one follower alone has a write, and what one shows after its loss. */
    function readTwice(rules?: Partial<ExecutorRules>) {
      const { world, call, finish } = start(places[consensus], first, rules);
      world.cut(first, third);
      finish(call("put", "b", "new"));
      world.dataOn(first).delay.set(Infinity);
      call("put", "a", "new");
      const before = shown(call("get", "a"));
      for (const box of [first, second]) world.crash(box);
      world.dataOn(first).delay.set(0);
      world.heal();
      world.restart(first);
      world.runFor(3000);
      return [before, finish(call("get", "a"))];
    }
    assertEquals(readTwice(), ["nothing", "old"]);
    assertEquals(readTwice({ writesBeforeRead: () => 0 }), ["new", "old"], "the canary");
  });

  Deno.test(`${consensus}: a query writes nothing, and is answered while no disk finishes a write`, () => {
    const { world, call, finish } = start(places[consensus], first);
    world.runFor(5000);
    let appends = 0;
    world.observe((event) => void (event.kind === "append" && appends++));
    assertEquals([finish(call("get", "a")), appends], ["old", 0]);
    for (const box of boxes) world.dataOn(box).delay.set(Infinity);
    const write = call("put", "a", "new");
    // Every box now has a write that it cannot sync.
    assertEquals(appends, 3);
    assertEquals([shown(call("get", "b")), shown(call("get", "b"))], ["old", "old"]);
    assertEquals(write.state, "open");
  });

  Deno.test(`${consensus}: a leader whose clocks stood still answers no stale query, unless it has a lease`, () => {
    /** What the woken leader answers while it is cut off, and what the query gives in the end. */
    function readAfterFreeze(timing: object) {
      const { world, call, finish } = start({ ...places[consensus], ...timing }, first);
      finish(call("get", "a"));
      const { nowUs } = world;
      world.suspend(first);
      for (const box of [second, third]) world.cut(first, box);
      world.runFor(5000);
      finish(call("put", "a", "new", "other"));
      world.clock(first).setWall(nowUs - world.nowUs);
      world.resume(first);
      const read = call("get", "a");
      world.runFor(500);
      const whileCutOff = shown(read);
      world.heal();
      return [whileCutOff, finish(read)];
    }
    assertEquals(readAfterFreeze({}), ["nothing", "new"]);
    assertEquals(readAfterFreeze({ leaseMs: 800 }), ["old", "old"], "the canary");
  });

  Deno.test(`${consensus}: only a batch of queries gets an early round, and needs no other`, () => {
    function roundsOf(types: readonly string[], timing = {}) {
      const { world, call, finish } = start({ ...places[consensus], ...timing }, first, {}, true);
      const rounds = new Set();
      let early = 0;
      world.observe((event) => {
        if (event.kind === "note" && event.note.event === "reads.early_round") early++;
        if (event.kind !== "mail" || event.envelope.message.type !== "readRound") return;
        rounds.add(event.envelope.message.round);
      });
      world.pause(first);
      const calls = types.map((type) => type === "get" ? call(type, "a") : call(type, "b", "new"));
      world.resume(first);
      assertEquals(calls.map(finish), types.map((type) => type === "get" ? "old" : undefined));
      return { early, all: rounds.size };
    }
    assertEquals(roundsOf(["get", "get", "get"]), { early: 1, all: 1 });
    assertEquals(roundsOf(["put", "get", "get"]), { early: 1, all: 1 });
    assertEquals(roundsOf(["get"]), { early: 0, all: 1 });
    assertEquals(roundsOf(["put", "put", "put"]), { early: 0, all: 0 });
    assertEquals(roundsOf(["get", "get"], { leaseMs: 800 }), { early: 0, all: 0 });
  });

  Deno.test(`${consensus}: with leaseMs 0, a query waits for the group`, () => {
    const { call, finish, slowDisks } = start({ ...places[consensus], leaseMs: 0 }, apart);
    slowDisks();
    call("put", "a", "new");
    const other = call("get", "b");
    assertEquals([shown(other), finish(other)], ["nothing", "old"]);
  });
}
