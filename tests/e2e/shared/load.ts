// Clients that call a service all the time while a test disturbs it. The load counts their answers, and keeps the history
// for the checker of linearizability.

import { assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { History } from "../../../sim/checker/history.ts";
import { checkLinearizable, verdictLines } from "../../../sim/checker/linearizable.ts";
import type { Model } from "../../../sim/checker/model.ts";
import { eventually } from "../../eventually.ts";

/** One call of a client. The operation and its result are in the words of the model. */
export interface Call {
  readonly operation: Json;
  send(): Promise<Json>;
}

export interface LoadOptions {
  /** How long each client waits between two calls, or a function that draws it; default 0. */
  readonly thinkMs?: number | (() => number);
  /** How many answers `goesOn` awaits in all, if that is more than five for each client. */
  readonly answersMin?: number;
  /** The time limit of `goesOn`; default a minute. */
  readonly withinMs?: number;
}

export class Load {
  readonly history = new History(20_000_000);
  /** The longest time in which no client got an answer, since this was last set to 0. */
  longestMs = 0;
  /** Whether the clients stop after their present calls. */
  ended = false;
  readonly #options: LoadOptions;
  readonly #answersByClient: number[] = [];
  readonly #loops: Promise<void>[] = [];
  #answeredAt = performance.now();
  #failure: unknown;

  constructor(options: LoadOptions = {}) {
    this.#options = options;
  }

  get answers(): number {
    return this.#answersByClient.reduce((sum, count) => sum + count, 0);
  }

  /** Adds a client, which makes one call after the other until the load ends. No call may fail. */
  addClient(callOf: (turn: number) => Call): Promise<void> {
    const loop = this.#keepCalling(this.#answersByClient.push(0) - 1, callOf);
    loop.catch((error) => void (this.#failure ??= error));
    this.#loops.push(loop);
    return loop;
  }

  /** Waits until each client has got further answers. */
  async goesOn(when: string): Promise<void> {
    const { answersMin = 0, withinMs } = this.#options;
    const before = [...this.#answersByClient];
    const enough = this.answers + answersMin;
    await eventually(`all clients get answers ${when}`, () => {
      if (this.#failure !== undefined) throw this.#failure;
      return this.answers >= enough &&
        before.every((count, client) => (this.#answersByClient[client] ?? 0) >= count + 5);
    }, withinMs);
  }

  /** Ends the load, and waits for its last answers. */
  async end(): Promise<void> {
    this.ended = true;
    await Promise.all(this.#loops);
  }

  assertLinearizable<State>(model: Model<State>): void {
    const verdict = checkLinearizable(this.history.calls(), model);
    assertEquals(verdict.kind, "linearizable", verdictLines(verdict).join("\n"));
  }

  async #keepCalling(client: number, callOf: (turn: number) => Call): Promise<void> {
    const { thinkMs = 0 } = this.#options;
    for (let turn = 0; !this.ended; turn++) {
      const { operation, send } = callOf(turn);
      const startedAt = performance.now();
      const call = this.history.invoke(`c${client}`, operation, Math.round(1000 * startedAt));
      const result = await send();
      const now = performance.now();
      this.history.answer(call, result, Math.round(1000 * now));
      this.longestMs = Math.max(this.longestMs, now - this.#answeredAt);
      this.#answeredAt = now;
      this.#answersByClient[client] = turn + 1;
      const pauseMs = typeof thinkMs === "number" ? thinkMs : thinkMs();
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}
