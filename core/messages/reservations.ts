// A client reserves room at its box before it sends a large value, as HTTP's `Expect: 100-continue`
// does. A refusal afterwards would come too late: reading the values of many clients would take all
// the time that the box needs to commit any of them.
//
//   client -> box   ovid.reserve {asked, length, leftMs}   if the box's hello has `reserves`
//   box -> client   ovid.reserved {asked}                  the client sends the question now
//   client -> box   ovid.release {asked}                   it has ended, or will be answered later

import type { AnyMessage } from "../contract/agent.ts";
import { isCount } from "../contract/tags.ts";
import type { AgentId } from "../id.ts";
import type { Envelope } from "./envelope.ts";

export const reserveType = "ovid.reserve";
export const reservedType = "ovid.reserved";
export const releaseType = "ovid.release";

export const reservationLimits = {
  /** No further room is granted while this many characters are reserved for an agent. */
  length: 2 << 20,
  /** When a grant stops counting. Its question may be waiting for a shard that is down. */
  holdMs: 10_000,
  /** How many reservations a box keeps. It ignores further ones, whose questions end as overloaded. */
  count: 2048,
} as const;

interface Reservation {
  readonly client: AgentId;
  readonly agent: AgentId;
  readonly asked: number;
  /** When the client gives up. */
  readonly deadline: number;
  readonly length: number;
  /** When the grant expires; infinite until the reservation is granted. */
  endsAt: number;
}

/**
 * The reservations at one box. The question with the latest deadline is granted first. In the order
 * of arrival, an overload would let each begin at its last moment, and many would time out.
 */
export class Reservations {
  readonly #tell: (client: AgentId, message: AnyMessage) => void;
  #all: Reservation[] = [];

  constructor(tell: (client: AgentId, message: AnyMessage) => void) {
    this.#tell = tell;
  }

  /** Takes an `ovid.reserve` or an `ovid.release`. */
  hear({ from: client, to: agent, message }: Envelope, now: number): void {
    const { type, asked, length, leftMs } = message;
    this.#all = this.#all.filter((each) => each.client !== client || each.asked !== asked);
    const isValid = type === reserveType && typeof asked === "number" && isCount(length) &&
      isCount(leftMs);
    if (isValid && this.#all.length < reservationLimits.count) {
      // One slow sender must not keep all others waiting.
      const counted = Math.min(Number(length), reservationLimits.length / 2);
      const deadline = now + Number(leftMs);
      this.#all.push({ client, agent, asked, deadline, length: counted, endsAt: Infinity });
    }
    this.grant(now);
  }

  leave(client: AgentId): void {
    this.#all = this.#all.filter((each) => each.client !== client);
  }

  /** Drops the grants that have expired, and grants the room that is free. */
  grant(now: number): void {
    if (this.#all.length === 0) return;
    this.#all = this.#all.filter(({ endsAt }) => endsAt > now)
      .sort((a, b) => a.endsAt === b.endsAt ? b.deadline - a.deadline : a.endsAt - b.endsAt);
    const lengths = new Map<AgentId, number>();
    for (const reservation of this.#all) {
      const ahead = lengths.get(reservation.agent) ?? 0;
      lengths.set(reservation.agent, ahead + reservation.length);
      if (reservation.endsAt < Infinity || ahead >= reservationLimits.length) continue;
      reservation.endsAt = now + reservationLimits.holdMs;
      this.#tell(reservation.client, { type: reservedType, asked: reservation.asked });
    }
  }
}
