import { assertEquals } from "@std/assert";
import { requestField } from "../../contract/tags.ts";
import { agentId } from "../../id.ts";
import { callerLimits, CallerQueues } from "./caller_queues.ts";
import { slow } from "../../../tests/rigs/slow.ts";

function start() {
  const refused: number[] = [];
  const queues = new CallerQueues<number>({
    reply: (number, { code }) => void (code === "overloaded" && refused.push(number)),
    overloaded() {},
  });
  const add = (number: number, more: object, text = "") =>
    queues.add(number, agentId("ann"), {
      type: "put",
      text,
      [requestField]: [number, 0, 0, { ...more }],
    }, 0);
  return { queues, refused, add };
}

Deno.test("CallerQueues lets only requests with a deadline expire, and no report", () => {
  const { queues, refused, add } = start();
  add(1, { leftMs: 99 });
  add(2, { leftMs: 100 });
  add(3, { durable: true });
  add(4, { leftMs: 1, report: [0, 1, []] });
  assertEquals([queues.shift(100), queues.shift(1e9), queues.shift(1e9), refused], [2, 3, 4, [1]]);
});

Deno.test("CallerQueues refuses requests while too many bytes wait", () => {
  const { queues, refused, add } = start();
  const text = "x".repeat(callerLimits.length / 128);
  for (let number = 1; number <= 129; number++) add(number, { leftMs: 100 }, text);
  assertEquals(
    add(130, {}, text),
    false,
    "mail without a deadline is dropped, or it would have no bound",
  );
  queues.shift(0);
  add(131, { leftMs: 100 }, text);
  assertEquals([refused, queues.size], [[129], 128]);
});

slow.test("CallerQueues holds a limited number of messages", () => {
  const { refused, add } = start();
  for (let count = 1; count < callerLimits.count; count++) add(4 + count, {});
  assertEquals([add(2, {}), add(3, {}), add(4, { leftMs: 1 }), refused], [true, false, true, [4]]);
});

Deno.test("CallerQueues does not run a request that its sender has given up", () => {
  const { queues, refused, add } = start();
  add(1, { leftMs: 100 });
  add(2, { leftMs: 100 });
  queues.add(3, agentId("ann"), { type: "put", [requestField]: [3, 0, 1, { leftMs: 100 }] }, 0);
  assertEquals([queues.shift(0), refused], [2, []]);
});

Deno.test("CallerQueues keeps one copy of a request, in the place of the first", () => {
  const { queues, add } = start();
  for (const number of [1, 2, 1]) add(number, { leftMs: 100 });
  assertEquals([queues.size, queues.shift(0)], [2, 1]);
  add(1, { leftMs: 100 });
  assertEquals([queues.shift(0), queues.shift(0)], [2, 1]);
});

Deno.test("CallerQueues refuses each copy of a queued request, since its sender counts them", () => {
  const { queues, refused, add } = start();
  for (const number of [1, 2, 1, 1]) add(number, { leftMs: 100 });
  assertEquals([queues.shift(101), refused], [undefined, [1, 1, 1, 2]]);
});

Deno.test("CallerQueues hands on the copies of a request, up to a limit", () => {
  const { queues, add } = start();
  for (let copy = 0; copy <= callerLimits.copies; copy++) add(1, { leftMs: 100 });
  add(2, { leftMs: 100 });
  assertEquals([...queues.drain(0)], [...Array(callerLimits.copies).fill(1), 2]);
});

Deno.test("CallerQueues tells the copies of a question from reports and from other sessions", () => {
  const { queues, add } = start();
  const distinct = [{}, { shard: 1 }, { session: "1" }];
  for (const more of [...distinct, ...distinct, { report: [0, 1, []] }]) add(1, more);
  assertEquals(queues.size, 4);
});
