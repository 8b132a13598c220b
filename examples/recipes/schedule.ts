// Sends a reminder at a local hour of each day, also on the days on which the clocks change.

import { defineWorkflow } from "ovid";
import { z } from "zod";

const hourMs = 3_600_000;

/** Every zone differs from UTC by a multiple of this. */
const quarterMs = hourMs / 4;

/** Swedish writes a time as 2027-03-28 03:00:00. Throws a RangeError for an unknown zone. */
const clockIn = (timeZone: string): Intl.DateTimeFormat =>
  new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "medium" });

function isZone(name: string): boolean {
  try {
    return Boolean(clockIn(name));
  } catch {
    return false;
  }
}

/** The first time after `now` at which the local clock reaches the hour, or skips it. */
export function nextTime(now: number, hour: number, timeZone: string): number {
  const clock = clockIn(timeZone);
  const localMs = (at: number) => Date.parse(`${clock.format(at).replace(" ", "T")}Z`);
  const dayOf = (at: number) => Math.floor((localMs(at) / hourMs - hour) / 24);
  const today = dayOf(now);
  let at = now - now % quarterMs;
  while (dayOf(at) <= today) at += quarterMs;
  return at;
}

export default defineWorkflow({
  type: "schedule",
  fromClients: ["start", "status", "cancel"],
  input: z.object({
    hour: z.int().min(0).max(23),
    timeZone: z.string().refine(isZone, "expected a zone such as Europe/Berlin").meta({
      examples: ["Europe/Berlin"],
    }),
  }),
  output: z.never(),
  activities: { remind: { input: z.null(), output: z.null() } },
  *run(flow, { hour, timeZone }) {
    yield* flow.sleep(nextTime(flow.wallNow, hour, timeZone) - flow.wallNow);
    yield* flow.run("remind", null);
    return yield* flow.restart({ hour, timeZone });
  },
});
