// A run whose `eventually` stays false ends soon, and one that needs far alarms still passes.

import { assert, assertEquals, assertLess, assertMatch } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { type RunProgress, runScenario } from "../../sim/search/run.ts";
import { shrink } from "../../sim/search/shrink.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";

const hour = 3_600_000;
const day = 24 * hour;
const changes = { without: faultNames };

/** When a tenant is done: after so many ticks, at a tick after some time, or by an alarm. */
interface Ending {
  readonly ticks?: number;
  readonly ageMs?: number;
  readonly alarmMs?: number;
}

function scenarioOf(periodMs: number, ending: Ending, tenants: [string, ...string[]] = ["a"]) {
  const { ticks = Infinity, ageMs = Infinity, alarmMs } = ending;
  const tenant = defineAgent({
    type: "tenant",
    keyedBy: "tenant",
    protocol: { open: z.object({ tenant: z.enum(tenants) }), ok: z.object({}) },
    requests: { open: "ok" },
    timers: ["tick", "end"],
    durable: z.object({
      since: z.number().default(0),
      ticks: z.int().default(0),
      isDone: z.boolean().default(false),
    }),
    on: {
      open({ durable }, _, ctx) {
        if (durable.since === 0) {
          ctx.update({ since: ctx.wallNow });
          ctx.setAlarm("tick", ctx.wallNow + periodMs);
          if (alarmMs !== undefined) ctx.setAlarm("end", ctx.wallNow + alarmMs);
        }
        ctx.answer({ type: "ok" });
      },
    },
    onTimer: {
      tick({ durable }, ctx) {
        ctx.update({ ticks: durable.ticks + 1 });
        if (durable.ticks >= ticks || ctx.wallNow - durable.since >= ageMs) {
          ctx.update({ isDone: true });
        }
        ctx.setAlarm("tick", ctx.wallNow + periodMs);
      },
      end: (_, ctx) => ctx.update({ isDone: true }),
    },
  });
  const invariant = defineInvariant({
    doc: "Each tenant is done.",
    eventually: (view) => [...view.entities(tenant).values()].every(({ isDone }) => isDone),
  });
  return gridScenario({
    name: "tenants",
    grid: plainGrid({ tenants: { type: "tenant", box: "a" } }),
    definitions: new Map([["tenant", tenant]]),
    simulation: simulationSchema.parse({ workload: { type: "generated" } }),
    invariants: [{ name: "done", invariant }],
  });
}

Deno.test("a false eventually is reported within 400 alarms, with the time waited", () => {
  for (const periodMs of [hour, day, 30 * day]) {
    const { failure = "", counters } = runScenario(scenarioOf(periodMs, {}, ["a", "b"]), 1n, {
      changes,
    });
    assertMatch(failure, /stays false.*\nWaited \d{4,}\.\d days, in 371 skips of time/);
    assertLess(counters["handler.tenant.onTimer.tick"] ?? Infinity, 2 * 400);
  }
});

Deno.test("a run with many alarms gives up sooner, but not before 90 nights", () => {
  const tenants: [string, ...string[]] = ["a", ..."bcdefghijklmnop"];
  const { failure = "" } = runScenario(scenarioOf(day, {}, tenants), 1n, { changes });
  assertLess(Number(/in (\d+) skips/.exec(failure)?.[1]), 371);
  assertEquals(runScenario(scenarioOf(day, { ticks: 90 }, tenants), 1n).failure, undefined);
});

Deno.test("an eventually that needs far alarms is waited for", () => {
  const cases: [periodMs: number, ending: Ending][] = [
    [day, { ticks: 365 }],
    [day, { alarmMs: 3650 * day }],
    [day, { ageMs: 730 * day }],
    [hour, { ageMs: 365 * day }],
  ];
  for (const [periodMs, ending] of cases) {
    const { failure } = runScenario(scenarioOf(periodMs, ending), 1n, { changes });
    assertEquals(failure, undefined, JSON.stringify(ending));
  }
});

Deno.test("a run that has used up its skips shrinks in few runs", async () => {
  const { runs, result } = await shrink(scenarioOf(day, {}), 1n);
  assertEquals(result.finding?.subject, "done");
  assertLess(runs, 100);
});

Deno.test("a run reports its progress, which does not change its hash", () => {
  const scenario = scenarioOf(day, {});
  const reports: RunProgress[] = [];
  const { hash } = runScenario(scenario, 1n, { progress: (each) => reports.push(each) });
  assertEquals(hash, runScenario(scenario, 1n).hash);
  assert(reports.some(({ skippedMs }) => skippedMs > 100 * day));
});
