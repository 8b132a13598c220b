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
