import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { dirname, join } from "@std/path";
import { parse } from "@std/yaml";
import { fc } from "../../tests/rigs/fast_check.ts";
import { parseCall, UsageError } from "../shell/command.ts";
import { command } from "./export.ts";

/** Checkouts of one project, each in a folder of its own. */
function checkouts() {
  const root = Deno.realPathSync(Deno.makeTempDirSync({ prefix: "ovid-test-" }));
  const path = (name: string) => join(root, name);
  const read = (name: string) => Deno.readTextFileSync(path(name));
  function write(name: string, text: string): void {
    Deno.mkdirSync(dirname(path(name)), { recursive: true });
    Deno.writeTextFileSync(path(name), text);
  }
  /** Exports a grid whose data are on the box with this port. */
  async function run(system: string, folder: string, port: number, ...flags: string[]) {
    const grid = { locks: { type: "gobby", boxes: [`127.0.0.1:${port}`] } };
    write(`${folder}/grid.json`, JSON.stringify(grid));
    const files = [path(`${folder}/grid.json`), "--out", path(`${folder}/out`)];
    const call = parseCall(command, [system, ...files, "--insecure", ...flags]);
    assert(call !== undefined);
    assertEquals(await command.run(call), 0);
    return read(`${folder}/out`);
  }
  const clone = (from: string, to: string) =>
    write(`${to}/grid.volumes`, read(`${from}/grid.volumes`));
  const remove = () => Deno.removeSync(root, { recursive: true });
  return { path, read, write, run, clone, [Symbol.dispose]: remove };
}

/** The name of the volume that an export without --change mounts, by the rules of its system. */
function volumeOf(system: string, text: string): string {
  if (system === "kubernetes") {
    const { metadata, spec } = parse(text.split("\n---\n")[3]);
    return `data-${metadata.name}-${spec.replicas - 1}`;
  }
  const { name, volumes } = parse(text);
  return `${name}_${Object.keys(volumes)}`;
}

for (const system of ["compose", "kubernetes"]) {
  Deno.test(`ovid export ${system} mounts the volume that has the data, or writes nothing`, async () => {
    const step = fc.constantFrom("export", "clone", "edit", "change", "abandon", "readdress");
    const keepsVolume = fc.asyncProperty(fc.array(step, { minLength: 4 }), async (steps) => {
      using project = checkouts();
      let [folder, port] = ["shop", 1];
      let volume = volumeOf(system, await project.run(system, folder, port));
      for (const [index, step] of steps.entries()) {
        const other = index + 2;
        const record = project.read(`${folder}/grid.volumes`);
        if (step === "clone") project.clone(folder, folder = `copy${index}`);
        if (step === "edit") {
          const before = project.read(`${folder}/out`);
          await assertRejects(() => project.run(system, folder, other), UsageError, "--change");
          assertEquals(project.read(`${folder}/out`), before);
          assertEquals(project.read(`${folder}/grid.volumes`), record);
        }
        if (step === "readdress") {
          project.write(`${folder}/grid.volumes`, record.replace(`:${port}\n`, `:${other}\n`));
        }
        if (step === "change" || step === "abandon") {
          await project.run(system, folder, other, "--change");
        }
        if (step === "change" || step === "readdress") port = other;
        const mounted = volumeOf(system, await project.run(system, folder, port));
        assertEquals(mounted === volume, step !== "change", `${step}: ${volume}, ${mounted}`);
        volume = mounted;
      }
    });
    await fc.assert(keepsVolume, { numRuns: 8 });
  });

  Deno.test(`ovid export ${system} goes by the replaced file if the record is lost`, async () => {
    using project = checkouts();
    const first = await project.run(system, "shop", 1);
    project.write("copy/out", first);
    await assertRejects(() => project.run(system, "copy", 2), UsageError, "box 127.0.0.1:1");
    assertEquals(volumeOf(system, await project.run(system, "copy", 1)), volumeOf(system, first));
    assertStringIncludes(volumeOf(system, await project.run(system, "copy", 1, "--name=b")), "b");
    project.clone("copy", "shop");
    await assertRejects(() => project.run(system, "shop", 1), UsageError, "with --name");
  });
}

Deno.test("ovid export keeps the names of an export that has recorded none", async () => {
  using project = checkouts();
  const record = "compose box-1 127.0.0.1:1\nkubernetes 0 127.0.0.1:1\n";
  project.write("_My.Shop_2/grid.volumes", record);
  const run = (system: string, port: number, ...flags: string[]) =>
    project.run(system, "_My.Shop_2", port, ...flags).then((text) => volumeOf(system, text));
  await assertRejects(() => run("compose", 2), UsageError, "--change");
  assertEquals(await run("compose", 1), "myshop_2_box-1");
  await assertRejects(() => run("kubernetes", 1), UsageError, "with --name");
  await assertRejects(() => run("kubernetes", 1, "--name=a_b"), UsageError, "inner dashes");
  assertEquals(await run("kubernetes", 1, "--name=shop"), "data-shop-0");
});

Deno.test("ovid export compose takes the name that COMPOSE_PROJECT_NAME would force, or refuses", async () => {
  using project = checkouts();
  const run = (folder: string, ...flags: string[]) =>
    project.run("compose", folder, 1, ...flags).then((text) => volumeOf("compose", text));
  project.write("shop/.env", "COMPOSE_PROJECT_NAME=live\n");
  assertEquals(await run("shop"), "live_box-1");
  await assertRejects(() => run("shop", "--name=other"), UsageError, "the volumes of live");
  project.clone("shop", "copy");
  assertEquals(await run("copy"), "live_box-1");
  project.write("copy/.env", "COMPOSE_PROJECT_NAME=other\n");
  await assertRejects(() => run("copy"), UsageError, "the volumes of other");
});

Deno.test("ovid export systemd follows the data to another folder only once they are there", async () => {
  using project = checkouts();
  const unit = await project.run("systemd", "shop", 1);
  Deno.mkdirSync(project.path("shop/.ovid/grid/127.0.0.1_1/journal"), { recursive: true });
  project.clone("shop", "clone");
  project.write("copy/out", unit);
  for (const folder of ["clone", "copy"]) {
    const refused = () => project.run("systemd", folder, 1);
    await assertRejects(refused, UsageError, project.path("shop/.ovid/grid"));
  }
  project.clone("shop", "remote");
  Deno.renameSync(project.path("shop/.ovid"), project.path("clone/.ovid"));
  assertStringIncludes(await project.run("systemd", "clone", 1), "Box %I of shop");
  Deno.removeSync(project.path("shop"), { recursive: true });
  assertStringIncludes(await project.run("systemd", "remote", 1), "Box %I of shop");
});

Deno.test("ovid export writes nothing if the boxes would get other values from .env", async () => {
  using project = checkouts();
  project.write("shop/.env", "PASSWORD=a$b #c\n");
  for (const system of ["compose", "kubernetes", "systemd"]) {
    await assertRejects(() => project.run(system, "shop", 1), Error, "may misread line 1");
  }
  const files = Array.from(Deno.readDirSync(project.path("shop")), ({ name }) => name);
  assertEquals(files.sort(), [".env", "grid.json"]);
});
