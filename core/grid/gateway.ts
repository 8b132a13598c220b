// What checks, loaders and exports need to know of the built-in types `gateway` (agents/gateway/) and
// `gobby_gateway` (agents/gobby/gateway/), without their code.

import { ownValue } from "../data/record.ts";
import type { AgentEntry } from "./grid.ts";
import type { AgentDefinition } from "../contract/definition.ts";

export const gatewayType = "gateway";
export const gobbyGatewayType = "gobby_gateway";

/** The note by which a gateway says where it listens, with `hostname` and `port`. */
export const listeningEvent = "ovid.listening";

/** The path at which a gateway says whether it can serve. */
export const healthPath = "/health";

export const tokenForm = {
  pattern: /^[!-~]{16,256}$/,
  words: "16 to 256 characters without white space",
} as const;

/** Whether a built-in type's name is closed to plugins. A plugin named `gateway` replaces the built-in one. */
export const isReserved = (builtInType: string): boolean => builtInType !== gatewayType;

/** Whether a definition is the built-in gateway, and not a user's type of the same name. */
export const isGateway = ({ system }: Pick<AgentDefinition, "system">): boolean =>
  system?.speaksForClients === true;

/** Whether a definition is either built-in gateway. Both have the attrs of agents/http/port.ts. */
export const isAnyGateway = (definition: AgentDefinition | undefined): boolean =>
  definition?.system?.hasHttpPort === true;

/** Whether an entry is either built-in gateway, as far as the grid file alone shows. */
export function isAnyGatewayEntry({ type, attrs }: AgentEntry): boolean {
  if (type === gobbyGatewayType) return true;
  return type === gatewayType && Array.isArray(attrs.expose) && typeof attrs.port === "number";
}

/** The parts of a definition that say what a gateway serves of it. */
type Exposable = Pick<
  AgentDefinition,
  "requests" | "queries" | "volatile" | "fromClients" | "derived"
>;

/** A request or a query that a gateway serves. */
export interface Exposed {
  readonly type: string;
  readonly kind: "request" | "volatile request" | "query";
  /** The type of its answer. */
  readonly answer: string;
}

/** The requests and queries of a type of agent that clients may send. A gateway speaks for clients. */
export function exposedBy(definition: Exposable): Exposed[] {
  const types = Object.keys({ ...definition.requests, ...definition.queries });
  return types.flatMap((type) => findExposed(definition, type) ?? []);
}

/** The request or query of this type; undefined if a gateway does not serve this type of message. */
export function findExposed(
  definition: Exposable,
  type: string,
): Exposed | undefined {
  const { requests = {}, queries = {}, volatile, fromClients } = definition;
  const unstored = volatile?.includes(type) ? "volatile request" : "query";
  const kind = Object.hasOwn(requests, type) ? "request" : unstored;
  const answer = ownValue(kind === "request" ? requests : queries, type);
  if (answer === undefined || fromClients?.includes(type) === false) return undefined;
  return isUnexposed(definition, type) ? undefined : { type, kind, answer };
}

/** Whether a gateway serves a request only once the agent's author names it in `fromClients`. */
export function isUnexposed({ derived }: Exposable, type: string): boolean {
  return derived?.defaultClients?.unexposed.includes(type) ?? false;
}
