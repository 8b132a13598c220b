// Validates the "simulation" of a grid file, and loads the modules that it names.

import { resolve } from "@std/path";
import type { GridFile } from "../../admin/grid_file.ts";
import { findBelow, repeatsPluginError } from "../../box/start/loader.ts";
import { importDefault, type LoadOptions } from "../../box/plugins/load.ts";
import { membersIn } from "../../core/config/counted.ts";
import { compareProblems, type Problem } from "../../core/config/problem.ts";
import { modelNames, type Simulation } from "../../core/config/simulation.ts";
import { type Path, quote } from "../../core/text/wording.ts";
import { valueAt } from "../../core/data/record.ts";
import { messageOf } from "../../core/error.ts";
import { agentId } from "../../core/id.ts";
import { type Model, validateModel } from "../checker/model.ts";
import { checkSimulation, shapeOf } from "../grid/check.ts";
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
  readonly parts: Omit<GridSimulation, "name" | "grid" | "definitions"> | undefined;
  readonly problems: readonly Problem[];
  /** Modules that were found but not run. */
  readonly notRun: readonly string[];
}

/** How the modules of a simulation are loaded. */
export interface ModuleOptions extends LoadOptions {
  /** The modules that a test has imported itself, by the placeholder paths in its grid. */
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

/** For each kind of module, the form of its default export and the function that validates it. */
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
 * @param runModules Whether the modules that it names are loaded, which runs their code; otherwise
 * the result has no parts.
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
  const loading: Loading = { ...options, path, file, runModules, problems: [], notRun: [] };
  const parts = await loadParts(simulation, loading);
  const ofWorkload = [
    ...validateOperations(simulation),
    ...validateMessages(simulation, (agent, type) => shapeOf(agent, file)?.protocol?.[type]),
  ].map(({ steps, ...problem }): Problem => ({
    ...file.source.locate(["simulation", ...steps]),
    severity: "error",
    ...problem,
  }));
  const all = [...problems, ...loading.problems, ...ofWorkload].sort(compareProblems);
  const { notRun } = loading;
  const isWhole = all.length === 0 && notRun.length === 0;
  return { parts: isWhole ? parts : undefined, problems: all, notRun };
}

/** The state of loading a grid's modules: the options, and the problems so far. */
interface Loading extends ModuleOptions {
  readonly path: string;
  readonly file: GridFile;
  readonly runModules: boolean;
  readonly problems: Problem[];
  readonly notRun: string[];
}

async function loadParts(simulation: Simulation, loading: Loading) {
  const { file } = loading;
  const { workload, model } = simulation;
  const own = typeof workload === "string"
    ? await load(loading, "workload", workload, ["workload"])
    : undefined;
  const judging = model === undefined || modelNames.some((name) => name === model)
    ? undefined
    : await load(loading, "model", model, ["model"]);
  const invariants: NamedInvariant[] = [];
  for (const [index, name] of simulation.invariants.entries()) {
    const invariant = await load(loading, "invariant", name, ["invariants", index]);
    if (invariant !== undefined) invariants.push({ name, invariant });
  }
  const types = new Map(file.draft.agents.keys().map((id) => [id, shapeOf(id, file)?.type]));
  const standIns: [string, StandIn][] = [];
  /** The keys of "activities" that gave no stand-in. One may stand for many agents. */
  const unloaded = new Set<string>();
  for (const [agent, path] of Object.entries(simulation.activities ?? {})) {
    const isWritten = valueAt(file.draft.simulation, ["activities", agent]) !== undefined;
    const key = isWritten ? agent : file.draft.agents.get(agentId(agent))?.memberOf ?? agent;
    if (unloaded.has(key)) continue;
    const standIn = await load(loading, "stand-in", path, ["activities", key], (standIn) => {
      const missing = unplayed(standIn, shapeOf(agent, file)?.activities);
      return missing.length === 0
        ? validateAgents({ agents: standIn.callsBack }, types)
        : `its activities lack ${missing.join(", ")}`;
    });
    if (standIn !== undefined) standIns.push([agent, standIn]);
    else unloaded.add(key);
  }
  const scriptedClients: ScriptedClient[] = [];
  const validateUse = (client: ScriptedClient) =>
    scriptedClients.some(({ name }) => name === client.name)
      ? `an earlier one has the name ${client.name} too`
      : validateAgents(client, types);
  for (const [index, path] of simulation.scriptedClients?.entries() ?? []) {
    const steps = ["scriptedClients", index];
    const client = await load(loading, "scripted client", path, steps, validateUse);
    if (client !== undefined) scriptedClients.push(client);
  }
  return {
    simulation,
    members: membersIn(file.draft.agents),
    invariants,
    ...scriptedClients.length > 0 && { scriptedClients },
    ...standIns.length > 0 && { standIns: Object.fromEntries(standIns) },
    ...own && { workload: own },
    ...judging && { model: judging },
  };
}

/**
 * Loads a module's default export, by the same rules as a plugin. A problem is reported at the
 * place where the grid names the module.
 */
async function load<K extends keyof Exports>(
  loading: Loading,
  kind: K,
  path: string,
  steps: Path,
  validateUse?: (loaded: Exports[K]) => string | undefined,
): Promise<Exports[K] | undefined> {
  const { form, validateDefinition } = kinds[kind];
  let hint: string | undefined;
  try {
    const find = () => findBelow(path, resolve(loading.path));
    if (!loading.runModules) {
      await Deno.stat(find());
      loading.notRun.push(path);
      return undefined;
    }
    const loaded = loading.given?.get(path) ?? await importDefault(find(), kind, loading);
    hint = loaded === undefined ? "it has no default export" : validateDefinition(loaded);
    hint ??= validateUse?.(loaded as Exports[K]);
    if (hint === undefined) return loaded as Exports[K];
  } catch (error) {
    if (repeatsPluginError(loading.file.loaded, error)) return undefined;
    hint = messageOf(error);
  }
  loading.problems.push({
    ...loading.file.source.locate(["simulation", ...steps]),
    severity: "error",
    found: `is ${quote(path)}`,
    hint,
    wanted: `a module with \`export default ${form}\``,
  });
  return undefined;
}
