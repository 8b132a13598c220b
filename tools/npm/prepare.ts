// The script that npm runs in a clone before it packs it. In an install from git npm runs it twice, so it builds `lib`
// only if a file of the project has changed since the last time.

import { createHash } from "node:crypto";
import { join } from "@std/path";
import { ifThere } from "../../box/if_there.ts";
import { conclude, projectFiles, ROOT } from "../files.ts";

/** What npm writes between the two runs. */
const WRITTEN = "package-lock.json";

export async function hashSources(root: string): Promise<string> {
  const hash = createHash("sha256");
  for (const path of await projectFiles(root)) {
    if (path === WRITTEN) continue;
    const bytes = await Deno.readFile(join(root, path));
    hash.update(`${path}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest("hex");
}

async function build(): Promise<void> {
  const stamp = join(ROOT, "lib", "sources.sha256");
  const hash = await hashSources(ROOT);
  if (ifThere(() => Deno.readTextFileSync(stamp)) === hash) return;
  const { bundleProgram } = await import("../binary/bundle.ts");
  const { libFiles, writeFiles } = await import("./lib.ts");
  const files = await libFiles(await bundleProgram());
  await Deno.remove(join(ROOT, "lib"), { recursive: true }).catch(() => {});
  await writeFiles(ROOT, files);
  await Deno.writeTextFile(stamp, hash);
}

if (import.meta.main) {
  // In a global install from git, npm would link the command to its temporary clone, delete that, and report success.
  const isSet = (option: string) => Deno.env.get(`npm_config_${option}`) === "true";
  if (isSet("global") && !isSet("install_links")) {
    conclude(["Cannot install Ovid globally as a link to a clone; add --install-links"]);
  } else await build();
}
