// Loads modules in an activity process, as its box has pinned them. The runtime imports those whose files are unchanged.
// The others are bundled from their pinned texts.

import type { PinnedModule, Program } from "../../box/isolation/activity_process/protocol.ts";
import { activitiesIn, runActivityModule } from "../../admin/activities.ts";
import type { BoxLog } from "../../box/box_options.ts";
import type { ActivityCode } from "../../box/devices/attempt.ts";
import { importBundle, type ImportedModule, importFile } from "../../box/plugins/load.ts";
import { textOf } from "../../box/plugins/shortcut.ts";
import { type AgentDefinition, isAgentDefinition } from "../../core/definitions/define.ts";
import { assert } from "../../core/error.ts";

export interface LoadedProgram {
  readonly definition: AgentDefinition;
  readonly code: ActivityCode;
}

export class Programs {
  readonly #log: BoxLog;
  readonly #loaded = new Map<number, LoadedProgram>();
  readonly #modules = new Map<number, Promise<ImportedModule>>();
  /** See `LoadOptions.imported`. */
  readonly #imported = new Set<string>();
  /** The texts that the runtime has imported, by their paths. It never reads those files again. */
  readonly #cached = new Map<string, string>();

  constructor(log: BoxLog) {
    this.#log = log;
  }

  async load({ id, plugin, activities, declared }: Program): Promise<void> {
    const { value: definition } = await this.#once(plugin, "plugin");
    assert(isAgentDefinition(definition), "a plugin that its box runs exports a definition");
    const code = activitiesIn(await this.#once(activities, "activities"), declared);
    this.#loaded.set(id, { definition, code });
  }

  get(id: number): LoadedProgram {
    const program = this.#loaded.get(id);
    assert(program !== undefined, "a box starts attempts only of programs that are loaded");
    return program;
  }

  #once(module: PinnedModule, what: string): Promise<ImportedModule> {
    return this.#modules.getOrInsertComputed(module.id, () => {
      const loading = runActivityModule(module.file, () => this.#import(module, what), this.#log);
      loading.catch(() => this.#modules.delete(module.id));
      return loading;
    });
  }

  #import({ file, texts, manifests, bundle }: PinnedModule, what: string): Promise<ImportedModule> {
    for (const [path, text] of manifests) {
      if (text === (textOf(path) ?? "")) continue;
      this.#log.warn(
        `${path} has changed since this box loaded ${file}, and a new activity process gets the package as it is now; restart the box`,
      );
    }
    if (bundle !== undefined) return importBundle(bundle, what);
    if (
      texts.some(([path, text]) =>
        text !== textOf(path) || text !== (this.#cached.get(path) ?? text)
      )
    ) {
      return importFile(file, what, { bundled: true, texts: new Map(texts) });
    }
    for (const [path, text] of texts) this.#cached.set(path, text);
    return importFile(file, what, { imported: this.#imported });
  }
}
