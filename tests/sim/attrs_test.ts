// The attrs of an agent change while it moves, and among all faults. Each record says what the live run saw, and `apply`
// throws if a replay or a replica sees something else.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { a, b, c, passChange } from "../rigs/change.ts";
import { ChangingCode } from "../rigs/changing_code.ts";
import { ownOf } from "../../core/host/records/ledger.ts";
import { replicaStoreOf } from "../../core/host/store/replica_store.ts";
import { wholeOf } from "../../core/host/store/view.ts";

function counter(isKeyed: boolean) {
  const tell = ({ durable }, { key }, ctx) =>
    ctx.answer({ type: "total", total: durable.totals.get(key) ?? 0 });
  return defineAgent({
    type: "counter",
    attrs: z.object({ label: z.string().default("first") }),
    ...isKeyed && { keyedBy: "key" },
    protocol: {
      add: z.object({ key: z.string(), amount: z.int() }),
      read: z.object({ key: z.string() }),
      total: z.object({ total: z.int() }),
    },
    requests: { add: "total" },
    queries: { read: "total" },
    record: z.object({ key: z.string(), amount: z.int(), label: z.string() }),
    durable: ({ label }) => ({ label, totals: new Map() }),
    apply(durable, { key, amount, label }) {
      assertEquals(durable.label, label);
      durable.totals.set(key, (durable.totals.get(key) ?? 0) + amount);
    },
    on: {
      add(state, { key, amount }, ctx) {
        ctx.append({ key, amount, label: state.durable.label });
        tell(state, { key }, ctx);
      },
      read: tell,
    },
  });
}

const boxes = [a, b, c];
const shards = (into: number) => ({ boxes, shard: { by: "key", into } });

const changes = {
  "on one box": [{ box: a }, { box: a }],
  "with VR": [{ boxes }, { boxes }],
  "with Paxos": [{ boxes, consensus: "paxos" }, { boxes, consensus: "paxos" }],
  "from box to box": [{ box: a }, { box: b }],
  "from one box to three": [{ box: a }, { boxes }],
  "from three boxes to one": [{ boxes }, { box: a }],
  "from two shards to three": [shards(2), shards(3)],
};

for (const [name, [before, after]] of Object.entries(changes)) {
  for (const isKeyed of "shard" in before ? [true] : [true, false]) {
    const kind = isKeyed ? "entities" : "a state";
    Deno.test(`other attrs do not rewrite ${kind}: ${name}`, async () => {
      const grids = [before, { ...after, attrs: { label: "second" } }].map((entry) => ({
        counter: { type: "./labelled.ts", ...entry },
        ...Object.fromEntries(boxes.map((box, at) => [`dummy${at}`, { type: "dummy", box }])),
      }));
      // Few seeds restart a single box between the change and its next snapshot.
      const runs = before.box !== undefined && before.box === after.box ? 25 : 2;
      await passChange({ grids, types: { "./labelled.ts": counter(isKeyed) } }, runs);
    });
  }
}

const till = defineAgent({
  type: "till",
  attrs: z.object({ opening: z.int() }),
  keyedBy: "name",
  protocol: {
    add: z.object({ name: z.string(), cents: z.int() }),
    sum: z.object({ cents: z.int() }),
  },
  record: z.int(),
  durable: ({ opening }) => ({ cents: opening }),
  apply: (durable, cents) => void (durable.cents += cents),
  on: {
    add({ durable }, { cents }, ctx) {
      ctx.append(cents);
      ctx.reply({ type: "sum", cents: durable.cents });
    },
  },
});

for (const consensus of ["vr", "paxos"]) {
  Deno.test(`${consensus}: balances and replicas stay equal when boxes get other attrs one by one`, () => {
    const agents = { till: { type: "code", boxes, consensus, attrs: { opening: 1000 } } };
    const grid = new ChangingCode(agents, till, { asks: ["add"], answers: ["sum"] });
    const add = (name: string, cents: number) =>
      grid.ask("till", { type: "add", name, cents }).cents;
    const balances = new Map([["ann", add("ann", -300)]]);
    grid.setAttrs({ opening: 0 });
    for (const [index, box] of [...boxes, ...boxes].entries()) {
      grid.start(box, till);
      balances.set(`client${index}`, add(`client${index}`, 1));
    }
    assertEquals([balances.get("ann"), balances.get("client5")], [700, 1]);
    for (const [name, cents] of balances) assertEquals(add(name, 0), cents);
    grid.world.runFor(1000);
    for (const { agent } of grid.statuses()) {
      const durable = ownOf(
        wholeOf(replicaStoreOf(Object(grid.world.stateOf(agent)).durable)?.data),
      );
      assertEquals(new Map(Array.from(durable, ([name, { cents }]) => [name, cents])), balances);
    }
    assertEquals([grid.statuses().length, grid.world.failures], [3, []]);
  });
}
