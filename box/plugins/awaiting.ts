// Runs a module's own code once the modules that it imports have ended, in the order that ECMAScript
// gives where some of them await at their top level.

import type { ModuleBody } from "./compile/compiler.ts";
import { hasBegun, type RunningModule } from "./module_exports.ts";

/** The modules that wait, each after its imports, and the function that runs each. */
const waiting = new Map<readonly RunningModule[], () => void>();

/**
 * The modules that `importer` must wait for because of one import. An import cycle that it is no part of counts as a
 * whole.
 */
export function awaitedFor(importer: RunningModule, imported: RunningModule): RunningModule[] {
  const circle = new Set([imported]);
  for (const each of circle) for (const other of each.importers) circle.add(other);
  const open = [...circle].filter((each) => !hasBegun(each));
  for (const each of open) importer.importers.add(each);
  return (open.length > 0 ? [imported] : [...circle])
    .filter(({ loaded, pending }) => !loaded && pending !== undefined);
}

/** Runs the rest of a module, at once if it need not wait. */
export function runAfter(
  awaited: readonly RunningModule[],
  body: ModuleBody,
  module: RunningModule,
): void {
  if (awaited.every(({ loaded }) => loaded)) return void (module.pending = run(body, module));
  module.pending = new Promise((resolve, reject) => {
    waiting.set(awaited, () => resolve(new Promise((end) => end(run(body, module)))));
    Promise.all(awaited.map(({ pending }) => pending)).catch((error) => {
      waiting.delete(awaited);
      reject(error);
    });
  });
}

function run(body: ModuleBody, module: RunningModule): Promise<void> | undefined {
  const step = body.next();
  if (!(step instanceof Promise)) return void (module.loaded = true);
  return step.then(() => {
    module.loaded = true;
    for (const [awaited, runNext] of waiting) {
      if (awaited.every(({ loaded }) => loaded) && waiting.delete(awaited)) runNext();
    }
  });
}
