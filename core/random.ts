// Seeded randomness: the same seed gives the same numbers on every machine. Not for cryptography.

/** The largest seed: seeds are the unsigned 64-bit numbers. */
export const seedMax = 0xffff_ffff_ffff_ffffn;

/** A source of numbers drawn uniformly from [0, 1), each a multiple of 2^-32. */
export type Random = () => number;

/**
 * The seed that `text` spells in decimal.
 *
 * @throws {SyntaxError} if it is anything but an unsigned 64-bit number: no sign, no blanks, no fraction.
 */
export function parseSeed(text: string): bigint {
  if (/^\d{1,20}$/.test(text)) {
    const seed = BigInt(text);
    if (seed <= seedMax) return seed;
  }
  throw new SyntaxError(
    `Cannot use ${JSON.stringify(text)} as a seed, expected a whole number from 0 to ${seedMax}`,
  );
}

/** The seed `index` after `first`, wrapping around after the largest seed. */
export function seedAfter(first: bigint, index: number): bigint {
  return (first + BigInt(index)) & seedMax;
}

// splitmix64, Steele, Lea and Flood, "Fast Splittable Pseudorandom Number Generators" (2014). It spreads a seed over
// the state of the generator below. Its state is the seed, and grows by this much for each output.
const gamma = 0x9e37_79b9_7f4a_7c15n;

function splitmix(state: bigint): bigint {
  let z = BigInt.asUintN(64, state + gamma);
  z = BigInt.asUintN(64, (z ^ (z >> 30n)) * 0xbf58_476d_1ce4_e5b9n);
  z = BigInt.asUintN(64, (z ^ (z >> 27n)) * 0x94d0_49bb_1331_11ebn);
  return z ^ (z >> 31n);
}

/** A generator for `seed`: xoshiro128** of Blackman and Vigna (2018), on 32-bit integers alone. */
export function seededRandom(seed: bigint): Random {
  const first = splitmix(seed);
  const second = splitmix(seed + gamma);
  let a = Number(first & 0xffff_ffffn) | 0;
  let b = Number(first >> 32n) | 0;
  let c = Number(second & 0xffff_ffffn) | 0;
  // With a state of all zeroes, the generator would return only zeroes.
  let d = Number(second >> 32n) | 1;
  return () => {
    const scrambled = Math.imul(b, 5);
    const result = Math.imul((scrambled << 7) | (scrambled >>> 25), 9);
    const shifted = b << 9;
    c ^= a;
    d ^= b;
    b ^= c;
    a ^= d;
    c ^= shifted;
    d = (d << 11) | (d >>> 21);
    return (result >>> 0) * 2 ** -32;
  };
}

/** Derives the seed of a named part, such as an agent of a box. It depends on every bit of the seed and the name. */
export function deriveSeed(seed: bigint, name: string): bigint {
  let hash = splitmix(seed);
  // The encoder takes longer than all the rest.
  const isAscii = /^\p{ASCII}*$/u.test(name);
  const bytes = isAscii ? undefined : new TextEncoder().encode(name);
  for (let at = 0; at < (bytes ?? name).length; at++) {
    hash = splitmix(hash ^ BigInt(bytes?.[at] ?? name.charCodeAt(at)));
  }
  return hash;
}

/** A whole number drawn uniformly from `min` to `max`, both included. */
export function randomInteger(random: Random, min: number, max: number): number {
  return min + Math.floor(random() * (max - min + 1));
}

/** A random element of a list; undefined if the list is empty. */
export function pick<T>(random: Random, among: readonly T[]): T | undefined {
  return among[randomInteger(random, 0, among.length - 1)];
}

/** A random element of a list, with a chance in proportion to its weight; undefined if no weight is above 0. */
export function pickWeighted<T>(
  random: Random,
  among: readonly T[],
  weightOf: (each: T) => number,
): T | undefined {
  const weights = among.map(weightOf);
  let rest = random() * weights.reduce((sum, each) => sum + each, 0);
  return among.find((_, index) => (rest -= weights[index] ?? 0) < 0);
}
