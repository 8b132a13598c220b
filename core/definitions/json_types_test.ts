// `z.json()` is a recursive type. The compiler must follow it through questions, answers and states.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineAgent } from "./define.ts";

const body = z.object({ value: z.json(), note: z.json().optional() });

const relay = defineAgent({
  type: "relay",
  protocol: { put: body, kept: body, check: body, checked: body },
  requests: { put: "kept" },
  routes: ["checker"],
  asks: { check: "checked" },
  durable: z.object({ last: z.json().default(null) }),
  on: {
    put: (_state, { value, note }, ctx) => void ctx.ask("checker", { type: "check", value, note }),
  },
  onAnswer: {
    check({ durable }, [{ value }], ctx, question) {
      ctx.update({ last: value });
      // @ts-expect-error -- A Date is not JSON.
      new Date(0) satisfies typeof value;
      ctx.answer({ type: "kept", value: durable.last, note: question.value });
    },
  },
});

Deno.test("a value of z.json() passes through a question, the state and an answer", () => {
  const agent = rig(relay, { peers: ["alice", "bob"], routes: { checker: ["bob"] } });
  const request = agent.request("alice", { type: "put", value: { a: [1] } });
  agent.answer(agent.sent[0], { type: "checked", value: [null] });
  assertEquals(request.answer, { type: "kept", value: [null], note: { a: [1] } });
});
