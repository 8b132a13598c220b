// An author's `upgrade` is a table with a step for each version that needs one. A state passes through the steps above
// its own version, in order, so no step runs twice. Hosts get that as one function.

import type { AgentDefinition } from "../contract/definition.ts";
import { isWorkflow } from "../contract/is_workflow.ts";
import { withDerived } from "../contract/own_parts.ts";
import type { Data } from "../data/data.ts";
import { isObject } from "../data/record.ts";
import { migratedArraysOf } from "../contract/rows.ts";
import { stepWithArrays } from "./array_steps.ts";

type Steps = Readonly<Record<string, (old: Data, from: number) => unknown>>;

/** The `upgrade` of a workflow or of a system agent is Ovid's own, and takes a state of any version. */
const isAuthored = (definition: AgentDefinition): boolean =>
  definition.system === undefined && !isWorkflow(definition) &&
  definition.derived?.upgradeSteps === undefined;

/** Describes what is wrong with an author's `upgrade`; undefined if nothing is. */
export function validateUpgrade(definition: AgentDefinition): string | undefined {
  const { version } = definition;
  const upgrade: unknown = definition.upgrade;
  if (upgrade === undefined || !isAuthored(definition)) return undefined;
  const table = `upgrade: { ${Math.max(version, 2)}(old) { ... } }`;
  if (typeof upgrade === "function") {
    if (version <= 2) return undefined;
    return `upgrade is a function, which is the step to version 2, but version is ${version}. ` +
      "Give each step the number of the version that it makes, and keep the earlier steps: " +
      `upgrade: { 2(old) { ... }, ${version}(old) { ... } }`;
  }
  if (!isObject(upgrade) || Array.isArray(upgrade)) return `upgrade is no table, as in ${table}`;
  for (const [name, step] of Object.entries(upgrade)) {
    if (!/^[1-9]\d*$/.test(name) || name === "1") {
      return `upgrade has a step ${JSON.stringify(name)}, expected a version from 2: ${table}`;
    }
    if (typeof step !== "function") return `upgrade[${name}] is not a function`;
    if (Number(name) > version) {
      return `upgrade has a step to version ${name}, but version is ${version}. Write version: ${name}`;
    }
  }
}

/** The parts that stand for an author's `upgrade`. */
export function upgradeParts(definition: AgentDefinition): Partial<AgentDefinition> {
  if (!isAuthored(definition)) return {};
  const { upgrade, version } = definition;
  const steps = (typeof upgrade === "function" ? { 2: upgrade } : upgrade ?? {}) as Steps;
  const arrays = migratedArraysOf(definition.rows);
  const versions = [...Object.keys(steps).map(Number), ...arrays.map((each) => each.version)];
  const upgradeSteps = [...new Set(versions)].filter((to) => to <= version).sort((a, b) => a - b);
  const takeOwn = (state: unknown, to: number): unknown => {
    const next = steps[to] === undefined ? state : steps[to](state as Data, to - 1);
    if (next !== undefined) return next;
    throw new TypeError(`the step to version ${to} returns nothing. Return the whole new state`);
  };
  const take = arrays.length === 0
    ? takeOwn
    : (state: unknown, to: number) => stepWithArrays(arrays, to, state, (old) => takeOwn(old, to));
  return {
    ...withDerived(definition, {
      upgradeSteps,
      ...arrays.length > 0 && { migratedArrays: arrays },
    }),
    ...(upgrade || arrays.length > 0) &&
      { upgrade: (old, from) => upgradeSteps.filter((to) => to > from).reduce(take, old) },
  };
}
