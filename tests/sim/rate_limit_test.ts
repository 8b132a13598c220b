// `perSecond` in the simulator: the rate holds through faults, and slow work is not taken for stuck work.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { slow } from "../rigs/slow.ts";

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

function scenarioOf(place, perSecond, send) {
  const mailer = defineAgent({
    type: "mailer",
    protocol: { mail: z.object({ to: z.string() }), taken: z.object({}) },
    requests: { mail: "taken" },
    activities: { send: { input: z.string(), output: z.null(), attempts: Infinity, perSecond } },
    on: {
      mail(_state, { to }, ctx) {
        ctx.run("send", to);
        ctx.answer({ type: "taken" });
      },
    },
  });
  const { grid } = parseGrid(JSON.stringify({ agents: { it: { type: "./it.ts", ...place } } }), "");
  const messages = [{ message: { type: "mail", to: "{value}" }, answers: ["taken"] }];
  const workload = { type: "mail", to: "it", messages };
  const standIn = { name: "post", agent: mailer, state: () => ({}), activities: { send } };
  return gridScenario({
    name: "mailer",
    grid,
    definitions: withParts(new Map([["./it.ts", mailer], [vrClient.type, vrClient]]), grid),
    simulation: simulationSchema.parse({ workload, livenessMs: 10_000 }),
    invariants: [],
    standIns: { it: defineStandIn(standIn) },
  });
}

for (const [where, place] of [["one box", { box: boxes[0] }], ["three boxes", { boxes }]]) {
  for (const perSecond of [2, 1 / 3600]) {
    slow.test(`work at ${perSecond.toPrecision(1)} a second on ${where} ends, in its own time`, () => {
      for (const seed of [1n, 2n, 3n]) {
        const times = new Map();
        const scenario = scenarioOf(place, perSecond, (_state, _to, ctx) => {
          times.getOrInsert(ctx.idempotencyKey, ctx.wallNow);
          return null;
        });
        assertEquals(runScenario(scenario, seed, { brief: true }).failure, undefined);
        const seconds = (Math.max(...times.values()) - Math.min(...times.values())) / 1000;
        // A fault can make the first attempt act late, and a wrong clock can allow an early one.
        assert(
          times.size > 10 && times.size <= seconds * perSecond + 3,
          `${times.size} in ${seconds} s`,
        );
      }
    });
  }
}

Deno.test("canary: work with a rate limit that never succeeds still fails the run", () => {
  const scenario = scenarioOf({ box: boxes[0] }, 2, () => {
    throw new Error("closed");
  });
  assertMatch(runScenario(scenario, 1n, { brief: true }).failure ?? "", /pending work/);
});
