// What scripted clients may send to the agents of a grid. Their code is written for its last
// version, so in a rehearsal some of their requests have to wait for the new code.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { oneOf, perhaps, show } from "../../core/text/wording.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { validateEntityKey } from "../../core/definitions/entities.ts";
import { bodyFor, dropFromMessage } from "../../core/schema/fields/message.ts";
import { describeMismatch } from "../../core/schema/schema.ts";
import { differenceOf } from "../../core/text/difference.ts";
import { offeredBy } from "./generated/offers.ts";
import type { ScriptedAgents } from "./scripted_client.ts";
import { clientNameOfRows, clientsMayList } from "../../core/contract/rows.ts";
import { entityKeyOf } from "../../core/contract/entity_key.ts";

type Agents = ReadonlyMap<string, AgentDefinition>;

/** The end of an error message about a wrong name: the valid names, and perhaps a suggestion. */
function expectedAmong(given: unknown, choices: readonly string[]): string {
  const hint = typeof given === "string" ? perhaps(given, choices) : undefined;
  return `expected ${oneOf(choices)}${hint === undefined ? "" : `. ${hint}`}`;
}

export class ScriptedTargets {
  readonly #versions: readonly Agents[];
  readonly #last: Agents;

  /** @param versions The agents of each grid of a run, the oldest first. */
  constructor(versions: readonly Agents[]) {
    this.#versions = versions;
    this.#last = versions.at(-1) ?? new Map();
  }

  /** The types of the requests and queries that clients may send to any version. */
  get requestTypes(): string[] {
    return this.#definitions().flatMap(offeredBy);
  }

  /** The types of the answers to those requests and queries that clients may send. */
  get answerTypes(): string[] {
    return this.#definitions().flatMap((each) =>
      offeredBy(each).flatMap((type) => ({ ...each.requests, ...each.queries })[type] ?? [])
    );
  }

  /** Why a client cannot send this; undefined if it can. */
  validateRequest(agent: string, message: AnyMessage): string | undefined {
    const definition = this.#last.get(agent);
    return definition === undefined ? this.#unknown(agent) : refusalOf(agent, definition, message);
  }

  /** Why a client cannot list the entities of an agent, or its `rows`; undefined if it can. */
  validateList(agent: string, rows: unknown): string | undefined {
    const definition = this.#last.get(agent);
    if (definition === undefined) return this.#unknown(agent);
    if (typeof rows === "string") return validateRowAccess(agent, definition, rows);
    return definition.index ? undefined : `${agent} cannot be listed: its definition has no index`;
  }

  /** Why a client cannot subscribe to an agent, or to its rows; undefined if it can. */
  validateSubscription(agent: string, rows: unknown): string | undefined {
    const definition = this.#last.get(agent);
    if (definition === undefined) return this.#unknown(agent);
    return typeof rows === "string" ? validateRowAccess(agent, definition, rows) : undefined;
  }

  isQuery(agent: string, type: string): boolean {
    return Object.hasOwn(this.#last.get(agent)?.queries ?? {}, type);
  }

  /** The key of the entity that a message goes to. */
  keyOf(agent: string, message: AnyMessage): string | undefined {
    const { keyedBy } = this.#last.get(agent) ?? {};
    return keyedBy === undefined ? undefined : entityKeyOf(message[keyedBy]);
  }

  /** Whether an earlier version has other code for an agent. */
  isChanged(agent: string): boolean {
    const last = this.#last.get(agent);
    return this.#versions.some((agents) => (agents.get(agent) ?? last) !== last);
  }

  /**
   * Whether each version of an agent takes a valid request, with all fields that the last one
   * knows.
   */
  isKnownToAll(agent: string, message: AnyMessage): boolean {
    const last = this.#last.get(agent);
    const known = (definition?: AgentDefinition) =>
      dropFromMessage(definition?.protocol[message.type], message);
    return this.#versions.map((agents) => agents.get(agent)).every((each) =>
      each === undefined || each === last ||
      (refusalOf(agent, each, message) === undefined &&
        differenceOf(known(each), known(last)) === undefined)
    );
  }

  #definitions(): AgentDefinition[] {
    return this.#versions.flatMap((agents) => [...agents.values()]);
  }

  #unknown(agent: unknown): string {
    if (typeof agent !== "string") return "the first argument must be the agent's name in the grid";
    return `the grid has no agent ${show(agent)}, ${expectedAmong(agent, [...this.#last.keys()])}`;
  }
}

/**
 * Why the agents of a scripted client or a stand-in are not those of a grid; undefined if they are.
 */
export function validateAgents(
  { agents = {} }: { readonly agents?: ScriptedAgents | undefined },
  types: ReadonlyMap<string, string | undefined>,
): string | undefined {
  for (const [name, { type }] of Object.entries(agents)) {
    if (!types.has(name)) {
      return `its agents have ${show(name)}, which the grid lacks, ${
        expectedAmong(name, [...types.keys()])
      }`;
    }
    const own = types.get(name) ?? type;
    if (own !== type) return `its agents.${name} has the type ${type}, and that of the grid ${own}`;
  }
  return undefined;
}

function validateRowAccess(
  agent: string,
  definition: AgentDefinition,
  rows: string,
): string | undefined {
  if (clientsMayList(definition, rows)) return undefined;
  const name = clientNameOfRows(rows);
  return `${agent} does not show ${show(name)} to clients: it is not in fromClients`;
}

function refusalOf(
  agent: string,
  definition: AgentDefinition,
  message: AnyMessage,
): string | undefined {
  const { protocol, keyedBy, requests, queries } = definition;
  const { type } = fieldsOf(message);
  const offered = offeredBy(definition);
  if (offered.length === 0) return `${agent} declares no requests or queries for clients`;
  const schema = typeof type === "string" && offered.includes(type) ? protocol[type] : undefined;
  if (schema === undefined) {
    return Object.hasOwn({ ...requests, ...queries }, String(type))
      ? `${agent} does not take ${show(type)} from clients: it is not in fromClients`
      : `its message to ${agent} has the type ${show(type)}, ${expectedAmong(type, offered)}`;
  }
  const problem = describeMismatch(schema, bodyFor(schema, message)) ??
    (keyedBy === undefined ? undefined : validateEntityKey(message, keyedBy));
  return problem && `the schema of ${agent} refuses ${JSON.stringify(message)}: ${problem}`;
}
