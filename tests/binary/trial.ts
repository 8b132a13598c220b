// The trial by which the build decides whether to keep an executable. Each mock is the real
// executable with one command broken.

import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { binary, makeFolder, projectPath, run, warm } from "./support.ts";

function tryExecutables(paths: readonly string[]) {
  const args = ["run", "--quiet", "--allow-all", "tools/binary/trial.ts", ...paths];
  const env = { ...Deno.env.toObject(), ...warm };
  return run(Deno.execPath(), args, { cwd: projectPath(), env });
}

Deno.test("the build's trial passes an executable that works", async () => {
  const { code, stdout, stderr } = await tryExecutables([binary]);
  assertEquals([code, stdout], [0, `${binary}: works\n`], stderr);
});

Deno.test("the build's trial says what an executable cannot do", async () => {
  const folder = await makeFolder();
  const fail = 'echo "error: Module not found" >&2; exit 1';
  const failed = "ended with exit code 1: error: Module not found";
  const mocks = [
    ["check", fail, `ovid check ${failed}`],
    ["sim", "kill -9 $$", "ovid sim ended with exit code 137"],
    ["test", "exit 0", 'ovid test did not print "| 0 failed"'],
    ["box", fail, `ovid box ${failed}`],
    ["status", fail, `ovid status ${failed}`],
    [
      "send",
      `echo 'total {"total":0}'; exit 0`,
      'ovid send did not print "\\"total\\":2", but: total {"total":0}',
    ],
  ] as const;
  for (const [command, act] of mocks) {
    const script = `#!/bin/sh\nif [ "$1" = ${command} ]; then ${act}; fi\nexec '${binary}' "$@"\n`;
    await Deno.writeTextFile(join(folder, command), script, { mode: 0o755 });
  }
  const { code, stderr } = await tryExecutables(mocks.map(([command]) => join(folder, command)));
  const expected = mocks.map(([command, , why]) => `${join(folder, command)}: ${why}\n`).join("");
  assertEquals([code, stderr], [1, expected]);
});

Deno.test("the build's trial notices a lost store, a broken package and an open sandbox", async () => {
  const folder = await makeFolder();
  const mocks = [
    ['"box tally.json") set -- box "$2" "$3" --data=elsewhere --new', /wrote no entity to a store/],
    ['"box caller.json") rm -r node_modules/dependency', /Cannot find module 'dependency'/],
    ['"check confined.json") set -- check "$2" --run-plugins', /in a sandbox can read files/],
  ] as const;
  // Skipping the slow commands that do not matter here saves seconds.
  const skipped = 'sim*|test*) echo "fine 4, | 0 failed"; exit';
  for (const [index, [branch, why]] of mocks.entries()) {
    const path = join(folder, String(index));
    const script =
      `#!/bin/sh\ncase "$1 $2" in ${branch};; ${skipped};; esac\nexec '${binary}' "$@"\n`;
    await Deno.writeTextFile(path, script, { mode: 0o755 });
    const { code, stderr } = await tryExecutables([path]);
    assertMatch(stderr, why);
    assertEquals(code, 1);
  }
});
