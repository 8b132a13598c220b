// Runs the user's files that the runtime cannot import itself, each once, in the order of their
// imports. Installed packages are left to the runtime, unless it would not find their imports.

import nodeModule, { type Module } from "node:module";
import { dirname, fromFileUrl, resolve, toFileUrl } from "@std/path";
import { outsideHandlers } from "../../core/in_handlers.ts";
import { awaitedFor, runAfter } from "./awaiting.ts";
import { type CompiledScript, Compiler } from "./compile/compiler.ts";
import { endOfImports, typePrefix } from "./compile/module_function.ts";
import { isTypeScript } from "./compiler_options.ts";
import { requireReexports } from "./entry_points.ts";
import { importBlob } from "./import_blob.ts";
import {
  checkNames,
  loadedModule,
  namespaceOf,
  type RunningModule,
  shareNames,
} from "./module_exports.ts";
import { isPath, isScript, ownFiles } from "./own_files.ts";
import type { ModuleFiles } from "./pinned.ts";
import { isInstalled, realPath } from "./project.ts";
import { isRemote, type Resolved, Resolver, urlOf, withPlace } from "./resolver.ts";
import type { Rewriter } from "./rewriter.ts";
import type { Runtime } from "./runtime.ts";

export interface RunnerOptions {
  /** Texts that take the place of files. */
  readonly files?: ModuleFiles;
  /** Whether the runtime or the runner runs each file, by its real path. The runner adds its own. */
  readonly loaders?: Map<string, "runtime" | "runner">;
  /** The runner whose instance of a file is used, if that is another one. */
  readonly ownerOf?: (file: string) => Runner | undefined;
}

/** The steps of a load. Unlike an async function, they let other code run only where they must wait. */
type Steps<T> = Generator<Promise<unknown>, T, unknown>;

/** A module of the runner's. */
type OwnModule = RunningModule & Module;

/** How a module is asked for. `require` cannot wait. */
interface Request {
  readonly isSync: boolean;
  readonly rewriter?: Rewriter | undefined;
  /** The `type` of the import. */
  readonly type?: string | undefined;
  /** A query makes another instance of a module. */
  readonly query?: string | undefined;
  /** The module that asks. CommonJS without a `module.parent` takes itself for the main program. */
  readonly parent?: Module;
}

// Installed packages run once in a process, and are never reloaded.
const packages = new Map<string, RunningModule>();
/** The namespaces of the ES modules that the runtime has loaded, by URL. */
const namespaces = new Map<string, object>();

export class Runner {
  readonly #runtime: Runtime;
  readonly #options: RunnerOptions;
  readonly #compiler: Compiler;
  /** The modules, by real path. */
  readonly #modules = new Map<string, RunningModule>();
  /** What each `require` has found, by the file that calls it and the specifier. */
  readonly #required = new Map<string, RunningModule>();
  #resolver: Resolver;
  /**
   * The queue of imports. They take turns until their modules have begun, so an unfinished module is always in a cycle.
   */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(runtime: Runtime, options: RunnerOptions = {}) {
    this.#runtime = runtime;
    this.#options = options;
    this.#compiler = new Compiler(runtime);
    this.#resolver = new Resolver(options.files);
  }

  /** Runs a file, unless it has run, and returns its exports. */
  import(file: string, rewriter?: Rewriter): Promise<{ default?: unknown }> {
    // A package may have been installed, or another tsconfig.json given.
    this.#resolver = new Resolver(this.#options.files);
    return this.#import(() => ({ module: file }), { isSync: false, rewriter });
  }

