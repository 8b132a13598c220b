// Real packages that read the clock, the locale or the environment fail a simulation only if that changes what an
// agent does.

import { assertEquals, assertMatch } from "@std/assert";
import { Project } from "../shared/packages_support.ts";

const packages = ["luxon@3.7.2", "cron-parser@5.10.5", "immer@11.2.10", "nanoid@6.0.2"];

/** A service that stores the value of `expression`, which is on line 15. */
const service = (expression: string) =>
  `import { defineAgent } from "ovid";
import { z } from "zod";
import { CronExpressionParser as cron } from "cron-parser";
import { produce } from "immer";
import { DateTime } from "luxon";
import { nanoid } from "nanoid";
import * as machine from "machine";
export default defineAgent({
  type: "plan",
  keyedBy: "customer",
  protocol: { subscribe: z.object({ customer: z.enum(["ann", "bob"]) }), ok: z.object({}) },
  requests: { subscribe: "ok" },
  durable: z.object({ text: z.string().default(""), cart: z.object({ items: z.array(z.int()) }).default({ items: [] }) }),
  on: { subscribe({ durable }, _message, ctx) {
    const text = String(${expression});
    ctx.update({ text, cart: produce(durable.cart, (cart) => void cart.items.push(1)) });
    ctx.answer({ type: "ok" });
  } },
});`;

const berlin = 'DateTime.fromMillis(ctx.wallNow, { zone: "Europe/Berlin" })';
const pure = [
  `${berlin}.plus({ months: 1 }).startOf("day").toISO()`,
  `${berlin}.setLocale("de").toLocaleString(DateTime.DATE_FULL)`,
  'DateTime.fromISO("2025-03-01T09:00", { zone: "America/New_York" }).toFormat("ccc HH:mm ZZ")',
  'cron.parse("0 9 * * 1-5", { currentDate: ctx.wallNow, tz: "Europe/Berlin" }).next().getTime()',
];

/** What each depends on, and the package and the call to name. */
const impure = [
  ["DateTime.utc().toISODate()", "clock: package luxon calls Date.now"],
  [
    'cron.parse("0 9 * * *", { tz: "UTC" }).next().getTime()',
    "clock: package luxon calls Date.now",
  ],
  [
    "DateTime.fromMillis(ctx.wallNow).toISODate()",
    "time zone: package luxon calls getTimezoneOffset",
  ],
  [`${berlin}.toLocaleString()`, "locale.*package luxon calls new Intl.DateTimeFormat"],
  ["machine.region()", "environment: package machine reads process.env.REGION"],
  ["machine.started()", "clock.*package machine calls Date.now"],
  ["nanoid()", "package nanoid calls crypto.getRandomValues"],
];

Deno.test("ovid sim lets a package read the machine, unless that changes the run", async (test) => {
  using project = new Project().write({ "package.json": { type: "module" } });
  await project.install(
    "npm",
    "install",
    "--no-audit",
    "--no-fund",
    "--prefer-offline",
    ...packages,
  );
  project.write({
    "node_modules/machine/package.json": { name: "machine" },
    "node_modules/machine/index.js": `exports.region = () => process.env.REGION ?? "eu";
      let start;
      exports.started = () => start ??= Date.now();`,
    "grid.json": {
      agents: { plans: { type: "./plan.ts", box: "127.0.0.1:25001" } },
      simulation: { workload: { type: "generated", requests: [5, 5] } },
    },
  });
  const simulate = (expression: string, ...flags: string[]) =>
    project.write({ "plan.ts": service(expression) }).run("sim", "grid.json", "1", ...flags);

  await test.step("pure uses pass, with one hash on all machines", async () => {
    const hashes = [];
    const elsewhere = { TZ: "Asia/Tokyo", LC_ALL: "de_DE.UTF-8", NODE_ENV: "production" };
    for (const [jobs, env] of [["1", {}], ["2", elsewhere]] as const) {
      Object.assign(project.env, env);
      const { code, stdout, stderr } = await simulate(`[${pure}]`, "--runs", "4", "--jobs", jobs);
      assertEquals(code, 0, stdout + stderr);
      hashes.push(/fine 4, .* hash (\w+)/.exec(stdout)[1]);
    }
    assertEquals(hashes[0], hashes[1]);
  });
  for (const [expression, read] of impure) {
    await test.step(`${expression} fails`, async () => {
      const { code, stdout, stderr } = await simulate(expression, "--runs", "2", "--jobs", "1");
      assertEquals(code, 12, stdout + stderr);
      assertMatch(stdout, new RegExp(`${read}.*, reached from \\S+plan\\.ts:15:\\d+`));
    });
  }
});
