// Tests run without the type checker. So this one runs it on the unit tests that make claims about our types: those
// that mark a line which must not compile. The tests in types/ mean little without the checker, so they run only here.

import { assert, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { projectFiles, ROOT, runDeno } from "../../tools/files.ts";

const check = (files) => runDeno(["check", "--quiet", "--config", "deno.json", ...files]);

Deno.test("the public types accept the samples, and refuse each marked line", async () => {
  const files = await projectFiles(ROOT);
  const samples = files.filter((path) =>
    /^(?!tests\/).*_test\.ts$/.test(path) &&
    /^ *\/\/ @ts-expect-error/m.test(Deno.readTextFileSync(join(ROOT, path)))
  );
  assert(samples.includes("core/workflow/types_test.ts"), samples.join());
  const fixtures = files.filter((path) => path.startsWith("tests/long/types/"));
  assert(fixtures.length > 0);
  await check([...samples, ...fixtures]);
  // The others are only for the checker, and may contain what a definition refuses.
  const tests = fixtures.filter((path) =>
    Deno.readTextFileSync(join(ROOT, path)).includes("Deno.test(")
  );
  await runDeno(["test", "--no-check", ...tests]);
});

Deno.test("canary: the checker notices a marked line that compiles", async () => {
  const file = await Deno.makeTempFile({ suffix: ".ts" });
  try {
    await Deno.writeTextFile(file, "// @ts-expect-error\nexport const one: number = 1;\n");
    await assertRejects(() => check([file]), Error, "Unused '@ts-expect-error' directive");
  } finally {
    await Deno.remove(file);
  }
});
