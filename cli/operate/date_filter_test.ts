import { assertEquals, assertRejects } from "@std/assert";
import { resolveDates } from "./date_filter.ts";

const resolved = async (at, hasTimes = true) =>
  (await resolveDates({ where: { at }, asText: true }, () => Promise.resolve(hasTimes))).where.at;

const january = (...parts: number[]) => `${Date.UTC(2027, 0, ...parts)}`;

Deno.test("resolveDates() reads a date as its whole day, minute or second", async () => {
  for (
    const [typed, range] of [
      ["2027-01-05", { gte: january(5), lt: january(6) }],
      ["2027-01-05T14:30:07Z", { gte: january(5, 14, 30, 7), lt: january(5, 14, 30, 8) }],
      [{ gt: "2027-01-05", lte: "2027-01-07" }, { gte: january(6), lt: january(8) }],
      [{ gte: "2027-01-05 14:30+02:00" }, { gte: january(5, 12, 30) }],
      [{ gt: "0", lt: "2027-01-05" }, { gte: "1", lt: january(5) }],
      [{ not: { in: ["2027-01-05"] } }, { not: { gte: january(5), lt: january(6) } }],
      [{ not: { in: ["0"] }, lt: "2027-01-05" }, { not: { gte: "0", lt: "1" }, lt: january(5) }],
      [{ all: ["2027-01-05"] }, { gte: january(5), lt: january(6) }],
    ]
  ) assertEquals(await resolved(typed), range);
});

Deno.test("resolveDates() leaves numbers, and the fields that hold no times", async () => {
  assertEquals(await resolved({ gt: "2027" }), { gt: "2027" });
  assertEquals(await resolved("2027-01-05", false), "2027-01-05");
});

Deno.test("resolveDates() refuses a wrong day, a time without a zone, and several dates", async () => {
  await assertRejects(() => resolved("2027-02-30"), Error, "expected a day");
  await assertRejects(() => resolved("2027-01-05T14:30"), Error, "with a zone");
  await assertRejects(() => resolved({ in: ["2027-01-05", "2027-01-07"] }), Error, "several");
  await assertRejects(() => resolved({ not: { in: ["2027-01-05", "0"] } }), Error, "several");
});
