// Checks the order of Gobby's events against the documentation, without using Gobby's code: a lock
// goes to the session that has waited longest, no lock is granted during its lock-delay, and a
// session's locks and keys end with it.

import type { GobbyEvent } from "../../../agents/gobby/machine/event.ts";

/** The lock-delay that every user asks for with this lock. */
export const lockDelayMsOf = (lock: string): number => lock === "lock1" ? 200 : 0;

interface LockOrder {
  /** The tickets of the waiting sessions, the oldest first. */
  readonly queue: Set<number>;
  /** By token, the sessions that hold the lock. */
  readonly holders: Map<number, number>;
  isClosed: boolean;
}

export class GobbyOrder {
  readonly #violated: (what: string) => never;
  readonly #locks = new Map<string, LockOrder>();
  /** By ephemeral key, the session that owns it. */
  readonly #keys = new Map<string, number>();

  constructor(violated: (what: string) => never) {
    this.#violated = violated;
  }

  /** Judges the next event. */
  happened(event: GobbyEvent): void {
    switch (event.kind) {
      case "waitBegun":
        this.#lockOf(event.key).queue.add(event.ticket);
        return;
      case "waitEnded":
        this.#lockOf(event.key).queue.delete(event.ticket);
        return;
      case "lockGranted":
        return this.#grant(event);
      case "lockReleased": {
        const lock = this.#lockOf(event.key);
        lock.holders.delete(event.token);
        if (event.how === "expired" && lockDelayMsOf(event.key) > 0) lock.isClosed = true;
        return;
      }
      case "lockDelayBegun":
        this.#lockOf(event.key).isClosed = true;
        return;
      case "lockDelayEnded":
        this.#lockOf(event.key).isClosed = false;
        return;
      case "keyStored": {
        const { key, session } = event.entry;
        if (session === null) this.#keys.delete(key);
        else this.#keys.set(key, session);
        return;
      }
      case "keyDeleted":
        this.#keys.delete(event.key);
        return;
      case "sessionEnded":
        return this.#end(event.session);
    }
  }

  #grant({ key, session, token, ticket }: Extract<GobbyEvent, { kind: "lockGranted" }>): void {
    const { queue, holders, isClosed } = this.#lockOf(key);
    const [first = null] = queue;
    if (isClosed) this.#violated(`${key} is granted under ${token} while it is closed`);
    if (ticket !== first) {
      const whom = ticket === null ? "a session that did not wait" : `ticket ${ticket}`;
      this.#violated(`${key} is granted to ${whom}, and ticket ${first} was first in line`);
    }
    if (ticket !== null) queue.delete(ticket);
    holders.set(token, session);
  }

  #end(session: number): void {
    const left = [
      ...[...this.#keys].filter(([, owner]) => owner === session).map(([key]) => key),
      ...[...this.#locks].filter(([, { holders }]) => [...holders.values()].includes(session))
        .map(([key]) => key),
    ];
    if (left.length > 0) {
      this.#violated(`session ${session} ends, and still has ${left.join(", ")}`);
    }
  }

  #lockOf(key: string): LockOrder {
    const free = (): LockOrder => ({ queue: new Set(), holders: new Map(), isClosed: false });
    return this.#locks.getOrInsertComputed(key, free);
  }
}
