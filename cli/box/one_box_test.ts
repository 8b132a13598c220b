import { assertEquals, assertRejects } from "@std/assert";
import { closesInTime } from "./one_box.ts";
import { slow } from "../../tests/rigs/slow.ts";

const never = new Promise<void>(() => {});
const now = Promise.resolve();

slow.test("a box whose disk hangs ends soon after a second signal", async () => {
  assertEquals(await closesInTime(never, now, now), false);
});

Deno.test("a box that closes in time has closed, and says what went wrong", async () => {
  assertEquals(await closesInTime(now, never, never), true);
  // The second signal came while it handed over.
  assertEquals(await closesInTime(now, now, now), true);
  const failing = Promise.reject(new Error("no disk"));
  await assertRejects(() => closesInTime(failing, now, never), Error, "no disk");
});
