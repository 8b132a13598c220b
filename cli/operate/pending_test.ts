import { assertEquals } from "@std/assert";
import { nameWork } from "./pending.ts";

Deno.test("nameWork() calls a stuck run so, and no other alarm", () => {
  const alarm = { kind: "alarm", name: "resume" };
  assertEquals(nameWork({ ...alarm, error: "the run is stuck: x is undefined" }), "stuck run");
  assertEquals(nameWork({ ...alarm, error: "x is undefined" }), "alarm resume");
  assertEquals(nameWork(alarm), "alarm resume");
});
