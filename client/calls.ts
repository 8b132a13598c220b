// Wraps a program's requests to its client agent (client_host.ts) in promises. Requests made before
// the next microtask reach the agent together, so that it can send them as one batch.

import type { AnyMessage } from "../core/contract/agent.ts";
import { copyJson } from "../core/data/data.ts";
import type { ClientHost } from "./client_host.ts";
import { OperationError } from "../core/messages/operation_error.ts";

interface Failed {
  readonly kind: "failed";
  readonly certain: boolean;
  readonly why: string;
}

type Request = AnyMessage & { readonly id: number };

/** A request that waits for its outcome. */
interface Waiting<Done> {
  readonly resolve: (done: Done) => void;
  readonly reject: (error: unknown) => void;
  readonly signal: AbortSignal | undefined;
}

/** The requests that wait for their outcome, by the `id` of their message. */
export class Calls<Done extends { readonly kind: string }> {
  readonly #host: ClientHost;
  readonly #join: (requests: readonly Request[]) => AnyMessage;
  readonly #waiting = new Map<number, Waiting<Done>>();
  /**
   * The waiting requests of each abort signal. They share one listener, since a signal with many
   * listeners is slow.
   */
  readonly #signals = new Map<
    AbortSignal,
    { readonly ids: Set<number>; readonly abort: () => void }
  >();
  #batch: Request[] = [];

  /** @param join Makes one message of several requests. */
  constructor(host: ClientHost, join: (requests: readonly Request[]) => AnyMessage) {
    this.#host = host;
    this.#join = join;
  }

  get ids(): number[] {
    return [...this.#waiting.keys()];
  }

  /**
   * Sends a request and waits for its outcome. If `signal` aborts, the request is cancelled.
   *
   * @throws {OperationError} if the request has failed.
   */
  make(request: Request, signal?: AbortSignal): Promise<Done> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      // Copy the request, since the caller may mutate it before it is sent.
      const copy = copyJson(request);
      this.#host.check(copy);
      this.#waiting.set(copy.id, { resolve, reject, signal });
      if (signal !== undefined) this.#listen(signal, copy.id);
      if (this.#batch.push(copy) === 1) queueMicrotask(() => this.#flush());
    });
  }

  /** Sends a message to the client agent, after all requests made so far. */
  tell(message: AnyMessage): void {
    this.#flush();
    const copy = copyJson(message);
    this.#host.check(copy);
    this.#host.tell(copy);
  }

  settleCall(id: number, outcome: Done | Failed): void {
    const waiting = this.#end(id);
    if (!isFailed(outcome)) return waiting?.resolve(outcome);
    const code = failureCodeOf(outcome.why);
    const why = code === "timeout" ? this.#host.explainTimeout(outcome.why) : outcome.why;
    waiting?.reject(new OperationError(outcome.certain, why, code));
  }

  /** Fails requests without waiting for the client agent. They may have taken effect. */
  fail(why: string, ids = this.ids): void {
    for (const id of ids) this.settleCall(id, { kind: "failed", certain: false, why });
  }

  #flush(): void {
    const requests = this.#batch;
    this.#batch = [];
    if (requests.length > 1) this.#host.tell(this.#join(requests));
    else for (const request of requests) this.#host.tell(request);
  }

  #listen(signal: AbortSignal, id: number): void {
    const known = this.#signals.get(signal);
    if (known !== undefined) return void known.ids.add(id);
    const ids = new Set([id]);
    const abort = () => {
      const aborted = [...ids];
      for (const id of aborted) this.#end(id)?.reject(signal.reason);
      for (const id of aborted) this.tell({ type: "cancel", id });
    };
    this.#signals.set(signal, { ids, abort });
    signal.addEventListener("abort", abort);
  }

  /** Forgets a request, and returns it if it was waiting. */
  #end(id: number): Waiting<Done> | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    if (waiting?.signal === undefined) return waiting;
    const { signal } = waiting;
    const known = this.#signals.get(signal);
    if (known?.ids.delete(id) && known.ids.size === 0) {
      signal.removeEventListener("abort", known.abort);
      this.#signals.delete(signal);
    }
    return waiting;
  }
}

const isFailed = (outcome: { readonly kind: string }): outcome is Failed =>
  outcome.kind === "failed";

/** Matches a timeout's reason. Anchored, since another failure's reason may quote these words. */
const timeout = /^(?:no answer within \S+ ms|there was no answer in time)$/;

/**
 * The error code for a failed outcome of `vr_client` or `gobby_client`, if any. These outcomes are
 * also grid messages, whose released format has a reason but no code. Only this function and
 * `isInterruption` may parse that reason.
 */
export function failureCodeOf(why: string): OperationError["code"] {
  return timeout.test(why) ? "timeout" : undefined;
}
