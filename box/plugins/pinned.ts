// The texts of the modules that this process runs. A box that restarts itself loads them in place
// of their files, which may by then hold code that has not been checked or deployed.

import type { OwnFile } from "./own_files.ts";

/** A module and the user's files that it imports, by their paths. */
export type ModuleFiles = Map<string, OwnFile>;

/** The pinned files of each module, by its path. */
export type PinnedModules = ReadonlyMap<string, ModuleFiles>;

// The runtime has one list of modules for the whole process, so this state is global too.
let inherited: PinnedModules | undefined;
let listener: ((module: string, files: ModuleFiles) => void) | undefined;

/** Makes loaders use these modules in place of their files, or the files again if undefined. */
export function loadFromPinned(modules: PinnedModules | undefined): void {
  inherited = modules;
}

/** The texts from which a module must be loaded, if it is pinned. */
export const pinnedFiles = (module: string): ModuleFiles | undefined => inherited?.get(module);

/** Sets the function that gets the texts of each module that the box begins to run. */
export function onPin(take: typeof listener): void {
  listener = take;
}

export function pin(module: string, files: ModuleFiles): void {
  listener?.(module, files);
}
