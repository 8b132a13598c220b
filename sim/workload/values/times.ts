// Draws timestamps. Most are a little ahead, so that they collide and fall due within a run.

import { pick, type Random, randomInteger } from "../../../core/random.ts";

const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

const soonMs = [-1000, 0, 50, 500, 5000, 60_000, 600_000, hourMs, dayMs];

/** How often a time follows the one that was drawn before it, as an end follows its start. */
const followingShare = 0.8;

/** Days from today: mostly within a week, sometimes within a month or a year, or in the past. */
function drawDays(random: Random, wideShare: number): number {
  if (random() >= wideShare) return randomInteger(random, 1, 7);
  const [least, most] = pick(random, [[-1, 0], [-1, 0], [-400, -2], [8, 35], [8, 35], [36, 400]]) ??
    [];
  return randomInteger(random, least ?? 0, most ?? 0);
}

/** How many days or hours something lasts. */
const drawLength = (random: Random, wideShare: number): number =>
  randomInteger(random, 1, random() < wideShare ? 40 : 4);

/** What a time is drawn from. */
export interface TimeSupply {
  readonly random: Random;
  readonly wallNow: number;
  /** The share of values that are spread over their whole range. */
  readonly wideShare: number;
  /** The share of instants that are the present; default 0. */
  readonly presentShare?: number;
}

/** @param previous The time in an earlier field of the same value. */
export function drawDay({ random, wallNow, wideShare }: TimeSupply, previous?: number): number {
  return previous !== undefined && random() < followingShare
    ? previous + drawLength(random, wideShare) * dayMs
    : Math.floor(wallNow) + drawDays(random, wideShare) * dayMs;
}

/** @param previous The time in an earlier field of the same value. */
export function drawInstant(supply: TimeSupply, previous?: number): number {
  const { random, wallNow, wideShare, presentShare } = supply;
  if (previous !== undefined && random() < followingShare) {
    const unitMs = pick(random, [hourMs / 2, hourMs, hourMs, dayMs]) ?? hourMs;
    return previous + drawLength(random, wideShare) * unitMs;
  }
  if (presentShare && random() < presentShare) return Math.floor(wallNow);
  if (random() < 0.4) return Math.floor(wallNow) + (pick(random, soonMs) ?? 0);
  // Appointments begin on the hour, and overlap only if many are on one day.
  const isWide = random() < wideShare;
  const days = isWide ? drawDays(random, wideShare) : 1;
  const hour = isWide ? randomInteger(random, 0, 23) : randomInteger(random, 9, 14);
  return (Math.floor(wallNow / dayMs) + days) * dayMs + hour * hourMs;
}

export function drawBirth({ random, wallNow }: TimeSupply): number {
  return Math.floor(wallNow) - randomInteger(random, 0, 90 * 365) * dayMs;
}

// deno-lint-ignore ovid/virtual -- it formats a given time, and reads no clock
export const formatInstant = (ms: number): string => new Date(ms).toISOString();

/**
 * The timestamp that a number or an ISO 8601 text stands for. The text must have a time zone, or be
 * only a date.
 */
export function timeIn(value: unknown): number | undefined {
  if (typeof value === "number") return value >= 1e12 && value < 1e13 ? value : undefined;
  const isIso = typeof value === "string" &&
    /^\d{4}-\d\d-\d\d(T[\d:.]+(Z|[+-][\d:]+))?$/.test(value);
  // deno-lint-ignore ovid/virtual -- it reads a given time, and no clock
  return isIso ? Date.parse(value) || undefined : undefined;
}
