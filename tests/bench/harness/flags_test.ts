import { assertEquals, assertThrows } from "@std/assert";
import { parseFlags } from "./flags.ts";

const named = (...names) => names.map((name) => ({ name }));
const benchmark = {
  rounds: 3,
  contenders: named("ovid1", "pg1"),
  rows: named("kill leader", "lose leader", "kill follower"),
};

Deno.test("parseFlags() chooses contenders and rows by name", () => {
  const { only, rows, rounds } = parseFlags(benchmark, ["--only", "pg1", "--rows", "^kill"]);
  assertEquals([only, rows, rounds], [named("pg1"), named("kill leader", "kill follower"), 3]);
});

Deno.test("parseFlags() names a wrong flag", () => {
  const mistakes = [["--only", "ovid"], ["--rows", "flood"], ["--rows", "("], ["--entry", "[]"]];
  for (const args of [...mistakes, ["--ms", "0"], ["--seed", "x"]]) {
    assertThrows(() => parseFlags(benchmark, args), Error, args[0]);
  }
});
