import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { seededRandom } from "../../core/random.ts";
import { Clock, firstWallMs, standstillPpm } from "./clock.ts";

Deno.test("Clock.reaches(): is the first moment at which the clock shows the time", () => {
  const ms = fc.double({ min: 0, max: 1e7, noNaN: true });
  const at = fc.nat(1_000_000_000);
  fc.assert(
    fc.property(ms, at, fc.bigInt(0n, 999n), (ms, startUs, seed) => {
      const clock = new Clock(seededRandom(seed), startUs);
      const wanted = clock.now(startUs) + ms;
      const reached = clock.reaches(wanted);
      assert(Number.isInteger(reached));
      assert(clock.now(reached) >= wanted);
      assert(clock.now(reached - 1) < wanted);
    }),
    { numRuns: 2000 },
  );
});

Deno.test("Clock.now(): goes with the world, from a moment that each start draws", () => {
  const clock = new Clock(seededRandom(1n), 5_000_000);
  assertEquals(clock.now(5_000_500) - clock.now(5_000_000), 0.5);
  assertNotEquals(clock.now(0), new Clock(seededRandom(2n), 5_000_000).now(0));
  assert(clock.now(5_000_000) >= 0);
});

Deno.test("Clock.drift(): is fast or slow by so much, and reaches() knows it", () => {
  const ppm = fc.integer({ min: -500_000, max: 500_000 });
  fc.assert(fc.property(ppm, fc.nat(10_000_000), fc.nat(1_000_000), (driftPpm, us, waitUs) => {
    const clock = new Clock(seededRandom(1n), 0, driftPpm);
    const before = clock.now(us);
    const passedUs = Math.round(1000 * (clock.now(1_000_000) - clock.now(0)));
    assertEquals(passedUs, 1_000_000 + driftPpm);
    clock.drift(us, 0);
    assertEquals(clock.now(us), before);
    clock.drift(us, driftPpm);
    const wanted = before + waitUs / 1000;
    const reached = clock.reaches(wanted);
    assert(clock.now(reached) >= wanted && clock.now(reached - 1) < wanted);
  }));
});

Deno.test("Clock.jump(): goes forward at once, and timers come due", () => {
  const clock = new Clock(seededRandom(1n), 0);
  const due = clock.now(0) + 100;
  clock.jump(40_000, 50_000);
  assertEquals(clock.reaches(due), 50_000);
});

Deno.test("Clock.wallNow(): goes on while the machine is suspended, and drifts as now() does", () => {
  const clock = new Clock(seededRandom(1n), 0, -100_000);
  const start = clock.now(0);
  const passed = (us: number) => [clock.now(us) - start, clock.wallNow(us) - Math.floor(start)];
  assertEquals(clock.wallNow(1_000_000), Math.floor(clock.now(1_000_000)));
  clock.drift(1_000_000, -500_000);
  assertEquals(passed(3_000_000), [1900, 2900]);
  clock.drift(3_000_000, 0);
  assertEquals(passed(4_000_000), [2900, 3900]);
});

Deno.test("Clock.wallNow(): is a whole number, and wallReaches() knows when it changes", () => {
  const ppm = fc.integer({ min: -100_000, max: 100_000 });
  const ms = fc.double({ min: 0.01, max: 1e6, noNaN: true });
  fc.assert(fc.property(ppm, fc.nat(10_000_000), ms, (driftPpm, us, waitMs) => {
    const clock = new Clock(seededRandom(1n), 0, driftPpm, firstWallMs + 0.417);
    assert(Number.isInteger(clock.wallNow(us)));
    const wanted = clock.wallNow(us) + waitMs;
    const reached = clock.wallReaches(wanted);
    assert(clock.wallNow(reached) >= wanted && clock.wallNow(reached - 1) < wanted);
  }));
});

Deno.test("Clock.wallReaches(): is when the wall clock shows the time, awake or suspended", () => {
  const clock = new Clock(seededRandom(1n), 0, 10_000, firstWallMs);
  const [now, start] = [clock.now(0), clock.wallNow(0)];
  const reaches = (ms: number, us: number) =>
    assert(Math.abs(clock.wallReaches(start + ms) - us) <= 1, `${ms} ms`);
  reaches(1010, 1_000_000);
  clock.drift(1_000_000, standstillPpm);
  assertEquals([clock.reaches(now), clock.reaches(now + 1011)], [1_000_000, Infinity]);
  reaches(2010, 2_000_000);
  clock.drift(3_000_000, 0);
  reaches(4010, 4_000_000);
});
