// What happens late in a run finds its kind of bug, and lets the mended service pass: time that passes with nothing
// pending, requests and crashes after long waits, and results for entities that are gone.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { makePlan } from "../../sim/search/plan.ts";
import { runScenario } from "../../sim/search/run.ts";
import { serviceStoryOf } from "../../sim/report/service_story.ts";
import { formatEvent } from "../../sim/world/event.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { verySlow } from "../rigs/slow.ts";
import { failureOf, runsOf, scenarioOf, type Service } from "./service_grid.ts";

const dayMs = 86_400_000;
const parts = {
  protocol: { go: z.object({ key: z.string() }), ok: z.object({}) },
  requests: { go: "ok" },
  durable: z.object({ status: z.string().default("new"), since: z.int().default(0) }),
} as const;

/** A seat is held for a day. Its invariant allows not one millisecond more. */
function holds({ setsAlarm = true }): Service {
  const seat = defineAgent({
    ...parts,
    keyedBy: "key",
    type: "seat",
    timers: ["expire"],
    onTimer: { expire: (_, ctx) => ctx.update({ status: "new" }) },
    on: {
      go({ durable }, _, ctx) {
        ctx.answer({ type: "ok" });
        if (durable.status === "held") return;
        ctx.update({ status: "held", since: ctx.wallNow });
        if (setsAlarm) ctx.setAlarm("expire", ctx.wallNow + dayMs);
      },
    },
  });
  const invariant = defineInvariant({
    doc: "No hold is older than its limit.",
    always(view) {
      for (const { status, since } of view.entities(seat).values()) {
        if (status === "held" && view.wallNow - since >= dayMs) throw new Error("held too long");
      }
    },
  });
  return { agents: [seat], invariant };
}

/** A deposit matures after a month. A request then pays it out, with or without an idempotency key. */
function deposits({ isIdempotent = true }): Service {
  const deposit = defineAgent({
    ...parts,
    keyedBy: "key",
    type: "deposit",
    timers: ["mature"],
    activities: { pay: { input: z.null(), output: z.null(), attempts: Infinity } },
    on: {
      go({ durable: { status } }, _, ctx) {
        ctx.answer({ type: "ok" });
        if (status === "new") {
          ctx.update({ status: "locked" });
          ctx.setAlarm("mature", ctx.wallNow + 30 * dayMs);
        } else if (status === "mature") {
          ctx.update({ status: "paid" });
          ctx.run("pay", null);
        }
      },
    },
    onTimer: { mature: (_, ctx) => ctx.update({ status: "mature" }) },
    onResult: { pay() {} },
  });
  const bank = defineStandIn({
    name: "bank",
    agent: deposit,
    state: () => new Map<string, string>(),
    activities: {
      pay: (paid, _, { idempotencyKey, key = "" }) => (
        paid.set(isIdempotent ? idempotencyKey : `${paid.size}`, key), null
      ),
    },
  });
  const invariant = defineInvariant({
    doc: "A deposit is paid once.",
    always(view) {
      const paid = [...view.standIn(bank).values()];
      if (new Set(paid).size < paid.length) throw new Error("paid twice");
    },
  });
  return { agents: [deposit], invariant, standIns: { deposit: bank } };
}

/** An account is deleted while its mail is being sent. */
function accounts({ checksState = true }): Service {
  const account = defineAgent({
    ...parts,
    keyedBy: "key",
    type: "account",
    activities: { mail: { input: z.null(), output: z.null() } },
    on: {
      go({ durable }, _, ctx) {
        ctx.answer({ type: "ok" });
        ctx.run("mail", null);
        if (durable.status === "new") ctx.update({ status: "open" });
        else ctx.delete();
      },
    },
    onResult: {
      mail({ durable }, _, ctx) {
        if (!checksState || durable.status !== "new") ctx.update({ status: "mailed" });
      },
    },
  });
  return { agents: [account], invariant: defineInvariant({ doc: "Anything goes.", atEnd() {} }) };
}

