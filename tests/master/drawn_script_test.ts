// Scripts that are drawn from seeds: Ovid's own servers, in virtual time, pass all of them.

import { assertEquals, assertNotEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { simulated } from "../../cli/grade/simulated_platform.ts";
import { drawScript, numberOf } from "../../master/drawn_script.ts";
import { gradeFolder } from "../../master/grader.ts";
import { allPass } from "../../master/report.ts";
import { Folder } from "./support.ts";

Deno.test("drawScript() expects what right servers answer", async () => {
  using folder = new Folder();
  const seeds = Array.from({ length: 200 }, (_, seed) => [`s${seed}`, { seed }]);
  folder.write({ "points.json": JSON.stringify(Object.fromEntries(seeds)) });
  const report = await gradeFolder(folder.path, simulated);
  const failed = report.tests.filter(({ verdict }) => verdict !== "correct");
  assertEquals([failed, allPass(report), report.tests.length], [[], true, 200]);
  // All kinds of steps occur.
  const scripts = seeds.map((_, seed) => drawScript(BigInt(seed)).script);
  assertEquals(scripts.some((script) => /(\d) crash[^]*\1 start/.test(script)), true);
});

Deno.test("numberOf() makes a secret seed depend on the secret, the submission and the test", async () => {
  using folder = new Folder();
  const origin = { folder: folder.path, test: "hidden", submission: "ann" };
  await assertRejects(() => numberOf("secret", origin), Error, "expected a file");
  folder.write({ secret: "correct horse battery staple\n" });
  const ann = await numberOf("secret", origin);
  assertEquals(await numberOf("secret", origin), ann);
  assertNotEquals(await numberOf("secret", { ...origin, submission: "bob" }), ann);
  assertNotEquals(await numberOf("secret", { ...origin, test: "other" }), ann);
  folder.write({ secret: "incorrect horse battery staple\n" });
  assertNotEquals(await numberOf("secret", origin), ann);
});

Deno.test("gradeFolder: a script that was drawn is shown if it fails", async () => {
  using folder = new Folder();
  folder.write({ "points.json": '{ "public": { "seed": 1, "points": 2, "seconds": 1 } }' });
  const { tests: [result] } = await gradeFolder(folder.path, simulated);
  // Its sleeps take longer than the second that it has.
  assertEquals([result?.verdict, result?.points], ["timeout", 0]);
  assertStringIncludes(
    result?.faults.join("\n") ?? "",
    `The script:\n${drawScript(1n).script.trim()}`,
  );
});
