// simulate() beside the program `ovid sim`. Shrinking has a limit in real time.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { ovid, projectPath } from "../../../tests/e2e/shared/support.ts";
import { simulate, SimulationError } from "../../mod.ts";

const counter = (file: string) => projectPath("examples", "guide", "03_counter", file);

Deno.test("simulate() runs the seeds that ovid sim runs", async () => {
  const grid = counter("repaired.json");
  const summary = await simulate(grid, { runs: 150, seed: 7n, without: ["kill"] });
  const { stdout } = await ovid(["sim", grid, "7", "--runs=150", "--without=kill", "--jobs=1"]);
  assertStringIncludes(stdout, `hash ${summary.hash}`);
  assertEquals([summary.runs, summary.seed, summary.reached["fault.kill"]], [150, "7", undefined]);
});

Deno.test("simulate() throws the seed, a shorter story, and a command that repeats it", async () => {
  const grid = counter("broken.json");
  const error = await assertRejects(() => simulate(grid, { seed: 2 }), SimulationError);
  assertEquals([error.seed, error.verdict], ["2", "safety"]);
  for (const part of ["seed 2", error.command, ...error.story, ...error.failure.split("\n")]) {
    assertStringIncludes(error.message, part);
  }
  const { code, stdout } = await ovid(error.command.split(" ").slice(1));
  assertEquals(code, 10);
  assertStringIncludes(stdout, error.failure.replaceAll("\n", "\n  "));
  const whole = await assertRejects(
    () => simulate(grid, { seed: 2, shrink: false }),
    SimulationError,
  );
  const events = ({ message }: Error) => Number(/ and (\d+) events/.exec(message)?.[1]);
  assert(events(error) < events(whole));
});
