import { assertEquals, assertStrictEquals } from "@std/assert";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { withDerived } from "../../contract/own_parts.ts";

setFlagsFromString("--expose-gc");
const collectGarbage: () => void = runInNewContext("gc");

Deno.test("EntityCache.recode() frees the cached states, also after an eviction", async () => {
  const agent = new Accounts(accountOf(), { entities: 3 });
  for (const key of "abcdef") agent.act(key, "note:1");
  const { entities } = agent.data;
  const state = new WeakRef(entities.peek("f"));
  entities.recode(entities.code);
  // A WeakRef keeps its target alive until the current task ends.
  await setImmediate();
  collectGarbage();
  assertEquals([state.deref(), entities.size], [undefined, 6]);
});

Deno.test("a cold entity leaves memory once its row is encoded, and can be read again", async () => {
  for (const isCold of [false, true]) {
    const account = accountOf();
    const agent = new Accounts({ ...account, ...withDerived(account, { isCold: () => isCold }) });
    agent.act("a", "note:1");
    const { entities } = agent.data;
    const [state, copy] = [new WeakRef(entities.peek("a")), structuredClone(entities.peek("a"))];
    entities.rowOf("a");
    agent.act("b", "note:1");
    entities.trim();
    await setImmediate();
    collectGarbage();
    assertEquals([state.deref() === undefined, entities.get("a")], [isCold, copy]);
  }
});

Deno.test("a deleted entity leaves the cache once its row is encoded, and displaces no other", () => {
  const agent = new Accounts(accountOf(), { entities: 3 });
  agent.act("kept", "note:1");
  const { entities } = agent.data;
  const state = entities.peek("kept");
  entities.rowOf("kept");
  for (const key of "abcdefgh") {
    agent.act(key, "note:1");
    agent.act(key, "delete");
    entities.rowOf(key);
    entities.trim();
  }
  assertStrictEquals(entities.peek("kept"), state);
  assertEquals(entities.size, 1);
});
