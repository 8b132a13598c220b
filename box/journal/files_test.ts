import { assertEquals } from "@std/assert";
import { DiskPace } from "./files.ts";

function syncs(pace: DiskPace, count: number, ms: number, now: number): void {
  for (let done = 0; done < count; done++) pace.synced(ms, now);
}

Deno.test("a box syncs on its own thread only while syncs are quick", () => {
  const pace = new DiskPace();
  const found = [pace.isQuick(0)];
  for (const [count, ms] of [[40, 0.1], [40, 2], [80, 0.1]] as const) {
    syncs(pace, count, ms, 0);
    found.push(pace.isQuick(0));
  }
  assertEquals(found, [false, true, false, true]);
});

Deno.test("for ten seconds after a slow sync or a large deletion, a box syncs on another thread", () => {
  for (
    const disturb of [
      (pace: DiskPace) => pace.freed(1000),
      (pace: DiskPace) => syncs(pace, 1, 30, 1000),
    ]
  ) {
    const pace = new DiskPace();
    syncs(pace, 40, 0.1, 0);
    disturb(pace);
    syncs(pace, 100, 0.1, 1001);
    assertEquals([1001, 10_000, 12_000].map((now) => pace.isQuick(now)), [false, false, true]);
  }
});
