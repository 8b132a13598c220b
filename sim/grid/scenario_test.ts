// The workloads of grid files, in whole runs: agents that are right pass, and each mistake is told
// apart.

import { assert, assertEquals, assertMatch, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { makePaxosMember, makeVrReplica, vrReplica } from "../../agents/built_in_replicas.ts";
import { vrClient } from "../../agents/group/client/client.ts";
import { vrTty } from "../../agents/group/client/tty.ts";
import type { Simulation } from "../../core/config/simulation.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { validate } from "../../core/schema/schema.ts";
import { checkDeterminism } from "../search/determinism.ts";
import { gridScenario, type GridSimulation } from "./scenario.ts";
import type { Call } from "../checker/history.ts";
import { type PlainAgent, plainGrid } from "../world/plain_grid.ts";
import { type Result, runScenario } from "../search/run.ts";
import { sometimesRunsMin, Summary } from "../report/summary.ts";
import { defineWorkload } from "../workload/workload.ts";
import { slow } from "../../tests/rigs/slow.ts";

function simulationOf(simulation: unknown): Simulation {
  const verdict = validate(simulationSchema, simulation);
  assert(verdict.ok, JSON.stringify(verdict));
  return verdict.value;
}

function scenarioOf(
  agents: Record<string, PlainAgent>,
  definition: AgentDefinition,
  simulation: unknown,
  modules: Partial<GridSimulation> = {},
) {
  return gridScenario({
    name: "test",
    grid: plainGrid(agents),
    definitions: new Map([[definition.type, definition]]),
    simulation: simulationOf(simulation),
    invariants: [],
    ...modules,
  });
}

/** A counter without request numbers: correct only as long as no message is duplicated. */
function counter(broken: { readonly deaf?: true; readonly lossy?: true } = {}) {
  return defineAgent({
    type: "counter",
    doc: "Counts.",
    protocol: { add: z.object({ amount: z.int() }), total: z.object({ total: z.int() }) },
    record: z.object({ amount: z.int() }),
    durable: () => ({ total: 0 }),
    apply: (durable, { amount }) => void (durable.total += amount),
    init: () => ({ total: 0 }),
    on: {
      add(state, { amount }, ctx) {
        if (broken.deaf) return;
        state.total += amount;
        if (!broken.lossy) ctx.append({ amount });
        const total = broken.lossy ? state.total : state.durable.total;
        ctx.reply({ type: "total", total });
      },
    },
  });
}

const counterGrid = { counter: { type: "counter", box: "b1" } };

const adding = {
  workload: {
    type: "mail",
    to: "counter",
    messages: [{
      message: { type: "add", amount: "{amount}" },
      operation: { kind: "add", amount: "{amount}" },
      answers: { total: { kind: "total", total: "{reply.total}" } },
    }],
    requests: [1, 12],
  },
  model: "counter",
  faults: { spares: ["duplicate"] },
};

/** The results of the seeds that failed. */
function failures(scenario: ReturnType<typeof gridScenario>, seeds: number): Result[] {
  return Array.from({ length: seeds }, (_, index) => runScenario(scenario, BigInt(index + 1)))
    .filter(({ verdict }) => verdict !== "fine");
}

slow.test("mail: a late answer is never taken for that of a later request, without any id", () => {
  // Impatient clients give up just before they are answered.
  const few = { clients: [1, 2], requests: [1, 6], patienceMs: 5 };
  const impatient = { ...adding, workload: { ...adding.workload, ...few } };
  const scenario = scenarioOf(counterGrid, counter(), impatient);
  let givenUp = 0;
  for (let seed = 1n; seed <= 60n; seed++) {
    const { verdict, failure, counters } = runScenario(scenario, seed);
    assertEquals([verdict, failure], ["fine", undefined], `seed ${seed}`);
    givenUp += counters["requests given up"] ?? 0;
  }
  assert(givenUp > 50, `${givenUp} requests given up`);
});

slow.test("mail: the model finds a counter that forgets, one that counts twice, and one that is deaf", () => {
  const forgetful = failures(scenarioOf(counterGrid, counter({ lossy: true }), adding), 30);
  assert(forgetful.length > 5 && forgetful.every(({ verdict }) => verdict === "safety"));
  const doubled = failures(scenarioOf(counterGrid, counter(), { ...adding, faults: {} }), 30);
  assert(doubled.length > 3 && doubled.every(({ verdict }) => verdict === "safety"));
  const [deaf] = failures(scenarioOf(counterGrid, counter({ deaf: true }), adding), 1);
  assertEquals(deaf?.verdict, "liveness");
  assertMatch(
    deaf?.failure ?? "",
    /for all answers after the last fault: client1 has no answer to \{"type":"add","amount":\d\}/,
  );
});

slow.test("mail: a request that is not judged is made, and the model does not see it", () => {
  const withOne = (amount: number) => {
    const messages = [...adding.workload.messages, {
      message: { type: "add", amount },
      answers: ["total"],
      judged: false,
    }];
    return scenarioOf(counterGrid, counter(), {
      ...adding,
      workload: { ...adding.workload, messages, clients: [1, 2] },
    });
  };
  const harmless = withOne(0);
  assertEquals(failures(harmless, 10), []);
  const summary = new Summary(harmless);
  for (let seed = 1n; seed <= 10n; seed++) summary.add(runScenario(harmless, seed));
  assert(summary.tallies.has("answered.add.2"));
  // To the model, the total then grows by itself.
  assertEquals(failures(withOne(100), 10)[0]?.verdict, "safety");
});

Deno.test("mail: with ids one agent asks for each client, again and again until it is answered", () => {
  const echo = defineAgent({
    type: "echo",
    doc: "Answers every second time.",
    protocol: { ask: z.object({ n: z.int() }), answer: z.object({ n: z.int() }) },
    init: () => ({ asked: 0 }),
    on: {
      ask(state, { n }, ctx) {
        // Now and then, an answer to no request.
        ctx.reply({ type: "answer", n: n - 1 });
        if (++state.asked % 2 === 0) ctx.reply({ type: "answer", n });
      },
    },
  });
  const messages = [{ message: { type: "ask", n: "{id}" }, answers: ["answer"] }];
  const workload = { type: "mail", to: ["e1", "e2"], messages, retryMs: 20, clients: [1, 2] };
  const grid = { e1: { type: "echo", box: "b1" }, e2: { type: "echo", box: "b2" } };
  const scenario = scenarioOf(grid, echo, { workload });
  const calls: Call[] = [];
  for (let seed = 1n; seed <= 20n; seed++) {
    const history = (seen: readonly Call[]) => calls.push(...seen);
    assertEquals(runScenario(scenario, seed, { history }).failure, undefined, `seed ${seed}`);
  }
  const answered = calls.filter(({ result }) => result !== undefined);
  assert(answered.length > 100);
  for (const { operation, result } of answered) {
    assertEquals(Reflect.get(Object(operation), "n"), Reflect.get(Object(result), "n"));
  }
});

Deno.test("mail: an agent that sends what its protocol does not have fails, with the place", () => {
  const wrong = (type: string, reply: object) => {
    const protocol = { ask: z.object({ id: z.int() }), answer: z.object({ id: z.int() }) };
    return defineAgent({
      ...{ type, protocol },
      on: { ask: (_state, _message, ctx) => ctx.reply(reply as { type: "answer"; id: number }) },
    });
  };
  const messages = [{ message: { type: "ask", id: "{id}" }, answers: ["answer"] }];
  const failureOf = (definition: AgentDefinition) => {
    const grid = { a: { type: definition.type, box: "b1" } };
    const { verdict, failure = "" } = runScenario(
      scenarioOf(grid, definition, { workload: { type: "mail", to: "a", messages } }),
      1n,
    );
    assertEquals(verdict, "safety");
    return failure;
  };
  assertMatch(
    failureOf(wrong("misspells", { type: "anser", id: 1 })),
    /Cannot send "anser": the protocol of misspells has ask, answer at .*grid\/scenario_test\.ts:\d+/,
  );
  assertMatch(
    failureOf(wrong("forgets", { type: "answer" })),
    /Cannot send answer: the protocol of forgets refuses it: id: .*grid\/scenario_test\.ts:\d+/,
  );
});

Deno.test("mail: a batch has not reached a kind of request that was never answered, and names it", () => {
  const messages = [
    ...adding.workload.messages,
    // Nothing answers with this type.
    { message: { type: "add", amount: 0 }, answers: ["add"] },
  ];
  const { model: _, ...unchecked } = adding;
  const workload = { ...adding.workload, messages };
  const scenario = scenarioOf(counterGrid, counter(), { ...unchecked, workload });
  const summary = new Summary(scenario);
  for (let seed = 1n; seed <= 10n; seed++) summary.add(runScenario(scenario, seed));
  assertEquals(summary.verdicts.fine, 10);
  assertEquals(summary.unreached, [{ mark: "answered.add.2", runsMin: sometimesRunsMin }]);
});

/** Prints what is typed, after a greeting, and says nothing to `quiet`. */
const parrot = defineAgent({
  type: "parrot",
  doc: "Repeats.",
  protocol: {},
  devices: ["terminal"],
  start: (_state, ctx) => ctx.output("terminal", { type: "print", text: "hello" }),
  on: {},
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type !== "line" || event.text === "quiet") return;
      ctx.output("terminal", { type: "print", text: `${event.text}!` });
    },
  },
});

