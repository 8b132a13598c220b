// `deno task kubernetes`: installs Kubernetes, and runs each part in namespaces of its own. README.md describes the rig.
// Exit codes: 0 all parts have passed, 1 one has failed, 2 wrong usage.

import { join, resolve } from "@std/path";
import { unknownWord, UsageError } from "../../cli/shell/command.ts";
import { readArguments, runTool } from "../../tools/arguments.ts";
import { programCommand, projectPath } from "../e2e/shared/support.ts";
import { sourcesOf } from "../e2e/shared/older.ts";
import { latestRelease } from "../releases/releases.ts";
import { installTools, missingOnHost, toolsFolder } from "./host.ts";
import { parts } from "./parts.ts";

/** When the first process of a PID namespace ends, the kernel kills all others. That one ends with this process. */
const isolate = "--pdeathsig KILL unshare --net --mount --pid --mount-proc --kill-child".split(" ");

/** Runs a part in `folder`, and returns whether it has passed. */
async function runIsolated(name: string, folder: string): Promise<boolean> {
  const { command, args } = programCommand(projectPath("tests/kubernetes/run_part.ts"), [name]);
  const program = Deno.env.get("OVID_PROGRAM");
  const env = {
    PATH: [projectPath("tests/kubernetes/bin"), toolsFolder, Deno.env.get("PATH")].join(":"),
    KUBECTL: join(toolsFolder, "kubectl"),
    KUBECONFIG: join(folder, "kubeconfig"),
    KUBECACHEDIR: join(folder, "cache"),
    KUBERC: "off",
    CLUSTER: folder,
    RCLONE_CONFIG: join(folder, "rclone.conf"),
    NO_PROXY: "*",
    no_proxy: "*",
    ...program && { OVID_PROGRAM: resolve(program) },
    // The part has no network, so it could not fetch the packages of the old release.
    ...name === "upgrade" && { OLD_SOURCES: await sourcesOf(latestRelease) },
  };
  // The shell is the first process, since Ctrl-C does not end a first process that has no handler for it.
  const line = [...isolate, "bash", "-c", '"$@"; exit', "bash", command, ...args];
  const part = new Deno.Command("setpriv", { args: line, cwd: folder, env, stdin: "null" }).spawn();
  return (await part.status).success;
}

await runTool(async () => {
  const { operands } = readArguments("[PART ...]");
  const known = Object.keys(parts);
  const unknown = operands.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new UsageError(unknownWord(unknown, unknown, known));
  const missing = missingOnHost();
  if (missing.length > 0) {
    throw new UsageError(`Cannot run Kubernetes without ${missing.join(", ")}`);
  }
  await installTools();
  for (const name of operands.length > 0 ? operands : known) {
    const folder = Deno.makeTempDirSync({ prefix: "ovid-kubernetes-" });
    if (await runIsolated(name, folder)) {
      Deno.removeSync(folder, { recursive: true });
    } else {
      console.error(`${name}: failed; its logs are in ${join(folder, "logs")}`);
      Deno.exitCode = 1;
    }
  }
});
