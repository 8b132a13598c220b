// Runs that list and count, against a plain model: under all faults, and while the shards change.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { pick, randomInteger, seededRandom } from "../../core/random.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { simulate, SimulationError } from "../../sim/mod.ts";
import { runScenario } from "../../sim/search/run.ts";
import { SimulatedPlacement } from "../property/lists/placements.ts";
import { verySlow } from "../rigs/slow.ts";
import { SyncedValues } from "./synced_values.ts";

const items = defineAgent({
  type: "item",
  keyedBy: "key",
  protocol: {
    put: z.object({ key: z.string(), color: z.string() }),
    get: z.object({ key: z.string() }),
    view: z.object({ value: z.string() }),
  },
  requests: { put: null },
  queries: { get: "view" },
  fromClients: ["put"],
  durable: z.object({ color: z.string().default(""), value: z.string().default("") }),
  index: ({ color }) => ({ color }),
  on: {
    put: (_, { key, color }, ctx) => ctx.update({ color, value: key }),
    get: ({ durable }) => durable,
  },
});

const report = defineWorkflow({
  type: "report",
  calls: { items },
  input: z.object({ color: z.string(), offset: z.int(), limit: z.int() }),
  output: z.any(),
  index: ({ color }) => ({ color }),
  *run(flow, { color, offset, limit }) {
    const [{ entities }, count, counts] = yield* flow.all([
      flow.list("items", { where: { color }, offset, limit, ask: { type: "get" } }),
      flow.count("items", { where: { color } }),
      flow.countBy("items", "color"),
    ]);
    const counted = counts.find(({ value }) => value === color)?.count ?? 0;
    return { keys: entities.map(({ answer }) => answer.value), count, counted };
  },
});

const colors = ["red", "blue"];

/**
 * One writer adds items in the order of their keys, so each state has a prefix of them. A run must
 * see those that were acknowledged before its start, and none that a quorum has not synced.
 */
function play({ world, random, safetyMs, violated }, quorum: number) {
  const synced = new SyncedValues();
  world.observe((event) => synced.observe(event));
  const written: { key: string; color: string }[] = [];
  let [acked, runs, answered, running] = [0, 0, 0, 0];
  function repeat(act: (next: () => void) => void): void {
    const next = () => {
      if (world.now >= safetyMs) return void running--;
      world.at(world.now + 200 * random(), () => act(() => (answered++, next())));
    };
    running++;
    next();
  }
  repeat((next) => {
    written.push({ key: `value${1000 + written.length}`, color: pick(random, colors) });
    world.operator.ask("items", { type: "put", ...written.at(-1) }, ({ type, why }) => {
      if (type !== "done") violated(`A write has failed: ${why}`);
      acked++;
      next();
    });
  });
  for (const color of colors) {
    repeat((next) => {
      const [offset, limit] = [randomInteger(random, 0, 3), pick(random, [2, 1000])];
      const before = acked;
      const start = { type: "start", key: `r${++runs}`, input: { color, offset, limit } };
      world.operator.ask("report", { ...start, wait: true }, ({ output, ...rest }) => {
        if (output === undefined) violated(`A run has failed: ${JSON.stringify(rest)}`);
        const states = written.map((_, at) => at + 1).concat(0)
          .filter((length) =>
            length >= before &&
            (length <= acked || synced.copiesOf(written[length - 1].key) >= quorum)
          )
          .map((length) => written.slice(0, length).filter((each) => each.color === color));
        const keysOf = (state) => state.slice(offset, offset + limit).map(({ key }) => key);
        // Shards answer at different moments, so a page may have only some of the later writes.
        const [least, most] = [states.reduce(shorter), states.reduce(longer)];
        const isRight = keysOf(least).every((key, at) => output.keys[at] === key) &&
          output.keys.length <= limit &&
          output.keys.every((key) => most.slice(offset).some((each) => each.key === key)) &&
          [output.count, output.counted].every((n) => n >= least.length && n <= most.length);
        if (!isRight) violated(`No state explains ${JSON.stringify([start, output, least])}`);
        next();
      });
    });
  }
  return { committed: () => answered, done: () => running === 0 };
}

const shorter = (a, b) => a.length <= b.length ? a : b;
const longer = (a, b) => a.length >= b.length ? a : b;

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const [one, other, three] = [{ box: boxes[0] }, { box: boxes[1] }, { boxes }];
const inShards = (into: number) => ({ boxes, shard: { by: "key", into } });

