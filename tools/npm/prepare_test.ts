import { assertEquals, assertNotEquals } from "@std/assert";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { hashSources } from "./prepare.ts";

Deno.test("hashSources() changes with a source, and not with what an install writes", async () => {
  using clone = new Workspace();
  Deno.writeTextFileSync(clone.file("mod.ts"), "1");
  const before = await hashSources(clone.path);
  Deno.mkdirSync(clone.file("lib"));
  for (const name of ["lib/main.js", "package-lock.json"]) {
    Deno.writeTextFileSync(clone.file(name), "");
  }
  assertEquals(await hashSources(clone.path), before);
  Deno.writeTextFileSync(clone.file("mod.ts"), "2");
  assertNotEquals(await hashSources(clone.path), before);
});
