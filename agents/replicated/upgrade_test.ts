// An agent on three boxes gets new code, one box after another.

import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { formatRequest } from "../../sim/workload/asker.ts";
import { boxes, ChangingCode } from "../../tests/rigs/changing_code.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";

const sale = z.object({ price: z.int(), tip: z.int().optional(), note: z.string().optional() });
const protocol = { sell: sale, total: z.object({ total: z.int(), version: z.int() }) };

/** Version 1, which knows no tips. `worth` is what it makes of a price. */
const tillWith = (worth: (price: number) => number) =>
  defineAgent({
    type: "till",
    protocol,
    record: sale,
    durable: () => ({ sales: 0, notes: [] as string[] }),
    apply(durable, { price, note }) {
      durable.sales += worth(price);
      if (note !== undefined) durable.notes.push(note);
    },
    on: {
      sell({ durable }, { price, note }, ctx) {
        ctx.append({ price, note });
        ctx.reply({ type: "total", total: durable.sales, version: 1 });
      },
    },
  });

const old = tillWith((price) => price);

/** Version 2. Its `count` begins at the upgrade, so copies that were upgraded at different positions differ. */
const next = defineAgent({
  type: "till",
  version: 2,
  protocol,
  record: sale,
  durable: () => ({ tips: 0, count: 0, sales: 0, notes: [] as string[] }),
  upgrade: (durable) => ({ ...durable as { sales: number; notes: string[] }, tips: 0, count: 0 }),
  apply(durable, { price, tip = 0, note }) {
    durable.sales += price;
    durable.tips += tip;
    durable.count++;
    if (note !== undefined) durable.notes.push(note);
  },
  on: {
    sell({ durable }, { price, tip, note }, ctx) {
      ctx.append({ price, tip, note });
      ctx.reply({ type: "total", total: durable.sales + durable.tips, version: 2 });
    },
  },
});

/** A till that keeps nothing. */
const forgetful = (version: number) =>
  defineAgent({
    type: "till",
    version,
    protocol,
    on: { sell: (_state, _sale, ctx) => ctx.reply({ type: "total", total: 0, version }) },
  });

const [first, second, third] = boxes;

