// How long each fault stops a service: docs/reference/performance.md has the table.
// This starts driver.ts in namespaces of its own for the network, mounts and processes. When the
// driver ends, however that happens, the kernel removes its boxes, disks and firewall.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { fromFileUrl } from "@std/path";
import { messageOf } from "../../../core/error.ts";
import { unshareArguments } from "../peers/isolation.ts";
import { execute } from "./execute.ts";
import { help, parseFlags, requirePrograms } from "./flags.ts";

const inNamespaces = unshareArguments("--mount", "--pid", "--mount-proc", "--kill-child");

/** The exit code after a signal, as a shell gives it for Ctrl-C. */
const interrupted = 130;

async function prepare(): Promise<void> {
  const flags = parseFlags(Deno.args);
  requirePrograms(flags);
  await execute("unshare", ...inNamespaces, "true").catch((error) => {
    throw new Error(`This benchmark needs the right to make namespaces. ${messageOf(error)}`);
  });
  if (flags.logs !== undefined) await Deno.mkdir(flags.logs, { recursive: true });
}

/** Returns the exit code. */
async function runDriver(): Promise<number> {
  const folder = await Deno.makeTempDir({ prefix: "ovid-outages-" });
  try {
    const script = fromFileUrl(import.meta.resolve("./driver.ts"));
    const args = [...inNamespaces, Deno.execPath(), "run", "-A", script, folder, ...Deno.args];
    const driver = spawn("unshare", args, { stdio: "inherit" });
    for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
      Deno.addSignalListener(signal, () => driver.kill("SIGKILL"));
    }
    await once(driver, "exit");
    return driver.exitCode ?? interrupted;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

if (Deno.args.includes("--help")) console.log(help);
else {
  await prepare().catch((error) => {
    console.error(messageOf(error));
    Deno.exit(2);
  });
  Deno.exit(await runDriver());
}
