// Gives a test's definition the digests of its index's fields, as a box's loader does.

import { Analysis } from "../../box/plugins/reach/analysis.ts";
import type { AgentDefinition } from "../../core/contract/definition.ts";
import { isOwnIndex } from "../../core/contract/index_fields.ts";
import { withDerived } from "../../core/contract/own_parts.ts";

/** @param exact Stands for all of the program's files. A field that uses outer names changes with it. */
export function withIndexSource<T extends AgentDefinition>(definition: T, exact = 0): T {
  const { index, derived } = definition;
  if (index === undefined || isOwnIndex(definition) || derived?.indexSource) return definition;
  const code = { file: "", files: new Map(), isPlugin: false, variablesIn: () => ({}) };
  const fields = () =>
    new Analysis({ ...code, exact, packages: exact, locale: 0 }).fieldsOf(definition);
  return {
    ...definition,
    ...withDerived(definition, { indexSource: { exact, locale: 0, fields } }),
  };
}
