// An upgrade that has ended stays ended, code that cannot convert the data leaves them alone, and there is a way back.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";

/** Stores amounts in `field`, multiplied by `unit`. */
function wallet(field: string, unit: number, more: object): AgentDefinition {
  return defineAgent({
    type: "wallet",
    protocol: { add: z.object({ key: z.string(), n: z.int() }), has: z.object({ n: z.number() }) },
    requests: { add: "has" },
    durable: z.object({ [field]: z.int().default(0) }),
    on: {
      add({ durable }, { n }, ctx) {
        if (n > 0) ctx.update({ [field]: durable[field] + n * unit });
        ctx.answer({ type: "has", n: durable[field] / unit });
      },
    },
    ...more,
  });
}

class Wallets extends ChangingCode {
  constructor(readonly place, code: AgentDefinition) {
    super({ it: { type: "code", ...place } }, code, { asks: ["add"], answers: ["has"] });
    this.world.runFor(1000);
    this.add("a", 5);
  }

  get homes(): string[] {
    return this.place.boxes ?? [this.place.box];
  }

  add(key: string, n = 0): unknown {
    return this.ask("it", { type: "add", key, n }, 20_000).n;
  }

  deploy(code: AgentDefinition, homes = this.homes, ms = 2000): void {
    this.notes.length = 0;
    for (const box of homes) if (this.world.isUp(box)) this.world.crash(box);
    for (const box of homes) this.start(box, code, 0);
    this.world.runFor(ms);
  }

  /** Returns at the moment at which the last box says that the upgrade has ended. */
  upgrade(code: AgentDefinition): void {
    this.deploy(code, this.homes, 0);
    const parts = this.homes.length * (this.place.shard?.into ?? 1);
    const ended = () =>
      new Set([...this.noted("entities.upgraded"), ...this.noted("state.upgraded")]);
    this.world.runUntil(() => ended().size === parts, { withinMs: 30_000, what: "the end" });
  }
}

const keyed = { keyedBy: "key" };
const toCents = { version: 2, upgrade: ({ sum }) => ({ sum: 100 * sum }) };
const places = {
  "one box": { box: boxes[0] },
  "a group of one": { boxes: [boxes[0]] },
  "three boxes": { boxes },
  "Paxos": { boxes, consensus: "paxos" },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};

