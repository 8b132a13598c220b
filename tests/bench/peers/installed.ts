// Finds what the peers need, and says how to get what is missing. None of it is a dependency of the project.

import { join } from "@std/path";
import { isIsolated } from "./isolation.ts";

/** The Debian package of each program. */
const programs = {
  "node": "nodejs",
  "etcd": "etcd-server",
  "redis-server": "redis-server",
  "erl": "erlang-base",
  "initdb": "postgresql",
};

/** The version of each npm package that the benchmark was written for. */
const versions = {
  "etcd3": "1.1.2",
  "pg": "8.23.1",
  "@dbos-inc/dbos-sdk": "5.3.0",
  "ioredis": "6.2.0",
  "@restatedev/restate-server": "1.8.1",
  "@restatedev/restate-sdk": "1.17.2",
  "@restatedev/restate-sdk-clients": "1.17.2",
};

export interface Needs {
  /** The oldest version of Node that it works with. */
  readonly node?: number;
  /** Whether it must not reach other machines: see isolation.ts. */
  readonly isolation?: boolean;
  readonly programs?: readonly (keyof typeof programs)[];
  readonly packages?: readonly (keyof typeof versions)[];
}

export function isFile(path: string): boolean {
  try {
    return Deno.statSync(path).isFile;
  } catch {
    return false;
  }
}

const isOnPath = (program: string) =>
  (Deno.env.get("PATH") ?? "").split(":").some((folder) => isFile(join(folder, program)));

function nodeVersion(): number {
  if (!isOnPath("node")) return 0;
  const { stdout } = new Deno.Command("node", { args: ["--version"] }).outputSync();
  return parseInt(new TextDecoder().decode(stdout).slice(1));
}

/** What to do about what is missing; nothing if all is there. npm packages belong in `folder`. */
export function installCommands(needs: Needs, folder: string): string[] {
  const debian = needs.programs?.filter((name) => !isOnPath(name)).map((name) => programs[name]) ??
    [];
  const npm =
    needs.packages?.filter((name) => !isFile(join(folder, "node_modules", name, "package.json")))
      .map((name) => `${name}@${versions[name]}`) ?? [];
  return [
    ...debian.length > 0 ? [`apt-get install ${debian.join(" ")}`] : [],
    ...debian.includes("postgresql") ? ["PATH=$PATH:$(pg_config --bindir)"] : [],
    ...npm.length > 0 ? [`npm install --ignore-scripts --prefix ${folder} ${npm.join(" ")}`] : [],
    ...needs.node !== undefined && nodeVersion() < needs.node
      ? [`put Node ${needs.node} or later on the PATH`]
      : [],
    ...needs.isolation && !isIsolated()
      ? ["apt-get install util-linux iproute2, and allow unshare --net --map-root-user"]
      : [],
  ];
}

/** The server itself, without the Node process that its package would put around it. */
export function restateServer(folder: string): string {
  const platform = `${Deno.build.os}-${Deno.build.arch === "x86_64" ? "x64" : "arm64"}`;
  return join(folder, `node_modules/@restatedev/restate-server-${platform}/bin/restate-server`);
}
