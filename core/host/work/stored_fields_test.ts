// Pending work keeps the fields that it was stored with, when later code drops unknown fields.

import { assertEquals, assertThrows } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";
import type { Schema } from "../../schema/schema.ts";
import { defineWorkflow } from "../../workflow/define.ts";

const lenient = { strict: false, unknownFields: "keep" } as const;
const known = { to: { name: "ann" } };
const whole = { to: { name: "ann", street: "Elm" }, coupon: "spring" };

const libraries: Record<string, Schema<unknown>> = {
  zod: z.object({ to: z.object({ name: z.string() }) }),
  valibot: v.object({ to: v.object({ name: v.string() }) }),
  arktype: type({ to: { name: "string" } }),
};

const bodyOf = ({ to, coupon }) => ({ to, ...coupon !== undefined && { coupon } });

/** Runs code with `lenient`, and after `deploy()` the same code without those options. */
function upgraded(define: (options: object) => object) {
  const definition = { ...define(lenient) };
  const agent = rig(definition, { peers: ["web"], routes: { other: ["bob"] } });
  return {
    agent,
    deploy() {
      Object.assign(definition, define({}));
      agent.take();
      agent.restart();
      agent.advance(1000);
    },
  };
}

for (const [library, body] of Object.entries(libraries)) {
  Deno.test(`an activity and a durable question keep their stored fields, with ${library}`, () => {
    const seen: unknown[] = [];
    const { agent, deploy } = upgraded((options) =>
      defineAgent({
        type: "parcel",
        ...options,
        protocol: { send: z.object({}), ok: z.object({}), label: body, labelled: z.object({}) },
        requests: { send: "ok" },
        asks: { label: "labelled" },
        activities: { ship: { input: body, output: z.null() } },
        on: {
          send(_state, _send, ctx) {
            ctx.run("ship", whole);
            ctx.ask("other", { type: "label", ...whole }, { durable: true });
            ctx.answer({ type: "ok" });
          },
        },
        onResult: { ship: (_state, _result, _ctx, input) => void seen.push(input) },
        onAnswer: { label: (_state, _answers, _ctx, asked) => void seen.push(bodyOf(asked)) },
      })
    );
    const finishAll = () => {
      const question = agent.take().sent.find(({ message }) => message.type === "label");
      seen.push(agent.activities[0]?.input, bodyOf(question.message));
      agent.finish("ship", null);
      agent.answer(question, { type: "labelled" });
      return seen.splice(0);
    };
    agent.request("web", { type: "send" });
    deploy();
    assertEquals(finishAll(), Array(4).fill(whole));
    assertThrows(() => agent.request("web", { type: "send" }), Error, "would drop input.to.street");
  });
}

/** Its output cannot be stored, so that each replay parses the value again. */
const unstorable = type({ to: { name: "string" } }).pipe((value) => ({ ...value, at: /a/ }));

for (const [library, body] of Object.entries({ ...libraries, "a morph": unstorable })) {
  Deno.test(`an open run replays with the fields that it has had, with ${library}`, () => {
    const { agent, deploy } = upgraded((options) =>
      defineWorkflow({
        type: "parcel",
        ...options,
        input: body,
        output: z.string(),
        signals: { go: body, late: body },
        protocol: { label: body, labelled: body },
        asks: { label: "labelled" },
        routes: ["other"],
        activities: {
          quote: { input: body, output: body },
          ship: { input: z.object({}), output: z.null() },
        },
        *run(flow, input) {
          const signal = yield* flow.signal("go");
          const result = yield* flow.run("quote", whole);
          const answer = yield* flow.ask("other", { type: "label", ...whole });
          const all = [input, signal, result, answer].map(bodyOf);
          yield* flow.run("ship", { all });
          return JSON.stringify([...all, bodyOf(yield* flow.signal("late"))]);
        },
      })
    );
    const request = (message) => agent.request("web", { key: "a", ...message }).answer;
    request({ type: "start", input: whole });
    request({ type: "go", ...whole });
    request({ type: "late", ...whole });
    agent.finish("quote", whole);
    const question = agent.sent.find(({ message }) => message.type === "label");
    agent.answer(question, { type: "labelled", ...whole });
    // Zod and valibot drop unknown fields from all but an answer, whatever the workflow says.
    const parsed = body["~standard"].vendor === "arktype" ? whole : known;
    const { input } = agent.activities[0];
    deploy();
    assertEquals(agent.activities[0]?.input, input);
    assertEquals(request({ type: "start", input: whole }), { type: "run", status: "running" });
    agent.finish("ship", null);
    const { status, output } = request({ type: "status" });
    assertEquals([status, JSON.parse(output)], ["done", [...input.all, parsed]]);
    assertEquals(input.all.slice(0, 3), Array(3).fill(parsed));
  });
}

Deno.test("an activity's new input is the output of its schema, and nothing more", () => {
  const renamed = v.pipe(v.object({ name: v.string() }), v.transform(({ name }) => ({ to: name })));
  const agent = rig(defineAgent({
    type: "parcel",
    protocol: { send: z.object({}), ok: z.object({}) },
    requests: { send: "ok" },
    activities: { ship: { input: renamed, output: z.null() } },
    on: {
      send(_state, _send, ctx) {
        ctx.run("ship", { name: "ann" });
        ctx.answer({ type: "ok" });
      },
    },
  }));
  agent.request("web", { type: "send" });
  assertEquals(agent.activities[0]?.input, { to: "ann" });
});
