import { assertEquals } from "@std/assert";
import { countHangUp, countRefusal, inferredQueueMs, newPatience } from "./patience.ts";

/** Callers that wait for 2 s have hung up, one every 10 ms, from the time 0 on. */
function afterHangUps(untilMs: number) {
  const patience = newPatience();
  for (let now = 0; now <= untilMs; now += 10) countHangUp(patience, now, { openedAt: now - 2000 });
  return patience;
}

Deno.test("inferredQueueMs() sets a limit only after lasting hang-ups", () => {
  assertEquals(inferredQueueMs(afterHangUps(740), 750), undefined);
  assertEquals(inferredQueueMs(afterHangUps(750), 750), 750);
});

Deno.test("inferredQueueMs() keeps a limit while calls are refused, for at most a minute", () => {
  const patience = afterHangUps(750);
  assertEquals(inferredQueueMs(patience, 3750), undefined);
  for (let now = 1000; now <= 60_000; now += 1000) countRefusal(patience, now);
  assertEquals([60_749, 60_750].map((now) => inferredQueueMs(patience, now)), [750, undefined]);
});
