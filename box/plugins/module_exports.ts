// What an importer sees of a module's exports, by Node's rules.

import type { StaticImport } from "./compile/module_function.ts";

/** A module that has begun to run. Its own code knows this object as `module`. */
export interface RunningModule {
  exports: unknown;
  /** Whether it has run to its end. */
  loaded: boolean;
  /** False for CommonJS and JSON, whose default export is all of `exports`. */
  readonly hasEsExports: boolean;
  /** Its re-exports that lead to no value, as those of types do. */
  readonly absent: Set<string>;
  /** The modules in an import cycle with this one, found while their own imports were still being loaded. */
  readonly importers: Set<RunningModule>;
  /** The modules that have `export *` of it, and whose names must follow when it gets more. */
  readonly reexporters: Set<RunningModule>;
  /** Settles when it has ended, if it waits for a top-level `await`. */
  pending?: Promise<unknown> | undefined;
}

export function loadedModule(exports: unknown, hasEsExports: boolean): RunningModule {
  return {
    exports: hasEsExports ? viewOf(objectOf(exports)) : exports,
    loaded: true,
    hasEsExports,
    absent: new Set(),
    importers: new Set(),
    reexporters: new Set(),
  };
}

/** A module's exports as an object. CommonJS may export any value. */
const objectOf = (exports: unknown): object =>
  (typeof exports === "object" || typeof exports === "function") && exports || {};

/** A view of the exports with `__esModule`, since compiled code takes `default` only from such an object. */
function viewOf(exports: object): object {
  const view = Object.defineProperty({}, "__esModule", { value: true });
  addNames(view, exports, Object.keys(exports));
  return view;
}

/** Gives `view` a live getter for each of the names that it lacks, and tells whether there were any. */
function addNames(view: object, exports: object, names: readonly string[]): boolean {
  const added = names.filter((name) => !Object.hasOwn(view, name));
  for (const name of added) {
    const get = () => Reflect.get(exports, name);
    Object.defineProperty(view, name, { get, enumerable: true, configurable: true });
  }
  return added.length > 0;
}

/** The namespace object that `import()` and `import * as` give. */
export function namespaceOf({ exports, hasEsExports }: RunningModule): object {
  if (hasEsExports) return objectOf(exports);
  const view = viewOf(objectOf(exports));
  // Inherited names count too, such as the methods of an instance, or those that are added later.
  Object.defineProperty(view, "default", { value: exports, enumerable: true });
  return Object.setPrototypeOf(view, objectOf(exports));
}

/**
 * Passes a module's new names on to its re-exporters. In an import cycle, `export *` may run before it has them all.
 */
export function shareNames({ exports, reexporters }: RunningModule): void {
  const names = Object.keys(objectOf(exports)).filter((name) => name !== "default");
  for (const each of reexporters) {
    if (addNames(objectOf(each.exports), objectOf(exports), names)) shareNames(each);
  }
}

/** Whether a module's imports have all begun. */
export const hasBegun = ({ loaded, pending }: RunningModule): boolean =>
  loaded || pending !== undefined;

/**
 * Compares one import with the names that `module` has, and notes the re-exports that lead nowhere.
 *
 * @param read Gives the text of `module`. CommonJS may assign a name after it has been loaded.
 * @throws {SyntaxError} if its code reads a name that `module` lacks.
 */
export function checkNames(
  importer: RunningModule,
  { specifier, used, passed, kind }: StaticImport,
  module: RunningModule,
  read: () => string,
  placeOf: (name: string) => string,
): void {
  if (kind === "star") module.reexporters.add(importer);
  // In an import cycle, a module may not have all its names yet.
  if (![module, ...module.importers].every(hasBegun)) return;
  const isInCommonJs = (name: string) =>
    name === "default" || new RegExp(`\\bexports\\.${RegExp.escape(name)}\\s*=`).test(read());
  const lacks = (name: string) =>
    (!(name in objectOf(module.exports)) || module.absent.has(name)) &&
    (module.hasEsExports || !isInCommonJs(name));
  const missing = used.find(lacks);
  if (missing !== undefined) {
    const what = `The requested module '${specifier}' does not provide an export named`;
    throw new SyntaxError(`${what} '${missing}' at ${placeOf(missing)}`);
  }
  for (const [alias, name] of passed) if (lacks(name)) importer.absent.add(alias);
  for (const name of kind === "star" ? module.absent : []) importer.absent.add(name);
}
