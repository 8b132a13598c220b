// Each rule of an agent on several boxes is broken in turn, and the simulation that the agent would have on one box must
// notice. With all rules in force, the same seeds find nothing.

import { assert, assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { type ExecutorRules, executorRules } from "../../agents/replicated/rules.ts";
import { type ProxyRules, proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type Sharding, shardOf } from "../../core/grid/shard.ts";
import counter from "../rigs/plain_counter/counter.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { defineInvariant, type Invariant } from "../../sim/checks/invariant.ts";
import { runScenario } from "../../sim/search/run.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { searchSize } from "../rigs/search_size.ts";

/** Keeps one value. A request to read it appends nothing. */
const register = defineAgent({
  type: "register",
  doc: "Keeps a value.",
  protocol: {
    put: z.object({ value: z.string() }),
    get: z.object({}),
    value: z.object({ value: z.string().nullable() }),
  },
  record: z.object({ value: z.string() }),
  durable: (): { value: string | null } => ({ value: null }),
  apply: (durable, { value }) => void (durable.value = value),
  on: {
    put(state, { value }, ctx) {
      ctx.append({ value });
      ctx.reply({ type: "value", value: state.durable.value });
    },
    get: (state, _message, ctx) => ctx.reply({ type: "value", value: state.durable.value }),
  },
});

/** Keeps a value for each key. */
const registers = defineAgent({
  type: "registers",
  doc: "Keeps values by key.",
  protocol: {
    put: z.object({ key: z.string(), value: z.string() }),
    get: z.object({ key: z.string() }),
    value: z.object({ value: z.string().nullable() }),
  },
  record: z.object({ key: z.string(), value: z.string() }),
  durable: () => ({ values: new Map<string, string>() }),
  apply: ({ values }, { key, value }) => void values.set(key, value),
  on: {
    put(_state, { key, value }, ctx) {
      ctx.append({ key, value });
      ctx.reply({ type: "value", value });
    },
    get(state, { key }, ctx) {
      ctx.reply({ type: "value", value: state.durable.values.get(key) ?? null });
    },
  },
});

/** Rings once for each request, a while later, whatever happens in between. */
const alarm = defineAgent({
  type: "alarm",
  doc: "Rings once for each request.",
  protocol: { set: z.object({ alarm: z.string() }), done: z.object({}) },
  timers: ["ring"],
  record: z.object({ alarm: z.string(), rings: z.boolean() }),
  durable: () => ({ rung: new Map<string, number>() }),
  apply({ rung }, { alarm, rings }) {
    rung.set(alarm, (rung.get(alarm) ?? 0) + (rings ? 1 : 0));
  },
  start(state, ctx) {
    for (const [alarm, times] of state.durable.rung) {
      if (times === 0) ctx.setTimer("ring", 50, alarm);
    }
  },
  on: {
    set(state, { alarm }, ctx) {
      if (!state.durable.rung.has(alarm)) ctx.append({ alarm, rings: false });
      ctx.setTimer("ring", 50, alarm);
      ctx.reply({ type: "done" });
    },
  },
  onTimer: {
    ring(state, ctx, alarm = "") {
      if (state.durable.rung.get(alarm) === 0) ctx.append({ alarm, rings: true });
    },
  },
});

const ringsOnce = defineInvariant({
  doc: "No alarm rings twice.",
  always(view) {
    for (const { state } of view.of(alarm)) {
      for (const [name, times] of state.durable.rung) {
        if (times > 1) throw new Error(`${name} has rung ${times} times`);
      }
    }
  },
});

type Rules = ExecutorRules & ProxyRules;

/** An agent, and what its grid would say of it on one box. */
interface Trial {
  readonly agent: AgentDefinition;
  readonly messages: readonly unknown[];
  readonly model?: string;
  readonly invariant?: Invariant;
  /** How long an executor waits until it does not know whether its records are committed; default 10 s. */
  readonly deadlineMs?: number;
  readonly shard?: Sharding;
}

const additions: Trial = {
  agent: counter,
  messages: [{
    message: { type: "add", amount: "{amount}" },
    operation: { kind: "add", amount: "{amount}" },
    answers: { total: { kind: "total", total: "{reply.value}" } },
  }],
  model: "counter",
};

const reads: Trial = {
  agent: register,
  messages: [
    {
      message: { type: "put", value: "{value}" },
      operation: { kind: "put", key: "register", value: "{value}" },
      answers: { value: { kind: "stored" } },
    },
    {
      message: { type: "get" },
      operation: { kind: "get", key: "register" },
      answers: { value: { kind: "value", value: "{reply.value}" } },
    },
  ],
  model: "kv",
};

const keys: Trial = {
  agent: registers,
  messages: [
    {
      message: { type: "put", key: "{key}", value: "{value}" },
      answers: { value: { kind: "stored" } },
    },
    {
      message: { type: "get", key: "{key}" },
      answers: { value: { kind: "value", value: "{reply.value}" } },
    },
  ].map((each) => ({ ...each, operation: { ...each.message, kind: each.message.type } })),
  model: "kv",
  shard: { by: "key", into: 4 },
};

const alarms: Trial = {
  agent: alarm,
  messages: [{ message: { type: "set", alarm: "{value}" }, answers: ["done"] }],
  invariant: ringsOnce,
};

/** The first of so many seeds that finds something that must never happen. */
function firstCaught(
  { agent, messages, model, invariant, deadlineMs = 10_000, shard }: Trial,
  rules: Partial<Rules>,
  seeds: Iterable<bigint>,
): bigint | undefined {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  const { grid } = parseGrid(
    JSON.stringify({ agents: { it: { type: "./it.ts", boxes, shard } } }),
    "",
  );
  assert(grid !== undefined);
  for (const { type, attrs } of grid.agents.values()) {
    if (type === vrClient.type) Object.assign(attrs, { deadlineMs });
  }
  const scenario = gridScenario({
    name: agent.type,
    grid,
    definitions: withParts(
      new Map([["./it.ts", agent], [vrClient.type, vrClient]]),
      grid,
      { ...executorRules, ...proxyRules, ...rules },
    ),
    simulation: simulationSchema.parse({
      workload: { type: "mail", to: "it", messages },
      ...model === undefined ? {} : { model },
      faults: { spares: ["duplicate"] },
    }),
    invariants: invariant === undefined ? [] : [{ name: "invariant", invariant }],
  });
  for (const seed of seeds) {
    const { verdict, failure } = runScenario(scenario, seed, { brief: true });
    if (verdict === "safety") return seed;
    assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
  }
}

const canaries: readonly [what: string, trial: Trial, rules: Partial<Rules>, seed?: number][] = [
  [
    "an answer that leaves before its records are committed",
    additions,
    { mayLeave: () => true },
    5,
  ],
  ["a read at a deposed leader", reads, {
    mayLeave: (isCommitted, appends) => isCommitted || appends === 0,
  }, 6],
  ["a request that is executed by two executors", { ...additions, deadlineMs: 200 }, {
    mayReturn: () => true,
  }, 2],
  ["a shard map that differs between boxes", keys, {
    shardOf: (value, into, proxy) => shardOf(`${value}${proxy}`, into),
  }],
  ["a timer that survives its leader", alarms, { isLatest: () => true }, 40],
];

for (const [what, trial, rules, recorded = 1] of canaries) {
  Deno.test(`canary: ${what} is noticed`, () => {
    const seed = firstCaught(trial, rules, canarySeeds(recorded, 1000));
    assert(seed !== undefined, "nothing was noticed in 1000 seeds");
    const others = Array.from({ length: searchSize(4, 200) }, (_, index) => BigInt(index + 1));
    assertEquals(firstCaught(trial, {}, new Set([seed, ...others])), undefined);
  });
}
