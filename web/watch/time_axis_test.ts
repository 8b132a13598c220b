import { assert, assertEquals } from "@std/assert";
import { timeAxis } from "./time_axis.ts";

const start = Date.UTC(2030, 0, 1);
const labelsOf = (spanMs: number): string[] =>
  timeAxis([start + spanMs, start]).ticks.map(({ label }) => label);

Deno.test("timeAxis() has ticks at round durations", () => {
  assertEquals(labelsOf(0), ["0"]);
  assertEquals(labelsOf(90), ["0", "20 ms", "40 ms", "60 ms"]);
  assertEquals(labelsOf(70_000), ["0", "15 s", "30 s", "45 s"]);
  assertEquals(labelsOf(3 * 86_400_000), ["0", "12 h", "24 h", "36 h", "48 h"]);
});

Deno.test("timeAxis() has two to five ticks for any span up to years, each at its time", () => {
  for (let spanMs = 2; spanMs < 2e11; spanMs = Math.ceil(spanMs * 1.1)) {
    const { ticks, xOf } = timeAxis([start, start + spanMs]);
    assert(ticks.length >= 2 && ticks.length <= 5, `${spanMs}`);
    assertEquals([xOf(start), xOf(start + spanMs)], [0, 100]);
  }
  const { ticks, xOf } = timeAxis([start, start + 70_000]);
  assertEquals(ticks[2]?.x, xOf(start + 30_000));
});

Deno.test("timeAxis() places times that no date can hold", () => {
  const { ticks, xOf } = timeAxis([-Number.MAX_VALUE, Number.MAX_VALUE]);
  assertEquals([ticks.length, xOf(-Number.MAX_VALUE), xOf(0), xOf(Number.MAX_VALUE)], [
    1,
    0,
    50,
    100,
  ]);
});
