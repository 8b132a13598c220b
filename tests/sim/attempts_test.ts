// Attempts of activities in the simulator and the rig end as they do on real boxes.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { type AgentDefinition, defineAgent } from "ovid";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { World } from "../../sim/world/world.ts";
import { messageDepthMax } from "../../core/data/data.ts";
import { rig } from "../../sim/rig/rig.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import type { ConfigReport } from "../../agents/config_agent/protocol.ts";
import { builtIns } from "../../agents/registry.ts";
import { agentId } from "../../core/id.ts";
import { Applier } from "../../sim/rehearsal/change/applier.ts";
import { Plans, RunStages } from "../../sim/rehearsal/change/plans.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { applierName } from "../../sim/world/staging.ts";
import { a, b, c, d, written } from "../rigs/change.ts";
import { valueBytesMax } from "../../core/data/lengths.ts";

/** Runs three activities, one after another. */
const chain = defineAgent({
  type: "chain",
  protocol: {},
  activities: { link: { input: z.int(), output: z.any() } },
  record: z.string(),
  durable: () => ({ length: 0 }),
  apply: (durable) => void durable.length++,
  start({ durable }, ctx) {
    if (durable.length > 0) return;
    ctx.append("begun");
    ctx.run("link", 1);
  },
  on: {},
  onResult: {
    link(_, result, ctx, input) {
      ctx.append(result.ok ? "ok" : result.error);
      if (input < 3) ctx.run("link", input + 1);
    },
  },
});

const standInOf = (link: (input: number) => unknown) =>
  defineStandIn({
    name: "links",
    agent: chain,
    state: () => ({}),
    activities: { link: (_, input) => link(input) },
  });

/** The results of the chain in a world, and how often each link has acted. */
function chainIn(prepare: (world: World) => void, options = {}) {
  const acts: number[] = [];
  const results: string[] = [];
  const activities = { link: { ...chain.activities.link, attempts: 1, timeoutMs: 100 } };
  const link = (state, result, ctx, input) => {
    results.push(result.ok ? "ok" : result.error);
    chain.onResult.link(state, result, ctx, input);
  };
  const world = new World({
    grid: plainGrid({ chain: { type: "chain", box: a } }),
    definitions: new Map([["chain", { ...chain, activities, onResult: { link } }]]),
    standIns: { chain: standInOf((input) => acts.push(input)) },
    seed: 1n,
    checks: false,
    ...options,
  });
  prepare(world);
  world.start();
  world.runFor(10_000);
  return { acts, results };
}

Deno.test("in the simulator, a slow commit does not count against the timeout", () => {
  const disk = { sync: { minUs: 300_000, maxUs: 300_000 } };
  assertEquals(chainIn(() => {}, { disk }), { acts: [1, 2, 3], results: ["ok", "ok", "ok"] });
  const hangs = (world) => world.activities.troubleOf = () => ({ acts: false, hold() {} });
  assertEquals(chainIn(hangs, { disk }).results, Array(3).fill("it did not end within 100 ms"));
});

Deno.test("in the simulator, an interrupted attempt starts again, and counts as no failure", () => {
  let starts = 0;
  const { acts, results } = chainIn((world) =>
    world.activities.troubleOf = () =>
      ++starts <= 2 ? { acts: true, isInterrupted: true } : undefined
  );
  assertEquals({ acts, results }, { acts: [1, 1, 1, 2, 3], results: ["ok", "ok", "ok"] });
});

Deno.test("stand-ins and rig.finish() have the limits of a real result", () => {
  const tooLarge =
    "its result is too large: it has 4194305 bytes of JSON, expected at most 4194304";
  const cases: [unknown, string][] = [
    ["x".repeat(valueBytesMax - 2), "ok"],
    ["x".repeat(valueBytesMax - 1), tooLarge],
    [
      JSON.parse("[".repeat(messageDepthMax + 1) + "]".repeat(messageDepthMax + 1)),
      "nested deeper",
    ],
    [new Date(0), "it returned what is not JSON"],
  ];
  for (const [value, said] of cases) {
    const [played, steered] = [rig(chain, { standIn: standInOf(() => value) }), rig(chain)];
    steered.finish("link", value);
    for (const { appended, notes } of [played, steered]) {
      assertEquals(appended[1], said === "ok" ? said : undefined);
      if (said !== "ok") assertStringIncludes(JSON.stringify(notes), said);
    }
  }
});

