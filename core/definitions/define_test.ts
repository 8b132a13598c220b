import { assert, assertEquals, assertFalse, assertThrows } from "@std/assert";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "./define.ts";
import { isAgentDefinition, validateDefinition } from "./validate_definition.ts";
import { agentId } from "../id.ts";
import { validate } from "../schema/schema.ts";
import { text } from "../contract/text.ts";

const whole = {
  type: "counter",
  version: 1,
  doc: "Counts.",
  attrs: z.object({}),
  protocol: { text, add: z.object({}) },
  ports: { 1: "anything" },
  timers: ["tick"],
  devices: ["terminal"],
  record: z.object({}),
  durable: () => ({}),
  apply: () => undefined,
  init: () => ({}),
  on: { add() {} },
  onTimer: { tick() {} },
  onDevice: { terminal() {} },
};

/** What a plugin in JavaScript may hand over: anything. */
function fault(change: Record<string, unknown>): string | undefined {
  return validateDefinition({ ...whole, ...change } as unknown as AgentDefinition);
}

Deno.test("validateDefinition() finds none in a whole definition, nor in the smallest", () => {
  assertEquals(fault({}), undefined);
  const { type, version, doc, attrs, protocol, init, on } = whole;
  assertEquals(validateDefinition({ type, version, doc, attrs, protocol, init, on }), undefined);
});

const refusals: [change: Record<string, unknown>, fault: string][] = [
  [{ type: undefined }, "type is not a name without white space"],
  [{ type: "a b" }, "type is not a name without white space"],
  [{ version: 0 }, "version is not a whole number from 1"],
  [{ version: 1.5 }, "version is not a whole number from 1"],
  [{ version: "1" }, "version is not a whole number from 1"],
  [{ doc: undefined }, "doc is not a string"],
  [{ attrs: undefined }, "attrs is not a schema"],
  [{ attrs: {} }, "attrs is not a schema"],
  [{ attrs: { "~standard": { version: 1 } } }, "attrs is not a schema"],
  [{ attrs: "z" }, "attrs is not a schema"],
  [{ protocol: undefined }, "protocol is not an object of schemas"],
  [{ protocol: null }, "protocol is not an object of schemas"],
  [
    { protocol: { "a b": text } },
    `protocol names a message "a b", expected a name without white space`,
  ],
  [{ protocol: { add: {} } }, "protocol.add is not a schema"],
  [{ init: undefined }, "init is not a function"],
  [{ on: undefined }, "on is not an object of handlers"],
  [{ on: null }, "on is not an object of handlers"],
  [{ on: { sub() {} } }, "on.sub handles a message that is not in protocol"],
  [{ on: { toString() {} } }, "on.toString handles a message that is not in protocol"],
  [{ on: { add: 1 } }, "on.add is not a function"],
  [{ asks: { add: "sum" } }, "asks names sum, which is not a message in protocol"],
  [{ asks: { add: "text" }, onAnswer: { add: 1 } }, "onAnswer.add is not a function"],
  [
    { onAnswer: { add() {} } },
    "onAnswer.add handles a question that is not declared in calls or asks",
  ],
  [
    { onTimeout: { add() {} } },
    "onTimeout.add handles a question that is not declared in calls or asks",
  ],
  [
    { onFailure: { add() {} } },
    "onFailure.add handles a question that is not declared in calls or asks",
  ],
  [{ timers: ["a b"], onTimer: {} }, `timers names "a b", expected a name without white space`],
  [{ requiredAlarms: { tock: "" } }, "requiredAlarms names tock, which is not declared in timers"],
  [{ requiredAlarms: { tick: true } }, "requiredAlarms.tick is not a string"],
  [{ timers: ["tick", "tock"] }, "timer tock has no handler in onTimer"],
  [{ timers: undefined }, "onTimer.tick handles a timer that is not declared in timers"],
  [{ onTimer: undefined }, "timer tick has no handler in onTimer"],
  [
    { devices: ["door"] },
    "there is no device door, expected one of terminal, console, file, process, http",
  ],
  [{ devices: undefined }, "onDevice.terminal handles a device that is not declared in devices"],
  [{ ports: { "-1": "" } }, "port -1 is not a whole number from 0 to 65535"],
  [{ ports: { 65536: "" } }, "port 65536 is not a whole number from 0 to 65535"],
  [{ ports: { one: "" } }, "port one is not a whole number from 0 to 65535"],
  [{ record: undefined }, "durable, apply and record go together. Define all three, or none"],
  [{ durable: undefined }, "durable, apply and record go together. Define all three, or none"],
  [
    { apply: undefined, record: undefined },
    "durable, apply and record go together. Define all three, or none",
  ],
  [{ record: {} }, "record is not a schema"],
];

Deno.test("validateDefinition() says what is wrong, and what is wanted", () => {
  for (const [change, want] of refusals) {
    assertEquals(fault(change), want, Deno.inspect(change));
  }
});

Deno.test("validateDefinition() takes each port from 0 to 65535, and all three durable parts or none", () => {
  assertEquals(fault({ ports: { 0: "", 65535: "" } }), undefined);
  assertEquals(fault({ record: undefined, durable: undefined, apply: undefined }), undefined);
});

Deno.test("defineAgent() refuses a definition with a fault, and names it", () => {
  assertThrows(
    () => defineAgent({ ...whole, version: 0 } as unknown as Parameters<typeof defineAgent>[0]),
    TypeError,
    `Cannot define agent "counter": version is not a whole number from 1`,
  );
});

Deno.test("defineAgent() freezes the definition", () => {
  const { type, version, doc, attrs, protocol, init, on } = whole;
  const definition = defineAgent({ type, version, doc, attrs, protocol, init, on });
  assert(Object.isFrozen(definition));
  assert(isAgentDefinition(definition));
});

Deno.test("isAgentDefinition() refuses what a plugin may export by mistake", () => {
  for (const value of [undefined, null, 1, "counter", () => whole, {}, []]) {
    assertFalse(isAgentDefinition(value));
  }
});

Deno.test("defineAgent() fills in what a definition need not say, and keeps what it says", () => {
  const small = defineAgent({ type: "small", protocol: {}, on: {} });
  assertEquals([small.version, small.doc], [1, ""]);
  assertEquals(validate(small.attrs, {}).ok, true);
  assertEquals(validate(small.attrs, { limit: 1 }).ok, false);
  assertEquals(small.init({}, agentId("a")), {});
  // Each start has a state of its own.
  assertFalse(small.init({}, agentId("a")) === small.init({}, agentId("a")));
  assert(isAgentDefinition(small));
  const { version, doc } = defineAgent({ type: "x", version: 3, doc: "X.", protocol: {}, on: {} });
  assertEquals([version, doc], [3, "X."]);
});
