// Imports users' files with their packages. The runtime finds and runs what is in node_modules. Its module hooks add what
// it cannot know: the running Ovid, and the project's own configuration (see resolver.ts).

import Module, {
  createRequire,
  type LoadHookSync,
  registerHooks,
  type ResolveHookSync,
  stripTypeScriptTypes,
} from "node:module";
import { dirname, fromFileUrl, isAbsolute, resolve } from "@std/path";
import { messageOf, unlessThrown } from "../../core/error.ts";
import { outsideHandlers } from "../../core/in_handlers.ts";
import { exists, isFile } from "../if_there.ts";
import type { Compiler } from "./compile/compiler.ts";
import { isTypeScript } from "./compile/plain.ts";
import { optionalExport } from "./compile/type_exports.ts";
import { firstGeneration, type Generation } from "./generation.ts";
import { importBlob } from "./import_blob.ts";
import {
  admit,
  admitRequired,
  adopt,
  compilerOf,
  compilerOfFile,
  compilerOfUrl,
  isKnown,
  isWrapped,
  moduleAt,
} from "./module_urls.ts";
import { cachedText } from "./deno_cache.ts";
import { isInstalled, positionIn, realPath } from "./project.ts";
import { isOvids, isRemote, requireModule, type Resolver, urlOf, withPlace } from "./resolver.ts";
import { shortcut } from "./shortcut.ts";
import { isPath, isScript, scriptAt } from "./own_files.ts";
import { withoutByteOrderMark } from "../../core/text/byte_order_mark.ts";

// The runtime has one list of hooks for the whole process, so this state is global too.
let hooks: { deregister(): void } | undefined;
/** Whether the resolve hook is running. Deno panics if it is removed meanwhile. */
let isResolving = false;
/** Loads the modules that the runtime can import as they are, while an import rewrites them. */
let rewriting: LoadHookSync | undefined;
/** The code of the modules that stand for re-exports, by their URLs. The runtime loads no `data:` URL that only a hook has named. */
const optionalExports = new Map<string, string>();
let isExtended = false;
/** How many calls of `importCompiled` are under way. */
let imports = 0;
/** Whether a module has loaded that may import another after its own import has ended. */
let mayImportLater = false;
const laterImport = /\bimport\s*\(|require/i;

// `require` cannot load every ES module. It runs without the hooks, which the module's imports may need. And for a
// module outside node_modules, Deno 2.9.5 blocks until it has the lock of its module graph, which an import in progress
// may hold for ever. So `loadAll` stops at such a module, imports it, and starts again.
/** What `require` does for these modules, by URL; undefined while one is being imported. */
const importedFirst = new Map<string, (() => object) | undefined>();
let missed: string | undefined;
/** How many calls of `loadAll` wait for the runtime. */
let loads = 0;

/**
 * Imports a user's file. What it imports comes from its project, now or later. The load hook stays
 * only if a later import may need it, since every import of the process has to pass it.
 */
export async function importCompiled(
  file: string,
  generation: Generation = firstGeneration,
): Promise<{ default?: unknown }> {
  const compiler = compilerOf(generation);
  const required = await compiler.prepare(file);
  if (imports++ === 0 && !mayImportLater) register();
  if (!isExtended) extendRequire();
  isExtended = true;
  try {
    for (const each of generation.files.keys()) adopt(each, compiler);
    for (const each of required) await loadForRequire(admit(each, compiler));
    return await importAll(admit(file, compiler));
  } finally {
    mayImportLater ||= generation === firstGeneration;
    if (--imports === 0 && !mayImportLater) register();
  }
}

async function importAll(url: string): Promise<{ default?: unknown }> {
  await loadAll(url);
  return await import(url);
}

const dataUrl = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;

/** Loads an ES module without running it, so that `require` can run it. An import reports its errors. */
async function loadForRequire(url: string): Promise<void> {
  const code = `import defer * as all from ${JSON.stringify(url)}; export default () => all;`;
  const loaded = await importBlob(dataUrl(code)).catch(() => {});
  const namespace = loaded?.default as (() => object) | undefined;
  if (namespace !== undefined) importedFirst.set(url, () => asRequired(namespace()));
}

/** What Node's `require` returns for the namespace of an ES module. */
function asRequired(all: object): object {
  return Reflect.get(all, "module.exports") ??
    ("default" in all ? { __esModule: true, ...all } : all);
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
    await import(dataUrl(text)).catch(() => {});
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
    const exports = asRequired(await importAll(url));
    return () => exports;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

/** Notes a file that `require` cannot load, if it is an ES module and `loadAll` can import it. */
function miss(file: string): void {
  if (loads === 0 || !isAbsolute(file) || !/\.m?[jt]sx?$/.test(file)) return;
  const compiler = compilerOfFile(file);
  if (compiler.resolver.isCommonJs(file)) return;
  const url = admit(file, compiler);
  if (!importedFirst.has(url)) missed ??= url;
}

/** Registers the hooks that are needed now, in place of any earlier ones. */
function register(): void {
  hooks?.deregister();
  const needsLoad = imports > 0 || mayImportLater;
  hooks = registerHooks({ resolve: resolveHook, ...needsLoad && { load: loadHook } });
}

const resolveHook: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = "" } = context;
  isResolving = true;
  try {
    if (isKnown(parentURL)) {
      const find = (name: string) => imported(name, parentURL, () => next(name, context).url);
      const optional = optionalExport(specifier, find);
      const url = optional === undefined ? find(specifier) : dataUrl(optional);
      if (optional !== undefined) optionalExports.set(url, optional);
      const isBinary = context.importAttributes?.type === "bytes" && isWrapped(url);
      return { url: isBinary ? urlOf(moduleAt(url)) : url, shortCircuit: true };
    }
    return isKnown(specifier) ? { url: specifier, shortCircuit: true } : next(specifier, context);
  } finally {
    isResolving = false;
  }
};