for (const isReplicated of [false, true]) {
  const where = isReplicated ? "on three boxes" : "on one box";
  const test = isReplicated ? verySlow.test : Deno.test;

  test(`longIdle finds a missing alarm ${where}`, () => {
    const runs = runsOf({ ...holds({ setsAlarm: false }), isReplicated }, 20, "longIdle");
    assertMatch(failureOf(runs), /held too long/);
  });

  verySlow.test(`an alarm that is set is never blamed for skipped time ${where}`, () => {
    const runs = [...runsOf({ ...holds({}), isReplicated }, isReplicated ? 6 : 30)];
    assertEquals(failureOf(runs), "");
    assert(runs.some(({ counters }) => "fault.longIdle" in counters));
  });

  test(`busyCrash finds a double payment that needs a request after a month ${where}`, () => {
    const runs = runsOf({ ...deposits({ isIdempotent: false }), isReplicated }, 20, "busyCrash");
    const failed = runs.find(({ failure }) => failure !== undefined);
    assertMatch(failed?.failure ?? "", /paid twice/);
    for (const mark of ["asked after a skip", "fault.busyCrash.late"]) {
      assert(failed?.counters[mark], mark);
    }
  });

  verySlow.test(`most runs with busyCrash meet a late activity, and pass ${where}`, () => {
    const runs = [...runsOf({ ...deposits({}), isReplicated }, 10, "busyCrash")];
    assertEquals(failureOf(runs), "");
    const met = runs.filter(({ counters }) => "fault.busyCrash.activity" in counters);
    assert(met.length > runs.length / 2, `${met.length} of ${runs.length}`);
  });

  test(`a result that stores a deleted entity is noted, and fails no run ${where}`, () => {
    const service = { ...accounts({ checksState: false }), isReplicated };
    const [scenario, lines] = [scenarioOf(service), [] as string[]];
    const { verdict, counters } = runScenario(scenario, 2n, {
      observer: (event) => void (event.kind === "note" && lines.push(formatEvent(event))),
    });
    assertEquals(verdict, "fine");
    assertMatch(
      lines.join("\n"),
      /account: onResult.mail of key\d+ stores the deleted entity again/,
    );
    assertEquals(
      scenario.advice?.((mark) => mark in counters)[0],
      "Deleted entities were stored again by: onResult.mail of account",
    );
  });
}

Deno.test("a result that leaves a deleted entity alone is not noted", () => {
  const scenario = scenarioOf(accounts({}));
  for (const seed of [1n, 2n, 3n]) {
    const { counters } = runScenario(scenario, seed);
    assertEquals(scenario.advice?.((mark) => mark in counters), []);
  }
});

Deno.test("longIdle is left out with idle", () => {
  const service = holds({ setsAlarm: false });
  assertEquals([...runsOf({ ...service, faults: { spares: ["idle"] } }, 20, "longIdle")], []);
  const plans = [1n, 2n, 3n, 4n, 5n, 6n].map((seed) =>
    makePlan(scenarioOf(service), seed, { without: ["idle"] })
  );
  assert(plans.every(({ schedule }) => schedule.every(({ act }) => act.kind !== "longIdle")));
});

/** The story of the first seed that fails with no other fault than `longIdle`. */
function storyOf(service: Service): string {
  const scenario = scenarioOf(service);
  const changes = { without: faultNames.filter((kind) => kind !== "idle" && kind !== "longIdle") };
  for (let seed = 1n; seed <= 20n; seed++) {
    const result = runScenario(scenario, seed, { changes });
    if (result.failure) {
      return serviceStoryOf(scenario, result, changes)?.tell(20).map(({ text }) => text).join(
        "\n",
      ) ?? "";
    }
  }
  return "";
}

Deno.test("the story of a missing alarm ends with the time that has passed", () => {
  assertMatch(storyOf(holds({ setsAlarm: false })), /\(.* pass\) the run fails$/);
});

Deno.test("a story marks the step that stores a deleted entity again", () => {
  const service = accounts({ checksState: false });
  const invariant = defineInvariant({
    doc: "The run fails at its end.",
    atEnd: () => assert(false),
  });
  assertMatch(
    storyOf({ ...service, invariant }),
    /returns null => update .*; \(stores the deleted/,
  );
});
