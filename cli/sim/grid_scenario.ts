// Builds the scenario of a grid file, with the user's code under a watch.

import { type GridFile, inspectGrid, refused } from "../../box/admin/grid_file.ts";
import { sourcesOf } from "../../box/admin/load.ts";
import { definitionsOf, type Loaded } from "../../box/loader.ts";
import type { Rewriter } from "../../box/plugins/rewriter.ts";
import { gridScenario, type GridSimulation } from "../../sim/grid/scenario.ts";
import type { ScriptedClient } from "../../sim/grid/scripted_client.ts";
import type { Scenario } from "../../sim/runs/scenario.ts";
import { requireSimulation } from "../../sim/simulate/simulation_file.ts";
import { guardHandlers } from "../../sim/world/ambient.ts";
import { readGridOptions } from "../grid/file.ts";
import { HandlerWatch } from "../grid/handler_watch.ts";
import type { Call } from "../shell/command.ts";
import { printError } from "../shell/output.ts";
import { checkTasks } from "../tasks/check_tasks.ts";

/** Lets a seed give the same run on every machine. Call it before any plugin can take a function that it replaces. */
export function leaveAllToSeed(): void {
  guardHandlers();
  // A handler may ask for the hour of a time that it is given.
  Deno.env.set("TZ", "UTC");
}

/** Reads a grid file whose agents are to be simulated, with its plugins. */
export async function readSimulatedGrid(
  path: string,
  call: Call,
  rewriter?: Rewriter,
): Promise<GridFile> {
  leaveAllToSeed();
  // Simulated boxes do not listen on real addresses.
  const quiet = { ...call, has: (flag: string) => flag === "insecure" };
  const file = await inspectGrid(path, { ...readGridOptions(quiet), sandbox: "ignored", rewriter });
  const asked = [...file.draft.agents.values()].filter(({ sandbox }) => sandbox);
  if (asked.length > 0) {
    const ids = asked.map(({ id }) => id).join(", ");
    printError(`ovid: simulated without a sandbox, with all that you may do: ${ids}`);
  }
  return file;
}

/** Reads a grid file that is to be simulated; throws what {@linkcode requireSimulation} throws. */
export async function readScenarioFile(path: string, call: Call, file?: GridFile) {
  const read = await requireSimulation(path, file ?? await readSimulatedGrid(path, call));
  await requireRightTasks(path, read.file);
  return read;
}

/** Refuses a workflow with a missing or second `yield*`. The old code of a rehearsal is exempt, since the new may mend it. */
export async function requireRightTasks(path: string, { loaded }: GridFile): Promise<void> {
  const mistakes = (await checkTasks(loaded)).filter(({ failsCheck }) => failsCheck);
  if (mistakes.length === 0) return;
  throw refused("simulate", path, mistakes.map((each) => ({ ...each, severity: "error" })));
}

/**
 * What a grid file says of its simulation, with all modules.
 *
 * @param file The grid file, if it has been read.
 * @throws {OvidError} as {@linkcode readScenarioFile} does.
 */
export async function readGridSimulation(
  path: string,
  call: Call,
  file?: GridFile,
): Promise<GridSimulation> {
  const watch = new HandlerWatch();
  const simulation = watchedSimulation(await readScenarioFile(path, call, file), watch);
  await watch.start();
  return simulation;
}

/** What a grid file says of its simulation, with all of the user's code under a watch. */
export function watchedSimulation(
  { file, grid, parts }: Awaited<ReturnType<typeof readScenarioFile>>,
  watch: HandlerWatch,
): GridSimulation {
  const invariants = parts.invariants.map(({ name, invariant }) => ({
    name,
    invariant: watch.over(invariant, name),
  }));
  const standIns = parts.standIns && Object.fromEntries(
    Object.entries(parts.standIns).map(([agent, each]) => [agent, {
      ...each,
      activities: watch.over(each.activities, `stand-in ${each.name}`),
    }]),
  );
  for (const { handlerMs = 0 } of grid.agents.values()) watch.allow(handlerMs);
  const code = watchedCode(file.loaded, watch, "agent type");
  const scriptedClients = parts.scriptedClients?.map((each) => watchedClient(each, watch)) ?? [];
  return { ...parts, invariants, scriptedClients, ...standIns && { standIns }, grid, ...code };
}

/** A generator works only after it has returned, so each of its resumptions is watched. */
function watchedClient(client: ScriptedClient, watch: HandlerWatch): ScriptedClient {
  const watched = watch.over(
    { "a step": <T>(act: () => T) => act() },
    `scripted client ${client.name}`,
  );
  return {
    ...client,
    run(context) {
      const steps = client.run(context);
      const next = steps.next.bind(steps);
      return Object.assign(steps, {
        next: (reply: unknown) => watched["a step"](() => next(reply)),
      });
    },
  };
}

/** @param what What the watch calls a type, before its name. */
export function watchedCode(
  loaded: Loaded,
  watch: HandlerWatch,
  what: string,
): Required<Pick<GridSimulation, "definitions" | "stackOf">> {
  const sources = sourcesOf(loaded.types);
  const definitions = Array.from(
    definitionsOf(loaded),
    ([type, each]) => [type, watch.over(each, `${what} ${type}`)] as const,
  );
  for (const [type, each] of definitions) {
    if (sources.has(type)) watch.overSchemas(each.type, `${what} ${type}`);
  }
  return {
    definitions: new Map(definitions),
    stackOf: (type, error) => sources.get(type)?.stackOf(error),
  };
}

/** The scenario of a grid file; throws what {@linkcode readGridSimulation} throws. */
export async function loadGridScenario(path: string, call: Call): Promise<Scenario> {
  return gridScenario(await readGridSimulation(path, call));
}
