import { assertEquals } from "@std/assert";
import { drainExecutor, onDrained } from "./drain.ts";

Deno.test("a handover after attempts have started again waits for a new drain, unless it is urgent", () => {
  const state = { follower: { agent: "executor", hasActivities: true } };
  const askedAt = [];
  const mayHandOver = (now, options?) =>
    drainExecutor(
      { state, ctx: { self: "a", now, sendTo: () => askedAt.push(now) } },
      "b",
      options,
    );
  assertEquals(mayHandOver(0), false);
  onDrained({ state });
  assertEquals([mayHandOver(50), mayHandOver(1000), mayHandOver(3000)], [true, true, false]);
  assertEquals(mayHandOver(3000, { isUrgent: true }), true);
  assertEquals(mayHandOver(10_000), false);
  onDrained({ state });
  assertEquals([mayHandOver(10_050), askedAt], [true, [0, 10_000]]);
});
