import { assert, assertEquals } from "@std/assert";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import { effectMark, wayNames } from "./plugins.ts";
import { tryReach } from "./trial.ts";

verySlow.test("a list waits if an edit changes its field, and not if the edit cannot reach it", async () => {
  const unseen = new Set(wayNames);
  const problems = [];
  for (let at = 0; at < wayNames.length * searchSize(1, 20); at++) {
    const result = await tryReach(testSeed + at);
    problems.push(...result.problems);
    for (const way of result.effective) unseen.delete(way);
  }
  assertEquals(problems, []);
  assertEquals([...unseen], []);
});

const withoutEffects = ({ text, imports }) => ({
  imports,
  text: text.split("\n").filter((line) => !line.includes(effectMark)).join("\n"),
});

const canaries = {
  stale: (sources) => ({
    ...sources,
    files: new Map(sources.files.entries().map(([path, file]) => [path, withoutEffects(file)])),
  }),
  needless: (sources) => ({ ...sources, isProgram: true }),
};

for (const [kind, canary] of Object.entries(canaries)) {
  slow.test(`the search catches a canary whose lists are ${kind}`, async () => {
    for (let at = 0;; at++) {
      assert(at < 20, "no seed has caught it");
      const { problems } = await tryReach(wayNames.indexOf("assigned") + at, canary);
      if (problems.some((each) => each.startsWith(kind))) return;
    }
  });
}
