// Loads a grid file with its code, for `ovid sim`, `simulate` and the rehearsal of `ovid apply`.

import { basename } from "@std/path";
import {
  type GridFile,
  inspectGrid,
  type ReadGridOptions,
  refused,
} from "../../admin/grid_file.ts";
import { gridError } from "../../admin/error.ts";
import { sourcesOf } from "../../admin/load.ts";
import { definitionsOf } from "../../box/start/loader.ts";
import { compareProblems } from "../../core/config/problem.ts";
import { mapValues } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { asInCode } from "../../core/text/option_name.ts";
import type { GridSimulation } from "../grid/scenario.ts";
import type { RehearsedGrid } from "../rehearsal/change/rehearsal.ts";
import type { ScriptedClient } from "../workload/scripted_client.ts";
import { guardHandlers } from "../world/ambient.ts";
import { type ModuleOptions, readSimulation } from "./simulation_file.ts";

/** Ends the program if the user's code does not return: see `HandlerWatch`. */
export interface CodeWatch {
  allow(grid: Grid): void;
  over<T extends object>(functions: T, name: string): T;
  overSchemas(type: string, name: string): void;
}

interface CodeOptions extends ModuleOptions {
  /**
   * Set only by a program that owns its process, such as `ovid sim`, since the watch may end it.
   */
  readonly watch?: CodeWatch | undefined;
}

export interface SimulatedFile extends GridFile {
  /** The path as the user wrote it. */
  readonly path: string;
}

/**
 * Reads a grid file with its plugins. The result may have errors.
 *
 * @throws {OvidError} `grid.invalid` if an agent asks for a sandbox, unless `sandbox` is "ignored".
 */
export async function readSimulatedFile(
  path: string,
  options: ReadGridOptions,
): Promise<SimulatedFile> {
  const release = guardHandlers();
  try {
    // A sandboxed composite cannot be expanded here, so another entry could run the plugins of its agents.
    const { text, content } = options;
    refuseSandboxes(path, await inspectGrid(path, { text, content, runPlugins: false }), options);
    // Simulated boxes do not listen on real addresses, and their steps cannot wait for a sandbox.
    const sandbox = options.sandbox === "ignored" ? "ignored" : undefined;
    const file = await inspectGrid(path, { ...options, insecure: true, sandbox });
    refuseSandboxes(path, file, options);
    return { ...file, path };
  } finally {
    release();
  }
}

/** @throws {OvidError} `grid.invalid` if an agent asks for a sandbox, unless `sandbox` is "ignored". */
export function refuseSandboxes(
  path: string,
  { draft }: GridFile,
  { sandbox, nameOption = asInCode }: ReadGridOptions,
): void {
  const entry = [...draft.agents.values()].find((each) => each.sandbox);
  if (entry === undefined || sandbox === "ignored") return;
  throw gridError(
    "grid.invalid",
    `Cannot simulate grid ${JSON.stringify(path)}: agent ${entry.id} asks for a sandbox, and the ` +
      `simulator has none. If you trust its code, ${nameOption("runPlugins")} runs it with all ` +
      "your permissions",
  );
}

/**
 * The agents of a grid file, without its "simulation".
 *
 * @param what The words that precede a type's name in the watch's messages.
 * @throws {OvidError} `grid.invalid`.
 */
export function codeOf(
  { path, grid, loaded, problems }: SimulatedFile,
  watch: CodeWatch | undefined,
  what = "agent type",
): Required<Pick<GridSimulation, "grid" | "definitions" | "stackOf">> {
  if (grid === undefined) throw refused("simulate", path, problems);
  watch?.allow(grid);
  const sources = sourcesOf(loaded.types);
  const definitions = new Map(Array.from(definitionsOf(loaded), ([type, definition]) => {
    if (sources.has(type)) watch?.overSchemas(definition.type, `${what} ${type}`);
    return [type, watch?.over(definition, `${what} ${type}`) ?? definition];
  }));
  return { grid, definitions, stackOf: (type, error) => sources.get(type)?.stackOf(error) };
}

/**
 * Loads the modules that the "simulation" of a grid file names.
 *
 * @throws {OvidError} `grid.invalid` with all problems, one for each line.
 */
export async function loadSimulation(
  file: SimulatedFile,
  { watch, ...options }: CodeOptions = {},
): Promise<GridSimulation> {
  const release = guardHandlers();
  const { parts, problems } = await readSimulation(file.path, file, true, options).finally(release);
  if (parts === undefined) {
    throw refused("simulate", file.path, [...file.problems, ...problems].sort(compareProblems));
  }
  const name = basename(file.path).replace(/\.json$/, "").replace(/\s+/g, "_") || "grid";
  const loaded = { ...parts, ...codeOf(file, watch), name };
  if (watch === undefined) return loaded;
  return {
    ...withWrappedChecks(loaded, (functions, name) => watch.over(functions, name)),
    scriptedClients: parts.scriptedClients?.map((client) => watchedClient(client, watch)) ?? [],
  };
}

/** Loads both grids of a change. If neither has a "simulation", both get the default one. */
export async function loadRehearsed(
  old: SimulatedFile,
  next: SimulatedFile,
  options: CodeOptions,
): Promise<[old: RehearsedGrid, next: RehearsedGrid]> {
  const hasAny = (old.draft.simulation ?? next.draft.simulation) !== undefined;
  async function load(file: SimulatedFile): Promise<RehearsedGrid> {
    const { draft } = file;
    if (hasAny && draft.simulation === undefined) return { ...codeOf(file, options.watch), draft };
    const { grid, definitions, ...parts } = await loadSimulation(file, options);
    return { grid, definitions, draft, parts, ...parts.stackOf && { stackOf: parts.stackOf } };
  }
  return [await load(old), await load(next)];
}

/** Replaces the functions of each invariant and stand-in. */
export function withWrappedChecks(parts: GridSimulation, wrap: CodeWatch["over"]): GridSimulation {
  const invariants = parts.invariants.map(({ name, invariant }) => ({
    name,
    invariant: wrap(invariant, name),
  }));
  const standIns = parts.standIns && mapValues(parts.standIns, (each) => ({
    ...each,
    activities: wrap(each.activities, `stand-in ${each.name}`),
  }));
  return { ...parts, invariants, ...standIns && { standIns } };
}

/**
 * Watches each `next()` of a scripted client, since a generator's code runs then, and not when
 * `run` is called.
 */
function watchedClient(client: ScriptedClient, watch: CodeWatch): ScriptedClient {
  const step = { "a step": <T>(act: () => T) => act() };
  const { "a step": watched } = watch.over(step, `scripted client ${client.name}`);
  return {
    ...client,
    run(context) {
      const steps = client.run(context);
      const next = steps.next.bind(steps);
      return Object.assign(steps, { next: (reply: unknown) => watched(() => next(reply)) });
    },
  };
}
