import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";
import { failureOf } from "../messages/failure.ts";
import { toJsonSchema } from "../schema/schema.ts";
import { CancelledError, StepFailedError } from "./flow.ts";

const done = (output) => ({ status: "done", output });
const cancelled = { status: "cancelled", error: "it was cancelled" };

function* undoing(flow, name) {
  try {
    return yield* flow.run("a", name);
  } catch (error) {
    if (error instanceof CancelledError) yield* flow.run("undo", name);
    throw error;
  }
}

for (const replays of [false, true]) {
  const test = (name, body) =>
    Deno.test(`a workflow${replays ? " that is replayed" : ""} ${name}`, body);
  const started = (code, parts = {}) => {
    const run = flowRig(code, { replays, ...parts });
    run.request("start", { input: 1 });
    return run;
  };

  test("runs once, answers all who wait, and is deleted after its time", () => {
    const run = flowRig(function* (flow, input) {
      const got = yield* flow.run("a", input);
      yield* flow.sleep(500);
      return [got, flow.key, flow.wallNow - 1e12, flow.version];
    }, { replays, retentionMs: 9000, version: 3 });
    for (const type of ["status", "result", "cancel"]) {
      assertEquals(run.request(type).answer?.status, "unknown");
    }
    const waiting = [run.request("start", { input: 1, wait: true }), run.request("result")];
    assertEquals(run.request("start", { input: 2 }).answer?.code, "keyReused");
    assertEquals(run.running(), ["a 1"]);
    run.finish("a", "x");
    run.advance(499);
    assertEquals([waiting[0].answer, run.steps()], [undefined, ["run a: done", "sleep: waiting"]]);
    run.advance(1);
    for (
      const { answer } of [
        ...waiting,
        run.request("start", { input: 1 }),
        run.request("cancel"),
        run.request("yes"),
      ]
    ) {
      assertEquals(answer, { type: "run", ...done(["x", "k", 500, 3]) });
    }
    run.advance(8999);
    assertEquals(run.agent.list({ where: { status: "done" } }).entities.length, 1);
    run.advance(1);
    assertEquals(run.state(), undefined);
  });

  test("throws a failure where it waits, and fails by it", () => {
    const run = started(function* (flow) {
      try {
        yield* flow.run("a", 1);
      } catch (error) {
        yield* flow.run("undo", error instanceof StepFailedError && error.step);
        throw error;
      }
    });
    run.fail("a", "sold out");
    assertEquals(run.running(), ["undo a"]);
    run.finish("undo");
    assertEquals(run.status(), { status: "failed", error: "sold out" });
  });

  test("keeps early signals in order, and refuses those before its start", () => {
    const run = flowRig(function* (flow) {
      yield* flow.run("a", 1);
      const got = [yield* flow.race([flow.signal("yes"), flow.signal("no"), flow.run("b", 1)])];
      for (let count = 0; count < 4; count++) {
        got.push((yield* flow.signal("yes", { timeoutMs: 10 })) ?? null);
      }
      return got;
    }, { replays });
    assertEquals([run.request("no").answer?.code, run.state()], ["notStarted", undefined]);
    run.request("start");
    run.request("no");
    run.request("yes");
    run.request("yes", { n: 2 });
    assertEquals(run.alarms(), []);
    run.finish("a");
    run.advance(10);
    assertEquals(run.running(), []);
    run.request("yes", { n: 3 });
    assertEquals([run.status(), run.alarms()], [done([{}, { n: 0 }, { n: 2 }, null, { n: 3 }]), [
      "delete",
    ]]);
  });

  test("joins results in the order of its tasks, also of none", () => {
    const run = started(function* (flow) {
      return yield* flow.all([undoing(flow, "x"), flow.all([]), flow.run("b", "y")]);
    });
    run.finish("y", 2);
    run.finish("x", 1);
    assertEquals(run.status(), done([1, [], 2]));
  });

  test("cancels the rest of all and race, and waits for their ends", () => {
    for (const kind of ["all", "race"]) {
      const run = started(function* (flow) {
        return yield* flow[kind]([undoing(flow, "x"), flow.run("b", "y"), flow.sleep(5)]);
      });
      if (kind === "all") run.fail("y", "no");
      else run.finish("y", 7);
      assertEquals([run.running(), run.alarms(), run.status().status], [["undo x"], [], "running"]);
      run.finish("undo");
      assertEquals(run.status(), kind === "all" ? { status: "failed", error: "no" } : done(7));
    }
  });

  test("is cancelled, and runs its finally blocks", () => {
    const run = started(function* (flow) {
      try {
        yield* flow.all([undoing(flow, "x"), flow.signal("yes")]);
      } finally {
        yield* flow.all([flow.run("b", "last")]);
      }
    });
    run.request("cancel");
    for (const next of ["undo x", "b last"]) {
      assertEquals(run.running(), [next]);
      run.finish(next.split(" ")[0]);
    }
    assertEquals(run.status(), cancelled);
    assertEquals(run.steps(), [
      "run a: cancelled",
      "signal yes: cancelled",
      "run undo: done",
      "run b: done",
      "end: cancelled",
    ]);
  });

  test("is cancelled only after its shielded steps, unless by force", () => {
    function* code(flow) {
      for (const name of ["x", "y"]) yield* flow.shield(undoing(flow, name));
      yield* flow.run("b", "never");
    }
    const [run, forced] = [started(code), started(code)];
    run.request("cancel");
    run.finish("x");
    run.finish("y");
    forced.request("cancel", { force: true });
    for (const each of [run, forced]) {
      assertEquals([each.status(), each.running()], [cancelled, []]);
    }
  });

  test("restarts with its kept signals and its callers, and without its steps", () => {
    const run = started(function* (flow, sum) {
      yield* flow.run("a", sum);
      const { n } = yield* flow.signal("yes");
      if (n === 1) return flow.restart(sum + n);
      return n === 0 ? sum : yield* flow.restart(sum + n);
    });
    const result = run.request("result");
    for (const n of [1, 20, 0]) run.request("yes", { n });
    run.finish(1);
    run.finish(2);
    assertEquals(run.steps(), ["run a: waiting"]);
    run.finish(22);
    assertEquals(result.answer?.output, 22);
  });

  test("does not restart once it is cancelled", () => {
    const run = started(function* (flow) {
      yield* flow.shield(flow.sleep(5));
      return flow.restart(1);
    });
    run.request("cancel");
    run.advance(5);
    assertEquals(run.status(), cancelled);
  });

  test("publishes once, draws the same numbers, and may change what it gets", () => {
    const run = started(function* (flow) {
      const drawn = flow.random();
      flow.publish({ type: "news", n: 1 });
      const list = yield* flow.run("a", drawn);
      list.push(2);
      yield* flow.publish({ type: "news", n: 2 });
      yield* flow.run("b", list);
      return [drawn, list];
    }, { protocol: { news: z.object({ n: z.int() }) } });
    const [{ input }] = run.agent.activities;
    run.finish("a", [1]);
    run.finish("b");
    assertEquals(run.status(), done([input, [1, 2]]));
    assertEquals(run.agent.published.map(({ event }) => event.n), [1, 2]);
  });

  test("converts each value once", () => {
    const day = z.string().transform((text) => new Date(text));
    const run = started(function* (flow, input) {
      return [
        input,
        (yield* flow.run("a", 0)).getTime(),
        (yield* flow.signal("yes")).day.getTime(),
      ];
    }, {
      input: z.int().transform((n) => n + 1),
      activities: { a: { input: z.int(), output: day } },
      signals: { yes: z.object({ day }) },
    });
    run.finish("a", "1970-01-01");
    run.request("yes", { day: "1970-01-02" });
    assertEquals(run.status(), done([2, 0, 86_400_000]));
  });

  test("gives each answer to its question, which may have the name of a message of its own", () => {
    const run = started(function* (flow) {
      const ask = (options?) => flow.ask("other", { type: "cancel", seat: 1 }, options);
      yield* flow.run("a", (yield* flow.all([ask(), ask()])).map(({ type, n }) => type + n));
      yield* ask({ timeoutMs: 50 });
    }, {
      protocol: { cancel: z.object({ seat: z.int() }), freed: z.object({ n: z.int() }) },
      asks: { cancel: "freed" },
    });
    const asked = run.agent.sent.filter(({ to }) => to === "other");
    for (const n of [1, 0]) run.agent.answer(asked[n], { type: "freed", n });
    assertEquals(run.running(), ["a freed0,freed1"]);
    run.finish("a");
    run.advance(50);
    assertEquals(run.status(), { status: "failed", error: "it got no answer in time" });
    assertThrows(
      () => run.request("cancel", { seat: 1, force: "yes" }),
      TypeError,
      "force: expected true",
    );
  });

  test("repeats a question whose receiver throws, until it is answered or cancelled", () => {
    const run = started(function* (flow) {
      for (;;) yield* flow.ask("other", { type: "fine" });
    }, { protocol: { fine: z.object({}), ok: z.object({}) }, asks: { fine: "ok" } });
    const asked = () => run.agent.take().sent.findLast(({ to }) => to === "other");
    const work = () => run.agent.entity("k").work[0];
    run.agent.deliver("other", failureOf(run.state().steps[0].work, "a bug"));
    run.advance(2000);
    assertEquals([run.status(), work().error], [{ status: "running" }, "a bug"]);
    run.agent.answer(asked(), { type: "ok" });
    assertEquals(run.steps(), ["ask fine: done", "ask fine: waiting"]);
    run.agent.work("cancel", work().id);
    assertEquals(run.status(), { status: "failed", error: "it was cancelled" });
  });

  test("lets an operator end a wait, but not cancel an alarm that the run needs", () => {
    const run = started(function* (flow) {
      yield* flow.sleep(1e9);
      (yield* flow.signal("yes", { timeoutMs: 1e9 })).n;
    });
    const act = (action) => run.agent.work(action, run.agent.entity("k").work[0].id);
    assertThrows(() => act("cancel"), Error, "would wait for ever");
    act("resolve");
    act("resolve");
    assertEquals(run.steps(), ["sleep: done", "signal yes: timed out", "code: stuck"]);
    assertThrows(() => act("cancel"), Error, '"force": true');
    assertEquals(run.alarms(), ["resume"]);
  });

  test("gets the output of a child, and cancels the next one with itself", () => {
    const run = started(function* (flow) {
      yield* flow.child("other", yield* flow.child("other", 1));
    }, { children: { other: { input: z.int(), output: z.int() } } });
    const asked = () => run.agent.take().sent.findLast(({ to }) => to === "other");
    const first = asked();
    run.agent.answer(first, { type: "workflow.run", ...done(5) });
    const { key, input } = Object(asked()?.message);
    assertNotEquals(key, first?.message.key);
    assert(key.startsWith("k/") && input === 5);
    run.request("cancel");
    const last = asked();
    assertEquals([last?.message.type, last?.message.key, run.status().status], [
      "workflow.cancel",
      key,
      "running",
    ]);
    run.agent.answer(last, { type: "workflow.run", ...cancelled });
    assertEquals(run.status(), cancelled);
  });

  test("cancels its children before it restarts", () => {
    const run = started(function* (flow, round) {
      function* again() {
        yield* flow.sleep(5);
        yield* flow.restart(2);
      }
      if (round === 1) yield* flow.race([flow.child("other", 1, { key: "c" }), again()]);
    }, { children: { other: { input: z.int(), output: z.int() } } });
    run.advance(5);
    const cancel = run.agent.sent.find(({ message }) => message.type === "workflow.cancel");
    assertEquals([cancel?.message.key, run.status().status], ["c", "running"]);
    run.agent.answer(cancel, { type: "workflow.run", ...cancelled });
    assertEquals(run.status().status, "done");
  });

  test("fails if a task cannot undo its work after a cancellation, also within all", () => {
    for (const wrap of [(_, task) => task, (flow, task) => flow.all([flow.sleep(5), task])]) {
      const run = started((flow) => wrap(flow, undoing(flow, "x")));
      run.request("cancel");
      run.fail("undo", "no refund");
      assertEquals(run.status(), { status: "failed", error: "no refund" });
    }
  });

  test("begins a wide fan-out in several handlers", () => {
    const run = started(function* (flow) {
      yield* flow.all(Array.from({ length: 600 }, (_, n) => flow.run("a", n)));
    });
    assertEquals(new Set(run.running()).size, 600);
    assertEquals(run.running().length, 600);
    run.request("cancel");
    assertEquals([run.status(), run.running()], [cancelled, []]);
  });
}

