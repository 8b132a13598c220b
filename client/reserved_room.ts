// Before a client sends a large question, it asks the box to reserve room for it: see
// core/messages/reservations.ts.

import type { AnyMessage } from "../core/contract/agent.ts";
import { wholeMs } from "../core/messages/deadline.ts";
import { releaseType, reserveType } from "../core/messages/reservations.ts";
import type { LaneQuestion } from "./lane.ts";

export class ReservedRoom {
  readonly #send: (place: number, message: AnyMessage) => void;
  /** The reservations by question id. `place` is the index of the box's link. */
  readonly #reservations = new Map<unknown, { readonly place: number; isGranted: boolean }>();

  constructor(send: (place: number, message: AnyMessage) => void) {
    this.#send = send;
  }

  /** Requests a reservation, once, through link `place`. Returns whether it has been granted. */
  reserve({ id, json }: LaneQuestion, place: number, leftMs: number): boolean {
    const known = this.#reservations.get(id);
    if (known?.place === place) return known.isGranted;
    this.release(id);
    this.#reservations.set(id, { place, isGranted: false });
    this.#send(place, {
      type: reserveType,
      asked: id,
      length: json.length,
      leftMs: wholeMs(leftMs),
    });
    return false;
  }

  granted(id: unknown, place: number): void {
    const known = this.#reservations.get(id);
    if (known?.place === place) known.isGranted = true;
  }

  release(id: number): void {
    const known = this.#reservations.get(id);
    if (known === undefined) return;
    this.#reservations.delete(id);
    this.#send(known.place, { type: releaseType, asked: id });
  }

  /** Forgets the reservations of a link that has closed, as its box does. */
  lost(place: number): void {
    for (const [id, known] of this.#reservations) {
      if (known.place === place) this.#reservations.delete(id);
    }
  }
}
