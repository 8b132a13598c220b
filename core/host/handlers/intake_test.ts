import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { valueBytesMax } from "../../data/lengths.ts";
import { defineAgent } from "../../definitions/define.ts";

const doubled = z.coerce.number().transform((n) => 2 * n);

const echoOf = (fields = {}) =>
  defineAgent({
    type: "echo",
    keyedBy: "key",
    protocol: {
      say: z.object({ key: z.string().toLowerCase(), n: doubled, ...fields }),
      said: z.object({ n: doubled }),
      pass: z.object({ key: z.string(), durable: z.boolean(), text: z.string().default("") }),
      plain: z.object({ key: z.string(), id: z.int(), text: z.string() }),
    },
    strict: false,
    unknownFields: "keep",
    requests: { say: "said" },
    asks: { say: "said" },
    record: z.json(),
    durable: () => [],
    apply: (durable, record) => void durable.push(record),
    on: {
      say: (_state, message, ctx) => ctx.answer({ ...message, type: "said", of: ctx.key }),
      pass: (_state, { key, durable, text }, ctx) =>
        void ctx.askTo(ctx.self, { type: "say", key, n: "1", text }, { durable }),
      plain: (_state, message, ctx) => ctx.answer(message),
    },
    onAnswer: { say: (_state, [answer], ctx, question) => ctx.append([question.n, answer.n]) },
  });

const start = () => rig(echoOf(), { peers: ["ann"] });

Deno.test("a handler gets its schema's output, the unnamed fields, and the key that was sent", () => {
  const { answer } = start().request("ann", { type: "say", key: "Ann", n: "50", more: 1 });
  assertEquals(answer, { type: "said", key: "Ann", of: "Ann", n: 100, more: 1 });
});

Deno.test("the handler of an answer gets it and its question parsed, once each", () => {
  const agent = start();
  for (const durable of [false, true]) agent.deliver("ann", { type: "pass", key: "a", durable });
  assertEquals(agent.state.durable.get("a"), [[2, 4], [2, 4]]);
});

Deno.test("a repetition gets its first answer after its schema has changed", () => {
  const agent = new Stepper(echoOf());
  const say = (key: string) => agent.request("ann", 1, { type: "say", key: "a", n: 1 }, { key });
  const first = say("one");
  for (const unit of [z.string().default("kg"), z.string()]) {
    agent.restart(echoOf({ unit }));
    assertEquals(say("one"), first);
  }
  assertEquals(say("two")[0].code, "invalid");
});

Deno.test("an answer that no link could carry fails its step, by its bytes", () => {
  const agent = start();
  const say = (text: string) => agent.request("ann", { type: "say", key: "a", n: 1, text }).answer;
  const room = valueBytesMax - JSON.stringify(say("")).length;
  assertEquals(say("x".repeat(room)).type, "said");
  assertThrows(
    () => say("x".repeat(valueBytesMax)),
    RangeError,
    "Cannot ask say, which is too large",
  );
  for (const text of ["x".repeat(room + 1), "€".repeat(room / 3 + 1), "\0".repeat(room / 6 + 1)]) {
    const plain = { type: "plain", key: "a", id: 1, text: text + text };
    assertThrows(() => say(text), RangeError, "the answer is too large");
    assertThrows(() => agent.deliver("ann", plain), RangeError, "the answer is too large");
  }
});

Deno.test("a question that no link could carry throws, and is not asked for ever", () => {
  const pass = { type: "pass", key: "a", durable: true, text: "x".repeat(valueBytesMax) };
  assertThrows(
    () => start().deliver("ann", pass),
    RangeError,
    "Cannot ask say, which is too large",
  );
});

Deno.test("a key that the gateway of 8cd9f530 has misread is still found", () => {
  const agent = start();
  for (const key of ["bÃ¼ro", "büro", 'a\\"b', 'a"b']) {
    agent.request("ann", { type: "say", key: "a", n: 1 }, { key });
  }
  assertEquals(agent.notes.map(({ event }) => event), ["request.repeated", "request.repeated"]);
});
