import { assert, assertEquals, assertGreater } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { gridScenario } from "../grid/scenario.ts";
import { measure, timesWithoutService } from "./measure.ts";
import { plainGrid } from "../world/plain_grid.ts";

/** Passes on half of its questions to a friend, who needs as many messages again. */
const clerk = defineAgent({
  type: "clerk",
  protocol: {
    near: z.object({ id: z.int() }),
    far: z.object({ id: z.int() }),
    done: z.object({ id: z.int() }),
    help: z.object({ id: z.int() }),
    helped: z.object({ id: z.int() }),
  },
  routes: ["friend"],
  asks: { help: "helped" },
  on: {
    near: (_state, { id }, ctx) => ctx.reply({ type: "done", id }),
    far: (_state, _message, ctx) => void ctx.ask("friend", { type: "help" }),
    help: (_state, _message, ctx) => ctx.answer({ type: "helped" }),
  },
  onAnswer: {
    help: (_state, _answers, ctx) => ctx.answer({ type: "done" }),
  },
});

Deno.test("measure() counts messages by type, and tells fast operations from slow ones", () => {
  const simulation = simulationSchema.parse({
    workload: {
      type: "mail",
      to: "a",
      messages: ["near", "far"].map((type) => ({
        message: { type, id: "{id}" },
        answers: ["done"],
      })),
    },
  });
  const scenario = gridScenario({
    name: "clerks",
    grid: plainGrid({
      a: { type: "clerk", box: "b1", routes: { friend: ["b"] } },
      b: { type: "clerk", box: "b2" },
    }),
    definitions: new Map([["clerk", clerk]]),
    simulation,
    invariants: [],
  });
  const { verdict, failed, types, messages, waits, kinds, answered, unanswered } = measure(
    scenario,
    [1n, 2n, 3n],
    { without: faultNames },
  );
  const { near, far } = kinds;
  assert(near !== undefined && far !== undefined, "both kinds were asked");
  assertEquals([verdict, failed, unanswered], ["fine", [], 0]);
  assertEquals(answered, near.answered + far.answered);
  assertEquals(types, {
    done: waits.answered,
    far: far.answered,
    help: far.answered,
    helped: far.answered,
    near: near.answered,
  });
  assertEquals(messages, 2 * waits.answered + 2 * (far.answered));
  assertGreater(far.medianMs, near.medianMs);
});
Deno.test("timesWithoutService() counts the time while a client waits, not that between requests", () => {
  const call = (invokeUs: number, returnUs: number | undefined) => ({
    client: "c",
    operation: null,
    result: null,
    invokeUs,
    returnUs,
  });
  const times = timesWithoutService([
    call(1_000, 3_000),
    // No client waits for 97 ms. Then one waits for 10 ms, while another is answered after 4.
    call(100_000, 110_000),
    call(102_000, 104_000),
    call(0, undefined),
  ]);
  assertEquals(times.sort((a, b) => a - b), [2, 4, 6]);
});
