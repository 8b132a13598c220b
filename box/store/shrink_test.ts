import { assert, assertEquals } from "@std/assert";
import { join } from "@std/path";
import { agentId } from "../../core/id.ts";
import { eventually } from "../../tests/eventually.ts";
import { verySlow } from "../../tests/rigs/slow.ts";
import { StoreFolder } from "./folder.ts";

for (const restarts of [false, true]) {
  verySlow.test(`a store shrinks after deletes${restarts ? " and a restart" : ""}`, async () => {
    const path = Deno.makeTempDirSync();
    const sizes = () =>
      Array.from(Deno.readDirSync(path), ({ name }) => Deno.statSync(join(path, name)).size);
    let stores = new StoreFolder(path);
    try {
      const store = stores.create(agentId("notes"));
      const keys = Array.from({ length: 60 }, (_, index) => `k${index}`);
      const text = "x".repeat(100_000);
      await stores.write(store, [...keys, "last"].map((key) => ["entity", key, text]));
      assert(Math.max(...sizes()) > 6e6);
      await stores.write(store, keys.map((key) => ["entity", key, null]));
      if (restarts) {
        await stores.close();
        stores = new StoreFolder(path);
      }
      const shrinking = stores.open(store.name);
      await eventually("the store is small", () => Math.max(...sizes()) < 300_000);
      assertEquals(shrinking.get("entity", "last"), text);
    } finally {
      await stores.close();
      Deno.removeSync(path, { recursive: true });
    }
  });
}
