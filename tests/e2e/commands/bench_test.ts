import { assert, assertEquals } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { join } from "@std/path";
import { ovid, Running, Workspace } from "../shared/support.ts";

/** Runs a benchmark. How fast the machine is today does not matter here. */
async function bench(name: string): Promise<void> {
  const { code, stdout, stderr } = await ovid(["bench", name, "--rounds", "1", "--json"]);
  assert((code === 0 || code === 1) && stdout !== "", stderr);
  const { ovid: ours, ceiling, ratio, verdict } = JSON.parse(stdout);
  for (const { median } of [ours, ceiling, ratio]) assert(median > 0, stdout);
  assert(["met", "missed", "void"].includes(verdict), stdout);
}

Deno.test({
  name: "ovid bench NAME: both sides really run",
  async fn(t) {
    // One at a time: until its boxes listen, the system may give the ports of one benchmark to another.
    for (const name of ["idle", "memory", "text", "typed", "round-trip", "puts", "start"]) {
      await t.step(name, () => bench(name));
    }
  },
});

Deno.test("ovid bench leaves no files after Ctrl-C", async () => {
  using workspace = new Workspace();
  const within = (path: string) =>
    Array.from(Deno.readDirSync(path), ({ name }) => join(path, name));
  await using bench = new Running(["bench", "round-trip"], { env: { TMPDIR: workspace.path } });
  await eventually(
    "the folder of its boxes",
    () => within(workspace.path).flatMap(within).length > 0,
  );
  bench.kill("SIGINT");
  assertEquals((await bench.end()).code, 130);
  assertEquals(within(workspace.path), []);
});

Deno.test("ovid bench refuses what it does not have, and suggests the nearest", async () => {
  const { code, stderr } = await ovid(["bench", "put"]);
  assertEquals(code, 2);
  assert(stderr.includes("Did you mean puts"), stderr);
});
