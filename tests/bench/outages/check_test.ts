import { assertEquals } from "@std/assert";
import { checkKey } from "./check.ts";

const write = (invokeUs, before, after) => ({ invokeUs, returnUs: invokeUs + 9, before, after });
const read = (invokeUs, state) => ({ invokeUs, returnUs: invokeUs + 1, state });
const first = write(0, "", "a");

Deno.test("checkKey() accepts either state during a write, and a list that is empty again", () => {
  const reads = [read(1, ""), read(3, "a"), read(11, "a"), read(30, "")];
  assertEquals(checkKey([first, write(20, "a", "")], reads), []);
});

Deno.test("checkKey() catches a lost write and a doubled one", () => {
  assertEquals(checkKey([first, write(10, "", "b")], []), ["lost"]);
  assertEquals(checkKey([write(0, "a", "a,a")], []), ["doubled"]);
});

Deno.test("checkKey() catches a read of what no write has made, or not yet", () => {
  assertEquals(checkKey([first], [read(1, "x")]), ["uncommitted"]);
  assertEquals(checkKey([write(10, "", "a")], [read(1, "a")]), ["uncommitted"]);
});

Deno.test("checkKey() catches a read that is older than an earlier write or read", () => {
  assertEquals(checkKey([first], [read(10, "")]), ["stale"]);
  assertEquals(checkKey([first], [read(1, "a"), read(3, "")]), ["stale"]);
});
