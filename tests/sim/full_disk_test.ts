// Disks that fill, in the simulator: what is refused, what goes on, and that a refusal has no effect.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { MapStore } from "../../core/host/store/map_store.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { World } from "../../sim/world/world.ts";
import { a, b, c, written } from "../rigs/change.ts";
import { writeError } from "../../box/store/errors.ts";

const key = z.string();
const protocol = {
  put: z.object({ key, text: z.string() }),
  drop: z.object({ key }),
  get: z.object({ key }),
  has: z.object({ length: z.int(), puts: z.int().optional() }),
};
const shared = {
  protocol,
  requests: { put: "has", drop: "has" },
  queries: { get: "has" },
  init: () => ({ puts: 0 }),
  durable: z.object({ text: z.string().default("") }),
};
const on = {
  put(state, { text }, ctx) {
    state.puts++;
    ctx.update({ text });
    ctx.answer({ type: "has", length: text.length });
  },
  drop(_, __, ctx) {
    if (ctx.key === undefined) ctx.update({ text: "" });
    else ctx.delete();
    ctx.answer({ type: "has", length: 0 });
  },
  get: ({ durable, puts }, _, ctx) =>
    ctx.answer({ type: "has", length: durable.text.length, puts }),
};

const types = new Map(Object.entries({
  "./keyed.ts": defineAgent({ type: "keyed", keyedBy: "key", ...shared, on }),
  "./whole.ts": defineAgent({ type: "whole", ...shared, on }),
  "./writer.ts": defineWorkflow({
    type: "writer",
    input: z.string(),
    output: z.int(),
    protocol,
    asks: { put: "has" },
    routes: ["notes"],
    *run(flow, text) {
      yield* flow.sleep(1000);
      return (yield* flow.ask("notes", { type: "put", key: "k", text })).length;
    },
  }),
  [vrClient.type]: vrClient,
}));

/** Sizes of a disk with few data. */
const [ample, full, exhausted] = [1e9, 2e6, 2e5];

function started(agents, options = {}) {
  const { grid } = written(agents);
  const definitions = withParts(types, grid);
  const sizes = new Map();
  const diskBytes = (box) => sizes.get(box) ?? ample;
  const grids = { grid: asNew(grid, definitions), laterGrid: grid };
  const world = new World({ ...grids, definitions, seed: 1n, diskBytes, ...options });
  world.start();
  function ask(type: string, fields = {}, agent = "notes") {
    let answer;
    world.operator.ask(agent, { type, key: "k", ...fields }, (given) => answer = given);
    world.runUntil(() => answer !== undefined || !world.isUp(a));
    assert(world.isUp(a), "the box has crashed");
    return answer;
  }
  const resize = (bytes: number, boxes = [a, b, c]) =>
    boxes.forEach((box) => sizes.set(box, bytes));
  return { world, ask, resize };
}

for (const type of ["./keyed.ts", "./whole.ts"]) {
  for (const place of [{ box: a }, { boxes: [a, b, c] }]) {
    Deno.test(`a full disk refuses only new data of ${type} with ${Object.keys(place)}`, () => {
      const { world, ask, resize } = started({ notes: { type, ...place } });
      ask("put", { text: "four" });
      resize(full);
      const { code, isFinal } = ask("put", { text: "longer" });
      assertEquals([code, isFinal], ["diskFull", true]);
      assertEquals([ask("get").length, ask("get").puts], [4, 1]);
      world.restart(a);
      assertEquals(ask("put", { text: "1" }).length, 1);
      resize(exhausted);
      assertEquals([ask("drop").code, ask("get").length], ["diskFull", 1]);
      resize(full);
      assertEquals([ask("drop").length, ask("get").length], [0, 0]);
      resize(ample);
      world.runFor(3000);
      assertEquals(ask("put", { text: "longer" }).length, 6);
    });
  }
}

