import { assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { shelves, unrunOfShelves, withStoredCode } from "../../rigs/shelves.ts";
import { ovid, projectPath } from "../shared/support.ts";

const batch = ["sim", "grid.json", "1", "--runs", "4", "--without", "all"];

Deno.test("a batch names what it has not tested, in one process and in several", async () => {
  using folder = shelves();
  for (const jobs of ["1", "2"]) {
    const { code, stdout } = await ovid([...batch, "--jobs", jobs], { cwd: folder.path });
    assertEquals(code, 0);
    assertStringIncludes(stdout, `  6 of 10 lines of handlers ran. Never ran: ${unrunOfShelves}\n`);
    assertStringIncludes(stdout, "  Requests that never changed anything: shelves.remove\n");
  }
});

Deno.test("a seed has the same result whether or not its lines are counted", async () => {
  using folder = shelves((text) =>
    text.replace("return false;", 'if (count > 2) throw new Error("boom");')
  );
  const results = async (...flags: string[]) =>
    (await ovid(["sim", "grid.json", "1", "--json", "--jobs", "1", ...flags], { cwd: folder.path }))
      .stdout;
  const counted = await results("--runs", "2", "--fail-on-untested", "lines");
  assertEquals(counted.split("\n")[0], (await results()).trim());
  assertStringIncludes(counted, "rules.ts:4:24");
});

Deno.test("a seed that stores the text of functions has the same hash with counted lines", async () => {
  using folder = shelves(withStoredCode);
  const firstResult = async (...flags: string[]) => {
    const { stdout, stderr } = await ovid(["sim", "grid.json", "1", "--json", ...flags], {
      cwd: folder.path,
    });
    assertStringIncludes(stdout, '"hash"', stderr);
    return stdout.split("\n").find((line) => line.includes('"seed":"1"'));
  };
  const alone = await firstResult();
  assertStringIncludes(alone ?? "", '"hash"');
  for (const jobs of ["1", "2"]) {
    const counting = ["--runs", "2", "--fail-on-untested", "lines", "--jobs", jobs];
    assertEquals(await firstResult(...counting), alone);
  }
});

Deno.test("the lines of JavaScript, and of a module that imports a package, are counted", async () => {
  using folder = shelves((text) => text.replace('"./rules.ts"', '"./rules.js"'));
  const files = {
    "package.json": '{ "type": "module" }',
    "node_modules/most/package.json": '{ "main": "index.js" }',
    "node_modules/most/most.json": "1e9",
    "node_modules/most/index.js": 'exports.most = () => require("./most.json");',
    "rules.js": `import { most } from "most"
      export function isFull(count) {
        if (count > most()) return true
        return false
      }
      export const forInvariant = () => {
        most()
      }`,
  };
  Deno.mkdirSync(folder.file("node_modules/most"), { recursive: true });
  for (const [name, text] of Object.entries(files)) Deno.writeTextFileSync(folder.file(name), text);
  const { stdout, stderr } = await ovid([...batch, "--jobs", "1"], { cwd: folder.path });
  assertStringIncludes(
    stdout,
    "6 of 10 lines of handlers ran. Never ran: rules.js:3, shelf.ts:18,",
    stderr,
  );
});

Deno.test("a package may require lazily in a simulated handler, but not decide by the clock", async () => {
  using folder = shelves((text) => text.replace('"./rules.ts"', '"./rules.js"'));
  const write = (name: string, text: string) => Deno.writeTextFileSync(folder.file(name), text);
  Deno.mkdirSync(folder.file("node_modules/lazy"), { recursive: true });
  Deno.mkdirSync(folder.file("node_modules/other"));
  write("package.json", '{ "type": "module" }');
  write("rules.js", 'export { isFull } from "lazy"; export const forInvariant = () => {};');
  write("node_modules/lazy/package.json", "{}");
  write("node_modules/other/package.json", "{}");
  write("node_modules/other/index.js", "exports.most = 1e9;");
  write(
    "node_modules/lazy/index.js",
    `exports.isFull = (count) => {
      try { require("optional"); } catch {}
      require.resolve("./package.json");
      return count > require("other").most + require("./extra")();
    };`,
  );
  const simulate = (extra: string) => {
    write("node_modules/lazy/extra.js", `module.exports = () => ${extra};`);
    return ovid([...batch, "--jobs", "1"], { cwd: folder.path });
  };
  const { code, stdout, stderr } = await simulate("0");
  assertEquals(code, 0, stdout + stderr);
  const byClock = await simulate("Date.now() % 2 * -2e9");
  assertStringIncludes(byClock.stdout, "package lazy calls Date.now()");
});

Deno.test("--fail-on-untested fails a batch, unless --accept-untested names all", async () => {
  using folder = shelves();
  const run = (...flags: string[]) =>
    ovid([...batch, "--jobs", "1", ...flags], { cwd: folder.path });
  const failed = await run("--fail-on-untested", "lines", "--json");
  assertEquals(failed.code, 1);
  assertStringIncludes(failed.stderr, `\nLines that never ran: ${unrunOfShelves}\nRun more`);
  const accepted = [
    "--accept-untested",
    "rules.ts:3,shelf.ts",
    "--accept-untested",
    "shelves.remove",
  ];
  assertEquals((await run("--fail-on-untested", "all", ...accepted)).code, 0);
});

Deno.test("--fail-on-untested is refused where it would check nothing", async () => {
  using folder = shelves();
  const refused: readonly (readonly [args: string, text: string])[] = [
    ["grid.json --fail-on-untested all", "for one run"],
    ["kvs --runs 2 --fail-on-untested all", "expected a grid file"],
    ["grid.json --runs 2 --from grid.json --fail-on-untested all", "in a rehearsal"],
    ["grid.json --runs 2 --fail-on-untested line", "lines"],
    ["grid.json --runs 2 --accept-untested shelf.ts", "without --fail-on-untested"],
    [
      "grid.json --runs 2 --fail-on-untested all --accept-untested shelv.ts",
      'Did you mean "shelf.ts"?',
    ],
  ];
  for (const [args, text] of refused) {
    const { code, stderr } = await ovid(["sim", ...args.split(" ")], { cwd: folder.path });
    assertEquals(code, 2, args);
    assertStringIncludes(stderr, text);
  }
});

Deno.test("simulate counts lines in ovid test, also beside the hooks of a project", async () => {
  // Only the hooks find a TypeScript file by the name of its JavaScript.
  using folder = shelves((text) => text.replace("./rules.ts", "./rules.js"));
  Deno.writeTextFileSync(folder.file("package.json"), "{}");
  Deno.writeTextFileSync(
    folder.file("shelf_test.ts"),
    `import { simulate } from "ovid/sim";
    import "./shelf.ts";
    Deno.test("simulates", async () => {
      console.log((await simulate("grid.json", { runs: 2, without: "all" })).advice);
    });`,
  );
  const { code, stdout } = await ovid(["test"], { cwd: folder.path });
  assertEquals(code, 0, stdout);
  assertStringIncludes(stdout, `6 of 10 lines of handlers ran. Never ran: ${unrunOfShelves}`);
});

Deno.test("deno test --coverage still sees the lines that simulate runs", async () => {
  using folder = shelves();
  Deno.writeTextFileSync(
    folder.file("shelf_test.ts"),
    `import { simulate } from "ovid/sim";
    Deno.test("simulates", async () => {
      for (const failOnUntested of [false, "lines"] as const) {
        const options = { runs: 2, without: "all", failOnUntested } as const;
        console.log(await simulate("grid.json", options).then(({ advice }) => advice, String));
      }
    });`,
  );
  const deno = async (...args: string[]) => {
    const options = { args, cwd: folder.path, env: { NO_COLOR: "1" } };
    const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), options).output();
    assertEquals(code, 0, new TextDecoder().decode(stderr));
    return new TextDecoder().decode(stdout);
  };
  const flags = ["-A", "--no-check", "--coverage=counts", "--coverage-raw-data-only"];
  const printed = await deno(
    "test",
    "--config",
    projectPath("deno.json"),
    ...flags,
    "shelf_test.ts",
  );
  assertStringIncludes(printed, "not counted: Deno is measuring coverage itself");
  assertStringIncludes(printed, `Lines that never ran: ${unrunOfShelves}`);
  const report = await deno("coverage", "--lcov", "--include=shelf\\.ts", "counts");
  assertMatch(report, /^DA:19,[1-9]/m);
  assertMatch(report, /^DA:24,0/m);
});
