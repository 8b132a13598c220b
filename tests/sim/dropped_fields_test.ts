// Once an upgrade has ended, no row has a field that it has dropped. `ovid compact` relies on that.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { keysIn } from "../../core/store.ts";
import { boxes, ChangingCode } from "../rigs/changing_code.ts";

const text = z.string().default("");

const userOf = (fields: z.ZodRawShape, more = {}) =>
  defineAgent({
    type: "user",
    keyedBy: "key",
    protocol: { save: z.object({ key: z.string(), ...fields }), saved: z.object({ name: text }) },
    requests: { save: "saved" },
    durable: z.object(fields),
    on: {
      save({ durable }, { type: _type, key: _key, ...given }, ctx) {
        const { name } = durable;
        ctx.update(given);
        ctx.answer({ type: "saved", name });
      },
    },
    ...more,
  });

for (const homes of [[boxes[0]], boxes]) {
  for (const snapshots of ["never", "often"] as const) {
    Deno.test(`no row keeps a dropped field: ${homes.length} boxes, snapshots ${snapshots}`, () => {
      const it = { type: "code", ...homes.length > 1 ? { boxes } : { box: homes[0] } };
      const types = { asks: ["save"], answers: ["saved"] };
      const first = userOf({ name: text, phone: text });
      const grid = new ChangingCode({ it }, first, types, 1n, snapshots);
      const save = (fields: object) => grid.ask("it", { type: "save", ...fields }, 20_000);
      grid.world.runFor(1000);
      for (const key of "abc") save({ key, name: "Ann", phone: "555-0100" });
      const upgrade = ({ phone: _, ...rest }) => rest;
      for (const box of homes) grid.start(box, userOf({ name: text }, { version: 2, upgrade }));
      const hasEnded = () => new Set(grid.noted("entities.upgraded")).size === homes.length;
      grid.world.runUntil(hasEnded, { withinMs: 30_000, what: "the end of the upgrade" });
      for (const box of homes) {
        const agent = grid.world.grid.agents.values().find((each) => each.box === box);
        const rows = [...grid.world.hostOf(agent.id).stored.keys()].flatMap(({ store }) =>
          Array.from(keysIn(store, "entity"), (key) => store.get("entity", key))
        );
        assertEquals(rows.map((row) => row.includes("555-0100")), [false, false, false]);
      }
      assertEquals(save({ key: "a", name: "Anne" }).name, "Ann");
      grid.world.runFor(30_000);
      assertEquals([grid.noted("replicas.differ"), grid.world.failures], [[], []]);
    });
  }
}
