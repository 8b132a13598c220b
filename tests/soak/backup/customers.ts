// Clients that send money all the time, and note when each transfer began and was acknowledged.

import { AgentClient } from "ovid/client";
import { pause } from "../../../transport/pause.ts";
import { eventually } from "../../eventually.ts";
import { accounts, type Transfer } from "./books.ts";

const customers = 4;
const thinkMsMax = 600;

export class Customers implements AsyncDisposable {
  readonly history: Transfer[] = [];
  readonly #client: AgentClient;
  readonly #loops: Promise<void>[];
  #failure: unknown;
  #isOver = false;

  constructor(boxes: readonly string[], random: () => number) {
    this.#client = new AgentClient({ agent: "accounts", boxes, deadlineMs: 120_000 });
    this.#loops = Array.from(
      { length: customers },
      () => this.#send(random).catch((error) => void (this.#failure ??= error)),
    );
  }

  /** Waits for further acknowledgements. */
  async goOn(): Promise<void> {
    const goal = this.history.length + 12;
    await eventually("transfers are acknowledged", () => {
      if (this.#failure !== undefined) throw this.#failure;
      return this.history.length >= goal;
    }, 120_000);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#client.close();
    await Promise.all(this.#loops);
  }

  async #send(random: () => number): Promise<void> {
    const below = (limit: number) => Math.floor(random() * limit);
    const drawAccount = () => accounts[below(accounts.length)] ?? "";
    while (!this.#isOver) {
      const order = { account: drawAccount(), to: drawAccount(), euros: 2 + below(1000) };
      const seen = { ...order, beganAt: Date.now(), acknowledgedAt: Infinity };
      await this.#client.ask({ type: "send", ...order, transfer: this.history.push(seen) - 1 });
      seen.acknowledgedAt = Date.now();
      await pause(below(thinkMsMax));
    }
  }
}
