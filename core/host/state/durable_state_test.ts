import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";
import { savepointLengthMax } from "./durable_state.ts";

/** An agent without `keyedBy` that has served 5,000 requests. */
function meter(ballast: unknown = "") {
  const counts = { applied: 0, requests: 0 };
  const definition = defineAgent({
    type: "meter",
    protocol: { act: z.object({ acts: z.array(z.string()) }), total: z.object({ total: z.int() }) },
    requests: { act: "total" },
    timers: ["due"],
    record: z.int(),
    durable() {
      const sum = { total: 0 };
      return { sum, same: sum, ballast };
    },
    apply({ sum }, amount) {
      sum.total += amount;
      counts.applied++;
    },
    on: {
      act({ durable }, { acts }, ctx) {
        ctx.append(1);
        if (acts.includes("set")) ctx.setAlarm("due", ctx.wallNow + 100);
        if (acts.includes("clear")) ctx.clearAlarm("due");
        if (!acts.includes("wait")) ctx.answer({ type: "total", total: durable.same.total });
        if (acts.includes("throw")) throw new Error("no such customer");
        if (acts.includes("promise")) return Promise.resolve() as never;
      },
    },
    onTimer: {
      due(_, ctx) {
        ctx.answer({ type: "total", total: 0 });
        throw new Error("not yet");
      },
    },
  });
  const agent = new Stepper(definition, {}, { stores: new MapStores() });
  agent.options = { checks: false };
  agent.restart();
  const act = (...acts: string[]) =>
    agent.request("ann", ++counts.requests, { type: "act", acts }).at(-1)?.total;
  while (counts.requests < 5000) act();
  return { agent, act, counts };
}

Deno.test("DurableState: a throw applies only recent records again, also after a throw or a start", () => {
  const { agent, act, counts } = meter();
  for (const restarts of [false, false, true]) {
    if (restarts) agent.restart();
    counts.applied = 0;
    act("throw");
    assert(counts.applied < 2500, `${counts.applied} records were applied`);
  }
  assertEquals(act(), 5001);
  assertEquals(agent.request("ann", 7, { type: "act", acts: [] })[0]?.total, 7);
});

Deno.test("DurableState: after a throw, the state and the ledger are those of the journal", () => {
  const { agent, act } = meter();
  const throws = [
    () => act("set", "throw"),
    () => (act("set", "wait"), act("clear", "throw")),
    () => agent.advance(200),
    () => act("promise"),
  ];
  for (const fail of throws) {
    fail();
    assertEquals(agent.errors.splice(0).length, 1);
    const live = [agent.durable, agent.ledger];
    agent.restart();
    assertEquals(live, [agent.durable, agent.ledger]);
  }
});

Deno.test("DurableState: a state that has no savepoint is rebuilt from the journal", () => {
  for (const ballast of ["x".repeat(savepointLengthMax), [...Array(300).keys(), new class {}()]]) {
    const { act, counts } = meter(ballast);
    // The first steps were also replayed, by the check of a sample.
    counts.applied = 0;
    act("throw");
    assertEquals([act(), counts.applied], [5001, 5002]);
  }
});

Deno.test("DurableState: a default that no record has set is still implied after a throw", () => {
  const definition = defineAgent({
    type: "fees",
    protocol: { act: z.object({ throws: z.boolean() }), ok: z.object({}) },
    requests: { act: "ok" },
    durable: z.object({ fee: z.int().default(2) }),
    on: {
      act(state, { throws }, ctx) {
        if (throws) throw new Error("no such customer");
        recorded = definition.derived?.updates.recorded(state.durable);
        ctx.answer({ type: "ok" });
      },
    },
  });
  let recorded;
  const agent = new Stepper(definition, {}, { stores: new MapStores() });
  agent.request("ann", 1, { type: "act", throws: false });
  agent.restart();
  [false, true, false].forEach((throws, at) =>
    agent.request("ann", at + 2, { type: "act", throws })
  );
  assertEquals(recorded, {});
});
