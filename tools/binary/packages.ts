// Finds the packages of the lock file on this machine, and the project's own modules that an entry point loads.

import { join, relative, toFileUrl } from "@std/path";
import { ROOT, runDeno } from "../files.ts";

/** The part of `deno info --json` that we use. */
interface Info {
  readonly modules: readonly { readonly local?: string }[];
  readonly npmPackages: Readonly<
    Record<string, { readonly name: string; readonly localPath: string }>
  >;
}

/** The modules whose packages are downloaded. A build asks for the same ones many times. */
const installed = new Set<string>();

/** Downloads the packages that `entries` need. Returns the folders of all packages of the lock file, by name. */
export async function packageFolders(entries: readonly string[]): Promise<Map<string, string>> {
  if (!entries.every((entry) => installed.has(entry))) {
    await runDeno(["install", "--quiet", "--frozen", "--entrypoint", ...entries]);
    for (const entry of entries) installed.add(entry);
  }
  // Deno lists the whole lock file, whatever the module imports.
  const { npmPackages } = await readInfo([]);
  return new Map(Object.values(npmPackages).map(({ name, localPath }) => [name, localPath]));
}

/** The project's own modules that `entries` load, as paths relative to its folder. */
export async function projectModules(entries: readonly string[]): Promise<Set<string>> {
  const { modules } = await readInfo(entries);
  return new Set(
    modules.flatMap(({ local }) => local?.startsWith(ROOT) ? relative(ROOT, local) : []),
  );
}

/** Asks about one module that imports all `entries`, so that Deno reads their common imports once. */
async function readInfo(entries: readonly string[]): Promise<Info> {
  const code = entries.map((entry) => `import "${toFileUrl(join(ROOT, entry))}";`).join("");
  const module = `data:text/javascript,${encodeURIComponent(code)}`;
  return JSON.parse(await runDeno(["info", "--json", "--config=deno.json", module]));
}
