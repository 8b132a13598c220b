// An operator's correction of an entity, in each deployment of the simulator.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { verySlow } from "../rigs/slow.ts";
import { deployments } from "./deployments.ts";
import { Office } from "./offices.ts";

const diary = () =>
  defineAgent({
    type: "probe",
    keyedBy: "key",
    protocol: {
      write: z.object({ key: z.string(), line: z.string() }),
      diary: z.object({}),
    },
    requests: { write: "diary" },
    durable: z.object({ line: z.string().default("") }),
    index: ({ line }) => ({ line }),
    on: {
      write(_, { line }, ctx) {
        ctx.update({ line });
        ctx.answer({ type: "diary" });
      },
    },
  });

for (const [where, home] of Object.entries(deployments)) {
  const test = "consensus" in home ? verySlow.test : Deno.test;
  test(`a correction takes effect once, and only on the state that it has shown, ${where}`, async () => {
    await using office = await Office.open("simulated", home, diary);
    const set = { line: "right" };
    const keys = ["a", "b", "c", "d"];
    const lineOf = async (key) => (await office.ask({ type: "ovid.entity", key })).index.line;
    const requests = [];
    for (const key of keys) {
      await office.ask({ type: "write", key, line: "wrong" });
      const { stamp } = (await office.ask({ type: "ovid.entity", key, set })).correction;
      requests.push(office.tagged({ type: "ovid.correct", key, set, stamp }));
    }
    await office.ask({ type: "write", key: "a", line: "newer" });
    for (const round of ["first", "repeated"]) {
      await office.crash();
      const stale = [];
      for (const request of requests) stale.push((await office.ask(request)).isStale === true);
      assertEquals(stale, [true, false, false, false], round);
      if (round === "first") await office.ask({ type: "write", key: "b", line: "wrong" });
    }
    const lines = [];
    for (const key of keys) lines.push(await lineOf(key));
    assertEquals(lines, ["newer", "wrong", "right", "right"]);
  });
}
