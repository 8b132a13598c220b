// Imports a user's file by the cheapest way that will do. The runtime's hooks need Node's library, which takes 30 ms to
// load, so a look at the text comes first: most plugins import only Ovid, zod and each other.

import { fromFileUrl, toFileUrl } from "@std/path";
import { planFor } from "./compile/plan.ts";
import { followPath, isScript, type OwnFile, ownFiles, pathOf } from "./own_files.ts";
import { pinnedFiles } from "./pinned.ts";
import { isInstalled, Projects } from "./project.ts";
import type { Rewriter } from "./rewriter.ts";
import { essentials, mapped, needsOnlyEssentials, shortcut, textOf, whole } from "./shortcut.ts";

const unreadableImport = /\bimport\(\s*[^\s"')]|\brequire\(["']|\bmodule\.exports\b/;
const jsonWithoutType = /\b(?:from|import)[\s(]*["'][^"']*\.json["'](?!\s*(?:with\b|,))/;
const alwaysThere = /^(?:ovid(?:\/\w+)?|@std\/assert|node:.*)$/;

/** The imports that rewrite, which take turns: the runtime's hooks are those of the whole process. */
let rewritings: Promise<unknown> = Promise.resolve();

/** Imports a user's file. It and its imports get the project's packages, and what {@linkcode shortcut} says. */
export async function importFromProject(
  file: string,
  rewriter?: Rewriter,
): Promise<{ default?: unknown }> {
  if (rewriter === undefined) return await importWithHooks(file);
  const imported = rewritings.then(() => importRewritten(file, rewriter));
  rewritings = imported.catch(() => {});
  return await imported;
}

async function importRewritten(file: string, rewriter: Rewriter): Promise<{ default?: unknown }> {
  const { isUnderCoverage, rewritingHook, underCoverage } = await import("./rewriting.ts");
  if (isUnderCoverage()) {
    // Deno would lay its counts for the rewritten code over the original.
    rewriter.skip(file, underCoverage);
    return await importWithHooks(file);
  }
  const load = rewritingHook(file, rewriter);
  if (needsOf(file).packages) {
    return await (await import("./hooks.ts")).importRewriting(file, load);
  }
  const hooks = (await import("node:module")).registerHooks({ load });
  return await importWithHooks(file).finally(() => hooks.deregister());
}

async function importWithHooks(file: string): Promise<{ default?: unknown }> {
  const url = toFileUrl(file).href;
  const usual = mapped();
  // Another program's runtime has that program's configuration, and finds its packages by itself.
  if (usual === undefined) return await import(url);
  const { packages, allOfOvid } = needsOf(file);
  if (packages) return await (await import("./hooks.ts")).importCompiled(file);
  if (usual === (allOfOvid ? whole : essentials)) return await import(url);
  const { registerHooks } = await import("node:module");
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "" } = context;
      const importer = parentURL.startsWith("file:") ? fromFileUrl(parentURL) : undefined;
      const url = shortcut(specifier, importer);
      return url === undefined ? next(specifier, context) : { url, shortCircuit: true };
    },
  });
  try {
    return await import(url);
  } finally {
    // Otherwise it stays, for what the plugin imports later.
    if (usual === whole) hooks.deregister();
  }
}

/** What a file and those that it imports may need. Their text is only searched, so in doubt they need more. */
export function needsOf(first: string): { packages: boolean; allOfOvid: boolean } {
  const projects = new Projects();
  projects.noteImporter(first);
  let allOfOvid = false;
  const files = ownFiles(first);
  for (const [file, { text, imports }] of files) {
    if (!isScript(file)) continue;
    const needsResolver = ([name, found]: [string, string | undefined]) => {
      // Such as ./lib, which means ./lib.ts.
      if (found !== undefined) return !files.has(pathOf(name, file));
      return name === "zod" ? projects.mayHaveOwnZod(file) : !alwaysThere.test(name);
    };
    if (
      isInstalled(file) || unreadableImport.test(text) || jsonWithoutType.test(text) ||
      [...imports].some(needsResolver) ||
      planFor(file, { projects, read: textOf, follow: followPath }) !== undefined
    ) {
      return { packages: true, allOfOvid: true };
    }
    allOfOvid ||= !needsOnlyEssentials(text);
  }
  return { packages: false, allOfOvid };
}

/**
 * The project's files that `first` imports, by paths or aliases, with each tsconfig.json by which
 * they are compiled; and the manifests of the packages that they import.
 */
export async function readImports(
  first: string,
): Promise<{ files: Map<string, OwnFile>; manifests: Set<string> }> {
  const manifests = new Set<string>();
  const pinned = pinnedFiles(first);
  if (!needsOf(first).packages) return { files: pinned ?? ownFiles(first), manifests };
  const { isRemote, Resolver } = await import("./resolver.ts");
  const resolver = new Resolver();
  const files = ownFiles(first, (specifier, importer) => {
    const { module } = resolver.resolve(specifier, importer, ["node", "import"]);
    if (module === undefined || isRemote(module)) return undefined;
    if (!resolver.isPackaged(module)) return module;
    const above = resolver.projects.above(module, "package.json");
    for (const path of above) if (resolver.isPackaged(path)) manifests.add(path);
  });
  for (
    const path of new Set(files.keys().flatMap((file) => resolver.planFor(file)?.configs ?? []))
  ) {
    const text = textOf(path);
    if (text !== undefined) files.set(path, { text, imports: new Map() });
  }
  return { files: pinned ?? files, manifests };
}