const parrots = { p1: { type: "parrot", box: "b1" }, p2: { type: "parrot", box: "b2" } };

Deno.test("terminal: tells answers from other output, and does not wait after a line without an answer", () => {
  const lines = [{ line: "{value}", answers: ["{value}!"] }, { line: "quiet", answers: [] }];
  const workload = { type: "terminal", agents: ["p1", "p2"], lines };
  const scenario = scenarioOf(parrots, parrot, { workload });
  const calls: Call[] = [];
  for (let seed = 1n; seed <= 20n; seed++) {
    const history = (seen: readonly Call[]) => calls.push(...seen);
    assertEquals(runScenario(scenario, seed, { history }).failure, undefined, `seed ${seed}`);
  }
  assert(calls.length > 50 && calls.every(({ operation }) => operation !== "quiet"));
  for (const { operation, result = `${operation}!` } of calls) {
    assertEquals(result, `${operation}!`);
  }
});

Deno.test("terminal: who waits in vain is told, with the line", () => {
  const workload = { type: "terminal", agents: ["p1"], lines: ["quiet"] };
  const { verdict, failure } = runScenario(scenarioOf(parrots, parrot, { workload }), 1n);
  assertEquals(verdict, "liveness");
  assertMatch(failure ?? "", /p1 has not answered "quiet"/);
});

