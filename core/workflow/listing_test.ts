// The steps `list`, `count`, `countBy` and `sum`, against an agent in a second rig.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { flowRig } from "../../tests/rigs/flows.ts";
import { slow } from "../../tests/rigs/slow.ts";
import { exactOf, formatSum } from "../data/exact_sum.ts";
import { defineAgent } from "../definitions/define.ts";

const key = z.string();

const card = defineAgent({
  type: "cards",
  keyedBy: "key",
  protocol: {
    put: z.object({ key, color: z.string() }),
    get: z.object({ key, length: z.int() }),
    text: z.object({ text: z.string() }),
  },
  requests: { put: null },
  queries: { get: "text" },
  fromClients: [],
  durable: z.object({ color: z.string().default("") }),
  index: ({ color }) => ({ color }),
  on: {
    put: (_, { color }, ctx) => ctx.update({ color }),
    get: (_, { length }) => ({ text: "x".repeat(length) }),
  },
});

function cardsOf(count: number, definition = card) {
  const cards = rig(definition);
  for (let at = 0; at < count; at++) {
    cards.request("web", { type: "put", key: `c${at}`, color: at % 3 ? "red" : "blue" });
  }
  return cards;
}

function started(code, parts = {}) {
  const run = flowRig(code, { calls: { cards: card }, ...parts });
  run.request("start", { input: null });
  return run;
}

const questionsOf = (run) => run.agent.entity("k").work.filter(({ kind }) => kind === "question");

/** Answers a count with a part that is not its last, or with the last one. */
function givePart(run, count: number, resume?: string): void {
  const place = resume && { resume: { shard: 0, shards: 1, from: resume } };
  const question = run.agent.sent.findLast(({ message }) => message.type === "ovid.count");
  run.agent.answer(question, { type: "ovid.result", count, counts: [["red", count]], ...place });
}

function* caught(task) {
  try {
    return yield* task;
  } catch ({ name, code, message }) {
    return `${name} ${code}: ${message}`;
  }
}

slow.test("a list or a count is one step with the result of a client, however many parts it has", () => {
  const cards = cardsOf(2500);
  const page = { where: { color: "red" }, offset: 1200, limit: 3 };
  const run = started((flow) =>
    flow.all([flow.list("cards", page), flow.count("cards"), flow.countBy("cards", "color")])
  );
  run.agent.answerLists("cards", cards);
  assert(run.agent.sent.filter(({ to }) => to === "cards").length >= 8);
  assertEquals(run.status().output, [cards.list(page), 2500, cards.countBy("color")]);
  assertEquals(run.steps().slice(0, 3), [
    "list cards: done",
    "count cards: done",
    "countBy cards: done",
  ]);
  assert(run.state().steps.every(({ listing }) => listing === undefined));
  assertEquals(run.agent.entity("k").previews?.["2.result"], { text: "2500" });
  assertThrows(() => run.agent.answerLists("cards", cards), TypeError, "expected an open one");
});

Deno.test("a count goes on after a crash, and a replay does not ask again", () => {
  const run = started(function* (flow) {
    const counts = yield* flow.countBy("cards", "color");
    yield* flow.signal("yes");
    return counts;
  });
  givePart(run, 2, "b");
  run.agent.restart();
  run.advance(0);
  assertEquals(run.agent.sent.at(-1)?.message.resume.from, "b");
  givePart(run, 3);
  run.agent.take();
  run.agent.restart();
  run.request("yes");
  assertEquals(run.status().output, [{ value: "red", count: 5 }]);
  assertEquals(run.agent.sent.filter(({ to }) => to === "cards"), []);
});

Deno.test("a sum goes on after a crash, begins again with other shards, and may overflow", () => {
  const resume = { shard: 0, shards: 1, from: "b" };
  const cases = [
    [[{ sum: 2 }, {}, { sum: 0.5 }], 2.5],
    [[{ sum: 2 }, { sum: 3, isRestarted: true }, { sum: 4 }], 7],
    [[{ sum: 1e308 }, { sum: 1e308 }], /tooLarge: .*the sum of cents is too large/],
    [[{ sum: null }], /tooLarge/],
  ] as const;
  for (const [parts, expected] of cases) {
    const run = started((flow) => caught(flow.sum("cards", "cents")));
    for (const part of parts) {
      run.agent.restart();
      run.advance(0);
      const question = run.agent.sent.findLast(({ message }) => message.sum === "cents");
      const rest = part !== parts.at(-1) && { resume };
      run.agent.answer(question, { type: "ovid.result", count: 1, counts: [], ...part, ...rest });
    }
    if (typeof expected === "number") assertEquals(run.status().output, expected);
    else assertMatch(run.status().output, expected);
  }
});

Deno.test("the fields of orderBy keep their order in a stored step, and a deploy cannot swap them", () => {
  const listing = (orderBy) =>
    function* (flow) {
      yield* flow.list("cards", { orderBy });
      yield* flow.signal("yes");
    };
  const run = started(listing({ size: "desc", color: "asc" }));
  for (const rest of [{ next: "more" }, {}]) {
    run.agent.take();
    run.agent.restart();
    run.advance(0);
    const question = run.agent.sent.findLast(({ to }) => to === "cards");
    assertEquals(Object.keys(question.message.orderBy), ["size", "color"]);
    run.agent.answer(question, { type: "ovid.result", items: [], ...rest });
  }
  assertEquals(run.deploy(listing({ size: "desc", color: "asc" })), undefined);
  assertMatch(String(run.deploy(listing({ color: "asc", size: "desc" }))), /list cards/);
});

