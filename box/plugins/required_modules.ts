// Lets `require` run ES modules. Deno's own `require` loads them without the hooks, which their
// imports may need. And for a module outside node_modules, Deno 2.9.5 blocks until it has the lock
// of its module graph, which an import in progress may hold for ever. So they are loaded ahead of
// time, without being run.

import Module from "node:module";
import { dirname, join, resolve } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { importBlob } from "./import_blob.ts";
import { isScript } from "./own_files.ts";
import { realPath } from "./project.ts";

// The runtime has one list of modules for the whole process, so this state is global too.
/** The modules that are loaded, by URL, each with its deferred namespace if it has one. */
const loaded = new Map<string, object | undefined>();
/** What `require` has returned for them. */
const views = new Map<string, unknown>();
let starters = 0;

export const dataUrl = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;

/** Loads an ES module and its imports, and runs none. Returns false if that fails, which its import then reports. */
export async function loadOnly(url: string): Promise<boolean> {
  // The runtime loads both before it runs the first, whose throw keeps the second from running.
  const code = `import "data:text/javascript,throw 0"; import ${JSON.stringify(url)};`;
  return await import(dataUrl(code)).catch((thrown) => thrown) === 0;
}

/** Lets `require` run a module that the runtime has loaded with all its imports. */
export function markLoaded(url: string): void {
  loaded.getOrInsert(url, undefined);
}

/** Runs the loaded module's imports that have a top-level `await`, for which `require` could not wait. */
export async function runAwaitingImports(url: string): Promise<void> {
  const code = `import defer * as all from ${JSON.stringify(url)}; export default [all];`;
  const [all] = (await importBlob(dataUrl(code)).catch(() => {}))?.default as object[] ?? [];
  if (all !== undefined) loaded.set(url, all);
}

/**
 * Runs a loaded module unless it has begun to run, and returns what `require` gives for it.
 * Returns undefined if the runtime must run the file itself.
 */
export function requireLoaded(url: string): { readonly exports: unknown } | undefined {
  if (!loaded.has(url)) return undefined;
  const deferred = loaded.get(url);
  const all = deferred !== undefined && runDeferred(deferred) ? deferred : runNow(url);
  if (!("module.exports" in all)) {
    return { exports: views.getOrInsertComputed(url, () => viewOf(all)) };
  }
  // The runtime takes a file without imports and exports for CommonJS, and imports it through a
  // module that requires it. This throws if that module is the caller.
  return unlessThrown(() => ({ exports: Reflect.get(all, "module.exports") }));
}

/** Using a deferred namespace runs its module. Returns false in a circle, where that cannot be done. */
function runDeferred(all: object): boolean {
  try {
    Reflect.ownKeys(all);
    return true;
  } catch (error) {
    if (error instanceof TypeError && error.message.startsWith("Deferred module")) return false;
    throw error;
  }
}

/** Returns a module's namespace. With code of its own, Deno's `_compile` needs no lock, and allows a circle. */
function runNow(url: string): object {
  const starter = new Module("");
  const code = `export * as all from ${JSON.stringify(url)};`;
  const name = resolve(`/ovid-require-${++starters}.mjs`);
  Reflect.get(starter, "_compile").call(starter, code, name, "module", true);
  return starter.exports.all;
}

/** Compiled code takes `default` only from an object with `__esModule`. Getters keep the exports live. */
function viewOf(all: object): object {
  if (!("default" in all)) return all;
  const view = Object.defineProperty({}, "__esModule", { value: true, configurable: true });
  for (const name of Object.getOwnPropertyNames(all)) {
    Object.defineProperty(view, name, {
      enumerable: true,
      configurable: true,
      get: () => Reflect.get(all, name),
      // A test may replace a function.
      set: (value) => Object.defineProperty(view, name, { value, writable: true }),
    });
  }
  return view;
}

const writtenRequire = /(?<![\w$.])require\s*\(\s*(["'`])([^"'`$\n]*)\1\s*\)/g;
const computedRequire =
  /(?<![\w$.])require\s*\((?!\s*(["'`])[^"'`$\n]*\1\s*\))\s*(?:["'`](\.\.?\/[^"'`$\n]*))?/g;

/** The specifiers that a text seems to require. */
export const requiredIn = (text: string): string[] =>
  Array.from(text.matchAll(writtenRequire), ([, , specifier = ""]) => specifier);

/** The most scripts in a folder that are loaded because a computed name may mean one of them. */
const guessedMax = 200;

/**
 * The scripts that a `require` with a computed name may mean: those below the folder with which the
 * name begins, as in `./mails/${name}`.
 *
 * @param orOwnFolder Whether a name without such a folder may mean the scripts below the file's own.
 */
export function guessRequired(file: string, text: string, orOwnFolder: boolean): string[] {
  const folders = text.matchAll(computedRequire).flatMap(([, , start]) => {
    if (start === undefined && !orOwnFolder) return [];
    const folder = start?.replace(/[^/]*$/, "") ?? "";
    return [file, realPath(file)].map((place) => join(dirname(place), folder));
  });
  return [...new Set(folders)].flatMap((folder) => scriptsBelow(folder).take(guessedMax).toArray());
}

/** The nearest come first. */
function* scriptsBelow(root: string): Generator<string, void> {
  const folders = [root];
  for (const folder of folders) {
    for (const { name, isDirectory } of unlessThrown(() => [...Deno.readDirSync(folder)]) ?? []) {
      if (name.startsWith(".") || name === "node_modules") continue;
      if (!isDirectory && isScript(name) && !/\.d\.[cm]?ts$/.test(name)) yield join(folder, name);
      if (isDirectory && folders.length < guessedMax) folders.push(join(folder, name));
    }
  }
}
