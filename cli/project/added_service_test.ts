import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { Project } from "../../tests/e2e/shared/packages_support.ts";
import { UsageError } from "../shell/command.ts";
import { addedFiles, remainingSteps } from "./added_service.ts";
import { readHostProject } from "./host_project.ts";

/** What a project with these files gets for a service in `path`. */
async function plan(
  own: Readonly<Record<string, unknown>>,
  path = "orders",
): Promise<{ files: Map<string, string>; steps: string }> {
  using project = new Project().write(own);
  const folder = project.file(path);
  const service = { name: "orders", folder, project: readHostProject(folder) };
  return { files: await addedFiles(service), steps: remainingSteps(service).join("\n") };
}

Deno.test("an added service uses the vitest of a package.json with a BOM, CRLF and tabs", async () => {
  const { files, steps } = await plan({
    "package.json": '\uFEFF{\r\n\t"devDependencies": { "vitest": "5", "typescript": "6" }\r\n}\r\n',
    "tsconfig.json": { files: [] },
  });
  assertStringIncludes(files.get("agent.test.ts") ?? "", 'from "vitest"');
  assert(!files.has("package.json"));
  assert(!/Deno\.|apply\(/.test([...files.values()].join()));
  assertStringIncludes(steps, "npm install ovid@file:vendor/ovid-");
  assertStringIncludes(steps, "npm install -D @types/node@");
  assertStringIncludes(steps, "&& vitest run --root orders &&");
  assert(!steps.includes("exclude"));
});

Deno.test("an added service gives jest no file that it would run", async () => {
  const { files, steps } = await plan({
    "package.json": { scripts: { test: "jest" }, devDependencies: { jest: "30", vitest: "5" } },
  });
  assertEquals([...files.keys()].filter((name) => /test/.test(name)), ["agent_test.ts"]);
  assertStringIncludes(steps, "&& ovid test orders &&");
});

Deno.test("an added service follows its workspace's package manager to the manual", async () => {
  const member = { "apps/api/package.json": {} };
  const workspaces = ["apps/*"];
  const cases = [
    [{ "pnpm-workspace.yaml": "" }, "pnpm add ovid@", "../"],
    [{ "package.json": { workspaces } }, "npm install ovid@", "../../../"],
    [
      { "package.json": { workspaces }, "yarn.lock": "" },
      "yarn --cwd ../.. add -W ovid@",
      "../../../",
    ],
    [{ "package.json": { workspaces }, ".yarnrc.yml": "" }, "yarn add ovid@", "../../../"],
    [{ "package.json": { workspaces, packageManager: "bun@1.3.0" } }, "bun add ovid@", "../../../"],
    [{ "pnpm-workspace.yaml": "", "apps/api/package-lock.json": "" }, "npm install ovid@", "../"],
  ] as const;
  for (const [root, install, way] of cases) {
    const { files, steps } = await plan({ ...root, ...member }, "apps/api/orders");
    assertStringIncludes(steps, `  ${install}`);
    assertStringIncludes(files.get("AGENTS.md") ?? "", `\`${way}node_modules/ovid/docs/\``);
  }
  const { steps } = await plan({ "package.json": {}, "pnpm-workspace.yaml": "" });
  assertStringIncludes(steps, "pnpm add -w ovid@");
});

Deno.test("an added service's steps get past a devEngines that names another manager than npm", async () => {
  const stepsFor = async (name: string) =>
    (await plan({ "package.json": { devEngines: { packageManager: { name } } } })).steps;
  for (const name of ["pnpm", "yarn", "bun"]) {
    const steps = await stepsFor(name);
    assertStringIncludes(steps, `  ${name} run check:orders`);
    assertEquals(steps.match(/^ +np[mx] (?!.* --force).*/gm), null);
  }
  assert(!(await stepsFor("npm")).includes("--force"));
});

Deno.test("an added service counts on the tools of a workspace's root, except with modern Yarn", async () => {
  const devDependencies = { typescript: "6" };
  for (const [packageManager, isAdded] of [["yarn@1.22.22", false], ["yarn@4.19.0", true]]) {
    const root = { workspaces: ["api"], packageManager, devDependencies };
    const { steps } = await plan({ "package.json": root, "api/package.json": {} }, "api/orders");
    assertEquals(steps.includes("yarn add -D typescript@"), isAdded);
  }
});

Deno.test("an added service fits a project's modules, zod, scripts and tsconfig.json", async () => {
  const dependencies = { ovid: "git+file:///ovid", zod: "^3.22.0" };
  const { files, steps } = await plan({
    "package.json": { type: "commonjs", dependencies, scripts: { "check:orders": "mine" } },
    "tsconfig.json": { include: ["**/*.ts"] },
  });
  assertStringIncludes(files.get("agent.ts") ?? "", 'from "zod/v4"');
  assert(files.has("tests.ts"));
  assertStringIncludes(steps, "&& ovid test orders/tests.ts &&");
  assertStringIncludes(steps, "npm install zod@3.25\n");
  assertStringIncludes(steps, "npm run check:orders:ovid\n");
  assertStringIncludes(steps, 'add "orders" to "exclude"');
});

Deno.test("readHostProject() names a package.json that it cannot read", () => {
  using project = new Project().write({ "package.json": '{ "name": ' });
  const read = () => readHostProject(project.file("orders"));
  assertThrows(read, UsageError, `Cannot read ${project.file("package.json")}`);
});

Deno.test("an added service gets ports that no other grid of the project has", async () => {
  const grid = (box: number, port: number) => ({ a: { box: `127.0.0.1:${box}`, attrs: { port } } });
  const { files, steps } = await plan({
    "package.json": {},
    "one/grid.json": grid(5100, 8080),
    "services/two/shop.json": grid(5110, 8081),
  });
  const { web } = JSON.parse(files.get("grid.json") ?? "").agents;
  assertEquals([web.box, web.attrs.port], ["127.0.0.1:5120", 8082]);
  assertStringIncludes(steps, "localhost:8082/orders/add");
});

Deno.test("an added service names the lines that the project's .dockerignore lacks", async () => {
  const own = { "package.json": {}, Dockerfile: "COPY . .", ".dockerignore": ".ovid\n**/.env\n" };
  assertStringIncludes((await plan(own)).steps, 'lines "orders/.ovid", "orders/keys" at the end');
  assert(!(await plan({ "package.json": {} })).steps.includes("dockerignore"));
});
