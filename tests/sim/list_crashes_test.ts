// Clause 6 of core/host/handlers/list_writes.ts concerns a state that drawn workloads do not reach.
// The tests build it, ask for a page while a write waits for a slow disk, and then crash the box. A
// page that was shown before the crash must be the page after it.

import { assertEquals, assertNotEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { RecentWrites } from "../../core/host/handlers/recent_writes.ts";
import { World } from "../../sim/world/world.ts";
import { cardGrid } from "./list_trials.ts";
import { places } from "./register_trials.ts";

const syncMs = 60;

/** A running service. After `breakIndex`, its code cannot index a green card. */
function start() {
  let unindexable: string | undefined;
  const card = defineAgent({
    type: "card",
    keyedBy: "key",
    protocol: { set: z.object({ key: z.string(), change: z.any() }), done: z.object({}) },
    requests: { set: "done" },
    durable: z.object({ color: z.string().default("") }),
    index({ color }) {
      if (color === unindexable) throw new Error("on purpose");
      return { color };
    },
    on: {
      set(_state, { change }, ctx) {
        ctx.update(change);
        ctx.answer({ type: "done" });
      },
    },
  });
  const { box } = places["one box"];
  const world = new World({ ...cardGrid({ box }, card), seed: 1n });
  world.start();
  world.runFor(3000);
  /** The answer to a question, if it comes within `ms`. */
  function ask(question, ms = 1000) {
    let answer;
    const giveUp = world.operator.ask("card", question, (each) => answer = each);
    world.runFor(ms);
    if (ms > 0) giveUp();
    return answer;
  }
  const set = (key: string, change: object, ms?: number) => ask({ type: "set", key, change }, ms);
  function restart(): void {
    world.crash(box);
    world.dataOn(box).delay.set(0);
    world.restart(box);
    world.runFor(10_000);
  }
  /** The page before a crash that loses a change, if one is shown, and the page after it. */
  function pagesAround(where: object, color: string, key: string) {
    const pageOf = (ms?: number) => {
      const result = ask({ type: "ovid.list", where }, ms);
      return result && { items: result.items, next: result.next, lost: result.lost };
    };
    /** A page may be empty while the host indexes recent changes. */
    const settledPage = () => Array.from({ length: 12 }, () => pageOf()).at(-1);
    const before = settledPage();
    world.dataOn(box).delay.set(syncMs);
    assertEquals(set(key, { color }, syncMs / 3), undefined);
    const shown = pageOf(syncMs / 3);
    restart();
    const after = settledPage();
    assertEquals(after, before, "the crash has lost the change");
    return { shown, after };
  }
  return { set, pagesAround, breakIndex: () => (unindexable = "green", restart()) };
}

function pagesAroundRepair() {
  const { set, pagesAround, breakIndex } = start();
  set("a", { color: "red" });
  set("b", { color: "green" }, 50);
  breakIndex();
  return pagesAround({ color: "red" }, "blue", "b");
}

Deno.test("a page waits for the repair of an entity that cannot be indexed", () => {
  const { shown, after } = pagesAroundRepair();
  assertEquals(shown ?? after, after);
});

Deno.test("canary: a page that overlooks the repair of such an entity is noticed", () => {
  const { addForAll } = RecentWrites.prototype;
  RecentWrites.prototype.addForAll = () => {};
  try {
    const { shown, after } = pagesAroundRepair();
    assertNotEquals(shown ?? after, after);
  } finally {
    RecentWrites.prototype.addForAll = addForAll;
  }
});
