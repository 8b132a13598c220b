// All tests of the executable in one file, so that it is built only once.

import { assertEquals, assertMatch } from "@std/assert";
import { dirname } from "@std/path";
import { eventually } from "../eventually.ts";
import { binary, leftBehind, making, removeFolders, scratch } from "./support.ts";
import "./commands.ts";
import "./containers.ts";
import "./first_start.ts";
import "./lab.ts";
import "./npm.ts";
import "./plugins.ts";
import "./scripts.ts";
import "./sources.ts";
import "./trial.ts";

Deno.test({
  name: "deno task compile falls back on unpacking where deno compile makes nothing that runs",
  ignore: making === undefined,
  fn() {
    // Deno used the given program as a base for all modules; the result was run, and is not Ovid.
    const reason =
      "not by deno compile, since what it has made does not work: ovid --version did not print .*\n";
    assertMatch(
      making ?? "",
      new RegExp(`^${binary}: [\\d.]+ MB, made self-extracting, ${reason}$`),
    );
    const names = Array.from(Deno.readDirSync(dirname(binary)), ({ name }) => name);
    assertEquals(names.filter((name) => name.startsWith("ovid")), ["ovid"]);
  },
});

Deno.test("no process is left behind by the tests of the executable", async () => {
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
