// Decides whether an agent is a service, and gives it the defaults that follow from that and from `search`.

import type { AgentDefinition } from "../contract/definition.ts";
import { withDerived } from "../contract/own_parts.ts";

type SafeDefaults = Pick<
  AgentDefinition,
  "derived" | "strict" | "unknownFields" | "index"
>;

/**
 * The defaults that follow from a definition. An explicit option wins. An agent that is no service
 * gets no value for a service's options, so that a service which spreads its definition still gets
 * its own defaults.
 */
export function safeDefaultsOf(definition: AgentDefinition): SafeDefaults {
  const { requests, queries, strict, unknownFields = "drop" } = definition;
  const isService = Object.keys({ ...requests, ...queries }).length > 0;
  return {
    ...definition.derived?.isService !== isService && withDerived(definition, { isService }),
    ...isService && strict === undefined && { strict: true },
    // A service that sets `strict: false` to send plain messages must not leak fields for that.
    ...(isService || strict) && { unknownFields },
    // A host keeps the text in the index, and lists only an agent that has one.
    ...definition.search && definition.index === undefined && { index: () => ({}) },
  };
}

/**
 * The definition itself if it has its defaults, or else a copy with them. A program can make an
 * object that passes for a definition without `defineAgent`, as by spreading another one.
 */
export function withSafeDefaults(definition: AgentDefinition): AgentDefinition {
  const defaults = safeDefaultsOf(definition);
  const hasAll = Object.entries(defaults)
    .every(([name, value]) => Reflect.get(definition, name) === value);
  return hasAll ? definition : Object.freeze({ ...definition, ...defaults });
}
