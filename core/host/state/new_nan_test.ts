import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../rows/map_store.ts";

const tillOf = (parts: object) =>
  defineAgent({
    type: "till",
    protocol: { add: z.object({ key: z.string() }), sum: z.object({ text: z.string() }) },
    requests: { add: "sum" },
    record: z.looseObject({}),
    durable: () => ({ total: 0 }),
    apply: (durable, { cents }) => void (durable.total += cents),
    on: {
      add({ durable }, _, ctx) {
        ctx.append({ cents: 5 });
        ctx.answer({ type: "sum", text: String(durable.total) });
      },
    },
    ...parts,
  });

const misreading = { apply: (durable, { euros }) => void (durable.total += euros) };

for (const [name, parts] of Object.entries({ state: {}, entity: { keyedBy: "key" } })) {
  const started = (more = {}) => {
    const agent = new Stepper(tillOf({ ...parts, ...more }), {}, { stores: new MapStores() });
    let number = 0;
    return { agent, add: () => agent.request("ann", ++number, { type: "add", key: "k" })[0].text };
  };

  Deno.test(`code whose replay makes NaN in the ${name} does not start, and the old code does`, () => {
    const { agent, add } = started();
    add();
    const restart = () => agent.restart(tillOf({ ...parts, ...misreading }));
    assertThrows(restart, Error, 'has NaN in "total"');
    agent.restart(tillOf(parts));
    assertEquals(add(), "10");
  });

  Deno.test(`the ${name} may keep the NaN of its initial state or of a snapshot`, () => {
    for (const more of [{ durable: () => ({ total: NaN }) }, misreading]) {
      const { agent, add } = started(more);
      add();
      if (more === misreading) agent.checkpoint();
      add();
      agent.restart();
      assertEquals(add(), "NaN");
    }
  });
}
