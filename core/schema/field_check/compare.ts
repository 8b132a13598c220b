// What new code will do to each field of one stored state. It needs no old code: the state shows the old shape.

import { copyData, type Data, type Fields, isFields } from "../../data/data.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { needsStep } from "../../contract/needs_step.ts";
import { assert } from "../../error.ts";
import type { SchemaDifference } from "../state/differences.ts";
import { isOmitted } from "../state/omissions.ts";
import { parsePath } from "../state/paths.ts";

/** The state of an entity, or of an agent without `keyedBy`, as the code of `version` has recorded it. */
export interface StoredState {
  readonly state: Fields;
  readonly version: number;
}

export interface FieldFinding {
  /**
   * - `default`: the field is missing, and has a default.
   * - `unused`: the schema lacks the field, whose value stays stored.
   * - `dropped`: a step of `upgrade` removes the field.
   * - `leftover`: the schema lacks the field, and the last step returns it.
   * - `reset`: the schema still has the field, and `upgrade` omits it.
   * - `misfit`: it is missing or wrongly typed.
   * - `rows`: it has items that become rows.
   */
  readonly kind: "default" | "unused" | "dropped" | "leftover" | "reset" | "misfit" | "rows";
  readonly path: string;
  readonly detail?: string | undefined;
}

/** A stored state after the steps that it needs, and how that differs from the schema. */
export interface ConvertedState {
  readonly value: Fields;
  readonly isConverted: boolean;
  readonly differences: readonly SchemaDifference[];
}

/**
 * Converts a copy of a stored state by the code of an agent whose `durable` is a schema.
 *
 * @throws {Error} if `upgrade` does.
 */
export function convertedState(agent: AgentDefinition, stored: StoredState): ConvertedState {
  const { state, version } = stored;
  const updates = agent.derived?.updates;
  assert(updates !== undefined, "only a schema can be compared with a state");
  const isConverted = needsStep(agent, version) && Object.keys(state).length > 0;
  const value = isConverted ? updates.ownUpgrade?.(copyData(state) as Data, version) : state;
  if (!isFields(value)) throw new TypeError(`upgrade() from version ${version} gave no object`);
  return { value, isConverted, differences: updates.differencesOf(value) };
}

/** Like {@linkcode convertedState}, with one finding for each field. */
export function compareState(agent: AgentDefinition, stored: StoredState): FieldFinding[] {
  const { value: next, isConverted, differences } = convertedState(agent, stored);
  const { state: old } = stored;
  const updates = agent.derived?.updates;
  // Records of the author's may have changed a value that equals its default here.
  const complete = updates?.hasRecord ? undefined : (state: Fields) => updates?.complete(state);
  // Each element of a list may have the same difference.
  const distinct = new Map(differences.map((one) => [`${one.kind} ${one.path}`, one]));
  const found = [...distinct.values()].flatMap(({ kind, path, detail, isKept }): FieldFinding[] => {
    if (kind === "misfit") return [{ kind, path, detail }];
    if (kind === "unknown") return [{ kind: isConverted && !isKept ? "leftover" : "unused", path }];
    if (isConverted && isOmitted(parsePath(path), { old, next, complete })) {
      return [{ kind: "reset", path }];
    }
    return kind === "default" ? [{ kind, path }] : [];
  });
  const dropped = (isConverted ? updates?.differencesOf(old) ?? [] : [])
    .filter(({ kind, path }) => kind === "unknown" && !distinct.has(`unknown ${path}`));
  const arrays = (agent.derived?.migratedArrays ?? []).map(({ field }) => field)
    .filter((field) => Array.isArray(next[field]) && next[field].length > 0);
  return [
    ...found,
    ...dropped.map(({ path }) => ({ kind: "dropped", path } as const)),
    ...arrays.map((path) => ({ kind: "rows", path } as const)),
  ];
}