for (const consensus of ["vr", "paxos"]) {
  const replicas = [1, 2, 3].map((number) => `till/${consensus === "vr" ? "r" : "p"}${number}of3`);

  const open = (code: AgentDefinition = old, attrs = {}) => {
    const agents = { till: { type: "code", boxes, consensus, attrs } };
    const grid = new ChangingCode(agents, code, { asks: ["sell"], answers: ["total"] });
    const sell = (price: number, more = {}) => {
      const { total, version } = grid.ask("till", { type: "sell", price, ...more });
      return [total, version];
    };
    const journals = () =>
      replicas.map((replica) => Object(grid.world.stateOf(replica)).application.state);
    sell(1);
    return { grid, sell, journals };
  };

  Deno.test(`${consensus}: the old code runs until all boxes have the new one`, () => {
    const { grid, sell, journals } = open();
    assertEquals(grid.leader()?.["upgrade"], undefined);
    for (const [index, box] of [first, second].entries()) {
      grid.stop(box);
      assertEquals(sell(1, { tip: 100 }), [2 + 2 * index, 1]);
      grid.start(box, next);
      assertEquals(sell(1, { tip: 100 }), [3 + 2 * index, 1]);
      assertEquals(grid.leader()?.["upgrade"], { to: 2, waitsFor: replicas.slice(index + 1) });
    }
    grid.stop(third);
    grid.world.runFor(3000);
    assertEquals(grid.leader()?.["upgrade"], { to: 2, waitsFor: [replicas[2]] });
    assertEquals(grid.noted("agent.upgraded"), []);
    grid.start(third, next);
    assertEquals(grid.noted("agent.upgraded").length, 1);
    assertEquals(sell(1, { tip: 100 }), [106, 2]);
    grid.world.runFor(3000);
    assertEquals(journals(), [journals()[0], journals()[0], journals()[0]]);
    assertEquals([grid.leader()?.["upgrade"], grid.leader()?.["version"]], [undefined, 2]);
    assertEquals([grid.world.failures, grid.noted("replicas.differ")], [[], []]);
  });

  Deno.test(`${consensus}: when the last old box stops, the lead changes once and service goes on`, () => {
    const { grid, sell } = open();
    for (const box of [first, second]) grid.start(box, next);
    grid.notes.length = 0;
    grid.stop(third);
    const { now } = grid.world;
    assertEquals([sell(1, { tip: 1 }), grid.noted("replica.gives_way")], [[3, 2], []]);
    assert(grid.world.now - now < (consensus === "vr" ? 60 : 200), `${grid.world.now - now} ms`);
  });

  Deno.test(`${consensus}: boxes can go back to the old code until the group has changed`, () => {
    const { grid, sell } = open();
    for (const box of [first, second]) grid.start(box, next);
    assertEquals(sell(1), [2, 1]);
    for (const box of [first, second]) grid.start(box, old);
    grid.stop(third);
    assertEquals(sell(1), [3, 1]);
    assertEquals([grid.leader()?.["upgrade"], grid.world.failures], [undefined, []]);
  });

  Deno.test(`${consensus}: new code serves while the last old box is down, which then applies nothing`, () => {
    const { grid, sell, journals } = open();
    for (const box of [first, second]) grid.start(box, next);
    grid.world.crash(third);
    grid.world.runFor(100);
    assertEquals(sell(1, { tip: 10 }), [12, 2]);
    grid.start(third, old);
    assertEquals(grid.noted("replica.outdated"), [replicas[2]]);
    assertEquals(grid.leader()?.["upgrade"], { to: 2, waitsFor: [replicas[2]] });
    // It still counts for a majority, whichever other box is down.
    let total = 12;
    for (const box of [first, second, first]) {
      grid.world.crash(box);
      grid.world.runFor(1500);
      assertEquals(sell(1, { tip: 10 }), [total += 11, 2]);
      grid.start(box, next);
    }
    assertEquals([journals()[2].durable.tips, journals()[2].backlog.records.length], [0, 4]);
    assertThrows(
      () => grid.start(third, old),
      Error,
      "data have version 2, and its code only version 1",
    );
    grid.start(third, next);
    sell(0);
    grid.world.runFor(3000);
    assertEquals(journals(), [journals()[0], journals()[0], journals()[0]]);
    assertEquals([grid.world.failures, grid.noted("replicas.differ")], [[], []]);
  });

  Deno.test(`${consensus}: an agent without messages is upgraded though the last old box stays down`, () => {
    const { grid } = open();
    for (const box of [first, second]) grid.start(box, next);
    grid.world.crash(third);
    grid.world.runFor(13_000);
    assertEquals(grid.noted("agent.upgraded").length, 1);
  });

  verySlow.test(`${consensus}: a large state reaches the new version whole, though its executor dies on the way`, () => {
    const { grid, sell, journals } = open();
    const notes = Array.from({ length: 20 }, (_, index) => `${index}"😀`.repeat(10_000));
    for (const note of notes) sell(1, { note });
    for (const box of [first, second]) grid.start(box, next);
    grid.stop(third);
    grid.world.line("ann", formatRequest("till", { type: "sell", price: 0 }));
    const upgrading = () =>
      [1, 2].find((number) => Object(grid.world.stateOf(`till/${number}`)).phase?.offset > 200_000);
    grid.world.runUntil(() => upgrading() !== undefined, { withinMs: 5000 });
    grid.start(boxes[(upgrading() ?? 0) - 1] ?? "", next);
    grid.start(third, next);
    assertEquals(sell(1, { tip: 1 }), [23, 2]);
    grid.world.runFor(100);
    for (const { durable } of journals()) assert(durable.notes.join() === notes.join());
  });

  Deno.test(`${consensus}: the initial state stays when the new code needs a further attr`, () => {
    const withFloat = (version: number, more: object) =>
      defineAgent({
        type: "till",
        version,
        attrs: z.strictObject({ float: z.int(), ...more }),
        protocol,
        record: sale,
        durable: ({ float = 0 }) => ({ sales: float }),
        upgrade: (durable) => durable as { sales: number },
        apply: (durable, { price }) => void (durable.sales += price),
        on: {
          sell({ durable }, { price }, ctx) {
            ctx.append({ price });
            ctx.reply({ type: "total", total: durable.sales, version });
          },
        },
      });
    const { grid, sell } = open(withFloat(1, {}), { float: 100 });
    grid.setAttrs({ float: 100, shop: "north" });
    for (const box of boxes) grid.start(box, withFloat(2, { shop: z.string() }));
    assertEquals([sell(1), grid.world.failures], [[102, 2], []]);
  });

  Deno.test(`${consensus}: new code serves when the old code has failed for good on the last old box`, () => {
    const failing = {
      ...old,
      on: {
        sell(state: object, message: { price: number }, ctx: { fail(why: string): never }) {
          if (message.price === 13) ctx.fail("unlucky");
          old.on["sell"]?.(state, message, ctx);
        },
      },
    };
    const { grid, sell } = open(failing as AgentDefinition);
    for (const box of [first, second]) grid.start(box, next);
    grid.world.line("ann", formatRequest("till", { type: "sell", price: 13 }));
    grid.world.runFor(1000);
    assertEquals(sell(1), [2, 2]);
  });

  slow.test(`${consensus}: old code that is behind gets its checkpoint from old code`, () => {
    const { grid, sell } = open();
    grid.start(first, next);
    grid.world.crash(second);
    grid.world.runFor(11_000);
    // More than the logs keep, once they no longer wait for the second box.
    for (let count = 0; count < 1100; count++) sell(1);
    grid.world.runFor(2000);
    // It asks the others too, since the leader's first answers are lost.
    grid.world.drop(third, second, consensus === "vr" ? "newState" : "decisions", 3);
    grid.start(second, old);
    assertEquals(grid.noted("replica.outdated"), []);
    grid.stop(third);
    assertEquals(sell(1), [1102, 1]);
  });

  Deno.test(`${consensus}: an agent gets durable state, and gives it up again`, () => {
    const { grid, sell } = open(forgetful(1));
    for (const box of [first, second]) grid.start(box, next);
    grid.stop(third);
    assertEquals(sell(1), [1, 2]);
    grid.start(third, forgetful(1));
    assertEquals(grid.noted("replica.outdated"), [replicas[2]]);
    for (const box of boxes) grid.start(box, forgetful(3));
    assertEquals(sell(1), [0, 3]);
    assertEquals([grid.leader()?.["upgrade"], grid.world.failures], [undefined, []]);
  });

  Deno.test(`${consensus}: old code refuses the data of a group that began with the new code`, () => {
    const { grid } = open(next);
    assertEquals(grid.noted("agent.upgraded"), []);
    grid.world.runFor(100);
    for (const box of boxes) assertThrows(() => grid.start(box, old), Error, "version 2");
  });

  Deno.test(`${consensus}: a replica whose code has changed under the same version ends`, () => {
    for (const [index, box] of boxes.entries()) {
      const { grid, sell } = open();
      grid.start(box, tillWith((price) => 2 * price));
      const [failure, ...more] = grid.world.failures;
      assertEquals([failure?.fault.agent, failure?.fault.then, more], [
        replicas[index],
        "stopped",
        [],
      ]);
      assertStringIncludes(messageOf(failure?.fault.error), "which are a majority");
      assertEquals(sell(1), [2, 1]);
      grid.start(box, old);
      grid.world.runFor(2000);
      assertEquals(grid.statuses().map((says) => says["differsFrom"] ?? []), [[], [], []]);
    }
  });

  Deno.test(`${consensus}: a replica that cannot apply its group's log ends, and the others go on`, () => {
    const { grid, sell } = open();
    grid.start(third, tillWith((price) => price === 13 ? assert(false, "a bug") : price));
    assertEquals(sell(13), [14, 1]);
    grid.world.runFor(2000);
    const faults = grid.world.failures.map(({ fault: { agent, then } }) => [agent, then]);
    assertEquals(faults.at(-1), [replicas[2], "stopped"]);
    assertEquals(sell(1), [15, 1]);
  });

  Deno.test(`${consensus}: replicas that all differ say so and go on, and a new version makes them equal`, () => {
    let calls = 0;
    const { grid, sell, journals } = open(tillWith((price) => price * 2 ** ++calls));
    grid.world.runFor(2000);
    assertEquals(new Set(grid.noted("replicas.differ")), new Set(replicas));
    for (const { agent, differsFrom } of grid.statuses()) {
      assertEquals(
        new Set(differsFrom as string[]),
        new Set(replicas).difference(new Set([agent])),
      );
    }
    for (const box of boxes) grid.world.crash(box);
    for (const box of boxes) grid.start(box, next);
    sell(1);
    grid.world.runFor(3000);
    assertEquals(journals(), [journals()[0], journals()[0], journals()[0]]);
    assertEquals(grid.statuses().map((says) => says["differsFrom"] ?? []), [[], [], []]);
    assertEquals(grid.world.failures, []);
  });
}
