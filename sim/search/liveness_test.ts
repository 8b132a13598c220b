import { assertEquals, assertThrows } from "@std/assert";
import { unlessLivelocked } from "./liveness.ts";

Deno.test("canary: unlessLivelocked() fails a run whose messages multiply without an answer", () => {
  const mail = { sent: 500_000 };
  let answers = 0;
  const play = { committed: () => answers, done: () => false, waitsFor: () => "ann waits" };
  const isDone = unlessLivelocked({ mail }, play);
  mail.sent += 100_000;
  assertEquals(isDone(), false);
  mail.sent++;
  answers++;
  assertEquals(isDone(), false);
  mail.sent += 100_001;
  assertThrows(isDone, Error, "no answer: ann waits");
});
