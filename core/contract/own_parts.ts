// Makes the two members that Ovid adds to a definition, `derived` and `system`. Each carries a mark,
// so that a user's option of the same name is refused as unknown, and grants nothing. The mark is a
// registered symbol: it survives a spread, and another copy of Ovid in the process knows it too.

import { isFields } from "../data/data.ts";
import type { AgentDefinition, Derived, SystemParts } from "./definition.ts";

const mark = Symbol.for("ovid.ownParts");

/** The member to spread over a definition, which adds `parts` to what was derived before. */
export function withDerived(
  { derived }: Pick<AgentDefinition, "derived">,
  parts: Derived,
): { readonly derived: Derived } {
  return { derived: marked({ ...derived, ...parts }) };
}

/** Like {@linkcode withDerived}, for what one of Ovid's own agents declares. */
export function withSystem(
  { system }: Pick<AgentDefinition, "system">,
  parts: SystemParts,
): { readonly system: SystemParts } {
  return { system: marked({ ...system, ...parts }) };
}

/** Whether the value of a definition's member was made by one of the functions above. */
export const isOwnPart = (value: unknown): boolean => isFields(value) && mark in value;

const marked = <T extends object>(parts: T): T => Object.freeze({ ...parts, [mark]: true });
