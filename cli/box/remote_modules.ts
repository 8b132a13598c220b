// Loads the activities of `ovid box` into its activity process, and keeps their code for the
// processes that follow.

import { Pool } from "../../box/isolation/activity_process/pool.ts";
import type {
  ActivityProgram,
  PinnedModule,
} from "../../box/isolation/activity_process/protocol.ts";
import type { RemoteLoader } from "../../admin/activities.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { type ActivityCode, remoteCode } from "../../box/devices/attempt.ts";
import type { Sources } from "../../box/plugins/sources.ts";
import { wantsDebugger } from "../../box/debugger.ts";
import { pinnedCommand, version } from "../shell/self.ts";
import { stopSignals } from "../shell/signals.ts";
import { textIfThere } from "../../box/if_there.ts";

export class RemoteModules implements AsyncDisposable {
  readonly pool: Pool;
  readonly #onUse: () => void;
  /**
   * The latest pinned version of each file. Agents that name the same module share its variables.
   */
  readonly #modules = new Map<string, PinnedModule>();
  /** The pinned plugins, keyed by their agent definitions. */
  readonly #plugins = new WeakMap<object, Promise<PinnedModule>>();
  readonly #current = new WeakMap<ActivityCode, { program: ActivityProgram }>();
  #ids = 0;
  /** The signals that modules listen for. */
  readonly #signals = new Set<Deno.Signal>();
  /**
   * The signal that stopped the box. Modules get it only after their attempts have had time to end.
   */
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

  readonly load: RemoteLoader = async (file, declared, { definition, source, sources }) => {
    const { readSources } = await import("../../box/plugins/sources.ts");
    const pin = async () => this.#pin(sources ?? await readSources(source.file));
    const plugin = await this.#plugins.getOrInsertComputed(definition, pin);
    return await this.#load({
      plugin,
      activities: this.#pin(await readSources(file)),
      declared,
      reload: 0,
    });
  };

  /**
   * Loads a new version of the module behind `code`. Returns undefined if that module runs inside
   * the box.
   */
  reload(
    code: ActivityCode,
    sources: Sources,
    declared: readonly string[],
    reload: number,
  ): Promise<ActivityCode> | undefined {
    const plugin = this.#current.get(code)?.program.plugin;
    return plugin && this.#load({ plugin, activities: this.#pin(sources), declared, reload });
  }

  /**
   * Called when the box has reloaded a plugin. If `code` belongs to that plugin, later attempts use
   * the new schemas.
   */
  follow(code: ActivityCode, sources: Sources): void {
    const current = this.#current.get(code);
    if (current?.program.plugin.file !== sources.file) return;
    const plugin = this.#pin(sources);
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

  async #load(program: Omit<ActivityProgram, "id">): Promise<ActivityCode> {
    this.#onUse();
    const current = { program: { ...program, id: ++this.#ids } };
    await this.pool.load(current.program);
    const code = remoteCode((request) => this.pool.start(current.program, request));
    this.#current.set(code, current);
    return code;
  }

  /** Saves the texts of a module's files, so that a later process can run the same code. */
  #pin({ file, files: texts, manifests: paths }: Sources): PinnedModule {
    const files = Array.from(texts, ([path, { text, imports }]) => {
      const found = [...imports].filter((pair): pair is [string, string] => pair[1] !== undefined);
      return [path, text, found] as const;
    });
    const last = this.#modules.get(file);
    if (last && JSON.stringify(last.files) === JSON.stringify(files)) return last;
    const manifests = paths.map((path) => [path, textIfThere(path) ?? ""] as const);
    const module = { id: ++this.#ids, file, files, manifests };
    this.#modules.set(file, module);
    return module;
  }
}

/**
 * Whether the box may start an activity process. Such a process has all permissions, so a box with
 * fewer must not start one. Under a debugger activities also stay in the box, so that the debugger
 * reaches them as well as the handlers.
 */
export function mayStartProcesses(): boolean {
  return !wantsDebugger() &&
    (["read", "write", "net", "env", "sys", "run", "ffi"] as const).every((name) => {
      const { state, partial } = Deno.permissions.querySync({ name });
      return state === "granted" && !partial;
    });
}
