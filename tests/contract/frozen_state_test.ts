// Handlers that freeze their state, as Immer's `produce` does when its recipe changes nothing.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { slow } from "../rigs/slow.ts";
import { deployments } from "./deployments.ts";
import { Office } from "./offices.ts";

function freeze<T extends { lines: readonly string[] }>(state: T): T {
  Object.freeze(state.lines);
  return Object.freeze(state);
}

const lines = z.array(z.string()).default([]);
const message = z.object({ key: z.string(), lines });

const diaryOf = (parts: object) =>
  defineAgent({
    type: "probe",
    ...parts,
    protocol: { write: message, read: message, diary: z.object({ lines }) },
    requests: { write: "diary" },
    queries: { read: "diary" },
    activities: { job: { input: z.null(), output: z.string() } },
    durable: z.object({ lines: lines.default(["tea"]) }),
    on: {
      write({ durable }, { lines }, ctx) {
        for (const line of lines) {
          const isKnown = durable.lines.includes(line);
          ctx.update(freeze(isKnown ? durable : { lines: [...durable.lines, line] }));
        }
        ctx.answer({ type: "diary", ...durable });
      },
      read: ({ durable }, _, ctx) => ctx.answer({ type: "diary", ...freeze(durable) }),
    },
  });

for (const [where, tier] of [["one box", Deno], ["three boxes", slow]] as const) {
  for (const parts of [{ keyedBy: "key" }, {}]) {
    tier.test(`a handler may freeze its ${parts.keyedBy ? "entity" : "state"}, ${where}`, async () => {
      await using office = await Office.open("simulated", deployments[where], () => diaryOf(parts));
      const write = (...lines: string[]) => office.ask({ type: "write", key: "a", lines });
      assertEquals((await write("tea")).lines, ["tea"]);
      assertEquals((await write("jam", "jam")).lines, ["tea", "jam"]);
      assertEquals(await office.lines("a"), ["tea", "jam"]);
      assertEquals((await write("egg")).lines, ["tea", "jam", "egg"]);
      assertMatch(`${(await write("egg", "ham")).why}`, /this handler has frozen the state/);
      await office.crash();
      assertEquals(await office.lines("a"), ["tea", "jam", "egg"]);
    });
  }
}
