import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";

const awaited = ["yes", "no"];
const is = (wanted) => ({ accept: ({ n }) => n === wanted });

/** Runs a test with and without a restart after each event. */
function test(name, act) {
  Deno.test(name, () => {
    for (const replays of [false, true]) {
      act((code, parts = {}) => {
        const run = flowRig(code, { replays, awaited, ...parts });
        const send = (n, type = "yes") => {
          const { answer } = run.request(type, type === "yes" ? { n } : {});
          return answer.code ?? answer.status;
        };
        return { ...run, send };
      });
    }
  });
}

test("an awaited signal counts only while a step waits for it and accepts it", (open) => {
  const run = open(function* (flow) {
    yield* flow.run("a", 1);
    const first = yield* flow.signal("yes", is(1));
    return [first, yield* flow.signal("yes", { ...is(2), timeoutMs: 1000 })];
  });
  const early = run.request("yes", { n: 1 });
  assertEquals([early.answer.code, run.state()], ["unexpected", undefined]);
  run.request("start");
  assertEquals(run.send(1), "unexpected");
  run.finish("a");
  const before = structuredClone(run.state());
  early.repeat();
  assertEquals([early.answer.code, run.send(2), run.state()], ["unexpected", "unexpected", before]);
  const won = run.request("yes", { n: 1 });
  assertEquals(run.send(1), "unexpected");
  won.repeat();
  assertEquals([won.answer.status, run.send(2), run.send(2)], ["running", "done", "unexpected"]);
  assertEquals([run.status().output, run.alarms()], [[{ n: 1 }, { n: 2 }], ["delete"]]);
  assertEquals(run.steps(), ["run a: done", "signal yes: done", "signal yes: done", "end: done"]);
});

test("a wait that a race, a timeout or a cancel has ended takes no awaited signal", (open) => {
  const run = open(function* (flow) {
    yield* flow.race([flow.signal("yes"), flow.signal("no"), flow.sleep(5000)]);
    yield* flow.run("a", 1);
    yield* flow.signal("yes", { timeoutMs: 1000 });
    yield* flow.run("a", 2);
    try {
      yield* flow.signal("yes");
    } finally {
      yield* flow.shield(flow.run("undo", 3));
    }
  });
  run.request("start");
  assertEquals([run.send(0, "no"), run.send(0)], ["running", "unexpected"]);
  run.finish(1);
  run.advance(1000);
  assertEquals(run.send(0), "unexpected");
  run.finish(2);
  run.request("cancel");
  assertEquals([run.send(0), run.running()], ["unexpected", ["undo 3"]]);
});

test("each of several parallel waits gets the signal that it accepts", (open) => {
  const run = open((flow) => flow.all([3, 1, 2, 1].map((n) => flow.signal("yes", is(n)))));
  run.request("start");
  assertEquals(
    [2, 2, 1, 1, 1, 3].map((n) => run.send(n)),
    ["running", "unexpected", "running", "running", "unexpected", "done"],
  );
  assertEquals(run.status().output.map(({ n }) => n), [3, 1, 2, 1]);
});

test("accept sees defaults, and is not asked again after a deploy or a repair", (open) => {
  const code = (accept, input) =>
    function* (flow) {
      const signal = yield* flow.signal("yes", { accept });
      const paid = yield* flow.run("a", input);
      yield* flow.signal("no");
      return [signal, paid];
    };
  const run = open(code(({ n }) => n === 0, 1));
  run.request("start");
  assertEquals(run.request("yes").answer.status, "running");
  run.finish(1, "paid");
  assertEquals(run.deploy(code(() => false, 1)), undefined);
  run.deploy(code(() => false, 2));
  assertEquals(run.request("workflow.repair", { keep: ["a"] }).answer.error, undefined);
  run.send(0, "no");
  assertEquals(run.status().output, [{ n: 0 }, "paid"]);
});

test("a repair keeps a wait open, and a redone wait takes a new signal", (open) => {
  const code = (input) =>
    function* (flow) {
      yield* flow.run("a", input);
      return [yield* flow.signal("yes", is(1)), yield* flow.signal("no")];
    };
  const run = open(code(1));
  run.request("start");
  run.finish(1);
  run.deploy(code(2));
  assertMatch(run.request("yes", { n: 1 }).answer.why, /stuck/);
  assertEquals(run.status().status, "stuck");
  run.request("workflow.repair", { keep: ["a"] });
  assertEquals([run.send(1), run.send(1)], ["running", "unexpected"]);
  assertEquals(run.request("workflow.repair", { redo: [2] }).answer.error, undefined);
  assertEquals([0, 1].map((n) => run.send(n)), ["unexpected", "running"]);
  assertEquals(run.send(0, "no"), "done");
});

test("an awaited signal reaches a stuck run as soon as its code is fixed", (open) => {
  const run = open(function* () {
    yield* null;
  });
  run.request("start");
  assertEquals(run.send(1), "unexpected");
  run.deploy((flow) => flow.signal("yes"));
  assertEquals(run.send(1), "done");
});

