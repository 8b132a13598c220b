// The seed of property tests and of searches in the simulator. It is fixed, so that a commit always gets the same
// verdict. `deno task nightly` draws a fresh one, and `--seed N` repeats a run; both set OVID_SEED.

const text = Deno.env.get("OVID_SEED") ?? "1";
if (!/^\d{1,10}$/.test(text) || Number(text) >= 2 ** 31) {
  throw new RangeError(`Cannot use OVID_SEED=${text}, expected a whole number below 2^31`);
}

export const testSeed: number = Number(text);
