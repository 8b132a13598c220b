// Promises of the host about requests, alarms and activities are broken in turn, from outside, and the simulation of an
// agent that relies on them must notice. With the host as it is, the same seeds find nothing.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { defineAgent } from "ovid";
import { defineInvariant, defineStandIn } from "ovid/sim";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { type ExecutorRules, executorRules } from "../../agents/replicated/rules.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import {
  formatLedgerRecord,
  isLedgerRecord,
  type LedgerRecord,
  parseLedgerRecord,
} from "../../core/host/records/ledger.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";

const till = defineAgent({
  type: "till",
  doc: "Takes each bill once: it charges for it, and later writes its receipt.",
  protocol: { bill: z.object({ bill: z.string() }), taken: z.object({}) },
  requests: { bill: "taken" },
  activities: { charge: { input: z.string(), output: z.null() } },
  timers: ["receipt"],
  record: z.string(),
  durable: () => ({ lines: [] as string[] }),
  apply: ({ lines }, line) => void lines.push(line),
  on: {
    bill(_state, { bill }, ctx) {
      ctx.append(`bill ${bill}`);
      ctx.run("charge", bill);
      ctx.setAlarm("receipt", ctx.wallNow + 50, bill);
      ctx.answer({ type: "taken" });
    },
  },
  onResult: { charge() {} },
  onTimer: { receipt: (_state, ctx, bill) => ctx.append(`receipt ${bill}`) },
});

const bank = defineStandIn({
  name: "bank",
  agent: till,
  state: () => new Map<string, string>(),
  activities: {
    charge(bills, bill, { idempotencyKey }) {
      bills.set(idempotencyKey, `charge ${bill}`);
      return null;
    },
  },
});

const once = defineInvariant({
  doc: "Each bill is taken, charged and receipted once.",
  atEnd(view) {
    const lines = view.of(till).flatMap(({ state }) => state.durable.lines);
    const all = [...lines, ...view.standIn(bank).values()];
    const twice = all.find((line, at) => all.indexOf(line) < at);
    if (twice !== undefined) throw new Error(`twice: ${twice}`);
  },
});

interface Breakage {
  readonly isOnOneBox?: true;
  readonly sendBeforeSync?: true;
  readonly rules?: Partial<ExecutorRules>;
  /** The records of the ledger that never reach the group. */
  readonly drops?: (record: LedgerRecord) => boolean;
}

/** The client by which an executor commits its records, except that it leaves some out. */
function forgetful(drops: NonNullable<Breakage["drops"]>): AgentDefinition {
  const { on } = vrClient as AgentDefinition;
  const isKept = (text: string) => !isLedgerRecord(text) || !drops(parseLedgerRecord(text));
  // The leader's store counts the ledger's records, so one without effect takes the place of each.
  const sent = (text: string) => isKept(text) ? text : formatLedgerRecord(["ended", "nothing"]);
  const invoke: typeof on[string] = (state, message, ctx) => {
    const operation = fieldsOf(fieldsOf(fieldsOf(message).command).operation);
    const { records } = operation;
    if (Array.isArray(records)) Object.assign(operation, { records: records.map(sent) });
    return on.invoke?.(state, message, ctx);
  };
  return { ...vrClient, on: { ...on, invoke } };
}

/** The first of these seeds that fails, with its failure. */
function firstCaught(
  { isOnOneBox, sendBeforeSync, rules, drops }: Breakage,
  seeds: Iterable<bigint>,
) {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const it = { type: "./it.ts", ...isOnOneBox ? { box: boxes[0] } : { boxes } };
  const { grid } = parseGrid(JSON.stringify({ agents: { it } }), "");
  assert(grid !== undefined);
  const types = new Map<string, AgentDefinition>([
    ["./it.ts", till],
    [vrClient.type, drops === undefined ? vrClient : forgetful(drops)],
  ]);
  const messages = [{ message: { type: "bill", bill: "{value}" }, answers: ["taken"] }];
  const scenario = gridScenario({
    name: "till",
    grid,
    definitions: withParts(types, grid, { ...executorRules, ...proxyRules, ...rules }),
    simulation: simulationSchema.parse({ workload: { type: "mail", to: "it", messages } }),
    invariants: [{ name: "once", invariant: once }],
    standIns: { it: bank },
  });
  for (const seed of seeds) {
    const broken = { ...scenario, sendBeforeSync: sendBeforeSync ?? false };
    const { failure } = runScenario(broken, seed, { brief: true });
    if (failure !== undefined) return { seed, failure };
  }
}

const canaries: readonly [what: string, breakage: Breakage, twice: string, seed?: number][] = [
  ["an activity started before its sync", { isOnOneBox: true, sendBeforeSync: true }, "charge", 2],
  ["an activity started before its commit", { rules: { mayLeave: () => true } }, "charge", 6],
  ["an answer forgotten at a failover", { drops: ([kind]) => kind === "served" }, "bill", 2],
  [
    "an alarm fired twice",
    {
      drops: ([kind, id]) => kind === "ended" && id.startsWith("alarm"),
    },
    "receipt",
    2,
  ],
];

for (const [what, breakage, twice, recorded = 1] of canaries) {
  Deno.test(`canary: ${what} is noticed within 100 seeds`, () => {
    const caught = firstCaught(breakage, canarySeeds(recorded, 100));
    assert(caught !== undefined, "nothing was noticed");
    // A crash that takes back a charge which has started also leaves it without a result.
    assertMatch(
      caught.failure,
      new RegExp(`twice: ${twice} |activity ${twice} .* not had its result`),
    );
    const whole = breakage.isOnOneBox ? { isOnOneBox: breakage.isOnOneBox } : {};
    assertEquals(firstCaught(whole, [caught.seed]), undefined);
  });
}
