// The simulation of a user's grid notices if `boxes` or `shard` change what an agent does.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { type ExecutorRules, executorRules } from "../../agents/replicated/rules.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";

const key = z.string();

const store = defineAgent({
  type: "store",
  doc: "Keeps values by key.",
  protocol: {
    put: z.object({ key, value: z.string() }),
    ask: z.object({ key, about: key }),
    tell: z.object({ key, client: z.string() }),
    value: z.object({ value: z.string().nullable() }),
    poison: z.object({ key }),
    end: z.object({ key }),
  },
  record: z.object({ key, value: z.string() }),
  durable: () => ({ values: new Map<string, string>() }),
  apply: ({ values }, { key, value }) => void values.set(key, value),
  on: {
    put(_state, { key, value }, ctx) {
      ctx.append({ key, value });
      ctx.reply({ type: "value", value });
    },
    ask(_state, { about }, ctx) {
      ctx.sendTo(ctx.self, { type: "tell", key: about, client: ctx.from });
    },
    tell({ durable }, { key, client }, ctx) {
      ctx.sendTo(agentId(client), { type: "value", value: durable.values.get(key) ?? null });
    },
    poison() {
      throw new Error("Poisoned");
    },
    end: (_state, _message, ctx) => ctx.fail("Ended"),
  },
});

const put = {
  message: { type: "put", key: "{key}", value: "{value}" },
  operation: { kind: "put", key: "{key}", value: "{value}" },
  answers: { value: { kind: "stored" } },
};

const ask = {
  message: { type: "ask", key: "{key}", about: "{otherKey}" },
  operation: { kind: "get", key: "{otherKey}" },
  answers: { value: { kind: "value", value: "{reply.value}" } },
};

const failing = (type: string, answers: object = { "ovid.failed": null }) => (
  { message: { type, key: "{key}" }, operation: { kind: "get", key: "{key}" }, answers }
);

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  box: { box: boxes[0] },
  boxes: { boxes },
  shard: { boxes, shard: { by: "key", into: 3 } },
};

function scenarioOf(
  home: object,
  messages: object[],
  broken: Partial<ExecutorRules> = {},
): Scenario {
  const { grid } = parseGrid(JSON.stringify({ agents: { it: { type: "./it.ts", ...home } } }), "");
  assert(grid !== undefined);
  const own = new Map<string, AgentDefinition>([["./it.ts", store], [vrClient.type, vrClient]]);
  const simulation = simulationSchema.parse({
    workload: { type: "mail", to: "it", keys: [2, 4], messages },
    model: "kv",
    faults: { spares: ["duplicate"] },
  });
  const definitions = withParts(own, grid, { ...executorRules, ...proxyRules, ...broken });
  return gridScenario({ name: "store", grid, definitions, simulation, invariants: [] });
}

function firstFailure(scenario: Scenario, seeds: number): string | undefined {
  for (let seed = 1n; seed <= seeds; seed++) {
    const { failure } = runScenario(scenario, seed, { brief: true });
    if (failure !== undefined) return failure;
  }
}

Deno.test("canary: a shard that keeps its messages to its own name is noticed", () => {
  const broken = scenarioOf(homes.shard, [put, ask], { leavesShard: () => false });
  assertMatch(firstFailure(broken, 200) ?? "", /not linearizable/);
  assertEquals(firstFailure(scenarioOf(homes.shard, [put, ask]), 3), undefined);
});

for (const [name, home] of Object.entries(homes)) {
  Deno.test(`with ${name}, an agent goes on after requests that are meant to fail`, () => {
    const scenario = scenarioOf(home, [put, ask, failing("poison")]);
    const runs = [1n, 2n, 3n].map((seed) => runScenario(scenario, seed));
    assertEquals(runs.flatMap(({ failure }) => failure ?? []), []);
    assert(runs.some(({ counters }) => (counters["answered.poison"] ?? 0) > 5));
    assert(runs.some(({ counters }) => counters["fault.snapshot"] !== undefined));
  });

  Deno.test(`canary: with ${name}, a request that stops the agent is noticed`, () => {
    const failure = firstFailure(scenarioOf(home, [put, failing("end")]), 200);
    assertMatch(failure ?? "", /was stopped for a client's message: Ended/);
  });
}

Deno.test("a request that is not meant to fail still fails the run", () => {
  const messages = [failing("poison", put.answers)];
  const meant = { ...put, answers: { ...put.answers, "ovid.failed": null } };
  for (const home of [homes.box, homes.boxes]) {
    assertMatch(firstFailure(scenarioOf(home, messages), 200) ?? "", /faulted: Poisoned/);
  }
  assertMatch(
    firstFailure(scenarioOf(homes.box, [meant, ...messages]), 200) ?? "",
    /A handler threw for .*"poison".*: Poisoned/,
  );
});