const loadHook: LoadHookSync = (url, context, next) => {
  const type = context.importAttributes?.type;
  const source = type === undefined ? sourceOf(url) : dataOf(url, type);
  // The text of a package is not read here, so any package may import later.
  if (type === undefined) {
    mayImportLater ||= source === undefined ? isKnown(url) : laterImport.test(source);
  }
  if (source === undefined) return rewriting?.(url, context, next) ?? next(url, context);
  const loaded = { format: type === "json" ? "json" : "module", source, shortCircuit: true };
  if (rewriting === undefined || type !== undefined || !isServedModule(url)) return loaded;
  return rewriting(urlOf(moduleAt(url)), context, () => loaded);
};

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
    const exports = importedFirst.size > 0 && isAbsolute(file)
      ? importedFirst.get(admit(file, compilerOfFile(file)))?.()
      : undefined;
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
    const needsHooks = text.includes("import(") && compilerOfFile(file).resolver.isCommonJs(file);
    return needsHooks ? setHooks(true, run) : run();
  });
  const find: RequireStep = Reflect.get(Module, "_resolveFilename");
  const extendedFind: RequireStep = (specifier, parent, ...rest) =>
    setHooks(false, () => {
      const byRuntime = () => find.call(Module, specifier, parent, ...rest);
      const importer = parent?.filename ?? "";
      if (isResolving || !isAbsolute(importer)) return byRuntime();
      const compiler = compilerOfFile(importer);
      const file = required(specifier, importer, compiler.resolver, byRuntime);
      if (isAbsolute(file) && !isOvids(specifier)) admitRequired(file, compiler);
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

/** Runs a file if it is CommonJS or JSON that the hooks serve, and tells whether it is. */
function runCompiled(module: Module, file: string): boolean {
  const compiler = compilerOfFile(file);
  const { resolver } = compiler;
  const isJson = file.endsWith(".json");
  if (!isAbsolute(file) || !compiler.serves(file)) return false;
  if (!isJson && !resolver.isCommonJs(file)) return false;
  module.filename = file;
  module.paths = Reflect.get(Module, "_nodeModulePaths")(dirname(file));
  if (isJson) module.exports = parseJson(file, resolver.read(file) ?? "");
  else Reflect.get(module, "_compile").call(module, compiler.codeOf(file), file, "commonjs");
  module.loaded = true;
  return true;
}

function parseJson(file: string, text: string): unknown {
  try {
    return JSON.parse(withoutByteOrderMark(text));
  } catch (error) {
    throw new SyntaxError(`${file}: ${messageOf(error)}`);
  }
}

function required(
  specifier: string,
  importer: string,
  resolver: Resolver,
  byRuntime: () => string,
): string {
  if (isOvids(specifier)) return fromFileUrl(ownUrl(specifier));
  if (isPath(specifier)) {
    const file = unlessThrown(byRuntime) ?? scriptAt(resolve(dirname(importer), specifier));
    if (isFile(file) || resolver.isGiven(file)) return file;
    return resolver.givenFor(specifier, importer) ?? byRuntime();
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

function imported(specifier: string, parentUrl: string, byRuntime: () => string): string {
  const importer = moduleAt(parentUrl);
  const compiler = compilerOfUrl(parentUrl);
  const { resolver } = compiler;
  // A query makes another instance of a module.
  const query = isPath(specifier) ? /[?#].*/.exec(specifier)?.[0] : "";
  const given = resolver.givenFor(specifier, importer);
  if (given !== undefined) return admit(given, compiler, query);
  if (resolver.isLeftToRuntime(specifier, importer)) {
    // From Ovid's sources, the runtime knows only Ovid's own packages.
    const file = unlessThrown(() => fromFileUrl(byRuntime()));
    if (file !== undefined && isInstalled(file) && exists(file)) return admit(file, compiler);
  }
  try {
    const { module, external } = requireModule(
      resolver.resolve(specifier, importer, ["node", "import"]),
    );
    if (module === undefined) return ownUrl(external, importer, compiler);
    return admit(module, resolver.isPackaged(importer) ? compilerOfFile(module) : compiler, query);
  } catch (error) {
    throw new Error(withPlace(error, placeOf(specifier, importer, resolver)));
  }
}

/** Whether a URL stands for a user's ES module, which the hooks compile. */
function isServedModule(url: string): boolean {
  if (!isWrapped(url)) return false;
  const file = moduleAt(url);
  return isScript(file) && !compilerOfUrl(url).resolver.isCommonJs(file);
}

function ownUrl(specifier: string, importer?: string, compiler?: Compiler): string {
  return shortcut(specifier, importer, compiler?.resolver.read) ?? import.meta.resolve(specifier);
}

/** Where `importer` names `specifier`; hooks are not told. */
function placeOf(specifier: string, importer: string, resolver: Resolver): string {
  const text = isRemote(importer) ? cachedText(importer) : resolver.read(importer);
  const name = RegExp.escape(specifier);
  const offset = text?.search(new RegExp(`(?<=\\b(?:from|import)[\\s(]*)["'\`]${name}["'\`]`)) ??
    -1;
  return offset < 0 ? importer : `${importer}:${positionIn(text ?? "", offset)}`;
}

/** The text of a file that is imported with a `type`, if the runtime cannot read it itself. */
function dataOf(url: string, type: string): string | undefined {
  // Beside a load hook, the runtime would compile TypeScript that is imported as text.
  const isTypeScriptText = type === "text" && url.startsWith("file:") && isTypeScript(url);
  if (!isWrapped(url) && !isTypeScriptText) return undefined;
  return compilerOfUrl(url).resolver.read(moduleAt(url));
}

/** The source of a module that the runtime cannot import as it is. */
function sourceOf(url: string): string | undefined {
  if (!isKnown(url)) return optionalExports.get(url);
  if (isRemote(url)) {
    const text = cachedText(url) ?? "";
    return /\.m?ts$/.test(url) ? stripTypeScriptTypes(text, { mode: "transform" }) : text;
  }
  if (isServedModule(url)) return compilerOfUrl(url).codeOf(moduleAt(url));
  // JSON that is imported without its type is read as `require` reads it.
  return isWrapped(url) || url.endsWith(".json") ? commonJsSource(moduleAt(url)) : undefined;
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
