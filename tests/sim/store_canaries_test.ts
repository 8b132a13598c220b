// The rules of a store are broken in turn, and the simulation of an agent with `keyedBy` must notice. With the rules as they
// are, the same seeds find nothing.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { defineAgent } from "ovid";
import { defineInvariant } from "ovid/sim";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import type { StoreRules } from "../../core/host/store/rules.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { searchSize } from "../rigs/search_size.ts";
import { keyAfter } from "../../core/store.ts";
import { verySlow } from "../rigs/slow.ts";

const till = defineAgent({
  type: "till",
  doc: "Takes each bill once, and later writes its receipt.",
  keyedBy: "key",
  protocol: { bill: z.object({ key: z.string(), bill: z.string() }), taken: z.object({}) },
  requests: { bill: "taken" },
  timers: ["receipt"],
  record: z.object({ bill: z.string(), isReceipt: z.boolean() }),
  durable: () => ({ bills: [] as string[], receipts: [] as string[] }),
  apply: ({ bills, receipts }, { bill, isReceipt }) =>
    void (isReceipt ? receipts : bills).push(bill),
  on: {
    bill(_state, { bill }, ctx) {
      ctx.append({ bill, isReceipt: false });
      ctx.setAlarm("receipt", ctx.wallNow + 50, bill);
      ctx.answer({ type: "taken" });
    },
  },
  onTimer: { receipt: (_state, ctx, bill = "") => ctx.append({ bill, isReceipt: true }) },
});

const once = defineInvariant({
  doc: "Each bill is taken once, and has one receipt.",
  atEnd(view) {
    for (const { bills, receipts } of view.entities(till).values()) {
      const isRight = new Set(bills).size === bills.length &&
        bills.toSorted().join() === receipts.toSorted().join();
      if (!isRight) throw new Error(`bills ${bills} have the receipts ${receipts}`);
    }
  },
});

const oneBox = { box: "127.0.0.1:1" };
const threeBoxes = { boxes: ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] };

/** A store counts only after a snapshot, and few requests lead to none. */
const busy = { clients: [3, 4], requests: [60, 100] };

/** The first of these seeds that fails, with its failure. */
function firstCaught(
  storeRules: Partial<StoreRules>,
  seeds: Iterable<bigint>,
  home: object = oneBox,
) {
  const { grid } = parseGrid(JSON.stringify({ it: { type: "./it.ts", ...home } }), "");
  assert(grid !== undefined);
  const messages = [{
    message: { type: "bill", key: "{key}", bill: "{value}" },
    answers: ["taken"],
  }];
  const scenario = gridScenario({
    name: "till",
    grid,
    definitions: withParts(new Map([["./it.ts", till], ["vr_client", vrClient]]), grid),
    simulation: simulationSchema.parse({
      workload: { type: "mail", to: "it", messages, ...home === oneBox ? busy : { keys: [5, 30] } },
    }),
    invariants: [{ name: "once", invariant: once }],
  });
  for (const seed of seeds) {
    const { failure } = runScenario({ ...scenario, storeRules }, seed, { brief: true });
    if (failure !== undefined) return { seed, failure };
  }
}

const differs = /differs from|different states|have the receipts/;

const canaries: readonly [
  what: string,
  rules: Partial<StoreRules>,
  failure: RegExp,
  seed: number,
  home?: object,
][] = [
  ["a flush before the journal's sync", { mayFlush: () => true }, /newer than the journal/, 17],
  [
    "a position written apart from its rows",
    {
      transactionsOf: (changes) =>
        [true, false].map((isRow) => changes.filter(([table]) => (table !== "meta") === isRow)),
    },
    /have the receipts/,
    1,
  ],
  ["a changed entity evicted", { mayForget: () => true }, /have the receipts/, 5],
  [
    "a record applied again after a scan",
    { positionAfterScan: (before) => before },
    differs,
    73,
    threeBoxes,
  ],
  ["a row missed by a scan", { resumeAt: keyAfter }, differs, 12, threeBoxes],
  ["a log cut before a copy has read it", { hasRecordsAfter: () => true }, differs, 8, threeBoxes],
];

for (const [what, rules, failure, recorded, home] of canaries) {
  Deno.test(`canary: ${what} is noticed within 200 seeds`, () => {
    const caught = firstCaught(rules, canarySeeds(recorded, 200), home);
    assert(caught !== undefined, "nothing was noticed");
    assertMatch(caught.failure, failure);
    assertEquals(firstCaught({}, [caught.seed], home), undefined);
  });
}

verySlow.test("with the rules as they are, no seed loses or doubles a bill", () => {
  const seeds = Array.from({ length: searchSize(10, 500) }, (_, index) => BigInt(index + 1));
  assertEquals(firstCaught({}, seeds), undefined);
  for (const consensus of ["vr", "paxos"]) {
    assertEquals(
      firstCaught({}, seeds.slice(0, seeds.length / 2), { ...threeBoxes, consensus }),
      undefined,
    );
  }
});

Deno.test("a run waits for the alarm of a request that follows the restart of all boxes", () => {
  assertEquals(firstCaught({}, [16n], threeBoxes), undefined);
});
