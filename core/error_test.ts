import { assertEquals, assertInstanceOf, assertThrows } from "@std/assert";
import { assert, messageOf, OvidError, stackOf } from "./error.ts";

Deno.test("assert() fails with the belief that was wrong", () => {
  assert(true, "never said");
  assertThrows(() => assert(false, "two is three"), Error, "Broken belief: two is three");
});

Deno.test("messageOf() has words for whatever was thrown", () => {
  assertEquals(messageOf(new TypeError("no")), "no");
  assertEquals(messageOf("no"), "no");
  assertEquals(messageOf(undefined), "undefined");
});

Deno.test("OvidError carries a code that a program can act on, and its cause", () => {
  const cause = new Error("disk");
  const error = new OvidError("journal.corrupt", "Cannot read", { cause });
  assertInstanceOf(error, Error);
  assertEquals([error.name, error.code, error.message, error.cause], [
    "OvidError",
    "journal.corrupt",
    "Cannot read",
    cause,
  ]);
});

Deno.test("stackOf() and messageOf() cut the longest message that V8 can hold", () => {
  const longest = "x".repeat(2 ** 29 - 24);
  assertEquals(messageOf(new Error(longest)), "[536870888 characters omitted]");
  const [head, frame] = stackOf(new Error(longest)).split("\n");
  assertEquals([head, frame.trim().slice(0, 3)], ["Error: [536870888 characters omitted]", "at "]);
});
