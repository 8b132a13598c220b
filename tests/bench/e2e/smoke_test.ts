// Ovid's side of each benchmark, at a size that measures nothing.

import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { ovidCommand, programCommand, projectPath, Workspace } from "../../e2e/shared/support.ts";
import { findProgram } from "../../rigs/programs.ts";
import { benchmark as admin } from "../admin.ts";
import { benchmark as chat } from "../chat.ts";
import { benchmark as entities } from "../entities.ts";
import { benchmark as gateway } from "../gateway.ts";
import { installSteps } from "../harness/needs.ts";
import { benchmark as lists } from "../lists.ts";
import { benchmark as live } from "../live.ts";
import { benchmark as outages } from "../outages.ts";
import { benchmark as tools } from "../tools.ts";
import { benchmark as work } from "../work.ts";

const ignore = Deno.build.os !== "linux" || ["node", "cc"].some((name) => !findProgram(name));

const quoted = (word: string) => `'${word.replaceAll("'", "'\\''")}'`;

/** Runs a benchmark with the builds `new` and `old`, which are the same, and `broken` at hand. No peer is installed. */
async function bench(name: string, ...flags: string[]) {
  using workspace = new Workspace();
  const ovid = ovidCommand([]);
  const run = `exec ${[ovid.command, ...ovid.args].map(quoted).join(" ")} "$@"`;
  const scripts = { broken: "echo no luck; exit 7", new: run, old: run };
  for (const [build, script] of Object.entries(scripts)) {
    Deno.writeTextFileSync(workspace.file(build), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const small = ["--data=.", "--rounds=1", "--size=100", "--ms=300"];
  const main = projectPath("tests/bench/main.ts");
  const { command, args } = programCommand(main, [name, ...small, ...flags]);
  const output = await new Deno.Command(command, { args, cwd: workspace.path }).output();
  const left = Array.from(Deno.readDirSync(workspace.path), ({ name }) => name);
  assertEquals(left.sort(), Object.keys(scripts), "the benchmark has removed its data");
  const [stdout, stderr] = [output.stdout, output.stderr].map((b) => new TextDecoder().decode(b));
  return { code: output.code, stdout, stderr };
}

function assertMeasured({ code, stdout, stderr }, rows: string[], contenders: string[]): void {
  assertEquals(code, 0, stderr);
  for (const row of rows) {
    for (const name of contenders) assertMatch(stdout, RegExp(`\\| ${row} +\\| ${name} +\\| \\d`));
  }
}

Deno.test("bench orders measures each kind of row, and says how to get a peer", {
  ignore,
}, async () => {
  const result = await bench("orders", "--ovid=new", "--rows=slow-syncs|page|crash");
  assertMeasured(result, ["latency-slow-syncs", "page", "crash"], ["ovid1", "ovid3"]);
  assertMatch(result.stdout, /\| elections +\|/);
  assertMatch(result.stderr, /pg1 is left out[^]*npm install .* pg@/);
});

Deno.test("bench lists measures all its rows", { ignore }, async () => {
  const rows = lists.rows.map(({ name }) => name);
  assertMeasured(await bench("lists", "--ovid=new"), rows, ["ovid1"]);
});

Deno.test("bench live measures all its rows", { ignore }, async () => {
  const rows = live.rows.map(({ name }) => name);
  assertMeasured(await bench("live", "--ovid=new"), rows, ["ovid-http", "ovid-client"]);
});

Deno.test("bench admin measures all its rows", { ignore }, async () => {
  const rows = admin.rows.map(({ name }) => name);
  assertMeasured(await bench("admin", "--ovid=new"), rows, ["ovid1"]);
});

Deno.test("bench lists measures an agent with shards", { ignore }, async () => {
  const entry = '--entry={"shard":{"by":"key","into":2}}';
  const result = await bench("lists", "--ovid=new", "--rows=orders-sorted-page", entry);
  assertMeasured(result, ["orders-sorted-page"], ["ovid1"]);
});

Deno.test("bench entities measures all its rows", { ignore }, async () => {
  const rows = entities.rows.map(({ name }) => name);
  assertMeasured(await bench("entities", "--ovid=new"), rows, ["ovid1"]);
});

Deno.test(
  "bench chat measures all its rows, and says how to get its peer",
  { ignore },
  async () => {
    const result = await bench("chat", "--ovid=new");
    assertMeasured(result, chat.rows.map(({ name }) => name), ["ovid1"]);
    assertMatch(result.stderr, /PostgreSQL is left out[^]*npm install .* pg@/);
  },
);

Deno.test("bench work measures all its rows", { ignore }, async () => {
  const rows = work.rows.map(({ name }) => name);
  assertMeasured(await bench("work", "--ovid=new"), rows, ["ovid1", "ovid3"]);
});

Deno.test("bench gateway measures all its rows", { ignore }, async () => {
  const result = await bench("gateway", "--ovid=new");
  assertMeasured(result, gateway.rows.map(({ name }) => name), ["ovid-http"]);
  assertMeasured(result, ["get", "streams"], ["bare"]);
  assertMeasured(result, ["increment"], ["ovid-client"]);
});

Deno.test("bench tools measures all its rows", { ignore }, async () => {
  const rows = tools.rows.map(({ name }) => name);
  assertMeasured(await bench("tools", "--ovid=new"), rows, ["ovid"]);
});

Deno.test("bench workflows compares two builds", { ignore }, async () => {
  const result = await bench("workflows", "--ovid=new,old", "--only=ovid1");
  assertMeasured(result, ["run"], ["ovid1", "ovid1 of old", "ovid1 : ovid1 of old"]);
});

Deno.test("bench gobby measures all its rows", { ignore }, async () => {
  const rows = ["idle", "put", "lone-put", "get", "lock"];
  assertMeasured(await bench("gobby", "--ovid=new"), rows, ["gobby"]);
});

Deno.test("bench counter measures the client and the gateway", { ignore }, async () => {
  const result = await bench("counter", "--ovid=new", "--only=ovid1,ovid-http");
  assertMeasured(result, ["add"], ["ovid1", "ovid-http"]);
});

Deno.test("bench outages measures a fault", {
  ignore: ignore || installSteps(outages.contenders[0].needs, "").length > 0,
}, async () => {
  const result = await bench("outages", "--ovid=new", "--only=vr", "--rows=^lose leader$");
  assertMeasured(result, ["lose leader"], ["vr"]);
});

Deno.test("bench fails with the log of a server that ends by itself", { ignore }, async () => {
  const { code, stderr } = await bench("counter", "--ovid=broken", "--only=ovid1");
  assertEquals(code, 1);
  assertStringIncludes(stderr, "has ended by itself, with 7");
  assertStringIncludes(stderr, "no luck");
});