Deno.test("attempts on several boxes have the schemas of a type that the grid names by its path", () => {
  const agents = { c: { type: "./chain.ts", boxes: ["127.0.0.1:1"] } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const types = new Map<string, AgentDefinition>([["./chain.ts", chain], [
    vrClient.type,
    vrClient,
  ]]);
  const definitions = withParts(types, grid);
  const standIns = { c: standInOf(() => null) };
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: 1n,
    standIns,
  });
  const emitters: unknown[] = [];
  world.activities.troubleOf = ({ emitter }) => void emitters.push(emitter?.activities);
  world.start();
  world.runFor(5000);
  assertEquals(emitters, Array(3).fill(chain.activities));
});

Deno.test("a simulated box that stops commits the result of its attempt, and starts no other", () => {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  for (let seed = 1n; seed <= 20n; seed++) {
    const agents = { c: { type: "chain", ...seed % 2n ? { boxes } : { box: boxes[0] } } };
    const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
    assert(grid !== undefined);
    const types: AgentDefinition[] = [chain, vrClient];
    const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
    const inputs: number[] = [];
    const standIns = { c: standInOf((input) => inputs.push(input)) };
    const world = new World({
      grid: asNew(grid, definitions),
      laterGrid: grid,
      definitions,
      seed,
      standIns,
    });
    const actors: string[] = [];
    let isDown = false;
    world.observe((event) => {
      if (event.kind === "note" && event.note.event === "activity.acts") actors.push(event.box);
      isDown ||= event.kind === "crash";
    });
    world.start();
    world.runUntil(() => actors.length > 0, { withinMs: 5000, what: "an attempt" });
    const [box = ""] = actors;
    world.stop(box);
    world.runUntil(() => isDown, { withinMs: 1000, what: "the box is down" });
    assertEquals(actors.filter((each) => each === box), [box]);
    world.start(box);
    world.runFor(5000);
    assertEquals(inputs, [1, 2, 3], `seed ${seed}`);
  }
});

/** Keeps two attempts running. */
const endless = defineAgent({
  type: "endless",
  protocol: {},
  activities: { link: { input: z.int(), output: z.any(), concurrency: 2, timeoutMs: 600_000 } },
  record: z.null(),
  durable: () => ({ hasBegun: false }),
  apply: (durable) => void (durable.hasBegun = true),
  start({ durable }, ctx) {
    if (durable.hasBegun) return;
    ctx.append(null);
    for (const input of [1, 2, 3]) ctx.run("link", input);
  },
  on: {},
  onResult: { link: (_, __, ctx, input) => void ctx.run("link", input + 3) },
});

/** Lets each attempt of agent `c` take `attemptMs`. Returns the growing list of their starts. */
function holdAttempts(world: World, attemptMs: number) {
  const starts: { box: string; input: unknown }[] = [];
  world.activities.troubleOf = ({ agent, box, start: { input } }) => {
    if (!agent.startsWith("c")) return undefined;
    starts.push({ box, input });
    return { acts: false, hold: (goOn) => world.at(world.now + attemptMs, goOn) };
  };
  return starts;
}

/** Keeps two attempts of `attemptMs` running, while the box that the agent belongs to restarts. */
function restartPreferredBox(attemptMs: number) {
  const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
  // An agent belongs to a box only if it shares its boxes with another.
  const agents = { c: { type: "endless", boxes }, d: { type: "chain", boxes } };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const types: AgentDefinition[] = [endless, chain, vrClient];
  const definitions = withParts(new Map(types.map((each) => [each.type, each])), grid);
  const standIn = standInOf(() => null);
  const standIns = { c: standIn, d: standIn };
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: 1n,
    standIns,
  });
  const starts = holdAttempts(world, attemptMs);
  world.start();
  world.runFor(2000);
  const home = starts.at(-1)?.box ?? "";
  world.crash(home);
  starts.length = 0;
  world.runFor(3000);
  world.start(home);
  return { world, starts, home };
}

