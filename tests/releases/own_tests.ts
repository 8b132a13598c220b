// Runs the tests of a release, unchanged, against today's code. An import map leads their imports of the product to
// today's files, and gives every agent the `compatibility` of that release.

import { basename, dirname, join, toFileUrl } from "@std/path";
import { projectPath } from "../e2e/support.ts";

/** The tests of the contract, of workflows and of examples that need no other process. */
const testPattern = /^(tests\/contract\/\w+|core\/workflow\/(define|rules)|examples\/.*)_test\.ts$/;

/** Today's paths of the modules that their names alone do not find. */
const moved: Readonly<Record<string, string>> = {
  "agents/group/client.ts": "agents/group/client/client.ts",
  "core/agent.ts": "core/contract/agent.ts",
  "core/define.ts": "core/definitions/define.ts",
  "core/schema.ts": "core/schema/schema.ts",
  "core/schemas/schema.ts": "core/schema/schema.ts",
  "sim/grid/asker.ts": "sim/workload/asker.ts",
  "sim/grid/mail.ts": "sim/workload/asker.ts",
};

/** The internal exports that the tests import by a former name, for each of today's modules. */
const renamed: Readonly<Record<string, string>> = {
  "core/data/lengths.ts": "valueBytesMax as messageBytesMax",
};

const rulesPath = "core/contract/compatibility.ts";

const urlOf = (root: string, path: string): string => toFileUrl(join(root, path)).href;

function filesIn(root: string, folder = ""): string[] {
  return [...Deno.readDirSync(join(root, folder))].flatMap(({ name, isDirectory }) =>
    isDirectory ? filesIn(root, `${folder}${name}/`) : [folder + name]
  );
}

/** Maps each module of the product that these tests import, directly or by their own modules, to today's. */
function productImports(sources: string, tests: readonly string[]): Record<string, string> {
  const imports: Record<string, string> = {};
  const own = new Set(tests);
  for (const file of own) {
    const text = Deno.readTextFileSync(join(sources, file));
    for (
      const [, relative = ""] of text.matchAll(/^(?:import (?!type).*|\}) from "(\..*\.ts)";$/gm)
    ) {
      const path = join(dirname(file), relative);
      if (/^(tests|examples|tools)\//.test(path)) own.add(path);
      else imports[urlOf(sources, path)] ??= withFormerNames(presentPathOf(path));
    }
  }
  return imports;
}

/** The URL of a module with the exports of today's `path`, also under their former names. */
function withFormerNames(path: string): string {
  const url = urlOf(projectPath(), path);
  if (renamed[path] === undefined) return url;
  const code = `export * from "${url}"; export { ${renamed[path]} } from "${url}";`;
  return `data:text/javascript,${encodeURIComponent(code)}`;
}

function presentPathOf(path: string): string {
  const present = filesIn(projectPath(), path.slice(0, path.indexOf("/") + 1));
  if (present.includes(path)) return path;
  const namesakes = present.filter((each) => basename(each) === basename(path));
  const found = moved[path] ?? (namesakes.length === 1 ? namesakes[0] : undefined);
  if (found === undefined) {
    throw new Error(`Cannot find ${path} in today's code: add it to "moved"`);
  }
  return found;
}

export interface OwnTestOptions {
  readonly compatibility: string;
  /** For a canary: rules that replace those of `compatibility`. */
  readonly switched?: Readonly<Record<string, boolean>>;
  /** Runs only the tests with this text in their names. */
  readonly filter?: string;
}

export interface OwnTestResults {
  readonly passed: readonly string[];
  readonly failed: readonly string[];
  readonly output: string;
}

/** Turns the sources of a release into a project whose all_test.ts uses today's code. */
function prepare(sources: string, { compatibility, switched = {} }: OwnTestOptions): void {
  const write = (name: string, text: string) => Deno.writeTextFileSync(join(sources, name), text);
  const tests = filesIn(sources).filter((path) => testPattern.test(path));
  const config = JSON.parse(Deno.readTextFileSync(projectPath("deno.json")));
  const rules = urlOf(projectPath(), rulesPath);
  const imports = { ...productImports(sources, tests), [rules]: "./rules.ts" };
  for (const [name, target] of Object.entries<string>(config.imports)) {
    imports[name] = target.startsWith(".") ? urlOf(projectPath(), target) : target;
  }
  write("deno.json", JSON.stringify({ nodeModulesDir: "none", imports }));
  Deno.copyFileSync(projectPath("deno.lock"), join(sources, "deno.lock"));
  // One module for all, so that the product is loaded once.
  write("all_test.ts", tests.map((path) => `import "./${path}";\n`).join(""));
  write(
    "rules.ts",
    `import * as real from "${rules}?real";
    export * from "${rules}?real";
    const rules = { ...real.rulesOf({ compatibility: "${compatibility}" }), ...${
      JSON.stringify(switched)
    } };
    export const rulesOf = () => rules;`,
  );
}

/** @param sources A temporary folder with the sources of the release. */
export async function runOwnTests(
  sources: string,
  options: OwnTestOptions,
): Promise<OwnTestResults> {
  prepare(sources, options);
  const filter = options.filter === undefined ? [] : ["--filter", options.filter];
  async function run(reporter: string): Promise<string> {
    const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["test", "-A", "--no-check", `--reporter=${reporter}`, ...filter, "all_test.ts"],
      cwd: sources,
      env: { OVID_QUICK: "1", NO_COLOR: "1" },
    }).output();
    return await new Blob([stdout, stderr]).text();
  }
  const output = await run("tap");
  // The TAP reporter omits the error of a module that fails to load.
  if (/^1\.\.0$/m.test(output)) throw new Error(`No test has run:\n${await run("pretty")}`);
  const namesOf = (pattern: RegExp) =>
    Array.from(output.matchAll(pattern), ([, name = ""]) => name);
  return {
    passed: namesOf(/^ok \d+ - (.*)$/gm),
    failed: namesOf(/^not ok \d+ - (.*)$/gm),
    output: output.replaceAll(/^ok .*\n/gm, ""),
  };
}
