// A slow test that stays beside the quick ones whose set-up it shares. A run of its whole tier omits it, and
// `test:e2e` runs it instead. It also runs whenever its file is asked for.

import { SLOW_MARK } from "../../tools/tiers.ts";

// An object, since the formatter keeps a long name on the first line only in a call of `test`.
export const slow = {
  /** As `Deno.test`, for a test that computes for seconds. */
  test(name: string, run: (t: Deno.TestContext) => void | Promise<void>): void {
    if (!Deno.env.has("OVID_QUICK")) Deno.test(`${name} ${SLOW_MARK}`, run);
  },
};
