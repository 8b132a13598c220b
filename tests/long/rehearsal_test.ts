// Rehearsals of upgrades in the simulator: correct ones pass, and each kind of mistake is found.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineMachine } from "../../agents/machine/machine.ts";
import { makePaxosMember, makeVrReplica } from "../../agents/built_in_replicas.ts";
import { builtIns } from "../../agents/registry.ts";
import { groupProtocol } from "../../agents/group/protocol.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { parseScript } from "../../sim/faults/script.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { searchSize } from "../rigs/search_size.ts";
import { checkDeterminism } from "../../sim/search/determinism.ts";
import { makePlan } from "../../sim/search/plan.ts";
import { runScenario } from "../../sim/search/run.ts";
import { Summary } from "../../sim/report/summary.ts";
import { rehearsalOf } from "../../sim/rehearsal/upgrade/scenario.ts";

/** `REHEARSAL_RUNS=1000` is the full test of each correct upgrade. */
const runs = Number(Deno.env.get("REHEARSAL_RUNS") ?? searchSize(12, 200));

const add = (sums, name, amount) => void sums.set(name, (sums.get(name) ?? 0) + amount);
const sale = z.object({ name: z.string(), price: z.int() });
const total = z.object({ total: z.int() });

const one = {
  type: "till",
  protocol: { sell: sale, total },
  record: sale,
  durable: () => ({ sales: new Map() }),
  apply: ({ sales }, { name, price }) => add(sales, name, price),
  on: {
    sell({ durable }, { name, price }, ctx) {
      ctx.append({ name, price });
      ctx.reply({ type: "total", total: durable.sales.get(name) });
    },
  },
};

const tipped = sale.extend({ tip: z.int().optional() });
const totalOf = ({ sales, tips }, name) => (sales.get(name) ?? 0) + (tips?.get(name) ?? 0);

/** Has a new field in a message and in its records, a new type of message, and a new field in its state. */
const two = {
  type: "till",
  version: 2,
  protocol: { sell: tipped, look: z.object({ name: z.string() }), total },
  record: tipped,
  durable: () => ({ sales: new Map(), tips: new Map() }),
  upgrade: ({ sales }) => ({ sales, tips: new Map() }),
  apply({ sales, tips }, { name, price, tip = 0 }) {
    add(sales, name, price);
    add(tips, name, tip);
  },
  on: {
    sell({ durable }, { name, price, tip = 0 }, ctx) {
      ctx.append({ name, price, tip });
      ctx.reply({ type: "total", total: totalOf(durable, name) });
    },
    look: ({ durable }, { name }, ctx) =>
      ctx.reply({ type: "total", total: totalOf(durable, name) }),
  },
};

const { upgrade: _upgrade, ...withoutUpgrade } = two;

const sell = { message: { type: "sell", name: "{key}", price: "{amount}" }, answers: ["total"] };
const sellWithTip = { ...sell, message: { ...sell.message, tip: 1 } };
const look = { message: { type: "look", name: "{key}" }, answers: ["total"] };

const perfectTill = {
  initial: () => 0,
  apply(before, { price = 0, tip = 0 }) {
    const total = before + price + tip;
    return { state: total, result: { type: "total", total } };
  },
  encode: String,
  partition: ({ name }) => name,
};

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const places = {
  "one box": { box: boxes[0] },
  "three boxes by VR": { boxes },
  "three boxes by Paxos": { boxes, consensus: "paxos" },
  "two shards": { boxes, shard: { by: "name", into: 2 } },
};

function program(agents, types, simulation) {
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  const definitions = withParts(new Map([...builtIns, ...Object.entries(types)]), grid);
  return { grid, definitions, simulation: simulation && simulationSchema.parse(simulation) };
}

function till(definition, place, path, simulation) {
  const types = { [path]: defineAgent(definition) };
  return program({ till: { type: path, ...place } }, types, simulation);
}

const mail = (messages, to = "till") => ({
  workload: { type: "mail", to, messages },
  faults: { spares: ["duplicate"] },
});

function rehearse(next, place, { messages = [sellWithTip, look], ...parts } = {}) {
  return rehearsalOf(
    {
      ...{ name: "till", model: perfectTill, invariants: [] },
      ...till(next, place, "./new.ts", mail(messages)),
      ...parts,
    },
    till(one, place, "./old.ts"),
  );
}

