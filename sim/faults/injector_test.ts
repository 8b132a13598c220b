import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { makeWorld, say } from "../../tests/sim/keeper_grid.ts";
import type { FaultAct } from "./schedule.ts";
import { Injector } from "./injector.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { World } from "../world/world.ts";

/** What an ambush does to the box of the keeper, which notes a tick every 10 ms. */
function eventsAfter(ambush: Omit<Extract<FaultAct, { kind: "ambush" }>, "kind" | "delayUs">) {
  const world = makeWorld();
  const injector = new Injector(world, { victims: ["b2"] }, () => {});
  injector.plan([{ id: 1, atUs: 0, forUs: 5000, act: { kind: "ambush", delayUs: 0, ...ambush } }]);
  const seen: string[] = [];
  world.observe((event) => {
    if (event.kind === "crash" || event.kind === "cut") seen.push(`${event.kind} ${event.atUs}`);
    if (event.kind === "sync") seen.push("sync");
  });
  world.at(12, () => say(world, "one"));
  world.runFor(18);
  return seen;
}

Deno.test("Injector: an ambush at `sync after NOTE` waits until the disk has what came with the note", () => {
  assertEquals(eventsAfter({ at: "tick" }), ["crash 10000"]);
  const [sync, crash = "", ...others] = eventsAfter({ at: "sync after tick" });
  assertEquals([sync, crash.split(" ")[0], others], ["sync", "crash", []]);
});

Deno.test("Injector: an ambush without other boxes cuts a box off from all", () => {
  assertEquals(eventsAfter({ at: "tick", boxes: [] }), ["cut 10000", "cut 10000"]);
});

/** Notes that it leads after a while. */
const leader = defineAgent({
  type: "leader",
  attrs: z.object({ atMs: z.number() }),
  protocol: {},
  timers: ["lead"],
  start: (_state, ctx) => ctx.setTimer("lead", ctx.attrs.atMs),
  on: {},
  onTimer: { lead: (_state, ctx) => ctx.note("leads") },
});

Deno.test("Injector: a chase cuts one leader after the other off from its group, but not from clients", () => {
  const grid = plainGrid({
    a: { type: "leader", box: "b1", attrs: { atMs: 10 } },
    b: { type: "leader", box: "b2", attrs: { atMs: 20 } },
    c: { type: "leader", box: "b3", attrs: { atMs: 1000 } },
    client: { type: "leader", box: "b4", attrs: { atMs: 1000 } },
  });
  const world = new World({ grid, definitions: new Map([[leader.type, leader]]), seed: 1n });
  const injector = new Injector(world, { victims: grid.boxes }, () => {});
  const act = {
    kind: "ambush",
    at: "leads",
    delayUs: 0,
    chasedFrom: ["b1", "b2", "b3", "b9"],
  } as const;
  injector.plan([{ id: 1, atUs: 0, forUs: Infinity, act }]);
  const cut = new Set<string>();
  world.observe((event) => {
    if (event.kind === "cut") cut.add(`${event.from} ${event.to}`);
    if (event.kind === "heal") cut.delete(`${event.from} ${event.to}`);
  });
  world.start();
  const after = (ms: number) => {
    world.runFor(ms);
    return [...cut].sort();
  };
  assertEquals([after(9), after(6)], [[], ["b1 b2", "b1 b3", "b2 b1", "b3 b1"]]);
  assertEquals(after(10), ["b1 b2", "b2 b1", "b2 b3", "b3 b2"]);
  injector.heal(grid.boxes);
  assertEquals(after(1), []);
});

Deno.test("Injector: the loss of a disk waits until the grid can spare it, but not past the faults", () => {
  const lossesUs = (sparedFromMs: number) => {
    const world = makeWorld();
    const mayLose = () => world.now >= sparedFromMs;
    const injector = new Injector(world, { victims: ["b2"] }, () => {}, { mayLose });
    injector.plan([{ id: 1, atUs: 1000, forUs: 5000, act: { kind: "lostDisk", box: "b2" } }]);
    const seen: number[] = [];
    world.observe((event) => void (event.kind === "disk" && seen.push(event.atUs)));
    world.runFor(100);
    injector.heal([]);
    world.runFor(100);
    return seen;
  };
  assertEquals([0, 25, 150].map(lossesUs), [[1000], [31_000], []]);
});

/** Samples a setting at 5, 15, ... 45 ms, with one fault from 10 ms and another from 20 ms. */
function duringOverlap(acts: FaultAct[], endsMs: number[], watch: (world: World) => () => unknown) {
  const world = makeWorld();
  const read = watch(world);
  new Injector(world, { victims: ["b2"] }, () => {}).plan(acts.map((act, index) => {
    const atUs = 10_000 * (index + 1);
    return { id: index + 1, atUs, forUs: 1000 * endsMs[index] - atUs, act };
  }));
  const seen = [];
  for (const ms of [5, 15, 25, 35, 45]) world.at(ms, () => seen.push(read()));
  world.runFor(50);
  return seen;
}

/** Reads the number that a method of the world was given last. */
const lastGiven = (method: string, initial: number) => (world: World) => {
  let last = initial;
  const original = world[method].bind(world);
  world[method] = (...args) => {
    last = args.find((arg) => typeof arg === "number");
    original(...args);
  };
  return () => last;
};

const overlaps = {
  slow: {
    act: (ms) => ({ box: "b2", stepUs: 1000 * ms, diskSlowness: 1 }),
    watch: lastGiven("slow", 0),
    values: [0, 1, 2],
  },
  clog: {
    act: (ms) => ({ from: "b1", to: "b2", intervalUs: 1000 * ms }),
    watch: lastGiven("clog", 0),
    values: [0, 1, 2],
  },
  fullDisk: {
    act: (roomBytes) => ({ box: "b2", roomBytes }),
    watch: lastGiven("limitDisk", Infinity),
    values: [Infinity, 10_000, 20_000],
  },
  hungDisk: {
    act: () => ({ box: "b2" }),
    watch: (world) => () => world.dataOn("b2").delay.hangs,
    values: [false, true, true],
  },
  wrongClock: {
    act: (aheadMs) => ({ boxes: ["b2"], aheadMs }),
    watch: (world) => () => world.timeOfDay("b2").aheadMs,
    values: [0, 1000, 2000],
  },
};

for (const [kind, { act, watch, values: [none, first, second] }] of Object.entries(overlaps)) {
  Deno.test(`Injector: each of two overlapping ${kind} faults lasts to its own end`, () => {
    const acts = [first, second].map((value) => ({ kind, ...act(value) }));
    assertEquals(duringOverlap(acts, [40, 30], watch), [none, first, second, first, none]);
    assertEquals(duringOverlap(acts, [30, 40], watch), [none, first, second, second, none]);
  });
}
