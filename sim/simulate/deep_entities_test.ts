// Generated clients give long histories to entities that they reach only through another agent.

import { assert, assertRejects, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../mod.ts";
import { simulate, SimulationError } from "../mod.ts";
import { sentMark } from "../workload/request_sender.ts";
import { slow } from "../../tests/rigs/slow.ts";

const box = "127.0.0.1:5001";
const id = z.string().min(1);
const ok = z.object({});
const reading = z.object({ sample: id, siteId: id, sensorId: id, takenAt: z.number() });

/** Each sample has a new key, and is passed on to its sensor. `check` sees the sensor's state. */
function gridOf(check) {
  const sample = defineAgent({
    type: "sample",
    keyedBy: "sample",
    protocol: { report: reading, add: reading, ok },
    requests: { report: "ok" },
    asks: { add: "ok" },
    durable: z.object({ isSeen: z.boolean().default(false) }),
    on: {
      report({ durable }, message, ctx) {
        if (!durable.isSeen) ctx.ask("sensors", { ...message, type: "add" });
        ctx.update({ isSeen: true });
        ctx.answer({ type: "ok" });
      },
    },
  });
  const sensor = defineAgent({
    type: "sensor",
    keyedBy: "sensorId",
    protocol: { add: reading, ok },
    requests: { add: "ok" },
    fromClients: [],
    durable: z.object({
      siteId: z.string().optional(),
      latestAt: z.number().default(0),
      rising: z.int().default(0),
    }),
    on: {
      add({ durable }, { siteId, takenAt }, ctx) {
        check(durable, siteId);
        ctx.answer({ type: "ok" });
        if (siteId !== (durable.siteId ?? siteId) || takenAt <= durable.latestAt) return;
        ctx.update({ siteId, latestAt: takenAt, rising: durable.rising + 1 });
      },
    },
  });
  const site = defineAgent({
    type: "site",
    keyedBy: "siteId",
    protocol: { configure: z.object({ siteId: id, limit: z.int() }), ok },
    requests: { configure: "ok" },
    durable: z.object({ limit: z.int().default(0) }),
    on: { configure: (_, { limit }, ctx) => (ctx.update({ limit }), ctx.answer({ type: "ok" })) },
  });
  return {
    agents: {
      samples: { type: sample, box },
      sensors: { type: sensor, box },
      sites: { type: site, box },
    },
  };
}

async function assertReached(isReached) {
  const grid = gridOf((sensor, siteId) => assert(!isReached(sensor, siteId), "reached"));
  const options = { runs: 20, shrink: false, without: "all" } as const;
  const { failure } = await assertRejects(() => simulate(grid, options), SimulationError);
  assertStringIncludes(failure, "reached");
}

slow.test("an entity behind a front agent gets a long history, with rising times", async () => {
  await assertReached(({ rising }) => rising === 12);
});

slow.test("an entity with a history is also named together with another owner", async () => {
  await assertReached(({ rising, siteId }, given) => rising >= 8 && given !== siteId);
});

slow.test("clients spend few requests on a setting", async () => {
  const { reached } = await simulate(gridOf(() => {}), { runs: 8, without: "all" });
  const settings = reached[sentMark("sites", "configure")];
  const reports = reached[sentMark("samples", "report")];
  assert(settings > 0 && 2 * settings < reports, `${settings} settings, ${reports} reports`);
});
