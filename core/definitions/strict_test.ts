import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { defineAgent } from "./define.ts";

const parts = {
  type: "door",
  strict: true,
  protocol: { knock: z.object({ waits: z.boolean() }), ok: z.object({}) },
  on: {},
};

Deno.test("strict refuses a handler that is neither a request nor a query", () => {
  const define = (strict) => defineAgent({ ...parts, strict, on: { knock() {} } });
  assertThrows(() => define(true), TypeError, "on.knock is neither a request nor a query");
  assertThrows(() => define("yes"), TypeError, 'strict is "yes", expected true or false');
  assertEquals(define(false).unknownFields, undefined);
});

Deno.test("an explicit unknownFields wins over strict", () => {
  assertEquals(defineAgent({ ...parts }).unknownFields, "drop");
  assertEquals(defineAgent({ ...parts, unknownFields: "keep" }).unknownFields, "keep");
});

Deno.test("a strict agent without keyedBy must answer or keep each request, in a state of any size", () => {
  const door = rig(
    defineAgent({
      ...parts,
      requests: { knock: "ok" },
      record: z.string(),
      durable: () => Array(10_000).fill(""),
      apply: (durable, request) => void durable.push(request),
      on: { knock: (_state, { waits }, ctx) => waits ? ctx.append(ctx.request) : undefined },
    }),
    { peers: ["ann"] },
  );
  assertEquals(door.request("ann", { type: "knock", waits: true }).answer, undefined);
  assertThrows(
    () => door.request("ann", { type: "knock", waits: false }),
    Error,
    "no way to an answer",
  );
});

Deno.test("a strict workflow drops unknown fields from its output", () => {
  const run = rig(
    defineWorkflow({
      type: "nap",
      strict: true,
      input: z.null(),
      output: z.object({ name: z.string() }),
      *run(flow) {
        yield* flow.sleep(10);
        return { name: "ann", password: "secret" };
      },
    }),
    { peers: ["ann"] },
  );
  const request = run.request("ann", { type: "start", key: "a", input: null, wait: true });
  run.advance(10);
  assertEquals(request.answer?.output, { name: "ann" });
});