function* waitsForYes(flow) {
  return yield* flow.signal("yes");
}

Deno.test("a child whose cancellation has overtaken its start never runs", () => {
  const run = flowRig(waitsForYes, { retentionMs: 0 });
  run.request("workflow.cancel");
  run.advance(60_000);
  assertEquals(run.request("workflow.start").answer, { type: "workflow.run", ...cancelled });
});

Deno.test("a step replays no earlier one, and a short run that sleeps keeps no generator", () => {
  let starts = 0;
  const run = flowRig(function* (flow) {
    starts++;
    yield* flow.sleep(1);
    for (let n = 0; n < 20; n++) yield* flow.run("a", n);
    for (let n = 0; n < 20; n++) yield* flow.sleep(1);
    return starts;
  });
  run.request("start");
  run.advance(1);
  for (let n = 0; n < 20; n++) run.finish(n);
  run.advance(20);
  assertEquals(run.status(), done(2));
});

Deno.test("a wide fan-out is cancelled in several handlers, and only then undone", () => {
  const run = flowRig(function* (flow) {
    try {
      yield* flow.all(Array.from({ length: 600 }, (_, n) => flow.run("a", n)));
    } finally {
      yield* flow.run("undo", 1);
    }
  });
  run.request("start");
  run.agent.take();
  run.request("cancel");
  const records = run.agent.appended.map((each) => Object(each)[1]).filter((each) =>
    each?.[0] === "stepped"
  );
  assertEquals(records.map(([, , begun, ended]) => [begun.length, ended.length]), [[0, 256], [
    0,
    256,
  ], [1, 88]]);
  assertEquals(run.running(), ["undo 1"]);
});

