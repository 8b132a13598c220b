import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "./define.ts";

const define = (version: number, upgrade: unknown) =>
  defineAgent({
    type: "it",
    version,
    protocol: {},
    record: z.null(),
    durable: () => [],
    apply() {},
    upgrade,
    on: {},
  });

const adding = (name: string) => (old) => [...old, name];

Deno.test("a state takes the steps above its version, in order", () => {
  const { upgrade } = define(11, { 10: adding("ten"), 2: adding("two"), 4: adding("four") });
  assertEquals([1, 2, 3, 4, 10].map((from) => upgrade([], from).join()), [
    "two,four,ten",
    "four,ten",
    "four,ten",
    "ten",
    "",
  ]);
});

Deno.test("a bare function is the step to version 2, and gets the version 1", () => {
  assertEquals(define(2, (old, from) => [...old, from]).upgrade([], 1), [1]);
  assertThrows(
    () => define(3, adding("")),
    TypeError,
    "upgrade: { 2(old) { ... }, 3(old) { ... } }",
  );
});

Deno.test("defineAgent() refuses a table with a step that could never run", () => {
  for (
    const [upgrade, text] of [
      [{ 3: adding("") }, "Write version: 3"],
      [{ 1: adding("") }, 'a step "1", expected a version from 2'],
      [{ v2: adding("") }, 'a step "v2"'],
      [{ 2: "x" }, "upgrade[2] is not a function"],
      [[adding("")], "upgrade is no table"],
    ]
  ) assertThrows(() => define(2, upgrade), TypeError, text);
});
