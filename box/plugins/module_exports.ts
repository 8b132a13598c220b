// What an importer sees of a module's exports, by Node's rules.

import type { StaticImport } from "./compile/module_function.ts";

/** A module that has begun to run. Its own code knows this object as `module`. */
export interface RunningModule {
  exports: unknown;
  /** Whether it has run to its end. */
  loaded: boolean;
  /** Otherwise its default export is all of `exports`. */
  readonly hasEsExports: boolean;
  /** Its re-exports that lead to no value, as those of types do. */
  readonly absent: Set<string>;
  /** The modules that it imports and that had not ended by then, since they import it too. */
  readonly importers: Set<RunningModule>;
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
  };
}

/** CommonJS may export any value. */
const objectOf = (exports: unknown): object =>
  (typeof exports === "object" || typeof exports === "function") && exports || {};

/** Compiled code takes `default` only from an object with `__esModule`. Getters keep the exports live. */
function viewOf(exports: object, more: object = {}): object {
  const view = Object.defineProperty({}, "__esModule", { value: true });
  for (const name of Object.keys(exports).filter((name) => name !== "__esModule")) {
    const get = () => Reflect.get(exports, name);
    Object.defineProperty(view, name, { get, enumerable: true, configurable: true });
  }
  return Object.defineProperties(view, Object.getOwnPropertyDescriptors(more));
}

/** What `import()` gives. */
export function namespaceOf({ exports, hasEsExports }: RunningModule): object {
  return hasEsExports ? objectOf(exports) : viewOf(objectOf(exports), { default: exports });
}

/** What the compiled code of a static import gets. Plain CommonJS stays as it is, so that names can be added to it later. */
export function importedBy(module: RunningModule): unknown {
  return Reflect.get(objectOf(module.exports), "__esModule") ? namespaceOf(module) : module.exports;
}

/**
 * Notes the re-exports of `importer` that lead nowhere.
 *
 * @throws {SyntaxError} if its code reads a name that `module` lacks.
 */
export function checkNames(
  importer: RunningModule,
  { specifier, used, passed, isStar }: StaticImport,
  module: RunningModule,
  placeOf: (name: string) => string,
): void {
  // In a circle, a module may not have all its names yet.
  if (!module.loaded && module.pending === undefined) return;
  const lacks = (name: string) =>
    (name !== "default" || module.hasEsExports) &&
    (!(name in objectOf(module.exports)) || module.absent.has(name));
  const missing = used.find(lacks);
  if (missing !== undefined) {
    const what = `The requested module '${specifier}' does not provide an export named`;
    throw new SyntaxError(`${what} '${missing}' at ${placeOf(missing)}`);
  }
  for (const [alias, name] of passed) if (lacks(name)) importer.absent.add(alias);
  for (const name of isStar ? module.absent : []) importer.absent.add(name);
}
