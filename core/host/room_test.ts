import { assertEquals } from "@std/assert";
import { type Room, roomOf } from "./room.ts";

const roomWith = (free: number, data: number, owed: number, before: Room = "enough") =>
  roomOf({ freeBytes: free * 1e6, dataBytes: data * 1e6, owedBytes: owed * 1e6 }, before);

Deno.test("roomOf() warns before it refuses, on a disk of 50 MB", () => {
  const levels = [40, 15, 5, 0.1].map((free) => roomWith(free, 50 - free, 2));
  assertEquals(levels, ["enough", "low", "full", "exhausted"]);
});

Deno.test("roomOf() refuses nothing on a disk of 5 TB that is 95 % full", () => {
  assertEquals([roomWith(250_000, 100, 50), roomWith(250_000, 4_750_000, 50)], ["enough", "low"]);
});

Deno.test("roomOf() keeps room for the next snapshot", () => {
  assertEquals(roomWith(900, 1000, 1000), "full");
});

Deno.test("roomOf() needs more room to end a refusal than to avoid one", () => {
  assertEquals([roomWith(5, 40, 0), roomWith(5, 40, 0, "full")], ["low", "full"]);
});
