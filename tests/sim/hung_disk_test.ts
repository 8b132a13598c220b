// Disks that hang or are slow, under a service whose gateway is on the same box.

import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { asNew } from "../../agents/new_group.ts";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { verySlow } from "../rigs/slow.ts";

const counter = defineAgent({
  type: "counter",
  keyedBy: "name",
  protocol: { add: z.object({ name: z.string() }), sum: z.object({ sum: z.int() }) },
  requests: { add: "sum" },
  durable: z.object({ sum: z.int().default(0) }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ sum: durable.sum + 1 });
      ctx.answer({ type: "sum", sum: durable.sum });
    },
  },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] as const;
const token = "correct-horse-battery";
const [first, second] = boxes;

function start(
  agents: object,
  options: { seed?: bigint; sendBeforeSync?: boolean; waitsOnOpenLinks?: boolean } = {},
) {
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const definitions = withParts(new Map([...builtIns, ["counter", counter]]), grid);
  const grids = { grid: asNew(grid, definitions), laterGrid: grid };
  const world = new World({
    ...grids,
    definitions,
    seed: 1n,
    disk: { tornTails: false },
    ...options,
  });
  const http = new SimulatedHttp(world);
  const notes: string[] = [];
  world.observe((event) => void (event.kind === "note" && notes.push(event.note.event)));
  world.start();
  world.runFor(1000);
  const headers = {
    host: "localhost",
    authorization: `Bearer ${token}`,
    "content-type": "application/json",
  };
  const begin = (method: string, path: string, body?: object) =>
    http.request("web", { method, path, body: JSON.stringify(body) ?? "", headers });
  const finish = (exchange: ReturnType<typeof begin>, withinMs = 3000) => {
    world.runUntil(() => exchange.state !== "open", { withinMs, what: "the gateway's answer" });
    return { ...Object(exchange.json), status: exchange.answer?.status };
  };
  const boxesThat = (holds: (says: Record<string, unknown>, agent: string) => boolean): string[] =>
    [...grid.agents.values()].filter(({ id }) => holds(world.statusOf(id) ?? {}, id)).map((
      { box },
    ) => box);
  return {
    world,
    begin,
    finish,
    add: (name = "a") => begin("POST", "/counter/add", { name }),
    health: () => finish(begin("GET", "/health")),
    delayOf: (box: string) => world.dataOn(box).delay,
    leaders: () => boxesThat(({ leader }, agent) => leader === agent),
    masters: () => boxesThat(({ master }) => master === true),
    count: (event: string) => notes.filter((each) => each === event).length,
  };
}

const service = (home: object, box: string = first) => ({
  counter: { type: "counter", ...home },
  web: { type: "gateway", box, attrs: { port: 8080, expose: ["counter"] } },
});

/** Hangs the gateway's disk amid requests, and checks that each is answered, and takes effect once. */
function hangAmidRequests(site: ReturnType<typeof start>, box: string): void {
  const exchanges = Array.from({ length: 30 }, (_, index) => {
    if (index === 15) site.delayOf(box).set(Infinity);
    site.world.runFor(0.4);
    return site.add(`key${index % 5}`);
  });
  for (const each of exchanges) assertEquals(site.finish(each).status, 200);
  for (let key = 0; key < 5; key++) assertEquals(site.finish(site.add(`key${key}`)).sum, 7);
}