for (const [where, place] of Object.entries(places)) {
  for (const kind of "shard" in place ? [keyed] : [keyed, {}]) {
    const name = `${where}, ${kind === keyed ? "with" : "without"} keyedBy`;

    Deno.test(`upgrade() can go once the log says so, even after a crash at that moment: ${name}`, () => {
      const grid = new Wallets(place, wallet("sum", 1, kind));
      grid.upgrade(wallet("sum", 100, { ...kind, ...toCents }));
      const upgrade = { 3: ({ sum }) => ({ mills: 10 * sum }) };
      grid.upgrade(wallet("mills", 1000, { ...kind, version: 3, upgrade }));
      const last = wallet("mills", 1000, { ...kind, version: 3 });
      grid.deploy(last);
      assertEquals(grid.add("a"), 5);
      // A new disk gets the whole log, with the records of version 1.
      for (const box of grid.homes.length > 1 ? grid.homes : []) {
        grid.world.crash(box);
        grid.world.loseDisk(box);
        grid.start(box, last, 4000);
      }
      assertEquals([grid.add("a", 1), grid.noted("replicas.differ"), grid.world.failures], [
        6,
        [],
        [],
      ]);
    });

    Deno.test(`the old code under a higher version loses no write: ${name}`, () => {
      const grid = new Wallets(place, wallet("sum", 1, kind));
      grid.deploy(
        wallet("cents", 100, { ...kind, version: 2, upgrade: ({ sum }) => ({ cents: 100 * sum }) }),
      );
      grid.add("a", 2);
      assertThrows(() => grid.deploy(wallet("sum", 1, kind)), Error, "give the old code version 3");
      const upgrade = {
        2: ({ sum }) => ({ cents: 100 * sum }),
        3: ({ cents }) => ({ sum: cents / 100 }),
      };
      grid.deploy(wallet("sum", 1, { ...kind, version: 3, upgrade }));
      assertEquals(grid.add("a"), 7);
    });

    Deno.test(`older records open without upgrade() after one field went and another came: ${name}`, () => {
      const grid = new Wallets(place, wallet("sum", 1, kind));
      const next = wallet("visits", 1, { ...kind, version: 2 });
      grid.deploy(next, grid.homes, 0);
      grid.deploy(next);
      assertEquals(grid.add("a", 1), 1);
      grid.deploy(next);
      assertEquals([grid.add("a"), grid.world.failures], [1, []]);
    });

    Deno.test(`the values of a field that the schema lacks stay stored for a later step: ${name}`, () => {
      const grid = new Wallets(place, wallet("points", 1, kind));
      const others = kind === keyed ? ["unchanged", "created"] : [];
      if (kind === keyed) grid.add("unchanged", 3);
      grid.deploy(wallet("score", 1, kind));
      assertEquals(grid.add("a", 2), 2);
      if (kind === keyed) grid.add("created", 3);
      grid.upgrade(wallet("score", 1, { ...kind, version: 2 }));
      const upgrade = { 3: ({ points = 0, score = 0 }) => ({ score: points + score }) };
      grid.upgrade(wallet("score", 1, { ...kind, version: 3, upgrade }));
      assertEquals([grid.add("a"), grid.world.failures], [7, []]);
      for (const key of others) assertEquals(grid.add(key), 3);
    });
  }

  Deno.test(`an upgrade() that throws for one entity spares the others, before any snapshot: ${where}`, () => {
    const grid = new Wallets(place, wallet("sum", 1, keyed));
    grid.add("b", 6);
    const upgrade = (old) => old.sum === 5 ? assert(false, "a bug") : toCents.upgrade(old);
    grid.deploy(wallet("sum", 100, { ...keyed, version: 2, upgrade }));
    assertEquals([grid.add("b", 1), grid.noted("entity.outdated").length], [7, grid.homes.length]);
    grid.deploy(wallet("sum", 100, { ...keyed, ...toCents }));
    assertEquals([grid.add("a"), grid.add("b")], [5, 7]);
  });

  Deno.test(`the only entity fails by itself, and upgrade() must stay until it is mended: ${where}`, () => {
    const grid = new Wallets(place, wallet("sum", 1, keyed));
    for (const upgrade of [() => assert(false, "sum is odd"), () => ({ sum: "500" })]) {
      grid.deploy(wallet("sum", 100, { ...keyed, version: 2, upgrade }));
      let items;
      grid.world.operator.ask(
        "it",
        { type: "ovid.entities", failing: true },
        (page) => items = page.items,
      );
      grid.world.runUntil(() => items !== undefined);
      assertEquals([items.map(({ key }) => key), grid.add("b")], [["a"], 0]);
      assertMatch(items[0].problem, /sum/);
    }
    assertThrows(
      () => grid.deploy(wallet("sum", 100, { ...keyed, version: 2 })),
      Error,
      "has not ended",
    );
    grid.deploy(wallet("sum", 100, { ...keyed, ...toCents }));
    assertEquals(grid.add("a"), 5);
  });
}

Deno.test("a replica that has missed an upgrade does not serve without upgrade()", () => {
  const grid = new Wallets({ boxes }, wallet("sum", 1, keyed));
  grid.upgrade(wallet("sum", 1, { ...keyed, version: 2 }));
  const next = wallet("sum", 100, { ...keyed, version: 3, upgrade: { 3: toCents.upgrade } });
  grid.world.crash(boxes[2]);
  grid.deploy(next, boxes.slice(0, 2), 15_000);
  assertEquals([grid.noted("entities.upgraded"), grid.leader()?.toUpgrade], [[], 1]);
  grid.deploy(wallet("sum", 100, { ...keyed, version: 3 }), [boxes[2]], 5000);
  assertEquals(grid.noted("replica.no_upgrade"), ["it/r3of3"]);
  assertEquals(grid.statuses().filter(({ ready }) => !ready).length, 1);
  grid.upgrade(next);
  assertEquals(grid.add("a", 1), 6);
  grid.world.runFor(3000);
  assertEquals(grid.noted("replicas.differ"), []);
});
