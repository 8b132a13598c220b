import { assertEquals } from "@std/assert";
import { BurstClock } from "./burst_clock.ts";

Deno.test("BurstClock reads the time again for another stage, and after any wait", async () => {
  let readings = 0;
  const clock = new BurstClock({ now: () => ++readings });
  assertEquals(["arrived", "arrived", "begun", "arrived"].map((stage) => clock.now(stage)), [
    1,
    1,
    2,
    3,
  ]);
  await null;
  assertEquals(clock.now("arrived"), 4);
});
