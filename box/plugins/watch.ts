// Watches the files of modules, and reloads a module when they change. One that cannot be loaded
// changes nothing; the next change of one of its files triggers the next attempt.

import { messageOf } from "../../core/error.ts";
import { FileWatch, type FileWatchOptions } from "../file_watch.ts";
import { BundleError } from "./load_error.ts";
import type { Version } from "./version.ts";

/** What to watch, and what to do on a change. */
export interface PluginWatchOptions<T extends Version>
  extends Pick<FileWatchOptions, "lost" | "quietMs"> {
  /** The running modules, by any names. */
  readonly modules: ReadonlyMap<string, T>;
  /** Reads the current version of a module. */
  readonly read: (file: string, name: string) => Promise<T>;
  /** The unchanged modules that must be reloaded with the changed ones. Default: none. */
  readonly dependents?: (changed: readonly string[], all: ReadonlyMap<string, T>) => string[];
  /** Replaces a running module. Those that are reloaded together have one number, from 1, and are all in `due`. */
  readonly replace: (
    name: string,
    version: T,
    reload: number,
    due: ReadonlyMap<string, T>,
  ) => Promise<void>;
  /** Reports why a module could not be read or replaced; the old one keeps running. */
  readonly failed: (name: string, reason: string) => void;
}

/** Watches modules until the result is disposed. */
export function watchModules<T extends Version>(options: PluginWatchOptions<T>): AsyncDisposable {
  /** The latest version of each module, even a refused one: only a different version is worth another attempt. */
  const versions = new Map(options.modules);
  /** The last error of each module that cannot be read, so that it is reported only once. */
  const unread = new Map<string, { reason: string; inputs: readonly string[] }>();
  let reloads = 0;

  async function hasChanged(name: string, { file, content }: T): Promise<boolean> {
    try {
      const version = await options.read(file, name);
      versions.set(name, version);
      unread.delete(name);
      return version.content !== content;
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== unread.get(name)?.reason) options.failed(name, reason);
      unread.set(name, { reason, inputs: error instanceof BundleError ? error.inputs : [] });
      return false;
    }
  }

  return new FileWatch({
    ...options,
    files: () => [...versions.values(), ...unread.values()].flatMap(({ inputs }) => inputs),
    async check(closed) {
      const changed: string[] = [];
      for (const [name, version] of versions) {
        if (await hasChanged(name, version)) changed.push(name);
      }
      if (changed.length === 0) return;
      const names = new Set([...changed, ...options.dependents?.(changed, versions) ?? []]);
      const due = new Map(versions.entries().filter(([name]) => names.has(name)));
      reloads++;
      for (const [name, version] of due) {
        if (closed.aborted) return;
        await options.replace(name, version, reloads, due)
          .catch((error) => options.failed(name, messageOf(error)));
      }
    },
  });
}
