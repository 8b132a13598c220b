// What `ovid new service --add` writes into a user's project, and the commands that it leaves to
// the user. It edits none of the project's files: the user's package manager does that, and keeps
// their formatting.

import { dirname, join, relative } from "@std/path";
import { exists, textOf } from "../../box/if_there.ts";
import { Projects, zodVersion } from "../../box/plugins/project.ts";
import { slashed } from "../../box/system.ts";
import { shellWord } from "../../core/text/wording.ts";
import { unlessThrown } from "../../core/error.ts";
import { describeMissing, missingRules } from "../export/exposed_secrets.ts";
import { envFileOf } from "../grid/env_file.ts";
import { assistantGuide, guideName } from "./assistant_guide.ts";
import type { HostProject } from "./host_project.ts";
import {
  boxPort,
  checkScript,
  compilerSettingsWith,
  curlLine,
  exampleFiles,
  gatewayPort,
  secretRules,
  testSettings,
  toolVersions,
  VENDORED,
} from "./service_files.ts";

/** A service that is to be added to a project. */
export interface AddedService {
  readonly name: string;
  /** The service's folder, as an absolute path. */
  readonly folder: string;
  readonly project: HostProject;
}

/** The texts of the service's files, by their names in its folder. */
export async function addedFiles(service: AddedService): Promise<Map<string, string>> {
  const { name, folder, project } = service;
  const installed = slashed(relative(folder, packageFolder(project)));
  const files = await exampleFiles(name, installed);
  const ports = portsOf(service);
  const grid = files.get("grid.json") ?? "";
  files.set(
    "grid.json",
    grid.replaceAll(`:${boxPort}"`, `:${ports.box}"`).replace(
      ` ${gatewayPort},`,
      ` ${ports.gateway},`,
    ),
  );
  if (project.runner === "vitest") {
    files.set("agent.test.ts", vitestTest(name)).set("vitest.config.ts", testSettings);
  } else {
    files.set(nodeTestName(project), nodeTest(name));
  }
  const check = `${project.manager.name} run ${scriptName(service)}`;
  const manual = exists(join(project.manager.root, ".pnp.cjs"))
    ? "`docs/`, beside the file that `yarn node -p 'require.resolve(\"ovid/package.json\")'` prints"
    : `\`${installed}/docs/\`, from this folder`;
  files.set("tsconfig.json", compilerSettings).set(".gitignore", secretRules)
    .set(guideName, assistantGuide({ check, manual }));
  if (zodOf(project).startsWith("3.")) {
    for (const [file, text] of files) files.set(file, text.replace('from "zod"', 'from "zod/v4"'));
  }
  return files;
}

/** How many ports each service has for its boxes, so that it can be replicated. */
const boxPortsPerService = 10;

/** The first ports that no other grid file of the workspace has. */
function portsOf({ folder, project }: AddedService): { box: number; gateway: number } {
  const numbers = gridTextsIn(project.manager.root, folder).flatMap((text) =>
    text.match(/\d+/g) ?? []
  );
  const taken = new Set(numbers.map(Number));
  let box = boxPort;
  let gateway = gatewayPort;
  while (taken.has(box)) box += boxPortsPerService;
  while (taken.has(gateway)) gateway++;
  return { box, gateway };
}

/** The texts of the JSON files below `folder` that place an agent, except those in the folder `own`. */
function gridTextsIn(folder: string, own: string): string[] {
  const entries = folder === own ? [] : unlessThrown(() => [...Deno.readDirSync(folder)]) ?? [];
  return entries.flatMap(({ name, isDirectory }) => {
    if (name.startsWith(".") || name === "node_modules") return [];
    if (isDirectory) return gridTextsIn(join(folder, name), own);
    const text = name.endsWith(".json") ? textOf(join(folder, name)) ?? "" : "";
    return /"box(es)?"\s*:/.test(text) ? [text] : [];
  });
}

/**
 * The file name of the tests for `node:test`. Jest must not pick it up. In a CommonJS project
 * `node --test` must not either, since it would refuse the file's imports.
 */
function nodeTestName({ isCommonJs }: HostProject): string {
  return isCommonJs ? "tests.ts" : "agent_test.ts";
}

/** Whether the project must get a copy of this Ovid. */
export function needsArchive({ ovidFolder, hasOvid }: HostProject): boolean {
  return !hasOvid && !exists(join(ovidFolder, VENDORED));
}

/** The lines that tell the user what is left to do. */
export function remainingSteps(service: AddedService): string[] {
  const { name, folder, project } = service;
  const path = slashed(relative(project.folder, folder));
  const word = shellWord(path);
  const grid = shellWord(`${path}/grid.json`);
  const tests = project.runner === "vitest"
    ? `vitest run --root ${word}`
    : `ovid test ${project.isCommonJs ? shellWord(`${path}/${nodeTestName(project)}`) : word}`;
  const script = scriptName(service);
  const setting = `scripts.${script}=${checkScript(`tsc -p ${word}`, grid, tests)}`;
  // Yarn cannot set a script, and pnpm 10 leaves that to npm. Without --force, npm refuses a project
  // whose `devEngines` names another manager.
  const force = project.manager.name === "npm" ? "" : " --force --loglevel=error";
  const way = relative(Deno.cwd(), project.folder);
  return [
    ...exclusionAdvice(folder),
    ...imageAdvice(folder),
    "Next:",
    ...way === "" ? [] : [`  cd ${shellWord(way)}`],
    ...installCommands(project).map((line) => `  ${line}`),
    `  npm pkg set ${shellWord(setting)}${force}`,
    `  ${project.manager.name} run ${script}`,
    `  ${project.manager.exec} ovid box ${grid} --watch`,
    "and while it runs, in another terminal:",
    `  ${curlLine(name, undefined, undefined, portsOf(service).gateway)}`,
  ];
}

