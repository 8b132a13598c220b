// Limits on real time. A busy machine can miss any of them, so tests enforce them only with OVID_TIMED=1, which needs a
// quiet machine. The simulations enforce such limits in virtual time, in every run.

import { assert } from "@std/assert";

/** With OVID_TIMED, fails if something took too long. */
export function assertInTime(what: string, ms: number, msMax: number): void {
  if (!Deno.env.has("OVID_TIMED")) return;
  assert(ms <= msMax, `${what} took ${Math.round(ms)} ms, expected at most ${msMax}`);
}
