// The arguments of `ovid sim`: the scenario, the seeds, and the changes to the run.

import { resolve } from "@std/path";
import { importDefault } from "../../box/plugins/load.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { isAgentDefinition } from "../../core/definitions/validate_definition.ts";
import { type Changes, makePlan, requireScript } from "../../sim/search/plan.ts";
import { type Scenario, validateScenario } from "../../sim/search/scenario.ts";
import { parseScript, scriptActs } from "../../sim/faults/script.ts";
import {
  builtInScenarios,
  caseScenarios,
  scenarioOfVariant,
} from "../../sim/scenarios/registry.ts";
import {
  badValue,
  blameUser,
  type Flags,
  givenByUser,
  type ParsedArguments,
  readChoice,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { loadWatched, makeDeterministic, readSimulatedGrid } from "./grid_scenario.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";

export const changeFlags: Flags = {
  "--set NAME=N,...": "Set sizes of the scenario",
  "--without FAULT,...": "Leave out these kinds of faults, or `all`",
  "--steps N,...": "Keep only these steps of the schedule",
  "--script ACT@MS=BOX,...": `Do this as well; BOX is an address, or an agent on that box. Acts: ${
    scriptActs.join(", ")
  }`,
};

/**
 * Finds the scenario by a built-in name, by a grid file, or by a module whose default export is a
 * scenario, or a replica for a built-in one.
 *
 * @throws {UsageError} if there is no such scenario.
 * @throws {BadGridError} if a grid cannot be simulated.
 */
export async function findScenario(name: string, call: ParsedArguments): Promise<Scenario> {
  const builtIn = builtInScenarios.get(name) ?? caseScenarios.get(name);
  if (builtIn !== undefined) return builtIn;
  if (name.endsWith(".json")) {
    return gridScenario(await loadWatched(await readSimulatedGrid(name, call)));
  }
  if (!isModule(name)) {
    const grid = `${name}.json`;
    const isGrid = await Deno.stat(grid).then(({ isFile }) => isFile, () => false);
    if (isGrid) throw new UsageError(`Unknown scenario ${name}. Did you mean ${grid}?`);
    const unknown = unknownWord(
      `scenario ${name}`,
      name,
      [...builtInScenarios.keys()],
      [...caseScenarios.keys()],
    );
    throw new UsageError(
      `${unknown}\nA grid file works too, and \`ovid help sim\` lists more scenarios`,
    );
  }
  const { exported: scenario, definition, variant } = await importModule(name);
  if (variant !== undefined) return variant;
  if (definition !== undefined) {
    throw new UsageError(
      `Cannot simulate ${name}: it defines an agent. Pass the grid file that names it`,
    );
  }
  const problem = scenario === undefined ? "it has no default export" : validateScenario(scenario);
  if (problem === undefined) return scenario as Scenario;
  throw new UsageError(
    `Cannot load scenario ${name}: ${problem}. Write \`export default defineScenario({ ... })\`, ` +
      "or export a replica that makeVrReplica or makePaxosMember has made",
  );
}

/**
 * The replica that a module exports as a variant of a protocol; undefined if it exports something
 * else.
 */
export async function findVariant(name: string): Promise<AgentDefinition | undefined> {
  const { definition, variant } = isModule(name) ? await importModule(name) : {};
  return variant && definition;
}

const isModule = (name: string) => /\.[cm]?[jt]s$/.test(name);

/**
 * Imports a module's default export. If that is a variant of a protocol's replica, `variant` is the
 * scenario that runs it.
 */
async function importModule(name: string) {
  makeDeterministic();
  const exported = await importDefault(resolve(name), "scenario").catch(blameUser);
  const definition = isAgentDefinition(exported) ? exported : undefined;
  return { exported, definition, variant: definition && scenarioOfVariant(definition) };
}

/**
 * Parses the values of {@linkcode changeFlags}.
 *
 * @throws {UsageError} if they are invalid.
 */
export function readChanges(call: ParsedArguments): Changes {
  const sizes = call.value("set")?.split(",").map((part): [string, number] => {
    const [, name, number] = /^([^=]+)=(\d{1,9})$/.exec(part) ?? [];
    if (name === undefined) throw badValue("--set", part, "NAME=NUMBER");
    return [name, Number(number)];
  });
  const omitted = call.value("without");
  const without = omitted === "all"
    ? faultNames
    : omitted?.split(",").map((name) => readChoice("fault", name, faultNames));
  const steps = call.value("steps");
  const script = call.value("script");
  return {
    ...sizes === undefined ? {} : { sizes: Object.fromEntries(sizes) },
    ...without === undefined ? {} : { without },
    ...steps === undefined ? {} : { steps: readSteps(steps) },
    ...script === undefined ? {} : { script: givenByUser(() => parseScript(script)) },
  };
}

function readSteps(text: string): number[] {
  if (text === "none") return [];
  return text.split(",").map((part) => {
    if (/^\d{1,9}$/.test(part)) return Number(part);
    throw badValue("--steps", part, "numbers of steps, or none");
  });
}

/** Rejects sizes, steps and boxes that the run does not have, before anything runs. */
export function requirePlan(scenario: Scenario, seed: bigint, changes: Changes): void {
  try {
    requireScript(scenario, makePlan(scenario, seed, changes), changes);
    requireSteps(scenario, seed, changes);
  } catch (error) {
    if (error instanceof RangeError) throw new UsageError(error.message);
    throw error;
  }
}

function requireSteps(scenario: Scenario, seed: bigint, { steps, ...others }: Changes): void {
  if (steps === undefined) return;
  const ids = makePlan(scenario, seed, others).schedule.map(({ id }) => id);
  const missing = steps.find((step) => !ids.includes(step));
  if (missing === undefined) return;
  const last = ids.at(-1) ?? 0;
  const why = missing > 0 && missing < last
    ? "--without leaves it out"
    : `seed ${seed} has ${last === 0 ? "no steps" : `steps from ${ids[0]} to ${last}`}`;
  throw new UsageError(`Cannot keep step ${missing} of --steps: ${why}`);
}
