// The definitions of a simulated grid's agents.

import { perhaps } from "../../core/text/wording.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { WorldOptions } from "./options.ts";

/** A grid, and the agent definitions by the type names that the grid uses. */
export interface GridProgram {
  readonly grid: Grid;
  readonly definitions: ReadonlyMap<string, AgentDefinition>;
}

/**
 * The types of a grid's agents, as their definitions name them. A suffix such as `#actor`, which
 * marks a part of an agent with `boxes`, is removed.
 */
export function typesIn(
  { agents }: Grid,
  definitions: ReadonlyMap<string, AgentDefinition>,
): ReadonlySet<string> {
  const all = Array.from(agents.values(), ({ type }) => definitions.get(type)?.type ?? type);
  return new Set(all.map((type) => type.replace(/#.*/, "")));
}

/** @throws {TypeError} if the grid has an agent whose type is not defined. */
export function definitionsOf(
  { definitions, grid }: Pick<WorldOptions, "definitions" | "grid">,
): ReadonlyMap<string, AgentDefinition> {
  const byType = "get" in definitions
    ? definitions
    : new Map(definitions.map((definition) => [definition.type, definition]));
  for (const { id, type } of grid.agents.values()) {
    if (byType.has(type)) continue;
    const types = [...byType.keys()].join(", ");
    throw new TypeError(
      `Cannot simulate agent "${id}": its type is "${type}", expected one of ${types}`,
    );
  }
  return byType;
}

/** @throws {RangeError} if no agent has messages of this type, so that none can be dropped. */
export function requireMessageType(
  type: string,
  definitions: ReadonlyMap<string, AgentDefinition>,
): void {
  const types = new Set([...definitions.values()].flatMap((each) => Object.keys(each.protocol)));
  if (type === "text" || types.has(type)) return;
  const hint = perhaps(type, [...types]);
  const why = `no agent has such messages${hint === undefined ? "" : `. ${hint}`}`;
  throw new RangeError(`Cannot drop mail of type "${type}": ${why}`);
}
