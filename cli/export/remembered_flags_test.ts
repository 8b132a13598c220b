import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { exportedGrids, exportsFile } from "../../tests/releases/exports_grids.ts";
import { fc } from "../../tests/rigs/fast_check.ts";
import { BadGridError, parseCall, UsageError } from "../shell/command.ts";
import { command } from "./export.ts";

const security = { ca: "ca.crt", cert: "{name}.crt", key: "{name}.key" };

/** A folder with the grid `g.json`, which has certificates unless `more` says otherwise. */
function project(more: object = { security }) {
  const folder = Deno.makeTempDirSync({ prefix: "ovid-test-" });
  const path = (name: string) => join(folder, name);
  const read = (name: string) => Deno.readTextFileSync(path(name)).replaceAll(folder, "");
  const write = (name: string, text: string) => Deno.writeTextFileSync(path(name), text);
  write("g.json", JSON.stringify({ agents: exportedGrids[1], ...more }));
  async function run(system: string, ...flags: string[]): Promise<string> {
    const call = parseCall(command, [system, path("g.json"), "--out", path("g.yaml"), ...flags]);
    assert(call !== undefined);
    assertEquals(await command.run(call), 0);
    return read("g.yaml");
  }
  const remove = () => Deno.removeSync(folder, { recursive: true });
  return { folder, path, read, write, run, [Symbol.dispose]: remove };
}

for (const system of ["compose", "kubernetes"]) {
  Deno.test(`ovid export ${system} needs --insecure each time for a grid without certificates`, async () => {
    using plain = project({});
    await assertRejects(() => plain.run(system), BadGridError, "or pass --insecure");
    assertEquals(Array.from(Deno.readDirSync(plain.folder), ({ name }) => name), ["g.json"]);
    assertStringIncludes(await plain.run(system, "--insecure"), "--insecure");
    await assertRejects(() => plain.run(system), BadGridError, "or pass --insecure");
    plain.write("g.volumes", `flag ${system} g --insecure\n`);
    await assertRejects(() => plain.run(system), UsageError, "g.volumes:1");
  });

  Deno.test(`ovid export ${system} keeps its image and backup if only the exported file is left`, async () => {
    using shop = project();
    const flags = ["--image=a.example/shop", "--backup-every=1s", "--backup-keep=7d"];
    const first = await shop.run(system, ...flags);
    const record = shop.read("g.volumes");
    Deno.removeSync(shop.path("g.volumes"));
    assertEquals([await shop.run(system), shop.read("g.volumes")], [first, record]);
    shop.write("g.volumes", record.replaceAll(/^flag .*backup.*\n/gm, ""));
    assert(!(await shop.run(system)).includes("--every"));
  });
}

Deno.test("ovid export kubernetes writes what the last flags of each kind for that name would", async () => {
  const choice = fc.constantFrom<[kind: string, ...flags: string[]]>(
    ["cluster", "--small-cluster"],
    ["cluster", "--production"],
    ["image", "--image=a #%20\u2028b"],
    ["image", "--image=c:1"],
    ["backup", "--backup-every=1s", "--backup-keep=1d", "--backup-size=2Gi"],
    ["backup", "--backup-every=2s", "--backup-keep=2d", "--backup-size=3Gi"],
    ["size", "--volume-size=5Gi"],
    ["none"],
  );
  const history = fc.array(fc.tuple(fc.constantFrom("live", "stage"), choice), { maxLength: 6 });
  const remembers = fc.asyncProperty(history, async (exports) => {
    using shop = project();
    const last = new Map<string, string[]>();
    for (const [name, [kind, ...flags]] of exports) {
      await shop.run("kubernetes", `--name=${name}`, ...flags);
      Deno.removeSync(shop.path("g.yaml"));
      if (name === "live") last.set(kind, flags);
    }
    using fresh = project();
    assertEquals(
      await shop.run("kubernetes", "--name=live"),
      await fresh.run("kubernetes", "--name=live", ...[...last.values()].flat()),
    );
  });
  await fc.assert(remembers, { numRuns: 12 });
});

Deno.test("ovid export kubernetes asks for no more nodes than a manifest of 0.6.0 that it replaces", async () => {
  using shop = project();
  Deno.copyFileSync(exportsFile("0.6.0_kubernetes"), shop.path("g.yaml"));
  Deno.copyFileSync(exportsFile("0.6.0_volumes"), shop.path("g.volumes"));
  assert(!(await shop.run("kubernetes")).includes("DoNotSchedule"));
  await shop.run("kubernetes", "--production");
  assertStringIncludes(await shop.run("kubernetes"), "DoNotSchedule");
});

Deno.test("ovid export kubernetes replaces its own script, and no other", async () => {
  using shop = project();
  const steps = () => shop.read("g-steps.sh").match(/(?<=^ {2})[a-z-]+(?=\)$)/gm);
  await shop.run("kubernetes");
  assertEquals(steps(), ["build", "secrets", "init", "prune", "ovid", "ovid-in"]);
  assertEquals(
    new Deno.Command(shop.path("g-steps.sh"), { args: ["change"] }).outputSync().code,
    2,
  );
  const change = await shop.run("kubernetes", "--change");
  assertEquals(steps(), ["build", "secrets", "change", "end-change", "ovid", "ovid-in"]);
  shop.write("g-steps.sh", "mine");
  await assertRejects(() => shop.run("kubernetes"), UsageError, "Move it away");
  assertEquals([shop.read("g-steps.sh"), shop.read("g.yaml")], ["mine", change]);
});
