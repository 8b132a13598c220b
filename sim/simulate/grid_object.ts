// A grid that a test gives as an object, with imported values where a file has paths. It is turned
// into the text of a file, so that both are checked alike.

import { fieldsOf, isObject, mapValues } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { validateDefinition } from "../../core/definitions/validate_definition.ts";
import type { Model } from "../checker/model.ts";
import type { Invariant } from "../checks/invariant.ts";
import type { ScriptedClient } from "../workload/scripted_client.ts";
import type { Workload } from "../workload/workload.ts";
import type { StandIn } from "../world/devices/stand_in.ts";

/**
 * The content of a grid file. In place of the path of a module it may have that module's default
 * export.
 */
export interface GridObject {
  /** The agents by their names. */
  readonly agents: {
    readonly [name: string]: {
      readonly type: string | AgentDefinition;
      readonly [key: string]: unknown;
    };
  };
  /** Default: a generated workload. */
  readonly simulation?: {
    readonly workload?: string | Workload | {
      readonly type: string;
      readonly [key: string]: unknown;
    };
    readonly scriptedClients?: readonly (string | ScriptedClient)[];
    readonly model?: string | Model<unknown>;
    readonly invariants?: readonly (string | Invariant)[];
    readonly activities?: { readonly [agent: string]: string | StandIn };
    readonly [key: string]: unknown;
  };
  /** The other keys of a grid file. */
  readonly [key: string]: unknown;
}

/** A grid to load. For a grid file only `path` is set; a grid object sets the other fields too. */
export interface GridSource {
  readonly path: string;
  readonly text?: string;
  readonly definitions?: readonly AgentDefinition[];
  /** See `LoaderOptions.sandbox`. */
  readonly sandbox?: "ignored";
  /** See `ModuleOptions.given`. */
  readonly given?: ReadonlyMap<string, unknown>;
}

/** @throws {TypeError} if a type is neither a name nor a definition. */
export function sourceOfObject(grid: GridObject): GridSource {
  const definitions: AgentDefinition[] = [];
  const agents = mapParts(grid.agents, (entry, name) => {
    if (!isObject(entry)) return entry;
    const { type, activities } = fieldsOf(entry);
    if (!isObject(type)) return entry;
    const definition = type as AgentDefinition;
    const problem = validateDefinition(definition);
    if (problem !== undefined) {
      throw new TypeError(
        `Cannot simulate: agents.${name}.type is not the result of defineAgent: ${problem}`,
      );
    }
    definitions.push(definition);
    // Drop imported activities, since no simulation runs the real ones.
    return {
      ...entry,
      type: definition.type,
      activities: isObject(activities) ? undefined : activities,
    };
  });
  const given = new Map<string, unknown>();
  const asPath = (value: unknown, name: string) => {
    if (!isObject(value)) return value;
    given.set(`${name}.ts`, value);
    return `${name}.ts`;
  };
  const simulation = mapParts(grid.simulation, (value, key) => {
    if (key === "model" || (key === "workload" && "play" in fieldsOf(value))) {
      return asPath(value, key);
    }
    if (!["scriptedClients", "invariants", "activities"].includes(key)) return value;
    return mapParts(value, (each, name) => asPath(each, `${key}[${name}]`));
  });
  const text = JSON.stringify({ ...grid, agents, simulation }, undefined, 2);
  return { path: "grid", text, definitions, given };
}

/** Maps a list or an object. Anything else is left for the checks of a grid to refuse. */
function mapParts(value: unknown, map: (part: unknown, key: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((part, index) => map(part, String(index)));
  return isObject(value) ? mapValues(fieldsOf(value), map) : value;
}
