import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { builtInScenarios } from "../../sim/scenarios/registry.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { runScenario } from "../../sim/search/run.ts";
import { defineScenario } from "../../sim/search/scenario.ts";
import { traceRun } from "./trace.ts";
import { slow } from "../../tests/rigs/slow.ts";

slow.test("traceRun() has all events of the run, its calls, and what led to each answer", () => {
  const scenario = builtInScenarios.get("kvs");
  assert(scenario !== undefined);
  const { events } = runScenario(scenario, 1n);
  const trace = traceRun(scenario, 1n, {});
  assertEquals([trace.head.verdict, trace.events.length], ["fine", events]);
  assert(trace.calls.some(({ returnUs }) => returnUs !== undefined));
  const answer = trace.events.findLastIndex(({ kind }) => kind === "output");
  const kinds: string[] = [];
  for (let at: number | undefined = answer; at !== undefined; at = trace.events[at]?.cause) {
    kinds.push(trace.events[at]?.kind ?? "");
  }
  assertEquals([kinds[0], kinds.at(-1)], ["output", "input"]);
  assert(kinds.includes("mail"), `${kinds}`);
});

Deno.test("traceRun() shows the state in which a run has failed, and what was on its way", () => {
  const protocol = { greet: z.object({}) };
  const one = defineAgent({
    ...{ type: "one", protocol, routes: ["friend"], on: {} },
    start: (_state, ctx) => ctx.send("friend", { type: "greet" }),
  });
  const other = defineAgent({
    ...{ type: "other", protocol, init: () => ({ greeted: false }) },
    on: {
      greet(state, _greet, ctx) {
        state.greeted = true;
        ctx.reply({ type: "greet" });
      },
    },
  });
  const scenario = defineScenario({
    ...{ name: "greeting", doc: "No agent may be greeted.", sizes: {}, definitions: [one, other] },
    grid: () =>
      plainGrid({
        one: { type: "one", box: "b1", routes: { friend: ["other"] } },
        other: { type: "other", box: "b2" },
      }),
    play: ({ world, violated }) => ({
      committed: () => 1,
      done() {
        const { greeted }: { greeted?: boolean } = Object(world.inspect(agentId("other"))?.state);
        return greeted === true ? violated("somebody was greeted") : false;
      },
    }),
  });
  const { head, events } = traceRun(scenario, 1n, { without: ["loss"] });
  assertEquals(head.failure, "somebody was greeted");
  assertEquals(events.at(-2)?.changes, { other: [[["greeted"], true]] });
  assertEquals(events.at(-1)?.fate, "flying", "the answer is on its way");
});
