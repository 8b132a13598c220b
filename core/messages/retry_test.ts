import { assert, assertEquals } from "@std/assert";
import { acknowledge, backoffMs, newSession, nextTag, requestTag } from "./retry.ts";
import { isRequestTag } from "../contract/tags.ts";

Deno.test("backoffMs() doubles up to its limit, however many copies were sent", () => {
  const waits = [0, 1, 3, 4, 5, 2000].map((sent) => backoffMs({ retryMs: 100 }, sent));
  assertEquals(waits, [100, 200, 800, 1600, 1600, 1600]);
  assertEquals(backoffMs({ retryMs: 250, retryMsMax: 1000 }, 3), 1000);
  assertEquals(backoffMs({ retryMs: Infinity }, 0), Infinity);
  assertEquals(backoffMs({ retryMs: 0 }, 2000), 0);
});

Deno.test("nextTag() numbers requests, and acknowledges those before the oldest open one", () => {
  const session = newSession(new Map<number, object>(), 40);
  const ask = () => {
    const tag = nextTag(session, 7);
    session.open.set(tag[0], {});
    return tag;
  };
  assertEquals([ask(), ask(), ask()], [[41, 7, 40], [42, 7, 40], [43, 7, 40]]);
  session.open.delete(42);
  assertEquals(ask(), [44, 7, 40]);
  session.open.delete(41);
  assertEquals(ask(), [45, 7, 42]);
  session.open.clear();
  assertEquals(nextTag(session, 8, { key: "k" }), [46, 8, 45, { key: "k" }]);
});

Deno.test("acknowledge() passes neither an open request nor the one being sent", () => {
  const session = newSession(new Map([[4, {}], [7, {}]]));
  assertEquals([acknowledge(session, 9), acknowledge(session, 4)], [3, 3]);
  session.open.clear();
  assertEquals(acknowledge(session, 9), 8);
});

Deno.test("requestTag() is valid also by a clock with fractions, or before 1970", () => {
  const tags = [requestTag(2, 10.7, 1), requestTag(2, -5, 0, { key: "k" })];
  assertEquals(tags, [[2, 10, 1], [2, 0, 0, { key: "k" }]]);
  assert(tags.every(isRequestTag));
});
