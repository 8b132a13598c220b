import { assertEquals } from "@std/assert";
import { dirname, join } from "@std/path";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import { findSecret, makeSecret } from "./secret.ts";
import { gridFolder } from "../folders.ts";

Deno.test("makeSecret() makes a secret once, and again if a full disk has left a release an empty file", async () => {
  const file = join(await Deno.makeTempDir({ prefix: "ovid-secret-" }), "grid.json");
  const grid = { ...makeGrid({}), file };
  assertEquals(findSecret(grid), undefined);
  makeSecret(grid);
  const secret = findSecret(grid);
  assertEquals(secret?.length, 64);
  makeSecret(grid);
  assertEquals(findSecret(grid), secret);
  await Deno.remove(join(gridFolder(file), "secret.sum"));
  await Deno.writeTextFile(join(gridFolder(file), "secret"), "");
  assertEquals(findSecret(grid), undefined);
  makeSecret(grid);
  assertEquals(findSecret(grid)?.length, 64);
  await Deno.remove(dirname(file), { recursive: true });
});
