import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { TestClock } from "../../../tests/rigs/clock.ts";
import { LastPoint, saveEveryMs } from "./last_point.ts";

function setUp() {
  const [folder, clock] = [Deno.makeTempDirSync(), new TestClock()];
  return {
    clock,
    path: join(folder, "last-point"),
    last: new LastPoint(folder, clock),
    afterRestart: () => new LastPoint(folder, clock).age,
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}

Deno.test("LastPoint keeps the newest point, even if the time of day jumps", () => {
  const clock = new TestClock();
  const last = new LastPoint(undefined, clock);
  assertEquals(last.age, undefined);
  last.record({ ageMs: 100, everyMs: 1000 });
  clock.stall(50);
  clock.jumpWall(-1e6);
  last.record({ ageMs: 200 });
  assertEquals(last.age, { ageMs: 150, everyMs: 1000 });
  last.record({ ageMs: 20 });
  assertEquals(last.age, { ageMs: 20 });
});

Deno.test("LastPoint saves the first point at once, later ones after a time, and the last on close", async () => {
  using rig = setUp();
  const { clock, last, afterRestart } = rig;
  for (const ageMs of [900, 500]) {
    last.record({ ageMs, everyMs: 400 });
    await last.tick();
    assertEquals(afterRestart(), { ageMs: 900, everyMs: 400 });
  }
  clock.stall(saveEveryMs);
  await last.tick();
  assertEquals(afterRestart()?.ageMs, saveEveryMs + 500);
  last.record({ ageMs: 7 });
  await last.close();
  assertEquals([afterRestart(), clock.timers], [{ ageMs: 7 }, 0]);
});

Deno.test("LastPoint tries a failed write again, and ignores a damaged file", async () => {
  using rig = setUp();
  const { clock, last, afterRestart, path } = rig;
  Deno.mkdirSync(path);
  last.record({ ageMs: 0, everyMs: 400 });
  await last.tick();
  assertEquals([last.age?.ageMs, afterRestart()], [0, undefined]);
  Deno.removeSync(path);
  clock.stall(saveEveryMs);
  await last.tick();
  assertEquals(afterRestart()?.ageMs, saveEveryMs);
  for (const text of [Deno.readTextFileSync(path).replace("400}", "500}"), ""]) {
    Deno.writeTextFileSync(path, text);
    assertEquals(afterRestart(), undefined);
  }
});

Deno.test("LastPoint begins one write on a disk that hangs, and closes all the same", async () => {
  using rig = setUp();
  const { clock, last } = rig;
  const { writeTextFile } = Deno;
  let writes = 0;
  Deno.writeTextFile = () => new Promise(() => writes++);
  try {
    last.record({ ageMs: 0 });
    clock.stall(saveEveryMs);
    last.record({ ageMs: 0 });
    await clock.run(last.close());
  } finally {
    Deno.writeTextFile = writeTextFile;
  }
  assertEquals(writes, 1);
});
