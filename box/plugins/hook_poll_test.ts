import { assertEquals } from "@std/assert";
import { Folder, pluginText } from "../../tests/rigs/boxes.ts";
import { loadTypes } from "../start/loader.ts";

Deno.test("a test that reloads a plugin passes the sanitizer", { sanitizeOps: true }, async () => {
  using folder = new Folder();
  for (const type of ["first", "second"]) {
    folder.write("own.ts", pluginText(type));
    const { types } = await loadTypes(folder.names(["./own.ts"]), {
      builtIns: new Map(),
      bundled: true,
    });
    assertEquals(types.get("./own.ts")?.definition.type, type);
  }
});
