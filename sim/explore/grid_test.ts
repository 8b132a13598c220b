// Grids with a "simulation", explored: the shortest ways to known faults, and nothing else.

import { assertEquals, assertLess, assertThrows } from "@std/assert";
import { z } from "zod";
import { simulationSchema } from "../../core/config/simulation.ts";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { explore } from "../../tests/rigs/explore.ts";
import { gridSubject } from "./grid.ts";
import { defineInvariant, type Invariant } from "../checks/invariant.ts";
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

function subjectOf(
  definition: AgentDefinition,
  invariant?: Invariant,
  workload: object = {},
  requests = 1,
) {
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
  return gridSubject({
    name: "counting",
    grid: plainGrid({ counter: { type: "counter", box: "b1" } }),
    definitions: new Map([["counter", definition]]),
    simulation,
    invariants: invariant === undefined ? [] : [{ name: "it", invariant }],
  }, { clients: 1, requests });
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
  assertEquals(violation?.events.at(-1)?.atUs, 7000);
  // It is typed, and counted; the answer is lost, or the box is down; the second copy is counted
  // and answered.
  assertEquals(violation?.steps, 7);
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
  // It is typed, and both copies arrive.
  assertEquals(violation?.steps, 3);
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
  const silent = subjectOf({ ...counterOf("disk"), on: { add: () => {} } });
  // Its client would ask again, so only a later round may call this a failure.
  const found = (silent.rounds ?? []).map((round) => explore(silent, round).violation?.steps);
  assertEquals(found.slice(0, 5), [undefined, undefined, undefined, undefined, 3]);
});
