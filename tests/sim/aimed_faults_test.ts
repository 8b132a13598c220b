// Each fault that is aimed at work finds its kind of bug without any other fault, and lets the mended service pass.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import type { AskOptions } from "../../core/contract/agent.ts";
import type { AimedFault } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { failureOf, runsOf, type Service } from "./service_grid.ts";
import { verySlow } from "../rigs/slow.ts";

const hourMs = 3_600_000;
const keyed = z.object({ key: z.string() });
const parts = {
  keyedBy: "key",
  protocol: { go: keyed, take: keyed, ok: z.object({}) },
  record: z.object({ status: z.string() }),
  durable: () => ({ status: "new" }),
  apply: (durable: { status: string }, { status }: { status: string }) =>
    void (durable.status = status),
} as const;

/** An order is charged. A reminder is due after a minute. */
function shop({ attempts = Infinity, expires = false }): Service {
  const order = defineAgent({
    ...parts,
    type: "order",
    requests: { go: "ok" },
    timers: ["remind"],
    activities: { charge: { input: z.null(), output: z.null(), attempts } },
    on: {
      go({ durable }, _, ctx) {
        ctx.answer({ type: "ok" });
        if (durable.status !== "new") return;
        ctx.append({ status: "paying" });
        ctx.setAlarm("remind", ctx.wallNow + 60_000);
        ctx.run("charge", null);
      },
    },
    onResult: {
      charge({ durable }, { ok }, ctx) {
        if (durable.status === "paying") ctx.append({ status: ok ? "paid" : "failed" });
        ctx.clearAlarm("remind");
      },
    },
    onTimer: { remind: (_, ctx) => void (expires && ctx.append({ status: "expired" })) },
  });
  const bank = defineStandIn({
    name: "bank",
    agent: order,
    state: () => new Set<string>(),
    activities: { charge: (charged, _, { key = "" }) => (charged.add(key), null) },
  });
  const invariant = defineInvariant({
    doc: "What is charged is paid.",
    atEnd(view) {
      for (const [key, { status }] of view.entities(order)) {
        if (view.standIn(bank).has(key) && status !== "paid") {
          throw new Error(`charged, but ${status}`);
        }
      }
    },
  });
  return { agents: [order], invariant, standIns: { order: bank } };
}

/** A booking asks for its seat, at once or after a timer. */
function tickets(options: AskOptions, waits = false): Service {
  const booking = defineAgent({
    ...parts,
    type: "booking",
    strict: false,
    requests: { go: "ok" },
    asks: { take: "ok" },
    timers: ["later"],
    on: {
      go({ durable }, { key }, ctx) {
        ctx.answer({ type: "ok" });
        if (durable.status !== "new") return;
        ctx.append({ status: "asking" });
        if (waits) ctx.setTimer("later", 20);
        else ctx.askTo(agentId("seat"), { type: "take", key }, options);
      },
    },
    onTimer: {
      later: (_, ctx) => void ctx.askTo(agentId("seat"), { type: "take", key: ctx.key }, options),
    },
    onAnswer: { take: (_state, _, ctx) => ctx.append({ status: "seated" }) },
    onTimeout: { take: (_state, _, ctx) => ctx.append({ status: "timed out" }) },
  });
  const seat = defineAgent({
    ...parts,
    type: "seat",
    requests: { take: "ok" },
    on: { take: (_state, _, ctx) => ctx.answer({ type: "ok" }) },
  });
  const invariant = defineInvariant({
    doc: "Each booking gets its seat.",
    eventually: (view) =>
      view.entities(booking).values().find(({ status }) => status !== "seated")?.status ?? true,
  });
  return { agents: [booking, seat], invariant };
}

const dayMs = 24 * hourMs;
const bugs: readonly (readonly [AimedFault, string, Service, RegExp])[] = [
  ["outage", "3 attempts", shop({ attempts: 3 }), /charged, but failed/],
  ["outage", "50 attempts", shop({ attempts: 50 }), /charged, but failed/],
  ["alarmRace", "an alarm that ignores the charge", shop({ expires: true }), /but expired/],
  ["slowReceiver", "a timeout of a second", tickets({ timeoutMs: 1000 }), /: timed out/],
  [
    "slowReceiver",
    "a timeout of a day",
    tickets({ durable: true, timeoutMs: dayMs }),
    /: timed out/,
  ],
  ["busyCrash", "a plain question", tickets({}), /asking/],
  ["busyCrash", "a plain timer", tickets({ durable: true }, true), /asking/],
];

for (const isReplicated of [false, true]) {
  const where = isReplicated ? "on three boxes" : "on one box";
  for (const [fault, bug, service, failure] of bugs) {
    Deno.test(`${fault} finds ${bug} ${where}`, () => {
      assertMatch(failureOf(runsOf({ ...service, isReplicated }, 20, fault)), failure);
    });
  }

  verySlow.test(`services without these bugs pass each aimed fault ${where}`, () => {
    for (const fault of new Set(bugs.map(([fault]) => fault))) {
      const service = ["outage", "alarmRace"].includes(fault)
        ? shop({})
        : tickets({ durable: true });
      const runs = [...runsOf({ ...service, isReplicated }, 12, fault)];
      assertEquals(failureOf(runs), "");
      assert(runs.some(({ counters }) => `fault.${fault}` in counters), fault);
    }
  });
}

Deno.test("an outage uses up 1,000 attempts, and plays only a few of them", () => {
  const runs = [...runsOf(shop({ attempts: 1000 }), 20, "outage")];
  assertMatch(failureOf(runs), /charged, but failed/);
  const failed = Math.max(...runs.map(({ counters }) => counters["note.activity.failed"] ?? 0));
  assert(failed > 10 && failed < 200, `${failed} attempts have failed`);
});

Deno.test("an aimed fault can be spared, and a crash strikes only victims", () => {
  for (const [fault, , service] of bugs) {
    assertEquals([...runsOf({ ...service, faults: { spares: [fault] } }, 20, fault)], []);
  }
  const faults = { victims: ["seat"] };
  assertEquals(failureOf(runsOf({ ...tickets({}), faults }, 20, "busyCrash")), "");
});
