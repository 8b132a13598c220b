import { assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import type { AnyMessage } from "../contract/agent.ts";
import { lengths } from "../data/lengths.ts";
import { defineAgent } from "../definitions/define.ts";
import { eventLimits } from "../messages/events.ts";

const keyed = z.object({ key: z.string() });

const crier = defineAgent({
  type: "crier",
  keyedBy: "key",
  protocol: {
    cry: keyed.extend({ event: z.unknown().optional(), throws: z.boolean().optional() }),
    news: z.object({ text: z.string() }),
  },
  record: z.null(),
  durable: () => ({}),
  apply() {},
  on: {
    cry(_state, { event = { type: "news", text: "" }, throws }, ctx) {
      ctx.publish(event as never);
      if (throws) throw new Error("hoarse");
    },
  },
});

const wish = (number: number, keys: string[] | null, session = "s"): AnyMessage => (
  { type: "ovid.subscribe", session, number, shard: 0, shards: 1, keys }
);

function start(peers = ["ann", "bob"]) {
  const it = rig(crier, { peers });
  const sentFor = (from: string, message: AnyMessage) => {
    it.take();
    it.deliver(from, message);
    return it.sent;
  };
  return {
    it,
    subscribe: (from: string, message: AnyMessage) => sentFor(from, message)[0]?.message,
    /** Who gets an event of this key, with its count. */
    cry: (key: string) =>
      sentFor("ann", { type: "cry", key }).map(({ to, message }) => `${to} ${message.count}`),
  };
}

Deno.test("rig.published has the events of handlers that have returned, with their keys", () => {
  const { it, cry } = start();
  assertEquals(cry("a"), []);
  assertThrows(() => it.deliver("ann", { type: "cry", key: "b", throws: true }), Error, "hoarse");
  assertEquals(it.published, [{ key: "a", event: { type: "news", text: "" } }]);
  assertEquals([it.take().appended, it.published], [[], []]);
});

Deno.test("ctx.publish() refuses what the protocol does not have, or no link can carry", () => {
  const cry = (event: AnyMessage) => () =>
    start().it.deliver("ann", { type: "cry", key: "a", event } as AnyMessage);
  assertThrows(cry({ type: "gossip" }), TypeError, 'Cannot publish "gossip"');
  assertThrows(cry({ type: "news", text: 1 }), TypeError, "Cannot publish news: the protocol");
  const long = { type: "news", text: "x".repeat(lengths.part) };
  assertThrows(cry(long), RangeError, "Cannot publish news: the event has");
});

Deno.test("a feed counts the events of its keys, by the latest wish, until it is ended", () => {
  const { subscribe, cry } = start();
  subscribe("ann", wish(2, ["a", "a"]));
  subscribe("bob", wish(1, null));
  assertEquals(subscribe("ann", wish(1, ["b"])), undefined);
  assertEquals([cry("b"), cry("a")], [["bob 1"], ["bob 2", "ann 1"]]);
  assertEquals(subscribe("ann", wish(3, ["b"]))?.count, 1);
  subscribe("bob", wish(2, []));
  assertEquals([cry("a"), cry("b")], [[], ["ann 2"]]);
  assertEquals(subscribe("ann", wish(1, ["b"], "next life"))?.count, 0);
});

Deno.test("a feed ends unless it is renewed, and the next one has another name", () => {
  const { it, subscribe, cry } = start();
  const first = subscribe("ann", wish(1, null));
  subscribe("bob", wish(1, null));
  it.advance(eventLimits.leaseMs - 1000);
  subscribe("bob", wish(2, null));
  it.advance(1000);
  assertEquals([cry("a"), it.nextTimerMs], [["bob 1"], undefined]);
  assertNotEquals(subscribe("ann", wish(2, null))?.feed, first?.feed);
});

Deno.test("an agent refuses a subscriber too many, and one with too many keys", () => {
  const peers = Array.from({ length: eventLimits.subscribers + 1 }, (_, at) => `p${at}`);
  const { it, subscribe } = start(peers);
  const refused = peers.filter((peer) => subscribe(peer, wish(1, ["a"]))?.feed === null);
  assertEquals(refused, peers.slice(-1));
  assertEquals(typeof subscribe("p0", wish(2, ["a"]))?.feed, "string");
  assertThrows(() => it.deliver("p0", wish(3, peers.slice(0, 101))), TypeError, "a subscription");
});

Deno.test("an agent without shards says so to a subscriber that knew it with shards", () => {
  const answer = start().subscribe("ann", { ...wish(1, null), shard: 2, shards: 4 });
  assertEquals([answer?.shard, answer?.shards], [0, 1]);
});
