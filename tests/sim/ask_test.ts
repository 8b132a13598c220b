// Agents that ask by ctx.ask(), under every fault: the till of the examples and its counter on three boxes, and the same
// two written without durable questions and requests. Each part that makes a question of those count exactly once is left
// out in turn, which must be noticed.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { withParts } from "../../agents/replicated/definitions.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import counted from "../../examples/own_agent/counted_once.ts";
import exampleCounter from "../../examples/own_agent/my_counter.ts";
import exampleTill from "../../examples/own_agent/till.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import counter from "../rigs/by_hand/my_counter.ts";
import till from "../rigs/by_hand/till.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { searchSize } from "../rigs/search_size.ts";

const tillGrid = Deno.readTextFileSync(
  new URL("../../examples/own_agent/till.json", import.meta.url),
);

interface Cast {
  readonly till?: AgentDefinition;
  readonly counter?: AgentDefinition;
}

/** A grid's simulation, perhaps with other agents than the examples. */
function scenarioOf(agents: Cast = {}, text = tillGrid, invariants = [countedOnce]) {
  const { grid, draft } = parseGrid(text, "grid.json");
  assert(grid !== undefined);
  const own = new Map<string, AgentDefinition>([
    ["./till.ts", agents.till ?? till],
    ["./my_counter.ts", agents.counter ?? counter],
    ["./relay.ts", relay],
    [vrClient.type, vrClient],
  ]);
  return gridScenario({
    ...{ name: "ask", grid, definitions: withParts(own, grid), invariants },
    simulation: simulationSchema.parse(draft.simulation),
  });
}

/** Runs it with the first seeds. */
function run(seeds: number, ...parts: Parameters<typeof scenarioOf>) {
  const scenario = scenarioOf(...parts);
  return Array.from({ length: seeds }, (_, index) => runScenario(scenario, BigInt(index + 1)));
}

/** Whether one of the first 20 seeds has this verdict. */
function catches(agents: Cast, verdict: string, recorded = 1): boolean {
  const scenario = scenarioOf(agents);
  return canarySeeds(recorded, 20).some((seed) => runScenario(scenario, seed).verdict === verdict);
}

const countedOnce = { name: "counted once", invariant: counted };

/** Passes additions on to a counter, and its answers back. */
const relay = defineAgent({
  type: "relay",
  protocol: {
    plus: z.object({ id: z.int(), amount: z.int() }),
    sum: z.object({ id: z.int(), total: z.int() }),
    add: z.object({ id: z.int(), amount: z.int() }),
    total: z.object({ id: z.int(), total: z.int() }),
  },
  routes: ["counter"],
  asks: { add: "total" },
  on: { plus: (_state, { amount }, ctx) => void ctx.ask("counter", { type: "add", amount }) },
  onAnswer: { add: (_state, [{ total }], ctx) => ctx.answer({ type: "sum", total }) },
});

Deno.test("each sale of the example's till counts once, whatever fails", () => {
  const results = run(searchSize(8, 100), { till: exampleTill, counter: exampleCounter });
  assertEquals(results.find(({ verdict }) => verdict !== "fine"), undefined);
  assert(results.some(({ counters }) => counters["note.request.repeated"]));
});

Deno.test("each question of an agent counts once, whatever fails", () => {
  const results = run(40);
  assertEquals(results.find(({ verdict }) => verdict !== "fine"), undefined);
  const reached = (mark: string) => results.filter(({ counters }) => counters[mark]).length;
  assert(reached("note.ask.again") > 10 && reached("note.ask.late") > 5);
});

Deno.test("an agent on three boxes asks as one on a single box does, and answers who asked it", () => {
  const grid = {
    agents: {
      relay: {
        ...{ type: "./relay.ts", routes: { counter: ["counter"] } },
        boxes: ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"],
      },
      counter: { type: "./my_counter.ts", box: "127.0.0.1:5004" },
    },
    simulation: {
      workload: {
        ...{ type: "mail", to: "relay" },
        messages: [{
          message: { type: "plus", id: "{id}", amount: "{amount}" },
          operation: { kind: "add", amount: "{amount}" },
          answers: { sum: { kind: "total", total: "{reply.total}" } },
        }],
      },
      model: "counter",
      faults: { spares: ["duplicate"] },
    },
  };
  const results = run(searchSize(10, 200), {}, JSON.stringify(grid), []);
  assertEquals(results.find(({ verdict }) => verdict !== "fine"), undefined);
  assert(results.some(({ counters }) => counters["note.ask.again"]));
});

Deno.test("canary: a question that is never repeated stays without an answer", () => {
  const once = { ...till, onTimer: { ...till.onTimer, "ask.again": () => {} } };
  assert(catches({ till: once }, "liveness", 12));
});

Deno.test("canary: a question that its agent does not repeat after a crash stays without an answer", () => {
  const { start: _, ...forgetful } = till;
  assert(catches({ till: forgetful }, "liveness", 2));
});

Deno.test("canary: a receiver that forgets what it has answered counts a question twice", () => {
  const forgetful: AgentDefinition = {
    ...counter,
    apply(durable, record) {
      counter.apply?.(durable, record);
      Reflect.get(Object(durable), "answers").clear();
    },
  };
  assert(catches({ counter: forgetful }, "safety"));
});
