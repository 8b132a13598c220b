// Reads what `ovid new service --add` must know of a user's project: its package manager, its test
// runner and its packages.

import { dirname, join, resolve } from "@std/path";
import { exists, foldersAbove } from "../../box/if_there.ts";
import { type PackageManager, packageManagerIn } from "../../box/package_manager.ts";
import { type JsonFields, Projects } from "../../box/plugins/project.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { UsageError } from "../shell/command.ts";

/** The project that a service is added to. Its paths are absolute. */
export interface HostProject {
  /** The folder of the project's package.json. */
  readonly folder: string;
  readonly manager: PackageManager;
  /**
   * The folder of the package.json that lists Ovid, or is to list it. Yarn 1 loses track of an
   * archive that a member of a workspace lists, so there it is the root.
   */
  readonly ovidFolder: string;
  /** Whether the project depends on Ovid already. */
  readonly hasOvid: boolean;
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
  const manager = packageManagerIn(folder);
  const packages = packagesOf(manifest);
  // Modern Yarn gives a member of a workspace only the commands of its own packages.
  const shared = manager.isModernYarn ? {} : packagesOf(projects.manifest(manager.root));
  const tools = { ...shared, ...packages };
  const isYarn1 = manager.name === "yarn" && !manager.isModernYarn;
  const scripts = fieldsOf(manifest.scripts);
  // Avoid vitest if the test script runs Jest, which would pick up the vitest file as its own test.
  const usesVitest = "vitest" in tools && !/\bjest\b/.test(String(scripts.test));
  return {
    folder,
    manager,
    ovidFolder: isYarn1 ? manager.root : folder,
    hasOvid: "ovid" in (isYarn1 ? tools : packages),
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
