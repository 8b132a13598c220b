// A store's assertions stop a flush before it writes a broken state.

import { assertEquals, assertThrows } from "@std/assert";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { finish } from "../../data/capture.ts";

/** The data of an agent with one entity, all flushed. */
function flushed() {
  const agent = new Accounts();
  agent.act("a", "note:1");
  const { data } = agent;
  data.store.commit(finish(data.beginFlush()));
  data.endFlush();
  return data;
}

Deno.test("a flush refuses a position below the stored one", () => {
  const data = flushed();
  // A rollback without its `begin` returns to the position before the last handler.
  data.rollBack();
  assertThrows(() => data.beginFlush(), Error, "a store's position never decreases");
});

Deno.test("a flush refuses a queue of work with a negative size", () => {
  const data = flushed();
  (data.ledger.queues as Map<string, number>).set("alarm", -1);
  assertThrows(() => data.beginFlush(), Error, "each piece of work leaves its queue once");
  assertEquals(data.begun, data.flushed);
});
