// The cases of given_values_test.ts that its model does not draw.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";
import { defineWorkflow } from "../../workflow/define.ts";

const line = z.object({ units: z.int() });
const newerLine = line.extend({ discount: z.int().optional() });
const stored = { units: 1, discount: 5 };

/** An agent whose requests run the functions that `act` gets. `deploy` replaces parts of its definition. */
function subjectOf(parts: object) {
  let next;
  const define = (more: object) =>
    defineAgent({
      type: "subject",
      keyedBy: "key",
      protocol: { go: z.object({ key: z.string() }), label: z.object({ line }), ok: z.object({}) },
      requests: { go: null },
      asks: { label: "ok" },
      activities: { ship: { input: line, output: z.null() } },
      on: { go: ({ durable }, message, ctx) => void next(ctx, durable, message) },
      ...parts,
      ...more,
    });
  const definition = { ...define({}) };
  const agent = rig(definition, { peers: ["web", "bob"] });
  return {
    agent,
    act(handler) {
      next = handler;
      agent.request("web", { type: "go", key: "k" });
      return agent.entity("k").state;
    },
    deploy(more: object) {
      Object.assign(definition, define(more));
      agent.restart();
    },
  };
}

Deno.test("ctx.clear() removes a value, or stores the default of that time", () => {
  const durableOf = (currency) =>
    z.object({ note: z.string().optional(), currency: z.string().default(currency) });
  const { act, deploy } = subjectOf({ durable: durableOf("EUR") });
  act((ctx) => ctx.update({ note: "x", currency: "GBP" }));
  assertEquals(act((ctx) => ctx.clear("note")), { currency: "GBP" });
  assertEquals(act((ctx) => ctx.clear("note", "currency")), { currency: "EUR" });
  deploy({ durable: durableOf("USD") });
  assertEquals(act(() => {}), { currency: "EUR" });
});

Deno.test("a spread of the state may have a field that apply has set to undefined", () => {
  const { act } = subjectOf({
    durable: z.object({ note: z.string().optional(), n: z.int().default(0) }),
    record: z.null(),
    apply: (durable) => void (durable.note = undefined),
  });
  assertEquals(act((ctx, durable) => (ctx.append(null), ctx.update({ ...durable, n: 1 }))).n, 1);
});

Deno.test("the user's transform may reshape a value, but a field that it never gets fails", () => {
  const priced = line.transform(({ units }) => ({ units, total: 2 * units }));
  const picked = z.any().transform(({ units }) => ({ units }));
  const renamed = z.preprocess(({ n }) => ({ units: n }), line);
  const fields = { priced, picked, renamed };
  const { act } = subjectOf({ durable: z.object(fields).partial() });
  const given = { priced: { units: 2, total: 0 }, picked: stored, renamed: { n: 3 } };
  assertEquals(act((ctx) => ctx.update(given)), {
    priced: { units: 2, total: 4 },
    picked: { units: 1 },
    renamed: { units: 3 },
  });
  const wrong = () => act((ctx) => ctx.update({ priced: stored }));
  assertThrows(wrong, TypeError, "the schema would drop durable.priced.discount");
});

Deno.test("whatever else a library would drop fails the step", () => {
  const cases = [
    [v.object({ x: v.optional(v.tuple([v.number()])) }), [1, 2], "x[1]"],
    [
      v.object({ x: v.optional(v.record(v.string(), v.number())) }),
      { constructor: 1 },
      "x.constructor",
    ],
    [z.object({ x: z.union([line, newerLine]).optional() }), stored, "x.discount"],
    [
      z.object({ x: line.and(z.object({ discount: z.int() })).optional() }),
      { ...stored, y: 1 },
      "x.y",
    ],
    [z.union([z.object({ x: line.optional() }), z.object({ y: z.int() })]), stored, "x.discount"],
  ];
  for (const [durable, x, place] of cases) {
    const { act } = subjectOf({ durable });
    assertThrows(() => act((ctx) => ctx.update({ x })), TypeError, `would drop durable.${place}.`);
  }
  const { act } = subjectOf({ durable: type({ "x?": { units: "number" } }) });
  assertEquals(act((ctx) => ctx.update({ x: stored })), { x: stored });
});

Deno.test("a handler may pass on its message, whose type is dropped", () => {
  const body = z.object({ key: z.string() });
  const { act, agent } = subjectOf({
    durable: z.object({ last: body.optional() }),
    activities: { ship: { input: body, output: z.null() } },
  });
  const state = act((ctx, _, message) => (ctx.run("ship", message), ctx.update({ last: message })));
  assertEquals([state, agent.activities[0].input], [{ last: { key: "k" } }, { key: "k" }]);
  const own = () => act((ctx) => ctx.update({ last: { key: "k", type: "book" } }));
  assertThrows(own, TypeError, "would drop durable.last.type");
});

