import { assert, assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "./map_store.ts";

const definition = defineAgent({
  type: "meter",
  protocol: { add: z.object({}), tick: z.object({}), total: z.object({ total: z.int() }) },
  strict: false,
  requests: { add: "total" },
  timers: ["due"],
  record: z.int(),
  durable() {
    const sum = { total: 0 };
    return { sum, same: sum };
  },
  apply: ({ sum }, amount) => void (sum.total += amount),
  on: {
    tick: (_state, _message, ctx) => ctx.append(1),
    add({ durable }, _, ctx) {
      ctx.append(1);
      ctx.setAlarm("due", ctx.wallNow + 1000);
      ctx.answer({ type: "total", total: durable.same.total });
    },
  },
  onTimer: { due: (_, ctx) => ctx.append(100) },
});

const meter = () => new Stepper(definition, {}, { stores: new MapStores() });
const add = (agent, key) => agent.request("ann", 1, { type: "add" }, { key: `${key}` })[0].total;

Deno.test("an agent without keyedBy gets a store with the first record of its ledger", () => {
  const agent = meter();
  agent.deliver("ann", { type: "tick" });
  agent.restart();
  assertEquals(agent.host.stored.size, 0);
  add(agent, "a");
  assertEquals(agent.host.stored.size, 1);
});

Deno.test("neither a snapshot nor a start has the idempotency keys of an agent without keyedBy", () => {
  const agent = meter();
  for (let key = 1; key <= 2000; key++) add(agent, key);
  agent.checkpoint();
  assert(agent.image.snapshot.durable[0].length < 200);
  agent.restart();
  assert(agent.data.rows.reads < 10, `${agent.data.rows.reads} reads`);
  assertEquals([add(agent, 7), add(agent, "new")], [7, 2001]);
});

Deno.test("a value and its ledger open together, whichever records their store has", () => {
  for (const save of ["compact", "checkpoint"]) {
    const agent = meter();
    add(agent, "in the snapshot");
    agent[save]();
    add(agent, "in the store");
    agent.flush();
    add(agent, "in the journal");
    const { image, ledger } = agent;
    for (const next of [new Stepper(definition), agent]) {
      next.image = { ...image, records: [...image.records] };
      next.restart({ ...definition });
      assertEquals(next.ledger, ledger);
      next.advance(1000);
      assertEquals([add(next, "in the store"), add(next, "new")], [2, 104]);
    }
  }
});

Deno.test("a start refuses a ledger that is ahead of its journal", () => {
  const agent = meter();
  add(agent, "a");
  agent.checkpoint();
  add(agent, "b");
  agent.flush();
  agent.image.records = [];
  assertThrows(() => agent.restart(), Error, "is newer than the journal");
});
