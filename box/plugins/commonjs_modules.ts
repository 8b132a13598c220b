// The ES modules that stand for a CommonJS file. An ES module must name its exports before any code
// runs, but only running the file tells all of them. So there are two kinds:
//
// - The file's own module has the names that a lexer finds, as in Node.
// - Each importer gets a module in between, which adds the other names that it asks for.
//
// Both require the file in their bodies, so it runs in its turn among the imports.

import { createRequire } from "node:module";
import { initSync, parse } from "cjs-module-lexer";
import { unlessThrown } from "../../core/error.ts";

/** The export that takes the place of `import * as`: an object with all exports of the file. */
export const namespaceName = "ovid.namespace";

/** What one module takes from its CommonJS file. */
export interface Take {
  readonly file: string;
  readonly names: readonly string[];
  /** The import that fails if one of the names is missing. Without it, such a name is undefined. */
  readonly asked?: { readonly specifier: string; readonly place: string } | undefined;
}

/** A module of `require`. */
interface Required {
  readonly exports: unknown;
  readonly loaded: boolean;
}

const quote = JSON.stringify;

/** The global by which the code of these modules calls {@linkcode take}. */
const takeKey = "ovid.takeCommonJs";
const takeCall = `globalThis[Symbol.for("${takeKey}")]`;

const namespaces = new WeakMap<Required, object>();
/** What the modules do once a file has ended that they have imported while it ran. */
const waiting = new WeakMap<Required, (() => void)[]>();

/** For each file that a module is running now, the function that sets that module's exports. */
const starters = new Map<string, (module: Required) => void>();

/** The code of a file's own module. */
export function ownModuleCode(file: string, names: readonly string[]): string {
  return exportsCode({ file, names: [...new Set(["default", ...names])] });
}

/**
 * The code of the module between an importer and the file's own module at `url`.
 *
 * @param isSeenWhole Whether the importer sees every export, so that Ovid must add none of its own.
 */
export function inBetweenCode(url: string, extra: Take, isSeenWhole: boolean): string {
  const whole = quote({ file: extra.file, names: [namespaceName] });
  const mayAdd = !isSeenWhole && !extra.names.includes("then");
  return [
    `export * from ${quote(url)}; export { default } from ${quote(url)};`,
    exportsCode(extra),
    // `import()` takes a module with `then` for a promise, and so gives all exports of the file.
    mayAdd ? `export const then = (give) => ${takeCall}(${whole}, ([all]) => give(all));` : "",
  ].join("\n");
}

function exportsCode(wanted: Take): string {
  Reflect.set(globalThis, Symbol.for(takeKey), take);
  const variables = wanted.names.map((_, at) => `v${at}`);
  const exported = wanted.names.map((name, at) => `v${at} as ${quote(name)}`);
  return `${variables.map((each) => `var ${each};`).join("")} export { ${exported} };
${takeCall}(${quote(wanted)}, (values) => [${variables}] = values);`;
}

/** Runs a file unless it has run, and passes on its exports. In a circle, it does so again when the file has ended. */
function take({ file, names, asked }: Take, give: (values: unknown[]) => void): void {
  const require = createRequire(file);
  const giveAll = (module: Required) => give(names.map((name) => exportOf(module, name)));
  const starter = starters.getOrInsert(file, giveAll);
  let exports;
  try {
    exports = require(file);
  } finally {
    if (starter === giveAll) starters.delete(file);
  }
  // A file may remove itself from the cache.
  const module: Required = require.cache[require.resolve(file)] ?? { exports, loaded: true };
  const end = () => {
    const missing = names.find((name) => name !== namespaceName && !(name in exportsOf(module)));
    if (asked === undefined || missing === undefined) return giveAll(module);
    const what = `The requested module '${asked.specifier}' does not provide an export`;
    throw new SyntaxError(`${what} named '${missing}' at ${asked.place}`);
  };
  if (module.loaded) return end();
  // The module that has started the file is still waiting for it, and has no exports yet.
  for (const each of new Set([starter, giveAll])) each(module);
  waiting.getOrInsert(module, []).push(end);
}

/** Call this when `require` has run a file. */
export function noteLoaded(module: Required): void {
  for (const end of waiting.get(module) ?? []) end();
  waiting.delete(module);
}

function exportsOf({ exports }: Required): object {
  return (typeof exports === "function" || typeof exports === "object") && exports || {};
}

function exportOf(module: Required, name: string): unknown {
  if (name === "default") return module.exports ?? {};
  if (name === namespaceName) {
    return module.loaded
      ? namespaces.getOrInsertComputed(module, namespaceOf)
      : namespaceOf(module);
  }
  // As in Node, a getter that throws gives undefined.
  return name in exportsOf(module)
    ? unlessThrown(() => Reflect.get(exportsOf(module), name))
    : undefined;
}

function namespaceOf(module: Required): object {
  const namespace = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } });
  for (const name of ["default", ...namesOf(module.exports)].sort()) {
    namespace[name] = exportOf(module, name);
  }
  return Object.freeze(namespace);
}

/** The names that a file's `module.exports` has, once the file has run. */
export function namesOf(exports: unknown): string[] {
  return Object.keys(exports ?? {}).filter((name) => name !== "default" && !/^\d+$/.test(name));
}

/**
 * The names that a lexer finds in a file, and in those whose exports it passes on.
 *
 * @param codeOf Gives the JavaScript of a CommonJS file; undefined for any other.
 */
export function lexedNamesOf(
  first: string,
  codeOf: (file: string) => string | undefined,
): string[] {
  initSync();
  const names = new Set<string>();
  const files = new Set([first]);
  for (const file of files) {
    const { exports = [], reexports = [] } = unlessThrown(() => parse(codeOf(file) ?? "")) ?? {};
    for (const name of exports) names.add(name);
    for (const specifier of reexports) {
      files.add(unlessThrown(() => createRequire(file).resolve(specifier)) ?? file);
    }
  }
  return [...names];
}
