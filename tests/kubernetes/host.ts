// What the rig needs of its host, and the programs that it installs there.

import { homedir } from "node:os";
import { dirname, join } from "@std/path";
import { exists } from "../../box/if_there.ts";
import { Running } from "../e2e/shared/support.ts";
import { onHost } from "../guest/host.ts";
import { findProgram } from "../rigs/programs.ts";

const packages = "kubernetes-server=1.34 kubernetes-client=1.34 etcd rclone";
const prefix = join(Deno.env.get("XDG_CACHE_HOME") ?? join(homedir(), ".cache"), "ovid-kube");

/** The folder of the installed programs. */
export const toolsFolder = join(prefix, "bin");

/** What this host lacks to run a cluster. */
export function missingOnHost(): string[] {
  const programs = ["micromamba", "ip", "unshare", "nsenter", "setpriv"]
    .filter((name) => findProgram(name) === undefined);
  return Deno.uid() === 0 ? programs : ["root", ...programs];
}

/** Installs Kubernetes, etcd and rclone, unless they are in the cache. */
export async function installTools(): Promise<void> {
  Deno.mkdirSync(dirname(prefix), { recursive: true });
  using lock = Deno.createSync(`${prefix}.lock`);
  await lock.lock(true);
  const programs = ["kube-apiserver", "kubectl", "etcd", "rclone"];
  if (programs.every((name) => exists(join(toolsFolder, name)))) return;
  console.log(`installing ${packages} in ${prefix}`);
  const verb = exists(join(prefix, "conda-meta")) ? "install" : "create";
  const script =
    `micromamba ${verb} -qy -p "$PREFIX" --override-channels -c conda-forge ${packages}`;
  await onHost(script, { PREFIX: prefix });
}

/** Starts a program that appends its output to the file `log`. */
export function startLogged(
  log: string,
  command: readonly string[],
  env: Record<string, string> = {},
): Running {
  const line = ["-c", 'exec "$@" >>"$0" 2>&1', log, ...command];
  return new Running([], { command: "sh", line, cwd: Deno.cwd(), env });
}
