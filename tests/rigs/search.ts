// A search of the simulator for a failure, through the seeds that belong to this run of the tests.

import { assertEquals } from "@std/assert";
import { ovid } from "../e2e/shared/support.ts";
import { testSeed } from "./seed.ts";

/** Runs `ovid sim` on a scenario, which must find nothing. `flags` say for how long. */
export async function searchSeeds(scenario: string, flags: readonly string[]): Promise<void> {
  // The seeds of two runs do not overlap.
  const first = BigInt(testSeed) << 32n;
  const { code, stdout, stderr } = await ovid(["sim", scenario, `${first}`, ...flags]);
  const text = stdout + stderr;
  // Print the commands that reproduce the failures last, where they are visible at the end of a log.
  const again = text.match(/^ {2}ovid sim .*$/gm) ?? [];
  assertEquals(code, 0, [text, ...new Set(again)].join("\n"));
}
