// The fault questionRace finds, without any other fault, the bugs that need an alarm to fire while a question is on its way.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { serviceStoryOf } from "../../sim/report/service_story.ts";
import { shrink } from "../../sim/search/shrink.ts";
import { changesFor, failureOf, runsOf, scenarioOf, type Service } from "./service_grid.ts";
import { slow } from "../rigs/slow.ts";

const dayMs = 86_400_000;
const keyed = z.object({ key: z.string() });
const protocol = { go: keyed, add: keyed, ok: z.object({}) };
const common = { keyedBy: "key", protocol, strict: false } as const;
const ok = { type: "ok" } as const;

/** A tab closes after a month, and is then invoiced. The bug takes additions until the invoice is back. */
function tabs(hasBug: boolean): Service {
  const till = defineAgent({
    ...common,
    type: "till",
    requests: { go: "ok" },
    asks: { add: "ok" },
    durable: z.object({}),
    on: {
      go(_, { key }, ctx) {
        ctx.askTo(agentId("tab"), { type: "add", key }, { durable: true });
        ctx.answer(ok);
      },
    },
  });
  const tab = defineAgent({
    ...common,
    type: "tab",
    requests: { add: "ok" },
    timers: ["close"],
    activities: { invoice: { input: z.null(), output: z.null() } },
    durable: z.object({ status: z.string().default("new"), late: z.int().default(0) }),
    on: {
      add({ durable: { status } }, _, ctx) {
        if (status === "new") ctx.setAlarm("close", ctx.wallNow + 30 * dayMs);
        if (status === "new") ctx.update({ status: "open" });
        if (status === "closed" && hasBug) ctx.update({ late: 1 });
        ctx.answer(ok);
      },
    },
    onTimer: {
      close(_, ctx) {
        ctx.update({ status: "closed" });
        ctx.run("invoice", null);
      },
    },
    onResult: { invoice: (_state, _, ctx) => ctx.update({ status: "invoiced" }) },
  });
  const invariant = defineInvariant({
    doc: "An invoice has all additions.",
    always(view) {
      if (view.entities(tab).values().some(({ late }) => late > 0)) throw new Error("not invoiced");
    },
  });
  return { agents: [till, tab], invariant };
}

/** A booking expires after an hour. The bug confirms it nevertheless when the answer comes. */
function bookings(hasBug: boolean, durable: boolean): Service {
  const booking = defineAgent({
    ...common,
    type: "booking",
    requests: { go: "ok" },
    asks: { add: "ok" },
    timers: ["expire"],
    durable: z.object({ steps: z.array(z.string()).default([]) }),
    on: {
      go({ durable: { steps } }, { key }, ctx) {
        ctx.answer(ok);
        if (steps.length > 0) return;
        ctx.update({ steps: ["asked"] });
        ctx.setAlarm("expire", ctx.wallNow + dayMs / 24);
        ctx.askTo(agentId("seat"), { type: "add", key }, { durable, timeoutMs: dayMs });
      },
    },
    onAnswer: {
      add({ durable: { steps } }, _, ctx) {
        ctx.clearAlarm("expire");
        if (hasBug || steps.length === 1) ctx.update({ steps: [...steps, "confirmed"] });
      },
    },
    onTimeout: { add() {} },
    onTimer: { expire: ({ durable }, ctx) => ctx.update({ steps: [...durable.steps, "expired"] }) },
  });
  const seat = defineAgent({
    ...common,
    type: "seat",
    requests: { add: "ok" },
    durable: z.object({}),
    on: { add: (_state, _, ctx) => ctx.answer(ok) },
  });
  const invariant = defineInvariant({
    doc: "A booking ends in one way.",
    always(view) {
      for (const { steps } of view.entities(booking).values()) {
        if (steps.length > 2) throw new Error(steps.join(", "));
      }
    },
  });
  return { agents: [booking, seat], invariant };
}

