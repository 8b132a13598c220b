// Watches the files of plugins, and reloads a plugin when they change. A plugin that cannot be bundled or loaded
// changes nothing; the next change of one of its files triggers the next attempt.

import { messageOf } from "../../core/error.ts";
import { FileWatch, type FileWatchOptions } from "../file_watch.ts";
import { BundleError, type PluginBundle } from "./bundle.ts";

/** What to watch, and what to do on a change. */
export interface WatchOptions extends Pick<FileWatchOptions, "lost" | "quietMs"> {
  /** The running plugins, by type name. */
  readonly plugins: ReadonlyMap<string, PluginBundle>;
  /** Bundles the current version of a plugin. */
  readonly bundle: (file: string, type: string) => Promise<PluginBundle>;
  /** Replaces the running plugin by its new version. */
  readonly replace: (type: string, bundle: PluginBundle) => Promise<void>;
  /** Reports why a plugin could not be bundled or replaced; the old one keeps running. */
  readonly failed: (type: string, reason: string) => void;
}

interface Watched {
  readonly type: string;
  bundle: PluginBundle;
  /** Includes the files of the latest attempt, since one of them may have made it fail. */
  inputs: readonly string[];
  /** The last error, so that it is reported only once. */
  failure: string | undefined;
}

/** Watches plugins until the result is disposed. */
export function watchBundles(options: WatchOptions): AsyncDisposable {
  const all = Array.from(
    options.plugins,
    ([type, bundle]): Watched => ({ type, bundle, inputs: bundle.inputs, failure: undefined }),
  );
  return new FileWatch({
    ...options,
    files: () => all.flatMap(({ inputs }) => inputs),
    async check(closed) {
      for (const watched of all) if (!closed.aborted) await reloadIfChanged(watched, options);
    },
  });
}

async function reloadIfChanged(watched: Watched, options: WatchOptions): Promise<void> {
  const { type, bundle: { file, code, map }, inputs } = watched;
  try {
    // It is kept also if it is refused: only a different bundle is worth another attempt.
    const bundle = watched.bundle = await options.bundle(file, type);
    watched.inputs = bundle.inputs;
    watched.failure = undefined;
    if (bundle.code !== code || bundle.map !== map) await options.replace(type, bundle);
  } catch (error) {
    if (error instanceof BundleError) watched.inputs = [...new Set([...inputs, ...error.inputs])];
    const reason = messageOf(error);
    if (reason !== watched.failure) options.failed(type, reason);
    watched.failure = reason;
  }
}
