// A program means the same wherever it runs: one table of samples goes through every way of loading,
// from the executable and from the npm package.

import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { mapValues } from "../../../core/data/record.ts";
import { buildExecutable } from "../../binary/executable.ts";
import { gridOf, Project, teller } from "../shared/packages_support.ts";
import { byMeaning, despiteOptions, likeTsx } from "./typescript_samples.ts";
import { assertSays, filesOf, npmInstall, reload, service, work } from "./typescript_support.ts";

const samples = { ...likeTsx, ...despiteOptions, ...byMeaning };
const said = mapValues(samples, ({ says }) => says);
const otherJsx = { "importSource/tsconfig.json": { compilerOptions: { jsx: "preserve" } } };

/** The samples of a way of loading, and a plugin that fails to load unless each says the right thing. */
function withAgent(way?: "sandbox" | "node", version = 1) {
  const own = Object.fromEntries(
    Object.entries(samples).filter(([, { except }]) => !except?.includes(way)),
  );
  const head = `import app from "./app.ts";
const [said, wanted] = [await app(), ${JSON.stringify(mapValues(own, ({ says }) => says))}];
const wrong = Object.entries(said).filter(([name, text]) => text !== wanted[name]);
if (wrong.length > 0) throw new Error("wrong: " + JSON.stringify(wrong));`;
  return { ...filesOf(own), "a.ts": teller(head, `${version}`), "grid.json": gridOf() };
}

/** Spoils every file of the samples, so that only pinned texts can still run. */
function spoil(project: Project): void {
  const own = Object.keys(filesOf(samples)).filter((path) =>
    !/node_modules|package\.json/.test(path)
  );
  for (const [index, path] of own.entries()) {
    if (index % 2 === 0) Deno.removeSync(project.file(path));
    else project.write({ [path]: "{}" });
  }
}

async function tryWays(test: Deno.TestContext, command: string): Promise<void> {
  const env = { OVID_CACHE: Deno.makeTempDirSync() };
  using _ = { [Symbol.dispose]: () => Deno.removeSync(env.OVID_CACHE, { recursive: true }) };
  const withOvid = (project: Project) => Object.assign(project, { command, env });

  await test.step("an activity, at the start and after an edit of a module or a tsconfig.json", async () => {
    using project = withOvid(service(filesOf(samples)));
    await using box = project.start("box", "grid.json", "--watch");
    await box.up();
    await assertSays(project, said);
    await reload(project, box, work(2));
    await assertSays(project, said, 2);
    await reload(project, box, otherJsx);
    await assertSays(project, { ...said, importSource: "react:p" }, 2);
  });

  await test.step("a replaced activity process, whatever has become of the files", async () => {
    using project = withOvid(service(filesOf(samples)));
    await using box = project.start("box", "grid.json");
    await box.up();
    const pid = await assertSays(project, said);
    spoil(project);
    Deno.kill(pid, "SIGKILL");
    await assertSays(project, said);
  });

  await test.step("an agent, at the start and after a reload", async () => {
    using project = withOvid(new Project().write(withAgent()));
    assertEquals(await project.said("grid.json"), "1");
    await using box = project.start("box", "grid.json", "--watch");
    await box.up();
    await reload(project, box, { "a.ts": withAgent(undefined, 2)["a.ts"] });
    assertEquals(await project.ask("grid.json"), "2");
  });

  await test.step("a box that has restarted itself, whatever has become of the files", async () => {
    const files = withAgent();
    const { agents: { a } } = files["grid.json"];
    using project = withOvid(new Project().write({
      ...files,
      "loop.ts": teller("", "(() => { for (;;); })()"),
      "grid.json": { a, loop: { ...a, type: "./loop.ts", handlerMs: 200 } },
    }));
    await using box = project.start("box", "grid.json", a.box);
    await box.up();
    spoil(project);
    project.write({ "clean/a.ts": teller("", "0"), "clean/loop.ts": teller("", "0") });
    Deno.copyFileSync(project.file("grid.json"), project.file("clean/grid.json"));
    await project.run("send", "clean/grid.json", "loop", '{"type":"ask"}');
    await box.until("it is up again", () => box.stderr.split(" up, seed ").length > 2);
    assertEquals(await project.ask("clean/grid.json"), "1");
  });

  await test.step("checks, simulations and tests", async () => {
    using project = withOvid(new Project().write({
      ...withAgent(),
      "app_test.ts": `import { assertEquals } from "@std/assert"; import app from "./app.ts";
import { simulate } from "ovid/sim";
Deno.test("app", async () => assertEquals(await app(), ${JSON.stringify(said)}));
Deno.test("grid", async () => void await simulate("grid.json", { runs: 1 }));`,
    }));
    await project.fine("check", "grid.json", "--run-plugins");
    await project.fine("sim", "grid.json", "--runs", "2");
    await project.fine("test");
    using activities = withOvid(service(filesOf(samples)));
    await activities.fine("check", "grid.json");
  });

  await test.step("a sandbox", async () => {
    using project = withOvid(new Project().write(withAgent("sandbox")));
    assertEquals(await project.said("grid.json", "--sandbox"), "1");
  });

  await test.step("an exported folder", async () => {
    using exported = withOvid(new Project());
    {
      using project = withOvid(service(filesOf(samples)));
      await project.fine("export", "folder", "grid.json", "--out", exported.path);
    }
    await using box = exported.start("box", "grid.json");
    await box.up();
    await assertSays(exported, said);
  });
}

Deno.test("the samples mean the same in the executable", async (test) => {
  await tryWays(test, (await buildExecutable()).path);
});

Deno.test("the samples mean the same in the npm package", async (test) => {
  using home = new Project();
  home.command = (await buildExecutable()).path;
  home.env.OVID_CACHE = home.file("cache");
  await home.fine("new", "service", "own");
  const [archive] = Deno.readDirSync(home.file("own/vendor"));
  await home.write({ "package.json": {} }).install(...npmInstall, `./own/vendor/${archive.name}`);
  await tryWays(test, home.file("node_modules/.bin/ovid"));

  await test.step("simulate in Node", async () => {
    const files = Object.entries({
      ...withAgent("node"),
      "run.mjs":
        'import { simulate } from "ovid/sim"; await simulate("app/grid.json", { runs: 1 });',
    });
    home.write(Object.fromEntries(files.map(([path, text]) => [join("app", path), text])));
    await home.install("node", "app/run.mjs");
  });
});
