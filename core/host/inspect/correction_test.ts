import { assert, assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";
import { defineWorkflow } from "../../workflow/define.ts";

const durable = z.object({
  seats: z.int().min(0).default(180),
  name: z.string().trim().optional(),
  at: z.date().optional(),
  cents: z.bigint().optional(),
  prices: z.map(z.string(), z.object({ net: z.int().default(0) })).optional(),
  tags: z.set(z.string()).optional(),
  bytes: z.instanceof(Uint8Array).optional(),
  hall: z.object({ city: z.string().default("") }).optional(),
  text: z.string().optional(),
});

const showOf = (more = {}) =>
  defineAgent({
    type: "show",
    keyedBy: "show",
    protocol: { sell: z.object({ show: z.string() }), ok: z.object({}) },
    requests: { sell: "ok" },
    timers: ["bell"],
    activities: { call: { input: z.int(), output: z.null() } },
    durable,
    index({ seats, name = null }) {
      if (seats === 13) throw new Error("unlucky");
      return { seats, name };
    },
    unique: ["name"],
    on: {
      sell({ durable }, _, ctx) {
        ctx.update({ seats: durable.seats - 1 });
        ctx.setAlarm("bell", ctx.wallNow + 60_000);
        ctx.run("call", 1);
        ctx.answer({ type: "ok" });
      },
    },
    onTimer: { bell() {} },
    ...more,
  });

class Shows extends Accounts {
  #sales = 0;
  sell = (show) => this.request("ann", ++this.#sales, { type: "sell", show });
  view = (key = "a") => this.inspect("entity", { key });
  preview = (set, key = "a") => this.inspect("entity", { key, set });
  correct(set, key = "a") {
    const { correction, why } = this.preview(set, key);
    assert(correction, why);
    return this.inspect("correct", { key, set, stamp: correction.stamp });
  }
}

/** Entity `a` has 179 seats, an alarm and an activity. */
function test(claim: string, check: (agent: Shows) => void): void {
  Deno.test(`a correction ${claim}`, () => {
    for (const limits of [null, { entities: 1 }]) {
      const agent = new Shows(showOf(), limits);
      agent.sell("a");
      check(agent);
      assertEquals(agent.errors, []);
    }
  });
}

const done = { type: "ovid.result" };
const logged = (agent) => agent.notes.filter((note) => note === "entity.corrected").length;

test("stores what its preview has shown, with the index, and leaves work alone", (agent) => {
  const set = { seats: 200, name: " Tosca " };
  const { work } = agent.view();
  const { stamp: _, ...preview } = agent.preview(set).correction;
  const after = { seats: 200, name: "Tosca" };
  assertEquals(preview, { fields: ["seats", "name"], before: { seats: 179 }, after });
  assertEquals([agent.view().state, logged(agent)], [{ seats: 179 }, 0]);
  assertObjectMatch(agent.correct(set), done);
  assertEquals([agent.view().work, work.length, logged(agent)], [work, 2, 1]);
  agent.restart();
  assertEquals(agent.view().state, after);
  assertEquals(agent.inspect("list", { where: { seats: 200 } }).items[0].key, "a");
});

test("fails after any change since its preview, but not after a restart", (agent) => {
  const set = { name: "Aida" };
  const write = ({ stamp }) => agent.inspect("correct", { key: "a", set, stamp }).isStale;
  const first = agent.preview(set).correction;
  agent.sell("a");
  assertEquals([write(first), agent.view().state, logged(agent)], [true, { seats: 178 }, 0]);
  const second = agent.preview(set).correction;
  agent.restart();
  assertEquals([write(second), agent.view().state.name], [undefined, "Aida"]);
});

test("takes effect once, even if the state is again that of its preview", (agent) => {
  for (const [number, tag] of [[1, {}], [2, { key: "k" }]] as const) {
    const set = { seats: 180 };
    const { stamp } = agent.preview(set).correction;
    const send = () =>
      agent.request("otto", number, { type: "ovid.correct", key: "a", set, stamp }, tag);
    const first = send();
    agent.sell("a");
    agent.restart();
    assertEquals([send(), agent.view().state.seats], [first, 179]);
  }
});

test("of equal values writes and logs nothing", (agent) => {
  assertEquals(agent.preview({ seats: 179 }).correction.fields, []);
  assertObjectMatch(agent.correct({ seats: 179 }), done);
  assertEquals(logged(agent), 0);
});

test("takes each kind of value as the state shows it, and clears fields", (agent) => {
  const set = {
    at: { $object: null, date: 5 },
    cents: { $bigint: "9007199254740993" },
    prices: { $map: [["a", { net: 1 }]] },
    tags: { $set: ["x"] },
    bytes: { $bytes: [0, 255] },
  };
  agent.correct(set);
  agent.restart();
  assertEquals(agent.view().state, { seats: 179, ...set });
  assertEquals(agent.preview(set).correction.fields, []);
  assertEquals(agent.preview({ at: { $object: null, date: 6 } }).correction.fields, ["at"]);
  agent.correct(
    Object.fromEntries(["seats", ...Object.keys(set)].map((n) => [n, { $undefined: 0 }])),
  );
  assertEquals(agent.view().state, { seats: 180 });
});

Deno.test("a correction takes a date wherever the schema has a time, and nowhere else", () => {
  const [text, ms] = ["2027-01-05T14:30:07Z", Date.UTC(2027, 0, 5, 14, 30, 7)];
  const date = { $object: null, date: ms };
  const earlier = { $object: null, date: 5 };
  const tree = z.lazy(() => z.object({ at: z.date(), kids: z.array(tree) }));
  // Each case has a schema, a stored value, and what the date becomes; undefined if it is refused.
  const leaves = [
    [z.date(), earlier, date],
    [z.date().nullable(), null, date],
    [z.coerce.date(), earlier, date],
    [z.instanceof(Date).nullable(), null, date],
    [z.int(), ms - 1000, ms],
    [z.number(), 0, ms],
    [z.number().nullable(), null, ms],
    [z.number(), ms / 1000, undefined],
    [z.boolean(), true, undefined],
    [z.string(), "", text],
    [z.iso.datetime(), "2020-01-01T00:00:00Z", text],
    [z.union([z.literal(text), z.date()]).nullable(), null, text],
    [z.union([z.string(), z.date()]), "", text],
    [z.union([z.string(), z.date()]), earlier, date],
    [z.unknown(), "", text],
    [z.unknown(), earlier, date],
  ] as const;
  const places = [
    [(type) => type, (value) => value],
    [(type) => z.object({ in: type }), (value) => ({ in: value })],
    [(type) => z.array(z.tuple([z.string(), type])), (value) => [[text, value]]],
    [(type) => z.record(z.string(), type), (value) => ({ [text]: value })],
    [(type) => z.map(z.string(), type), (value) => ({ $map: [[text, value]] })],
    [(type) => z.map(type, z.string()), (value) => ({ $map: [[value, text]] })],
    [(type) => z.set(type), (value) => ({ $set: [value] })],
  ] as const;
  const agentWith = (type) => {
    const agent = new Shows(showOf({ durable: durable.extend({ it: type.optional() }) }));
    agent.sell("a");
    return agent;
  };
  for (const [row, [type, stored, expected]] of leaves.entries()) {
    for (const [column, [wrapType, wrap]] of places.entries()) {
      const agent = agentWith(wrapType(type));
      agent.correct({ it: wrap(stored) });
      if (expected === undefined) assert(agent.preview({ it: wrap(text) }).why);
      else agent.correct({ it: wrap(text) });
      assertEquals(agent.view().state.it, wrap(expected ?? stored), `${row}, ${column}`);
    }
  }
  const agent = agentWith(tree);
  for (const at of ["2027-01-05 14:30:07 UTC", "2027-01-05T16:30:07.000+02:00"]) {
    const { after } = agent.preview({ it: { at, kids: [{ at, kids: [] }] } }).correction;
    assertEquals(after.it, { at: date, kids: [{ at: date, kids: [] }] });
  }
});

test("cannot take another entity's unique value", (agent) => {
  agent.sell("b");
  agent.correct({ name: "Aida" }, "b");
  assertObjectMatch(agent.correct({ name: "Aida", seats: 1 }), { code: "taken", field: "name" });
  assertEquals([agent.view().state, logged(agent)], [{ seats: 179 }, 1]);
  agent.correct({ name: "Tosca" }, "b");
  assertObjectMatch(agent.correct({ name: "Aida" }), done);
});

test("with a wrong field is refused, with the reason", (agent) => {
  const { stamp } = agent.preview({}).correction;
  const cases = [
    [{ seat: 1 }, /no field "seat"\. The entity has seats/],
    [{ constructor: 1 }, /no field "constructor"/],
    [{ "ovid.origin": 1 }, /no field "ovid.origin"/],
    [{ seats: -1 }, /durable\.seats: Too small/],
    [{ seats: 13 }, /index fails.*unlucky/],
    [{ at: "2026-01-01T10:00" }, /durable\.at.*Write a Date as "2027-01-05T14:30:00Z"/],
    [{ at: "2026-02-30" }, /durable\.at.*Write a Date as/],
    [{ seats: "2026-01-01" }, /durable\.seats.*Only a time in milliseconds can be a date/],
    [{ name: null }, /no value as \{"\$undefined":0\}/],
    [{ hall: { citty: "Rome" } }, /would drop durable\.hall\.citty/],
    [{ prices: { $map: [["a", { nett: 1 }]] } }, /would drop durable\.prices\.a\.nett/],
    [{ bytes: { $bytes: [300] } }, /not part of a valid value/],
    [{ cents: { $bigint: "x" } }, /not part of a valid value/],
    [{ hall: { $object: null, same: [1, 1] } }, /not part of a valid value/],
    [{ $set: { seats: 1 } }, /not part of a valid value/],
    [[1], /^set: expected an object/],
  ] as const;
  for (const [set, reason] of cases) {
    assertMatch(agent.preview(set).why, reason);
    assertMatch(agent.inspect("correct", { key: "a", set, stamp }).why, reason);
  }
  assertMatch(agent.inspect("correct", { key: "a", set: {} }).why, /^stamp/);
  assertEquals([agent.view().state, logged(agent)], [{ seats: 179 }, 0]);
});

test("creates no entity", (agent) => {
  const set = { seats: 1 };
  assertObjectMatch(agent.preview(set, "b"), { exists: false });
  const { stamp } = agent.preview(set).correction;
  assertObjectMatch(agent.inspect("correct", { key: "b", set, stamp }), { isStale: true });
  assertEquals(agent.view("b").exists, false);
});

test("of a large state shows only the fields that change", (agent) => {
  agent.correct({ text: "x".repeat(3_000_000) });
  const { stamp: _, ...preview } = agent.preview({ seats: 1 }).correction;
  const states = { before: { seats: 179 }, after: { seats: 1 } };
  assertEquals(preview, { fields: ["seats"], ...states, isPartial: true });
  assert(agent.preview({ text: "" }).correction.before.text.length <= 200_000);
});

Deno.test("a correction works beside record and apply, if durable is a schema", () => {
  const apply = (state, seats) => void (state.seats += seats);
  const on = { sell: (_, __, ctx) => (ctx.append(-1), ctx.answer({ type: "ok" })) };
  const agent = new Shows(showOf({ record: z.int(), apply, on }));
  agent.sell("a");
  agent.correct({ seats: 10 });
  agent.sell("a");
  agent.restart();
  assertEquals(agent.view().state, { seats: 9 });
});

Deno.test("a correction is refused for an agent that has no ctx.update or no entities", () => {
  const flow = defineWorkflow({ type: "flow", input: z.null(), output: z.null(), *run() {} });
  const cases = [
    [accountOf(), /durable is not a schema.*ovid send/],
    [showOf({ keyedBy: undefined, index: undefined, unique: undefined }), /no keyedBy.*ovid send/],
    [flow, /workflow's run.*workflow\.repair/],
  ] as const;
  for (const [definition, reason] of cases) {
    const agent = new Shows(definition);
    assertMatch(agent.preview({ seats: 1 }).why, reason);
    assertMatch(agent.inspect("correct", { key: "a", set: {}, stamp: "" }).why, reason);
  }
});
