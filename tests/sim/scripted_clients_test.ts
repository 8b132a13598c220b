// Scripted clients in whole simulations: their requests, their time, their mistakes, and rehearsals.

import {
  assert,
  assertEquals,
  assertMatch,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { z } from "zod";
import { withParts } from "../../agents/replicated/definitions.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { OvidError } from "../../core/error.ts";
import { rehearsalOfChange } from "../../sim/rehearsal/change/rehearsal.ts";
import { builtIns } from "../../agents/registry.ts";
import { defineScriptedClient, OperationError, simulate, SimulationError } from "../../sim/mod.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { rehearsalOf } from "../../sim/rehearsal/upgrade/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { shrink } from "../../sim/search/shrink.ts";
import { written } from "../rigs/change.ts";
import { verySlow } from "../rigs/slow.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const box = { box: boxes[0] };
const places = [box, { boxes }, { boxes, shard: { by: "id", into: 2 } }];
const dayMs = 86_400_000;
const alone = { type: "generated", clients: [0, 0] };
const calm = { runs: 1, shrink: false, without: "all" };

const keyed = z.object({ id: z.string() });

/** `save` adds 1 a day, as often as it says. `wait` is answered by nothing. */
const purseOf = (add = keyed.extend({ amount: z.int().min(1).max(9) }), more = {}) =>
  defineAgent({
    type: "purse",
    keyedBy: "id",
    protocol: {
      add,
      save: keyed.extend({ days: z.int().min(1).max(40) }),
      claim: keyed.extend({ owner: z.string() }),
      ...{ get: keyed, wait: keyed, boom: keyed, audit: keyed },
      total: z.object({ total: z.int() }),
    },
    requests: Object.fromEntries(
      ["add", "save", "claim", "wait", "boom", "audit"].map((type) => [type, "total"]),
    ),
    queries: { get: "total" },
    fromClients: ["add", "save", "claim", "wait", "boom", "get"],
    timers: ["day"],
    durable: z.object({
      total: z.int().default(0),
      days: z.int().default(0),
      owner: z.string().optional(),
      waiting: z.array(z.string()).default([]),
    }),
    index: ({ owner }) => ({ owner }),
    on: {
      add({ durable }, { amount, tip = 0 }, ctx) {
        ctx.update({ total: durable.total + amount + tip });
        ctx.answer({ type: "total", total: durable.total });
      },
      save({ durable: { total } }, { days }, ctx) {
        ctx.update({ days });
        ctx.setAlarm("day", ctx.wallNow + dayMs);
        ctx.answer({ type: "total", total });
      },
      claim({ durable: { total } }, { owner }, ctx) {
        ctx.update({ owner });
        ctx.answer({ type: "total", total });
      },
      get: ({ durable: { total } }, _, ctx) => ctx.answer({ type: "total", total }),
      wait: ({ durable }, _, ctx) => ctx.update({ waiting: [...durable.waiting, ctx.request] }),
      boom() {
        throw new Error("boom");
      },
      audit() {},
    },
    onTimer: {
      day({ durable }, ctx) {
        ctx.update({ total: durable.total + 1, days: durable.days - 1 });
        if (durable.days > 0) ctx.setAlarm("day", ctx.wallNow + dayMs);
      },
    },
    ...more,
  });

const purse = purseOf();

const userOf = (run, clients = [1, 1]) => defineScriptedClient({ name: "user", clients, run });

const gridOf = (run, { type = purse, place = box, clients, ...simulation } = {}) => ({
  agents: { purses: { type, ...place } },
  simulation: { scriptedClients: [userOf(run, clients)], workload: alone, ...simulation },
});

const failureOf = (grid, options = calm) =>
  assertRejects(() => simulate(grid, options), SimulationError);

/** The line of this file that a failure names. */
function lineOf(failure) {
  const [, line] = /scripted_clients_test\.ts:(\d+):\d+/.exec(failure) ?? [];
  return Deno.readTextFileSync(new URL(import.meta.url)).split("\n")[line - 1]?.trim();
}

function* adding(client) {
  let sum = 0;
  for (let turn = 0; turn < 8; turn++) {
    const amount = client.integer(1, 9);
    const { total } = yield* client.ask("purses", { type: "add", id: client.name, amount });
    assertEquals(total, sum += amount);
  }
}

verySlow.test("each request takes effect once under faults, on a box, on boxes and on shards", async () => {
  for (const place of places) {
    const { reached } = await simulate(gridOf(adding, { place, clients: [2, 2] }), { runs: 4 });
    assertEquals([reached["scripted.user.ended"], reached["answered.add"]], [8, 64]);
    assert(reached["note.request.repeated"] > 0);
  }
});

Deno.test("a seed repeats the choices of a client, and another seed draws others", async () => {
  const drawn = [];
  const grid = gridOf(function* (client) {
    drawn.push([client.uuid(), client.random(), client.pick([1, 2]), client.wallNow]);
    yield* client.sleep(1);
  });
  for (const seed of [1, 1, 2]) await simulate(grid, { ...calm, seed });
  assertEquals(drawn[0], drawn[1]);
  assert(drawn[0][0] !== drawn[2][0]);
  z.uuidv4().parse(drawn[0][0]);
});

Deno.test("a throw fails the run with its line, the last answer, and the entity's story", async () => {
  const { failure, verdict, story } = await failureOf(gridOf(function* (client) {
    yield* client.ask("purses", { type: "add", id: "other", amount: 1 });
    const { total } = yield* client.ask("purses", { type: "add", id: "mine", amount: 2 });
    assert(total === 3, "too little");
  }));
  assertEquals([verdict, lineOf(failure)], ["safety", 'assert(total === 3, "too little");']);
  assertMatch(failure, /^Scripted client user1 failed: too little\n.*"mine".*"total":2/);
  assertMatch(story.join("\n"), /purses mine +user1: add {"amount":2}/);
  assert(!story.join().includes("other"));
});

Deno.test("a client catches taken, and a throw that mayThrow allows", async () => {
  const [errors, type] = [[], purseOf(undefined, { unique: ["owner"] })];
  function* run(client) {
    yield* client.ask("purses", { type: "claim", id: "a", owner: "ann" });
    for (const message of [{ type: "claim", owner: "ann" }, { type: "boom" }]) {
      try {
        yield* client.ask("purses", { ...message, id: "b" });
      } catch (error) {
        errors.push([error instanceof OperationError, error.code, error.field, error.certain]);
      }
    }
  }
  await simulate(gridOf(run, { type, workload: { ...alone, mayThrow: ["boom"] } }), calm);
  assertEquals(errors, [[true, "taken", "owner", true], [true, undefined, undefined, false]]);
  assertMatch((await failureOf(gridOf(run, { type }))).failure, /^Agent "purses" threw .* boom/);
});

Deno.test("a model judges the requests of scripted clients", async () => {
  const modelOf = (factor) => ({
    initial: () => 0,
    apply(before, { amount }) {
      const total = before + factor * amount;
      return { state: total, result: { type: "total", total } };
    },
    encode: String,
  });
  await simulate(gridOf(adding, { model: modelOf(1) }), calm);
  assertMatch((await failureOf(gridOf(adding, { model: modelOf(2) }))).failure, /not linearizable/);
});

verySlow.test("generated clients run beside a scripted one, and use its keys", async () => {
  const type = purseOf(undefined, { fromClients: ["add", "get"] });
  function* run(client) {
    const id = client.uuid();
    yield* client.ask("purses", { type: "add", id, amount: 1 });
    yield* client.sleep(900);
    assertEquals((yield* client.ask("purses", { type: "get", id })).total, 1);
  }
  const grid = {
    agents: { purses: { type, ...box } },
    simulation: { scriptedClients: [userOf(run)] },
  };
  const { failure } = await failureOf(grid, { runs: 30, shrink: false });
  assertStringIncludes(failure, "Generated clients ran too");
});

verySlow.test("a long sleep lets each of a chain of alarms fire", async () => {
  function* run(client) {
    const [id, beganAt] = [client.name, client.wallNow];
    yield* client.ask("purses", { type: "save", id, days: 10 });
    yield* client.sleep(10.5 * dayMs);
    assert(client.wallNow - beganAt >= 10.5 * dayMs);
    assertEquals((yield* client.ask("purses", { type: "get", id })).total, 10);
  }
  for (const place of places) {
    const grid = gridOf(run, { place, clients: [2, 2], faults: { spares: ["idle", "jump"] } });
    assertEquals((await simulate(grid, { runs: 3 })).reached["scripted.user.ended"], 6);
  }
});

Deno.test("sleep skips no more than it must, and until gives up after its limit", async () => {
  const grid = gridOf(function* (client) {
    const beganAt = client.wallNow;
    yield* client.ask("purses", { type: "save", id: "a", days: 40 });
    yield* client.sleep(2.5 * dayMs);
    assertEquals((yield* client.ask("purses", { type: "get", id: "a" })).total, 2);
    assertEquals(yield* client.until(() => false, { timeoutMs: dayMs }), undefined);
    assertEquals(Math.round((client.wallNow - beganAt) / 60_000), 3.5 * 24 * 60);
  });
  assertEquals((await simulate(grid, calm)).reached["scripted.user.ended"], 1);
});

Deno.test("a request may wait for ever, and the summary says that its client never ended", async () => {
  const grid = gridOf(function* (client) {
    yield* client.ask("purses", { type: "wait", id: "a" });
  });
  const { advice } = await simulate(grid, calm);
  assert(advice.includes("Scripted clients that never ran to their end: user"));
});

const get = { type: "get", id: "a" };

/** The code of a client, what its failure says, and a part of the line that it names. */
const mistakes = [
  [
    function* (client) {
      yield client.ask("purses", get);
    },
    "this yield has no star",
    "yield client.ask",
  ],
  [
    function* (client) {
      client.ask("purses", get);
      yield* client.sleep(1);
    },
    "client.ask was called without yield*",
    'client.ask("purses", get);',
  ],
  [
    function* (client) {
      yield* client.sleep(1);
      const { total } = client.ask("purses", get);
      assertEquals(total, 0);
    },
    "client.ask was called without yield*",
    "const { total }",
  ],
  [
    function* (client) {
      yield* client.sleep(1);
      client.sleep(2);
    },
    "client.sleep was called without yield*",
    "sleep(2)",
  ],
  [
    function* (client) {
      const step = client.sleep(1);
      for (const _ of [1, 2]) yield* step;
    },
    "a second yield*",
    "yield* step",
  ],
  [
    function* (client) {
      yield* client.ask("purse", get);
    },
    'no agent "purse", expected purses',
    '"purse"',
  ],
  [
    function* (client) {
      yield* client.ask(purse, get);
    },
    "the agent's name in the grid",
    "ask(purse",
  ],
  [
    function* (client) {
      yield* client.ask("purses", { type: "ad" });
    },
    'Did you mean "add"?',
    '"ad"',
  ],
  [
    function* (client) {
      yield* client.ask("purses", { type: "audit", id: "a" });
    },
    "not in fromClients",
    '"audit"',
  ],
  [
    function* (client) {
      try {
        yield* client.ask("purses", { type: "add", id: "a", amount: 10 });
      } catch { /* A mistake cannot be caught. */ }
    },
    'refuses {"type":"add","id":"a","amount":10}: amount:',
    "amount: 10",
  ],
  [
    function* (client) {
      yield* client.ask("purses", { ...get, at: new Map() });
    },
    "is not JSON",
    "new Map()",
  ],
  [
    function* (client) {
      yield* client.sleep(Math.random());
    },
    "client.random() or client.uuid() instead of Math.random()",
    "Math.random()",
  ],
  [
    function* (client) {
      yield* client.until(() => Date.now());
    },
    "client.wallNow instead of Date.now()",
    "Date.now()",
  ],
  [
    function* (client) {
      yield* client.sleep(client.wallNow);
    },
    "expected milliseconds from 0 to 10 years",
    "sleep(client.wallNow)",
  ],
  [
    function* (client) {
      yield* client.sleep(client.pick([]));
    },
    "nothing to choose from",
    "pick([])",
  ],
  [
    function* (client) {
      yield* client.until(() => client.standIn({ name: "bank" }));
    },
    'no stand-in "bank"',
    "standIn",
  ],
  [
    function* (client) {
      yield* client.list("purses", { where: { colour: "red" }, limit: -1 });
    },
    "Cannot list purses",
    "colour",
  ],
  [
    function* (client) {
      for (;;) yield* client.sleep(0);
    },
    "2000 steps without ending",
    "for (;;)",
  ],
  [
    function* (client) {
      while ((yield* client.ask("purses", get)).total === 0) yield* client.sleep(900);
    },
    "only a sleep of a second or more skips time",
    "total === 0",
  ],
  [
    function* (client) {
      yield* client.until(() => false);
    },
    "scripted client user1 has not ended",
    "until(() => false)",
  ],
];

verySlow.test("each mistake in a client fails the run, and names its line", async () => {
  for (const [run, text, line] of mistakes) {
    const { failure } = await failureOf(gridOf(run));
    assertStringIncludes(failure, text);
    assertStringIncludes(lineOf(failure) ?? failure, line);
  }
});

Deno.test("defineScriptedClient() refuses a wrong definition", () => {
  const wrong = [
    [{ async run() {} }, "write *run(client)"],
    [{ async *run() {} }, "without async"],
    [{ name: "client" }, "not client"],
    [{ name: "user1" }, "letters"],
    [{ agents: [purse] }, "such as { orders: order }"],
    [{ agents: { purses: "./purse.ts" } }, "agents.purses is not from defineAgent"],
    [{ clients: 2 }, "expected [least, most]"],
    [{ clients: [1, 21] }, "from 0 to 20"],
    [{ agent: purse }, 'unknown option "agent"'],
  ];
  for (const [parts, text] of wrong) {
    assertThrows(
      () => defineScriptedClient({ name: "user", run: adding, ...parts }),
      TypeError,
      text,
    );
  }
});

Deno.test("a grid is refused if its scripted clients do not fit it", async () => {
  const naming = (agents) => [defineScriptedClient({ name: "user", agents, run: adding })];
  const mail = { type: "mail", to: "purses", messages: [{ message: get }] };
  const refused = [
    [{ scriptedClients: naming({ purse }) }, '"purse", which the grid lacks'],
    [{ scriptedClients: naming({ purses: purseOf(keyed, { type: "bag" }) }) }, "has the type bag"],
    [{ scriptedClients: [...naming({}), ...naming({})] }, "has the name user too"],
    [{ scriptedClients: [purse] }, "defineScriptedClient"],
    [{ scriptedClients: [] }, 'since there are no "scriptedClients"'],
    [{ workload: mail }, "cannot run beside the workload mail"],
  ];
  for (const [simulation, text] of refused) {
    await assertRejects(() => simulate(gridOf(adding, simulation), calm), OvidError, text);
  }
});

function releaseOf(agents, type) {
  const { grid, draft } = written(agents);
  return {
    grid,
    draft,
    definitions: withParts(new Map([...builtIns, ["./purse.ts", type]]), grid),
  };
}

const partsOf = (run) => ({
  name: "purses",
  invariants: [],
  simulation: simulationSchema.parse({ workload: alone, scriptedClients: ["./user.ts"] }),
  scriptedClients: [userOf(run)],
});

verySlow.test("shrinking removes the clients that a failure does not need", async () => {
  function* run(client) {
    yield* client.ask("purses", get);
    throw new Error("always");
  }
  const workload = { type: "generated", clients: [0, 4], mayThrow: ["boom"] };
  const scenario = gridScenario({
    ...releaseOf({ purses: { type: "./purse.ts", ...box } }, purse),
    ...partsOf(run),
    scriptedClients: [userOf(run, [1, 5])],
    simulation: simulationSchema.parse({ workload }),
  });
  const sizes = { clients: 4, userClients: 5 };
  const { changes, result } = await shrink(scenario, 1n, { sizes }, { seedsMax: 0 });
  assertEquals([changes.sizes.clients, changes.sizes.userClients], [0, 1]);
  assertMatch(result.failure, /^Scripted client user1 failed: always/);
});

verySlow.test("the example passes, and its client ends", async () => {
  const grid = new URL("../../examples/sign_up/grid.json", import.meta.url);
  const { reached } = await simulate(grid, { runs: 10 });
  assert(reached["scripted.visitor.ended"] >= 10 && reached["answered.confirm"] > 0);
});

const resultsOf = (scenario) => [1n, 2n, 3n, 4n].map((seed) => runScenario(scenario, seed));

function assertEnded(scenario) {
  for (const { failure, counters } of resultsOf(scenario)) {
    assertEquals([failure, counters["scripted.user.ended"]], [undefined, 1]);
  }
}

verySlow.test("in the rehearsal of an upgrade, a new field waits for the new code", () => {
  const agents = { purses: { type: "./purse.ts", boxes } };
  const tipping = purseOf(keyed.extend({ amount: z.int(), tip: z.int().default(0) }));
  const rehearse = (expected) =>
    rehearsalOf({
      ...releaseOf(agents, tipping),
      ...partsOf(function* (client) {
        yield* client.ask("purses", { type: "add", id: "a", amount: 1 });
        const { total } = yield* client.ask("purses", { type: "add", id: "a", amount: 1, tip: 5 });
        assertEquals(total, expected);
      }),
    }, releaseOf(agents, purse)).scenario;
  assertEnded(rehearse(7));
  for (const { failure } of resultsOf(rehearse(2))) assertMatch(failure, /^Scripted client/);
});

verySlow.test("in the rehearsal of a change, a request waits for the agent that it adds", () => {
  const before = { purses: { type: "./purse.ts", ...box } };
  const after = { purses: { type: "./purse.ts", boxes }, more: { type: "./purse.ts", ...box } };
  const parts = partsOf(function* (client) {
    yield* adding(client);
    assertEquals((yield* client.ask("more", get)).total, 0);
  });
  const rehearsal = rehearsalOfChange(
    { ...releaseOf(before, purse), parts: undefined },
    { ...releaseOf(after, purse), parts },
  );
  assertEnded(rehearsal.scenario);
  assertEquals(runScenario(rehearsal.before(), 1n).failure, undefined);
});
