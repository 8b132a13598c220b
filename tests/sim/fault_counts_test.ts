// Reports name the faults of a failing run by their counts, so a fault that is never counted would
// strike unseen. One that never strikes has no count either.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { faultTable } from "../../sim/faults/fault_table.ts";
import { runScenario } from "../../sim/search/run.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { scenarioOf as changeOf } from "../rigs/change.ts";
import { scenarioOf } from "./service_grid.ts";
import { moveFromOnlyBox } from "./wrong_file_trials.ts";

const keyed = z.object({ key: z.string() });
const protocol = { go: keyed, take: keyed, ok: z.object({}) };

/** Has each kind of work that a fault can aim at. */
const order = defineAgent({
  type: "order",
  keyedBy: "key",
  protocol,
  requests: { go: "ok" },
  asks: { take: "ok" },
  timers: ["remind"],
  activities: { charge: { input: z.null(), output: z.null(), attempts: 3 } },
  durable: z.object({ count: z.int().default(0) }),
  on: {
    go({ durable }, { key }, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.setAlarm("remind", ctx.wallNow + 60_000);
      ctx.run("charge", null);
      ctx.askTo(agentId("stock"), { type: "take", key }, { durable: true, timeoutMs: 90_000 });
      ctx.answer({ type: "ok" });
    },
  },
  onResult: { charge() {} },
  onTimer: { remind() {} },
  onAnswer: { take() {} },
  onTimeout: { take() {} },
});

const stock = defineAgent({
  type: "stock",
  protocol,
  requests: { take: "ok" },
  on: { take: (_state, _, ctx) => ctx.answer({ type: "ok" }) },
  onStop() {},
});

const bank = defineStandIn({
  name: "bank",
  agent: order,
  state: () => null,
  activities: { charge: () => null },
});

const scenarios = [
  scenarioOf({
    agents: [order, stock],
    invariant: defineInvariant({ doc: "Anything may happen.", atEnd() {} }),
    standIns: { order: bank },
    isReplicated: true,
    faults: { adds: ["cancelWork", "resolveWork"] },
  }),
  changeOf(moveFromOnlyBox),
];

Deno.test("each fault with steps strikes, and is counted as fault.NAME", () => {
  const uncounted = new Set(faultNames.filter((kind) => "steps" in faultTable[kind]));
  for (let seed = 1n; seed <= 200n && uncounted.size > 0; seed++) {
    for (const scenario of scenarios) {
      const { counters, failure } = runScenario(scenario, seed);
      assertEquals(failure, undefined, `seed ${seed} of ${scenario.name}`);
      for (const kind of uncounted) if (`fault.${kind}` in counters) uncounted.delete(kind);
    }
  }
  assertEquals([...uncounted], [], "Count these faults, or add a scenario to which they apply");
});
