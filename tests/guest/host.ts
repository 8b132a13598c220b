// What the host does for a guest: it runs shell scripts, caches what they build, and makes disks.

import { createHash } from "node:crypto";
import { homedir } from "node:os";
import { join } from "@std/path";
import { exists } from "../../box/if_there.ts";

const scriptSecondsMax = 1200;

type Variables = Readonly<Record<string, string>>;

/** What this host lacks to build and run a guest. */
export function missingOnHost(): string[] {
  const folders = Deno.env.get("PATH")?.split(":") ?? [];
  const programs = ["qemu-system-x86_64", "debootstrap", "mke2fs", "micromamba", "npm"]
    .filter((name) => !folders.some((folder) => exists(join(folder, name))));
  return Deno.uid() === 0 ? programs : ["root", ...programs];
}

/** Runs a bash script, which stops at its first error, and returns its standard output. */
export async function onHost(script: string, env: Variables = {}): Promise<string> {
  const args = [`${scriptSecondsMax}`, "bash", "-euo", "pipefail", "-c", script];
  const { code, stdout, stderr } = await new Deno.Command("timeout", { args, env }).output();
  const decoder = new TextDecoder();
  if (code === 0) return decoder.decode(stdout);
  const output = decoder.decode(stdout).slice(-2000) + decoder.decode(stderr);
  throw new Error(`A script on the host ended with code ${code}:\n${script}\n${output}`);
}

/**
 * The folder that `script` fills as its working directory. It is kept in `~/.cache/ovid-guest`, and built again when the
 * script or a variable changes. A stage depends on another by having that one's folder in a variable.
 */
export async function cachedStage(
  name: string,
  script: string,
  env: Variables = {},
): Promise<string> {
  const cache = join(Deno.env.get("XDG_CACHE_HOME") ?? join(homedir(), ".cache"), "ovid-guest");
  const hash = createHash("sha256").update(JSON.stringify([script, env])).digest("hex");
  const folder = join(cache, `${name}-${hash.slice(0, 12)}`);
  Deno.mkdirSync(cache, { recursive: true });
  using lock = Deno.createSync(`${folder}.lock`);
  await lock.lock(true);
  if (exists(`${folder}.done`)) return folder;
  console.log(`building ${folder}`);
  // An interrupted debootstrap may have left /proc mounted there.
  const prepare = 'rm -rf --one-file-system "$STAGE"; mkdir "$STAGE"; cd "$STAGE"';
  await onHost(`${prepare}\n${script}`, { ...env, STAGE: folder });
  Deno.writeTextFileSync(`${folder}.done`, "");
  return folder;
}

/** Writes a sparse raw disk with ext4. It is empty, or has the files of the folder `from`. */
export async function makeDisk(
  file: string,
  { megabytes, from = "" }: { readonly megabytes: number; readonly from?: string },
): Promise<void> {
  const env = { FILE: file, FROM: from, SIZE: `${megabytes}M` };
  await onHost('mke2fs -q -t ext4 -b 4096 ${FROM:+-d "$FROM"} "$FILE" "$SIZE"', env);
}
