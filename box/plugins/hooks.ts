// Imports users' files with their packages. The runtime finds and runs what is in node_modules. Its module hooks add what
// it cannot know: the running Ovid, and the project's own configuration (see resolver.ts).

import Module, {
  createRequire,
  type LoadHookSync,
  registerHooks,
  stripTypeScriptTypes,
} from "node:module";
import { dirname, fromFileUrl, isAbsolute, resolve } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { outsideHandlers } from "../../core/in_handlers.ts";
import { exists, isFile } from "../if_there.ts";
import { blobUrlOf, bundlePlugin } from "./bundle.ts";
import { HookCompiler } from "./hook_compiler.ts";
import { isTypeScript } from "./compile/scan.ts";
import { cachedText } from "./deno_cache.ts";
import { isInstalled, positionIn, realPath } from "./project.ts";
import { isOvids, isRemote, requireModule, Resolver, urlOf, withPlace } from "./resolver.ts";
import { shortcut } from "./shortcut.ts";
import { isPath, scriptAt } from "./own_files.ts";

// The runtime has one list of modules for the whole process, and so have we.
const resolver = new Resolver();
const compiler = new HookCompiler(resolver);
/** The URLs of the users' modules and of their packages. Ovid's own imports pass the hooks unchanged. */
const known = new Set<string>();
let hooks: { deregister(): void } | undefined;
/** Whether the resolve hook is running. Deno panics if it is removed meanwhile. */
let isResolving = false;
/** Loads the modules that the runtime can import as they are, while an import rewrites them. */
let rewriting: LoadHookSync | undefined;
/**
 * CommonJS and compiled files, by the URL of the ES module that stands for each. That URL ends in
 * ".mjs", since the runtime skips the load hook for a file that it might take for CommonJS.
 */
const wrapped = new Map<string, string>();
/** The modules that run as bundles, by their files. */
const bundled = new Map<string, Promise<{ default?: unknown }>>();
let isExtended = false;

// `require` cannot load every ES module. It runs without the hooks, which the module's imports may need. And for a
// module outside node_modules, Deno 2.9.5 blocks until it has the lock of its module graph, which an import in progress
// may hold for ever. So `loadAll` stops at such a module, imports it, and starts again.
/** What `require` does for these modules, by URL; undefined while one is being imported. */
const importedFirst = new Map<string, (() => object) | undefined>();
let missed: string | undefined;
/** How many calls of `loadAll` wait for the runtime. */
let loads = 0;

/**
 * Imports a module. From now on, what it imports comes from its project: the hooks stay, for later imports.
 *
 * @param packages For a bundle, the URLs of the packages that it names.
 */
export async function importWithPackages(
  url: string,
  packages: readonly string[] = [url],
): Promise<{ default?: unknown }> {
  if (!isExtended) {
    isExtended = true;
    register();
    extendRequire();
  }
  for (const each of packages) known.add(each);
  await loadAll(url);
  return await import(url);
}

/** Compiles what a user's file needs, and imports it as {@linkcode importWithPackages} does. */
export async function importCompiled(file: string): Promise<{ default?: unknown }> {
  const { requiresModule } = await compiler.prepare(file);
  if (!requiresModule) return await importWithPackages(urlOf(file));
  // Only in a bundle can `require` run an ES module when it is called, and share it with imports.
  return await bundled.getOrInsertComputed(file, async () => {
    const bundle = await bundlePlugin(file);
    const url = blobUrlOf(bundle);
    return await importWithPackages(url, bundle.packages).finally(() => URL.revokeObjectURL(url));
  });
}

/** Imports a file as {@linkcode importCompiled} does, with a load hook. Only one such import runs at a time. */
export function importRewriting(file: string, hook: LoadHookSync): Promise<{ default?: unknown }> {
  rewriting = hook;
  return importCompiled(file).finally(() => rewriting = undefined);
}

/** Loads a module and its imports, and runs only the CommonJS files. It leaves errors to the import that follows. */
async function loadAll(url: string): Promise<void> {
  // The runtime loads both before it runs the first, whose throw keeps the second from running.
  const text = `import "data:text/javascript,throw 0"; import ${JSON.stringify(url)};`;
  for (;;) {
    loads++;
    await import(`data:text/javascript,${encodeURIComponent(text)}`).catch(() => {});
    loads--;
    const first = missed;
    if (first === undefined) return;
    missed = undefined;
    importedFirst.set(first, undefined);
    importedFirst.set(first, await importForRequire(first));
  }
}

