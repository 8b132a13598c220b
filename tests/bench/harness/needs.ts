// Finds what a contender needs, and says how to get what is missing. No peer is a dependency of the project.

import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import { findProgram } from "../../rigs/programs.ts";

/** The Debian package of each program. */
const debianPackages = {
  "cc": "gcc",
  "etcd": "etcd-server",
  "mount": "mount",
  "nft": "nftables",
  "pg_basebackup": "postgresql",
  "redis-server": "redis-server",
};

/** The version of each npm package that the benchmarks were written for. */
const npmVersions = {
  "@dbos-inc/dbos-sdk": "5.3.0",
  "@restatedev/restate-sdk": "1.17.2",
  "@restatedev/restate-sdk-clients": "1.17.2",
  "@restatedev/restate-server": "1.8.1",
  "etcd3": "1.1.2",
  "ioredis": "6.2.0",
  "pg": "8.23.1",
};

export type PeerPackage = keyof typeof npmVersions;

export interface Needs {
  /** Whether it runs Ovid's executable. It then gets a turn with each build of `--ovid`. */
  readonly ovid?: boolean;
  /** The oldest version of Node that it works with. */
  readonly node?: number;
  readonly programs?: readonly (keyof typeof debianPackages)[];
  readonly packages?: readonly PeerPackage[];
  /** If set, its turn runs in a network namespace with only loopback, with these further flags of `unshare`. */
  readonly namespaces?: readonly string[];
}

/** The start of a command line that runs the rest in the namespaces that a contender needs. */
export function isolationOf({ namespaces }: Needs): string[] {
  if (namespaces === undefined) return [];
  return ["unshare", "--net", ...namespaces, "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
}

/** What to do about what is missing; nothing if all is there. npm packages belong in `folder`. */
export function installSteps(needs: Needs, folder: string): string[] {
  const { node, programs = [], packages = [], namespaces } = needs;
  const steps: string[] = [];
  const debian = programs.filter((name) => findProgram(name) === undefined)
    .map((name) => debianPackages[name]);
  if (debian.length > 0) steps.push(`apt-get install ${debian.join(" ")}`);
  if (debian.includes("postgresql")) steps.push("PATH=$(pg_config --bindir):$PATH");
  const npm = packages.filter((name) => !existsSync(join(folder, "node_modules", name)))
    .map((name) => `${name}@${npmVersions[name]}`);
  if (npm.length > 0) {
    steps.push(`npm install --ignore-scripts --prefix ${folder} ${npm.join(" ")}`);
  }
  if (node !== undefined && nodeVersion() < node) {
    steps.push(`put Node ${node} or later on the PATH`);
  }
  if (namespaces !== undefined && !canIsolate(needs)) {
    steps.push("apt-get install util-linux iproute2, and run as root, to make namespaces");
  }
  return steps;
}

/** 0 if there is no Node. */
function nodeVersion(): number {
  return Number(/^v(\d+)/.exec(`${spawnSync("node", ["--version"]).stdout}`)?.[1] ?? 0);
}

function canIsolate(needs: Needs): boolean {
  const [command = "", ...args] = isolationOf(needs);
  return spawnSync(command, [...args, "true"]).status === 0;
}
