import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { OvidError } from "../../core/error.ts";
import { projectPath, Workspace } from "../../tests/e2e/shared/support.ts";
import { simulate, type SimulateOptions } from "../mod.ts";
import { slow } from "../../tests/rigs/slow.ts";

const counter = (file: string) => projectPath("examples", "guide", "03_counter", file);

slow.test("simulate() fails if its runs miss a mark that the grid wants reached", async () => {
  using workspace = new Workspace().copyAsIs("examples", "guide", "03_counter");
  const file = workspace.file("repaired.json");
  const grid = JSON.parse(Deno.readTextFileSync(file));
  grid.simulation.sometimes = ["fault.kill"];
  Deno.writeTextFileSync(file, JSON.stringify(grid));
  const missing = () => simulate(file, { runs: 120, without: "all" });
  const error = await assertRejects(missing, OvidError, "never reached: fault.kill");
  assertEquals(error.code, "sim.unreached");
});

Deno.test("simulate() ends when its signal is aborted", async () => {
  const signal = AbortSignal.abort(new Error("enough"));
  await assertRejects(() => simulate(counter("repaired.json"), { signal }), Error, "enough");
});

Deno.test("simulate() refuses options and grids that it cannot use", async () => {
  const refused: readonly (readonly [options: unknown, text: RegExp])[] = [
    [{ run: 5 }, /unknown option "run"\. Did you mean "runs"/],
    [{ jobs: 2 }, /unknown option "jobs", expected one of runs, seed/],
    [200, /options is 200, expected an object/],
    [{ runs: 0 }, /runs is 0/],
    [{ runs: "5" }, /runs is "5"/],
    [{ seed: -1 }, /"-1" as a seed/],
    [{ seed: 2 ** 60 }, /expected a bigint or a string/],
    [{ without: ["kil"] }, /unknown fault "kil"\. Did you mean "kill"\?/],
    [{ without: "kill" }, /expected a list of faults/],
    [{ shrink: "no" }, /expected true or false/],
  ];
  for (const [options, text] of refused) {
    const call = () => simulate(counter("repaired.json"), options as SimulateOptions);
    assertMatch((await assertRejects(call, Error)).message, text);
  }
  await assertRejects(() => simulate(counter("none.json")), OvidError, "there is no such file");
});
