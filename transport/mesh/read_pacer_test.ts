import { assertEquals } from "@std/assert";
import { TestClock } from "../../tests/rigs/clock.ts";
import { ReadPacer, roundBytes } from "./read_pacer.ts";

Deno.test("ReadPacer: long reads take turns, and short ones never wait", async () => {
  const clock = new TestClock();
  const pacer = new ReadPacer(clock);
  const parsed: number[] = [];
  for (let reader = 0; reader < 7; reader++) {
    void Promise.resolve(pacer.join()(roundBytes / 2)).then(() => parsed.push(reader));
  }
  assertEquals(pacer.join()(100), undefined);
  await clock.advance(0);
  assertEquals(parsed, [0, 1]);
  await clock.advance(1);
  assertEquals(parsed, [0, 1, 2, 3]);
  pacer.close();
  await clock.advance(0);
  assertEquals([parsed.length, clock.timers], [7, 0]);
});
