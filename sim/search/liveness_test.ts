import { assertEquals, assertThrows } from "@std/assert";
import { unlessLivelocked } from "./liveness.ts";

Deno.test("canary: unlessLivelocked() fails a run whose messages multiply without an answer", () => {
  const mail = { sent: 500_000 };
  let answers = 0;
  const play = { committed: () => answers, done: () => false, waitsFor: () => "ann waits" };
  const isDone = unlessLivelocked({ mail, now: 3000 }, play, "afterChurn");
  mail.sent += 100_000;
  assertEquals(isDone(), false);
  mail.sent++;
  answers++;
  assertEquals(isDone(), false);
  mail.sent += 100_001;
  assertThrows(isDone, Error, "no answer: ann waits");
});

Deno.test("unlessLivelocked() lets a busy protocol go on at its usual rate", () => {
  const world = { mail: { sent: 30_000 }, now: 3000 };
  const isDone = unlessLivelocked(world, { committed: () => 0, done: () => false }, "afterChurn");
  world.now += 20_000;
  world.mail.sent += 400_000;
  assertEquals(isDone(), false);
});

Deno.test("unlessLivelocked() leaves room for a large computation, outside a quorum's churn", () => {
  const world = { mail: { sent: 0 }, now: 3000 };
  const isDone = unlessLivelocked(world, { committed: () => 0, done: () => false }, "otherwise");
  world.mail.sent += 2_000_000;
  assertEquals(isDone(), false);
  world.mail.sent++;
  assertThrows(isDone, Error, "Livelock: over 2000000 messages");
});
