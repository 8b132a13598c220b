// Reads what `ovid new service --add` must know of a user's project: its package manager, its test
// runner and its packages.

import { dirname, join, resolve } from "@std/path";
import { exists, foldersAbove } from "../../box/if_there.ts";
import { type JsonFields, Projects } from "../../box/plugins/project.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { UsageError } from "../shell/command.ts";

export type PackageManager = "npm" | "pnpm" | "yarn" | "bun";

/** The project that a service is added to. Its paths are absolute. */
export interface HostProject {
  /** The folder of the project's package.json. */
  readonly folder: string;
  /** The root of the project's workspace, or else `folder`. */
  readonly root: string;
  readonly manager: PackageManager;
  /**
   * Jest loads ES modules such as `ovid/sim` only with an experimental flag, so its projects get
   * `node:test`.
   */
  readonly runner: "vitest" | "node:test";
  /** Whether the project's package.json makes Node take each .ts file for CommonJS. */
  readonly isCommonJs: boolean;
  /** The version range of each package that the project depends on. */
  readonly packages: JsonFields;
  /**
   * `packages`, plus those of the workspace's root, whose commands and types the project can use.
   */
  readonly tools: JsonFields;
  readonly scripts: JsonFields;
}

/**
 * The files that identify a package manager. A package-lock.json is often a leftover, so it comes
 * last.
 */
const managerFiles: ReadonlyMap<string, PackageManager> = new Map([
  ["pnpm-lock.yaml", "pnpm"],
  ["pnpm-workspace.yaml", "pnpm"],
  ["yarn.lock", "yarn"],
  ["bun.lock", "bun"],
  ["bun.lockb", "bun"],
  ["package-lock.json", "npm"],
]);

/**
 * @throws {UsageError} if there is no package.json above the folder `service`, or if that cannot be
 * read.
 */
export function readHostProject(service: string): HostProject {
  const file = foldersAbove(resolve(service)).map((folder) => join(folder, "package.json"))
    .find(exists);
  if (file === undefined) {
    throw new UsageError(
      `Cannot add a service: there is no package.json in ${dirname(resolve(service))} or above ` +
        "it. Run this in your project's folder, or leave out --add for a new project",
    );
  }
  const projects = new Projects();
  const folder = dirname(file);
  const manifest = projects.manifest(folder);
  const problem = projects.problems.get(file);
  if (problem !== undefined) throw new UsageError(`${problem}; correct it, and run this again`);
  const root = workspaceRootOf(file, projects) ?? folder;
  const rootManifest = projects.manifest(root);
  const packages = packagesOf(manifest);
  const tools = { ...packagesOf(rootManifest), ...packages };
  const scripts = fieldsOf(manifest.scripts);
  // Avoid vitest if the test script runs Jest, which would pick up the vitest file as its own test.
  const usesVitest = "vitest" in tools && !/\bjest\b/.test(String(scripts.test));
  return {
    folder,
    root,
    manager: managerOf(root, rootManifest),
    runner: usesVitest ? "vitest" : "node:test",
    isCommonJs: manifest.type === "commonjs",
    packages,
    tools,
    scripts,
  };
}

function packagesOf({ dependencies, devDependencies }: JsonFields): JsonFields {
  return { ...fieldsOf(devDependencies), ...fieldsOf(dependencies) };
}

/**
 * The root of the workspace that a project belongs to. A project with its own lock file belongs to
 * none.
 */
function workspaceRootOf(manifest: string, projects: Projects): string | undefined {
  if (managerFiles.keys().some((name) => exists(join(dirname(manifest), name)))) return undefined;
  return foldersAbove(manifest).find((folder) =>
    exists(join(folder, "pnpm-workspace.yaml")) || "workspaces" in projects.manifest(folder)
  );
}

function managerOf(root: string, { packageManager }: JsonFields): PackageManager {
  const named = managerFiles.values().find((name) => String(packageManager).startsWith(`${name}@`));
  return named ?? [...managerFiles].find(([name]) => exists(join(root, name)))?.[1] ?? "npm";
}
