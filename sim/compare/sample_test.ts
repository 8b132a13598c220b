import { assert, assertAlmostEquals, assertEquals, assertGreater } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { gridScenario } from "../grid/scenario.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { figuresFor, formatFigure } from "./figures.ts";
import { sampleRun, timesWithoutService } from "./sample.ts";

const id = z.object({ id: z.int() });

/**
 * Answers `near` itself, and asks its friend for `far`, again and again until it has help. It greets
 * the friend at its start, and sends a heartbeat 50 ms after its latest request or heartbeat.
 */
const clerk = defineAgent({
  type: "clerk",
  protocol: { near: id, far: id, done: id, help: id, helped: id, hello: id, beat: id },
  routes: ["friend"],
  timers: ["beat"],
  asks: { help: "helped" },
  start(_state, ctx) {
    if (ctx.self !== "a") return;
    ctx.send("friend", { type: "hello", id: 0 });
  },
  on: {
    near(_state, { id }, ctx) {
      ctx.reply({ type: "done", id });
      ctx.setTimer("beat", 50);
    },
    far: (_state, _message, ctx) => void ctx.ask("friend", { type: "help" }, { retryMs: 30 }),
    help: (_state, _message, ctx) => ctx.answer({ type: "helped" }),
    hello() {},
    beat() {},
  },
  onAnswer: { help: (_state, _answers, ctx) => ctx.answer({ type: "done" }) },
  onTimer: {
    beat(_state, ctx) {
      ctx.send("friend", { type: "beat", id: 0 });
      ctx.setTimer("beat", 50);
    },
  },
});

/** The figures of some seeds without faults, by their ids. */
function measured(definition, agents, simulation, invariants = []) {
  const scenario = gridScenario({
    name: "test",
    grid: plainGrid(agents),
    definitions: new Map([[definition.type, definition]]),
    simulation: simulationSchema.parse(simulation),
    invariants,
  });
  const changes = { without: faultNames };
  const runs = [1n, 2n, 3n, 4n].map((seed) => sampleRun(scenario, seed, { changes }));
  assertEquals(runs.flatMap(({ failure }) => failure ?? []), []);
  const figures = figuresFor(runs);
  return { runs, figures, ...Object.fromEntries(figures.map(({ id, of }) => [id, of(runs)])) };
}

const clerks = (network, more = {}) =>
  measured(clerk, {
    a: { type: "clerk", box: "b1", routes: { friend: ["b"] } },
    b: { type: "clerk", box: "b2", routes: { friend: ["a"] } },
  }, {
    network,
    workload: {
      type: "mail",
      to: "a",
      requests: [10, 20],
      patienceMs: 60_000,
      messages: ["near", "far"].map((type) => ({
        message: { type, id: "{id}" },
        answers: ["done"],
        ...type === "far" && more,
      })),
    },
  });

Deno.test("an operation gets the messages that it causes, and no heartbeat that follows it", () => {
  const all = clerks({ delayMs: 10 });
  assertEquals([all["messages_per_op.near"], all["messages_per_op.far"]], [0, 2]);
  assertEquals([all.client_messages_per_op, all.start_up_messages, all.busiest_percent], [
    2,
    1,
    100,
  ]);
  assertEquals(all.start_up_bytes, '{"type":"hello","id":0}'.length);
  assertGreater(all["messages.beat"], 50);
  assertEquals(all.runs.reduce((sum, { idle }) => sum + idle.messages, 0), all["messages.beat"]);
  assert(all.idle_messages_per_s > 5 && all.idle_messages_per_s <= 20);
  assertAlmostEquals(all["median_ms.far"] - all["median_ms.near"], 20, 1);
});

Deno.test("an operation gets its repetitions, lost or not", () => {
  const all = clerks({ loss: 0.3 });
  const far = all.runs.flatMap(({ latenciesMs }) => latenciesMs.far).length;
  assertAlmostEquals(
    all["messages_per_op.far"] * far,
    all["messages.help"] + all["messages.helped"],
  );
  assertGreater(all["messages.help"], 1.5 * far);
  assertEquals(all["messages_per_op.near"], 0);
});

Deno.test("the messages of an unjudged request belong to no other, and are not idle", () => {
  const all = clerks({}, { judged: false });
  assertEquals([all.messages_per_op, all.client_messages_per_op], [0, 2]);
  assertEquals(all.unrecorded_messages, 4 * all["messages.far"]);
});

/** Passes the news along a line of agents. */
const relay = defineAgent({
  type: "relay",
  protocol: { news: z.object({}) },
  routes: ["next"],
  init: () => ({ knows: false }),
  start(state, ctx) {
    state.knows = ctx.self === "n0";
    if (state.knows) ctx.send("next", { type: "news" });
  },
  on: {
    news(state, _message, ctx) {
      if (!state.knows) ctx.send("next", { type: "news" });
      state.knows = true;
    },
  },
});

for (const [length, delayMs, withinMs] of [[5, 7, 0.001], [60, 0.25, 0.6]]) {
  Deno.test(`a ring of ${length} without clients has a time to converge, and no latency`, () => {
    const agents = Array.from({ length }, (_, at) => [
      `n${at}`,
      { type: "relay", box: `b${at}`, routes: { next: [`n${(at + 1) % length}`] } },
    ]);
    const eventually = (view) => view.of(relay).every(({ state }) => state.knows);
    const invariants = [{ name: "known", invariant: { doc: "All know.", eventually } }];
    const all = measured(relay, Object.fromEntries(agents), { network: { delayMs } }, invariants);
    assertAlmostEquals(all.converged_ms, (length - 1) * delayMs, withinMs);
    assertAlmostEquals(all.busiest_percent, 200 / length);
    const ofAnswers = all.figures.filter(({ id }) => /_op$|median|p9|slowest|outage/.test(id));
    assertEquals(
      ofAnswers.map((figure) => formatFigure(figure, figure.of(all.runs))),
      Array(9).fill("-"),
    );
  });
}

Deno.test("timesWithoutService() counts the time while a client waits, not that between requests", () => {
  const call = (invokeUs: number, returnUs: number | undefined) => ({
    client: "c",
    operation: null,
    result: null,
    invokeUs,
    returnUs,
  });
  const times = timesWithoutService([
    call(1_000, 3_000),
    // No client waits for 97 ms. Then one waits for 10 ms, while another is answered after 4.
    call(100_000, 110_000),
    call(102_000, 104_000),
    call(0, undefined),
  ]);
  assertEquals(times.sort((a, b) => a - b), [2, 4, 6]);
});
