import { assertAlmostEquals, assertEquals } from "@std/assert";
import { TestClock } from "../tests/rigs/clock.ts";
import { FairClock } from "./fair_clock.ts";

/** A clock on two processors, whose threads run and wait for the given shares of the time. */
function watching(shares) {
  const real = new TestClock();
  const timesOf = ({ runs = 0, waits = 0, isRunnable = runs > 0 }) => (
    { ranMs: runs * real.now(), waitedMs: waits * real.now(), isRunnable }
  );
  const family = { add() {}, threads: () => new Map(shares.map(timesOf).entries()) };
  const clock = new FairClock({ clock: real, family, processors: 2 });
  clock.watch(1, false);
  return { real, clock };
}

const cases = [
  ["hangs", [{}], 2000, "none"],
  ["spins", [{ runs: 1 }], 2000, "none"],
  ["spins in 100 threads", Array(100).fill({ runs: 0.02, waits: 0.98 }), 2000, "none"],
  ["gets a quarter of a processor", [{ runs: 0.25, waits: 0.75 }], 8000, "slowed"],
];

for (const [name, shares, realMs, contention] of cases) {
  Deno.test(`FairClock: 2 s take ${realMs / 1000} s for a server that ${name}`, async () => {
    const { real, clock } = watching(shares);
    let firedAt;
    clock.startTimer(2000, () => firedAt = real.now());
    await real.advance(realMs);
    assertAlmostEquals(firedAt, realMs, realMs / 10);
    assertEquals(clock.contention, contention);
    clock[Symbol.dispose]();
    assertEquals(real.timers, 0);
  });
}

Deno.test("FairClock stands still for a server that never gets to run, and gives up", async () => {
  const { real, clock } = watching([{ isRunnable: true }]);
  await real.advance(29_000);
  assertEquals([clock.now(), clock.contention, clock.signal.aborted], [200, "starved", false]);
  await real.advance(2000);
  assertEquals(clock.signal.aborted, true);
});

Deno.test("FairClock does not give up on a starved server that makes progress", async () => {
  const { real, clock } = watching([{ runs: 0.03, waits: 0.97 }]);
  await real.advance(60_000);
  assertEquals([clock.contention, clock.signal.aborted], ["starved", false]);
});

Deno.test("FairClock leaves out a pause of the master itself", () => {
  const { real, clock } = watching([{}]);
  real.stall(10_000);
  assertEquals([clock.now(), clock.contention], [200, "starved"]);
});
