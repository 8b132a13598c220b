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
  bundle: PluginBundle;
  /** Includes the files of the latest attempt, since one of them may have made it fail. */
  inputs: ReadonlySet<string>;
  /** The last error, so that it is reported only once. */
  failure: string | undefined;
}

/** Watches plugins until it is disposed. */
export class PluginWatch implements AsyncDisposable {
  readonly #options: WatchOptions;
  readonly #watched: Map<string, Watched>;
  readonly #files: FileWatch;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#watched = new Map(
      Array.from(options.plugins, ([type, bundle]) => [
        type,
        { bundle, inputs: new Set(bundle.inputs), failure: undefined },
      ]),
    );
    this.#files = new FileWatch({
      ...options,
      files: () => [...this.#watched.values()].flatMap(({ inputs }) => [...inputs]),
      check: (closed) => this.#checkFiles(closed),
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#files[Symbol.asyncDispose]();
  }

  async #checkFiles(closed: AbortSignal): Promise<void> {
    for (const [type, watched] of this.#watched) {
      if (closed.aborted) return;
      try {
        const bundle = await this.#options.bundle(watched.bundle.file, type);
        watched.inputs = new Set(bundle.inputs);
        const { code, map } = watched.bundle;
        watched.failure = undefined;
        if (bundle.code === code && bundle.map === map) continue;
        // Also if it is refused: only a different bundle is worth another attempt.
        watched.bundle = bundle;
        await this.#options.replace(type, bundle);
      } catch (error) {
        if (error instanceof BundleError) {
          watched.inputs = new Set([...watched.inputs, ...error.inputs]);
        }
        const reason = messageOf(error);
        if (reason !== watched.failure) this.#options.failed(type, reason);
        watched.failure = reason;
      }
    }
  }
}
