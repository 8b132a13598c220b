import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { inGrids } from "../../../tests/property/lists/placements.ts";
import { a, b, c } from "../../../tests/rigs/change.ts";
import { slow } from "../../../tests/rigs/slow.ts";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../../host/rows/map_store.ts";
import { storeLimits } from "../../host/store/rules.ts";
import { seededRandom } from "../../random.ts";

const prices = { tea: 300 };

/** The sale of any item but tea stores `undefined` as a price. */
const tillWith = (parts: object, cents: z.ZodType = z.int()) =>
  defineAgent({
    type: "till",
    ...parts,
    protocol: {
      sell: z.object({ key: z.string(), item: z.string(), times: z.int() }),
      keep: z.object({ key: z.string(), last: z.int() }),
      sold: z.object({ sales: z.int() }),
    },
    requests: { sell: "sold", keep: "sold" },
    durable: z.object({ sales: z.array(z.object({ item: z.string(), cents })).default([]) }),
    record: z.object({ item: z.string() }).or(z.object({ last: z.int() })),
    apply(durable, { item, last }) {
      if (item === undefined) durable.sales = durable.sales.slice(-last);
      else durable.sales.push({ item, cents: prices[item] });
    },
    on: {
      sell({ durable }, { item, times }, ctx) {
        for (let count = 0; count < times; count++) ctx.append({ item });
        if (item === "bug") throw new Error("a bug in a handler");
        ctx.answer({ type: "sold", sales: durable.sales.length });
      },
      keep({ durable }, { last }, ctx) {
        ctx.append({ last });
        ctx.answer({ type: "sold", sales: durable.sales.length });
      },
    },
  });

const sell = (item: string, times = 1) => ({ type: "sell", key: "k", item, times });
const keep = (last: number) => ({ type: "keep", key: "k", last });
const misfit = "durable.sales[].cents is missing";

function largeTill(parts: object) {
  const agent = new Stepper(tillWith(parts), {}, { stores: new MapStores(), limits: storeLimits });
  let number = 0;
  const ask = (message) => agent.request("ann", ++number, message)[0];
  assertEquals(ask(sell("tea", 400)).sales, 400);
  return { agent, ask };
}

for (const [name, parts] of Object.entries({ state: {}, entity: { keyedBy: "key" } })) {
  Deno.test(`a large ${name} with a misfit outlasts a throw, a restart and a snapshot`, () => {
    const { agent, ask } = largeTill(parts);
    let { sales } = ask(sell("jam", 150));
    const fail = () => ask(sell("bug"));
    const restart = () => agent.restart();
    for (const event of [fail, restart, () => agent.checkpoint(), restart, fail]) {
      event();
      assertEquals(ask(sell("tea")).sales, ++sales);
    }
    assertEquals(sales, 555);
  });

  Deno.test(`a large ${name} with a misfit is reported when it is loaded`, () => {
    const agent = rig(tillWith(parts), { peers: ["ann"] });
    agent.request("ann", sell("tea", 400));
    agent.request("ann", sell("jam"));
    agent.restart();
    agent.request("ann", sell("tea"));
    const notes = agent.notes.filter(({ event }) => event === "state.misfit");
    assertEquals(notes.length, 1);
    assertStringIncludes(notes[0].detail, misfit);
  });

  Deno.test(`a large ${name} is checked again once it is small`, () => {
    const { agent, ask } = largeTill(parts);
    ask(sell("jam"));
    ask(sell("tea"));
    assertStringIncludes(ask(keep(2)).why, misfit);
    assertEquals(ask(keep(1)).sales, 1);
    assertStringIncludes(ask(sell("jam")).why, misfit);
    agent.restart();
    assertEquals(ask(sell("tea")).sales, 2);
  });

  slow.test(`a large ${name} with a misfit outlasts a restart of three boxes`, () => {
    const till = tillWith(parts);
    const grid = inGrids({ boxes: [a, b, c] }, { box: a })(till, seededRandom(1n));
    for (const sale of [sell("tea", 400), sell("tea")]) grid.send([sale]);
    // The first step after an entity is loaded is checked, so this sale may be refused.
    const [{ sales = 401 }] = grid.send([sell("jam")]);
    assert(sales === 402 || "keyedBy" in parts);
    grid.deploy(till);
    assertEquals(grid.send([sell("tea")])[0].sales, sales + 1);
  });
}

Deno.test("a large state is refused if the schema of all its elements has changed", () => {
  const { agent } = largeTill({});
  assertThrows(() => agent.restart(tillWith({}, z.string())), Error, "does not fit the schema");
});
