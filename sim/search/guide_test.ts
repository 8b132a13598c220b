import { assert, assertEquals } from "@std/assert";
import deepBug from "../../tests/sim/deep_bug.ts";
import { Guide, MomentCollector, type SeedTrial } from "./guide.ts";
import { type Changes, makePlan, requireScript } from "./plan.ts";
import { runScenario } from "./run.ts";
import { formatScript, parseScript } from "../faults/script.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";

/** The runs of a guided search, and whether each has failed. */
function* search(runs: number, changes: Changes = {}): Generator<SeedTrial & { failed: boolean }> {
  let seed = 1n;
  const guide = new Guide(deepBug, { seed, changes });
  for (let run = 0; run < runs; run++) {
    const trial = guide.next() ?? { seed: seed++, changes };
    const coverage = new MomentCollector();
    const options = { changes: trial.changes, observer: coverage.see };
    const failed = runScenario(deepBug, trial.seed, options).verdict !== "fine";
    if (!failed) guide.learn(trial, coverage.moments);
    yield { ...trial, failed };
  }
}

verySlow.test("Guide finds a bug that takes four crashes in a row, and as many new seeds do not", () => {
  const runs = 1000;
  assert(search(runs).some(({ failed }) => failed));
  for (let seed = 1n; seed <= runs; seed++) {
    assertEquals(runScenario(deepBug, seed).verdict, "fine");
  }
});

slow.test("Guide adds only faults that the scenario and the user allow, as a script can write them", () => {
  const own = parseScript("kill@100+1=b2");
  const aimed = new Set<string>();
  for (const { seed, changes } of search(300, { without: ["powerCut"], script: own })) {
    const { script = [] } = changes;
    requireScript(deepBug, makePlan(deepBug, seed, changes), changes);
    assertEquals(parseScript(formatScript(script)), script);
    assertEquals(script.slice(0, 1), own);
    for (const { act, atUs } of script.slice(1)) {
      assert(atUs >= 20_000, "the run begins without faults");
      aimed.add("box" in act ? `${act.kind} ${act.box}` : act.kind);
    }
  }
  assertEquals([...aimed].sort(), ["kill b1", "partition"]);
});

verySlow.test("Guide prefers new seeds as long as they reach new moments", () => {
  const aimedShare = (nameOf: (run: number, isAimed: boolean) => string) => {
    const guide = new Guide(deepBug, { seed: 1n, changes: {} });
    let aimed = 0;
    for (let run = 0; run < 2000; run++) {
      const trial = guide.next();
      if (trial !== undefined && run >= 1000) aimed++;
      const moment = {
        name: nameOf(run, trial !== undefined),
        atUs: 50_000,
        box: "b1",
        peer: "b1",
      };
      guide.learn(trial ?? { seed: BigInt(run), changes: {} }, [moment]);
    }
    return aimed / 1000;
  };
  assert(aimedShare((run, isAimed) => isAimed ? "old" : `${run}`) < 0.2);
  assert(aimedShare((run, isAimed) => isAimed ? `${run}` : "old") > 0.8);
});
