import { assert, assertEquals } from "@std/assert";
import { startDate } from "./start_date.ts";

const dates = Array.from({ length: 1000 }, (_, seed) => startDate("any", BigInt(seed)));

Deno.test("startDate() often picks the end of a month or a year, and a leap day", () => {
  for (const day of ["-01-31T", "-12-31T", "-02-29T", "-30T"]) {
    assert(dates.filter((ms) => new Date(ms).toISOString().includes(day)).length > 50, day);
  }
});

Deno.test("startDate() often picks the hour before summer time changes", () => {
  for (const zone of ["Europe/Berlin", "America/New_York"]) {
    const offset = (ms) =>
      Temporal.Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO(zone).offset;
    assert(dates.filter((ms) => offset(ms) !== offset(ms + 3_600_000)).length > 40, zone);
  }
});

Deno.test("startDate() reads a date without a time as midnight in UTC", () => {
  assertEquals(startDate("2028-02-29", 1n), Date.UTC(2028, 1, 29));
});
