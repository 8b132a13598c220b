// `ovid sim` as users run it: what it prints, what it writes, and how it ends.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { parseHistory } from "../../sim/checker/history.ts";
import { ovid } from "../e2e/shared/support.ts";

interface Run {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

async function sim(...args: string[]): Promise<Run> {
  // The project's own scenario files import its inner modules.
  const sources = args.some((arg) => /^(core|tests)\/.*\.ts$/.test(arg));
  const { code, stdout, stderr } = await ovid(["sim", ...args], { sources });
  return { code, out: stdout, err: stderr };
}

Deno.test("ovid sim: one seed gives one line of hash, and counts what was reached", async () => {
  const [first, second] = await Promise.all([sim("kvs", "1"), sim("kvs", "1")]);
  assertEquals(first, second);
  assertEquals([first.code, first.err], [0, ""]);
  assertMatch(first.out, /^fine: \d+ events in [\d.]+ virtual ms, hash [0-9a-f]{16}\n/);
});

Deno.test("ovid sim: without a seed it draws one and prints it", async () => {
  const { code, out } = await sim("chat");
  assertEquals(code, 0, out);
  const [, seed = ""] = /^seed (\d+)\n/.exec(out) ?? [];
  assertStringIncludes(out, (await sim("chat", seed)).out);
});

Deno.test("ovid sim: a wrong seed, scenario or size is exit 2, and the error says what was expected", async () => {
  const refusals: [string[], string][] = [
    [["kvs", "-1"], "Unknown flag"],
    [["kvs", "1.5"], 'Cannot use "1.5" as a seed, expected a whole number from 0 to'],
    [["kvs", "18446744073709551616"], "expected a whole number from 0 to 18446744073709551615"],
    [["kvz", "1"], "Did you mean kvs"],
    [["kvs", "1", "--set", "boats=1"], "Cannot set boats of scenario kvs, expected one of clients"],
    [
      ["kvs", "1", "--set", "clients=99"],
      "Cannot set clients of scenario kvs to 99, expected 1 to",
    ],
    [["kvs", "1", "--without", "los"], "Did you mean loss"],
    [["kvs", "1", "--steps", "x"], "expected numbers of steps"],
    [["kvs", "1", "--steps", "9999"], "Cannot keep step 9999 of --steps: seed 1 has"],
    [["kvs", "1", "--runs", "0"], "expected a whole number from 1"],
    [["kvs", "1", "--guided"], "Cannot use --guided for one run"],
    [["kvs", "1", "--runs", "2", "--trace", "x"], "Cannot use --trace for more than one run"],
    [["core/id.ts", "1"], "Cannot load scenario core/id.ts"],
    [["nothing.ts", "1"], "/nothing.ts: there is no such file"],
  ];
  const runs = await Promise.all(refusals.map(([args]) => sim(...args)));
  for (const [index, [args, words]] of refusals.entries()) {
    const run = runs[index];
    assertEquals(run?.code, 2, `${args.join(" ")}: ${run?.out}${run?.err}`);
    assertStringIncludes(run?.err ?? "", words);
  }
  assertEquals((await sim("kvs", "18446744073709551615")).code, 0);
});

Deno.test("ovid sim takes --seed, and refuses flags that have no effect", async () => {
  const flag = await sim("kvs", "--seed", "7", "--json");
  assertEquals([flag.code, JSON.parse(flag.out).seed, flag.err], [0, "7", ""]);
  const both = await sim("kvs", "1", "--seed", "7");
  assertEquals(both.code, 2);
  assertStringIncludes(both.err, "Cannot use --seed beside the seed 1");
  const compared = await sim("compare", "vr", "--seed", "1", "--shrink");
  assertEquals(compared.code, 2);
  assertStringIncludes(compared.err, "Cannot use --shrink in a comparison");
});

Deno.test("ovid sim --runs: a batch is the same on one process and on two", async () => {
  const batches = await Promise.all([
    sim("kvs", "5", "--runs", "30", "--jobs", "1"),
    sim("kvs", "5", "--runs", "30", "--jobs", "2"),
  ]);
  const hashes = batches.map(({ code, out }) => {
    assertEquals(code, 0, out);
    assertStringIncludes(out, "fine 30, safety 0, liveness 0; hash ");
    return /hash (\w+)/.exec(out)?.[1];
  });
  assertEquals(hashes[0], hashes[1]);
});

Deno.test("ovid sim --json: a line for each seed, after the end of all seeds as well", async () => {
  const { code, out } = await sim("chat", "18446744073709551615", "--runs", "2", "--json");
  assertEquals(code, 0);
  const results = out.trim().split("\n").map((line) => JSON.parse(line));
  assertEquals(results.map(({ seed }) => seed).sort(), ["0", "18446744073709551615"]);
  assert(results.every(({ verdict, hash }) => verdict === "fine" && hash.length === 16));
});

Deno.test("ovid sim --until-failure: begins no seed after one that failed", async () => {
  const file = "tests/sim/forgetful.ts";
  const { code, out } = await sim(file, "1", "--runs", "4000", "--until-failure", "--jobs", "1");
  assertEquals(code, 10, out);
  assertMatch(out, /safety 1, liveness 0/);
  assert(Number(/(\d+) seeds? in/.exec(out)?.[1]) < 1000, out);
});

Deno.test("ovid sim FILE: a variant of a replica takes the place of the original", async () => {
  const flags = ["1", "--runs", "400", "--until-failure", "--jobs", "1"];
  const { code, out } = await sim("examples/guide/07_log/exercise.ts", ...flags);
  assertEquals(code, 10, out);
  assertStringIncludes(out, "ovid sim examples/guide/07_log/exercise.ts ");
});

Deno.test("ovid sim --check-determinism: state that runs share is exit 12, with the agent that has it", async () => {
  const flags = ["1", "--runs", "10", "--check-determinism"];
  const [guilty, innocent] = await Promise.all([
    sim("tests/sim/shared_state.ts", ...flags),
    sim("kvs", ...flags),
  ]);
  assertEquals([guilty.code, innocent.code], [12, 0], guilty.out + innocent.out);
  assertMatch(guilty.out, /Two runs differ at step \d+, by agent "store"/);
});

Deno.test("ovid sim --trace and --history: write all events, and what the clients saw", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const [trace, history] = [join(folder, "trace"), join(folder, "history")];
    const { code, out } = await sim("kvs", "1", "--trace", trace, "--history", history);
    assertEquals(code, 0, out);
    const events = Number(/(\d+) events/.exec(out)?.[1]);
    assertEquals((await Deno.readTextFile(trace)).trimEnd().split("\n").length, events);
    const calls = parseHistory(await Deno.readTextFile(history), "history");
    assert(calls.length > 0 && calls.some(({ result }) => result !== undefined));
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("ovid sim --diagram and --mermaid draw one run, and --diagram the first failure of several", async () => {
  const file = await Deno.makeTempFile({ suffix: ".svg" });
  try {
    const { code, out, err } = await sim("kvs", "7", "--diagram", file, "--mermaid");
    assertEquals([code, err], [0, `wrote ${file}\n`]);
    assertMatch(out, /^sequenceDiagram\n {2}title kvs 7\n( {2}.*\n)+$/);
    const broken = ["examples/guide/03_counter/broken.json", "2", "--shrink", "--mermaid"];
    const failure = await sim(...broken);
    assertEquals(failure.code, 10);
    assertMatch(failure.out, /^sequenceDiagram\n( {2}.*\n)+$/);
    assertStringIncludes(failure.err, "Shrunk in");
    const svg = await Deno.readTextFile(file);
    assert(svg.startsWith("<svg") || svg.startsWith("<?xml"), svg.slice(0, 80));
    assertStringIncludes(svg, "kvs 7");
    const batch = await sim(
      "examples/guide/03_counter/broken.json",
      "1",
      "--runs",
      "9",
      "--diagram",
      file,
    );
    const [, seed] = /\n {2}ovid sim \S+ (\d+)/.exec(batch.out) ?? [];
    assertStringIncludes(await Deno.readTextFile(file), `broken ${seed}`);
    const several = await sim("kvs", "7", "--runs", "2", "--mermaid");
    assertEquals(several.code, 2);
    assertStringIncludes(several.err, "Leave out --runs and --seconds");
  } finally {
    await Deno.remove(file);
  }
});

Deno.test("ovid explore completes a small search, and says how far it went", async () => {
  const { code, stdout: out } = await ovid(["explore", "kvs"]);
  assertEquals(code, 0, out);
  assertMatch(out, /\d+ states, depth \d+/);
  assertStringIncludes(out, "Complete: within these bounds nothing goes wrong");
});

Deno.test("ovid explore tries a grid only within the bounds that flags give", async () => {
  const grid = "examples/guide/03_counter/repaired.json";
  const { stdout } = await ovid(["explore", grid, "--crashes", "1", "--states", "20", "--json"]);
  const rounds = stdout.trim().split("\n").map((line) => JSON.parse(line).bounds);
  assertEquals(rounds.map(({ losses, timers, crashes }) => [losses, timers, crashes]), [[0, 0, 1]]);
});

Deno.test("ovid sim --guided: finds a deep bug, and prints a command that repeats and shrinks it", async () => {
  const search = ["--guided", "--runs", "1000", "--until-failure", "--jobs", "1"];
  const { code, out } = await sim("tests/sim/deep_bug.ts", "1", ...search);
  assertEquals(code, 10, out);
  assertMatch(out, /^\d+ runs in .*\n.*; \d+ different moments$/m);
  const [, command = ""] = /ovid sim (.* --script=.* --shrink)/.exec(out) ?? [];
  assertMatch((await sim(...command.split(" "))).out, /Shrunk in [^]*interrupted four times/);
});

Deno.test("ovid sim --guided: learns from several processes, and names the script of each run", async () => {
  const { out } = await sim("kvs", "1", "--guided", "--runs", "200", "--jobs", "2", "--json");
  const results = out.trimEnd().split("\n").map((line) => JSON.parse(line));
  assertEquals(results.length, 200);
  const aimed = results.find(({ script }) => script !== undefined);
  const { script, ...result } = aimed;
  const again = await sim("kvs", result.seed, "--script", script, "--json");
  assertEquals(JSON.parse(again.out), result);
});

Deno.test("ovid sim: goes on after a history that is too hard to judge, and names its seed", async () => {
  const batch = (runs: string) =>
    sim("tests/sim/too_hard.ts", "2", "--runs", runs, "--until-failure", "--jobs", "1");
  const [unsure, wrong] = await Promise.all([batch("2"), batch("9")]);
  assertEquals([unsure.code, wrong.code], [1, 10]);
  assertStringIncludes(wrong.out, "fine 1, safety 1, liveness 0, unknown 1");
  for (const { out } of [unsure, wrong]) {
    assertMatch(out, /1 run with a history that is too hard to judge.*\n {2}ovid sim \S+ 3\n/);
  }
});
