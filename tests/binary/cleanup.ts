// The end of each file of tests that uses the executable.

import { assertEquals } from "@std/assert";
import { eventually } from "../eventually.ts";
import { leftBehind, removeFolders, scratch } from "./support.ts";

/** Adds a last test, which looks for processes that the others have left, and removes all their files. */
export function cleanUpAfter(subject: string): void {
  Deno.test(`no process is left behind by the tests of ${subject}`, async () => {
    assertEquals(await leftBehind(), []);
  });

  Deno.test.afterEach(removeFolders);

  Deno.test.afterAll(async () => {
    // End the processes that a failed test has left running.
    await eventually("all processes have ended", async () => {
      const left = await leftBehind();
      for (const { pid } of left) {
        try {
          Deno.kill(pid, "SIGKILL");
        } catch {
          // It has already ended.
        }
      }
      return left.length === 0;
    });
    await Deno.remove(scratch, { recursive: true });
  });
}
