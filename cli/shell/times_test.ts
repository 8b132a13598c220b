import { assertEquals, assertThrows } from "@std/assert";
import { UsageError } from "./command.ts";
import { readDuration, readKeepTime, readMoment } from "./times.ts";

const nowMs = Date.parse("2027-01-05T14:30:00Z");
const moment = (text: string) => readMoment({ value: () => text }, "until", nowMs)?.toISOString();
const duration = (text: string) => readDuration({ value: () => text }, "every");

Deno.test("readMoment() takes a time as date, git and PostgreSQL print it", () => {
  const texts = [
    "2027-01-05T14:30:00Z",
    "2027-01-05t14:30z",
    "2027-01-05 15:30:00 +0100",
    "2027-01-05 09:30:00.0004-05",
    "2027-01-05T20:00:00,000000001+05:30",
    "2027-01-05 14:30 UTC",
  ];
  for (const text of texts) assertEquals(moment(text), "2027-01-05T14:30:00.000Z", text);
});

Deno.test("readMoment() guesses no zone, and no day", () => {
  for (const text of ["2027-01-05T14:30:00", "2027-01-05 14:30", "2027-01-05"]) {
    assertThrows(() => moment(text), UsageError, "it has no time zone");
  }
  for (
    const text of [
      "2027-02-30T00:00:00Z",
      "2027-01-05T25:00Z",
      "2027-01-05T14:30+25",
      "1799159400",
      "yesterday",
      "-1m",
      "999999999999d",
      "",
    ]
  ) {
    assertThrows(() => moment(text), UsageError, "expected a date and time with a zone");
  }
});

Deno.test("readMoment() takes a span back from now", () => {
  assertEquals(["1m", "2d"].map(moment), ["2027-01-05T14:29:00.000Z", "2027-01-03T14:30:00.000Z"]);
});

Deno.test("readDuration() takes milliseconds, or a unit", () => {
  assertEquals(["250", "250ms", "10s", "5m", "2h", "7d"].map(duration), [
    250,
    250,
    1e4,
    3e5,
    72e5,
    6048e5,
  ]);
  for (const text of ["", "-1", "1.5", "1w", "s", "9".repeat(20)]) {
    assertThrows(() => duration(text), UsageError, "for --every, expected milliseconds");
  }
});

Deno.test("readKeepTime() needs a unit", () => {
  const keep = (text?: string) => readKeepTime({ value: () => text }, "keep");
  assertEquals([undefined, "3600ms", "2s"].map(keep), [undefined, 3600, 2000]);
  for (const text of ["7", "3000", "3600000", "7w"]) {
    assertThrows(() => keep(text), UsageError, "for --keep, expected a time with a unit");
  }
});
