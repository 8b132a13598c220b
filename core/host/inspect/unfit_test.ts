import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";

const cellOf = (value: z.ZodType, more = {}) =>
  defineAgent({
    type: "cell",
    keyedBy: "key",
    protocol: { set: z.object({ key: z.string(), value: z.any() }) },
    durable: z.object({ value: value.optional(), rang: z.boolean().default(false) }),
    timers: ["ring"],
    on: {
      set(_state, { value }, ctx) {
        ctx.update({ value });
        if (value === "alarm") ctx.setAlarm("ring", ctx.wallNow + 1000);
      },
    },
    onTimer: { ring: (_state, ctx) => ctx.update({ rang: true }) },
    ...more,
  });

function failingIn(agent: Accounts): { key: string; problem: string }[] {
  const items = [];
  let after;
  do {
    const [page] = agent.deliver("ann", { type: "ovid.entities", failing: true, limit: 2, after });
    items.push(...page.items as []);
    after = page.next;
  } while (after !== undefined);
  return items;
}

for (const limits of [{}, null]) {
  Deno.test(`the failing entities include untouched ones that do not fit, ${limits ? "with" : "without"} a store`, () => {
    const agent = new Accounts(cellOf(z.any()), limits);
    const unfit = ["1000", "1511", "1512", "1513", "2299"];
    for (let key = 1000; key < 2300; key++) {
      agent.deliver("ann", {
        type: "set",
        key: `${key}`,
        value: unfit.includes(`${key}`) ? "x" : 1,
      });
    }
    if (limits) agent.checkpoint();
    agent.restart(cellOf(z.number()));
    assertEquals(failingIn(agent).map(({ key }) => key), unfit);
    const reads = agent.data?.rows.reads;
    assertEquals(
      failingIn(agent).map(({ problem }) => /value/.test(problem)),
      unfit.map(() => true),
    );
    assert(
      !limits || agent.data.rows.reads - reads < 100,
      "the second list tries only those that were unfit",
    );
  });
}

Deno.test("an entity that cannot be converted counts in the status, and keeps its alarm", () => {
  const agent = new Accounts(cellOf(z.string()));
  agent.deliver("ann", { type: "set", key: "k", value: "alarm" });
  agent.restart(cellOf(z.number(), { version: 2, upgrade: () => assert(false, "a bug") }));
  agent.advance(5000);
  assertMatch(failingIn(agent)[0].problem, /a bug/);
  assertEquals([agent.status.toUpgrade, agent.status.outdated], [1, 1]);
  agent.checkpoint();
  agent.restart(
    cellOf(z.number(), { version: 2, upgrade: ({ value }) => ({ value: value.length }) }),
  );
  agent.advance(600_000);
  assertEquals([agent.durable.get("k"), failingIn(agent)], [{ value: 5, rang: true }, []]);
});
