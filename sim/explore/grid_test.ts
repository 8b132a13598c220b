// Grids with a "simulation", explored: the shortest ways to known faults, and nothing else.

import { assert, assertEquals, assertLess, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { explore } from "../../tests/rigs/explore.ts";
import { gridSubject, noFaults } from "./grid.ts";
import { defineInvariant, type Invariant } from "../checks/invariant.ts";
import { defineWorkload } from "../workload/workload.ts";
import { plainGrid } from "../world/plain_grid.ts";

/** A counter. The ids of requests that it has counted are on its disk, or only in its memory. */
function counterOf(remembers: "disk" | "memory"): AgentDefinition {
  return defineAgent({
    type: "counter",
    protocol: {
      add: z.object({ id: z.int(), amount: z.int() }),
      total: z.object({ id: z.int(), total: z.int() }),
    },
    record: z.object({ amount: z.int(), key: z.string() }),
    durable: () => ({ total: 0, keys: [] as string[] }),
    apply(durable, { amount, key }) {
      durable.total += amount;
      if (remembers === "disk") durable.keys.push(key);
    },
    init: () => ({ keys: [] as string[] }),
    on: {
      add(state, { id, amount }, ctx) {
        const key = `${ctx.from} ${id}`;
        if (![...state.keys, ...state.durable.keys].includes(key)) {
          ctx.append({ amount, key });
          state.keys.push(key);
        }
        ctx.reply({ type: "total", id, total: state.durable.total });
      },
    },
  });
}

function partsOf(definition: AgentDefinition, invariant?: Invariant, workload: object = {}) {
  const simulation = simulationSchema.parse({
    workload: {
      type: "mail",
      to: "counter",
      messages: [{
        message: { type: "add", id: "{id}", amount: 1 },
        operation: { kind: "add", amount: 1 },
        answers: { total: { kind: "total", total: "{reply.total}" } },
      }],
      retryMs: 50,
      ...workload,
    },
    model: "counter",
  });
  return {
    name: "counting",
    grid: plainGrid({ counter: { type: "counter", box: "b1" } }),
    definitions: new Map([["counter", definition]]),
    simulation,
    invariants: invariant === undefined ? [] : [{ name: "it", invariant }],
  };
}

function subjectOf(
  definition: AgentDefinition,
  invariant?: Invariant,
  workload: object = {},
  requests = 1,
) {
  return gridSubject(partsOf(definition, invariant, workload), { clients: 1, requests });
}

Deno.test("gridSubject(): a wrong answer is shown with the calls that do not explain it", () => {
  const squares = defineAgent({
    type: "counter",
    protocol: {
      add: z.object({ id: z.int(), amount: z.int() }),
      total: z.object({ id: z.int(), total: z.int() }),
    },
    init: () => ({ adds: 0 }),
    on: {
      add(state, { id }, ctx) {
        state.adds++;
        ctx.reply({ type: "total", id, total: state.adds ** 2 });
      },
    },
  });
  const subject = subjectOf(squares, undefined, { retryMs: undefined }, 2);
  const { violation } = explore(subject, { losses: 0, timers: 0, crashes: 0 });
  const calls = [1, 4].map((total) =>
    `  client1  {"kind":"add","amount":1}  {"kind":"total","total":${total}}`
  );
  assertEquals(violation?.what.split("\n").slice(1), calls);
});

Deno.test("gridSubject(): the model does not see a request that is not judged", () => {
  const messages = [{
    message: { type: "add", id: "{id}", amount: 1 },
    answers: ["total"],
    judged: false,
  }];
  const subject = subjectOf(counterOf("memory"), undefined, { messages });
  const { complete, violation } = explore(subject, { losses: 1, timers: 0, crashes: 1 });
  assertEquals([complete, violation], [true, undefined]);
});

const oneCrash = { losses: 0, timers: 0, crashes: 1 };

Deno.test("gridSubject(): a request that is repeated after a crash counts twice, unless the disk knows it", () => {
  const bounds = { losses: 1, timers: 0, crashes: 1 };
  const { violation } = explore(subjectOf(counterOf("memory")), bounds);
  const call = '  client1  {"kind":"add","amount":1}  {"kind":"total","total":2}';
  assertEquals(violation?.what, `No order of these calls gives these answers:\n${call}`);
  assertEquals(violation?.events.at(-1)?.atUs, 8000);
  // It is typed, and counted; the answer is lost, or the box is down; a second copy is sent,
  // counted and answered.
  assertEquals(violation?.steps, 8);
  const others = [
    explore(subjectOf(counterOf("memory")), { ...bounds, crashes: 0 }),
    explore(subjectOf(counterOf("disk")), bounds),
  ];
  assertEquals(others.map((each) => [each.complete, each.violation]), [
    [true, undefined],
    [true, undefined],
  ]);
});

Deno.test("gridSubject(): an invariant sees every state, and remembers what came before it", () => {
  const counter = counterOf("disk");
  const falls = defineInvariant({
    doc: "The total is never 1 after a crash.",
    memory: () => ({ seen: false }),
    always(view, memory) {
      const [found] = view.of(counter);
      if (found === undefined) memory.seen = true;
      else if (memory.seen && Object(found.state).durable.total === 1) throw new Error("it is 1");
    },
  });
  const { violation } = explore(subjectOf(counter, falls), oneCrash);
  assertEquals(violation?.what, "Invariant it is broken: it is 1");
  assertEquals(
    explore(subjectOf(counter, falls), { ...oneCrash, crashes: 0 }).violation,
    undefined,
  );
});

Deno.test("gridSubject(): a client must not wait when nothing can happen any more, unless a message was lost", () => {
  const silent = { ...counterOf("disk"), on: { add: () => {} } };
  const { violation } = explore(subjectOf(silent), { ...oneCrash, crashes: 0 });
  assertEquals(
    violation?.what,
    'client1 gets no answer to {"kind":"add","amount":1}, and nothing is under way',
  );
  // It is typed, and it arrives.
  assertEquals(violation?.steps, 2);
  const isWell = explore(subjectOf(counterOf("disk")), { losses: 2, timers: 0, crashes: 0 });
  assertEquals([isWell.complete, isWell.violation], [true, undefined]);
});

Deno.test("gridSubject(): a workload that is a module can be explored only if it says what to ask", () => {
  const { simulation, ...others } = {
    name: "own",
    grid: plainGrid({ counter: { type: "counter", box: "b1" } }),
    definitions: new Map([["counter", counterOf("disk")]]),
    invariants: [],
    simulation: simulationSchema.parse({ workload: "./own.ts" }),
  };
  const workload = { sizes: {}, play: () => ({ committed: () => 0, done: () => true }) };
  assertThrows(
    () => gridSubject({ ...others, simulation, workload }, { clients: 1, requests: 1 }),
    TypeError,
    "without `asks`",
  );
});

Deno.test("gridSubject(): the first rounds leave out repeated requests, which multiply the states", () => {
  const subject = subjectOf(counterOf("disk"), undefined, {}, 2);
  const [first, ...others] = subject.rounds ?? [];
  const again = others.find(({ once, reorder }) => !once && !reorder);
  const [alone, repeated] = [first, again].map((round) => explore(subject, { ...round }));
  assertEquals([alone?.complete, repeated?.complete], [true, true]);
  assertLess(alone?.states ?? Infinity, repeated?.states ?? 0);
});

const protocol = {
  add: z.object({ id: z.int(), amount: z.int(), key: z.string().optional() }),
  total: z.object({ id: z.int(), total: z.int() }),
};

/** The failure that an exploration finds, or whether it is complete. */
function verdictOf(...given: Parameters<typeof explore>): string | boolean {
  const { violation, complete } = explore(...given);
  return violation?.what ?? complete;
}

Deno.test("gridSubject(): a client that repeats or gives up is not stuck at a dropped request", () => {
  const drowsy = defineAgent({
    type: "counter",
    protocol,
    init: () => ({ isAwake: false }),
    on: {
      add(state, { id }, ctx) {
        if (state.isAwake) ctx.reply({ type: "total", id, total: 1 });
        state.isAwake = true;
      },
    },
  });
  for (const retryMs of [50, undefined]) {
    assertEquals(verdictOf(subjectOf(drowsy, undefined, { retryMs }), noFaults), true);
  }
});

Deno.test("gridSubject(): a declared request may wait if its agent keeps it, or mayWait lists it", () => {
  const waiting = (keeps: boolean) =>
    defineAgent({
      type: "counter",
      protocol,
      strict: false,
      requests: { add: "total" },
      init: () => ({ kept: [] as unknown[] }),
      on: { add: (state, _add, ctx) => void (keeps && state.kept.push(ctx.request)) },
    });
  assertEquals(verdictOf(subjectOf(waiting(true)), noFaults), true);
  assertEquals(
    verdictOf(subjectOf(waiting(false), undefined, { mayWait: ["add"] }), noFaults),
    true,
  );
  assertMatch(String(verdictOf(subjectOf(waiting(false)), noFaults)), /gets no answer/);
});

Deno.test("gridSubject(): a client does not repeat a request that it has given up", () => {
  const forgetful = subjectOf(counterOf("memory"), undefined, { retryMs: 50, patienceMs: 49 });
  assertEquals(verdictOf(forgetful, oneCrash), true);
});

Deno.test("gridSubject(): another key or amount counts as a draw, unless every run has that key", () => {
  const picky = (isBad: (add: { amount: number; key?: string | undefined }) => boolean) =>
    defineAgent({
      type: "counter",
      protocol,
      on: {
        add(_state, add, ctx) {
          ctx.reply({ type: "total", id: add.id, total: isBad(add) ? -1 : add.amount });
        },
      },
    });
  const messages = [{
    message: { type: "add", id: "{id}", amount: "{amount}", key: "{key}" },
    operation: { kind: "add", amount: "{amount}" },
    answers: { total: { kind: "total", total: "{reply.total}" } },
  }];
  const foundWith = (definition: AgentDefinition, keys: number[]) =>
    [0, 1].map((draws) =>
      verdictOf(subjectOf(definition, undefined, { messages, keys }), { ...noFaults, draws }) !==
        true
    );
  const secondKey = picky(({ key }) => key === "key2");
  assertEquals(foundWith(secondKey, [1, 1]), [false, false]);
  assertEquals(foundWith(secondKey, [1, 2]), [false, true]);
  assertEquals(foundWith(secondKey, [2, 2]), [true, true]);
  for (const bad of [1, 9]) assert(foundWith(picky(({ amount }) => amount === bad), [1, 1])[1]);
});

Deno.test("gridSubject(): there are no more clients than the workload has", () => {
  const single = partsOf(counterOf("disk"), undefined, { clients: [1, 1] });
  assertEquals(gridSubject(single, {}).seen.calls.length, 1);
  assertEquals(gridSubject(partsOf(counterOf("disk")), {}).seen.calls.length, 2);
  assertThrows(() => gridSubject(single, { clients: 2 }), TypeError, "expected at most 1");
});

Deno.test("gridSubject(): a module's own sizes have their minimum", () => {
  const given: unknown[] = [];
  const workload = defineWorkload({
    sizes: { rounds: [3, 9] },
    asks: (_client, _turn, sizes) => (given.push(sizes.rounds), []),
    play: () => ({ committed: () => 0, done: () => true }),
  });
  gridSubject({ ...partsOf(counterOf("disk")), workload }, { clients: 1, requests: 1 });
  assertEquals(given, [3]);
});

Deno.test("gridSubject(): an invariant sees lines that are printed while its agents do not change", () => {
  const silence = defineInvariant({
    doc: "The client prints nothing.",
    always(view) {
      if (view.printed("client1/1").length > 0) throw new Error("it has printed");
    },
  });
  assertMatch(String(verdictOf(subjectOf(counterOf("disk"), silence), noFaults)), /it has printed/);
});

Deno.test("gridSubject(): invariants see the rows of each state", () => {
  const log = defineAgent({
    type: "counter",
    keyedBy: "amount",
    protocol: { add: z.object({ id: z.int(), amount: z.int() }), total: z.object({ id: z.int() }) },
    durable: z.object({}),
    rows: { adds: { schema: z.object({}) } },
    on: { add: (_, { id }, ctx) => (ctx.rows.adds.add({}), ctx.reply({ type: "total", id })) },
  });
  const once = defineInvariant({
    doc: "There is at most one row.",
    always: (view) => assertLess(view.rows(log, "1", "adds").length, 2, "it has two rows"),
  });
  const messages = [{
    message: { type: "add", id: "{id}", amount: 1 },
    answers: ["total"],
    judged: false,
  }];
  const violationOf = (requests: number) =>
    explore(subjectOf(log, once, { messages, retryMs: undefined }, requests), noFaults).violation;
  assertEquals(violationOf(1), undefined);
  assertMatch(violationOf(2)?.what, /two rows/);
});