Deno.test("beyond 1,000 waiting clients, the oldest hears that the run goes on", () => {
  const run = flowRig(waitsForYes);
  run.request("start");
  const [oldest, ...others] = Array.from({ length: 1001 }, () => run.request("result"));
  run.request("yes");
  assertEquals(oldest.answer?.status, "running");
  assertEquals(new Set(others.map(({ answer }) => answer?.status)), new Set(["done"]));
});

Deno.test("a workflow refuses a wrong message with its place", () => {
  const run = flowRig(waitsForYes, { input: z.object({ n: z.int() }) });
  assertThrows(() => run.request("start", { input: { n: "1" } }), TypeError, "input.n:");
  assertThrows(() => run.request("start", { input: { n: 1 }, wait: 1 }), TypeError, "wait:");
  assertThrows(() => run.request("yes", { n: 0.5 }), TypeError, "n:");
  assertThrows(() => run.request("status", { key: null }), TypeError, "key:");
});

Deno.test("the JSON Schema of start keeps the references of a recursive input", () => {
  const tree = z.object({ parts: z.array(z.lazy(() => tree)) });
  const { protocol } = flowRig(waitsForYes, { input: tree }).definition;
  const { properties, $defs, required } = Object(toJsonSchema(protocol.start));
  assertEquals(properties.input.properties.parts.items, { $ref: "#/$defs/ovid.input" });
  assertEquals([$defs["ovid.input"], required], [properties.input, ["key", "input"]]);
});

