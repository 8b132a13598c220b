// A deploy that fails for one entity neither frees its unique value nor hides it, on any replica.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";

const text = z.string().default("");

const userOf = (more: object) =>
  defineAgent({
    type: "user",
    keyedBy: "key",
    protocol: { save: z.object({ key: z.string(), email: text, site: text }), saved: z.object({}) },
    requests: { save: "saved" },
    durable: z.object({ email: text, site: text }),
    index: ({ email }) => ({ email }),
    on: {
      save(_, { email, site }, ctx) {
        ctx.update({ email, site });
        ctx.answer({ type: "saved" });
      },
    },
    ...more,
  });

const bugs = {
  upgrade: { version: 2, upgrade: (old) => ({ ...old, site: new URL(old.site).href }) },
  index: { index: ({ email, site }) => ({ email, host: new URL(site).host }) },
};

class Users extends ChangingCode {
  constructor(place, code, snapshots?) {
    super({ it: { type: "code", ...place } }, code, { asks: [], answers: [] }, 1n, snapshots);
    this.world.runFor(1000);
  }

  call(message) {
    let answer;
    this.world.operator.ask("it", message, (given) => answer = given);
    this.world.runUntil(() => answer !== undefined, { withinMs: 20_000 });
    return answer;
  }

  save(key, name, site = "https://example.com/") {
    return this.call({ type: "save", key, email: `${name}@example.com`, site }).code ?? "ok";
  }

  shown(query) {
    const { items, lost = [] } = this.call({ type: "ovid.entities", ...query });
    return [...items, ...lost].map(({ key }) => key).sort();
  }
}

for (const [name, bug] of Object.entries(bugs)) {
  for (const snapshots of ["often", "never"]) {
    Deno.test(`a unique value outlasts a failing ${name} and failovers, with snapshots ${snapshots}`, () => {
      const unique = ["email"];
      const grid = new Users({ boxes }, userOf({ unique }), snapshots);
      // With snapshots, this box falls behind the log, and gets a copy of the store.
      grid.world.crash(boxes[2]);
      assertEquals(grid.save("a", "ann", "no address"), "ok");
      for (let at = 0; at < 12; at++) grid.save(`k${at}`, `user${at}`);
      const broken = userOf({ unique, ...bug });
      for (const box of boxes.toReversed()) grid.start(box, broken, 2000);
      for (const box of boxes) {
        grid.stop(box);
        grid.world.runFor(1000);
        assertEquals(grid.leader().unindexed, 1);
        assertEquals([grid.save("e", "ann"), grid.save(box, box)], ["taken", "ok"]);
        assertEquals(grid.shown({ where: { email: "ann@example.com" } }), ["a"]);
        assertEquals(grid.shown({ failing: true }), ["a"]);
        grid.start(box, broken);
      }
      assertEquals(grid.noted("replicas.differ"), []);
    });
  }

  Deno.test(`a list shows the entities of all shards whose ${name} fails`, () => {
    const grid = new Users({ boxes, shard: { by: "key", into: 2 } }, userOf({}));
    for (const key of "abcdef") grid.save(key, "ann", "no address");
    for (const box of boxes) grid.start(box, userOf(bug));
    assertEquals(grid.shown({ where: { email: "ann@example.com" } }), [..."abcdef"]);
  });
}
