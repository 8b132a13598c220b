// Randomness in a simulated world: how long things take, and how often they fail. Integers only,
// and no functions of Math that may differ between machines.

import { type Random, randomInteger } from "../../core/random.ts";

/**
 * How long something takes, in whole microseconds, both ends included. Each use draws a new value.
 */
export interface Delay {
  /** The shortest time. */
  readonly minUs: number;
  /** The longest time. */
  readonly maxUs: number;
  /**
   * Default false: uniform. With true, nearly all draws are near `minUs` and a few are huge: the
   * probability of a delay above x falls as 1/x, as on an overloaded network or disk.
   */
  readonly heavyTail?: boolean;
}

// Half of all heavy-tailed draws lie within the first 1/1024 of the range.
const heavyTailSteps = 1024;

/** Draws a delay from its distribution. */
export function drawDelay(random: Random, delay: Delay): number {
  const { minUs, maxUs } = delay;
  if (delay.heavyTail !== true) return randomInteger(random, minUs, maxUs);
  const rangeUs = maxUs - minUs;
  let lowUs = 0;
  let highUs = Math.ceil(rangeUs / heavyTailSteps);
  while (highUs < rangeUs && random() < 0.5) {
    lowUs = highUs;
    highUs = Math.min(2 * highUs, rangeUs);
  }
  return minUs + randomInteger(random, lowUs, highUs);
}

/** The time within which half of all draws of a delay lie. */
export function medianOf({ minUs, maxUs, heavyTail }: Delay): number {
  return minUs + Math.ceil((maxUs - minUs) / (heavyTail ? heavyTailSteps : 2));
}

/** Draws `count` elements of a list, without replacement. */
export function drawSome<T>(random: Random, all: readonly T[], count: number): T[] {
  const left = [...all];
  const draw = () => left.splice(randomInteger(random, 0, left.length - 1), 1);
  return Array.from({ length: count }, draw).flat();
}

/** @throws {RangeError} if `delay` is not made of whole microseconds in ascending order. */
export function requireDelay(delay: Delay, name: string): void {
  const { minUs, maxUs } = delay;
  if (Number.isSafeInteger(minUs) && Number.isSafeInteger(maxUs) && minUs >= 0 && minUs <= maxUs) {
    return;
  }
  throw new RangeError(
    `Cannot simulate: ${name} is from ${minUs} to ${maxUs} us, expected whole numbers, ascending from 0`,
  );
}

/** @throws {RangeError} if `value` is not from 0 to 1. */
export function requireProbability(value: number, name: string): void {
  if (value >= 0 && value <= 1) return;
  throw new RangeError(`Cannot simulate: ${name} is ${value}, expected a probability from 0 to 1`);
}
