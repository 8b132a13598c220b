// Limits on real time. A busy machine can miss any of them, so they count only with OVID_TIMED=1. `deno task nightly`
// sets it, and runs each test file that imports this one while no other runs. Simulations limit the time of a failover
// in every run, since their time is virtual.

import { assert } from "@std/assert";

/** With OVID_TIMED=1, fails if something took too long. */
export function assertInTime(what: string, ms: number, msMax: number): void {
  if (Deno.env.get("OVID_TIMED") !== "1") return;
  assert(ms <= msMax, `${what} took ${Math.round(ms)} ms, expected at most ${msMax}`);
}
