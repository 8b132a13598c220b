import { assertEquals } from "@std/assert";
import { originClock } from "./telemetry.ts";

Deno.test("originClock() follows a clock that is set, and not the rounding of its milliseconds", () => {
  let now = 0;
  let setBy = 0;
  const origin = originClock(() => now, () => Math.floor(1_000_000 + now + setBy));
  assertEquals(origin(), 1_000_000);
  for (now of [10.2, 11.9, 500.5]) assertEquals(origin(), 1_000_000);
  for (const step of [3_600_000, -7_200_000, 0]) {
    setBy = step;
    assertEquals(Math.round(origin()), 1_000_000 + step);
  }
});