Deno.test("gridScenario: faults strike where the file says", () => {
  const workload = { type: "terminal", agents: ["p1", "p2"], lines: ["x"] };
  const faults = {
    spares: ["loss"],
    victims: ["p1"],
    disks: { agents: ["p2"], max: 1 },
    quorum: { agents: ["p1", "p2"], size: 1 },
  };
  const scenario = scenarioOf(parrots, parrot, { workload, faults });
  assertEquals([scenario.spares, scenario.exposure?.({})], [["loss"], {
    ownBoxes: ["b1", "b2"],
    victims: ["b1"],
    disks: { boxes: ["b2"], max: 1 },
    quorum: { boxes: ["b1", "b2"], size: 1 },
  }]);
  // Faults do not hit clients.
  assertEquals(scenarioOf(counterGrid, counter(), adding).exposure?.({})?.victims, ["b1"]);
  assertEquals(failures(scenario, 20), []);
});

Deno.test("gridScenario: no clock jumps forward or stops where there are leases", () => {
  const sparesWith = (more: Record<string, number>) => {
    const attrs = { replicas: ["r0"], machine: "kv", ...more };
    const agents = { r0: { type: "vr_replica", box: "b0", attrs } };
    return scenarioOf(agents, vrReplica, { workload: adding.workload }).spares;
  };
  assertEquals(sparesWith({}), ["jump"]);
  assertEquals(sparesWith({ leaseMs: 0 }), []);
  assertEquals(sparesWith({ leaseMs: 100 }), ["jump", "freeze"]);
});

Deno.test("gridScenario: an own workload may put agents into the grid, and bring a model", () => {
  const own = defineWorkload({
    sizes: { lines: [2, 4] },
    agents: (sizes) => ({ extra: { type: "parrot", box: `box${sizes.lines}` } }),
    play({ world, sizes }) {
      for (let line = 1; line <= sizes.lines; line++) {
        world.at(line, () => world.line("extra", "x"));
      }
      const printed = () => world.printed("extra").length - 1;
      return { committed: printed, done: () => printed() >= sizes.lines };
    },
  });
  const scenario = scenarioOf(parrots, parrot, { workload: "./own.ts" }, { workload: own });
  assertEquals(failures(scenario, 10), []);
  assertEquals(scenario.grid({ lines: 3 }).boxes.join(), "b1,b2,box3");
  const clashing = defineWorkload({
    ...own,
    agents: () => ({ p1: { type: "parrot", box: "b9" } }),
  });
  const wrong = scenarioOf(parrots, parrot, { workload: "./own.ts" }, { workload: clashing });
  assertThrows(() => wrong.grid({ lines: 2 }), RangeError, '"p1" into the grid: it has one');
  for (const workload of [{}, { sizes: { n: [2, 1] }, play() {} }, { sizes: {} }]) {
    assertThrows(() => defineWorkload(Object(workload)), TypeError, "Cannot define a workload");
  }
});