/** Runs the first seeds, all of which must be fine, and returns how often each mark was counted. */
function pass({ scenario }, seeds = runs) {
  const summary = new Summary(scenario);
  for (let seed = 1n; seed <= seeds; seed++) {
    const result = runScenario(scenario, seed);
    assertEquals(result.verdict, "fine", `seed ${seed}: ${result.failure}`);
    summary.add(result);
  }
  return (mark) => summary.tallies.get(mark)?.count ?? 0;
}

/** The first failure, which must come within 100 seeds, and be one of safety. */
function find({ scenario }, changes = {}) {
  for (let seed = 1n; seed <= 100n; seed++) {
    const result = runScenario(scenario, seed, { changes });
    if (result.verdict === "fine") continue;
    assertEquals(result.verdict, "safety", `seed ${seed}: ${result.failure}`);
    return result;
  }
  throw new Error("100 seeds are fine");
}

for (const [where, place] of Object.entries(places)) {
  const isSingle = "box" in place;

  Deno.test(`a rehearsal on ${where} passes a correct upgrade`, () => {
    const seeds = isSingle ? Math.max(runs, 30) : runs;
    const counted = pass(rehearse(two, place), seeds);
    const upgrades = counted("upgrade.fromSnapshot") + counted("upgrade.fromJournal");
    assertEquals(upgrades, seeds * (isSingle ? 1 : 3));
    for (
      const mark of [
        ...["upgrade.stop", "upgrade.kill", "upgrade.fromSnapshot", "upgrade.fromJournal"],
        ...["snapshot.oldCode", "snapshot.newCode"],
        ...["answered.sell.oldForm", "answered.sell", "answered.look"],
      ]
    ) assert(counted(mark) > 0, mark);
  });

  Deno.test(`a rehearsal on ${where} finds an upgrade() that drops a field`, () => {
    const { failure, story } = find(rehearse({ ...two, upgrade: two.durable }, place));
    assertMatch(failure, /^The history is not linearizable/);
    assertEquals(story.filter((line) => line.includes(" is upgraded")).length, isSingle ? 1 : 3);
  });

  Deno.test(`a rehearsal on ${where} finds that upgrade() is missing`, () => {
    const { failure } = find(rehearse(withoutUpgrade, place));
    assertMatch(failure, /new code.* has version 1, .*\n.*needs a step in `upgrade`/);
  });

  Deno.test(`a rehearsal on ${where} finds another apply() under the same version, without a model`, () => {
    const apply = ({ sales }, { name, price }) => add(sales, name, 2 * price);
    const parts = { messages: [sell], model: undefined };
    const { failure } = find(rehearse({ ...one, apply }, place, parts));
    assertMatch(failure, /^The new code makes another state|^Replicas differ|different states/);
  });

  // These take more seeds.
  if (isSingle) continue;

  Deno.test(`a rehearsal on ${where} finds old replicas that drop a new field of a record`, () => {
    const sameVersion = {
      ...{ ...withoutUpgrade, version: 1, durable: one.durable },
      apply: ({ sales }, { name, price, tip = 0 }) => add(sales, name, price + tip),
    };
    const { failure } = find(rehearse(sameVersion, place));
    assertMatch(failure, /^Replicas differ|not linearizable|different states/);
  });

  Deno.test(`a rehearsal on ${where} finds a new handler that throws on the converted state`, () => {
    const upgrade = ({ sales }) => ({
      sales: new Map([...sales.keys()].map((n) => [n, null])),
      tips: new Map(),
    });
    const look = ({ durable }, { name }, ctx) => {
      if (durable.sales.get(name) === null) throw new Error("no sum");
      ctx.reply({ type: "total", total: 0 });
    };
    const next = { ...two, upgrade, on: { ...two.on, look } };
    assertMatch(find(rehearse(next, place, { model: undefined })).failure, /faulted.*no sum/);
  });
}

Deno.test("replicas that find their states different fail a run without an upgrade, too", () => {
  let applied = 0;
  const apply = ({ sales }, { name }) => add(sales, name, ++applied);
  const parts = till({ ...one, apply }, places["three boxes by VR"], "./till.ts", mail([sell]));
  const scenario = gridScenario({ ...parts, name: "till", invariants: [] });
  const { failure } = find({ scenario }, { without: faultNames });
  assertMatch(failure, /^Replicas differ: till\/r.of3 and till\/r.of3 .*\n`apply` must depend/);
});

