import { assertEquals, assertRejects } from "@std/assert";
import { MemoryNetwork } from "../../transport/memory.ts";
import { pause } from "../../transport/pause.ts";
import { TestClock, virtualTimeTest } from "./clock.ts";

Deno.test("TestClock.advance(): fires the timers that are due, in order, each at its time", async () => {
  const clock = new TestClock();
  const fired: string[] = [];
  const start = (name: string, ms: number) =>
    clock.startTimer(ms, () => fired.push(`${name} at ${clock.now()}`));
  start("late", 31);
  start("second", 30);
  start("third", 30);
  start("stopped", 20).stop();
  void pause(10, undefined, clock).then(() => start("first", 5));
  await clock.advance(30);
  assertEquals(fired, ["first at 15", "second at 30", "third at 30"]);
  assertEquals([clock.now(), clock.timers], [30, 1]);
});

Deno.test("TestClock.advance(): what is in flight in memory arrives before time moves", async () => {
  const clock = new TestClock();
  const network = new MemoryNetwork({ readBytesMax: 1 });
  const listener = await network.listen("a");
  const near = await network.dial("a", new AbortController().signal);
  const far = await listener.accept();
  await near.write(new Uint8Array(200));
  near.close();
  const reading = (async () => {
    while (await far?.read() !== undefined);
    return clock.now();
  })();
  await clock.advance(5);
  assertEquals(await reading, 0);
});

Deno.test("TestClock.run(): moves time no further than needed, nor beyond its limit", async () => {
  const clock = new TestClock();
  clock.startTimer(5000, () => {});
  await clock.run(pause(70, undefined, clock));
  assertEquals(clock.now(), 70);
  await assertRejects(() => clock.run(pause(101, undefined, clock), 100), Error, "within 100 ms");
});

Deno.test("TestClock.until(): fires only the short timers, and time stands still", async () => {
  const clock = new TestClock();
  const fired: number[] = [];
  for (const ms of [101, 100]) clock.startTimer(ms, () => fired.push(ms));
  await clock.until("one goes off", () => fired.length > 0, { skipMsMax: 100 });
  assertEquals([fired, clock.now()], [[100], 0]);
});

virtualTimeTest("virtualTimeTest(): time does not run away during a real pause", async (clock) => {
  const late = clock.startTimer(1000, () => {});
  await pause(0);
  await pause(1);
  late.stop();
  assertEquals(clock.now(), 2);
});
