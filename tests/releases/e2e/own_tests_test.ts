// The tests of each release since 0.1.0 pass with today's code. If one fails, a user's program may
// fail too: keep the old behaviour. Add an exception only if the test has expected a wrong result.

import { assert, assertEquals } from "@std/assert";
import { hasCommit, unpackCommit } from "../../e2e/older.ts";
import { Workspace } from "../../e2e/support.ts";
import { runOwnTests } from "../own_tests.ts";

interface Release {
  readonly version: string;
  readonly compatibility: string;
  readonly testCount: number;
  /** A part of the name of its test of a second cancel. */
  readonly secondCancel: string;
  /** The tests that must fail, by a part of their names, each with the wrong result that was corrected. */
  readonly exceptions: Readonly<Record<string, string>>;
}

const releases: readonly Release[] = [
  {
    version: "0.1.0",
    compatibility: "0.1",
    testCount: 163,
    secondCancel: "is cancelled once",
    exceptions: {},
  },
  {
    version: "0.2.0",
    compatibility: "0.2",
    testCount: 233,
    secondCancel: "a further one throws again",
    exceptions: {},
  },
  {
    version: "0.3.0",
    compatibility: "0.2",
    testCount: 233,
    secondCancel: "a further one throws again",
    exceptions: {},
  },
  {
    version: "0.4.0",
    compatibility: "0.2",
    testCount: 248,
    secondCancel: "a further one throws again",
    exceptions: {},
  },
  {
    version: "0.5.0",
    compatibility: "0.2",
    testCount: 252,
    secondCancel: "a further one throws again",
    exceptions: {},
  },
];

for (const { version, compatibility, testCount, secondCancel, exceptions } of releases) {
  const excepted = (name: string) => Object.keys(exceptions).some((part) => name.includes(part));

  Deno.test(
    `the tests of ${version} pass with today's code`,
    { ignore: !hasCommit(version) },
    async (t) => {
      using sources = new Workspace();
      await unpackCommit(version, sources.path);
      const { passed, failed, output } = await runOwnTests(sources.path, { compatibility });
      assertEquals(failed.filter((name) => !excepted(name)), [], output);
      assertEquals(passed.filter(excepted), [], "these need no exception");
      assertEquals(passed.length + failed.length, testCount, output);

      await t.step(
        "canary: they fail with the other release's rule for a second cancel",
        async () => {
          const switched = { keepsFormat4Runs: compatibility !== "0.1" };
          const canary = await runOwnTests(sources.path, {
            compatibility,
            switched,
            filter: secondCancel,
          });
          assert(canary.failed.some((name) => passed.includes(name)), canary.output);
        },
      );
    },
  );
}
