// How an image installs the packages of a project: with the package manager whose lock file the project has.

import { join } from "@std/path";
import { textIfThere } from "../../box/if_there.ts";
import { Projects } from "../../box/plugins/project.ts";
import { fieldsOf } from "../../core/data/record.ts";

export interface Installer {
  /** The command that installs the locked packages, without those for development. */
  readonly install: string;
  /** The command that adds Ovid's archive to the project. */
  readonly add: string;
  /** Where the project gets Ovid from, if it does so in production. */
  readonly ovid: unknown;
}

export const npmInstall = "npm ci --omit=dev";

/** Undefined if `folder` has no lock file. */
export function installerOf(folder: string): Installer | undefined {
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
  const [, manager, pinned] = /^(\w+)@([\w.-]+)/.exec(`${packageManager}`) ?? [];
  const versionOf = (name: string, usual: string) => manager === name ? pinned : usual;
  if (textIfThere(join(folder, "pnpm-lock.yaml")) !== undefined) {
    const install = `npx -y pnpm@${versionOf("pnpm", "12")} install --prod --frozen-lockfile`;
    return { install, add: "pnpm add --save-prod ./ARCHIVE", ovid };
  }
  const yarnLock = textIfThere(join(folder, "yarn.lock"));
  if (yarnLock === undefined) return undefined;
  const install = yarnLock.includes("# yarn lockfile v1")
    ? `npx -y yarn@${versionOf("yarn", "1")} install --production --frozen-lockfile`
    : `YARN_NODE_LINKER=node-modules npx -y -p @yarnpkg/cli-dist@${versionOf("yarn", "4")} ` +
      // Only `install` checks the lock file, and only `focus` leaves out the packages for development.
      "-c 'yarn install --immutable --mode=skip-build && yarn workspaces focus --all --production'";
  return {
    install: `${install} && rm -rf ~/.yarn/berry ~/.cache/yarn`,
    add: "yarn add ovid@file:ARCHIVE",
    ovid,
  };
}
