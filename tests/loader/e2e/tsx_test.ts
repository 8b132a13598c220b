// A few drawn projects beside the real tsx, and the canary of that comparison.

import { assertEquals, assertMatch } from "@std/assert";
import { compare, installTsx } from "../compare.ts";

Deno.test("drawn projects run as in tsx: in a box, in an activity, and after a reload", async (test) => {
  using tsx = await installTsx();
  // In 142089, an ES module imports names of the CommonJS file that is requiring it. In 142109, a
  // file behind a link requires through that link.
  const seeds = [...Array.from({ length: 18 }, (_, at) => 41 + at), 142089, 142109];
  assertEquals(await compare(tsx, seeds), { compared: 20, skipped: [], differences: [] });

  await test.step("canary: a module that runs too early is noticed", async () => {
    const { differences } = await compare(tsx, [56], (folder) => {
      const entry = "p56/src/m0.ts";
      const text = Deno.readTextFileSync(folder.file(entry));
      folder.write({ [entry]: `import early from "m7"; void early;\n${text}` });
    });
    assertMatch(differences.join(), /^p56, in a box: report 0 is "package m7 begins"/);
  });
});
