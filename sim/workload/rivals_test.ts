import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineWorkflow } from "../../mod.ts";
import { Rivals } from "./rivals.ts";

Deno.test("Rivals aims a request at the deadline of a workflow that no client has asked", () => {
  const definition = defineWorkflow({
    type: "chase",
    input: z.null(),
    output: z.null(),
    *run(flow) {
      yield* flow.sleep(1000);
      return null;
    },
  });
  const clock = { agreed: 0 };
  let onEvent, onStep;
  const world = {
    now: 0,
    grid: { agents: new Map([["chases", { id: "chases", type: "chase", box: "b", attrs: {} }]]) },
    handlers: { observe() {} },
    observe: (observer) => onEvent = observer,
    at: (_, act) => act(),
    timeOfDay: () => clock,
    isUp: () => true,
    inboxOf: () => ({ stall() {} }),
  };
  const observeSteps = (observer) => onStep = observer;
  const aims = [];
  new Rivals({ world, observeSteps, random: () => 0, count() {} }).clients
    .push({ askAt: (aim) => aims.push(aim) > 0 });
  const step = { self: "chases", scope: { key: "k" }, instance: { definition } };
  onStep({}, step)([{ method: "setAlarm", text: '["sleep", 1000]' }]);
  onEvent({ kind: "wake", box: "b" });
  assertEquals(aims, []);
  clock.agreed = 1000;
  onEvent({ kind: "wake", box: "b" });
  assertEquals(aims, [{ agent: "chases", key: "k" }]);
});
