// Presents a grid as its user wrote it. An agent with `boxes` runs as many parts (see
// ../grid/parts.ts), and its messages travel wrapped in the messages of those parts. Code that
// displays a grid uses this file to recover the agent's own name, messages and state.

import type { AnyMessage } from "../contract/agent.ts";
import type { Envelope } from "../messages/envelope.ts";
import { eventProtocol, eventType } from "../messages/events.ts";
import { failureType } from "../messages/failure.ts";
import type { AgentId, BoxId } from "../id.ts";
import { nameOfProxy } from "../grid/parts.ts";
import { validate } from "../schema/schema.ts";
import { withoutTags } from "../contract/tags.ts";

/**
 * Where messages are observed. A message to an agent with `boxes` takes two hops: it is delivered
 * to a proxy on the sender's box, and then crosses to an executor inside another message. A tracer
 * sees all `deliveries`, and a simulation only the `crossings` between boxes. Each observer counts
 * one of the two hops, and so shows each message once.
 */
export type Vantage = "deliveries" | "crossings";

/**
 * Maps parts and their messages back to the replicated agents (with `boxes`) that they belong to.
 */
export class WholeAgents {
  /** The names of the replicated agents in the grid file. */
  readonly names: ReadonlySet<string>;

  /** @param agents The agents of a grid after its expansion, such as `grid.agents.values()`. */
  constructor(agents: Iterable<{ readonly id: string; readonly box: string }>) {
    // Exactly the replicated agents have proxies, so the proxies' ids give their names.
    this.names = new Set(
      [...agents].flatMap(({ id, box }) => nameOfProxy(box as BoxId, id as AgentId) ?? []),
    );
  }

  /**
   * The agent that a part belongs to: `votes` for `votes/topic/2of4/r1of3`. Any other name stays as
   * it is.
   */
  nameOf(id: string): AgentId {
    for (let end = id.indexOf("/"); end > 0; end = id.indexOf("/", end + 1)) {
      if (this.names.has(id.slice(0, end))) return id.slice(0, end) as AgentId;
    }
    return id as AgentId;
  }

  /**
   * Whether an id names a part of a replicated agent: an executor, a replica, a client or a proxy.
   */
  isPart(id: string): boolean {
    return this.nameOf(id) !== id;
  }

  /**
   * A message as the user's code sees it: with the agents' names from the grid file, unwrapped, and
   * without tags. An event is shown as it was published. Undefined for Ovid's internal messages
   * (consensus, heartbeats, proxies, receipts, subscriptions), and for the hop that `vantage` does
   * not count.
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

/**
 * Whether a message type is internal to Ovid. A failure is not, since users get it in place of an
 * answer.
 */
export function isInternalType(type: string): boolean {
  return type.startsWith("ovid.") && type !== failureType;
}

/**
 * The state of an agent without the ledger and the host's other `ovid.` fields. With `keyedBy`,
 * `durable` maps each key to the state of its entity. For an executor, pass the state that
 * `agentIn` (inner_view.ts) finds.
 */
export function ownState(state: object): object {
  // List only the keys: reading the value of the ledger's field would load the whole store.
  const fields = Object.keys(state);
  const own = fields.filter((field) => !field.startsWith("ovid."));
  if (own.length === fields.length) return state;
  return Object.fromEntries(own.map((field) => [field, Reflect.get(state, field)]));
}