Deno.test("gridScenario: invariants are asked after every event, and a run waits for what must come about", () => {
  const workload = { type: "terminal", agents: ["p1"], lines: ["x"] };
  let looks = 0;
  const counting = { doc: "Counts.", always: () => void looks++ };
  const run = (invariant: GridSimulation["invariants"][number]["invariant"]) => {
    const invariants = [{ name: "./it.ts", invariant }];
    return runScenario(scenarioOf(parrots, parrot, { workload }, { invariants }), 1n);
  };
  const { events, verdict } = run(counting);
  assert(verdict === "fine" && looks >= events / 2, `${looks} looks, ${events} events`);
  const broken = run({ doc: "Breaks.", always: ({ now }) => assert(now < 100, "too late") });
  assertEquals([broken.verdict, broken.failure], [
    "safety",
    "Invariant ./it.ts is broken: AssertionError: too late",
  ]);
  const buggy = run({ doc: "Has a bug.", always: () => void "x".repeat(-1) });
  assertMatch(buggy.failure ?? "", /RangeError: .* at \/.*scenario_test\.ts:\d+:\d+$/);
  const never = run({ doc: "Pigs fly.", eventually: () => false });
  assertEquals(never.verdict, "liveness");
  const missing = /^Invariant .\/it.ts stays false with all work done: (.*) \(seed/;
  assertEquals(missing.exec(never.failure ?? "")?.[1], "Pigs fly.");
  const told = run({ doc: "Pigs fly.", eventually: () => "pig 7 walks" });
  assertEquals(missing.exec(told.failure ?? "")?.[1], "pig 7 walks");
});

Deno.test("gridScenario: the same seed gives the same run", () => {
  for (const seed of [1n, 2n, 3n]) {
    assertEquals(
      checkDeterminism(scenarioOf(counterGrid, counter(), adding), seed).verdict,
      "fine",
    );
  }
});

/** A grid of replicas whose types have custom names, and a user of the key-value store. */
function group(replica: AgentDefinition, founders = ["r1", "r2", "r3"]) {
  const replicas = ["r1", "r2", "r3"];
  const agents: Record<string, PlainAgent> = {
    ann: { type: "vr_tty", box: "people", routes: { client: { client: 0 } } },
    client: { type: "vr_client", box: "people", attrs: { replicas } },
  };
  for (const id of replicas) {
    agents[id] = { type: "./own.ts", box: id, attrs: { replicas: founders, machine: "kv" } };
  }
  return scenarioOf(agents, replica, {
    workload: {
      type: "terminal",
      agents: ["ann"],
      lines: [{ line: "SET {key} {value}", answers: [`{"kind":"stored"}`] }],
      requests: [1, 5],
    },
    faults: { victims: replicas, quorum: { agents: replicas, size: 2 } },
  }, {
    definitions: new Map([["./own.ts", replica], ["vr_tty", vrTty], ["vr_client", vrClient]]),
  });
}

for (const [name, replica] of [["vr", makeVrReplica()], ["paxos", makePaxosMember()]] as const) {
  slow.test(`gridScenario: a group of ${name} replicas of a plugin begins as with --new, and only once`, () => {
    const scenario = group(replica);
    for (let seed = 1n; seed <= 20n; seed++) {
      const { verdict, failure } = runScenario(scenario, seed);
      assertEquals(verdict, "fine", `seed ${seed}: ${failure}`);
    }
  });

  Deno.test(`gridScenario: where a group of ${name} replicas stands by, the failure says so`, () => {
    const { verdict, failure = "" } = runScenario(group(replica, ["absent"]), 1n);
    assertEquals(verdict, "liveness");
    for (const id of ["r1", "r2", "r3"]) {
      assertStringIncludes(failure, `\n${id} stands by: it waits`);
    }
  });
}

Deno.test("gridScenario: a check that returns its failure fails the run", () => {
  const workload = { type: "terminal", agents: ["p1"], lines: ["x"] };
  const failures: unknown[] = ["too many", false, new Error("too many")];
  for (const part of ["always", "atEnd"]) {
    for (const result of [...failures, undefined, true, 0, ""]) {
      const invariants = [{ name: "./it.ts", invariant: { doc: "Holds.", [part]: () => result } }];
      const scenario = scenarioOf(parrots, parrot, { workload }, { invariants });
      const { verdict, failure = "" } = runScenario(scenario, 1n);
      assertEquals(verdict !== "fine", failures.includes(result));
      assertEquals(failure.includes(`own code: ${part}() returned`), failures.includes(result));
    }
  }
});
