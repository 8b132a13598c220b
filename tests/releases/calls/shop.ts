// The clients of the grid in old/ and new/. They place and decide orders, and check how each has ended.

import { assert, assertEquals } from "@std/assert";
import { AgentClient, OperationError } from "../../../client/mod.ts";
import { eventually } from "../../eventually.ts";

export function agentsOn(boxes: string[]): Record<string, object> {
  return {
    orders: { type: "./order.ts", boxes, shard: { by: "key", into: 3 } },
    approvals: { type: "./approval.ts", boxes },
    stock: { type: "./stock.ts", boxes },
    audit: { type: "./audit.ts", box: boxes[1] },
  };
}

export class Shop implements AsyncDisposable {
  readonly #boxes: readonly string[];
  readonly #clients = new Map<string, AgentClient>();
  /** For each order, the type of the answer to `place`, or the error. */
  readonly #placed = new Map<string, Promise<string>>();

  constructor(boxes: readonly string[]) {
    this.#boxes = boxes;
  }

  /** Takes a new order as far as its question to `audit`, whose only box may be down. */
  async round(): Promise<void> {
    const key = `load ${this.#placed.size}`;
    await this.place(key);
    await this.decide(key, "stale");
    await this.approve(key);
  }

  /** Waits until the run of a new order waits: for `stock` if it is held, or else for its decision. */
  async place(key: string): Promise<void> {
    const placing = this.#ask("orders", { type: "place", key });
    this.#placed.set(key, placing.then(({ type }) => type, String));
    await eventually(`"${key}" has reserved`, async () => {
      return (await this.#ask("orders", { type: "get", key })).reserved === 1;
    });
    if (!key.startsWith("held")) await this.#awaitDeciding(key);
  }

  async release(key: string): Promise<void> {
    await this.#ask("stock", { type: "release", key });
  }

  /** Sends a decision, which is on an old revision if its verdict is "stale". Returns false if it is refused. */
  async decide(key: string, verdict: string): Promise<boolean> {
    const revision = verdict === "stale" ? 1 : 2;
    try {
      await this.#ask("approvals", { type: "decide", key, revision, verdict });
      return true;
    } catch (error) {
      if (error instanceof OperationError && error.code === "unexpected") return false;
      throw error;
    }
  }

  async approve(key: string): Promise<void> {
    await this.#awaitDeciding(key);
    assert(await this.decide(key, "approved"), `the approval of "${key}" is taken`);
  }

  /** Checks that every order is approved, and that each of its questions and answers has counted once. */
  async check(): Promise<void> {
    for (const [key, placed] of this.#placed) {
      assertEquals(await placed, "placed", key);
      const { answers, reserved } = await this.#ask("orders", { type: "get", key });
      const { lines } = await this.#ask("audit", { type: "read", key });
      assertEquals([answers, reserved, lines], [["approved 1", "logged"], 1, ["approved 1"]], key);
    }
  }

  async #awaitDeciding(key: string): Promise<void> {
    await eventually(`"${key}" waits for its decision`, async () => {
      return (await this.#ask("approvals", { type: "status", key })).progress === "deciding";
    });
  }

  #ask(agent: string, message: { type: string; [field: string]: string | number }) {
    const options = { agent, boxes: this.#boxes, deadlineMs: 600_000 };
    return this.#clients.getOrInsertComputed(agent, () => new AgentClient(options)).ask(message);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.values().map((client) => client.close()));
  }
}
