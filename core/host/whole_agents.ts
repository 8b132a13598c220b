// A grid as its user wrote it. An agent with `boxes` runs as many parts (see ../grid/parts.ts), and its mail travels inside
// theirs. Whatever shows a grid to people asks this file for the agent's own name, mail and state.

import type { AnyMessage } from "../contract/agent.ts";
import type { Envelope } from "../messages/envelope.ts";
import { eventProtocol, eventType } from "../messages/events.ts";
import { failureType } from "../messages/failure.ts";
import type { AgentId, BoxId } from "../id.ts";
import { nameOfProxy } from "../grid/parts.ts";
import { validate } from "../schema/schema.ts";
import { withoutTags } from "../contract/tags.ts";
import type { Host } from "./host.ts";

/**
 * Where mail is watched. A message to an agent with `boxes` is delivered to a proxy on the sender's box, and then crosses
 * to an executor inside another message. A tracer sees all `deliveries`, and a simulation only the `crossings` between
 * boxes. Each counts one of the two hops, so that it shows each message once.
 */
export type Vantage = "deliveries" | "crossings";

/** The agents of a grid that have `boxes`, and which parts and mail are theirs. */
export class WholeAgents {
  /** The names that the grid file gives them. */
  readonly names: ReadonlySet<string>;

  /** @param agents The agents of a grid after its expansion, such as `grid.agents.values()`. */
  constructor(agents: Iterable<{ readonly id: string; readonly box: string }>) {
    // Each has a proxy on every box, and no other agent has.
    this.names = new Set(
      [...agents].flatMap(({ id, box }) => nameOfProxy(box as BoxId, id as AgentId) ?? []),
    );
  }

  /** The agent that a part belongs to: `votes` for `votes/topic/2of4/r1of3`. Any other name stays as it is. */
  nameOf(id: string): AgentId {
    for (let end = id.indexOf("/"); end > 0; end = id.indexOf("/", end + 1)) {
      if (this.names.has(id.slice(0, end))) return id.slice(0, end) as AgentId;
    }
    return id as AgentId;
  }

  /** Whether an agent is an executor, a replica, a client or a proxy of another one. */
  isPart(id: string): boolean {
    return this.nameOf(id) !== id;
  }

  /**
   * A message as its sender and receiver know it: between their own names, unwrapped and without tags. An event is
   * shown as it was published. Undefined for Ovid's own mail (consensus, heartbeats, proxies, receipts, subscriptions), and
   * for the hop that does not count.
   */
  ownMail(envelope: Envelope, vantage: Vantage): Envelope | undefined {
    const isOfParts = this.isPart(envelope.from) || this.isPart(envelope.to);
    const own = !isOfParts ? envelope : vantage === "crossings" && this.#unwrap(envelope);
    if (!own) return undefined;
    const message = eventIn(own.message) ?? withoutTags(own.message);
    if (isInternalType(message.type)) return undefined;
    return message === own.message ? own : { ...own, message };
  }

  #unwrap(envelope: Envelope): Envelope | undefined {
    const { type, from, to, message: inner } = envelope.message;
    const message = inner as AnyMessage;
    if (type === "ovid.mail") {
      return { ...envelope, from: from as AgentId, to: this.nameOf(envelope.to), message };
    }
    if (type !== "ovid.hand") return undefined;
    return { ...envelope, from: this.nameOf(envelope.from), to: to as AgentId, message };
  }
}

function eventIn(message: AnyMessage): AnyMessage | undefined {
  if (message.type !== eventType) return undefined;
  const verdict = validate(eventProtocol[eventType], message);
  return verdict.ok ? verdict.value.event : undefined;
}

/** Whether messages of this type are Ovid's own. A failure is not: it stands for an answer. */
export function isInternalType(type: string): boolean {
  return type.startsWith("ovid.") && type !== failureType;
}

/** What this file reads of the state of an executor. */
interface ExecutorState {
  readonly phase?: { readonly status: string; readonly host?: Host };
  readonly term?: number;
  readonly committing?: unknown;
  /** Whether it gathers steps for one commit, which is not under way yet. */
  readonly gathers?: boolean;
}

/**
 * The agent that an executor runs, if the state is that of an executor that runs one. An executor that is cut off may
 * not know yet that another has taken over: of two in a group, the one with the higher `term` counts.
 */
export function agentIn(state: ExecutorState) {
  const { phase: { status, host } = {}, term = 0, committing } = state;
  if (status !== "acting" || host === undefined) return undefined;
  const [id] = host.agents;
  const inspected = id && host.inspect(id);
  if (id === undefined || inspected?.status !== "running") return undefined;
  // Checks ask after most events, and a spread is slow.
  const { status: life, state: own, definition, tainted } = inspected;
  const isCommitted = committing === undefined && !state.gathers;
  return { id, term, host, status: life, state: own, definition, tainted, isCommitted };
}

/**
 * The state of an agent as its handlers know it, without the ledger and what else its host keeps in it. With `keyedBy`, `durable` maps each key to the
 * state of its entity. For an executor, pass the state that {@linkcode agentIn} finds.
 */
export function ownState(state: object): object {
  // The ledger's field would read its whole store.
  const fields = Object.keys(state);
  const own = fields.filter((field) => !field.startsWith("ovid."));
  if (own.length === fields.length) return state;
  return Object.fromEntries(own.map((field) => [field, Reflect.get(state, field)]));
}
