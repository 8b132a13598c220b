import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineMachine, isOperation } from "./machine.ts";

Deno.test("isOperation() refuses an operation on which the code of its schema fails", () => {
  const lists = defineMachine({
    name: "lists",
    doc: "The longest list.",
    operation: z.object({ list: z.array(z.int()).min(1) }),
    result: z.int(),
    initial: () => ({ longest: 0 }),
    apply: (state, { list }) => state.longest = Math.max(state.longest, list.length),
    isRead: () => false,
  });
  assertEquals(isOperation(lists, { list: [1] }), true);
  assertEquals(isOperation(lists, { list: [] }), false);
  // Any client may send it. Comparing this length with a number throws.
  assertEquals(isOperation(lists, { list: { length: { toString: 1, valueOf: 1 } } }), false);
});

Deno.test("isOperation() asks the schema itself about what the quick check does not know", () => {
  const sums = defineMachine({
    name: "sums",
    doc: "The sum of positive whole numbers.",
    operation: z.intersection(z.int(), z.number().positive()),
    result: z.int(),
    initial: () => ({ sum: 0 }),
    apply: (state, number) => state.sum += number,
    isRead: () => false,
  });
  assertEquals([isOperation(sums, 2), isOperation(sums, -2)], [true, false]);
});
