import { assertEquals } from "@std/assert";
import { dirname, join } from "@std/path";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import type { Call } from "../shell/command.ts";
import { findSecret, gridFolder, makeSecret } from "./secret.ts";

Deno.test("makeSecret() makes a secret once, and again if a full disk has left an empty file", async () => {
  const file = join(await Deno.makeTempDir({ prefix: "ovid-secret-" }), "grid.json");
  const grid = { ...makeGrid({}), file };
  const call: Call = { operands: [], has: () => false, value() {}, integer() {} };
  assertEquals(findSecret(grid, call), undefined);
  makeSecret(grid, call);
  const secret = findSecret(grid, call);
  assertEquals(secret?.length, 64);
  makeSecret(grid, call);
  assertEquals(findSecret(grid, call), secret);
  await Deno.writeTextFile(join(gridFolder(file), "secret"), "");
  assertEquals(findSecret(grid, call), undefined);
  makeSecret(grid, call);
  assertEquals(findSecret(grid, call)?.length, 64);
  await Deno.remove(dirname(file), { recursive: true });
});
