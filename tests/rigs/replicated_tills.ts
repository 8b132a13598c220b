// An agent with `keyedBy` on three simulated boxes, in two versions, with a way to look into its stores and to damage them.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { type AgentDefinition, defineAgent } from "../../core/definitions/define.ts";
import { ownOf } from "../../core/host/records/ledger.ts";
import { replicaStoreOf } from "../../core/host/store/replica_store.ts";
import { wholeOf } from "../../core/host/store/view.ts";
import { storeError } from "../../core/store.ts";
import { formatRequest, parseMessage } from "../../sim/workload/asker.ts";
import { boxes, ChangingCode } from "./changing_code.ts";

const key = z.string();

/** The `count` of version 2 begins at the upgrade, so copies that were upgraded at different positions differ. */
export const tillOf = (version: number, calls = { apply: 0 }) =>
  defineAgent({
    type: "till",
    version,
    keyedBy: "key",
    attrs: z.object({ first: z.int().default(0) }),
    protocol: {
      sell: z.object({ key, note: z.string().optional() }),
      look: z.object({ key }),
      close: z.object({ key }),
      fail: z.object({ key }),
      total: z.object({ sales: z.int(), count: z.int().optional() }),
    },
    requests: { sell: "total", close: "total", fail: "total" },
    queries: { look: "total" },
    record: z.string(),
    durable: ({ first }) => ({ sales: first, notes: "", ...version > 1 && { count: 0 } }),
    upgrade: (old) => ({ ...old as { sales: number; notes: string }, count: 0 }),
    apply(durable, note) {
      calls.apply++;
      durable.sales++;
      durable.notes += note;
      if (durable.count !== undefined) durable.count++;
    },
    on: {
      sell({ durable }, { note = "" }, ctx) {
        ctx.append(note);
        ctx.answer({ type: "total", sales: durable.sales, count: durable.count });
      },
      look: ({ durable: { sales, count } }, _, ctx) => ctx.answer({ type: "total", sales, count }),
      close(_state, _, ctx) {
        ctx.delete();
        ctx.answer({ type: "total", sales: 0 });
      },
      fail(_state, _, ctx) {
        ctx.append("never");
        throw new Error("a bug");
      },
    },
  });

export class Tills extends ChangingCode {
  readonly replicas: string[];
  #id = 0;

  constructor(
    consensus: string,
    code: AgentDefinition = tillOf(1),
    seed = 1n,
    homes: readonly string[] = boxes,
  ) {
    const types = { asks: ["sell", "look", "close", "fail"], answers: ["total"] };
    super({ till: { type: "code", boxes: homes, consensus } }, code, types, seed);
    this.replicas = homes.map((_, at) =>
      `till/${consensus === "vr" ? "r" : "p"}${at + 1}of${homes.length}`
    );
  }

  /** Repeats a request until it is answered. */
  call(type: string, key: string, more = {}) {
    const { world } = this;
    const [id, { length }] = [++this.#id, world.printed("ann")];
    for (let ms = 0; ms < 30_000; ms += 2) {
      if (ms % 200 === 0) world.line("ann", formatRequest("till", { type, key, id, ...more }));
      world.runFor(2);
      const answer = world.printed("ann").slice(length).map(parseMessage).find((each) =>
        each.id === id
      );
      if (answer !== undefined) return answer as { sales?: number; count?: number };
    }
    throw new Error(`No answer to ${type} ${key}: ${JSON.stringify(this.statuses())}`);
  }

  /** One sale at each of the first tills. */
  sellAt(count: number): void {
    for (let number = 0; number < count; number++) this.call("sell", `t${number}`);
  }

  /** The index of the box that leads. */
  get leading(): number {
    return this.replicas.indexOf(String(this.leader()?.leader));
  }

  store(index: number) {
    const store = replicaStoreOf(Object(this.world.stateOf(this.replicas[index])).durable);
    assert(
      store !== undefined,
      `${this.replicas[index]} runs: ${this.world.failures.at(-1)?.fault.error}`,
    );
    return store;
  }

  /** Gives a row a wrong checksum, for good. */
  damage(index: number, damaged: string): void {
    const { store } = this.store(index).data;
    const get = store.get.bind(store);
    store.get = (table, key) => {
      if (table === "entity" && key === damaged) throw storeError(store.name, "a wrong checksum");
      return get(table, key);
    };
  }

  /** Waits until all three stores are whole and settled, and returns the entities, which must be the same in each. */
  entities(): Map<string, { sales: number; count?: number; notes: string }> {
    const isDone = () =>
      [0, 1, 2].map((index) => this.store(index)).every(({ data, incoming }, _, [first]) =>
        data.position === first.position && data.group?.isSettled && data.group.unsettled === 0 &&
        (data.damage ?? incoming) === undefined
      );
    this.world.runUntil(isDone, { withinMs: 60_000, what: "equal stores" });
    // Long enough for an audit.
    this.world.runFor(2500);
    const [first, ...others] = [0, 1, 2].map((index) => wholeOf(this.store(index).data));
    assertEquals(others, [first, first]);
    assertEquals(this.noted("replicas.differ"), []);
    return ownOf(first) as never;
  }
}
