// `ovid sim compare` as users run it: its tables, its CSV, its errors, and the manual's sweep.

import {
  assert,
  assertAlmostEquals,
  assertEquals,
  assertMatch,
  assertStringIncludes,
} from "@std/assert";
import { ovid, Workspace } from "../e2e/shared/support.ts";

const regions = "examples/caspaxos/regions.json";
const gossip = "examples/gossip/grid.json";
const calm = ["--without", "all", "--seed", "1"];

const compare = (...args: string[]) => ovid(["sim", "compare", ...args]);

Deno.test("one grid and one command give the costs of CASPaxos by size and region", async () => {
  using workspace = new Workspace();
  const path = workspace.file("sweep.csv");
  const vary = ["--vary", "size=3,5,9", "--vary", "regions=1,3"];
  const { code, stderr } = await compare(regions, ...vary, ...calm, "--runs", "1", "--csv", path);
  assertEquals(code, 0, stderr);
  const [names, ...lines] = Deno.readTextFileSync(path).trimEnd().split("\n").map((line) =>
    line.split(",")
  );
  const rows = lines.map((cells) => Object.fromEntries(names.map((name, at) => [name, cells[at]])));
  assertEquals(rows.map((row) => row["messages_per_op.put"]), ["8", "8", "16", "16", "32", "32"]);
  for (const row of rows) {
    assertAlmostEquals(Number(row.median_ms), row.regions === "3" ? 162 : 4, 2);
    assertEquals([row.converged_ms, row.idle_messages_per_s], ["", "0"]);
  }
});

Deno.test("the examples' protocols pass with faults", async () => {
  for (const grid of ["examples/caspaxos/grid.json", gossip]) {
    const { code, stdout } = await ovid(["sim", grid, "1", "--runs", "4", "--jobs", "1"]);
    assertEquals(code, 0, stdout);
  }
});

Deno.test("a sweep is the same on one process and on two, and an attr has its effect", async () => {
  const sweep = (jobs: string) =>
    compare(gossip, "--vary", "n.roundMs=50,200", ...calm, "--runs", "2", "--json", "--jobs", jobs);
  const [one, two] = [await sweep("1"), await sweep("2")];
  assertEquals(one.stdout, two.stdout);
  const [quick, slow] = JSON.parse(one.stdout).rows.map(({ figures }) => figures);
  assertAlmostEquals(slow.converged_ms / quick.converged_ms, 4, 0.1);
  assertEquals(quick.median_ms, null);
});

Deno.test("a grid without clients has a dash for its latency", async () => {
  const { stdout } = await compare(gossip, ...calm);
  assertMatch(stdout, /^ {2}time to an answer, median +-$/m);
  assertMatch(stdout, /^ {2}time until each eventually holds, median +[\d.]+ ms$/m);
});

Deno.test("replicas alone take a size, a delay and attrs", async () => {
  const vary = ["--vary", "size=5", "--vary", "delay=10", "--vary", "vr.heartbeatMs=10,50"];
  const { stdout } = await compare(
    "vr",
    ...vary,
    ...calm,
    "--set",
    "clients=2",
    "--runs",
    "1",
    "--json",
  );
  const [often, seldom] = JSON.parse(stdout).rows.map(({ figures }) => figures);
  assertAlmostEquals(often.median_ms, 22, 3);
  assert(often.idle_messages_per_s > 2 * seldom.idle_messages_per_s);
});

Deno.test("a failed seed is named with its values, and ends the command with 1", async () => {
  const { code, stdout } = await compare(gossip, "--vary", "loss=0,1", ...calm, "--runs", "1");
  assertEquals(code, 1);
  assertMatch(stdout, /^gossip\/grid.json loss=1, seed 1, liveness: Invariant/m);
  assertStringIncludes(stdout, `write these values into the grid, and run: ovid sim ${gossip} 1`);
});

Deno.test("what cannot be compared is refused before any run", async () => {
  const refusals: [string[], string][] = [
    [[gossip, "--vary", "nodes=3"], "expected one of size, loss"],
    [[gossip, "--vary", "m.fanout=1"], "it names no agent, expected n"],
    [[gossip, "--vary", "n.fanout=1,0"], `Cannot compare ${gossip} with n.fanout=0`],
    [[gossip, "--vary", "n.fanuot=1,2"], 'the type of n has no attr "fanuot"'],
    [[gossip, "--vary", "clients=1,2"], "it has no workload"],
    [[gossip, "vr"], 'expected a grid with the model "kv" or "counter"'],
    [["examples/kvs/grid.json", "--vary", "size=3"], 'none of its entries has a "count"'],
    [["kvs", "--vary", "loss=0"], "Cannot vary loss in the scenario kvs"],
    [["vr", "vr"], "Name each only once"],
    [["vr", "--csv", "absent/sweep.csv"], 'Cannot write "absent/sweep.csv"'],
  ];
  for (const [args, words] of refusals) {
    const { code, stdout, stderr } = await compare(...args, "--seed", "1");
    assertEquals([code, stdout], [2, ""], args.join(" "));
    assertStringIncludes(stderr, words);
  }
  const { stderr } = await ovid(["sim", gossip, "1", "--vary", "size=3"]);
  assertStringIncludes(stderr, "Cannot use --vary outside a comparison");
});
