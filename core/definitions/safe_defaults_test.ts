import { assertEquals, assertStrictEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { noFields } from "../schema/schema.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { type AgentDefinition, defineAgent } from "./define.ts";
import { withSafeDefaults } from "./safe_defaults.ts";

const protocol = { get: z.object({}), profile: z.object({ name: z.string() }) };
const user = { name: "ann", hash: "5f4dcc3b" };
const on = { get: (_state, _get, ctx) => ctx.answer({ type: "profile", ...user }) };
const served = { get: "profile" };

const define = (parts: object) => defineAgent({ type: "user", protocol, on, ...parts });

const rulesOf = (definition: AgentDefinition) => ({
  isService: definition.derived?.isService,
  isStrict: definition.strict === true,
  drops: definition.unknownFields === "drop",
});

const ofService = { isService: true, isStrict: true, drops: true };
const ofOthers = { isService: false, isStrict: false, drops: false };

Deno.test("an agent is a service if it declares a request or a query", () => {
  assertEquals(rulesOf(define({ requests: served })), ofService);
  assertEquals(rulesOf(define({ requests: {}, queries: served })), ofService);
  assertEquals(rulesOf(define({ queries: served, strict: undefined })), ofService);
  const activities = { mail: { input: z.null(), output: z.null() } };
  const entities = { keyedBy: "name", durable: z.object({}) };
  for (const parts of [{}, { requests: {} }, { activities }, entities]) {
    assertEquals(rulesOf(define(parts)), ofOthers);
  }
});

Deno.test("each option turns off only its own rules", () => {
  const rulesWith = (options: object) => rulesOf(define({ queries: served, ...options }));
  assertEquals(rulesWith({ strict: false }), { ...ofService, isStrict: false });
  assertEquals(rulesWith({ unknownFields: "keep" }), { ...ofService, drops: false });
});

Deno.test("recover: false is refused with its upgrade step, and recover: true changes nothing", () => {
  assertThrows(() => define({ queries: served, recover: false }), TypeError, "attempts: 10");
  assertEquals(rulesOf(define({ queries: served, recover: true })), ofService);
});

Deno.test("an agent without requests can ask for the rules of a service", () => {
  assertEquals(rulesOf(define({ strict: true, on: {} })), { ...ofService, isService: false });
});

Deno.test("a definition that spreads another gets the defaults of its own shape", () => {
  assertEquals(rulesOf(defineAgent({ ...define({}), queries: served })), ofService);
  const service = define({ queries: served });
  assertEquals(rulesOf(defineAgent({ ...service, type: "copy" })), ofService);
  assertStrictEquals(defineAgent(service), service);
});

Deno.test("withSafeDefaults() gives a plain object the defaults, and leaves a definition alone", () => {
  const required = { type: "user", version: 1, doc: "", attrs: noFields, init: () => ({}) };
  const plain = Object.freeze({ ...required, protocol, on, queries: served });
  for (const each of [withSafeDefaults(plain), defineAgent(plain)]) {
    assertEquals(rulesOf(each), ofService);
    assertStrictEquals(withSafeDefaults(each), each);
  }
  const { answer } = rig(plain).request("web", { type: "get" });
  assertEquals(answer, { type: "profile", name: "ann" });
});

Deno.test("a workflow is a service, and keeps unknown fields only if it says so", () => {
  const outputWith = (options: object) => {
    const workflow = defineWorkflow({
      type: "nap",
      ...options,
      input: z.null(),
      output: protocol.profile,
      *run(flow) {
        yield* flow.sleep(10);
        return user;
      },
    });
    assertEquals(workflow.derived?.isService, true);
    const runs = rig(workflow);
    const request = runs.request("web", { type: "start", key: "a", input: null, wait: true });
    runs.advance(10);
    return request.answer?.output;
  };
  assertEquals(outputWith({}), { name: "ann" });
  assertEquals(outputWith({ unknownFields: "keep" }), user);
  assertEquals(outputWith({ strict: false }), user);
  assertEquals(outputWith({ strict: false, unknownFields: "drop" }), { name: "ann" });
});
