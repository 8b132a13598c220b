import { assertEquals } from "@std/assert";
import { z } from "zod";
import { shortError } from "./pending.ts";

Deno.test("shortError() shows the words of a ZodError, even if it was cut", () => {
  const json = `${z.object({ a: z.int("no a"), b: z.int("no b") }).safeParse({}).error?.message}`;
  assertEquals(shortError(`Failed: ${json}. Retry`), "Failed: a: no a; b: no b. Retry");
  assertEquals(shortError(json.slice(0, -20)), "a: no a; ...");
  for (const other of ["plain", 'got [{"a":1}]', "[{"]) assertEquals(shortError(other), other);
});