/** A run waits a week for its approval. The bug takes an approval for granted once it is sent. */
function approvals(hasBug: boolean): Service {
  const approval = defineWorkflow({
    type: "approval",
    input: z.null(),
    output: z.boolean(),
    signals: { approve: z.object({}) },
    *run(flow) {
      return (yield* flow.race([flow.signal("approve"), flow.sleep(7 * dayMs)])) !== undefined;
    },
  });
  const { start, approve, run } = approval.protocol;
  const clerk = defineAgent({
    ...common,
    type: "clerk",
    protocol: { ...protocol, start, approve, run },
    requests: { go: "ok" },
    asks: { start: "run", approve: "run" },
    durable: z.object({ hasStarted: z.boolean().default(false), isSure: z.boolean().optional() }),
    on: {
      go({ durable }, { key }, ctx) {
        ctx.answer(ok);
        if (durable.hasStarted) return;
        ctx.update({ hasStarted: true });
        ctx.askTo(agentId("approval"), { type: "start", key, input: null }, { durable: true });
      },
    },
    onAnswer: {
      start: (_state, _, ctx) =>
        void ctx.askTo(agentId("approval"), { type: "approve", key: ctx.key }, { durable: true }),
      approve: (_state, _, ctx) => ctx.update({ isSure: hasBug }),
    },
  });
  const invariant = defineInvariant({
    doc: "What a clerk is sure of is approved.",
    always(view) {
      for (const [key, { output }] of view.entities(approval)) {
        if (output === false && view.entities(clerk).get(key)?.isSure) throw new Error("expired");
      }
    },
  });
  return { agents: [clerk, approval], invariant };
}

const bugs: readonly (readonly [string, (hasBug: boolean) => Service, RegExp])[] = [
  ["a question between the receiver's alarm and its activity's result", tabs, /not invoiced/],
  ["an answer after the asker's alarm", (bug) => bookings(bug, true), /expired, confirmed/],
  ["a plain answer after the asker's alarm", (bug) => bookings(bug, false), /expired, confirmed/],
  ["a signal after the run's timeout", approvals, /expired/],
];

// The second agent of a service is on the box 127.0.0.1:11.
const places = {
  "on one box": { place: { box: "127.0.0.1:11" } },
  "between boxes": {},
  "from three boxes": { isReplicated: true },
};

for (const [where, place] of Object.entries(places)) {
  for (const [bug, serviceOf, failure] of bugs) {
    Deno.test(`questionRace finds ${bug} ${where}`, () => {
      const runs = runsOf({ ...serviceOf(true), ...place }, 30, "questionRace");
      assertMatch(failureOf(runs), failure);
    });
  }

  slow.test(`services without these bugs pass questionRace ${where}`, () => {
    for (const [bug, serviceOf] of bugs) {
      const runs = [...runsOf({ ...serviceOf(false), ...place }, 10, "questionRace")];
      assertEquals(failureOf(runs), "");
      assert(runs.some(({ counters }) => "fault.questionRace" in counters), bug);
    }
  });
}

slow.test("a shrunk run keeps questionRace, and its story names the alarm", async () => {
  const service = { ...tabs(true), ...places["on one box"] };
  const failed = runsOf(service, 30, "questionRace").find(({ failure }) => failure);
  assert(failed !== undefined);
  const scenario = scenarioOf(service);
  const given = changesFor(scenario, BigInt(failed.seed), "questionRace");
  const { changes, result } = await shrink(scenario, BigInt(failed.seed), given, { seedsMax: 0 });
  assertEquals(result.counters["fault.questionRace"], 1);
  assertMatch(
    serviceStoryOf(scenario, result, changes)?.tell(40).map(({ text }) => text).join("\n") ?? "",
    /question add.* is held up until the alarm close.* is due in tab/,
  );
});

Deno.test("questionRace can be spared, also with slowReceiver", () => {
  for (const spared of ["questionRace", "slowReceiver"]) {
    const service = { ...tabs(true), faults: { spares: [spared] } };
    assertEquals([...runsOf(service, 20, "questionRace")], []);
  }
});
