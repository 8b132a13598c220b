// Runs a product's command to its end. Its processor time then counts as that of the servers.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";

/**
 * Runs a command in a folder, which also gets its temporary files. Returns the path of a file with
 * its standard output, which the next command in that folder overwrites.
 *
 * @throws {Error} with the end of the command's output, unless it succeeds.
 */
export async function runCommand(
  folder: string,
  program: string,
  args: readonly string[],
): Promise<string> {
  const path = join(folder, "command.out");
  const output = openSync(path, "w");
  const env = { ...process.env, TMPDIR: folder, XDG_STATE_HOME: folder };
  const child = spawn(program, args, { cwd: folder, env, stdio: ["ignore", output, "pipe"] });
  closeSync(output);
  let errors = "";
  child.stderr?.on("data", (text) => errors += text);
  const kill = (): void => void child.kill("SIGKILL");
  process.on("exit", kill);
  const [code, signal] = await once(child, "close").finally(() => process.off("exit", kill));
  if (code === 0) return path;
  const printed = `${readFileSync(path).subarray(-1000)}${errors.slice(-1000)}`;
  throw new Error(`${program} ${args.join(" ")} has ended with ${code ?? signal}:\n${printed}`);
}