Deno.test("the clients of a rehearsal make more requests at its start and after each upgrade", () => {
  const { scenario } = rehearse(two, places["one box"], { messages: [sell] });
  const answers = (upgradeCalls) => {
    const changes = { without: faultNames, sizes: { clients: 1, requests: 1, upgradeCalls } };
    return runScenario(scenario, 1n, { changes }).counters["answered.sell"];
  };
  assert(answers(0) <= 2 && answers(4) >= 7, `${answers(0)} and ${answers(4)}`);
});

Deno.test("a rehearsal says where the new code reads the same data differently", () => {
  const apply = ({ sales }, { name }) => add(sales, name, 100);
  const parts = { messages: [sell], model: undefined };
  const { failure } = find(rehearse({ ...one, apply }, places["one box"], parts));
  assertMatch(failure, /of agent till: sales\.key\d was \d+, and is \d+\nUnder one version/);
});

Deno.test("a rehearsal gives the same run twice, and another order of boxes for other seeds", () => {
  const { scenario } = rehearse(two, places["three boxes by VR"]);
  assertEquals(checkDeterminism(scenario, 1n).verdict, "fine");
  const orderOf = (seed) =>
    makePlan(scenario, BigInt(seed)).upgrades.map(({ act }) => act.box).join();
  assertEquals(new Set(Array.from({ length: 60 }, (_, seed) => orderOf(seed))).size, 6);
});

Deno.test("a rehearsal upgrades a box early if its old code refuses what the others have written", () => {
  const { scenario } = rehearse(two, places["three boxes by VR"]);
  const calm = { without: faultNames, sizes: { upgradeCalls: 4 } };
  const planOf = (seed) => makePlan(scenario, seed, calm).upgrades;
  const seeds = Array.from({ length: 1000 }, (_, index) => BigInt(index));
  const seed = seeds.find((seed) => planOf(seed)[2].atUs - planOf(seed)[1].atUs > 1_800_000);
  const [, { atUs }, { act: { box } }] = planOf(seed);
  // The others go on without the last old box. It returns, gets their records, and is killed again.
  const [first, second] = [atUs / 1000, atUs / 1000 + 1600].map(Math.round);
  const script = parseScript(`kill@${first}+1200=${box},kill@${second}+10=${box}`);
  const { verdict, counters } = runScenario(scenario, seed, { changes: { ...calm, script } });
  assertEquals([verdict, counters["note.box.needs_new_code"], counters["upgrade.stop"]], [
    "fine",
    1,
    2,
  ]);
});

Deno.test("a rehearsal stops boxes gracefully where the run has no crashes", () => {
  const { scenario } = rehearse(two, places["three boxes by VR"]);
  for (let seed = 1n; seed <= 10n; seed++) {
    const { upgrades } = makePlan(scenario, seed, { without: ["kill", "powerCut"], steps: [] });
    assertEquals(upgrades.map(({ act }) => act.kind), ["stop", "stop", "stop"]);
  }
});

Deno.test("invariants of a rehearsal see old states as upgrade() converts them", () => {
  const invariant = defineInvariant({
    doc: "No name has more tips than sales.",
    always(view) {
      for (const { state: { durable: { sales, tips } } } of view.of(two)) {
        for (const [name, tip] of tips) if (tip > sales.get(name)) throw new Error("too many tips");
      }
    },
  });
  const parts = { model: undefined, invariants: [{ name: "tips", invariant }] };
  const upgrade = ({ sales }) => ({ sales, tips: new Map([...sales].map(([n, s]) => [n, s + 1])) });
  for (const place of [places["one box"], places["three boxes by VR"]]) {
    pass(rehearse(two, place, parts), 4);
    assertMatch(find(rehearse({ ...two, upgrade }, place, parts)).failure, /too many tips/);
  }
});

Deno.test("a rehearsal does not blame old answers for a field that only new ones have", () => {
  const sell = ({ durable }, { name, price }, ctx) => {
    ctx.append({ name, price });
    ctx.reply({ type: "total", total: totalOf(durable, name), currency: "EUR" });
  };
  const protocol = { ...two.protocol, total: total.extend({ currency: z.string() }) };
  const next = { ...two, protocol, on: { sell } };
  const apply = (before, operation) => {
    const { state, result } = perfectTill.apply(before, operation);
    return { state, result: { ...result, currency: "EUR" } };
  };
  const { tip: _, ...message } = sellWithTip.message;
  const parts = { messages: [{ ...sellWithTip, message }], model: { ...perfectTill, apply } };
  for (const place of [places["one box"], places["three boxes by VR"]]) {
    pass(rehearse(next, place, parts), 6);
    const { failure } = find(rehearse({ ...next, upgrade: two.durable }, place, parts));
    assertMatch(failure, /not linearizable/);
  }
});