test("an accept that throws, or returns no boolean, fails only that signal", (open) => {
  const verdicts = [() => null.missing, () => Promise.resolve(true), () => true];
  const run = open((flow) => flow.signal("yes", { accept: ({ n }) => verdicts[n]() }));
  run.request("start");
  assertThrows(() => run.send(0), TypeError, "missing");
  assertThrows(() => run.send(1), TypeError, "expected true or false");
  assertEquals(run.send(2), "done");
});

Deno.test("what accept changes never reaches the run, and a long run is not replayed for each signal", () => {
  let replays = 0;
  const run = flowRig(function* (flow) {
    replays++;
    let calls = 0;
    for (let round = 0; round < 200; round++) {
      yield* flow.signal("yes", { accept: ({ n }) => ++calls > 0 && n === round });
    }
    return calls;
  }, { awaited });
  run.request("start");
  for (let n = 0; n < 200; n++) {
    if (n === 20) replays = 0;
    assertEquals(run.request("yes", { n: n + 1 }).answer.code, "unexpected");
    run.request("yes", { n });
  }
  assertEquals([run.status().output, replays], [0, 0]);
});

test("a signal that was buffered before it became awaited must pass accept", (open) => {
  const code = (options, input = 1) =>
    function* (flow) {
      yield* flow.run("a", input);
      yield* flow.sleep(1000);
      const first = yield* flow.signal("yes", options);
      return [first, yield* flow.signal("yes", options), yield* flow.signal("no")];
    };
  const run = open(code({}), { awaited: [] });
  run.request("start");
  run.finish(1);
  for (const n of [7, 1, 8]) run.send(n);
  run.redefine({ awaited });
  assertEquals(run.deploy(code(is(1))), undefined);
  run.advance(1000);
  assertEquals([run.send(7), run.send(1)], ["unexpected", "running"]);
  assertEquals(run.steps().filter((each) => each.endsWith("dropped")), ["signal yes: dropped"]);
  run.deploy(code(is(1), 3));
  assertEquals(run.request("workflow.repair", { keep: ["a"] }).answer.error, undefined);
  run.send(0, "no");
  assertEquals(run.status().output, [{ n: 1 }, { n: 1 }, {}]);
});

test("accept can replace a loop that has skipped signals in an open run", (open) => {
  const run = open(function* (flow) {
    while ((yield* flow.signal("yes")).n !== 1);
  }, { awaited: [] });
  run.request("start");
  for (const n of [7, 8]) run.send(n);
  run.redefine({ awaited });
  assertEquals(run.deploy((flow) => flow.signal("yes", is(1))), undefined);
  assertEquals([run.send(7), run.send(1), run.status().output], ["unexpected", "done", { n: 1 }]);
});

test("a signal that the code has got before it became awaited stands", (open) => {
  const code = (options) =>
    function* (flow) {
      const got = [];
      while (got.at(-1) !== 1) {
        got.push((yield* flow.race([flow.signal("yes", options), flow.sleep(1000)])).n);
      }
      return got;
    };
  const run = open(code({}), { awaited: [] });
  run.request("start");
  run.send(7);
  run.redefine({ awaited });
  assertEquals(run.deploy(code(is(1))), undefined);
  assertEquals([run.send(8), run.send(1), run.status().output], ["unexpected", "done", [7, 1]]);
});

Deno.test("awaited names only signals, and accept needs it", () => {
  assertThrows(() => flowRig(null, { awaited: ["yse"] }), TypeError, "awaited names yse");
  assertThrows(() => flowRig(null, { awaited: "yes" }), TypeError, "awaited is not an array");
  const run = flowRig((flow) => flow.signal("yes", is(1)));
  assertMatch(run.request("start").answer.error, /Add awaited: \["yes"\] beside signals/);
});

Deno.test("a signal is parsed no more often if many steps wait for it", () => {
  const parsesFor = (count: number) => {
    let parses = 0;
    const yes = z.object({ n: z.int().refine(() => ++parses > 0) });
    const run = flowRig(function* (flow) {
      yield* flow.all(Array.from({ length: count }, (_, n) => flow.signal("yes", is(n))));
    }, { awaited: ["yes"], signals: { yes } });
    run.request("start");
    parses = 0;
    assertEquals(run.request("yes", { n: count - 1 }).answer.status, "running");
    return parses;
  };
  assertEquals(parsesFor(1000), parsesFor(100));
});

Deno.test("an accept that changes the signal does not change what the next one sees", () => {
  for (const sent of [{ n: 1 }, { n: 1, list: [1] }]) {
    const seen = [];
    const accept = (signal) => {
      seen.push(structuredClone(signal));
      signal.list?.pop();
      return ++signal.n === 0;
    };
    const run = flowRig(function* (flow) {
      yield* flow.all([flow.signal("yes", { accept }), flow.signal("yes", { accept })]);
    }, { awaited: ["yes"], signals: { yes: z.object({ n: z.int(), list: z.any().optional() }) } });
    run.request("start");
    run.request("yes", sent);
    assertEquals(seen, [sent, sent]);
  }
});
