import { assertEquals } from "@std/assert";
import type { WorldEvent } from "../world/event.ts";
import type { Result } from "../search/run.ts";
import { tellBriefly } from "./short_story.ts";

const append = (ms: number, record: string) =>
  ({ kind: "append", atUs: 1000 * ms, box: "b1", append: { agent: "a", record } }) as WorldEvent;

const asks = (ms: number) =>
  ({
    ...{ kind: "mail", from: "client1", to: "b1", sentAtUs: 0, atUs: 1000 * ms, fate: "delivered" },
    envelope: { from: "client1", to: "a", message: { type: "get" } },
  }) as WorldEvent;

const times = (count: number) => Array.from({ length: count }, (_, index) => index);

/** The title, and the time of each line. */
function tell(events: readonly WorldEvent[], result: Partial<Result>): string {
  const [title, ...lines] = tellBriefly(events, result as Result);
  return [title, ...lines.map((line) => line.trim().replace(/(\.000)? .*/, ""))].join(" ");
}

Deno.test("tellBriefly() ends with a wrong answer, and keeps the beginning of a call without one", () => {
  const events = times(100).map((ms) => append(ms, "1"));
  const call = { client: "c", operation: 1, result: 1, invokeUs: 50_000, returnUs: 2000 };
  assertEquals(tell(events, { call: { ...call, invokeUs: 0 } }), "What happened: 0 1 2");
  assertEquals(
    tell(events, { call: { ...call, result: undefined, returnUs: undefined } }),
    "What happened: ... 46 47 48 49 50 51 52 53 54 55 56 57 ... 96 97 98 99",
  );
});

Deno.test("tellBriefly() follows the entity that a failure names", () => {
  const events = times(20).map((ms) => append(ms, `["k${ms % 10}",1]`));
  const result = { seen: "k1 is stuck", states: { "a k1": 1, "a": 1 } };
  assertEquals(tell(events, result), "What happened to k1: 1 11");
});

Deno.test("tellBriefly() shortens a long story by the mail that changed nothing", () => {
  assertEquals(
    tell([asks(1), append(1, "1"), ...times(30).map((ms) => asks(2 + ms))], {}),
    "What happened, without the clients' mail that changed nothing: 1 1",
  );
});
