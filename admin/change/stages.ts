// Loads the grids that a box runs during a change, and after it. Their texts come from its config agent. Their code
// comes from this machine, by paths that are relative to the box's own grid file.

import {
  type AgreedChange,
  boxesOfChange,
  type ChangeProgress,
  fingerprintOf,
  type GridVersion,
  isFinished,
  standingBy,
} from "../../core/grid/change.ts";
import type { ChangePlan } from "../../core/config/change/plan.ts";
import { messageOf } from "../../core/error.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { roleOf } from "../../core/grid/parts.ts";
import type { Replacement } from "../../box/box_options.ts";
import type { Entered } from "../../box/journal/version.ts";
import { definitionsOf, type LoadedType } from "../../box/start/loader.ts";
import { gridError, hasCode } from "../error.ts";
import { type LoadedGrid, loadGridWith } from "../load.ts";
import { writtenOf } from "../versions.ts";
import { isWrittenSince, RunningCode } from "../code_hashes.ts";

/** What one box does in a stage. */
export interface BoxStage {
  readonly loaded: LoadedGrid;
  /** The replicas whose groups the change has founded so far. */
  readonly founded: ReadonlySet<AgentId>;
  /** The agents whose data the box no longer needs, by the names that the disk may have for them. */
  readonly discarded: readonly AgentId[];
}

/** Two versions with their code, and the plan from one to the other. */
export interface LoadedChange {
  readonly from: LoadedGrid;
  readonly to: LoadedGrid;
  readonly plan: ChangePlan;
}

/** The grid of a box that waits to become a part of one. */
export function withoutAgents(loaded: LoadedGrid, boxes: readonly BoxId[]): BoxStage {
  const grid = { ...loaded.grid, agents: new Map(), boxes };
  return { loaded: { ...loaded, grid }, founded: new Set(), discarded: [] };
}

export class Stages {
  readonly code = new RunningCode();
  readonly #own: LoadedGrid;
  /** The code that runs. A change does not replace it, whatever has become of its files. */
  #running: Map<string, LoadedType>;
  readonly #imported: Set<string>;
  readonly #madeAt = Date.now();
  /** Whether the code of its own file has been replaced since it was loaded, and none of it has run. */
  #isOutdated = false;
  #latest: (LoadedChange & { readonly key: string }) | undefined;

  /** @param own The box's own grid file. */
  constructor(own: LoadedGrid) {
    this.#own = own;
    this.#running = new Map(own.types);
    this.#imported = new Set(own.types.values().flatMap(({ file }) => file ? [file] : []));
  }

  /** Notes that the box has begun to run these types. */
  run({ grid, types }: LoadedGrid): void {
    if (grid.agents.size > 0) this.#running = new Map(types);
  }

