// Finds the agent of a dump in a grid. Only its code and its attrs count: the data say how it was placed.

import type { Draft } from "../../../core/config/draft.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { type AgentEntry, ownNameOf } from "../../../core/grid/grid.ts";
import { formerOf, isPartOf, roleOf, wholeType } from "../../../core/grid/parts.ts";
import { gridError } from "../../error.ts";
import type { LoadedGrid, RunnableGrid } from "../../load.ts";

export interface DumpedAgent {
  /** The entry that it would have on a single box. */
  readonly entry: AgentEntry;
  readonly definition: AgentDefinition;
  /** Whether its `boxes` begin with the data of a `box`. */
  readonly hasFormer: boolean;
  /** The composites of its grid file, which other versions of the grid may use too. */
  readonly services: Draft["services"];
}

/**
 * Finds an agent by name; undefined if the grid has no such name.
 *
 * @throws {OvidError} `option.invalid` for an agent that has nothing to dump.
 */
export function findAgent(
  { grid, definitions, types, written }: RunnableGrid & Pick<LoadedGrid, "written">,
  name: string,
): DumpedAgent | undefined {
  const refuse = (why: string) => gridError("option.invalid", `Cannot dump ${name}: ${why}`);
  const all = [...grid.agents.values()];
  const parts = all.filter(({ id }) => isPartOf(id, name));
  if (parts.some(({ attrs }) => attrs["machine"] === "gobby_service")) {
    throw refuse("Gobby has no entities. To save its keys: ovid gobby GRID snapshot FILE");
  }
  const isWhole = ({ type }: AgentEntry) => (roleOf(type) ?? "executor") === "executor";
  const found = all.find((each) => isWhole(each) && ownNameOf(each) === name);
  if (found === undefined) {
    const names = new Set(parts.filter(isWhole).map(ownNameOf));
    if (names.size === 0) return undefined;
    throw refuse(`it consists of several agents; name one of ${[...names].join(", ")}`);
  }
  const id = ownNameOf(found);
  const type = wholeType(found.type);
  const definition = definitions.get(type);
  if (types.get(type)?.sandboxed) throw refuse("a dump would run its code outside its sandbox");
  if (definition?.durable === undefined) throw refuse("it has no durable state");
  if (definition.replica !== undefined) {
    throw refuse("it is a replica of a machine, and has no entities");
  }
  const attrs = type === found.type ? found.attrs : found.attrs["agent"] as AgentEntry["attrs"];
  const entry = { id, type, attrs, box: found.box, routes: new Map() };
  const hasFormer = grid.agents.has(formerOf(id));
  return { entry, definition, hasFormer, services: written?.draft.services };
}
