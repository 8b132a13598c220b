// Requests that store nothing, as for presence. A finished definition has them among its queries,
// so clients, gateways and replicas treat them as such. Only their handlers may do more: publish,
// and change the volatile state.

import type { AgentDefinition } from "../contract/definition.ts";

/** Describes what is wrong with `volatile`; undefined if it is valid. */
export function validateVolatile(definition: AgentDefinition): string | undefined {
  const { volatile = [], requests = {}, queries = {} } = definition;
  if (!Array.isArray(volatile)) return "volatile is not a list of the names of requests";
  // Only a finished definition has `derived`.
  const declared = definition.derived === undefined ? requests : { ...requests, ...queries };
  const unknown = volatile.find((type) => !Object.hasOwn(declared, type));
  return unknown === undefined ? undefined : `volatile names ${unknown}, which is not in requests`;
}

/** The parts that replace those of a definition, so that its volatile requests are queries. */
export function volatileParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { volatile = [], requests = {}, queries } = definition;
  if (volatile.length === 0) return {};
  const isVolatile = ([type]: [string, string]) => volatile.includes(type);
  const all = Object.entries(requests);
  return {
    requests: Object.fromEntries(all.filter((each) => !isVolatile(each))),
    queries: { ...queries, ...Object.fromEntries(all.filter(isVolatile)) },
  };
}
