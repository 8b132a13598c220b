// What each workload says of small histories: the first sentence of its finding, or nothing.

import { assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { seededRandom } from "../../../core/random.ts";
import type { Call } from "../../../sim/checker/history.ts";
import type { MaelstromBody } from "../message.ts";
import { clientName } from "../workload.ts";
import { workloads } from "./all.ts";

/**
 * A request to a node, and its answer without its type; undefined without an answer, a number for
 * an error.
 */
type Step = readonly [
  node: string,
  request: MaelstromBody,
  answer?: MaelstromBody | number | undefined,
];

/** Calls one after the other. Each node has one client. */
function callsOf(steps: readonly Step[], startUs = 0): Call[] {
  return steps.map(([node, operation, answer], index) => {
    const call = {
      client: clientName(`c${node}`, node),
      operation,
      invokeUs: startUs + 10 * index,
    };
    if (answer === undefined) return { ...call, result: undefined, returnUs: undefined };
    const result = typeof answer === "number"
      ? { type: "error", code: answer }
      : { type: `${operation["type"]}_ok`, ...answer };
    return { ...call, result, returnUs: call.invokeUs + 5 };
  });
}

function judge(
  name: string,
  steps: readonly Step[],
  last: readonly Step[] = [],
): string | undefined {
  const context = { random: seededRandom(1n), nodes: ["n0", "n1"], topology: {} };
  const [calls, finals] = [callsOf(steps), callsOf(last, 1000)];
  return workloads.get(name)?.start(context).check([...calls, ...finals], finals)?.lines[0];
}

Deno.test("echo: an answer holds what was sent", () => {
  const echo = { type: "echo", echo: "a" };
  assertEquals(
    judge("echo", [["n0", echo, { echo: "a" }], ["n0", echo], ["n0", echo, 11]]),
    undefined,
  );
  assertEquals(judge("echo", [["n1", echo, { echo: "b" }]]), "n1 has not echoed what it was sent");
});

Deno.test("unique-ids: ids of any kind are different", () => {
  const generate = { type: "generate" };
  const ids = (...some: (string | number)[]): Step[] => some.map((id) => ["n0", generate, { id }]);
  assertEquals(judge("unique-ids", ids(1, "1", 2)), undefined);
  assertEquals(judge("unique-ids", ids(1, 2, 1)), "The id 1 was given out twice");
  assertEquals(
    judge("unique-ids", [["n0", generate, { id: { a: 1, b: 2 } }], ["n1", generate, {
      id: { b: 2, a: 1 },
    }]]),
    'The id {"a":1,"b":2} was given out twice',
  );
});

Deno.test("broadcast: each node has all messages in the end, and no others", () => {
  const send = (message: number): MaelstromBody => ({ type: "broadcast", message });
  const read = (
    node: string,
    ...messages: number[]
  ): Step => [node, { type: "read" }, { messages }];
  const sent: Step[] = [["n0", send(1), {}], ["n1", send(2), {}], ["n0", send(3)], [
    "n0",
    send(4),
    11,
  ]];
  const judged = (...last: Step[]) => judge("broadcast", sent, last);
  assertEquals(judged(read("n0", 1, 2), read("n1", 2, 1)), undefined);
  assertEquals(judged(read("n0", 1, 2), read("n1", 1)), "n1 never got 2 of 2 messages");
  // What was not acknowledged must be everywhere or nowhere.
  assertEquals(judged(read("n0", 1, 2, 3), read("n1", 2, 1, 3)), undefined);
  assertEquals(judged(read("n0", 1, 2, 3), read("n1", 2, 1)), "n1 never got 3 of 3 messages");
  assertEquals(judged(read("n0", 1, 2, 5)), "n0 has 5, which no client has sent");
  assertEquals(judged(read("n0", 1, 2, 1)), "n0 has 1 twice");
  assertEquals(
    judge("broadcast", [read("n0", 1), ["n0", send(1), {}]]),
    "n0 has 1, which no client has sent",
  );
});

Deno.test("g-set: an element that was there and is gone in the end is lost", () => {
  const read = (node: string, ...value: number[]): Step => [node, { type: "read" }, { value }];
  const steps: Step[] = [["n0", { type: "add", element: 1 }, {}], read("n1", 1), read("n1")];
  assertEquals(judge("g-set", steps, [read("n0", 1), read("n1", 1)]), undefined);
  assertEquals(judge("g-set", steps, [read("n0", 1), read("n1")]), "n1 never got 1 of 1 element");
  assertEquals(judge("g-set", [read("n0", 7)]), "n0 has 7, which no client has sent");
});

Deno.test("counters: the sum is that of all numbers, with or without those that were not answered", () => {
  const add = (delta: number): MaelstromBody => ({ type: "add", delta });
  const read = (value: number): Step => ["n0", { type: "read" }, { value }];
  const adds: Step[] = [["n0", add(5), {}], ["n1", add(-2), {}], ["n0", add(10)], [
    "n0",
    add(7),
    11,
  ]];
  const judged = (value: number) => judge("pn-counter", adds, [read(value)]);
  assertEquals([judged(3), judged(13)], [undefined, undefined]);
  assertEquals(judged(10), "n0 has the sum 10, expected 3 to 13"); // With the refused 7.
  assertEquals(judged(5), "n0 has the sum 5, expected 3 to 13");
  assertEquals(judged(16), "n0 has the sum 16, but all numbers so far give -2 to 15");
  assertEquals(
    judge("g-counter", [read(5), ["n0", add(5), {}]]),
    "n0 has the sum 5, but all numbers so far give 0 to 0",
  );
});

Deno.test("lin-kv: a missing key is an answer, other errors tell nothing", () => {
  const write: Step = ["n0", { type: "write", key: 1, value: 2 }, {}];
  const read = (answer?: MaelstromBody | number): Step => ["n1", { type: "read", key: 1 }, answer];
  const cas: Step = ["n1", { type: "cas", key: 1, from: 5, to: 6 }, 22];
  assertEquals(
    judge("lin-kv", [read(20), write, cas, read({ value: 2 }), read(11), read()]),
    undefined,
  );
  const wrong =
    'The history is not linearizable: no order of these 2 calls on "1" gives these answers';
  assertEquals(judge("lin-kv", [write, read(20)]), wrong);
  assertEquals(judge("lin-kv", [write, read({ value: 3 })]), wrong);
  const swap = (
    from: number,
    answer: MaelstromBody | number,
  ): Step => ["n1", { type: "cas", key: 1, from, to: 6 }, answer];
  assertEquals(judge("lin-kv", [write, swap(5, {})]), wrong);
  // As in Maelstrom, a refused cas has not happened, whatever its reason.
  assertEquals(judge("lin-kv", [write, swap(2, 22)]), undefined);
});

Deno.test("kafka: offsets have one message each, and reads leave none out", () => {
  const send = (msg: number, offset?: number, node = "n0"): Step => [
    node,
    { type: "send", key: "0", msg },
    offset === undefined ? undefined : { offset },
  ];
  const poll = (from: number, ...messages: [number, number][]): Step => [
    "n0",
    { type: "poll", offsets: { 0: from } },
    { msgs: { 0: messages } },
  ];
  const commit = (
    offset: number,
  ): Step => ["n0", { type: "commit_offsets", offsets: { 0: offset } }, {}];
  const list = (offset: number): Step => [
    "n0",
    { type: "list_committed_offsets", keys: ["0"] },
    { offsets: { 0: offset } },
  ];
  const judged = (...steps: Step[]) => judge("kafka", steps);
  assertEquals(
    judged(send(1, 3), send(2, 7), poll(0, [3, 1], [7, 2]), commit(7), list(7)),
    undefined,
  );
  assertEquals(judged(send(1, 0), send(2, 1), poll(0, [0, 1]), poll(1)), undefined);
  assertEquals(
    judged(send(1, 3), send(2, 3, "n1")),
    "There are two messages at offset 3 of key 0: 1 and 2",
  );
  assertEquals(
    judged(send(1, 3), poll(0, [3, 1], [4, 1])),
    "The message 1 of key 0 is at two offsets: 3 and 4",
  );
  assertEquals(
    judged(send(1), poll(0, [3, 1]), poll(4, [4, 1])),
    "The message 1 of key 0 is at two offsets: 3 and 4",
  );
  assertEquals(judged(send(1), poll(0, [0, 1])), undefined);
  assertEquals(
    judged(["n0", { type: "send", key: "0", msg: 1 }, 11], poll(0, [0, 1])),
    "n0 has 1 at offset 0 of key 0, although its send was refused",
  );
  assertEquals(
    judged(poll(0, [0, 1]), send(1, 0)),
    "n0 has 1 at offset 0 of key 0, which no client has sent",
  );
  assertEquals(
    judged(send(1, 0), send(2), poll(0, [0, 2])),
    "There are two messages at offset 0 of key 0: 1 and 2",
  );
  assertEquals(
    judged(send(1, 0), send(2, 1), poll(0, [1, 2], [0, 1])),
    "n0 returns offset 0 of key 0, expected 2 or more",
  );
  const polled = (log: Json): Step => ["n0", { type: "poll", offsets: {} }, { msgs: { 0: log } }];
  assertEquals(judged(send(1, 0), polled(null)), undefined);
  assertEquals(
    judged(send(1, 0), polled([[0, "1"]])),
    'n0 has "1" at offset 0 of key 0, which no client has sent',
  );
  for (const log of [[0, 1], [["0", 1]], [[0]], { 0: 1 }]) {
    assertEquals(
      judged(send(1, 0), polled(log)),
      "n0 returns msgs of key 0 in another form than a list of [offset, message]",
    );
  }
  assertEquals(
    judged(list(0.5)),
    "n0 returns offsets of key 0 in another form than an integer",
  );
  assertEquals(judged(poll(0, [0, 9])), "n0 has 9 at offset 0 of key 0, which no client has sent");
  assertEquals(
    judged(send(1, 3), send(2, 2)),
    "n0 gives offset 2 of key 0 to a message, after 3 to the one before",
  );
  assertEquals(
    judged(send(1, 3), poll(4, [3, 1])),
    "n0 returns offset 3 of key 0, expected 4 or more",
  );
  assertEquals(
    judged(send(1, 3), send(2, 4), send(3, 5), poll(3, [3, 1], [5, 3])),
    "n0 skips offset 4 of key 0, but returns 5",
  );
  assertEquals(
    judged(send(1, 3), send(2, 4), poll(0, [4, 2])),
    "n0 skips offset 3 of key 0, but returns 4",
  );
  assertEquals(
    judged(commit(3), list(4)),
    "n0 says that offset 4 of key 0 is committed, but no client has committed it",
  );
  const sent = [send(1, 0), send(2, 1), send(3)];
  assertEquals(judge("kafka", sent, [poll(0, [0, 1]), poll(1, [1, 2])]), undefined);
  assertEquals(
    judge("kafka", sent, [poll(0, [0, 1]), poll(1)]),
    "n0 never returns the message at offset 1 of key 0",
  );
});
