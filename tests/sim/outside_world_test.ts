// The world outside a service in whole simulations: callbacks, requests left out, and the date.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { defineAgent } from "ovid";
import {
  defineInvariant,
  defineScriptedClient,
  defineStandIn,
  defineWorkload,
  rig,
  simulate,
} from "ovid/sim";
import { z } from "zod";
import { verySlow } from "../rigs/slow.ts";

const dayMs = 86_400_000;
const id = z.enum(["ann", "bob"]);

const jobOf = (more = {}, onHook = (_ctx) => {}) =>
  defineAgent({
    type: "job",
    keyedBy: "id",
    protocol: { go: z.object({ id }), hook: z.object({ id, step: z.int() }), ok: z.object({}) },
    requests: { go: "ok", hook: "ok" },
    activities: { call: { input: z.null(), output: z.null(), attempts: Infinity } },
    durable: z.object({ isBegun: z.boolean().default(false), steps: z.string().default("") }),
    on: {
      go({ durable }, _, ctx) {
        if (!durable.isBegun) ctx.run("call", null);
        ctx.update({ isBegun: true });
        ctx.answer({ type: "ok" });
      },
      hook({ durable }, { step }, ctx) {
        onHook(ctx);
        ctx.update({ steps: durable.steps + step });
        ctx.answer({ type: "ok" });
      },
    },
    onResult: { call() {} },
    ...more,
  });
const job = jobOf();

function threeSteps({ key: id, callBack }) {
  callBack("jobs", { type: "hook", id, step: 1 });
  callBack("jobs", { type: "hook", id, step: 2 });
  callBack("jobs", { type: "hook", id, step: 3 }, { afterMs: 40 * dayMs });
}

const providerOf = (act = threeSteps, callsBack = { jobs: job }) =>
  defineStandIn({
    name: "the provider",
    callsBack,
    state: () => new Set(),
    activities: {
      call(seen, _, context) {
        if (!seen.has(context.idempotencyKey)) act(context);
        seen.add(context.idempotencyKey);
        return null;
      },
    },
  });

const gridOf = ({ type = job, provider = providerOf(), ...simulation } = {}) => ({
  agents: { jobs: { type, box: "127.0.0.1:5001" } },
  simulation: {
    workload: { type: "generated", except: ["jobs.hook"], requests: [3, 5] },
    activities: { jobs: provider },
    ...simulation,
  },
});

const invariants = [defineInvariant({
  doc: "Steps arrive once each, and in order.",
  always(view) {
    for (const [key, { steps }] of view.entities(job)) {
      if (!"123".startsWith(steps)) throw new Error(`${key} has steps ${steps}`);
    }
  },
})];
const orderly = { spares: ["duplicate", "reorder"] };
const fails = (grid, text) =>
  assertRejects(() => simulate(grid, { runs: 30, shrink: false }), Error, text);

Deno.test("callbacks are doubled and reordered, unless the grid rules that out", async () => {
  await fails(gridOf({ invariants, faults: { spares: ["reorder"] } }), "has steps");
  await fails(
    gridOf({ invariants, faults: { spares: ["duplicate"] } }),
    "the_provider-callback: hook",
  );
  await simulate(gridOf({ invariants, faults: orderly }), { runs: 30 });
});

Deno.test("a run waits for a distant callback, also of a request that clients may not send", async () => {
  const workload = { type: "mail", to: "jobs", messages: [{ message: { type: "go", id: "ann" } }] };
  for (const type of [job, jobOf({ fromClients: ["go"] })]) {
    const { reached } = await simulate(gridOf({ type, workload, faults: orderly }), { runs: 5 });
    assertEquals(reached["callback.hook"], 15);
  }
});

Deno.test("callbacks arrive beside the workload of a module", async () => {
  const type = jobOf({ keyedBy: undefined, start: (_, ctx) => void ctx.run("call", null) });
  const provider = providerOf((context) => threeSteps({ ...context, key: "ann" }));
  const workload = defineWorkload({
    sizes: {},
    play: () => ({ committed: () => 1, done: () => true }),
  });
  const { reached } = await simulate(gridOf({ type, provider, workload }), { runs: 3 });
  assert(reached["callback.hook"] >= 9);
});

verySlow.test("a run ends although each callback causes another", async () => {
  const type = jobOf({}, (ctx) => ctx.run("call", null));
  const provider = providerOf(({ key: id, callBack }) =>
    callBack("jobs", { type: "hook", id, step: 1 }, { afterMs: 30 * dayMs })
  );
  await simulate(gridOf({ type, provider, faults: orderly }), { runs: 3 });
});

Deno.test("a callback whose handler throws fails the run, unless mayThrow lists it", async () => {
  const type = jobOf({}, () => assert(false, "not now"));
  await fails(gridOf({ type }), "not now");
  const workload = { ...gridOf().simulation.workload, mayThrow: ["hook"] };
  await simulate(gridOf({ type, workload }), { runs: 3 });
});

Deno.test("a wrong callback, except or date is refused with its reason", async () => {
  const calling = (...args) =>
    gridOf({ provider: providerOf(({ callBack }) => callBack(...args)) });
  await fails(calling("job", {}), "expected a name in its callsBack");
  await fails(calling("jobs", { type: "hook" }), "the schema of jobs refuses");
  await fails(calling("jobs", undefined), "expected one of go, hook");
  await fails(calling("jobs", {}, { afterMs: -1 }), "afterMs is -1");
  await fails(gridOf({ provider: providerOf(threeSteps, { job }) }), "which the grid lacks");
  await fails(gridOf({ workload: { type: "generated", except: ["hok"] } }), "no client sends");
  await fails(gridOf({ workload: { type: "generated", except: ["go", "hook"] } }), "every request");
  await fails(gridOf({ date: "2027-02-29" }), 'expected "any"');
});

Deno.test("a rig lists callbacks, for its test to deliver", () => {
  const jobs = rig(job, { standIn: providerOf() });
  jobs.request("web", { type: "go", id: "ann" });
  for (const { message } of jobs.callbacks.toReversed()) jobs.request("provider", message);
  assertEquals(jobs.state.durable.get("ann").steps, "321");
});

Deno.test("a scripted client that waits for a generated one meets it in each run", async () => {
  const provider = providerOf(() => {});
  const waiter = defineScriptedClient({
    name: "waiter",
    *run(client) {
      assert(yield* client.until(() => client.standIn(provider).size, { timeoutMs: dayMs }));
    },
  });
  await simulate(gridOf({ provider, scriptedClients: [waiter] }), { runs: 30 });
});

Deno.test("agents and stand-ins see the grid's date, and a failure shows it", async () => {
  const dayOf = (ms) => new Date(ms).toISOString().slice(0, 10);
  const type = jobOf({}, (ctx) => assert(dayOf(ctx.wallNow) !== "2028-02-29", "a leap day"));
  const provider = providerOf((context) =>
    dayOf(context.wallNow) === "2028-02-29" && threeSteps(context)
  );
  await fails(
    gridOf({ type, provider, date: "2028-02-29T12:00:00Z" }),
    "began on 2028-02-29T12:00",
  );
});
