import { assertEquals, assertThrows } from "@std/assert";
import { testStores } from "../../../tests/rigs/store_contract.ts";
import { agentId } from "../../id.ts";
import { MapStores } from "./map_store.ts";

testStores("MapStores", () => ({ stores: new MapStores(), async [Symbol.asyncDispose]() {} }));

Deno.test("MapStores: keepOnly() deletes the other stores", () => {
  const stores = new MapStores();
  const [kept, gone] = [stores.create(agentId("a")), stores.create(agentId("b"))];
  stores.keepOnly(new Set([kept.name]));
  assertEquals(stores.open(kept.name), kept);
  assertThrows(() => stores.open(gone.name), Error, "it is missing");
});
