// The configuration with which `ovid test --check` finds the types of a project's packages, as well
// as Ovid's.

import { dirname, join, toFileUrl } from "@std/path";
import { foldersAbove, isFolder } from "../../box/if_there.ts";
import type { JsonFields, Projects } from "../../box/plugins/project.ts";
import { Resolver } from "../../box/plugins/resolver.ts";
import { fieldsOf, mapValues } from "../../core/data/record.ts";
import { configFile, typesConfig } from "../shell/self.ts";
import { isPath } from "../../box/plugins/own_files.ts";
import { isBuilt, makeFolderLink } from "../../box/system.ts";

/** Writes a configuration for `file` and its project into an empty folder, and returns its path. */
export async function writeTypesConfig(
  file: string,
  scripts: readonly string[],
  folder: string,
): Promise<string> {
  const { projects } = new Resolver();
  // With a node_modules, the compiler insists on Node's types, and looks for them beside its
  // configuration.
  const nodeTypes = join(folder, "node_modules/@types/node");
  const installed = projects.installed("@types/node", file);
  await Deno.mkdir(installed === undefined ? nodeTypes : dirname(nodeTypes), { recursive: true });
  if (installed !== undefined) makeFolderLink(nodeTypes, installed);
  else {
    const manifest = '{ "name": "@types/node", "version": "24.0.0" }';
    await Deno.writeTextFile(join(nodeTypes, "package.json"), manifest);
    await Deno.writeTextFile(join(nodeTypes, "index.d.ts"), 'declare module "node:*";');
  }
  const config = join(folder, "deno.json");
  await Deno.writeTextFile(config, configText(projects, file, scripts));
  return config;
}

function configText(projects: Projects, file: string, scripts: readonly string[]): string {
  const ours = isBuilt ? typesConfig() : configFile();
  const importsOf = (config: string) =>
    mapValues(fieldsOf(projects.read(config)?.imports), (target) => absolute(target, config));
  const isOffered = ([name]: [string, unknown]) =>
    /^(ovid|@std\/assert$)/.test(name) || (/^zod/.test(name) && !projects.mayHaveOwnZod(file));
  const maps = projects.above(file, "deno.json", "deno.jsonc").toReversed().map(importsOf);
  // Ovid's sources find their packages in Deno's cache, so when Ovid runs from source, the
  // project's packages must come from there too.
  const isManual = isBuilt &&
    foldersAbove(file).some((folder) => isFolder(join(folder, "node_modules")));
  const options = fieldsOf(projects.read(ours)?.compilerOptions);
  return JSON.stringify({
    imports: Object.assign(
      isManual ? {} : installedVersions(projects, file),
      aliasMap(projects, file),
      ...maps,
      Object.fromEntries(Object.entries(importsOf(ours)).filter(isOffered)),
    ),
    scopes: { [toFileUrl(`${dirname(ours)}/${isBuilt ? "source/" : ""}`).href]: importsOf(ours) },
    compilerOptions: {
      ...options,
      ...syntaxOptions(scripts),
      types: [options.types].flat().map((path) => absolute(path, ours)),
    },
    nodeModulesDir: isManual ? "manual" : "none",
    unstable: ["sloppy-imports"],
  });
}

/** The options for JSX and decorators with which these scripts and their imports run. */
function syntaxOptions(scripts: readonly string[]): JsonFields {
  const resolver = new Resolver();
  const files = new Set(scripts.flatMap((script) => [...resolver.ownFiles(script).keys()]));
  const options = [...files].flatMap((file) =>
    Object.entries(resolver.optionsOf(file).compilerOptions)
  );
  return Object.fromEntries(options.filter(([name]) => /^(?:jsx|experimental)/.test(name)));
}

/**
 * An import map for the `paths` of the project's tsconfig.json. An import map can express only a
 * trailing `*`, and one target for each pattern.
 */
function aliasMap(projects: Projects, file: string): JsonFields {
  const entries = Array.from(
    projects.tsconfig(file)?.paths ?? [],
    ([pattern, [place = "/"]]) =>
      [pattern, toFileUrl(place).href].map((text) => text.replace(/\/\*(?:\.\w+)?$/, "/")),
  );
  return Object.fromEntries(entries.filter((entry) => !entry.join().includes("*")));
}

/** Turns a path in `config` into a URL, and returns anything else unchanged. */
function absolute(target: unknown, config: string): unknown {
  const isRelative = typeof target === "string" && isPath(target);
  return isRelative ? new URL(target, toFileUrl(config)).href : target;
}

/** An import map from the dependencies of a project to the versions that it has installed. */
function installedVersions(projects: Projects, file: string): JsonFields {
  const names = projects.above(file, "package.json").flatMap((each) => projects.dependencies(each));
  return Object.fromEntries(names.flatMap((name) => {
    const folder = projects.installed(name, file);
    const manifest = folder === undefined ? undefined : projects.manifest(folder);
    return manifest === undefined ? [] : [[name, `npm:${manifest.name}@${manifest.version}`]];
  }));
}
