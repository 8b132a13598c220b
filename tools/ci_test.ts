// Runs .ci/run with a fake npx whose output the test controls, in a folder of its own: nothing is downloaded or run.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { ROOT } from "./files.ts";
import { slow } from "../tests/rigs/slow.ts";

type Run = readonly [output: string, code: number];

/** The output and exit code of npx, for the static checks and for each tier of tests. */
interface Runs {
  readonly checks?: Run;
  readonly tests?: Run;
  readonly sim?: Run;
  readonly cost?: Run;
  readonly journeys?: Run;
  /** The journeys never end. */
  readonly hang?: boolean;
}

const CHECKS: Run = ["ok        0.4 s  lint\nok: 1 steps in 1 s\n", 0];
const TESTS: Run = [
  "ok        0.4 s  core: 5 passed, 0 failed\nok: 5 passed, 0 failed, in 1 s\n",
  0,
];
const SIM: Run = ["ok: 100 passed, 0 failed, in 1 s\n", 0];
const COST: Run = ["ok: 4 passed, 0 failed\n", 0];
const JOURNEYS: Run = ["ok: 20 passed, 0 failed, in 1 s\n", 0];

async function runCi(runs: Runs): Promise<{ code: number; out: string }> {
  const { checks = CHECKS, tests = TESTS, sim = SIM, cost = COST, journeys = JOURNEYS, hang } =
    runs;
  const folder = await Deno.makeTempDir();
  try {
    await Deno.mkdir(join(folder, ".ci"));
    await Deno.copyFile(join(ROOT, ".ci/run"), join(folder, ".ci/run"));
    for (const [name, [output]] of Object.entries({ checks, tests, sim, cost, journeys })) {
      await Deno.writeTextFile(join(folder, `${name}.txt`), output);
    }
    const end = hang ? "wait" : `exit ${journeys[1]}`;
    const npx = `#!/bin/sh
      case "$*" in
        "-y deno@2.9.5 task ok --static") cat checks.txt; exit ${checks[1]} ;;
        "-y deno@2.9.5 task test") sleep 1000 & cat tests.txt; exit ${tests[1]} ;;
        "-y deno@2.9.5 task test:sim") cat sim.txt; exit ${sim[1]} ;;
        "-y deno@2.9.5 task cost") cat cost.txt; exit ${cost[1]} ;;
        "-y deno@2.9.5 task test:e2e --part "*) sleep 1000 & cat journeys.txt; ${end} ;;
      esac
      echo "unexpected: $*"; exit 1`;
    await Deno.writeTextFile(join(folder, "npx"), npx, { mode: 0o755 });
    // They are never started: they only need to be there, so that nothing is installed.
    for (const program of ["chromium", "curl", "git"]) {
      await Deno.writeTextFile(join(folder, program), "", { mode: 0o755 });
    }
    const { code, stdout } = await new Deno.Command(join(folder, ".ci/run"), {
      env: { PATH: `${folder}:${Deno.env.get("PATH")}`, OVID_CI_SECONDS: hang ? "2" : "1000" },
    }).output();
    return { code, out: new TextDecoder().decode(stdout) };
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** The exit code and the last line of output. */
async function verdict(runs: Runs): Promise<[code: number, line: string | undefined]> {
  const { code, out } = await runCi(runs);
  return [code, out.trimEnd().split("\n").at(-1)];
}

slow.test(".ci/run shows everything in order, adds up the tiers, and waits for no process left behind", async () => {
  const out = `${TESTS[0]}${CHECKS[0]}${SIM[0]}${JOURNEYS[0]}${COST[0]}129 passed, 0 failed\n`;
  assertEquals(await runCi({}), { code: 0, out });
});

slow.test(".ci/run goes on after a tier has failed, and reads the last totals of each", async () => {
  const tests = ["FAILED: 4 passed, 3 failed, 1 skipped, in 2 s\n", 1] as const;
  assertEquals(await verdict({ tests }), [1, "128 passed, 3 failed"]);
  assertEquals(await verdict({ journeys: tests }), [1, "113 passed, 3 failed"]);
  assertEquals(await verdict({ sim: tests }), [1, "33 passed, 3 failed"]);
  const cost = ["FAILED: 3 passed, 1 failed\n", 1] as const;
  assertEquals(await verdict({ cost }), [1, "128 passed, 1 failed"]);
  const inner = "ok: 99 passed, 0 failed, in 1 s\nok: 2 passed, 0 failed, in 1 s\n";
  assertEquals(await verdict({ tests: [inner, 0] }), [0, "126 passed, 0 failed"]);
});

slow.test(".ci/run counts each failed check, or one if the checks could not run", async () => {
  const two =
    "FAILED    0.4 s  lint\nok   1.0 s  fmt\nFAILED   12.0 s  check\nFAILED: lint, check, of 3\n";
  assertEquals(await verdict({ checks: [two, 1] }), [1, "129 passed, 2 failed"]);
  assertEquals(await verdict({ checks: ["npm error\n", 1] }), [1, "129 passed, 1 failed"]);
});

slow.test(".ci/run never succeeds if a tier has no tests, or fails without naming one", async () => {
  const none = "ok: 0 passed, 0 failed, in 1 s\n";
  for (const run of [["", 0], ["error: Module not found\n", 1], [none, 0]] as const) {
    assertEquals(await verdict({ tests: run }), [1, "124 passed, 1 failed"]);
    assertEquals(await verdict({ journeys: run }), [1, "109 passed, 1 failed"]);
  }
  assertEquals(await verdict({ tests: [TESTS[0], 1] }), [1, "129 passed, 1 failed"]);
  assertEquals(await verdict({ sim: [SIM[0], 1] }), [1, "129 passed, 1 failed"]);
});

slow.test(".ci/run ends tests that hang, behind the name of the one that does", async () => {
  const busy = "busy     60.0 s  tests/journeys/a_test.ts: b ...";
  const { code, out } = await runCi({ journeys: [`${busy}\n`, 0], hang: true });
  assertEquals(code, 1);
  assertEquals(out.trimEnd().split("\n").slice(-4), [
    busy,
    "ended: it took longer than 2 s",
    COST[0].trimEnd(),
    "109 passed, 1 failed",
  ]);
});