  /** A runner that runs anew the user's files that `isCopied` accepts, and shares all others with this one. */
  copy(isCopied: (file: string) => boolean): Runner {
    return new Runner(this.#runtime, { ownerOf: (file) => isCopied(file) ? undefined : this });
  }

  async #import(find: () => Resolved, request: Request): Promise<object> {
    const begun = this.#turn.then(async () => {
      const steps = this.#load(find(), request);
      let step = steps.next();
      while (!step.done) {
        step = await step.value.then((value) => steps.next(value), (error) => steps.throw(error));
      }
      return step.value;
    });
    this.#turn = begun.catch(() => {});
    const module = await begun;
    await module.pending;
    return namespaceOf(module);
  }

  *#load(target: Resolved, request: Request): Steps<RunningModule> {
    const { module: file, external } = target;
    const resolver = this.#resolver;
    if (file === undefined) return yield* this.#loadExternal(external, request);
    if (request.type === "text") return loadedModule({ default: resolver.requireText(file) }, true);
    if (request.type === "bytes") return loadedModule({ default: Deno.readFileSync(file) }, true);
    if (this.#isForRuntime(file)) {
      const isEs = /\.(?:m?[jt]s|wasm)$/.test(file) && !resolver.isCommonJs(file);
      if (isEs) return yield* this.#loadExternal(urlOf(file), request);
      return loadedModule(nodeModule.createRequire(file)(file), false);
    }
    const owner = this.#options.ownerOf?.(file);
    if (owner !== undefined) return yield* owner.#load(target, request);
    const modules = resolver.isPackaged(file) ? packages : this.#modules;
    const key = realPath(file) + (request.query ?? "");
    if (!modules.has(key) && !request.isSync && isScript(file) && !this.#compiler.has(file)) {
      yield this.#prepare(file, request.rewriter);
    }
    const known = modules.get(key);
    if (known !== undefined) return known;
    this.#options.loaders?.getOrInsert(key, "runner");
    if (file.endsWith(".json")) {
      return modules.getOrInsert(key, loadedModule(resolver.requireJson(file), false));
    }
    const script = this.#compiler.scriptOf(file, resolver);
    const own = { loaded: false, hasEsExports: script.hasEsExports, filename: file };
    const module = Object.assign(
      new nodeModule(file, request.parent),
      loadedModule({}, false),
      own,
    );
    modules.set(key, module);
    try {
      yield* this.#run(file, script, module, request.isSync);
    } catch (error) {
      modules.delete(key);
      throw error;
    }
    module.pending?.catch(() => modules.delete(key));
    return module;
  }

  /** Runs a file. As in an ES module, its imports begin in order, and its own code runs when all have ended. */
  *#run(file: string, script: CompiledScript, module: OwnModule, isSync: boolean): Steps<void> {
    if (script.isAsync && isSync) throw new Error(cannotRequire(file));
    const { read, placeOf } = this.#resolver;
    requireReexports(file, read(file) ?? "");
    const body = script.instantiate(...this.#scopeOf(file, module)).call(module.exports);
    const awaited: RunningModule[] = [];
    let exports: unknown;
    for (const each of script.imports) {
      const step = body.next(exports);
      if (step instanceof Promise) yield step;
      if (each.specifier === endOfImports) break;
      const [prefix = "", type] = typePrefix.exec(each.specifier) ?? [];
      const specifier = each.specifier.slice(prefix.length);
      const request = { isSync, type, query: queryOf(specifier), parent: module };
      const target = this.#resolve(specifier, file, "import");
      const imported = yield* this.#load(target, request);
      const readImported = () => (target.module && read(target.module)) ?? "";
      checkNames(module, each, imported, readImported, (name) => placeOf(name, file));
      awaited.push(...awaitedFor(module, imported));
      exports = each.kind === "whole" ? namespaceOf(imported) : imported.exports;
    }
    if (awaited.length > 0 && isSync) throw new Error(cannotRequire(file));
    shareNames(module);
    runAfter(awaited, body, module);
  }

  *#loadExternal(specifier: string, { isSync }: Request): Steps<RunningModule> {
    const require = nodeModule.createRequire(import.meta.url);
    if (specifier === "node:module") return loadedModule(this.#nodeModule, false);
    if (specifier.startsWith("node:")) return loadedModule(require(specifier), false);
    const url = this.#urlOf(specifier);
    if (!namespaces.has(url) && !isSync) yield importByRuntime(url);
    return loadedModule(namespaces.get(url) ?? require(fromFileUrl(url)), true);
  }

  /** Compiles a file and all that it seems to import. Also imports the runtime's ES modules that they may `require`. */
  async #prepare(first: string, rewriter?: Rewriter): Promise<void> {
    const { loaders } = this.#options;
    const resolver = this.#resolver;
    const externals = new Set<string>();
    const follow = (specifier: string, importer: string) => {
      const { module, external = "" } = this.#resolve(specifier, importer, "import");
      if (module === undefined && !URL.canParse(external)) externals.add(this.#urlOf(external));
      const isOpen = module !== undefined && !this.#compiler.has(module);
      return isOpen && !this.#isForRuntime(module) ? module : undefined;
    };
    const files = ownFiles(first, follow, resolver.read);
    for (const file of files.keys()) loaders?.getOrInsert(realPath(file), "runner");
    const mayRequire = files.values().some(({ text }) => /\brequire\b/.test(text));
    const imported = [...loaders ?? []].filter(([, loader]) => mayRequire && loader === "runtime");
    await Promise.all([
      this.#compiler.prepare([...files.keys()].filter(isScript), resolver, rewriter),
      ...Array.from(externals, (url) => importByRuntime(url).catch(() => {})),
      ...imported.map(([file]) => importDeferred(urlOf(file)).catch(() => {})),
    ]);
  }

  #isForRuntime(file: string): boolean {
    if (/\.(?:node|wasm)$/.test(file)) return true;
    if (!isInstalled(file) || isRemote(file) || isTypeScript(file)) {
      return this.#options.loaders?.get(realPath(file)) === "runtime";
    }
    return this.#runtime.findsImportsOf(file, this.#resolver);
  }

  #urlOf(specifier: string): string {
    return URL.canParse(specifier) ? specifier : this.#runtime.urlOf(specifier);
  }

  /**
   * Resolves a specifier.
   * @throws {Error} with the place of the import, and the code that Node gives.
   */
  #resolve(specifier: string, importer: string, how: "import" | "require"): Resolved {
    const resolver = this.#resolver;
    // `require` takes a path, and no URL.
    const isFile = how === "require" && isPath(specifier) && !isRemote(importer) &&
      /[#?%]/.test(specifier);
    const name = isFile ? toFileUrl(resolve(dirname(importer), specifier)).href : specifier;
    const conditions = how === "import" ? this.#runtime.conditions : [];
    try {
      return resolver.requireModule(name, importer, ["node", how, ...conditions]);
    } catch (error) {
      const code = how === "import" ? "ERR_MODULE_NOT_FOUND" : "MODULE_NOT_FOUND";
      const message = withPlace(error, resolver.placeOf(specifier, importer));
      // Packages look for this text to tell an optional dependency that is missing.
      const start = how === "require" ? `Cannot find module '${specifier}'. ` : "";
      throw Object.assign(new Error(start + message), { code });
    }
  }

  /** The variables of CommonJS, `import.meta` and `import()`, for one module. */
  #scopeOf(file: string, module: OwnModule): unknown[] {
    const url = urlOf(file);
    const locate = (specifier: string) => {
      if (isPath(specifier)) return new URL(specifier, url).href;
      const { module, external } = this.#resolve(specifier, file, "import");
      return module === undefined ? this.#urlOf(external) : urlOf(module);
    };
    const folder = dirname(file);
    const meta = { url, filename: file, dirname: folder, main: false, resolve: locate };
    const importLater = (name: unknown, options?: ImportCallOptions) => {
      const request = { isSync: false, type: options?.with?.type, query: queryOf(String(name)) };
      const find = () => this.#resolve(String(name), file, "import");
      return this.#import(find, { ...request, parent: module });
    };
    const require = this.#requireOf(file, module);
    Object.assign(module, { require, paths: require.resolve.paths("package") });
    return [module.exports, require, module, file, folder, meta, importLater];
  }

  #requireOf(file: string, parent: Module = new nodeModule(file)): NodeJS.Require {
    const runtimes = nodeModule.createRequire(isRemote(file) ? import.meta.url : file);
    const load = (specifier: string): RunningModule => {
      const target = this.#resolve(specifier, file, "require");
      const step = this.#load(target, { isSync: true, parent }).next();
      if (step.done && (step.value.loaded || !step.value.pending)) return step.value;
      throw new Error(cannotRequire(specifier));
    };
    const require = (specifier: string) => {
      const key = `${file}\0${specifier}`;
      // Loading reads files, which the simulator forbids in a handler. But a module may be required lazily.
      const module = this.#required.get(key) ?? outsideHandlers(() => load(specifier));
      if (module.loaded) this.#required.set(key, module);
      return module.exports;
    };
    const locate = (specifier: string, options?: { paths?: string[] }) => {
      const { module } = options ? {} : this.#resolve(specifier, file, "require");
      return module === undefined ? runtimes.resolve(specifier, options) : realPath(module);
    };
    Object.assign(locate, runtimes.resolve);
    return Object.assign(require, runtimes, { resolve: locate, cache: this.#cache });
  }

  /** `require.cache`. A user's file that is deleted from it is read and run again. */
  readonly #cache = new Proxy(nodeModule.createRequire(import.meta.url).cache, {
    get: (all, file: string) => this.#modules.get(file) ?? all[file],
    deleteProperty: (all, file: string) => {
      if (!this.#modules.delete(file)) return delete all[file];
      this.#options.files?.delete(file);
      this.#compiler.forget(file);
      this.#required.clear();
      return true;
    },
  });

  /** `node:module`, whose `createRequire` must find the same instances as an import. */
  readonly #nodeModule = new Proxy(nodeModule, {
    get: (all, name) =>
      name === "createRequire"
        ? (from: string | URL) => this.#requireOf(callerAt(String(from)))
        : Reflect.get(all, name),
  });
}

async function importByRuntime(url: string): Promise<void> {
  const imported = url.startsWith("blob:") ? importBlob(url) : import(/* @vite-ignore */ url);
  namespaces.set(url, await imported);
}

/**
 * Loads a module that runs when its namespace is first used. Deno's own `require` would wait for the
 * lock of its module graph, which an import in progress may hold for ever.
 */
async function importDeferred(url: string): Promise<void> {
  const code = `import defer * as all from ${JSON.stringify(url)}; export default [all];`;
  const { default: found } = await importBlob(`data:text/javascript,${encodeURIComponent(code)}`);
  namespaces.getOrInsert(url, (found as [object])[0]);
}

/** The file that `createRequire` is given. A folder stands for any file in it. */
const callerAt = (place: string): string =>
  (place.startsWith("file:") ? fromFileUrl(place) : place).replace(/[\\/]$/, "$&index.js");

const queryOf = (specifier: string): string | undefined =>
  isPath(specifier) ? /[?#].*/.exec(specifier)?.[0] : undefined;

const cannotRequire = (name: string): string =>
  `Cannot require ${name}: it or one of its imports awaits at its top level; use import()`;