Deno.test("the JSON Schema of a signal allows its key in each part of a union", () => {
  const yes = z.union([z.strictObject({ n: z.int() }), z.strictObject({})]);
  const { protocol } = flowRig(waitsForYes, { signals: { yes } }).definition;
  const { anyOf } = Object(toJsonSchema(Object(protocol).yes));
  assertEquals(anyOf.map(({ properties }) => Object.keys(properties)), [["key", "n"], ["key"]]);
});

Deno.test("defineWorkflow() says what is wrong with a definition", () => {
  const mistakes = {
    "run is not a generator": { async *run() {} },
    'unknown option "keepMs"': { keepMs: 1 },
    "retentionMs is -1": { retentionMs: -1 },
    "it needs the schemas": { output: undefined },
    "children.x needs the schemas": { children: { x: {} } },
    "asks names get": { asks: { get: "got" } },
    "signals.cancel has the name": { signals: { cancel: z.object({}) } },
    "signals.x is a schema of type string": { signals: { x: z.string() } },
    "signals.x has a field type": { signals: { x: z.object({ type: z.string() }) } },
  };
  for (const [words, parts] of Object.entries(mistakes)) {
    assertThrows(
      () => flowRig(waitsForYes, parts),
      TypeError,
      `Cannot define workflow "flow": ${words}`,
    );
  }
});

Deno.test("a step whose child an operator has cancelled fails, and not by a timeout", () => {
  const children = { other: { input: z.int(), output: z.int() } };
  const run = flowRig((flow) => flow.child("other", 1), { children });
  run.request("start");
  run.agent.work("cancel", run.agent.entity("k").work[0].id);
  run.advance(1);
  assertEquals(run.status(), { status: "failed", error: "it was cancelled" });
});
