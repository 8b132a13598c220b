import { assertEquals } from "@std/assert";
import { InputQueue } from "./input_queue.ts";

Deno.test("InputQueue keeps the order of arrival, and lets events pass only mail that must wait", () => {
  const queue = new InputQueue();
  const mail = { from: "ann", message: { type: "go" } };
  for (const input of ["m1", "e1", "m2", "e2", "m3"]) {
    queue.add(input, input.startsWith("m") ? mail : undefined, 5);
  }
  const taken = [true, false, false, false, true, false].map((skips) => queue.shift(skips));
  assertEquals(taken, ["e1", "m1", "m2", "e2", undefined, "m3"]);
});