for (const consensus of ["vr", "paxos"]) {
  const shards = { boxes, consensus, shard: { by: "name", into: 3 } };
  for (
    const [name, home, box] of [
      ["a leader", { boxes, consensus }, first],
      ["a follower", { boxes, consensus }, second],
      ["shards", shards, first],
    ] as const
  ) {
    Deno.test(`${consensus}: a gateway beside ${name} serves while its disk hangs, and /health says so`, () => {
      const site = start(service(home, box));
      hangAmidRequests(site, box);
      site.world.runFor(6000);
      assertEquals([site.health().status, site.health().disk], [503, "stalled"]);
      assertEquals(site.finish(site.add()).sum, 1);
      site.delayOf(box).set(0);
      site.world.runFor(4000);
      assertEquals(site.health(), { status: 200, healthy: true });
    });
  }

  verySlow.test(`${consensus}: a shard leaves a slow disk, and returns only when that has recovered`, () => {
    const site = start(service(shards));
    site.world.runFor(11_000);
    assert(site.leaders().includes(first));
    site.delayOf(first).set(250);
    site.world.runFor(12_000);
    for (let seconds = 0; seconds < 25; seconds++) {
      site.world.runFor(1000);
      assertEquals(site.leaders().filter((box) => box !== first).length, 3);
    }
    assertEquals(site.health(), { status: 200, healthy: true, disk: "slow" });
    site.delayOf(first).set(0);
    site.world.runFor(16_000);
    assert(site.leaders().includes(first));
  });

  verySlow.test(`${consensus}: if each leader's disk turns slow, hand-overs become rare, but a stall still causes one`, () => {
    const site = start(service({ boxes, consensus, electionTimeoutMs: 1000 }));
    const handOversIn = (seconds: number) => {
      const before = site.count("replica.leaves_slow_disk");
      for (let passed = 0; passed < seconds; passed++) {
        for (const box of boxes) site.delayOf(box).set(site.leaders().includes(box) ? 210 : 0);
        site.world.runFor(1000);
      }
      return site.count("replica.leaves_slow_disk") - before;
    };
    const [early, late] = [handOversIn(240), handOversIn(200)];
    // By then each replica backs off for two minutes or more.
    assert(early > 3 && late <= 6, `${early} hand-overs, and then ${late}`);
    const [leader] = site.leaders();
    site.delayOf(leader).set(Infinity, "a store");
    for (let key = 0; key < 20; key++) site.add(`key${key}`);
    site.world.runFor(25_000);
    assertNotEquals(site.leaders(), [leader]);
  });

  Deno.test(`${consensus}: a leader whose store hangs hands over`, () => {
    const site = start(service({ boxes, consensus }));
    const [leader] = site.leaders();
    site.delayOf(leader).set(Infinity, "a store");
    const exchanges = Array.from({ length: 20 }, (_, key) => site.add(`key${key}`));
    site.world.runFor(14_000);
    assertNotEquals(site.leaders(), [leader]);
    for (const each of exchanges) assertEquals(site.finish(each).sum, 1);
  });

  Deno.test(`${consensus}: a leader and its followers sync at the same time, with many callers too`, () => {
    for (const seed of [1n, 2n, 3n]) {
      const site = start(service({ boxes, consensus }), { seed });
      site.finish(site.add());
      const [leader] = site.leaders();
      const syncMs = 20;
      for (const box of boxes) site.delayOf(box).set(syncMs);
      const keys = Array.from({ length: 70 }, (_, index) => `<${index}>`);
      const keysIn = (text: string) => keys.filter((key) => text.includes(key));
      const appendedAtUs = new Map<string, number>();
      const sentAtUs = new Map<string, number>();
      let checkpointAtUs = -Infinity;
      let unsyncedSinceUs = Infinity;
      site.world.observe((event) => {
        if (event.kind === "sync" && event.box === leader) unsyncedSinceUs = Infinity;
        if (event.kind === "append" && event.box === leader) {
          const { record } = event.append;
          if (record.includes('"kind":"checkpoint"')) checkpointAtUs = event.atUs;
          unsyncedSinceUs = Math.min(unsyncedSinceUs, event.atUs);
          // A proposal does wait for the records of earlier handlers. A checkpoint that is made
          // during one sync is durable only after the next.
          const mustWait = unsyncedSinceUs < event.atUs ||
            event.atUs <= checkpointAtUs + 2 * syncMs * 1000;
          for (const key of keysIn(record)) {
            appendedAtUs.getOrInsert(key, mustWait ? Infinity : event.atUs);
          }
        }
        if (event.kind === "mail" && event.from === leader) {
          const { message } = event.envelope;
          if (message.type !== (consensus === "vr" ? "prepare" : "p2a")) return;
          for (const key of keysIn(JSON.stringify(message))) {
            sentAtUs.getOrInsert(key, event.sentAtUs);
          }
        }
      });
      // Most requests arrive during a sync, so their step also releases the answers of earlier ones.
      const exchanges = keys.map((key) => {
        site.world.runFor(7);
        return site.add(key);
      });
      for (const each of exchanges) assertEquals(site.finish(each).sum, 1);
      const checked = [...appendedAtUs].filter(([, atUs]) => atUs < Infinity);
      assert(
        checked.length >= 10,
        `seed ${seed}: only ${checked.length} proposals could leave at once`,
      );
      // A proposal that waited for the sync of its own record would leave `syncMs` after it, or later.
      for (const [key, atUs] of checked) {
        const waitMs = ((sentAtUs.get(key) ?? Infinity) - atUs) / 1000;
        assert(waitMs < syncMs, `seed ${seed}: the proposal of ${key} waited ${waitMs} ms`);
      }
    }
  });

  Deno.test(`${consensus}: a leader outlasts one sync of 500 ms, and is replaced after two`, () => {
    const site = start(service({ boxes, consensus }), { waitsOnOpenLinks: true });
    site.finish(site.add());
    const [leader] = site.leaders();
    site.delayOf(leader).set(500);
    const stalled = site.add();
    site.world.runFor(50);
    site.delayOf(leader).set(0);
    site.finish(stalled);
    site.world.runFor(2000);
    assertEquals(site.leaders(), [leader]);
    site.delayOf(leader).set(500);
    for (let ms = 0; ms < 1400; ms += 20) {
      site.add(`key${ms}`);
      site.world.runFor(20);
    }
    assert(site.leaders().some((box) => box !== leader));
  });

  verySlow.test(`${consensus}: syncs about as long as the election timeout cause no series of elections`, () => {
    const site = start(service({ boxes, consensus }));
    for (const box of boxes) site.delayOf(box).set(120);
    const leaders = Array.from({ length: 60 }, () => {
      site.finish(site.add(), 20_000);
      return site.leaders().join();
    });
    assertEquals(new Set(leaders.slice(3)).size, 1);
  });

  verySlow.test(`${consensus}: if all disks are slow, the group settles on a leader`, () => {
    const site = start(service({ boxes, consensus }));
    for (const box of boxes) site.delayOf(box).set(250);
    const leaders = Array.from({ length: 60 }, (_, index) => {
      assertEquals(site.finish(site.add(), 20_000).sum, index + 1);
      return site.leaders().join();
    });
    assertEquals(new Set(leaders.slice(20)).size, 1);
    assertEquals([site.count("disk.slow"), site.count("replica.leaves_slow_disk")], [3, 0]);
  });
}

