import { assertEquals } from "@std/assert";
import { plainRun } from "./report.ts";
import { retryUnderLoad } from "./retry.ts";

// Each run is its contention, its verdict and its output.
const cases = [
  [["none wrong"], "wrong"],
  [["starved correct"], "correct"],
  [["starved timeout", "slowed correct"], "correct"],
  [["slowed wrong a", "slowed wrong a"], "wrong"],
  [["starved timeout", "slowed timeout", "slowed timeout"], "timeout"],
  [["slowed wrong a", "slowed wrong b", "slowed wrong c"], "ungraded"],
  [["starved wrong a", "starved wrong a", "starved wrong a"], "ungraded"],
];

for (const [runs, expected] of cases) {
  Deno.test(`retryUnderLoad() takes ${runs.join(", ")} for ${expected}`, async () => {
    const left = [...runs];
    const result = await retryUnderLoad(() => {
      const [contention, verdict, actual] = left.shift().split(" ");
      return { contention, run: { ...plainRun("a", verdict, 1), actual } };
    }, {});
    assertEquals([result.verdict, result.runs], [expected, runs.length]);
  });
}
