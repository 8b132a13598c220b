import { assertEquals } from "@std/assert";
import { z } from "zod";
import { endingWith } from "./ending.ts";

Deno.test("endingWith() keeps the unknown fields of an output, unless it is too large with them", () => {
  const workflow = { output: z.object({ id: z.int() }), unknownFields: "keep" };
  const fieldsAt = (length: number) =>
    Object.keys(endingWith(workflow, { id: 1, text: "x".repeat(length) }).output);
  assertEquals([10, 2 << 20, 5 << 20].map(fieldsAt), [["id", "text"], ["id", "text"], ["id"]]);
});