for (const ms of [250, Infinity]) {
  Deno.test(`Gobby's master leaves a disk whose syncs take ${ms} ms, and the gateway there serves`, () => {
    const agentsOn = (box: string) => ({
      locks: { type: "gobby", boxes },
      client: {
        type: "gobby_client",
        box,
        attrs: { servers: ["locks/s1", "locks/s2", "locks/s3"] },
      },
      web: { type: "gobby_gateway", box, attrs: { client: "client", port: 8080, token } },
    });
    const site = start(agentsOn(first));
    const put = (withinMs: number) =>
      site.finish(site.begin("PUT", "/v1/keys/a", { value: "x" }), withinMs).version;
    assertEquals([put(5000), site.masters()], [1, [first]]);
    site.delayOf(first).set(ms);
    assertEquals(put(10_000), 2);
    site.world.runFor(20_000);
    assert(![...site.masters(), ...site.leaders()].includes(first));
    assertEquals([put(3000), put(100)], [3, 4]);
  });
}

Deno.test("canary: a gateway that hears of unsynced records is silenced by a disk that hangs", () => {
  const site = start(service({ boxes }));
  site.delayOf(first).holdsMail = false;
  assertThrows(() => hangAmidRequests(site, first), Error, "the gateway's answer");
});

Deno.test("a gateway acknowledges nothing that a hung disk loses, unlike its canary", () => {
  const outcomes = [false, true].map((sendBeforeSync) => {
    const site = start(service({ box: first }), { sendBeforeSync });
    site.delayOf(first).set(Infinity);
    const { status } = site.finish(site.add(), 70_000);
    site.world.crash(first, "synced");
    site.delayOf(first).set(0);
    site.world.start(first);
    site.world.runFor(100);
    return [status, site.finish(site.add()).sum];
  });
  assertEquals(outcomes, [[503, 1], [200, 1]]);
});
