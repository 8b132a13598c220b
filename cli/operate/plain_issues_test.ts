import { assertEquals } from "@std/assert";
import { z } from "zod";
import { startOfError } from "./pending.ts";

Deno.test("startOfError() shows the words of a ZodError, even if it was cut", () => {
  const json = `${z.object({ a: z.int("no a"), b: z.int("no b") }).safeParse({}).error?.message}`;
  assertEquals(startOfError(`Failed: ${json}. Retry`), "Failed: a: no a; b: no b. Retry");
  assertEquals(startOfError(json.slice(0, -20)), "a: no a; ...");
  for (const other of ["plain", 'got [{"a":1}]', "[{"]) assertEquals(startOfError(other), other);
});
