// The options of an `AgentClient`, and of its calls.

import type { Operator } from "../core/messages/operator.ts";
import type { Clock } from "../transport/clock.ts";
import type { Transport } from "../transport/transport.ts";

/** The options of a client. */
export interface AgentClientOptions {
  /** The agent's name in the grid file. */
  readonly agent: string;
  /** The addresses of its boxes: those in its `boxes`, or the one in its `box`. The client follows it when the grid is changed. */
  readonly boxes: readonly string[];
  /** How long a question may take before it fails; default 10 s. */
  readonly deadlineMs?: number;
  /**
   * After how many milliseconds without an answer to ask again, perhaps another box; default 250. Later waits grow up to
   * 16 times as long. `Infinity` asks only once.
   */
  readonly retryMs?: number;
  /** How many questions may be open at once; default 100,000. A further one fails at once. */
  readonly questionsMax?: number;
  /** How connections are made; default TCP, on Deno and on Node alike. A grid with certificates needs `tls({ keys })`. */
  readonly transport?: Transport;
  /**
   * Whether it belongs to a command of Ovid, which a full box still admits.
   *
   * @internal
   */
  readonly isCommand?: boolean | undefined;
  /** The source of time and timers, for tests; default real time. */
  readonly clock?: Clock;
  /**
   * Set by the commands of an operator.
   *
   * @internal
   */
  readonly operator?: Operator;
}

/** The options of one question. */
export interface QuestionOptions {
  /** Stops waiting. The question may have had an effect, or may still have one. */
  readonly signal?: AbortSignal;
  /** How long it may take; default: the client's deadline. */
  readonly deadlineMs?: number;
  /**
   * Names a request, in 1 to 256 characters. For at least a day, the same request with the same key gets the first
   * answer and has no effect, also from another client. Default: only this client's own repetitions are recognized.
   */
  readonly idempotencyKey?: string | undefined;
}