  /** Notes that the box has reloaded a type. */
  replaced(type: string, { definition, sandboxed, source }: Replacement): void {
    const code = sandboxed ? { sandboxed } : source && { plugin: { definition, source } };
    const loaded = { file: this.#running.get(type)?.file, definition, ...code };
    this.#running.set(type, loaded);
    if (loaded.file !== undefined) {
      // The promise is remembered, so `ovid apply` gets an error when it asks for the hashes.
      this.code.sourcesOf({ file: loaded.file, code: definition }).catch(() => {});
    }
    this.#latest = undefined;
  }

  /**
   * @param beside Another version, whose plugins are not loaded again.
   * @throws {OvidError} `grid.invalid` if this machine lacks its code.
   */
  async version(
    { text, fingerprint, file }: GridVersion,
    beside?: LoadedGrid,
  ): Promise<LoadedGrid> {
    const { path, grid, written } = this.#own;
    if (fingerprint === fingerprintOf(grid) && !this.#isOutdated) return this.#own;
    return await loadGridWith(path, {
      ...written?.options,
      text,
      isStored: true,
      running: new Map([...beside?.types ?? [], ...this.#running]),
      imported: this.#imported,
    }).catch((error) => {
      if (!hasCode(error, "grid.invalid")) throw error;
      // The lines and columns are those of the other file.
      const found = messageOf(error).replaceAll(path, file);
      const where = `The box looks for the code of ${file} beside its own grid file, ${path}`;
      throw gridError("grid.invalid", `${found}\n${where}`);
    });
  }

  /** Loads both versions, and plans the change as every other box does. */
  async change(versions: Pick<AgreedChange, "from" | "to">): Promise<LoadedChange> {
    const key = `${versions.from.fingerprint} ${versions.to.fingerprint}`;
    if (this.#latest?.key === key) return this.#latest;
    const from = await this.version(versions.from);
    const to = await this.version(versions.to, from);
    const { planChange } = await import("../../core/config/change/plan.ts");
    const definitions = new Map([...from.definitions, ...to.definitions]);
    const plan = planChange(writtenOf(from), writtenOf(to), definitions);
    this.#latest = { key, from, to, plan };
    return this.#latest;
  }

  /**
   * Lets the next change read the files of plugins that do not run again. Somebody may have fixed them after a refusal.
   *
   * @param isIdle Whether the box runs no agent.
   */
  async forget(isIdle: boolean): Promise<void> {
    this.#latest = undefined;
    if (!isIdle || !await isWrittenSince(this.#imported, this.#madeAt)) return;
    this.#running.clear();
    this.#isOutdated = true;
  }

  /**
   * @param entered What the box has entered last. After that, the code of the old version may be gone.
   * @throws {OvidError} `grid.invalid` if this machine lacks code, or comes to another plan.
   */
  async stage(progress: ChangeProgress, box: BoxId, entered?: Entered): Promise<BoxStage> {
    const { change, stage } = progress;
    if (stage === standingBy) return withoutAgents(this.#own, boxesOfChange(change));
    if (!isFinished(progress)) return await this.#planned(progress, box);
    const isKnown = entered?.progress.change.id === change.id && isFinished(entered.progress);
    const isEdited = change.from.fingerprint === change.to.fingerprint;
    // A box that was away, or is new, may no longer have the code of agents that the change has removed.
    const planned = isKnown || isEdited
      ? undefined
      : await this.#planned(progress, box).catch((error) => {
        if (!hasCode(error, "grid.invalid")) throw error;
      });
    if (planned !== undefined) return planned;
    const to = await this.version(change.to);
    const founded = new Set(isKnown ? entered.founded : []);
    return { loaded: await this.#withCode(to.grid, [to]), founded, discarded: [] };
  }

  async #planned({ change, stage }: ChangeProgress, box: BoxId): Promise<BoxStage> {
    const { from, to, plan } = await this.change(change);
    const planned = plan.stages[stage];
    const tasksOf = (stages: AgreedChange["stages"]) =>
      JSON.stringify(stages.map(({ tasks }) => tasks));
    if (planned === undefined || tasksOf(plan.stages.slice(0, -1)) !== tasksOf(change.stages)) {
      const why = plan.refusals[0]?.found ?? "it comes to other stages";
      throw gridError(
        "grid.invalid",
        `Cannot plan the change to ${change.to.file} as the other boxes do: ${why}. ` +
          "Give this box the same version of Ovid, and the same code",
      );
    }
    const { discardedIn } = await import("../../core/config/change/plan.ts");
    const isLast = stage === change.stages.length;
    return {
      loaded: await this.#withCode(planned.grid, isLast ? [to] : [from, to]),
      founded: planned.founded,
      discarded: discardedIn(plan, stage, box),
    };
  }

  /**
   * Adds the code of these versions to a stage's grid. The types of parts are made anew, since they depend on the grid.
   */
  async #withCode(grid: Grid, versions: readonly LoadedGrid[]): Promise<LoadedGrid> {
    const wholes = versions.flatMap(({ types }) => [...types])
      .filter(([type]) => roleOf(type) === undefined);
    const types = new Map(wholes.map(([type, found]) => [type, this.#running.get(type) ?? found]));
    const plain = definitionsOf({ types, errors: new Map() });
    const definitions = grid.agents.values().some(({ type }) => roleOf(type) !== undefined)
      ? (await import("../../agents/replicated/definitions.ts")).withParts(plain, grid)
      : plain;
    return { ...this.#own, grid, types, definitions };
  }
}