Deno.test("a rehearsal names the requests that the old code does not know", () => {
  assertEquals(rehearse(two, places["one box"], { messages: [sell] }).notices, []);
  const [field, type, ...others] = rehearse(two, places["two shards"]).notices;
  assertMatch(field, /does not know "tip" in "sell"/);
  assertMatch(type, /does not take {"type":"look"/);
  assertEquals(others, []);
  assertThrows(
    () => rehearse(two, places["one box"], { messages: [look] }),
    RangeError,
    "the old code knows none of the messages",
  );
});

Deno.test("a rehearsal takes the old grid's request where it cannot leave a field out of an operation", () => {
  const place = places["one box"];
  const withOperation = (request) => {
    const { type: _, ...operation } = request.message;
    return { ...request, operation };
  };
  const next = till(two, place, "./till.ts", mail([withOperation(sellWithTip)]));
  const parts = { ...next, name: "till", model: perfectTill, invariants: [] };
  const rehearsal = rehearsalOf(parts, till(one, place, "./till.ts", mail([withOperation(sell)])));
  assert(pass(rehearsal, 10)("answered.sell.oldForm") > 0);
  assertThrows(() => rehearsalOf(parts, till(one, place, "./till.ts")), RangeError, "knows none");
});

Deno.test("a rehearsal types a line that the old workload lacks only after the last upgrade", () => {
  const release = (lines, answer) =>
    program({ echo: { type: "./echo.ts", box: boxes[0] } }, {
      "./echo.ts": defineAgent({
        ...{ type: "echo", protocol: {}, devices: ["terminal"], on: {} },
        onDevice: {
          terminal: (_state, { text }, ctx) =>
            ctx.output("terminal", { type: "print", text: answer(text) }),
        },
      }),
    }, { workload: { type: "terminal", agents: ["echo"], lines } });
  const onlyHello = (text) => (assertEquals(text, "hello"), text);
  const typed = new Set();
  const next = release(["hello", "bye"], (text) => (typed.add(text), text));
  pass(rehearsalOf({ ...next, name: "echo", invariants: [] }, release(["hello"], onlyHello)), 10);
  assertEquals(typed, new Set(["hello", "bye"]));
});

Deno.test("a rehearsal restarts a box that is no victim only if it has something new, and says so", () => {
  const [before, after] = [defineAgent(one), defineAgent(two)];
  const release = (first, second) =>
    program(
      { till: { type: "./a.ts", box: boxes[0] }, other: { type: "./b.ts", box: boxes[1] } },
      { "./a.ts": first, "./b.ts": second },
      { ...mail([sell]), faults: { victims: ["till"] } },
    );
  const upgrades = (second) => {
    const next = { ...release(after, second), name: "till", invariants: [] };
    const { scenario, notices } = rehearsalOf(next, release(before, before));
    return [makePlan(scenario, 1n).upgrades.length, notices.join()];
  };
  assertEquals(upgrades(before), [1, ""]);
  assertMatch(upgrades(after).join(), /^2,"faults" keeps 127.0.0.1:2 from being killed/);
});

Deno.test("a rehearsal refuses grids that differ in more than code, and says how", () => {
  const refuses = (old, words) => {
    const next = till(two, places["three boxes by VR"], "./new.ts", mail([sell]));
    assertThrows(
      () => rehearsalOf({ ...next, name: "till", invariants: [] }, old),
      RangeError,
      words,
    );
  };
  const all = boxes.join(", ");
  const old = (place, definition = one) => till(definition, place, "./old.ts");
  refuses(
    old(places["one box"]),
    `"till" lives on ${boxes[0]} in the old grid, and on ${all} by vr`,
  );
  refuses(old(places["three boxes by Paxos"]), "by paxos in the old grid");
  refuses(old(places["two shards"]), 'in 2 shards by "name" in the old grid');
  refuses(old({ boxes: boxes.toReversed() }), `lives on ${boxes[2]}, `);
  refuses(old({ boxes }, { ...one, type: "drawer" }), 'has the type "drawer" in the old grid');
  refuses(old({ boxes }, { ...two, version: 3 }), "are the grids in the wrong order?");
  const renamed = program({ drawer: { type: "./old.ts", boxes } }, {
    "./old.ts": defineAgent(one),
  });
  refuses(renamed, '"drawer" is only in the old grid\nagent "till" is only in the new grid');
});

/** Passes a sale on to a group, and its result back. */
const desk = defineAgent({
  type: "desk",
  protocol: { ...groupProtocol, sell: tipped, total },
  routes: ["client"],
  init: () => ({ askers: new Map() }),
  on: {
    sell({ askers }, { type: _, ...operation }, ctx) {
      const id = Math.floor(ctx.random() * 2 ** 30);
      askers.set(id, ctx.from);
      ctx.send("client", { type: "invoke", id, command: { kind: "apply", operation } });
    },
    result({ askers }, { id, outcome }, ctx) {
      if (outcome.kind !== "applied" || !askers.has(id)) return;
      ctx.sendTo(askers.get(id), { type: "total", ...outcome.result });
    },
  },
});

const machineOne = {
  ...{ name: "till", doc: "Sums sales.", operation: sale, result: total, isRead: () => false },
  initial: one.durable,
  apply: (
    state,
    operation,
  ) => (one.apply(state, operation), { total: totalOf(state, operation.name) }),
};

const machineTwo = {
  ...{ ...machineOne, version: 2, operation: tipped },
  upgrade: (state) => void (state.tips = new Map()),
  apply(state, operation, version) {
    (version === 1 ? one : two).apply(state, operation);
    return { total: totalOf(state, operation.name) };
  },
};

for (const [protocol, make] of Object.entries({ VR: makeVrReplica, Paxos: makePaxosMember })) {
  const release = (machine, messages) => {
    const replicas = ["r1", "r2", "r3"];
    const attrs = { replicas, machine: "till" };
    const agents = {
      desk: { type: "./desk.ts", box: "127.0.0.1:4", routes: { client: ["client"] } },
      client: { type: "vr_client", box: "127.0.0.1:4", attrs: { replicas } },
      ...Object.fromEntries(
        replicas.map((id, index) => [id, { type: "./replica.ts", box: boxes[index], attrs }]),
      ),
    };
    const replica = make({ machines: new Map([["till", defineMachine(machine)]]) });
    return program(agents, { "./desk.ts": desk, "./replica.ts": replica }, mail(messages, "desk"));
  };
  const rehearse = (machine, messages, model) =>
    rehearsalOf(
      { ...release(machine, messages), name: "till", model, invariants: [] },
      release(machineOne, [sell]),
    );

  Deno.test(`a rehearsal of a machine by ${protocol} passes a correct upgrade`, () => {
    const counted = pass(rehearse(machineTwo, [sell, sellWithTip], perfectTill));
    assert(counted("answered.sell.2") > 0);
  });

  Deno.test(`a rehearsal of a machine by ${protocol} finds an upgrade() that drops a field`, () => {
    const { failure } = find(
      rehearse({ ...machineTwo, upgrade: (state) => void Object.assign(state, two.durable()) }, [
        sell,
      ], perfectTill),
    );
    assertMatch(failure, /not linearizable/);
  });

  Deno.test(`a rehearsal of a machine by ${protocol} finds that upgrade() is missing`, () => {
    const { upgrade: _, ...machine } = machineTwo;
    assertMatch(
      find(rehearse(machine, [sell], perfectTill)).failure,
      /^Agent "r\d" faulted with the new code/,
    );
  });

  Deno.test(`a rehearsal of a machine by ${protocol} finds another apply() under the same version`, () => {
    const apply = (state, sale) => machineOne.apply(state, { ...sale, price: 2 * sale.price });
    const { failure } = find(rehearse({ ...machineOne, apply }, [sell]));
    assertMatch(failure, /^Replicas differ|different states/);
  });
}

Deno.test("an invariant does not see the data that an agent has left on its old box", () => {
  const ids = new Set();
  const invariant = defineInvariant({
    doc: "Notes the tills.",
    always(view) {
      for (const { id } of view.of(defineAgent(two))) ids.add(id);
    },
  });
  const invariants = [{ name: "./tills.ts", invariant }];
  pass(rehearse(two, { box: boxes[0], boxes }, { invariants }), 2);
  assertEquals([...ids], ["till"]);
});
