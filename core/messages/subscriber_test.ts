import { assertEquals } from "@std/assert";
import { eventLimits, type Subscribe } from "./events.ts";
import { shardOf } from "../grid/shard.ts";
import {
  hearAgent,
  newSubscriber,
  subscribe,
  type SubscriberPorts,
  tickSubscriber,
  type Topic,
  unsubscribe,
} from "./subscriber.ts";

/** A subscriber of an agent that the test plays. */
function start(...topics: Topic[]) {
  const subscriber = newSubscriber("s");
  const sent: Subscribe[] = [];
  const told: unknown[] = [];
  const ports: SubscriberPorts = {
    send: (wish) => void sent.push(wish),
    started: (topic) => void told.push(`started ${topic}`),
    deliver: (_topic, { type, count }) => void told.push(count ?? type),
    refused: (topic, why) => void told.push(`${why} ${topic}`),
  };
  for (const topic of topics) subscribe(subscriber, topic, ports);
  return {
    sent,
    take: () => told.splice(0),
    leave: (topic: Topic) => unsubscribe(subscriber, topic, ports),
    answer(feed: string | null, count: number, more = {}) {
      const answer = { ...sent.at(-1), type: "ovid.subscribed", feed, count, isKeyed: true };
      hearAgent(subscriber, { ...answer, ...more }, ports);
    },
    events(feed: string, ...counts: number[]) {
      for (const count of counts) {
        const event = { type: "said", count };
        hearAgent(subscriber, { type: "ovid.event", shard: 0, feed, count, event }, ports);
      }
    },
    tick(times: number) {
      for (let tick = 0; tick < times; tick++) tickSubscriber(subscriber, ports);
    },
  };
}

Deno.test("a subscriber puts events in order that overtake each other, or the first answer", () => {
  const it = start(null);
  it.events("f", 2);
  it.answer("f", 0);
  it.tick(2);
  it.events("f", 4, 1, 2, 3, 1);
  it.tick(4);
  assertEquals(it.take(), ["started null", 1, 2, 3, 4]);
});

Deno.test("a subscriber tells of each gap in its place, and drops what comes later", () => {
  const it = start(null);
  it.answer("f", 0);
  it.events("f", 2, 3, 5);
  it.tick(4);
  it.answer("f", 6);
  it.tick(3);
  it.events("f", 1, 4, 6, 7);
  const missed = "ovid.missed";
  assertEquals(it.take(), ["started null", missed, 2, 3, missed, 5, missed, 7]);
});

Deno.test("a subscriber holds back at most 1,000 events", () => {
  const it = start(null);
  it.answer("f", 0);
  it.events("f", ...Array.from({ length: 1000 }, (_, at) => at + 2));
  assertEquals(it.take(), ["started null"]);
  it.events("f", 1002);
  assertEquals(it.take().length, 1002);
});

Deno.test("a subscriber does not go back to an earlier feed, or to another life's", () => {
  const it = start(null);
  it.tick(1);
  it.answer("new", 0, { number: 1 });
  it.answer("old", 0, { number: 2 });
  it.tick(1);
  it.answer("old", 0, { session: "earlier" });
  it.events("old", 1);
  it.events("new", 1);
  assertEquals(it.take(), ["started null", 1]);
});

Deno.test("a subscriber tells once of five seconds of silence", () => {
  const it = start("a");
  it.answer("f", 0);
  it.tick(19);
  assertEquals(it.take(), ["started a"]);
  it.tick(100);
  it.answer("f", 0);
  assertEquals(it.take(), ["ovid.missed"]);
});

Deno.test("a subscriber names few keys, takes all for many, and says when it wants none", () => {
  const keys = Array.from({ length: eventLimits.keys + 1 }, (_, at) => `${at}`);
  const it = start(...keys);
  assertEquals(it.sent.at(-1)?.keys, keys.slice(0, 8));
  it.answer("f", 0);
  assertEquals([it.take().length, it.sent.length, it.sent.at(-1)?.keys], [8, 9, null]);
  keys.forEach(it.leave);
  it.tick(100);
  assertEquals([it.sent.length, it.sent.at(-1)?.keys], [10, []]);
  assertEquals(start("k".repeat(eventLimits.keysLength + 1)).sent[0]?.keys, null);
});

Deno.test("a subscriber passes on a refusal, and ignores an answer that makes no sense", () => {
  const it = start("a");
  it.answer("f", 0, { shards: 1e9 });
  it.answer(null, 0);
  assertEquals(it.take(), ["full a"]);
});

Deno.test("a subscriber follows to another number of shards, and tells each topic once of the gap", () => {
  const keys = ["a", "b", "c", "d", "e"];
  const it = start(...keys);
  /** The shards answer all messages so far, which a proxy passes on. */
  const answerAll = (shards: number) => {
    for (let wish; (wish = it.sent.shift()) !== undefined;) {
      for (let shard = 0; shard < shards; shard++) {
        if (wish.shards === shards && wish.shard !== shard) continue;
        it.answer(`${shard} of ${shards}`, 0, { ...wish, type: "ovid.subscribed", shard, shards });
      }
    }
  };
  answerAll(1);
  assertEquals(it.take().length, keys.length);
  for (const [before, shards] of [[1, 4], [4, 2], [2, 3], [3, 1]] as const) {
    it.tick(4);
    const late = { ...it.sent.at(-1), type: "ovid.subscribed", shards: before };
    answerAll(shards);
    it.answer("old", 0, late);
    assertEquals(it.take(), keys.map(() => "ovid.missed"));
    it.tick(4);
    const wanted = it.sent.flatMap(({ shard, keys }) => keys?.map((key) => `${key} ${shard}`));
    assertEquals(wanted.sort(), keys.map((key) => `${key} ${shardOf(key, shards)}`));
    answerAll(shards);
    assertEquals(it.take(), []);
  }
});

Deno.test("a subscriber trusts no feed that began with the keys of an old shard", () => {
  const it = start(null);
  it.answer("f", 0, { shard: 0, shards: 2 });
  it.tick(1);
  const before = it.sent.length;
  it.answer("g", 0, { shard: 0, shards: 1 });
  it.events("g", 1);
  assertEquals([it.take(), it.sent.length], [[], before + 1]);
  it.answer("g", 1);
  it.events("g", 2);
  assertEquals(it.take(), ["started null", 2]);
});
