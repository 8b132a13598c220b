// The Dockerfile of a Node project. Its packages are installed in the image, and Ovid is one of
// them.

import { join, relative } from "@std/path";
import { exists, foldersAbove, textIfThere } from "../../box/if_there.ts";
import { packageManagerIn } from "../../box/package_manager.ts";
import { UsageError } from "../shell/command.ts";
import { backupRules } from "./backup_files.ts";
import { Projects } from "../../box/plugins/project.ts";
import { fieldsOf } from "../../core/data/record.ts";

/**
 * The label that says where an image has its project. A Dockerfile without it may be for anything
 * else.
 */
export const projectLabel = "ovid.project";

/** The user of all images. */
export const imageUser = 10001;

/**
 * How an image installs the packages of a project: with the package manager whose lock file the
 * project has.
 */
interface Installer {
  /** The command that installs the locked packages, without those for development. */
  readonly install: string;
  /** The command that adds Ovid's archive to the project. */
  readonly add: string;
  /** The source of the project's `ovid` package; falsy unless that is a production dependency. */
  readonly ovid: unknown;
}

const npmInstall = "npm ci --omit=dev";

/** Runs another package manager. With the project as its prefix, npm would obey `devEngines`, and refuse. */
const npx = "npx -y --prefix=/tmp";

/** The installer that matches the lock file in `folder`; undefined without a lock file. */
function installerOf(folder: string): Installer | undefined {
  const projects = new Projects();
  const lock = projects.read(join(folder, "package-lock.json"));
  if (lock !== undefined) {
    const { dev, resolved } = fieldsOf(fieldsOf(lock.packages)["node_modules/ovid"]);
    return {
      install: npmInstall,
      add: "npm install --save-prod ./ARCHIVE",
      ovid: !dev && resolved,
    };
  }
  const { dependencies, packageManager } = projects.manifest(folder);
  const { ovid } = fieldsOf(dependencies);
  const { add } = packageManagerIn(folder);
  const [, manager, pinned] = /^(\w+)@([\w.-]+)/.exec(`${packageManager}`) ?? [];
  const versionOf = (name: string, usual: string) => manager === name ? pinned : usual;
  if (textIfThere(join(folder, "pnpm-lock.yaml")) !== undefined) {
    const install = `${npx} pnpm@${versionOf("pnpm", "12")} install --prod --frozen-lockfile`;
    return { install, add: `${add} --save-prod ./ARCHIVE`, ovid };
  }
  if (["bun.lock", "bun.lockb"].some((name) => exists(join(folder, name)))) {
    const install = `${npx} bun@${versionOf("bun", "1")} install --production --frozen-lockfile`;
    return { install: `${install} && rm -rf ~/.bun`, add: `${add} ovid@file:ARCHIVE`, ovid };
  }
  const yarnLock = textIfThere(join(folder, "yarn.lock"));
  if (yarnLock === undefined) return undefined;
  const install = yarnLock.includes("# yarn lockfile v1")
    ? `${npx} yarn@${versionOf("yarn", "1")} install --production --frozen-lockfile`
    : `YARN_NODE_LINKER=node-modules ${npx} -p @yarnpkg/cli-dist@${versionOf("yarn", "4")} ` +
      // Only `install` checks the lock file, and only `focus` leaves out the packages for
      // development.
      "-c 'yarn install --immutable --mode=skip-build && yarn workspaces focus --all --production'";
  return {
    install: `${install} && rm -rf ~/.yarn/berry ~/.cache/yarn`,
    add: `${add} ovid@file:ARCHIVE`,
    ovid,
  };
}

/**
 * The Dockerfile and its .dockerignore, by their names.
 *
 * @param grid The path of the grid file in the project.
 * @param command The command that installs the packages, run after all files are copied. A new
 * service gives none: its `npm ci` needs only vendor/, so Docker can cache that step across edits.
 */
export function dockerFiles(grid: string, command?: string): Map<string, string> {
  const copy = (paths: string) => `COPY --chown=${imageUser} ${paths}`;
  const install = `RUN ${command ?? npmInstall} && npm cache clean --force`;
  const steps = [
    "# This project with its packages and Ovid. `ovid export compose` and `ovid export kubernetes` name its image.",
    "FROM node:22-bookworm-slim",
    `RUN useradd --uid ${imageUser} --create-home ovid && install -d -o ${imageUser} /app /data`,
    `USER ${imageUser}`,
    "WORKDIR /app",
    "# Tells `ovid export` where the project is.",
    `LABEL ${projectLabel}=/app`,
    ...command === undefined
      ? [copy("package.json package-lock.json ./"), copy("vendor vendor"), install, copy(". .")]
      : [copy(". ."), install],
    "ENV PATH=/app/node_modules/.bin:$PATH",
    'ENTRYPOINT ["ovid"]',
  ];
  const ignored = [
    ".git",
    "**/node_modules",
    ".yarn/install-state.gz",
    "**/.ovid",
    "**/*.volumes",
    "**/*.log",
    "# These may hold secrets. A container gets the grid file from its export.",
    "**/*.env",
    "**/.env.*",
    "**/.envrc",
    "**/.npmrc",
    "**/keys",
    "**/*.key",
    "*.yaml",
    "*.yml",
    "!pnpm-*.yaml",
    grid.replaceAll(/[^\w./-]/gu, "?"),
  ];
  return new Map([
    ["Dockerfile", `${steps.join("\n")}\n`],
    [".dockerignore", `${ignored.join("\n")}\n${backupRules}`],
  ]);
}

/**
 * Writes the Dockerfile and .dockerignore into a grid's project, and returns their paths. It
 * overwrites only the unedited files of a new service.
 */
export function writeDockerFiles(gridFile: string): string[] {
  const refuse = (why: string) => new UsageError(`Cannot write a Dockerfile: ${why}`);
  const folder = foldersAbove(gridFile).find(installerOf);
  const installer = folder && installerOf(folder);
  if (!folder || !installer) {
    throw refuse(
      "there is no lock file of npm, pnpm, Yarn or Bun beside the grid or above it; run npm install",
    );
  }
  if (!/^(file:|\.\/)(?!\.\.|\/)|^https?:/.test(`${installer.ovid}`)) {
    throw refuse(
      `an image could not install Ovid; copy its archive into the project, and run ${installer.add}`,
    );
  }
  for (const [name, unedited] of dockerFiles("grid.json")) {
    const path = join(folder, name);
    if (exists(path) && textOf(path) !== unedited) {
      throw refuse(`${path} is there already; move it away`);
    }
  }
  const files = dockerFiles(relative(folder, gridFile), installer.install);
  for (const [name, text] of files) Deno.writeTextFileSync(join(folder, name), text);
  return Array.from(files.keys(), (name) => join(folder, name));
}

/** A warning if the Dockerfile in `folder` lacks the lock file that it needs. */
export function lockWarning(folder: string): string | undefined {
  const file = join(folder, "Dockerfile");
  const locks = ["package-lock.json", "npm-shrinkwrap.json"].map((name) => join(folder, name));
  if (!/^RUN npm ci\b/m.test(textOf(file)) || locks.some(exists)) return undefined;
  const advice = installerOf(folder) === undefined
    ? "run npm install"
    : "for pnpm, Yarn or Bun, run ovid export dockerfile GRID";
  return `${file} needs a package-lock.json; ${advice}, and export again`;
}

/** The text of a file; empty if the file is missing. */
export const textOf = (path: string): string => textIfThere(path) ?? "";
