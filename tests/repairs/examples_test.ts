// Small examples of the bugs that the model of repairs has found.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { newestFormat } from "../../core/contract/stored_format.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import type { FlowOf, Task } from "../../core/workflow/flow.ts";
import { NonRetryableError } from "../../mod.ts";
import { rig } from "../../sim/rig/rig.ts";
import { inFormat6, overriding } from "../rigs/overriding.ts";

const text = { input: z.string(), output: z.string() };
const schemas = {
  activities: { step: { ...text, timeoutMs: 1e9 } },
  signals: { approve: z.object({}) },
  protocol: { reached: z.object({}) },
  children: { parcel: text },
} as const;

type Code = (flow: FlowOf<typeof schemas>) => Task<unknown>;

/** A run of some code. Its activities are known by their inputs. */
function started(code: Code, format = newestFormat) {
  const definition = defineWorkflow({
    ...schemas,
    type: "order",
    input: z.null(),
    output: z.null(),
    *run(flow) {
      yield* code(flow);
      return null;
    },
  });
  const agent = rig(overriding(definition, [inFormat6(() => format === 6)]), {
    peers: ["ann"],
    routes: { parcel: ["parcel"] },
  });
  const send = (type: string, fields = {}) => {
    const { answer } = agent.request("ann", { type, key: "k", ...fields });
    agent.advance(0);
    return answer;
  };
  const attemptOf = (input: string) =>
    agent.activities.find((each) => each.input === input) ?? input;
  send("start", { input: null });
  return {
    agent,
    repair: (named = {}) =>
      String(
        send("workflow.repair", { stamp: agent.entity("k").stamp, ...named })?.error ?? "accepted",
      ),
    status: () => send("status")?.status,
    finish: (input: string) => agent.finish(attemptOf(input), "done"),
    fail: (input: string) => agent.fail(attemptOf(input), new NonRetryableError("a bug")),
    running: () => agent.activities.map(({ input }) => input),
    children: () => agent.take().sent.filter(({ to }) => to === "parcel"),
    deploy(next: Code) {
      code = next;
      format = newestFormat;
      agent.restart();
    },
  };
}

Deno.test("a failed child is redone under its default key", () => {
  const run = started((flow) => flow.child("parcel", "books"));
  const [first] = run.children();
  run.agent.answer(first, { type: "workflow.run", status: "failed", error: "a bug" });
  assertEquals(run.repair({ redo: [1] }), "accepted");
  assertEquals(run.children().map(({ message }) => message.key), [first?.message.key]);
});

const publishing = (...inputs: string[]): Code =>
  function* (flow) {
    for (const input of inputs) {
      yield* flow.run("step", input);
      if (input === "pay") flow.publish({ type: "reached" });
    }
  };

Deno.test("a repair does not repeat the event after a step that it keeps", () => {
  const run = started(publishing("pay", "ship"));
  run.finish("pay");
  run.deploy(publishing("audit", "pay", "pack", "ship"));
  assertEquals(run.repair(), "accepted");
  run.finish("audit");
  run.deploy(publishing("audit", "ship", "pay", "pack"));
  assertEquals(run.repair(), "accepted");
  run.finish("ship");
  assertEquals(run.agent.published.length, 1);
});

Deno.test("a repair publishes the event after a step that ended while the run was stuck", () => {
  const run = started(publishing("pay", "ship"));
  run.deploy(publishing("audit", "pay", "ship"));
  run.finish("pay");
  assertEquals(run.repair(), "accepted");
  run.finish("audit");
  assertEquals(run.agent.published.length, 1);
});

Deno.test("a sleep that has won while the run was stuck beats a later signal", () => {
  const racing = (...inputs: string[]): Code =>
    function* (flow) {
      for (const input of inputs) yield* flow.run("step", input);
      const answer = yield* flow.race([flow.sleep(60_000), flow.signal("approve")]);
      yield* flow.run("step", answer ? "pay" : "reject");
    };
  const run = started(racing("request"));
  run.finish("request");
  run.deploy(racing("audit", "request"));
  run.agent.advance(70_000);
  run.agent.request("ann", { type: "approve", key: "k" });
  assertEquals(run.repair(), "accepted");
  run.finish("audit");
  assertEquals(run.running(), ["reject"]);
});

Deno.test("a race that a failure has cancelled begins again only as a whole", () => {
  const run = started((flow) =>
    flow.all([
      flow.run("step", "pay"),
      (function* () {
        const answer = yield* flow.race([flow.sleep(60_000), flow.run("step", "call")]);
        yield* flow.run("step", answer ? "won" : "lost");
      })(),
    ])
  );
  run.fail("pay");
  assertMatch(run.repair({ redo: [1] }), /"call".*: it was cancelled, and the code now needs/);
  assertEquals(run.repair({ redo: ["step"] }), "accepted");
  run.agent.advance(59_999);
  assertEquals(run.running(), ["pay", "call"]);
  run.agent.advance(1);
  assertEquals(run.running(), ["pay", "lost"]);
});

Deno.test("a step that is still to be redone does not run after its cleanup", () => {
  const locked = (...inputs: string[]): Code =>
    function* (flow) {
      try {
        for (const input of inputs) {
          if (input === "bug") throw new Error("a bug");
          yield* flow.run("step", input);
        }
      } finally {
        yield* flow.run("step", "unlock");
      }
    };
  const run = started(locked("lock", "write", "close"));
  run.finish("lock");
  run.finish("write");
  run.deploy(locked("lock", "audit", "write", "close"));
  assertEquals(run.repair({ redo: [2, 3] }), "accepted");
  run.deploy(locked("lock", "audit", "bug", "write", "close"));
  run.finish("audit");
  run.finish("unlock");
  run.deploy(locked("lock", "audit", "write", "close"));
  assertMatch(run.repair(), /"unlock".*an undo that came too soon/);
});

for (const rival of ["activity", "signal"]) {
  Deno.test(`a sleep of format 6 is found again by the ${rival} that it races`, () => {
    const racing = (hasPause: boolean): Code =>
      function* (flow) {
        if (hasPause) {
          yield* flow.run("step", "warn");
          yield* flow.sleep(60_000);
        }
        if (rival === "signal") yield* flow.run("step", "request");
        const other = rival === "signal" ? flow.signal("approve") : flow.run("step", "request");
        yield* flow.race([flow.sleep(60_000), other]);
        yield* flow.run("step", "lost");
      };
    const run = started(racing(false), 6);
    if (rival === "signal") run.finish("request");
    run.agent.advance(60_000);
    run.deploy(racing(true));
    assertEquals(run.repair(), "accepted");
    run.finish("warn");
    run.finish("lost");
    run.agent.advance(59_999);
    assertEquals(run.status(), "running");
    run.agent.advance(1);
    assertEquals(run.status(), "done");
  });
}