Deno.test("a full disk refuses new runs, and the question of an earlier run waits for room", () => {
  const { world, ask, resize } = started({
    notes: { type: "./keyed.ts", box: a },
    runs: { type: "./writer.ts", box: a, routes: { notes: ["notes"] } },
  });
  ask("start", { input: "four" }, "runs");
  resize(full);
  assertEquals(ask("start", { key: "late", input: "x" }, "runs").code, "diskFull");
  world.runFor(5000);
  assertEquals([ask("get").length, world.operator.count("runs")], [0, 1]);
  resize(ample);
  ask("start", { key: "late", input: "xy" }, "runs");
  world.runFor(60_000);
  assertEquals(["k", "late"].map((key) => ask("status", { key }, "runs").output), [4, 2]);
});

for (const consensus of ["vr", "paxos"]) {
  Deno.test(`a full disk fails no request of an idle group with a long timeout, with ${consensus}`, () => {
    for (const box of [a, b, c]) {
      const { world, ask, resize } = started({
        notes: { type: "./keyed.ts", boxes: [a, b, c], consensus, electionTimeoutMs: 2000 },
      });
      ask("get");
      world.runFor(60_100);
      resize(full, [box]);
      assertEquals(ask("put", { text: "four" }).length, 4, box);
    }
  });

  Deno.test(`one disk of three that is suddenly full fails no request, with ${consensus}`, () => {
    for (const [box, size] of [a, b, c].flatMap((box) => [[box, full], [box, exhausted]])) {
      const { world, ask, resize } = started({
        notes: { type: "./keyed.ts", boxes: [a, b, c], consensus },
      });
      ask("get");
      resize(size, [box]);
      const since = world.now;
      for (let length = 1; length <= 20; length++) {
        assertEquals(ask("put", { text: "x".repeat(length) }).length, length, box);
      }
      assert(world.now - since < 500, `${world.now - since} ms`);
    }
  });

  Deno.test(`a group takes new data exactly while a majority has room, with ${consensus}`, () => {
    const notes = { type: "./keyed.ts", boxes: [a, b, c], consensus };
    const { world, ask, resize } = started({ notes });
    ask("get");
    for (const boxes of [[a], [b], [c], [a, b], [b, c], [a, c], []]) {
      resize(ample);
      resize(full, boxes);
      world.runFor(5000);
      const { code } = ask("put", { text: "new" });
      assertEquals(
        [code, ask("drop").length],
        [boxes.length > 1 ? "diskFull" : undefined, 0],
        `${boxes}`,
      );
    }
  });
}

Deno.test("a box starts although its store has no room for the records of its journal", () => {
  const { world, ask } = started({ notes: { type: "./keyed.ts", box: a } });
  const { commit } = MapStore.prototype;
  const keys = Array.from({ length: 30 }, (_, index) => `k${index}`);
  let refusals = 0;
  for (let length = 1; length <= 6; length++) {
    for (const key of keys) ask("put", { key, text: "x".repeat(length) });
    world.crash(a);
    MapStore.prototype.commit = () => {
      refusals++;
      throw writeError("store", "database or disk is full");
    };
    try {
      world.restart(a);
    } finally {
      MapStore.prototype.commit = commit;
    }
    for (const key of keys) assertEquals(ask("get", { key }).length, length);
  }
  assert(refusals > 0);
});

/** Writes more than a disk holds, deletes it, and writes again. */
function overfill(options = {}): void {
  const { ask, resize } = started({ notes: { type: "./keyed.ts", box: a } }, options);
  resize(7e6);
  const keys = Array.from({ length: 40 }, (_, index) => `k${index}`);
  const text = "x".repeat(200_000);
  const lengths = keys.map((key) => ask("put", { key, text }).length ?? 0);
  assertEquals([lengths[0], lengths.at(-1)], [text.length, 0]);
  assertEquals(keys.map((key) => ask("get", { key }).length), lengths);
  for (const key of keys) assertEquals(ask("drop", { key }).length, 0);
  assertEquals(ask("put", { text }).length, text.length);
}

Deno.test("a box that fills its disk stays up, and takes data again after deletes", () =>
  overfill());

Deno.test("canary: a box that ignores its room crashes", () => {
  assertThrows(() => overfill({ ignoresRoom: true }), Error, "the box has crashed");
});
