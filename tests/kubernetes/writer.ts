// A client in the cluster that writes all the time, and checks that the grid has each write that it has acknowledged.

import { assert } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "../../client/agent_client.ts";
import { tls } from "../../transport/tls.ts";
import { Load } from "../e2e/shared/load.ts";
import type ledger from "./site/ledger.ts";

const thinkMs = 50;
/** Longer than a restore, which stops all boxes. */
const deadlineMs = 600_000;
const readsAtOnce = 100;

export class LostWritesError extends Error {}

export class Writer {
  readonly load = new Load({ thinkMs });
  /** When each entry was acknowledged, by the wall clock. */
  readonly #acknowledgedAt = new Map<number, number>();
  #client: AgentClient<typeof ledger> | undefined;

  constructor(readonly project: string) {}

  get count(): number {
    return this.#acknowledgedAt.size;
  }

  /** Begins to write to the boxes at these addresses. */
  async start(boxes: readonly string[]): Promise<void> {
    const read = (name: string) => Deno.readTextFileSync(join(this.project, "keys", name));
    const keys = () => ({ ca: read("ca.crt"), cert: read("client.crt"), key: read("client.key") });
    const transport = tls({ keys });
    const client = new AgentClient<typeof ledger>({ agent: "shop", boxes, transport, deadlineMs });
    this.#client = client;
    this.load.addClient((entry) => ({
      operation: entry,
      send: async () => {
        await client.ask({ type: "write", entry });
        this.#acknowledgedAt.set(entry, Date.now());
        return null;
      },
    }));
    await this.load.goesOn("at first");
    this.load.longestMs = 0;
  }

  /** @throws {LostWritesError} if the grid lacks an acknowledged write. */
  async check(): Promise<void> {
    const lost = await this.#findLost();
    if (lost.length === 0) return;
    throw new LostWritesError(
      `${lost.length} acknowledged writes are lost, from entry ${lost[0]} on`,
    );
  }

  /** Forgets the lost writes that were acknowledged between two times, and returns their number. */
  async acceptLosses({ after, before }: { after: number; before: number }): Promise<number> {
    const accepted = (await this.#findLost()).filter((entry) => {
      const at = this.#acknowledgedAt.get(entry) ?? 0;
      return after < at && at < before;
    });
    for (const entry of accepted) this.#acknowledgedAt.delete(entry);
    return accepted.length;
  }

  async #findLost(): Promise<number[]> {
    const client = this.#client;
    assert(client !== undefined, "the writer has started");
    const entries = [...this.#acknowledgedAt.keys()];
    const lost: number[] = [];
    while (entries.length > 0) {
      await Promise.all(
        entries.splice(0, readsAtOnce).map(async (entry) => {
          if (!(await client.ask({ type: "read", entry })).isWritten) lost.push(entry);
        }),
      );
    }
    return lost;
  }
}
