// Activities across throws, crashes, upgrades and wrong clocks, with a store and without.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";

const dayMs = 86_400_000;
const keyed = z.object({ job: z.string() });

const jobsOf = ({ throws = false, ...options } = {}) =>
  defineAgent({
    type: "job",
    keyedBy: "job",
    protocol: { begin: keyed, break: keyed, wake: keyed },
    activities: {
      work: {
        input: z.object({ n: z.int() }),
        output: z.int().transform((n) => 2 * n),
        retryMsMax: 500,
        ...options,
      },
    },
    timers: ["ring"],
    record: z.json(),
    durable: () => [],
    apply: (durable, record) => void durable.push(record),
    on: {
      begin: (_state, _, ctx) => void ctx.run("work", { n: 1 }),
      wake: (_state, _, ctx) => ctx.setAlarm("ring", ctx.wallNow),
      break: () => JSON.parse("{"),
    },
    onResult: {
      work: (_state, result, ctx, input) => throws ? JSON.parse("{") : ctx.append([result, input]),
    },
    onTimer: { ring: (_state, ctx) => throws ? JSON.parse("{") : ctx.append("rang") },
  });

const failure = ({ id, run }, isFinal = false) => ({
  type: "failed",
  id,
  run,
  error: "no",
  isFinal,
});
const success = ({ id, run }) => ({ type: "done", id, run, value: 21 });
const done = [[{ ok: true, value: 42 }, { n: 1 }]];

function test(claim: string, options: object, check) {
  for (const hasStore of [false, true]) {
    Deno.test(`activities ${hasStore ? "in a store" : "in memory"}: ${claim}`, () => {
      const agent = new Stepper(
        jobsOf(options),
        {},
        hasStore ? { stores: new MapStores() } : undefined,
      );
      agent.deliver("ann", { type: "begin", job: "a" });
      check(agent, agent.started()[0], (ms: number) => (agent.advance(ms), agent.started()));
    });
  }
}

const errorOf = (agent) => agent.status["ovid.pending"].oldest[0].error;

test(
  "a result is kept while its handler throws, and is parsed once",
  { throws: true },
  (agent, first, startedIn) => {
    agent.end(success(first));
    agent.end({ ...success(first), value: 5 });
    assertEquals([startedIn(10_000), agent.errors.length], [[], 4]);
    agent.restart(jobsOf());
    assertEquals([startedIn(10_000), agent.durable.get("a")], [[], done]);
  },
);

test("a final failure is kept too", { throws: true }, (agent, first, startedIn) => {
  agent.end(failure(first, true));
  agent.restart(jobsOf());
  assertEquals([startedIn(10_000), agent.durable.get("a")[0][0]], [[], { ok: false, error: "no" }]);
});

test("an attempt that fails makes room at once", { concurrency: 1 }, (agent, first, startedIn) => {
  agent.deliver("ann", { type: "begin", job: "b" });
  assertEquals(startedIn(0), []);
  agent.end(failure(first));
  assertEquals(startedIn(0).map(({ key }) => key), ["b"]);
});

test("concurrency holds across a throw", { concurrency: 1 }, (agent, first, startedIn) => {
  agent.end(failure(first));
  const [second] = startedIn(1000);
  agent.deliver("ann", { type: "begin", job: "b" });
  agent.deliver("ann", { type: "break", job: "c" });
  assertEquals(startedIn(1000).filter(({ run }) => run !== second.run), []);
  agent.end(failure(second, true));
  assertEquals(startedIn(0).map(({ key }) => key), ["b"]);
});

test(
  "a stored input is read by the new schema, and waits while that refuses it",
  {},
  (agent, _, startedIn) => {
    agent.restart(jobsOf({ input: z.object({ unit: z.string() }), attempts: 1 }));
    assertEquals(startedIn(5000), []);
    assertMatch(errorOf(agent), /^its schema refuses the stored input\.unit/);
    agent.restart(jobsOf({ input: z.object({ unit: z.string().default("kg") }) }));
    const [start] = startedIn(5000);
    agent.end(success(start));
    assertEquals([start.input, agent.durable.get("a")[0][1]], Array(2).fill({ n: 1, unit: "kg" }));
  },
);

test(
  "one that keeps dying with its box waits longer each time, and is then held",
  {},
  (agent, _, startedIn) => {
    const waits = Array.from({ length: 8 }, () => {
      agent.restart();
      let seconds = 0;
      while (seconds < 1000 && startedIn(1000).length === 0) seconds++;
      return [1000, 299, 119, 29, 0].find((least) => seconds >= least);
    });
    assertEquals(waits, [0, 0, 0, 29, 119, 299, 1000, 1000]);
    assertMatch(errorOf(agent), /during 6 attempts in a row$/);
    assert(agent.notes.includes("activity.set_aside"));
  },
);

