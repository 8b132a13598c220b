// Finds out whether the durable state of an agent can depend on its attrs. Only then are they stored with its records
// (see ../host/records/recorded_attrs.ts): attrs may be secrets, so no other agent stores them.

import type { AgentDefinition } from "../contract/definition.ts";
import { noFields } from "../schema/schema.ts";
import { splitFunction, splitTokens, tokensOf } from "../text/tokens.ts";

type AnyFunction = (...args: never[]) => unknown;

/** Whether `durable` or `apply` has a parameter for the attrs. The state of a replica comes from its group. */
export function readsAttrs(definition: AgentDefinition): boolean {
  const { attrs, replica, durable, apply, derived: { entity } = {} } = definition;
  if (attrs === noFields || replica !== undefined) return false;
  if (entity !== undefined) return hasParameter(entity.durable, 0);
  return hasParameter(durable, 0) || hasParameter(apply, 2);
}

/** `length` counts neither a rest parameter nor one with a default, so the source decides about those. */
function hasParameter(code: AnyFunction | undefined, index: number): boolean {
  if (typeof code !== "function") return false;
  if (code.length > index) return true;
  const source = String(code);
  const parameters = splitTokens(splitFunction(tokensOf(source)).parameters, ",");
  return parameters.length > index || parameters.some(([first]) => first === "...") ||
    (!source.includes("=>") && /\barguments\b/.test(source));
}
