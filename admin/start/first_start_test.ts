import { assertEquals } from "@std/assert";
import { join } from "@std/path";
import { anything } from "../../core/schema/schema.ts";
import { dataFolder } from "../folders.ts";
import { hasAddedGroup } from "./first_start.ts";

Deno.test("a group whose journal folders were emptied does not count as added", async () => {
  const folder = Deno.makeTempDirSync();
  try {
    const replica = { id: "meter/1", box: "127.0.0.1:1", type: "replica", attrs: {} };
    const loaded = {
      path: join(folder, "grid.json"),
      grid: { agents: new Map([[replica.id, replica]]) },
      definitions: new Map([["replica", { replica: {}, attrs: anything }]]),
    };
    Deno.mkdirSync(join(dataFolder(loaded.path, replica.box), "journal"), { recursive: true });
    assertEquals(await hasAddedGroup(loaded, loaded.grid), false);
    assertEquals(await hasAddedGroup(loaded, { agents: new Map() }), true);
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
});