test(
  "crashes between attempts that end do not add up",
  { attempts: Infinity },
  (agent, _, startedIn) => {
    for (let round = 0; round < 10; round++) {
      agent.restart();
      agent.end(failure(startedIn(1000)[0]));
      assertEquals(startedIn(1000).length, 1);
    }
    assert(!agent.notes.includes("activity.set_aside"));
  },
);

for (const restarts of [false, true]) {
  test(
    `a clock that was ahead delays no retry${restarts ? " after a restart" : ""}`,
    {},
    (agent, first, startedIn) => {
      agent.wallNow += dayMs;
      agent.end(failure(first));
      agent.wallNow -= dayMs;
      if (restarts) agent.restart();
      assertEquals(startedIn(750).map(({ attempt }) => attempt), [2]);
    },
  );
}

test("nor does it delay handlers that have thrown", { throws: true }, (agent, first) => {
  agent.wallNow += dayMs;
  agent.end(success(first));
  agent.deliver("ann", { type: "wake", job: "b" });
  agent.advance(1);
  agent.wallNow -= dayMs;
  agent.restart(jobsOf());
  agent.advance(1000);
  assertEquals(Object.fromEntries(agent.durable), { a: done, b: ["rang"] });
});

test(
  "a graceful stop is neither a crash nor a timeout",
  { attempts: 1, timeoutMs: 1000 },
  (agent, _, startedIn) => {
    for (let round = 0; round < 10; round++) {
      agent.restart();
      agent.end({ ...startedIn(1)[0], type: "stopping" });
      agent.advance(5000);
    }
    assertEquals([errorOf(agent), agent.durable.size], [undefined, 0]);
  },
);

test("they outlast any outage", {}, (agent, first, startedIn) => {
  let latest = first;
  for (let round = 0; round < 30; round++) {
    agent.end(failure(latest));
    [latest] = startedIn(1000);
  }
  assertEquals([latest.attempt, latest.timeoutMs], [31, 30_000]);
  agent.end(success(latest));
  assertEquals(agent.durable.get("a"), done);
});

/** The timeouts of so many attempts that all time out, with a restart before each. */
function timeoutsOf(agent, first, count) {
  const seconds = [];
  for (let latest = first; seconds.length < count; latest = agent.started().at(-1)) {
    seconds.push(latest.timeoutMs / 1000);
    agent.advance(latest.timeoutMs);
    agent.restart();
    agent.advance(1000);
  }
  return seconds;
}

test("a default timeout doubles up to 8 minutes", {}, (agent, first) => {
  assertEquals(timeoutsOf(agent, first, 9), [30, 60, 120, 240, 480, 480, 480, 480, 480]);
  assertMatch(errorOf(agent), /within 480000 ms; set timeoutMs of activity work/);
});

for (const options of [{ timeoutMs: 30_000 }, { attempts: 5 }]) {
  test(`the timeout stays with ${JSON.stringify(options)}`, options, (agent, first) => {
    assertEquals(timeoutsOf(agent, first, 3), [30, 30, 30]);
    assertEquals(errorOf(agent), "it did not end within 30000 ms");
  });
}

test("an interruption is neither a failure nor a crash", { attempts: 1 }, (agent, _, startedIn) => {
  agent.restart();
  let [latest] = startedIn(1);
  for (let round = 0; round < 10; round++) {
    const { id, run } = latest;
    agent.end({ type: "interrupted", id, run });
    [latest] = startedIn(0);
    agent.end({ type: "interrupted", id, run });
    assertEquals([latest.attempt, startedIn(0)], [1, []]);
  }
  agent.end(success(latest));
  assertEquals(agent.durable.get("a"), done);
});

test(
  "interrupted attempts start again at their rate",
  { perSecond: 1 },
  (agent, first, startedIn) => {
    for (const job of ["b", "c"]) agent.deliver("ann", { type: "begin", job });
    const running = [first, ...startedIn(1100), ...startedIn(1100)];
    assertEquals(running.length, 3);
    agent.advance(5000);
    for (const { id, run } of running) agent.end({ type: "interrupted", id, run });
    assertEquals([0, 1030, 1030, 5000].map((ms) => startedIn(ms).length), [1, 1, 1, 0]);
  },
);