Deno.test("a box that takes its agent back lets the running attempts end", () => {
  const { world, starts, home } = restartPreferredBox(3000);
  world.runFor(18_000);
  assertEquals([starts[0]?.box === home, starts.at(-1)?.box], [false, home]);
  const inputs = starts.map(({ input }) => input);
  assertEquals(inputs, [...new Set(inputs)]);
});

Deno.test("attempts start again if the box that has claimed their agent dies", () => {
  const { world, starts, home } = restartPreferredBox(4000);
  world.runFor(12_000);
  world.crash(home);
  const count = starts.length;
  world.runFor(2500);
  assertEquals(starts.length, count, "the attempts pause");
  world.runFor(2500);
  assertEquals(starts.length, count + 2);
});

Deno.test("a long attempt that a returning box cuts short does not count as a crash", () => {
  const { world, starts, home } = restartPreferredBox(500_000);
  const events = new Set<string>();
  world.observe((event) => void (event.kind === "note" && events.add(event.note.event)));
  world.runFor(18_000);
  assertEquals(starts.at(-1)?.box, home);
  world.crash(home);
  world.runFor(3000);
  assertEquals([starts.length, events.has("activity.set_aside")], [6, false]);
});

/** Runs `endless` in the first place, with attempts of 4 s. `apply` moves it to the second. */
function runEndless(places: readonly object[]) {
  const plans = new Plans({
    versions: places.map((place) => written({ c: { type: "endless", ...place } })),
    definitions: new Map([...builtIns, ["endless", endless]]),
  });
  const stages = new RunStages(plans, plainGrid({}), new Map());
  const world = new World({
    grid: stages.first,
    laterGrid: stages.first,
    stages,
    definitions: new Map(plans.grids.flatMap((grid) => [...plans.definitionsFor(grid)])),
    seed: 1n,
    standIns: { c: standInOf(() => null) },
  });
  const starts = holdAttempts(world, 4000);
  world.start();
  world.runFor(1000);
  function apply() {
    const { staging } = world;
    const [planned] = plans.changes;
    assert(staging !== undefined && planned !== undefined);
    const applier = new Applier({
      world,
      staging,
      planned,
      random: () => 0,
      name: agentId(`${applierName}1`),
      boxes: plans.boxes,
      messagesMax: Infinity,
      killed() {},
    });
    staging.onReport = (box, { message }) => applier.hear(box, message.report as ConfigReport);
  }
  function assertMovesWithoutRepeats() {
    world.runUntil(() => starts.at(-1)?.box !== a, { withinMs: 30_000, what: "a move" });
    world.runFor(1000);
    const inputs = starts.map(({ input }) => input);
    assertEquals([starts[0]?.box, inputs], [a, [...new Set(inputs)]]);
  }
  return { world, apply, assertMovesWithoutRepeats };
}

const moves = {
  "from a single box": [{ box: a }, { box: b }],
  "to a single box": [{ boxes: [a, b, c] }, { box: b }],
  "to other replicas": [{ boxes: [a, b, c] }, { boxes: [d, b, c] }],
  "to other replicas with Paxos": [a, d].map((box) => ({ boxes: [box, b, c], consensus: "paxos" })),
};

for (const [name, places] of Object.entries(moves)) {
  Deno.test(`a move ${name} lets the running attempts end`, () => {
    const run = runEndless(places);
    run.apply();
    run.assertMovesWithoutRepeats();
  });
}

Deno.test("a leader that leaves a slow disk lets the running attempts end", () => {
  const run = runEndless([{ boxes: [a, b, c], electionTimeoutMs: 1000 }, { box: b }]);
  run.world.dataOn(a).delay.set(300);
  run.assertMovesWithoutRepeats();
});

Deno.test("a stand-in gets an input that its schema has converted", () => {
  const dated = defineAgent({
    type: "dated",
    protocol: {},
    activities: { link: { input: z.coerce.date(), output: z.any() } },
    start: (_, ctx) => void ctx.run("link", 5),
    on: {},
    onResult: { link() {} },
  });
  const inputs: unknown[] = [];
  rig(dated, { standIn: standInOf((input) => inputs.push(input)) });
  assertEquals(inputs, [new Date(5)]);
});
