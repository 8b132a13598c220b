import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";

function shelf(get, fields = {}, keys: unknown[] = ["a", "b", "c"]) {
  const key = z.union([z.string(), z.number()]);
  const agent = new Accounts(defineAgent({
    type: "shelf",
    keyedBy: "key",
    strict: false,
    protocol: {
      act: z.object({ key, acts: z.array(z.string()) }),
      get: z.object({ key: z.string(), ...fields }),
      secret: z.object({ key }),
      got: z.object({ value: z.unknown() }),
    },
    requests: { act: "got" },
    queries: { get: "got", secret: "got" },
    fromClients: ["act", "get"],
    durable: z.object({ n: z.number().default(0) }),
    index: ({ n }) => ({ n }),
    on: {
      act(_, { acts: [request] }, ctx) {
        ctx.update({ n: 1 });
        ctx.answer({ type: "got", value: "late" }, request);
      },
      get,
      secret() {},
    },
  }));
  for (const each of keys) agent.act(each);
  return agent;
}

const echo = (_, value, ctx) => ctx.answer({ type: "got", value, hidden: 1 });
const outcomes = ({ items }) => items.map(({ answer, error }) => error?.code ?? answer.value);
const ask = { type: "get" };

Deno.test("ask reads its query by the schema, and drops unknown fields from answers", () => {
  const fields = { key: z.number().min(5), id: z.number(), size: z.number().default(3) };
  const { items } = shelf(echo, fields, [7, "x"]).inspect("list", { ask: { ...ask, more: 1 } });
  assertEquals(items[0].answer, { type: "got", value: { type: "get", key: 7, id: 1, size: 3 } });
  assertEquals(items[1].error.code, "invalid");
});

Deno.test("a wrong ask fails even an empty list", () => {
  const agent = shelf(echo, { key: z.uuid(), size: z.number() }, []);
  const failure = (ask) => {
    const { code, why } = agent.inspect("list", { ask });
    return `${code} ${why}`;
  };
  assertMatch(failure({ type: "act" }), /^invalid ask: "act" is not a query, expected one of get$/);
  assertMatch(failure({ type: "secret" }), /^forbidden .*fromClients/);
  assertMatch(failure({ ...ask, key: "a" }), /^invalid ask: leave out key/);
  assertMatch(failure({ ...ask, size: "1" }), /^invalid ask: size/);
  assertEquals(agent.inspect("list", { ask: { ...ask, size: 1 } }).items, []);
});

Deno.test("a query that throws in a list fails alone, and leaves no effect", () => {
  const agent = shelf(({ durable }, _, ctx) => {
    ctx.answer({ type: "got", value: `${ctx.key} ${ctx.from}` });
    if (ctx.key !== "b") return;
    durable.n = 9;
    ctx.sendTo("ann", { type: "got", value: 0 });
    ctx.update({ n: 2 });
  });
  const sent = agent.request("olga", 99, { type: "ovid.list", ask });
  assertEquals(sent.map(outcomes), [["a olga", "threw", "c olga"]]);
  assertEquals(agent.durable.get("b"), { n: 1 });
});

Deno.test("a late answer to a list's query is dropped", () => {
  let request;
  const agent = shelf((_, { key }, ctx) => {
    if (key === "a") request = ctx.request;
    else ctx.answer({ type: "got", value: key }, key === "b" ? request : ctx.request);
  });
  assertEquals(outcomes(agent.inspect("list", { ask })), ["unanswered", "unanswered", "c"]);
  assertEquals(agent.act("a", request).filter(({ to }) => to === "olga"), []);
});

Deno.test("each entity of a page has its key checked, and its unknown fields dropped", () => {
  const { items } = shelf(echo, { key: z.string().max(1) }, ["a", "bb", "c"]).inspect("list", {
    ask,
  });
  assertEquals(items[1].error.code, "invalid");
  assertEquals(items[2], {
    key: "c",
    index: { n: 1 },
    answer: { type: "got", value: { ...ask, key: "c" } },
  });
});
