import { assertEquals } from "@std/assert";
import { agentId, type BoxId } from "../../core/id.ts";
import type { Delay } from "../world/chance.ts";
import type { Fate } from "../world/event.ts";
import { askerType, plainGrid } from "../world/plain_grid.ts";
import { boxNamerOf } from "../world/box_names.ts";
import { protocolLines, type StoryEvent } from "./protocol_lines.ts";

const grid = plainGrid({
  a: { type: "peer", box: "127.0.0.1:501" },
  b: { type: "peer", box: "127.0.0.1:5012" },
  c: { type: "peer", box: "127.0.0.1:5012" },
  client: { type: askerType, box: "client1" },
});
const agent = agentId("a");
const box = "127.0.0.1:501" as BoxId;
const at = { box, atUs: 9000 };

function ping(to: string, fate: Fate = "delivered", sentAtUs = 8900): StoryEvent {
  const envelope = { from: agent, to: agentId(to), message: { type: "ping" } };
  const other = "127.0.0.1:5012" as BoxId;
  return { kind: "mail", from: box, to: other, envelope, fate, sentAtUs, atUs: at.atUs };
}
const jump: StoryEvent = { ...at, kind: "clock", jumpUs: 5000, driftPpm: 0 };
const tick: StoryEvent = { ...at, kind: "wake", timer: { agent, name: "tick", key: undefined } };
const append: StoryEvent = { ...at, kind: "append", append: { agent, record: "{}" } };

const told = (...events: StoryEvent[]) =>
  protocolLines(events, grid).map((line) => boxNamerOf(grid)(line).replace(/^ *\S+ +/, ""));

Deno.test("boxNamerOf() replaces whole addresses, but none in the user's data", () => {
  const text = '127.0.0.1:501, 127.0.0.1:5012: client1 "127.0.0.1:501" 127.0.0.1:50';
  assertEquals(boxNamerOf(grid)(text), 'a, b+c: client1 "127.0.0.1:501" 127.0.0.1:50');
});

Deno.test("protocolLines() tells a timer with its jumps and its changes", () => {
  const change: StoryEvent = { ...at, kind: "fields", agent, fields: new Map([["role", "x"]]) };
  assertEquals(told(jump, tick, change, jump, tick, jump), [
    'a timer tick fires (2 times, clock +10 ms)  => a: role="x"',
    "a clock: forward by 5000 us, keeps time",
  ]);
});

Deno.test("protocolLines() tells of the disk only what matters to a restart", () => {
  const lines = told(
    { ...at, kind: "snapshot", bytes: 1 },
    { ...at, kind: "snapshot", bytes: 2 },
    append,
    append,
    { ...at, kind: "sync", records: 1 },
    { ...at, kind: "crash", why: "its power fails" },
    { ...at, kind: "start", records: 1, tornBytes: 0 },
  );
  assertEquals(lines, [
    "a wrote a snapshot of 2 bytes",
    "a !  append {}, {}",
    "a crashes: its power fails (1 record not synced yet)",
    "a starts with 1 record",
  ]);
});

Deno.test("protocolLines() joins a lost broadcast, and marks a late message", () => {
  assertEquals(told(ping("b", "cut"), ping("c", "cut"), ping("b"), ping("c", "delivered", 1000)), [
    "a x  b, c  ping {} (lost: link cut)",
    "a -> b  ping {}",
    "a -> c  ping {} (late: sent 1.000)",
  ]);
});

Deno.test("protocolLines() marks late messages even if they are most, but none of a slow network", () => {
  const events = [ping("b", "delivered", 1000), ping("c", "delivered", 2000)];
  assertEquals(told(...events), [
    "a -> b  ping {} (late: sent 1.000)",
    "a -> c  ping {} (late: sent 2.000)",
  ]);
  const lateWith = (latency: Delay) =>
    protocolLines(events, grid, { latency }).filter((line) => line.includes("late")).length;
  assertEquals(lateWith({ minUs: 100, maxUs: 10_000 }), 0);
  assertEquals(lateWith({ minUs: 100, maxUs: 10_000, heavyTail: true }), 2);
});

Deno.test("protocolLines() counts repetitions, up to one that writes", () => {
  const beat = [tick, ping("b")];
  assertEquals(told(...beat, ...beat, ...beat, tick, append), [
    "a timer tick fires",
    "a -> b  ping {}",
    "(4 repetitions of messages and timers above)",
    "a timer tick fires",
    "a !  append {}",
  ]);
});
