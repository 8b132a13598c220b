// Validates the "simulation" of a grid file, and loads the modules that it names.

import { resolve } from "@std/path";
import type { GridFile } from "../../admin/grid_file.ts";
import { findBelow, repeatsPluginError } from "../../box/start/loader.ts";
import { importDefault, type LoadOptions } from "../../box/plugins/load.ts";
import { compareProblems, type Problem } from "../../core/config/problem.ts";
import { modelNames, type Simulation } from "../../core/config/simulation.ts";
import { type Path, quote } from "../../core/config/wording.ts";
import { messageOf } from "../../core/error.ts";
import { agentId } from "../../core/id.ts";
import { type Model, validateModel } from "../checker/model.ts";
import { checkSimulation } from "../grid/check.ts";
import { type Invariant, type NamedInvariant, validateInvariant } from "../checks/invariant.ts";
import { validateMessages, validateOperations } from "../workload/operations.ts";
import type { GridSimulation } from "../grid/scenario.ts";
import { type ScriptedClient, validateScriptedClient } from "../workload/scripted_client.ts";
import { validateAgents } from "../workload/scripted_targets.ts";
import { validateWorkload, type Workload } from "../workload/workload.ts";
import { type StandIn, unplayed, validateStandIn } from "../world/devices/stand_in.ts";

/** The "simulation" of a grid file, and the modules that it names. */
export interface SimulationFile {
  /** Undefined if there are errors. */
  readonly parts:
    | Pick<
      GridSimulation,
      "simulation" | "workload" | "scriptedClients" | "model" | "invariants" | "standIns"
    >
    | undefined;
  readonly problems: readonly Problem[];
  /** Modules that were found but not run. */
  readonly notRun: readonly string[];
}

/** How the modules of a simulation are loaded. */
export interface ModuleOptions extends LoadOptions {
  /** What a test has imported itself, by the paths that the grid has in its place. */
  readonly given?: ReadonlyMap<string, unknown> | undefined;
}

/** What modules export, by kind. */
interface Exports {
  readonly workload: Workload;
  readonly "scripted client": ScriptedClient;
  readonly model: Model<unknown>;
  readonly invariant: Invariant;
  readonly "stand-in": StandIn;
}

/** How modules of each kind export it, and what is wrong with something else. */
const kinds = {
  workload: { form: "defineWorkload({ ... })", validateDefinition: validateWorkload },
  "scripted client": {
    form: "defineScriptedClient({ ... })",
    validateDefinition: validateScriptedClient,
  },
  model: { form: "{ initial, apply, encode }", validateDefinition: validateModel },
  invariant: { form: "defineInvariant({ ... })", validateDefinition: validateInvariant },
  "stand-in": { form: "defineStandIn({ ... })", validateDefinition: validateStandIn },
};

/**
 * Validates the "simulation" of a grid file.
 *
 * @param runModules Whether the modules that it names are loaded, which runs their code; otherwise the result has no
 * parts.
 */
export async function readSimulation(
  path: string,
  file: GridFile,
  runModules = true,
  options: ModuleOptions = {},
): Promise<SimulationFile> {
  const { simulation: written = {} } = file.draft;
  const draft = { ...file.draft, simulation: written };
  const { simulation, problems } = checkSimulation(draft, file.source, file.lookUp);
  if (simulation === undefined) return { parts: undefined, problems, notRun: [] };
  const modules = new Modules(resolve(path), file, runModules, options);
  const parts = await loadParts(simulation, modules);
  const ofWorkload = [
    ...validateOperations(simulation),
    ...validateMessages(simulation, (agent, type) => {
      const shape = file.lookUp(file.draft.agents.get(agentId(agent))?.type ?? "");
      return shape === undefined || "error" in shape ? undefined : shape.protocol?.[type];
    }),
  ].map(({ steps, ...problem }): Problem => ({
    ...file.source.locate(["simulation", ...steps]),
    severity: "error",
    ...problem,
  }));
  const all = [...problems, ...modules.problems, ...ofWorkload].sort(compareProblems);
  const { notRun } = modules;
  const isWhole = all.length === 0 && notRun.length === 0;
  return { parts: isWhole ? parts : undefined, problems: all, notRun };
}

