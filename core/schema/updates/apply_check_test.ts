import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../../host/store/map_store.ts";
import { storeLimits } from "../../host/store/rules.ts";

const prices = { tea: 300 };

/** The sale of any item but tea stores `undefined` as a price. */
const tillWith = (parts: object, cents: z.ZodType = z.int()) =>
  defineAgent({
    type: "till",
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
    ...parts,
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
  Deno.test(`no handler gets a large ${name} that is loaded with a misfit, until upgrade() mends it`, () => {
    for (const hasSnapshot of [false, true]) {
      const { agent, ask } = largeTill(parts);
      ask(sell("jam"));
      if (hasSnapshot) agent.checkpoint();
      if ("keyedBy" in parts) {
        agent.restart();
        assertStringIncludes(ask(sell("tea")).why, misfit);
      } else assertThrows(() => agent.restart(), Error, misfit);
      const upgrade = ({ sales }) => ({
        sales: sales.map((sale) => ({ ...sale, cents: sale.cents ?? 0 })),
      });
      const apply = (durable, { item }) =>
        void durable.sales.push({ item, cents: prices[item] ?? 0 });
      agent.restart(tillWith({ ...parts, version: 2, upgrade, apply }));
      assertEquals(ask(sell("tea")).sales, 402);
    }
  });

  Deno.test(`no handler gets a ${name} in which a replay has made NaN`, () => {
    const { agent, ask } = largeTill(parts);
    const apply = (durable, { item, units }) =>
      void durable.sales.push({ item, cents: 300 * units });
    const restart = () => agent.restart(tillWith({ ...parts, apply }));
    const why = "durable.sales[].cents is NaN, expected a number";
    if (!("keyedBy" in parts)) return void assertThrows(restart, Error, why);
    restart();
    assertStringIncludes(ask(sell("tea")).why, why);
  });

  Deno.test(`a large ${name} is checked again once it is small`, () => {
    const { agent, ask } = largeTill(parts);
    assertEquals(ask(keep(1)).sales, 1);
    assertStringIncludes(ask(sell("jam")).why, misfit);
    agent.restart();
    assertEquals(ask(sell("tea")).sales, 2);
  });
}

Deno.test("a large state is refused if the schema of all its elements has changed", () => {
  const { agent } = largeTill({});
  assertThrows(() => agent.restart(tillWith({}, z.string())), Error, "does not fit the schema");
});
