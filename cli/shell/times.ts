// Parses flags whose values are durations or points in time.

import { parseMoment } from "../../core/text/moment.ts";
import { badValue, type ParsedArguments, UsageError } from "./command.ts";

const unitMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/**
 * The milliseconds of a number with a unit; NaN for other text. A bare number needs `defaultUnit`.
 */
function parseDuration(text: string, defaultUnit = ""): number {
  const [, number, unit = defaultUnit] = /^(\d+)(ms|[smhd])?$/.exec(text) ?? [];
  return Number(number) * (unitMs[unit] ?? NaN);
}

/** Reads a flag's duration, given in milliseconds or with a unit. */
export function readDuration(
  call: Pick<ParsedArguments, "value">,
  flag: string,
): number | undefined {
  const text = call.value(flag);
  if (text === undefined) return undefined;
  const ms = parseDuration(text, "ms");
  if (Number.isSafeInteger(ms)) return ms;
  throw badValue(`--${flag}`, text, "milliseconds, or a time such as 10s, 5m, 12h or 7d");
}

/** Reads for how long backup points are kept. It needs a unit, since a guess would delete points. */
export function readKeepTime(
  call: Pick<ParsedArguments, "value">,
  flag: string,
): number | undefined {
  const text = call.value(flag);
  if (text === undefined) return undefined;
  const ms = parseDuration(text);
  if (Number.isSafeInteger(ms)) return ms;
  throw badValue(`--${flag}`, text, "a time with a unit, such as 30m, 12h or 7d");
}

/**
 * Reads a flag's point in time, in one of two forms. A date and time as in RFC 3339 must have a
 * zone, since a grid's machines and its operator may be in different ones. A duration back from
 * `nowMs` must have a unit, since a bare number could be a year or a Unix time.
 */
export function readMoment(
  call: Pick<ParsedArguments, "value">,
  flag: string,
  nowMs: number,
): Date | undefined {
  const text = call.value(flag);
  if (text === undefined) return undefined;
  const earlier = new Date(nowMs - parseDuration(text));
  if (!Number.isNaN(earlier.getTime())) return earlier;
  const moment = parseMoment(text);
  if (moment === undefined) {
    const absolute = "a date and time with a zone, such as 2027-01-05T14:30:00Z";
    throw badValue(`--${flag}`, text, `${absolute}, or a span back from now, such as 5m`);
  }
  const { at, local, hasZone } = moment;
  if (hasZone) return new Date(at);
  const why = `it has no time zone. Write ${local}Z for UTC, or an offset as in ${local}+01:00`;
  throw new UsageError(`Cannot use ${JSON.stringify(text)} for --${flag}: ${why}`);
}