async function loadParts(
  simulation: Simulation,
  modules: Modules,
): Promise<SimulationFile["parts"]> {
  const { workload, model, invariants } = simulation;
  const own = typeof workload === "string"
    ? await modules.load("workload", workload, ["workload"])
    : undefined;
  const judging = model === undefined || modelNames.some((name) => name === model)
    ? undefined
    : await modules.load("model", model, ["model"]);
  const kept: NamedInvariant[] = [];
  for (const [index, name] of invariants.entries()) {
    const invariant = await modules.load("invariant", name, ["invariants", index]);
    if (invariant !== undefined) kept.push({ name, invariant });
  }
  const standIns: [string, StandIn][] = [];
  for (const [agent, path] of Object.entries(simulation.activities ?? {})) {
    const standIn = await modules.loadStandIn(agent, path);
    if (standIn !== undefined) standIns.push([agent, standIn]);
  }
  const scriptedClients = await modules.loadScriptedClients(simulation.scriptedClients ?? []);
  return {
    simulation,
    ...scriptedClients.length > 0 && { scriptedClients },
    ...standIns.length > 0 && { standIns: Object.fromEntries(standIns) },
    invariants: kept,
    ...own === undefined ? {} : { workload: own },
    ...judging === undefined ? {} : { model: judging },
  };
}

/** Loads modules by the rules of plugins, and reports where the grid names one that cannot be used. */
class Modules {
  readonly problems: Problem[] = [];
  readonly notRun: string[] = [];
  readonly #gridFile: string;
  readonly #file: GridFile;
  readonly #run: boolean;
  readonly #options: ModuleOptions;

  constructor(gridFile: string, file: GridFile, run: boolean, options: ModuleOptions) {
    this.#options = options;
    this.#run = run;
    this.#gridFile = gridFile;
    this.#file = file;
  }

  /** Loads the scripted clients that have names of their own, and ask only agents of the grid. */
  async loadScriptedClients(paths: readonly string[]): Promise<ScriptedClient[]> {
    const types = new Map(Array.from(this.#file.draft.agents, ([id, { type = "" }]) => {
      const shape = this.#file.lookUp(type);
      return [id, shape && !("error" in shape) ? shape.type : undefined];
    }));
    const all: ScriptedClient[] = [];
    const validateUse = (client: ScriptedClient) =>
      all.some(({ name }) => name === client.name)
        ? `an earlier one has the name ${client.name} too`
        : validateAgents(client, types);
    for (const [index, path] of paths.entries()) {
      const client = await this.load(
        "scripted client",
        path,
        ["scriptedClients", index],
        validateUse,
      );
      if (client !== undefined) all.push(client);
    }
    return all;
  }

  /** The stand-in of an agent; undefined unless it plays all of its activities. */
  loadStandIn(agent: string, path: string): Promise<StandIn | undefined> {
    const shape = this.#file.lookUp(this.#file.draft.agents.get(agentId(agent))?.type ?? "");
    return this.load("stand-in", path, ["activities", agent], (standIn) => {
      const missing = unplayed(standIn, shape && !("error" in shape) ? shape.activities : {});
      return missing.length === 0 ? undefined : `its activities lack ${missing.join(", ")}`;
    });
  }

  /** The default export of a module; undefined if it is not of the wanted kind. */
  async load<K extends keyof Exports>(
    kind: K,
    path: string,
    steps: Path,
    validateUse?: (loaded: Exports[K]) => string | undefined,
  ): Promise<Exports[K] | undefined> {
    const { form, validateDefinition } = kinds[kind];
    let hint: string | undefined;
    try {
      const find = () => findBelow(path, this.#gridFile);
      if (!this.#run) {
        await Deno.stat(find());
        this.notRun.push(path);
        return undefined;
      }
      const loaded = this.#options.given?.get(path) ??
        await importDefault(find(), kind, this.#options);
      hint = loaded === undefined ? "it has no default export" : validateDefinition(loaded);
      hint ??= validateUse?.(loaded as Exports[K]);
      if (hint === undefined) return loaded as Exports[K];
    } catch (error) {
      if (repeatsPluginError(this.#file.loaded, error)) return undefined;
      hint = messageOf(error);
    }
    this.problems.push({
      ...this.#file.source.locate(["simulation", ...steps]),
      severity: "error",
      found: `is ${quote(path)}`,
      hint,
      wanted: `a module with \`export default ${form}\``,
    });
    return undefined;
  }
}
