// Slow tests that stay beside the quick ones whose set-up they share. A run of the file's whole
// tier omits them, and a later tier runs them. They also run whenever their file is asked for.

import { DEFERRALS } from "../../tools/tiers.ts";

// An object, since the formatter keeps a long name on the first line only in a call of `test`.
function deferred({ mark }: { mark: string }) {
  return {
    test(name: string, run: (t: Deno.TestContext) => void | Promise<void>): void {
      if (!Deno.env.has("OVID_QUICK")) Deno.test(`${name} ${mark}`, run);
    },
  };
}

/** Declares a test that takes a few tenths of a second or more. `test:sim` runs it. */
export const slow = deferred(DEFERRALS["test:sim"]);

/** Declares a test that computes for many seconds. `test:e2e` runs it. */
export const verySlow = deferred(DEFERRALS["test:e2e"]);
