import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { simulationSchema } from "../../core/config/simulation.ts";
import { validate } from "../../core/schema/schema.ts";
import { validateMessages, validateOperations } from "./operations.ts";

const add = z.strictObject({
  type: z.literal("add"),
  amount: z.int(),
  note: z.string().optional(),
});

function faultsOf(...messages: readonly object[]) {
  const verdict = validate(simulationSchema, {
    workload: {
      type: "mail",
      to: ["counter", "unknown"],
      messages: messages.map((message) => ({ message, answers: ["total"] })),
    },
  });
  assert(verdict.ok);
  return validateMessages(
    verdict.value,
    (agent, type) => agent === "counter" && type === "add" ? add : undefined,
  );
}

Deno.test("validateMessages() judges messages with what will be drawn in them", () => {
  assertEquals(faultsOf({ type: "add", amount: "{amount}", note: "{key} {value}" }), []);
  assertEquals(faultsOf({ type: "other", any: 1 }), []);
  const [wrong, unknown, ...others] = faultsOf(
    { type: "add", amount: "{value}" },
    { type: "add", amount: 1 },
    { type: "add", amount: 1, nte: "" },
  );
  assertEquals(wrong?.steps, ["workload", "messages", 0, "message"]);
  assertStringIncludes(wrong?.hint ?? "", "amount");
  assertEquals(unknown?.steps, ["workload", "messages", 2, "message"]);
  assertStringIncludes(unknown?.hint ?? "", "nte");
  assertEquals(others, []);
});

function judgedFaults(model: string, workload: object): string[] {
  const verdict = validate(simulationSchema, { model, workload });
  assert(verdict.ok);
  return validateOperations(verdict.value).map(({ steps, found }) => `${steps.join(".")} ${found}`);
}

Deno.test("validateOperations() finds results that the model never gives", () => {
  const messages = (...answers: unknown[]) => ({
    type: "mail",
    to: "counter",
    messages: answers.map((each) => ({
      message: { type: "add" },
      operation: { kind: "add", amount: "{amount}" },
      answers: each,
    })),
  });
  const known = [
    { total: { kind: "total", total: "{reply.total}" }, full: { kind: "overflow", total: 1 } },
    { total: { kind: "{reply.kind}", total: "{reply.total}" } },
    { total: "{reply.result}" },
  ];
  assertEquals(judgedFaults("counter", messages(...known)), []);
  assertEquals(
    judgedFaults(
      "counter",
      messages(
        { total: { kind: "totl", total: "{reply.total}" } },
        { total: { kind: "total", totl: "{reply.total}" } },
        { total: { kind: "total", total: "{key}" } },
      ),
    ),
    [
      "workload.messages.0.answers.total is an object",
      "workload.messages.1.answers.total is an object",
      "workload.messages.2.answers.total is an object",
    ],
  );
});

Deno.test("validateOperations() does not repeat what checkSimulation says of a missing part", () => {
  const answers = { "{number}": { kind: "total", total: "{number}" } };
  const lines = [
    { line: "1", operation: { kind: "read" }, answers },
    { line: "no answer", answers: [] },
    { line: "2", answers },
    "3",
    { line: "4", operation: { kind: "read" }, answers: ["ok"] },
  ];
  assertEquals(judgedFaults("counter", { type: "terminal", agents: ["a"], lines }), []);
});
