// Scripts that are drawn from seeds: Ovid's own servers, in virtual time, pass all of them.

import { assertEquals, assertNotEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { createHash } from "node:crypto";
import { simulated, SimulatedPlatform } from "../../cli/grade/simulated_platform.ts";
import { drawScript, scriptOf } from "../../master/drawn_script.ts";
import { gradeFolder } from "../../master/grader.ts";
import { labsByName } from "../../master/labs.ts";
import { readTestFiles } from "../../master/test_files.ts";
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

Deno.test("drawScript() gives each number the script that it had in 0.3.0", () => {
  const drawn = Array.from({ length: 200 }, (_, seed) => drawScript(BigInt(seed)));
  assertEquals(
    createHash("sha1").update(JSON.stringify(drawn)).digest("hex"),
    "1e4c1b25c136ad6366cce7d210cae9be62a41782",
  );
});

Deno.test("scriptOf() makes a secret script depend on the secret, the submission and the test", async () => {
  using folder = new Folder();
  const origin = { folder: folder.path, test: "hidden", submission: "ann" };
  await assertRejects(() => scriptOf("secret", origin), Error, "expected a file");
  folder.write({ secret: "correct horse battery staple\n" });
  const ann = await scriptOf("secret", origin);
  assertEquals(await scriptOf("secret", origin), ann);
  const bob = await scriptOf("secret", { ...origin, submission: "bob" });
  assertNotEquals(bob.expected, ann.expected);
  const events = (script: string) => script.replaceAll(/ [0-9a-f]{8}$/gm, "");
  assertEquals(events(bob.script), events(ann.script));
  assertNotEquals(await scriptOf("secret", { ...origin, test: "other" }), ann);
  folder.write({ secret: "incorrect horse battery staple\n" });
  assertNotEquals(await scriptOf("secret", origin), ann);
});

/** Servers that have no links once they are started again. */
function neverReconnecting(): SimulatedPlatform {
  const platform = new SimulatedPlatform("numeric");
  const start = platform.start.bind(platform);
  const started = new Set<string>();
  platform.start = (command) => {
    const [id = "", count = "", port = ""] = command.args;
    const args = [id, started.has(id) ? "0" : count, port];
    started.add(id);
    return start({ ...command, args });
  };
  return platform;
}

Deno.test("gradeFolder: a server that never reconnects loses the same points under 20 names", async () => {
  using folder = new Folder().write({
    "secret": "correct horse battery staple",
    "points.json": '{ "hidden": { "seed": "secret", "points": 100, "partial": true } }',
  });
  const marks = new Set<number | undefined>();
  for (let student = 0; student < 20; student++) {
    const options = { ...simulated, submission: `s${student}` };
    assertEquals(allPass(await gradeFolder(folder.path, options)), true);
    const { tests } = await gradeFolder(folder.path, { ...options, platform: neverReconnecting });
    assertEquals(tests[0]?.verdict, "wrong");
    marks.add(tests[0]?.points);
  }
  assertEquals([marks.size, marks.has(100)], [1, false]);
});

Deno.test("readTestFiles() excuses servers of another lab from a drawn script", async () => {
  const tests = [{ name: "a", input: "points.json", drawn: drawScript(1n) }];
  for (const [name, isUnmeetable] of [["chat", true], ["chatroom", false]] as const) {
    const read = await readTestFiles(tests, { lab: labsByName.get(name) });
    assertEquals(Object(read.get("a")).isUnmeetable, isUnmeetable);
  }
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
