// The options of an `AgentClient`, and of its calls.

import type { OperatorIdentity } from "../core/messages/operator.ts";
import type { Clock } from "../transport/clock.ts";
import type { Transport } from "../transport/transport.ts";
import type { OptionTable } from "../core/text/option_table.ts";

/** The options of a client. */
export interface AgentClientOptions {
  /** The agent's name in the grid file. */
  readonly agent: string;
  /** The addresses in the agent's `boxes` or `box`. The client follows the agent if it moves. */
  readonly boxes: readonly string[];
  /** How long a question may take before it fails; default 10 s. */
  readonly deadlineMs?: number;
  /**
   * How long to wait for an answer before a retry, perhaps through another box; default 250 ms.
   * Later waits grow up to 16 times as long. `Infinity` disables retries.
   */
  readonly retryMs?: number;
  /** How many questions may be open at once; default 100,000. A further one fails at once. */
  readonly questionsMax?: number;
  /** How connections are made; default TCP, on Deno and on Node alike. A grid with certificates needs `tls({ keys })`. */
  readonly transport?: Transport;
  /**
   * Whether the client belongs to an Ovid command, which a box admits even at its client limit.
   *
   * @internal
   */
  readonly isCommand?: boolean | undefined;
  /** The source of time and timers, for tests; default real time. */
  readonly clock?: Clock;
  /**
   * The operator's name and rights. Set by Ovid's operator commands.
   *
   * @internal
   */
  readonly operator?: OperatorIdentity;
}

export const agentClientOptions: OptionTable<AgentClientOptions> = {
  agent: true,
  boxes: true,
  deadlineMs: true,
  retryMs: true,
  questionsMax: true,
  transport: true,
  isCommand: true,
  clock: true,
  operator: true,
};

/** The options of one question. */
export interface QuestionOptions {
  /** Stops waiting. The question may have had an effect, or may still have one. */
  readonly signal?: AbortSignal;
  /** How long the question may take; default: the client's deadline. */
  readonly deadlineMs?: number;
  /**
   * Identifies a request, in 1 to 256 characters. For at least a day, a repeat with the same key
   * gets the first answer and has no effect, even from another client. Without a key, only this
   * client's automatic retries are deduplicated.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The options of a list or a count, which change nothing and so need no idempotency key. */
export const readOptions: OptionTable<Omit<QuestionOptions, "idempotencyKey">> = {
  signal: true,
  deadlineMs: true,
};

export const questionOptions: OptionTable<QuestionOptions> = {
  ...readOptions,
  idempotencyKey: true,
};
