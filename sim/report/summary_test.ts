import { assertEquals, assertThrows } from "@std/assert";
import type { Result } from "../search/run.ts";
import { defineScenario, type Seldom } from "../search/scenario.ts";
import { plainGrid } from "../world/plain_grid.ts";
import { runsToReach, sometimesRunsMin, Summary } from "./summary.ts";

function scenarioOf(sometimes: readonly (string | Seldom)[]) {
  return defineScenario({
    name: "nothing",
    doc: "Does nothing.",
    sizes: {},
    grid: () => plainGrid({ a: { type: "dummy", box: "b" } }),
    definitions: [],
    play: () => ({ committed: () => 1, done: () => true }),
    sometimes,
  });
}

function summaryOf(sometimes: readonly (string | Seldom)[], runs: number, reached = ""): Summary {
  const summary = new Summary(scenarioOf(sometimes));
  for (let seed = 1; seed <= runs; seed++) {
    const counters = seed === 1 && reached !== "" ? { [reached]: 1 } : {};
    const result = { verdict: "fine", events: 1, virtualMs: 1, hash: "0", counters };
    summary.add({ seed: String(seed), ...result } as Result);
  }
  return summary;
}

Deno.test("Summary asks for a mark when the batch is large enough for how rare it is", () => {
  assertEquals([sometimesRunsMin, runsToReach(0.5), runsToReach(0.01)], [100, 20, 1328]);
  assertEquals(summaryOf(["a"], 99).missed, []);
  assertEquals(summaryOf(["a"], 100).missed.length, 1);
  assertEquals(summaryOf(["a"], 100, "a").missed, []);
  const rare = { mark: "a", share: 0.1 };
  assertEquals(summaryOf([rare], 126).missed, []);
  assertEquals(summaryOf([rare], 127).missed.length, 1);
  assertEquals(summaryOf([rare, "b"], 100, "b").unreached, [{ mark: "a", runsMin: 127 }]);
});

Deno.test("Summary says which mark was probably meant by one that was never reached", () => {
  const { missed } = summaryOf(["dirty read"], 100, "note.dirty read");
  assertEquals(missed, ['dirty read (did you mean "note.dirty read"?)']);
});

Deno.test("Summary knows which faults are rare", () => {
  assertEquals(summaryOf(["fault.tornTail", "fault.fullDisk"], 100).missed, []);
  assertEquals(summaryOf(["fault.tornTail"], 2000).missed.length, 1);
});

Deno.test("defineScenario() refuses a share that is not between 0 and 1", () => {
  for (const share of [0, 1, -0.1, NaN]) {
    assertThrows(() => scenarioOf([{ mark: "a", share }]), TypeError, "expected a share above 0");
  }
});