/**
 * Advice to exclude the service from the project's tsconfig.json. The project's compiler may refuse
 * the service's imports of .ts files, or include the service in its build.
 */
function exclusionAdvice(folder: string): string[] {
  const config = new Projects().tsconfig(folder);
  const file = config?.files[0];
  if (file === undefined || !config?.includes(join(folder, "agent.ts"))) return [];
  const entry = JSON.stringify(slashed(relative(dirname(file), folder)));
  const place = relative(Deno.cwd(), file);
  return [
    `The service has its own compiler settings, so add ${entry} to "exclude" in ${place}.`,
    "",
  ];
}

/** Advice to keep the service's secrets out of the project's images. `ovid check` insists on it. */
function imageAdvice(folder: string): string[] {
  const grid = join(folder, "grid.json");
  const secrets = [
    { file: join(folder, ".ovid", "grid", "secret"), folder: join(folder, ".ovid") },
    { file: join(folder, "keys", "ca.key"), folder: join(folder, "keys") },
    { file: join(folder, ".env") },
    { file: envFileOf(grid) },
  ];
  return missingRules(grid, secrets).flatMap((missing) => [
    `Your images must not have the service's data and secrets. ${describeMissing(missing)}.`,
    "",
  ]);
}

/** A name that no script of the project has. */
function scriptName({ name, project }: AddedService): string {
  let script = `check:${name}`;
  while (script in project.scripts) script += ":ovid";
  return script;
}

/**
 * Where Ovid is installed, or will be. Only pnpm keeps a member's packages out of the workspace's
 * root.
 */
function packageFolder({ folder, manager, hasOvid }: HostProject): string {
  const found = hasOvid && new Projects().installed("ovid", join(folder, "package.json"));
  return found || join(manager.name === "pnpm" ? folder : manager.root, "node_modules", "ovid");
}

/**
 * The version of the project's zod: the installed one, or else the lowest that it accepts. Empty if
 * it has none.
 */
function zodOf({ folder, packages }: HostProject): string {
  if (!("zod" in packages)) return "";
  const projects = new Projects();
  const installed = projects.installed("zod", join(folder, "package.json"));
  const version = installed === undefined ? packages.zod : projects.manifest(installed).version;
  return /\d+(?:\.\d+)?/.exec(`${version}.0`)?.[0] ?? "";
}

function installCommands(project: HostProject): string[] {
  const { manager: { add }, packages, tools } = project;
  const ovid = project.hasOvid ? [] : [`ovid@file:${VENDORED}`];
  const toRoot = slashed(relative(project.folder, project.ovidFolder));
  const [major, minor = 0] = zodOf(project).split(".").map(Number);
  const forService = [
    ...toRoot === "" ? ovid : [],
    ..."zod" in packages ? [] : [`zod@${zodVersion}`],
    // Older versions of zod 3 lack "zod/v4".
    ...major === 3 && minor < 25 ? ["zod@3.25"] : [],
  ];
  const forChecks = (["typescript", "@types/node"] as const).filter((name) => !(name in tools))
    .map((name) => `${name}@${toolVersions[name]}`);
  return [
    ...toRoot === "" ? [] : ovid.map((each) => `yarn --cwd ${toRoot} add -W ${each}`),
    ...forService.length === 0 ? [] : [`${add} ${forService.join(" ")}`],
    ...forChecks.length === 0 ? [] : [`${add} -D ${forChecks.join(" ")}`],
  ];
}

/** Compiler settings that work with any "type" in the project's package.json. */
const compilerSettings = compilerSettingsWith([
  '"target": "es2022"',
  '"lib": ["es2023"]',
  '"module": "esnext"',
  '"moduleResolution": "bundler"',
]);

const serviceImports = `import agent from "./agent.ts";
import invariant from "./invariant.ts";
import provider from "./stand_in.ts";`;

/** The text of the service's tests. They name no file, so they pass in any working folder. */
const tests = (name: string, expectTotal: string): string =>
  `// A rig runs one agent. The test plays its callers and its clock.

test("a repeated request counts once, also after a crash", () => {
  const meter = rig(agent);
  const added = meter.request("web", { type: "add", customer: "ann", amount: 2 });
  meter.restart();
  added.repeat();
  ${expectTotal}
});

// In the simulator, each seed has its own requests, crashes and lost messages.

test("no fault loses or doubles a charge", { timeout: 300_000 }, async () => {
  const agents = { "${name}": { type: agent, box: "127.0.0.1:5100" } };
  const simulation = { activities: { "${name}": provider }, invariants: [invariant] };
  await simulate({ agents, simulation }, { runs: 10 });
});
`;

const vitestTest = (name: string): string =>
  `import { rig, simulate } from "ovid/sim";
import { expect, test } from "vitest";
${serviceImports}

${tests(name, "expect(added.answer).toMatchObject({ total: 2 });")}`;

const nodeTest = (name: string): string =>
  `import assert from "node:assert/strict";
import { test } from "node:test";
import { rig, simulate } from "ovid/sim";
${serviceImports}

${tests(name, "assert.equal(added.answer?.total, 2);")}`;
