// `unique` on several boxes: among uncommitted steps, across a failover, and for a workflow that asks.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { World } from "../../sim/world/world.ts";
import { a, b, c, written } from "../rigs/change.ts";
import { verySlow } from "../rigs/slow.ts";
import { agentIn } from "../../core/host/inner_view.ts";

const claim = z.object({ key: z.string(), name: z.enum(["x", "y"]).nullable() });
const protocol = { claim, claimLater: claim, ok: z.object({}) };

function rename(_, { name }, ctx) {
  ctx.update({ name });
  ctx.answer({ type: "ok" });
}

const user = defineAgent({
  type: "user",
  keyedBy: "key",
  protocol,
  requests: { claim: "ok", claimLater: "ok" },
  activities: { vet: { input: claim, output: z.null() } },
  durable: z.object({ name: z.string().nullable().default(null) }),
  index: ({ name }) => ({ name }),
  unique: ["name"],
  on: { claim: rename, claimLater: (_, { key, name }, ctx) => void ctx.run("vet", { key, name }) },
  onResult: { vet: (state, _, ctx, input) => rename(state, input, ctx) },
});

const signUp = defineWorkflow({
  type: "signUp",
  input: z.string(),
  output: z.string(),
  protocol,
  asks: { claim: "ok" },
  routes: ["users"],
  *run(flow, key) {
    try {
      return (yield* flow.ask("users", { type: "claim", key, name: "x" })).type;
    } catch (error) {
      const { code, field } = flow.expect(error);
      return `${code} ${field}`;
    }
  },
});

function programOf(more = {}, definition = user) {
  const { grid } = written({ users: { type: "./user.ts", boxes: [a, b, c] }, ...more });
  const types = { "./user.ts": definition, "./sign_up.ts": signUp, [vrClient.type]: vrClient };
  return { grid, definitions: withParts(new Map(Object.entries(types)), grid) };
}

function started(more = {}) {
  const { grid, definitions } = programOf(more, { ...user, activities: undefined });
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: 1n,
  });
  world.start();
  world.operator.list("users");
  const leader =
    world.grid.agents.values().find(({ id, type }) =>
      roleOf(type) === "executor" && agentIn(world.inspect(id))
    ).box;
  return { world, leader, followers: [a, b, c].filter((box) => box !== leader) };
}

function ask(world: World, agent: string, message) {
  let answer;
  world.operator.ask(agent, message, (given) => answer = given);
  world.runUntil(() => answer !== undefined);
  return answer;
}

Deno.test("a refusal for an uncommitted claim never leaves a leader that loses the claim", () => {
  const { world, leader, followers } = started();
  const [heard, notes] = [[], []];
  world.observe(({ note }) => void notes.push(note?.event));
  world.operator.boxes = [leader];
  for (const box of followers) world.cut(leader, box);
  const [giveUp] = ["ann", "bob"].map((key) =>
    world.operator.ask(
      "users",
      { type: "claim", key, name: "x" },
      ({ type }) => heard.push([key, type]),
    )
  );
  world.runFor(100);
  assertEquals([notes.includes("step.refused"), heard], [true, []]);
  giveUp();
  world.crash(leader);
  world.operator.boxes = followers;
  world.runUntil(() => heard.length > 0);
  assertEquals(heard, [["bob", "ok"]]);
});

Deno.test("a claim holds after a failover", () => {
  const { world, leader } = started();
  ask(world, "users", { type: "claim", key: "ann", name: "x" });
  world.crash(leader);
  assertEquals(ask(world, "users", { type: "claim", key: "bob", name: "x" }).code, "taken");
});

Deno.test("a workflow catches taken, with the field", () => {
  const { world } = started({
    runs: { type: "./sign_up.ts", box: a, routes: { users: ["users"] } },
  });
  for (const key of ["ann", "bob"]) {
    ask(world, "runs", { type: "start", key, input: key });
    world.runFor(1000);
  }
  const { items } = ask(world, "runs", { type: "ovid.list", ask: { type: "status" } });
  assertEquals(items.map(({ answer }) => answer.output), ["ok", "taken name"]);
});

/** The failures of some seeds with generated requests and faults, and how many steps they refused. */
function simulate(definition) {
  const simulation = simulationSchema.parse({});
  const scenario = gridScenario({
    name: "users",
    ...programOf({}, definition),
    simulation,
    invariants: [],
  });
  const play = (stage) => {
    const whole = scenario.play(stage);
    const conclude = () => {
      whole.conclude?.();
      const names = stage.world.operator.list("users").entities.flatMap(({ index }) =>
        index.name ?? []
      );
      if (new Set(names).size < names.length) stage.violated(`duplicates among ${names}`);
    };
    return { ...whole, conclude };
  };
  let refused = 0;
  const world = (world) =>
    world.observe(({ note }) => void (note?.event === "step.refused" && refused++));
  const failures = [1n, 2n, 3n].flatMap((seed) =>
    runScenario({ ...scenario, play }, seed, { world }).failure ?? []
  );
  return { failures, refused };
}

verySlow.test("under faults no duplicate arises, and a refusal fails no run", () => {
  const { failures, refused } = simulate(user);
  assertEquals(failures, []);
  assert(refused > 0);
});

verySlow.test("canary: without unique, the same runs make duplicates", () => {
  assertMatch(simulate({ ...user, unique: undefined }).failures.join(), /duplicates among/);
});