Deno.test("a refused list fails its step, and leaves no question", () => {
  const unindexed = defineAgent({ type: "cards", protocol: {}, on: {} });
  const large = { ask: { type: "get", length: 1_000_000 } };
  const refusals = [
    [{ where: { colour: "red" } }, cardsOf(1), /invalid: .*no field "colour"/],
    [{ after: "nonsense" }, cardsOf(1), /invalid: after: expected the "next"/],
    [{}, cardsOf(0, unindexed), /invalid: .*no keyedBy/],
    [{ ask: { type: "get", length: -1 } }, cardsOf(1), /incomplete: .*"c0"/],
    [large, cardsOf(9), /tooLarge: .*lower limit/],
  ] as const;
  for (const [options, cards, expected] of refusals) {
    const run = started((flow) => caught(flow.list("cards", options)));
    run.agent.answerLists("cards", cards);
    assertMatch(run.status().output, /^StepFailedError /);
    assertMatch(run.status().output, expected);
    assertEquals(questionsOf(run), []);
  }
});

Deno.test("fromClients limits the ask of a client's list, and not that of a run", () => {
  const [cards, options] = [cardsOf(1), { ask: { type: "get", length: 2 } } as const];
  const run = started((flow) => flow.list("cards", options));
  run.agent.answerLists("cards", cards);
  assertEquals(run.status().output.entities[0].answer, { type: "text", text: "xx" });
  assertThrows(() => cards.list(options), TypeError, "not in the agent's fromClients");
});

Deno.test("a wrong call of list makes the run stuck", () => {
  const calls = [
    [(flow) => flow.list("card"), /flow.list: calls does not have "card"/],
    [(flow) => flow.count("cards", { wehre: {} }), /flow.count: .*wehre/],
    [(flow) => flow.list("cards", { where: { color: undefined } }), /color is undefined/],
    [(flow) => flow.sum("cards"), /flow.sum: .*expected the name of a field/],
    [(flow) => flow.countBy("cards"), /expected the name of a field/],
  ] as const;
  for (const [call, expected] of calls) {
    const { status, error } = started((flow) => caught(call(flow))).status();
    assertEquals(status, "stuck");
    assertMatch(error, expected);
  }
});

Deno.test("a count waits for an index as failing work, until its step is cancelled", () => {
  const run = started((flow) => flow.race([flow.count("cards"), flow.sleep(60_000)]));
  const asked = Number(/\d+$/.exec(questionsOf(run)[0].id));
  run.agent.deliver("cards", { type: "ovid.failed", asked, code: "indexing", why: "not yet" });
  run.agent.take();
  run.advance(30_000);
  assertEquals(run.agent.sent[0]?.message.type, "ovid.count");
  assertEquals(questionsOf(run).map(({ error }) => error), ["not yet"]);
  run.advance(30_000);
  assertEquals([run.status().status, questionsOf(run)], ["done", []]);
});

Deno.test("a count goes on while a repair has set it aside, and a redo begins it again", () => {
  for (const [named, total] of [[{}, 9], [{ redo: [1] }, 7]] as const) {
    const run = started((flow) => flow.count("cards"));
    givePart(run, 2, "b");
    run.deploy(function* (flow) {
      yield* flow.run("a", "new");
      return yield* flow.count("cards");
    });
    assertEquals(run.request("workflow.repair", named).answer.error, undefined);
    if ("redo" in named) run.finish("a", 1);
    givePart(run, 3, "c");
    if (!("redo" in named)) run.finish("a", 1);
    run.agent.restart();
    run.advance(0);
    givePart(run, 4);
    assertEquals(run.status(), { status: "done", output: total });
  }
});

Deno.test("a run adds the parts of a sum exactly, once all of its replicas do", () => {
  const resume = { shard: 0, shards: 1, from: "b" };
  for (const [format, expected] of [[9, 0.6], [8, 0.1 + 0.2 + 0.3]]) {
    const run = started((flow) => flow.sum("cards", "cents"), { override: () => ({ format }) });
    for (const part of [0.1, 0.2, 0.3]) {
      run.agent.restart();
      run.advance(0);
      const question = run.agent.sent.findLast(({ message }) => message.sum === "cents");
      const fields = { ...formatSum(exactOf(part)), ...part !== 0.3 && { resume } };
      run.agent.answer(question, { type: "ovid.result", count: 1, counts: [], ...fields });
    }
    assertEquals(run.status().output, expected);
  }
});

Deno.test("a run lists and counts rows, and gets their dates back", () => {
  const deck = defineAgent({
    type: "cards",
    keyedBy: "key",
    protocol: { put: z.object({ key, color: z.string() }) },
    requests: { put: null },
    durable: z.object({}),
    rows: { turns: { schema: z.object({ at: z.date() }) } },
    on: { put: (_, __, { rows }) => void rows.turns.add({ at: new Date(7) }) },
  });
  const run = started(function* (flow) {
    const { rows: [{ key, id, row }] } = yield* flow.list("cards", { rows: "turns", key: "c1" });
    return [key, id, row.at.getTime(), yield* flow.count("cards", { rows: "turns" })];
  }, { calls: { cards: deck } });
  run.agent.answerLists("cards", cardsOf(3, deck));
  assertEquals(run.status().output, ["c1", 1, 7, 3]);
});
