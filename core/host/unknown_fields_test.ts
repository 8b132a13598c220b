// `unknownFields` and strict messages in agents and workflows, with each library of schemas.

import { assertEquals, assertThrows } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineAgent } from "../definitions/define.ts";
import type { Schema } from "../schema/schema.ts";
import { defineWorkflow } from "../workflow/define.ts";

type Body = Schema<{ all: readonly { a: number }[] }>;
type Option = { readonly unknownFields?: "drop" | "keep" };

const zodStrict = z.strictObject({ all: z.array(z.strictObject({ a: z.int() })) });
const zodPlain = z.object({ all: z.array(z.object({ a: z.int() })) });
const arkPlain = type({ all: type({ a: "number" }).array() });
const libraries: Record<string, [plain: Body, strict: Body]> = {
  zod: [zodPlain, zodStrict],
  "a union of zod": [
    zodPlain.extend({ b: z.int() }).or(zodPlain),
    zodStrict.extend({ b: z.int() }).or(zodStrict),
  ],
  valibot: [
    v.object({ all: v.array(v.object({ a: v.number() })) }),
    v.strictObject({ all: v.array(v.strictObject({ a: v.number() })) }),
  ],
  arktype: [arkPlain, arkPlain.onDeepUndeclaredKey("reject")],
  "another library": [{ "~standard": zodPlain["~standard"] }, {
    "~standard": zodStrict["~standard"],
  }],
};

const known = { all: [{ a: 1 }] };
const more = { all: [{ a: 1, x: 2 }], role: "admin" };
const surroundings = { peers: ["ann"], routes: { other: ["bob"] } };

/** The bodies of messages, without the fields that Ovid adds. */
const bodiesOf = (all: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(all).map(([place, message]) => {
      const { type: _, "ovid.attempt": _attempt, ...body } = Object(message);
      return [place, body];
    }),
  );

/** Where unknown fields are dropped, one in an input or a question would fail the step. */
const storedOf = (option: Option, given: typeof known) =>
  option.unknownFields === "keep" ? given : known;

function agentWith(body: Body, option: Option, given: typeof known, seen: Record<string, unknown>) {
  return rig(
    defineAgent({
      type: "echo",
      strict: false,
      ...option,
      protocol: { put: body, get: body, is: body, news: body, ask: body, told: body },
      requests: { put: "is" },
      queries: { get: "is" },
      asks: { ask: "told" },
      routes: ["other"],
      activities: { work: { input: body, output: body } },
      on: {
        put(_, message, ctx) {
          seen.request = message;
          const stored = storedOf(option, given);
          ctx.ask("other", { type: "ask", ...stored });
          ctx.ask("other", { type: "ask", ...stored }, { durable: true });
          ctx.send("other", { type: "news", ...given });
          ctx.publish({ type: "news", ...given });
          ctx.run("work", stored);
          ctx.answer({ type: "is", ...given });
        },
        get(_, message, ctx) {
          seen.query = message;
          ctx.reply({ type: "is", ...given });
        },
      },
      onAnswer: {
        ask: (_, [answer], _ctx, question) =>
          void Object.assign(seen, { [seen.told ? "toldDurably" : "told"]: answer, question }),
      },
      onResult: {
        work: (_, result, _ctx, input) =>
          void Object.assign(seen, { result: result.ok && result.value, input }),
      },
    }),
    surroundings,
  );
}

/** What becomes of `given` on each way into and out of an agent. */
function throughAgent(body: Body, option: Option, given: typeof known): Record<string, unknown> {
  const seen: Record<string, unknown> = {};
  const agent = agentWith(body, option, given, seen);
  const request = agent.request("ann", { type: "put", ...given });
  const [plain, durable, mail] = agent.sent;
  const { answer } = request;
  request.repeat();
  const replied = agent.request("ann", { type: "get", ...given }).answer;
  agent.answer(plain, { type: "told", ...given });
  agent.emit("work", { type: "news", ...given });
  agent.finish("work", given);
  const [event, emitted] = agent.published.map(({ event }) => event);
  agent.restart();
  agent.answer(durable, { type: "told", ...given });
  const sent = { plain: plain?.message, durable: durable?.message, mail: mail?.message };
  assertEquals(Object.keys(seen).length, 7);
  return bodiesOf({ ...seen, ...sent, answer, repeated: request.answer, replied, event, emitted });
}

