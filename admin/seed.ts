// Seeds for runs that need not be repeated.

export function drawSeed(): bigint {
  return crypto.getRandomValues(new BigUint64Array(1))[0] ?? 0n;
}
