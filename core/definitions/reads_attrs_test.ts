import { assertEquals } from "@std/assert";
import { z } from "zod";
import { builtIns } from "../../agents/registry.ts";
import { defineAgent } from "./define.ts";

const plain = {
  type: "till",
  attrs: z.object({ opening: z.int().default(0) }),
  protocol: {},
  on: {},
  record: z.object({}),
  durable: () => ({}),
  apply() {},
};
const reads = (parts) => defineAgent({ ...plain, ...parts }).derived?.readsAttrs;

Deno.test("readsAttrs() finds a parameter for the attrs in every form", () => {
  const forms = [
    { durable: (attrs) => attrs.opening },
    { durable: ({ opening } = { opening: 1 }) => opening },
    { durable: (...all) => all[0].opening },
    { apply: (_durable, { sign = ")" }, attrs = { opening: 1 }) => [sign, attrs] },
    {
      durable() {
        return arguments[0].opening;
      },
    },
    { durable: ({ opening }) => opening, keyedBy: "name" },
    { apply: (_durable, _record, attrs) => attrs },
    { apply: (_durable, { a, b }, attrs = { opening: 1 }) => [a, b, attrs] },
  ];
  assertEquals(forms.map(reads), forms.map(() => true));
});

Deno.test("readsAttrs() is false if the durable state cannot depend on attrs", () => {
  const forms = [
    {},
    { keyedBy: "name" },
    { apply: (_durable, { a, b = [1, 2], ...rest }) => [a, b, rest] },
  ];
  assertEquals(forms.map(reads), forms.map(() => false));
  assertEquals([...builtIns.values()].filter((each) => each.derived?.readsAttrs), []);
});
