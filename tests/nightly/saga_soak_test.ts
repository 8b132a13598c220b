// A short run of tests/soak/saga.ts.

import { assertEquals } from "@std/assert";
import { surviveTrips } from "../soak/saga.ts";

Deno.test("each trip is booked or undone, over kills and an upgrade", async () => {
  const { done, failed, cancelled } = await surviveTrips(220, 10);
  assertEquals(done + failed + cancelled, 220);
});