function failureOf([ofItems, ofRuns]: readonly object[], seed: number, workflow = report) {
  const agents = {
    items: { type: "./item.ts", ...ofItems },
    report: { type: "./report.ts", ...ofRuns },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const types = new Map([...builtIns, ["./item.ts", items], ["./report.ts", workflow]]);
  const scenario = gridScenario({
    name: "reports",
    grid,
    definitions: withParts(types, grid),
    simulation: simulationSchema.parse({ workload: "./reports.ts" }),
    workload: { sizes: {}, play: (stage) => play(stage, "boxes" in ofItems ? 2 : 1) },
    invariants: [],
  });
  return runScenario(scenario, BigInt(seed), { brief: true }).failure;
}

const placements = {
  "one box": [one, one],
  "two single boxes": [one, other],
  "three boxes": [three, three],
  "shards, from one box": [inShards(3), one],
  "one box, from shards": [one, inShards(2)],
  "shards": [inShards(3), inShards(2)],
};

for (const [where, places] of Object.entries(placements)) {
  Deno.test(`a run's lists have the acknowledged writes under faults, on ${where}`, () => {
    for (let seed = 1; seed <= 3; seed++) assertEquals(failureOf(places, seed), undefined);
  });
}

Deno.test("canary: a step that takes the first part of a list for the whole is noticed", () => {
  const take = report.onAnswer["ovid.list"];
  const hasty = (state, [{ next: _, ...part }], ...rest) => take(state, [part], ...rest);
  const broken = Object.freeze({ ...report, onAnswer: { ...report.onAnswer, "ovid.list": hasty } });
  assertMatch(failureOf(placements["one box"], 1, broken) ?? "", /No state explains/);
});

Deno.test("a refusal fails the step, wherever the agents are", () => {
  const lister = defineWorkflow({
    type: "lister",
    calls: { items },
    input: z.any(),
    output: z.any(),
    run: (flow, options) => flow.list("items", options),
  });
  const refused = [{ after: "nonsense" }, { where: { colour: "red" } }, { where: { color: 1 } }];
  for (const place of [one, three, inShards(3)]) {
    const grid = new SimulatedPlacement([place, inShards(2)], items, seededRandom(1n), { lister });
    for (const [at, input] of refused.entries()) {
      const start = { type: "start", key: `r${at}`, input, wait: true };
      const [{ status, error }] = grid.askDuring(start, () => {}, "lister");
      assertEquals(status, "failed");
      assertMatch(error, /(after|where): /);
    }
  }
});

Deno.test("a story shows a list as a step, and its refusal", async () => {
  const careless = defineWorkflow({
    type: "careless",
    calls: { items },
    input: z.null(),
    output: z.int(),
    *run(flow) {
      const count = yield* flow.count("items");
      try {
        return yield* flow.count("items", { where: { colour: "red" } });
      } catch (error) {
        flow.expect(error);
        throw new Error(`refused after ${count}`);
      }
    },
  });
  const agents = { items: { type: items, ...one }, careless: { type: careless, ...one } };
  const failing = () => simulate({ agents }, { runs: 2, without: "all", shrink: false });
  const { message } = await assertRejects(failing, SimulationError);
  assertMatch(message, /step 2: count items: .*colour[^]*no field "colour"/);
});

verySlow.test("a run's long counts are exact through crashes and changes of the shards", () => {
  const places = [one, inShards(2), inShards(3)];
  const grid = new SimulatedPlacement(places, items, seededRandom(1n), { report });
  const all = Array.from({ length: 1200 }, (_, at) => `k${1000 + at}`);
  for (let from = 0; from < all.length; from += 300) {
    grid.send(all.slice(from, from + 300).map((key) => ({ type: "put", key, color: "red" })));
  }
  const input = { color: "red", offset: 3, limit: 2 };
  let runs = 0;
  const start = () => ({ type: "start", key: `r${++runs}`, input, wait: true });
  const answers = grid.askDuring(start, () => {
    while (grid.change()) {
      grid.disturb();
      grid.wait(200);
    }
  }, "report");
  assert(answers.length > 2);
  for (const { output } of answers) {
    assertEquals(output, { keys: all.slice(3, 5), count: 1200, counted: 1200 });
  }
});
