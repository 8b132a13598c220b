// The date on which a run begins. A uniform draw would seldom meet the days on which calendar code
// goes wrong, so most seeds begin shortly before a boundary of the calendar.

// deno-lint-ignore-file ovid/virtual -- Date only converts here, and never reads the clock.

import { deriveSeed, pick, type Random, randomInteger, seededRandom } from "../../core/random.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** The given hour, in UTC, of the first Sunday on or after a day. Months count from 0. */
function sundayFrom(year: number, month: number, day: number, hour: number): number {
  const from = Date.UTC(year, month, day, hour);
  return from + (7 - new Date(from).getUTCDay()) % 7 * dayMs;
}

function drawBoundary(random: Random): number {
  const year = randomInteger(random, 2028, 2035);
  const monthEnd = Date.UTC(year, randomInteger(random, 1, 11));
  const januaryEnd = Date.UTC(year, 1); // The next month lacks its last two or three days.
  const yearEnd = Date.UTC(year + 1, 0);
  const leapDayEnd = Date.UTC(year - year % 4, 2);
  // Summer time changes at these moments in the European Union, and in New York.
  const spring = pick(random, [sundayFrom(year, 2, 25, 1), sundayFrom(year, 2, 8, 7)]);
  const autumn = pick(random, [sundayFrom(year, 9, 25, 1), sundayFrom(year, 10, 1, 6)]);
  const midnight = Date.UTC(year, 0, randomInteger(random, 2, 366));
  const boundaries = [monthEnd, januaryEnd, yearEnd, leapDayEnd, spring, autumn, midnight];
  return pick(random, boundaries) ?? midnight;
}

/** Formats a timestamp in ISO 8601, as the `date` of a grid's "simulation" takes it. */
export const formatDate = (ms: number): string => new Date(ms).toISOString();

/**
 * The time of day at which the run of a seed begins.
 *
 * @param date The `date` of a grid's "simulation": `any`, or a date in ISO 8601.
 */
export function startDate(date: string, seed: bigint): number {
  if (date !== "any") return Date.parse(date);
  const random = seededRandom(deriveSeed(seed, "date"));
  // With the shortest lead, the run crosses the boundary while its clients are asking.
  const leadMsMax = pick(random, [2000, hourMs, dayMs, dayMs, 3 * dayMs]) ?? dayMs;
  return drawBoundary(random) - randomInteger(random, 1, leadMsMax);
}
