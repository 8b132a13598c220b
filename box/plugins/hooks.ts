// Lets the runtime import a project's packages, through its module hooks. Packages run from their own files, not from a
// bundle: so they find their data and native addons, and each has one instance, whichever of the user's files imports it.

import { createRequire, registerHooks, stripTypeScriptTypes } from "node:module";
import { fromFileUrl } from "@std/path";
import { messageOf } from "../../core/error.ts";
import { cachedText } from "./deno_cache.ts";
import { isPath, positionIn } from "./project.ts";
import {
  isOvids,
  isRemote,
  requireModule,
  type Resolved,
  Resolver,
  urlOf,
  withPlace,
} from "./resolver.ts";
import { shortcut } from "./shortcut.ts";

// The runtime has one list of modules for the whole process, and so have we.
const resolver = new Resolver();
/** The URLs of the users' modules and of their packages. Ovid's own imports pass the hooks unchanged. */
const known = new Set<string>();

// Once there is a hook, Deno 2.9.5 can `require` only ES modules that were imported before. So an import that runs into
// one fails, imports it, and starts again.
const importedFirst = new Set<string>();
let missed: string | undefined;
let isRequiring = false;

/**
 * Imports a module. From now on, what it imports comes from its project: the hooks stay, for later imports.
 *
 * @param packages For a bundle, the URLs of the packages that it names.
 */
export async function importWithPackages(
  url: string,
  packages: readonly string[] = [url],
): Promise<{ default?: unknown }> {
  if (known.size === 0) register();
  for (const each of packages) known.add(each);
  for (;;) {
    try {
      return await import(url);
    } catch (error) {
      const first = missed;
      missed = undefined;
      if (first === undefined) throw error;
      await importWithPackages(first, []);
      importedFirst.add(first);
    }
  }
}

function register(): void {
  registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "" } = context;
      // A bundle names its packages by their URLs.
      if (isRemote(specifier) && known.has(specifier)) return found(specifier);
      if (!known.has(parentURL)) return next(specifier, context);
      const importer = isRemote(parentURL) ? parentURL : fromFileUrl(parentURL);
      if (!context.conditions.includes("require")) return found(imported(specifier, importer));
      if (isOvids(specifier)) return found(ownUrl(specifier, undefined));
      const { url } = required(specifier, importer) ?? next(specifier, context);
      if (url.startsWith("file:")) known.add(url);
      return found(url);
    },
    load(url, context, next) {
      if (context.conditions?.includes("require")) {
        const [kind] = /\.(?:json|node)$/.exec(url) ?? [];
        if (kind === undefined) {
          requireLoaded(url);
          return next(url, context);
        }
        // Once there is a hook, Deno 2.9.5 would run JSON and native addons as JavaScript.
        const source = `require.extensions["${kind}"](module, __filename);`;
        return { format: "commonjs", source, shortCircuit: true };
      }
      const isScript = known.has(url) && context.importAttributes?.type === undefined;
      const source = isScript ? sourceOf(url) : undefined;
      if (source === undefined) return next(url, context);
      return { format: "module", source, shortCircuit: true };
    },
  });
}

function requireLoaded(url: string): void {
  if (!isRequiring || importedFirst.has(url) || !/^file:.*\.m?[jt]s$/.test(url)) return;
  const file = fromFileUrl(url);
  if (
    !/(?:^|[;}])\s*(?:import|export)\b/m.test(Deno.readTextFileSync(file)) ||
    resolver.isCommonJs(file)
  ) {
    return;
  }
  missed = url;
  throw new Error(`Cannot require the ES module ${file} before it is imported`);
}

function found(url: string): { url: string; shortCircuit: true } {
  return { url, shortCircuit: true };
}

function ownUrl(specifier: string, importer: string | undefined): string {
  return shortcut(specifier, importer) ?? import.meta.resolve(specifier);
}

function imported(specifier: string, importer: string): string {
  const { module, external } = resolveOrThrow(specifier, importer);
  if (module === undefined) return ownUrl(external, importer);
  // A query makes another instance of a module.
  const query = isPath(specifier) ? /[?#].*/.exec(specifier)?.[0] ?? "" : "";
  const url = urlOf(module) + query;
  known.add(url);
  return url;
}

function resolveOrThrow(specifier: string, importer: string): Resolved {
  try {
    return requireModule(resolver.resolve(specifier, importer, ["node", "import"]));
  } catch (error) {
    throw new Error(withPlace(messageOf(error), placeOf(specifier, importer)));
  }
}

// The runtime's own `require` does not know the cache of another project, and prefers ES modules.
function required(specifier: string, importer: string): { url: string } | undefined {
  if (isPath(specifier)) return undefined;
  try {
    const { module } = resolver.resolve(specifier, importer, ["node", "require"]);
    return module === undefined ? undefined : { url: urlOf(module) };
  } catch {
    // Packages try optional dependencies, and expect the runtime's error.
    return undefined;
  }
}

/** Where `importer` names `specifier`; hooks are not told. */
function placeOf(specifier: string, importer: string): string {
  const text = isRemote(importer) ? cachedText(importer) : Deno.readTextFileSync(importer);
  const name = RegExp.escape(specifier);
  const offset = text?.search(new RegExp(`(?<=\\b(?:from|import)[\\s(]*)["'\`]${name}["'\`]`)) ??
    -1;
  return offset < 0 ? importer : `${importer}:${positionIn(text ?? "", offset)}`;
}

/** The source of a module that the runtime cannot import as it is. */
function sourceOf(url: string): string | undefined {
  if (isRemote(url)) {
    const text = cachedText(url) ?? "";
    return /\.m?ts$/.test(url) ? stripTypeScriptTypes(text, { mode: "transform" }) : text;
  }
  const file = fromFileUrl(url);
  return resolver.isCommonJs(file) ? commonJsSource(file) : undefined;
}

function requireNow(file: string): object | undefined {
  isRequiring = true;
  try {
    return createRequire(file)(file);
  } finally {
    isRequiring = false;
  }
}

/** A module that exports what a CommonJS file does. Only running the file tells all the names. */
function commonJsSource(file: string): string {
  const names = Object.keys(requireNow(file) ?? {}).filter((name) => name !== "default");
  const path = JSON.stringify(file);
  return [
    'import { createRequire } from "node:module";',
    `const all = createRequire(${path})(${path});`,
    "export default all;",
    ...names.map((name) => JSON.stringify(name)).map((name, index) =>
      `const v${index} = all[${name}]; export { v${index} as ${name} };`
    ),
  ].join("\n");
}