/** Imports an ES module. The result returns or throws what Node's `require` would. */
async function importForRequire(url: string): Promise<() => object> {
  try {
    const all = await importWithPackages(url, []);
    const exports = "default" in all ? { __esModule: true, ...all } : all;
    return () => Reflect.get(all, "module.exports") ?? exports;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

/** Notes a file that `require` cannot load, if it is an ES module and `loadAll` can import it. */
function miss(file: string): void {
  if (loads === 0 || !isAbsolute(file) || !/\.m?[jt]sx?$/.test(file)) return;
  if (!importedFirst.has(urlOf(file)) && !resolver.isCommonJs(file)) missed ??= urlOf(file);
}

function register(): void {
  hooks = registerHooks({
    resolve(specifier, context, next) {
      const { parentURL = "" } = context;
      const byRuntime = () => next(specifier, context).url;
      isResolving = true;
      try {
        if (known.has(parentURL)) {
          const url = imported(specifier, moduleAt(parentURL), byRuntime);
          const isData = context.importAttributes?.type !== undefined && wrapped.has(url);
          return { url: isData ? urlOf(moduleAt(url)) : url, shortCircuit: true };
        }
        // The first module, or a package of a bundle.
        if (known.has(specifier)) return { url: admit(moduleAt(specifier)), shortCircuit: true };
        return next(specifier, context);
      } finally {
        isResolving = false;
      }
    },
    load(url, context, next) {
      const type = context.importAttributes?.type;
      // Beside a load hook, the runtime would compile TypeScript that is imported as text.
      if (type === "text" && url.startsWith("file:") && isTypeScript(url)) {
        return {
          format: "module",
          source: Deno.readTextFileSync(new URL(url)),
          shortCircuit: true,
        };
      }
      const source = known.has(url) && type === undefined ? sourceOf(url) : undefined;
      if (source === undefined) return rewriting?.(url, context, next) ?? next(url, context);
      const loaded = { format: "module", source, shortCircuit: true };
      if (rewriting === undefined || !isCompiledModule(moduleAt(url))) return loaded;
      return rewriting(urlOf(moduleAt(url)), context, () => loaded);
    },
  });
}

/** Turns the hooks on or off for the time of `work`. */
function setHooks<T>(isOn: boolean, work: () => T): T {
  if (isResolving || isOn === (hooks !== undefined)) return work();
  const toggle = () => {
    if (hooks === undefined) return register();
    hooks.deregister();
    hooks = undefined;
  };
  toggle();
  try {
    return work();
  } finally {
    toggle();
  }
}

type RequireStep = (
  specifier: string,
  parent?: { filename?: string },
  ...rest: unknown[]
) => string;

/** With any hook, the `require` of Deno 2.9.5 runs JSON and native addons as JavaScript, and fails on ES modules. */
function extendRequire(): void {
  const load: (file: string) => void = Reflect.get(Module.prototype, "load");
  const extendedLoad = (module: Module, file: string): void => {
    const exports = isAbsolute(file) ? importedFirst.get(urlOf(file))?.() : undefined;
    if (exports !== undefined) return void Object.assign(module, { exports, loaded: true });
    if (!isInstalled(file)) miss(file);
    try {
      if (missed === undefined) {
        setHooks(false, () => runCompiled(module, file) || load.call(module, file));
      }
    } catch (error) {
      miss(file);
      throw error;
    }
    // A file that has caught this error must fail too, or it would stay loaded without the module.
    if (missed !== undefined) throw new Error(`${missed} is not imported yet`);
  };
  // An `import()` in CommonJS is resolved at once, so such a file gets the hooks back while it runs.
  const compile: (...args: string[]) => unknown = Reflect.get(Module.prototype, "_compile");
  Reflect.set(Module.prototype, "_compile", function (this: Module, ...args: string[]) {
    const [text = "", file = ""] = args;
    const run = () => compile.apply(this, args);
    return text.includes("import(") && resolver.isCommonJs(file) ? setHooks(true, run) : run();
  });
  const find: RequireStep = Reflect.get(Module, "_resolveFilename");
  const extendedFind: RequireStep = (specifier, parent, ...rest) =>
    setHooks(false, () => {
      const byRuntime = () => find.call(Module, specifier, parent, ...rest);
      const importer = parent?.filename ?? "";
      if (isResolving || !isAbsolute(importer)) return byRuntime();
      const file = required(specifier, importer, byRuntime);
      if (isAbsolute(file) && !isOvids(specifier)) known.add(urlOf(file));
      return file;
    });
  // These two steps read files, which the simulator forbids in a handler. But a package may require
  // a module lazily, and that module should load as it would have at the start.
  const unguarded: RequireStep = (...args) => outsideHandlers(() => extendedFind(...args));
  Reflect.set(Module, "_resolveFilename", unguarded);
  Reflect.set(Module.prototype, "load", function (this: Module, file: string) {
    outsideHandlers(() => extendedLoad(this, file));
  });
}

/** Runs a file if it is CommonJS in TypeScript, and tells whether it is. */
function runCompiled(module: Module, file: string): boolean {
  if (!compiler.compiles(file) || isCompiledModule(file)) return false;
  module.filename = file;
  module.paths = Reflect.get(Module, "_nodeModulePaths")(dirname(file));
  Reflect.get(module, "_compile").call(module, compiler.codeOf(file), file, "commonjs");
  module.loaded = true;
  return true;
}

function required(specifier: string, importer: string, byRuntime: () => string): string {
  if (isOvids(specifier)) return fromFileUrl(ownUrl(specifier, undefined));
  if (isPath(specifier)) {
    const file = unlessThrown(byRuntime) ?? scriptAt(resolve(dirname(importer), specifier));
    return isFile(file) ? file : byRuntime();
  }
  if (resolver.isLeftToRuntime(specifier, importer)) {
    const file = unlessThrown(byRuntime);
    if (file !== undefined && isInstalled(file)) return file;
  }
  const module = unlessThrown(() =>
    resolver.resolve(specifier, importer, ["node", "require"]).module
  );
  // Packages try optional dependencies, and expect the runtime's error.
  return module === undefined ? byRuntime() : realPath(module);
}

function imported(specifier: string, importer: string, byRuntime: () => string): string {
  if (resolver.isLeftToRuntime(specifier, importer)) {
    // From Ovid's sources, the runtime knows only Ovid's own packages.
    const file = unlessThrown(() => fromFileUrl(byRuntime()));
    if (file !== undefined && isInstalled(file) && exists(file)) return admit(file);
  }
  try {
    const { module, external } = requireModule(
      resolver.resolve(specifier, importer, ["node", "import"]),
    );
    if (module === undefined) return ownUrl(external, importer);
    // A query makes another instance of a module.
    return admit(module, isPath(specifier) ? /[?#].*/.exec(specifier)?.[0] : "");
  } catch (error) {
    throw new Error(withPlace(error, placeOf(specifier, importer)));
  }
}

/** Notes a module as a user's, and returns the URL under which it runs. */
function admit(module: string, query = ""): string {
  let url = urlOf(isInstalled(module) ? realPath(module) : module);
  const isCommonJs = resolver.isCommonJs(module);
  if (isCommonJs || compiler.compiles(module)) {
    url += isCommonJs ? ".mjs" : `.mjs${query}`;
    wrapped.set(url, module);
  } else url += query;
  // For a URL with "/node_modules/", Deno compiles no TypeScript. An escape names the same file.
  if (/\.(?:m?ts|[jt]sx)$/.test(module)) {
    url = url.replaceAll("/node_modules/", "/node%5Fmodules/");
  }
  known.add(url);
  return url;
}

function isCompiledModule(file: string): boolean {
  return compiler.compiles(file) && !resolver.isCommonJs(file);
}

function moduleAt(url: string): string {
  return wrapped.get(url) ?? (isRemote(url) ? url : fromFileUrl(url));
}

function ownUrl(specifier: string, importer: string | undefined): string {
  return shortcut(specifier, importer) ?? import.meta.resolve(specifier);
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
  // JSON that is imported without its type is read as `require` reads it.
  const file = url.endsWith(".json") ? fromFileUrl(url) : wrapped.get(url);
  if (file === undefined) return undefined;
  return isCompiledModule(file) ? compiler.codeOf(file) : commonJsSource(file);
}

/** A module that exports what a CommonJS file does. Only running the file tells all the names: the runtime's search misses lodash's. */
function commonJsSource(file: string): string {
  const all = createRequire(file)(file) ?? {};
  const names = Object.keys(all).filter((name) => name !== "default" && !/^\d+$/.test(name));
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
