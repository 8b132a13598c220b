// Loads the activities of `ovid box` into its activity process, and keeps their code for the processes that follow.

import { Pool } from "../../box/isolation/activity_process/pool.ts";
import type { PinnedModule, Program } from "../../box/isolation/activity_process/protocol.ts";
import type { RemoteLoader } from "../../admin/activities.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { type ActivityCode, remoteCode } from "../../box/devices/attempt.ts";
import type { PluginBundle } from "../../box/plugins/bundle.ts";
import { wantsDebugger } from "../../box/debugger.ts";
import { pinnedCommand, version } from "../shell/self.ts";
import { stopSignals } from "../shell/signals.ts";
import { textIfThere } from "../../box/if_there.ts";

export class RemoteModules implements AsyncDisposable {
  readonly pool: Pool;
  readonly #onUse: () => void;
  /** The latest of each file. Agents that name the same module share its variables. */
  readonly #modules = new Map<string, PinnedModule>();
  /** By their definitions. */
  readonly #plugins = new WeakMap<object, Promise<PinnedModule>>();
  readonly #current = new WeakMap<ActivityCode, { program: Program }>();
  #ids = 0;
  /** The signals that modules listen for. */
  readonly #signals = new Set<Deno.Signal>();
  /** Modules get the signal that has stopped the box only when their attempts have had their time. */
  stopSignal: Deno.Signal = "SIGTERM";

  /** @param onUse Called before each module is loaded. */
  constructor(log: BoxLog, onUse: () => void) {
    this.pool = new Pool({
      command: pinnedCommand(["--activities", version]),
      listens: (signal) => this.#forward(signal),
      log,
    });
    this.#onUse = onUse;
  }

  readonly load: RemoteLoader = async (file, declared, { definition, source, bundle }) => {
    const pin = async () =>
      this.#pin(source.file, bundle ? { bundle } : await textsOf(source.file));
    const plugin = await this.#plugins.getOrInsertComputed(definition, pin);
    return await this.#load(plugin, this.#pin(file, await textsOf(file)), declared);
  };

  /** Loads a new version of the module behind `code`; undefined if that runs in the box. */
  reload(
    code: ActivityCode,
    bundle: PluginBundle,
    declared: readonly string[],
  ): Promise<ActivityCode> | undefined {
    const plugin = this.#current.get(code)?.program.plugin;
    return plugin && this.#load(plugin, this.#pin(bundle.file, { bundle }), declared);
  }

  /** The box has reloaded a plugin. If it is that of `code`, later attempts go by its schemas. */
  follow(code: ActivityCode, bundle: PluginBundle): void {
    const current = this.#current.get(code);
    if (current?.program.plugin.file !== bundle.file) return;
    const plugin = this.#pin(bundle.file, { bundle });
    current.program = { ...current.program, id: ++this.#ids, plugin };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.pool.close(this.stopSignal);
  }

  #forward(signal: Deno.Signal): void {
    if (this.#signals.has(signal) || stopSignals().some((each) => each === signal)) return;
    this.#signals.add(signal);
    Deno.addSignalListener(signal, () => this.pool.forward(signal));
  }

  async #load(
    plugin: PinnedModule,
    activities: PinnedModule,
    declared: readonly string[],
  ): Promise<ActivityCode> {
    this.#onUse();
    const current = { program: { id: ++this.#ids, plugin, activities, declared } };
    await this.pool.load(current.program);
    const code = remoteCode((request) => this.pool.start(current.program, request));
    this.#current.set(code, current);
    return code;
  }

  #pin(file: string, { texts = [], manifests = [], bundle }: Partial<PinnedModule>): PinnedModule {
    const last = this.#modules.get(file);
    if (last && last.bundle === bundle && JSON.stringify(last.texts) === JSON.stringify(texts)) {
      return last;
    }
    const module = { id: ++this.#ids, file, texts, manifests, bundle };
    this.#modules.set(file, module);
    return module;
  }
}

/** What a module is made of, so that a later process can run the same code. */
async function textsOf(file: string): Promise<Pick<PinnedModule, "texts" | "manifests">> {
  const { readImports } = await import("../../box/plugins/import.ts");
  const { files, manifests } = await readImports(file);
  return {
    texts: Array.from(files, ([path, { text }]) => [path, text]),
    manifests: Array.from(manifests, (path) => [path, textIfThere(path) ?? ""]),
  };
}

/**
 * An activity process has all permissions, so a box that Deno has given fewer must not start one. Nor does a box under a
 * debugger, which then reaches handlers and activities alike.
 */
export function mayStartProcesses(): boolean {
  return !wantsDebugger() &&
    (["read", "write", "net", "env", "sys", "run", "ffi"] as const).every((name) => {
      const { state, partial } = Deno.permissions.querySync({ name });
      return state === "granted" && !partial;
    });
}
