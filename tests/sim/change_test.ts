// Changes of a running grid in the simulator. Those that move or divide agents have files of their own.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { configAgent } from "../../agents/config_agent/config_agent.ts";
import { checkDeterminism } from "../../sim/search/determinism.ts";
import { failChange, passChange, scenarioOf } from "../rigs/change.ts";
import { mixedChanges, plainChanges } from "./change_trials.ts";
import { verySlow } from "../rigs/slow.ts";

for (const [what, trial] of Object.entries({ ...plainChanges, ...mixedChanges })) {
  Deno.test(`a change ${what}`, async () => {
    await passChange(trial, 1);
  });
}

const small = plainChanges["adds an agent and its box"];

verySlow.test("boxes crash at every moment of a change, and so does the program that applies it", async () => {
  const scenario = scenarioOf(small);
  const counted = await passChange(small, 100, { sizes: { clients: 1, requests: 1 } });
  const moments = scenario.exposure({}).aims.flat().map(({ at }) => at);
  assertEquals(moments.length, 3 + 2 * 2 * 2);
  assertEquals(moments.filter((at) => counted(`crash when ${at}`) === 0), []);
  assert(counted("change.applyKilled") > 0);
});

Deno.test("a seed of a change gives the same run twice", () => {
  const scenario = scenarioOf(plainChanges["has a rival that adds something else"]);
  assertEquals(checkDeterminism(scenario, 3n).verdict, "fine");
});

const withParts = (object, parts) =>
  new Proxy(object, {
    get: (_, key) =>
      Object.hasOwn(parts, key) ? parts[key] : object[key]?.bind?.(object) ?? object[key],
  });

/** Keeps the progress of a change in memory alone. */
function forgetful(handler) {
  return (state, ...args) => {
    const append = (ctx) => (record) =>
      "progress" in record || "stage" in record
        ? configAgent.apply(state.durable, record)
        : ctx.append(record);
    const wrap = (ctx) =>
      withParts(ctx, {
        append: append(ctx),
        // The host would otherwise fail the step for its change in place.
        instance: withParts(ctx.instance, { guard: undefined, replaySample: undefined }),
      });
    return handler(state, ...args.map((each) => each?.append ? wrap(each) : each));
  };
}

Deno.test("canary: the plan is forgotten", () => {
  const all = (handlers) =>
    Object.fromEntries(Object.entries(handlers).map(([name, each]) => [name, forgetful(each)]));
  const broken = {
    configAgent: { ...configAgent, on: all(configAgent.on), onTimer: all(configAgent.onTimer) },
  };
  const { failure } = failChange({ ...small, broken }, 20);
  assertMatch(failure, /^Box \S+ has entered stage \d, and has forgotten that in a restart/);
});
