// Lets a fault delay the messages between agents of one box. On a real box they wait in the
// receiver's backlog while the box is overloaded, and the receiver's timers get every other turn
// (core/host/scheduling/backlog.ts). A backlog keeps its order, so all of a receiver's local
// messages wait together.

import type { AgentId } from "../../../core/id.ts";
import type { Envelope } from "../../../core/messages/envelope.ts";

/** @internal */
export class LocalMail {
  /**
   * Called for each message between agents of one box, while its sender's handler runs. It may call
   * {@linkcode hold}, which then applies to this message too.
   */
  onSend: ((envelope: Envelope) => void) | undefined;
  /** For each receiver that is held, the functions that deliver its messages. */
  readonly #held = new Map<string, (() => void)[]>();
  /** For each receiver, the messages that have left the host and are not delivered yet. */
  readonly #underWay = new Map<AgentId, Set<Envelope["message"]>>();

  /** Delays all local messages to an agent, until the returned function is called. */
  hold(agent: string): () => void {
    const held = this.#held.getOrInsert(agent, []);
    return () => {
      this.#held.delete(agent);
      for (const deliver of held.splice(0)) deliver();
    };
  }

  /** See `HostOptions.isDelayed`. */
  readonly isDelayed = (envelope: Envelope): boolean => {
    if (this.onSend === undefined) return false;
    this.onSend(envelope);
    const { to, message } = envelope;
    // After a release, a new message must not overtake those that still wait for their commit.
    if (!this.#held.has(to) && !this.#underWay.get(to)?.size) return false;
    this.#underWay.getOrInsert(to, new Set()).add(message);
    return true;
  };

  /** Whether a message that a host has given to its driver is a delayed one. */
  has({ to, message }: Envelope): boolean {
    return this.#underWay.get(to)?.has(message) === true;
  }

  /** Takes a delayed message once it is committed, and calls `deliver` when it may go on. */
  take({ to }: Envelope, deliver: () => void): void {
    const held = this.#held.get(to);
    if (held === undefined) deliver();
    else held.push(deliver);
  }

  /** Called when a delayed message is given back to its host. */
  arrive({ to, message }: Envelope): void {
    this.#underWay.get(to)?.delete(message);
  }

  /** Forgets the messages to these agents, whose box has gone down. */
  drop(agents: readonly AgentId[]): void {
    for (const agent of agents) {
      this.#underWay.delete(agent);
      this.#held.get(agent)?.splice(0);
    }
  }
}
