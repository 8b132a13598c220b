// A client of any agent, for programs. It asks as `ctx.ask` does within a grid: each question has an `id`, and is
// repeated until its answer arrives.

import type { AnyMessage, Numbered, Protocol, Received } from "../core/agent.ts";
import { copyJson } from "../core/data.ts";
import { failureSender } from "../core/failure.ts";
import { type AgentId, agentId } from "../core/id.ts";
import { lengths, sizeFault } from "../core/lengths.ts";
import { nativeTcp } from "../transport/native_tcp.ts";
import type { Transport } from "../transport/transport.ts";
import { possibleMs } from "./gobby_channel.ts";
import { OperationError } from "./operation_error.ts";
import { ClientLink } from "./link.ts";

/** A question of type `K` for an agent with protocol `P`, without the `id` that the client fills in. */
export type AgentQuestion<P extends Protocol, K extends string> = string extends keyof P
  ? AnyMessage
  : Omit<Received<P, K>, "id">;

/** What an agent with protocol `P` may answer to a question of type `K`: any other numbered message. */
export type AgentAnswer<P extends Protocol, K extends string> = string extends keyof P ? AnyMessage
  : { [A in Exclude<Numbered<P>, K>]: Received<P, A> }[Exclude<Numbered<P>, K>];

/** The options of a client. */
export interface AgentClientOptions {
  /** The agent's name in the grid file. */
  readonly agent: string;
  /** The addresses of its boxes: those in its `boxes`, or the one in its `box`. */
  readonly boxes: readonly string[];
  /** How long a question may take before it fails; default 10 s. */
  readonly deadlineMs?: number;
  /**
   * After how many milliseconds without an answer to ask again, perhaps another box; default 250. Later waits grow up to
   * 16 times as long. `Infinity` asks only once.
   */
  readonly retryMs?: number;
  /** How connections are made; default TCP, on Deno and on Node alike. */
  readonly transport?: Transport;
}

/** The options of one question. */
export interface QuestionOptions {
  /** Stops waiting. The question may have had an effect, or may still have one. */
  readonly signal?: AbortSignal;
  /** How long it may take; default: the client's deadline. */
  readonly deadlineMs?: number;
}

/** A question without an answer so far. */
interface Question {
  readonly message: AnyMessage;
  readonly answer: (message: AnyMessage) => void;
  readonly fail: (why: unknown) => void;
  /** Asks again; undefined while it waits for a link. */
  timer?: ReturnType<typeof setTimeout> | undefined;
  /** How often it has been sent. */
  sent: number;
}

/**
 * A client of one agent of a grid, which may have a `box` or several `boxes`. Questions are asked concurrently.
 *
 * A question and its answer need a number `id` in the agent's protocol. The client fills it in, and repeats the question
 * until an answer with this `id` arrives. So the agent may receive a question several times: if it must take effect only
 * once, the agent has to remember `ctx.from` and the `id`, as the agent that `ovid new agent` writes does.
 *
 * @example
 * ```ts ignore
 * import { AgentClient } from "ovid/client";
 * import type counter from "./counter.js";
 *
 * await using client = new AgentClient<typeof counter.protocol>({
 *   agent: "counter",
 *   boxes: ["127.0.0.1:5100"],
 * });
 * const { total } = await client.ask({ type: "add", amount: 2 });
 * ```
 */
export class AgentClient<P extends Protocol = Protocol> implements AsyncDisposable {
  /** The name by which the agent knows this client, as `ctx.from`: new for each client. */
  readonly id: AgentId = agentId(`client-${crypto.randomUUID()}`);
  readonly #options: AgentClientOptions;
  readonly #links: readonly ClientLink[];
  /** Why each box without a link has none, by its place in `boxes`. */
  readonly #faults = new Map<number, string>();
  readonly #questions = new Map<number, Question>();
  /** The place of the box that was asked last. */
  #box = 0;
  #asked = 0;
  #closed = false;

