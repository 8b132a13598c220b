// Loads a user's module before it runs, together with the ES modules that it may require.
//
// Loading runs nothing, with two exceptions. One is in setup_imports.ts. The other is
// `export * from` a CommonJS file, which needs the names that only running that file tells. It then
// runs early, after the CommonJS files that were found before it, since one of them may set up its
// environment.

import { createRequire } from "node:module";
import { isAbsolute, join } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import { compilerOfFile } from "./module_urls.ts";
import { isScript } from "./own_files.ts";
import { expectRequire } from "./require.ts";
import {
  guessRequired,
  loadOnly,
  markLoaded,
  requiredIn,
  runAwaitingImports,
} from "./required_modules.ts";
import { isOvids, type Resolver } from "./resolver.ts";
import { filesToRunFirst, type ResolvedImports } from "./setup_imports.ts";

/** One call of {@linkcode loadAhead}. */
interface Load {
  /** The scripts whose calls of `require` are looked at, each with whether it is only a guess that it runs. */
  readonly scripts: Map<string, boolean>;
  /** The scripts that have been looked at. */
  readonly seen: Set<string>;
  /** The CommonJS files that ES modules import, in the order in which they were found. */
  readonly commonJs: Set<string>;
  readonly graph: ResolvedImports;
  /** The user's ES modules that the hooks have loaded for the present module. */
  esModules: string[];
  /** The exports of the files that have run early. */
  readonly ran: Map<string, unknown>;
  /** The file that has to run before the loading can go on. */
  early: string | undefined;
  /** Whether the modules that are being loaded are only a guess, for which nothing may run. */
  isGuess: boolean;
}

/** The call that waits for the runtime. The hooks are those of the whole process, so calls take turns. */
let current: Load | undefined;
let turns: Promise<unknown> = Promise.resolve();

/**
 * Leaves the errors of loading to the import that follows.
 *
 * @param scripts The user's scripts that the module imports.
 * @throws what a CommonJS file throws that has to run early.
 */
export async function loadAhead(url: string, scripts: readonly string[]): Promise<void> {
  const load: Load = {
    scripts: new Map(scripts.map((file) => [file, false])),
    seen: new Set(),
    commonJs: new Set(),
    graph: new Map(),
    esModules: [],
    ran: new Map(),
    early: undefined,
    isGuess: false,
  };
  const isLoaded = await loadModule(load, url, false);
  await loadRequired(load);
  if (isLoaded) runAll(load, filesToRunFirst(url, load.graph, [...load.commonJs]));
}

/** Takes note of what a specifier in a user's ES module means. */
export function noteImport(parentUrl: string, specifier: string, url: string): void {
  current?.graph.getOrInsert(parentUrl, new Map()).set(specifier, url);
}

/** Takes note of a CommonJS file that an ES module imports. */
export function noteCommonJs(file: string): void {
  if (current === undefined) return;
  if (!current.isGuess) current.commonJs.add(file);
  current.scripts.getOrInsert(file, current.isGuess);
}

/** Takes note of a user's ES module, which a `require` with a computed name may mean too. */
export function noteEsModule(url: string): void {
  current?.esModules.push(url);
}

/**
 * Returns the exports of a CommonJS file that is being loaded.
 *
 * @throws {Error} if `loadAhead` will run the file, and load again. Its `require` may need that.
 */
export function runEarly(file: string): unknown {
  if (current === undefined) return createRequire(file)(file);
  if (current.ran.has(file)) return current.ran.get(file);
  current.early ??= file;
  throw new Error(`${file} has not run yet`);
}

async function loadModule(load: Load, url: string, isGuess: boolean): Promise<boolean> {
  const esModules = [url];
  for (;;) {
    const turn = turns.then(() => {
      current = Object.assign(load, { esModules, early: undefined, isGuess });
      return loadOnly(url).finally(() => current = undefined);
    });
    turns = turn;
    const isDone = await turn;
    const { early } = load;
    if (isDone) esModules.forEach(markLoaded);
    if (early === undefined || isGuess) return isDone;
    const files = [...load.commonJs];
    await loadRequired(load);
    runAll(load, [...files.slice(0, Math.max(0, files.indexOf(early))), early]);
  }
}

function runAll({ ran }: Load, files: readonly string[]): void {
  for (const file of files) ran.getOrInsertComputed(file, () => createRequire(file)(file));
}

async function loadRequired(load: Load): Promise<void> {
  for (const [file, isGuess] of load.scripts) {
    if (load.seen.has(file)) continue;
    load.seen.add(file);
    const { resolver } = compilerOfFile(file);
    const text = resolver.read(file) ?? "";
    if (!text.includes("require")) continue;
    const isOwn = !resolver.isPackaged(file);
    const follows = isOwn || mayUseOvid(resolver, file);
    const add = async (module: string, isGuess: boolean): Promise<void> => {
      if (!isAbsolute(module) || !isScript(module)) return;
      const url = expectRequire(module);
      if (follows && (url === undefined || !resolver.isPackaged(module))) {
        load.scripts.getOrInsert(module, isGuess);
      }
      if (url === undefined || !await loadModule(load, url, isGuess)) return;
      if (!isGuess && !resolver.isPackaged(module)) await runAwaitingImports(url);
    };
    // This also takes the file that it finds into the generation of `file`.
    const find = (specifier: string) =>
      unlessThrown(() => createRequire(file).resolve(specifier)) ?? "";
    for (const specifier of requiredIn(text)) {
      const module = find(specifier);
      const ovids = isOvids(specifier) ? expectRequire(module) : undefined;
      await (ovids === undefined ? add(module, isGuess) : loadModule(load, ovids, true));
    }
    const guessed = isOwn ? guessRequired(file, text, !isGuess && resolver.isCommonJs(file)) : [];
    for (const module of guessed) await add(find(module), true);
  }
}

/** Reading all files of every package would double the time to load them, and few need the hooks. */
function mayUseOvid(resolver: Resolver, file: string): boolean {
  const folder = resolver.packageFolder(file);
  return folder !== undefined &&
    resolver.projects.dependencies(join(folder, "package.json")).includes("ovid");
}
