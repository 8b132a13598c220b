// Turns a program's requests to its guest (guest.ts), and the guest's answers, into promises.

import type { AnyMessage } from "../core/agent.ts";
import type { Guest } from "./guest.ts";
import { OperationError } from "./operation_error.ts";

interface Failed {
  readonly kind: "failed";
  readonly certain: boolean;
  readonly why: string;
}

/** The requests that wait for their outcome, by the `id` of their message. */
export class Calls<Done extends { readonly kind: string }> {
  readonly #guest: Guest;
  readonly #waiting = new Map<number, (outcome: Done | Failed) => void>();

  constructor(guest: Guest) {
    this.#guest = guest;
  }

  get ids(): number[] {
    return [...this.#waiting.keys()];
  }

  /**
   * Sends a request and waits for its outcome. If `signal` aborts, the request is cancelled.
   *
   * @throws {OperationError} if the request has failed.
   */
  async make(request: AnyMessage & { readonly id: number }, signal?: AbortSignal): Promise<Done> {
    signal?.throwIfAborted();
    const { id } = request;
    let abort = () => {};
    try {
      const outcome = await new Promise<Done | Failed>((settle, fail) => {
        abort = () => {
          fail(signal?.reason);
          this.#guest.tell({ type: "cancel", id });
        };
        signal?.addEventListener("abort", abort);
        this.#waiting.set(id, settle);
        this.#guest.tell(request);
      });
      if (!isFailed(outcome)) return outcome;
      throw new OperationError(outcome.certain, this.#guest.explain(outcome.why));
    } finally {
      this.#waiting.delete(id);
      signal?.removeEventListener("abort", abort);
    }
  }

  settle(id: number, outcome: Done | Failed): void {
    this.#waiting.get(id)?.(outcome);
  }

  /** Fails requests without waiting for the guest. They may have happened. */
  fail(why: string, ids = this.ids): void {
    for (const id of ids) this.settle(id, { kind: "failed", certain: false, why });
  }
}

const isFailed = (outcome: { readonly kind: string }): outcome is Failed =>
  outcome.kind === "failed";
