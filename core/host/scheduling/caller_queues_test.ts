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
  const add = (number: number, more: object, text = "", caller = "ann") =>
    queues.add(number, agentId(caller), {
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
  const text = "x".repeat(callerLimits.length / 512);
  for (let number = 1; number <= 513; number++) add(number, { leftMs: 100 }, text);
  assertEquals(
    add(514, {}, text),
    false,
    "mail without a deadline is dropped, or it would have no bound",
  );
  queues.shift(0);
  add(515, { leftMs: 100 }, text);
  assertEquals([refused, queues.size], [[513], 512]);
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

const large = "x".repeat(4 << 20);

Deno.test("CallerQueues refuses large values while short requests still have room", () => {
  const { refused, add } = start();
  const count = callerLimits.lengthForLarge / large.length;
  for (let number = 1; number <= count + 1; number++) add(number, { leftMs: 100 }, large);
  add(100, { leftMs: 100 });
  assertEquals(refused, [count + 1]);
});

Deno.test("CallerQueues refuses a large value that has too little time left for its commit", () => {
  const { queues, refused, add } = start();
  add(1, { leftMs: 10_000 }, large);
  add(2, { leftMs: 10_000 });
  assertEquals([queues.shift(7000), refused], [2, [1]]);
});

Deno.test("CallerQueues runs a limited number of short requests between two large values", () => {
  const { queues, add } = start();
  for (const number of [1, 2, 3]) add(number, {}, large, `large${number}`);
  for (let number = 4; number < 1000; number++) add(number, {});
  const order = Array.from({ length: 999 }, () => queues.shift(0) ?? 0);
  const turns = order.flatMap((number, turn) => number <= 3 ? turn : []);
  assertEquals(turns, [0, 1, 2].map((count) => count * (callerLimits.shortTurns + 1)));
});