  /** Connects to the boxes at once. */
  constructor(options: AgentClientOptions) {
    const { agent, boxes, transport = nativeTcp } = this.#options = options;
    if (boxes.length === 0) {
      throw new RangeError("Cannot ask an agent without boxes, expected at least one address");
    }
    const self = agentId(agent);
    this.#links = boxes.map((address, place) => {
      this.#faults.set(place, `${address} does not answer`);
      return new ClientLink({
        transport,
        address,
        boxes,
        client: this.id,
        random: Math.random,
        receive: ({ from, message }) => {
          if (from === self) this.#takeAnswer(message);
          else if (from === failureSender(self)) this.#takeFailure(message);
        },
        up: () => {
          this.#faults.delete(place);
          for (const question of this.#questions.values()) {
            if (question.timer === undefined) this.#send(question);
          }
        },
        down: (reason) => {
          this.#faults.set(place, reason.includes(address) ? reason : `${address}: ${reason}`);
        },
      });
    });
  }

  /**
   * Asks the agent, and returns its answer.
   *
   * @throws {OperationError} if no answer came in time, or the handler threw; `certain` says whether the question certainly had no effect.
   */
  async ask<K extends string extends keyof P ? string : Numbered<P>>(
    question: AgentQuestion<P, K> & { readonly type: K },
    { signal, deadlineMs = this.#options.deadlineMs ?? 10_000 }: QuestionOptions = {},
  ): Promise<AgentAnswer<P, K>> {
    if (this.#closed) throw new OperationError(true, "The client is closed");
    signal?.throwIfAborted();
    const id = ++this.#asked;
    const message = { ...copyJson(question), id } as AnyMessage;
    const fault = sizeFault(message, lengths.part);
    if (fault !== undefined) throw new OperationError(true, fault);
    let abort = () => {};
    let deadline: ReturnType<typeof setTimeout> | undefined;
    try {
      return await new Promise<AnyMessage>((answer, fail) => {
        const open: Question = { message, answer, fail, sent: 0 };
        abort = () => fail(signal?.reason);
        signal?.addEventListener("abort", abort);
        deadline = setTimeout(() => fail(this.#late(open)), possibleMs(deadlineMs));
        this.#questions.set(id, open);
        this.#send(open);
      }) as AgentAnswer<P, K>;
    } finally {
      clearTimeout(this.#questions.get(id)?.timer);
      this.#questions.delete(id);
      clearTimeout(deadline);
      signal?.removeEventListener("abort", abort);
    }
  }

  /** Ends the client; unanswered questions fail. */
  async close(): Promise<void> {
    this.#closed = true;
    for (const { sent, fail } of this.#questions.values()) {
      fail(new OperationError(sent === 0, "The client was closed"));
    }
    await Promise.all(this.#links.map((link) => link.close()));
  }

  /** Does what `close` does, at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  // Stays with a box for as long as it answers.
  #send(question: Question): void {
    const { agent, retryMs = 250 } = this.#options;
    const places = this.#links.map((_, step) => (this.#box + step) % this.#links.length);
    const place = places.find((each) => !this.#faults.has(each));
    question.timer = undefined;
    if (place === undefined) return;
    this.#box = place;
    this.#links[place]?.send({ from: this.id, to: agentId(agent), message: question.message });
    const waitMs = retryMs * Math.min(2 ** question.sent++, 16);
    question.timer = setTimeout(() => {
      if (retryMs === Infinity) return;
      this.#box = (place + 1) % this.#links.length;
      this.#send(question);
    }, possibleMs(waitMs));
  }

  #takeAnswer(message: AnyMessage): void {
    if (typeof message["id"] === "number") this.#questions.get(message["id"])?.answer(message);
  }

  #takeFailure({ asked, why }: AnyMessage): void {
    const question = typeof asked === "number" ? this.#questions.get(asked) : undefined;
    const text = `${this.#options.agent} threw an error for ${question?.message.type}: ${why}`;
    // Another copy of the question may have had an effect.
    question?.fail(new OperationError(question.sent === 1, text));
  }

  #late({ message, sent }: Question): OperationError {
    const dropped =
      `if ${this.#options.agent} dropped ${message.type}, the log of its box says why`;
    const reasons = [...this.#faults.values(), ...sent === 0 ? [] : [dropped]];
    return new OperationError(sent === 0, ["there was no answer in time", ...reasons].join("; "));
  }
}