Deno.test("an unknown field of a message is dropped, but not one that its transform makes", () => {
  const renamed = z.object({ n: z.int() }).transform(({ n }) => ({ units: n, discount: 5 }));
  const storing = (schema, given) => {
    const agent = rig(
      defineAgent({
        type: "subject",
        protocol: { go: z.object({ line: schema }) },
        durable: z.object({ line: line.optional() }),
        on: { go: (_state, { line }, ctx) => ctx.update({ line }) },
      }),
      { peers: ["web"] },
    );
    agent.deliver("web", { type: "go", line: given });
    return agent.state.durable;
  };
  assertEquals(storing(line, stored), { line: { units: 1 } });
  assertThrows(() => storing(renamed, { n: 1 }), TypeError, "would drop durable.line.discount");
});

Deno.test("a field that the state's schema names fails in an input that lacks it", () => {
  const { act } = subjectOf({ durable: z.object({ line: newerLine.optional() }) });
  act((ctx) => ctx.update({ line: stored }));
  const run = () => act((ctx, { line }) => ctx.run("ship", line));
  assertThrows(run, TypeError, "Cannot run ship: the schema would drop input.discount");
});

Deno.test("a stored field passes after its step has removed it, by a record or a deletion", () => {
  const lines = (each) => z.object({ lines: z.array(each).default([]) });
  const apply = (durable, added) => void (added ? durable.lines.push(added) : durable.lines.pop());
  for (const isFunction of [false, true]) {
    for (const remove of [(ctx) => ctx.append(null), (ctx) => ctx.delete()]) {
      const durableOf = (each) => isFunction ? () => ({ lines: [] }) : lines(each);
      const record = newerLine.nullable();
      const { act, agent, deploy } = subjectOf({ durable: durableOf(newerLine), record, apply });
      act((ctx) => ctx.append(stored));
      deploy({ durable: durableOf(line) });
      const ship = () => act((ctx, { lines: [first] }) => (remove(ctx), ctx.run("ship", first)));
      // Without a schema, any field of the state might leave with the input unseen.
      if (isFunction) assertThrows(ship, TypeError, "the schema would drop input.discount");
      else assertEquals((ship(), agent.activities[0].input), stored);
    }
  }
});

Deno.test("a copy of the whole state keeps a stored field at its top", () => {
  const older = z.object({ n: z.int().default(0) });
  const { act, deploy } = subjectOf({ durable: older.extend({ line: newerLine.optional() }) });
  act((ctx) => ctx.update({ line: stored }));
  deploy({ durable: older });
  const copy = (ctx, durable) => ctx.update({ ...structuredClone(durable), n: 1 });
  assertEquals(act(copy), { n: 1, line: stored });
  assertEquals(act((ctx) => ctx.clear("line")), { n: 1 });
});

Deno.test("the handler of an answer may pass on the fields of its stored question", () => {
  const protocolOf = (line) => ({
    go: z.object({ key: z.string() }),
    label: z.object({ line }),
    ok: z.object({}),
  });
  const { act, agent, deploy } = subjectOf({
    protocol: protocolOf(newerLine),
    durable: z.object({ line: line.optional() }),
    onAnswer: { label: (_state, _answers, ctx, { line }) => ctx.update({ line }) },
  });
  act((ctx) => ctx.ask("bob", { type: "label", line: stored }));
  const question = agent.sent.find(({ to }) => to === "bob");
  deploy({ protocol: protocolOf(line) });
  agent.answer(question, { type: "ok" });
  assertEquals(agent.entity("k").state, { line: stored });
});

Deno.test("a run is stuck at a field that would be dropped, until a deploy names it", () => {
  const calls = {
    "input.discount": [
      (flow) => flow.run("ship", stored),
      (flow) => flow.child("bob", stored),
      (flow, input) => input.units === 0 ? flow.restart(stored) : flow.sleep(1e9),
    ],
    "question.line.discount": [(flow) => flow.ask("bob", { type: "label", line: stored })],
  };
  for (const [place, each] of Object.entries(calls)) {
    for (const call of each) {
      const define = (line) =>
        defineWorkflow({
          type: "subject",
          input: line,
          output: z.null(),
          protocol: { label: z.object({ line }), ok: z.object({}) },
          asks: { label: "ok" },
          routes: ["bob"],
          children: { bob: { input: line, output: z.null() } },
          activities: { ship: { input: line, output: z.null() } },
          *run(flow, input) {
            try {
              yield* call(flow, input);
            } catch { /* A bug must not get here. */ }
            return null;
          },
        });
      const definition = { ...define(line) };
      const agent = rig(definition, { peers: ["web"], routes: { bob: ["bob"] } });
      const request = (message) => agent.request("web", { key: "k", ...message }).answer;
      const { status, error } = request({ type: "start", input: { units: 0 } });
      assertEquals(status, "stuck");
      assertMatch(error, new RegExp(`the schema would drop ${place}`));
      Object.assign(definition, define(newerLine));
      agent.restart();
      agent.advance(600_000);
      assertEquals(request({ type: "status" }).status, "running");
    }
  }
});
