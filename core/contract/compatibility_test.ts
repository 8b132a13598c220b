// One test for each rule that a rig can show. tests/releases/ has real boxes, and the data of the releases.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { gateway } from "../../agents/gateway/gateway.ts";
import { rig } from "../../sim/rig/rig.ts";
import { flowRig } from "../../tests/rigs/flows.ts";
import { parseGrid } from "../config/parse.ts";
import { defineAgent } from "../definitions/define.ts";
import { attrsOf } from "../host/handlers/instance.ts";

const offer = (parts) =>
  defineAgent({
    type: "offer",
    protocol: { set: z.object({ key: z.string(), to: z.any() }), is: z.object({ it: z.any() }) },
    requests: { set: "is" },
    on: {
      set({ durable }, { to }, ctx) {
        if (parts.record) ctx.append(to);
        else ctx.update({ it: to });
        ctx.answer({ type: "is", it: durable.it });
      },
    },
    ...parts,
  });

const set = (agent, to) => agent.request("ann", { type: "set", key: "k", to }).answer?.it;

for (const compatibility of ["0.1", "0.2", undefined]) {
  const isOld = compatibility === "0.1";
  const test = (name, body) => Deno.test(`compatibility ${compatibility} decides ${name}`, body);
  const started = (code, parts = {}) => {
    const run = flowRig(code, { compatibility, replays: true, ...parts });
    run.request("start", { input: 1 });
    return run;
  };

  test("whether a restart runs finally blocks", () => {
    const run = started(function* (flow, month) {
      try {
        yield* flow.run("a", month);
        return yield* flow.restart(month + 1);
      } finally {
        yield* flow.shield(flow.run("undo", month));
      }
    });
    run.finish("a");
    assertEquals(run.running(), [isOld ? "a 2" : "undo 1"]);
  });

  test("whether a second cancel interrupts an undo", () => {
    const run = started(function* (flow) {
      try {
        yield* flow.signal("yes");
      } finally {
        yield* flow.run("undo", "refund");
      }
    });
    run.request("cancel");
    run.request("cancel");
    assertEquals(run.running(), isOld ? ["undo refund"] : []);
  });

  test("whether force cancels children, and another input is reported", () => {
    const children = { other: { input: z.any(), output: z.any() } };
    const run = started((flow) => flow.child("other", 1), { children, replays: false });
    assertEquals(run.request("start", { input: 2 }).answer.otherInput, isOld ? undefined : true);
    run.agent.take();
    run.request("cancel", { force: true });
    assertEquals(run.agent.sent.some(({ to }) => to === "other"), !isOld);
  });

  test("whether an unusable result fails its activity", () => {
    for (const result of ["no number", () => {}]) {
      const run = started((flow) => flow.run("count", 1));
      run.finish("count", result);
      assertEquals(run.status().status, isOld ? "failed" : "running");
    }
  });

  test("whether a workflow reads an error as it was thrown, which no log does", () => {
    const run = started((flow) => flow.run("a", 1));
    run.fail("a", "see https://shop.example/confirm?order=seventeen");
    assertEquals(run.status().error.includes("seventeen"), isOld);
    const { detail } = run.agent.notes.find(({ event }) => event === "activity.failed");
    assertEquals(detail.error.includes("seventeen"), false);
  });

  test("whether an update transforms a value that equals the stored one, or warns once", () => {
    const cents = z.number().transform((euros) => euros * 100);
    const durable = z.object({ it: z.object({ cents }).optional() });
    const agent = rig(offer({ durable }), { compatibility, peers: ["ann"] });
    const warnings = () => agent.notes.filter(({ event }) => event === "state.transform_skipped");
    set(agent, { cents: 4 });
    set(agent, { cents: 5 });
    assertEquals(warnings(), []);
    set(agent, { cents: 500 });
    assertEquals(set(agent, { cents: 500 }), { cents: isOld ? 50_000 : 500 });
    assertEquals(warnings().map(({ detail }) => detail), isOld ? [] : [{ field: "it" }]);
  });

  test("whether a state may contradict its schema, in a step and after a restart", () => {
    for (const keyed of [{}, { keyedBy: "key" }]) {
      const durable = z.object({ it: z.enum(["open"]).optional() });
      const apply = (state, to) => void (state.it = to);
      const definition = offer({ durable, record: z.string(), apply, ...keyed });
      const agent = rig(definition, { compatibility, peers: ["ann"] });
      if (isOld) assertEquals(set(agent, "draft"), "draft");
      else assertThrows(() => set(agent, "draft"), TypeError, "Cannot append");
      agent.restart();
      assertEquals(set(agent, "open"), "open");
    }
  });

  test("the defaults of a gateway, and not what its entry says", () => {
    const read = (attrs) =>
      attrsOf({ compatibility, attrs: { port: 80, expose: ["a"], ...attrs } }, gateway);
    assertEquals([read({}).metrics, read({ metrics: true }).metrics], [!isOld, true]);
  });
}

Deno.test("a grid and a rig refuse any other compatibility", () => {
  for (const compatibility of ["0.3", 0.1]) {
    const text = JSON.stringify({ it: { type: "./a.ts", box: "127.0.0.1:1", compatibility } });
    assertEquals(parseGrid(text, "g.json").problems.map(({ wanted }) => wanted), [
      '"0.1" or "0.2"',
    ]);
    assertThrows(() => rig(offer({}), { compatibility }), RangeError, 'expected "0.1" or "0.2"');
  }
});
