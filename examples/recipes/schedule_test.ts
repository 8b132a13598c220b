import { assertEquals } from "@std/assert";
import { rig } from "ovid/sim";
import schedule, { nextTime } from "./schedule.ts";

Deno.test("an hour that the clocks skip or repeat comes once", () => {
  const after = (now: string, zone = "Europe/Berlin") =>
    new Date(nextTime(Date.parse(`${now}Z`), 2, zone)).toISOString().slice(0, 16);
  assertEquals(after("2027-03-27T01:00"), "2027-03-28T01:00");
  assertEquals(after("2027-03-28T01:00"), "2027-03-29T00:00");
  assertEquals(after("2027-10-31T00:00"), "2027-11-01T01:00");
  assertEquals(after("2027-01-01T12:07", "Asia/Kathmandu"), "2027-01-01T20:15");
});

Deno.test("a reminder keeps its local hour through a crash and the start of summer time", () => {
  const runs = rig(schedule, { wallNow: Date.parse("2027-03-27T07:00Z") });
  runs.request("web", { type: "start", key: "ann", input: { hour: 9, timeZone: "Europe/Berlin" } });
  for (const hours of [1, 23, 24]) {
    runs.restart();
    runs.advance(hours * 3_600_000 - 1);
    assertEquals(runs.activities, []);
    runs.advance(1);
    runs.finish("remind", null);
  }
});