/** The same for a workflow. */
function throughWorkflow(body: Body, option: Option, given: typeof known): Record<string, unknown> {
  const seen: Record<string, unknown> = {};
  const agent = rig(
    defineWorkflow({
      type: "echo",
      ...option,
      input: body,
      output: body,
      signals: { go: body },
      protocol: { news: body, ask: body, told: body },
      asks: { ask: "told" },
      routes: ["other"],
      children: { other: { input: body, output: body } },
      activities: { work: { input: body, output: body } },
      *run(flow, input) {
        seen.input = input;
        seen.signal = yield* flow.signal("go");
        seen.result = yield* flow.run("work", storedOf(option, given));
        seen.told = yield* flow.ask("other", { type: "ask", ...storedOf(option, given) });
        seen.child = yield* flow.child("other", storedOf(option, given));
        flow.publish({ type: "news", ...given });
        return given;
      },
    }),
    surroundings,
  );
  const start = agent.request("ann", { type: "start", key: "k", input: given, wait: true });
  agent.request("ann", { type: "go", key: "k", ...given });
  agent.finish("work", given);
  const question = agent.sent.at(-1);
  agent.restart();
  agent.answer(question, { type: "told", ...given });
  agent.answer(agent.sent.at(-1), { type: "workflow.run", status: "done", output: given });
  const event = agent.published.find(({ event }) => event.type === "news")?.event;
  return bodiesOf({ ...seen, question: question?.message, event, output: start.answer?.output });
}

function assertAll(found: Record<string, unknown>, wanted: unknown): void {
  for (const [place, body] of Object.entries(found)) assertEquals(body, wanted, place);
}

for (const [library, [plain, strict]] of Object.entries(libraries)) {
  Deno.test(`unknownFields is "drop" by default, for all that enters and leaves, with ${library}`, () => {
    assertAll(throughAgent(plain, {}, more), known);
    assertAll(throughWorkflow(plain, {}, more), known);
  });

  Deno.test(`unknownFields "keep" lets them pass, with ${library}`, () => {
    const option = { unknownFields: "keep" } as const;
    const { result, ...messages } = throughAgent(plain, option, more);
    assertAll(messages, more);
    assertEquals(result, library === "arktype" ? more : known);
    assertEquals(throughWorkflow(plain, option, more).output, more);
  });

  Deno.test(`a strict message takes exactly its fields, with ${library}`, () => {
    for (const option of [{}, { unknownFields: "keep" }] as const) {
      assertAll(throughAgent(strict, option, known), known);
      assertAll(throughWorkflow(strict, option, known), known);
      const agent = agentWith(strict, option, known, {});
      for (const wrong of [{ all: more.all }, { ...known, x: 1 }, { ...known, id: 1 }]) {
        assertThrows(
          () => agent.request("ann", { type: "put", ...wrong }),
          TypeError,
          "Cannot deliver",
        );
      }
    }
  });
}

Deno.test('unknownFields "drop" hides an unknown id, which still pairs the answer', () => {
  const seen: Record<string, unknown> = {};
  const agent = agentWith(zodPlain, { unknownFields: "drop" }, known, seen);
  agent.deliver("ann", { type: "get", id: 7, ...known });
  assertEquals(seen.query, { type: "get", ...known });
  assertEquals(agent.sent[0]?.message, { type: "is", id: 7, ...known });
});

Deno.test("a strict schema may name the type of its message", () => {
  const body = zodStrict.extend({ type: z.string() });
  const { answer } = agentWith(body, {}, known, {}).request("ann", { type: "get", ...known });
  assertEquals(answer, { type: "is", ...known });
});

Deno.test("defineAgent() refuses another value of unknownFields", () => {
  assertThrows(
    () => agentWith(zodPlain, { unknownFields: "strip" as "drop" }, known, {}),
    TypeError,
    'unknownFields is "strip", expected "drop" or "keep"',
  );
});
