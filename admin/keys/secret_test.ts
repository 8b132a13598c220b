import { assertEquals, assertMatch } from "@std/assert";
import { dirname, join } from "@std/path";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import { MemoryNetwork } from "../../transport/memory.ts";
import { findSecret, makeSecret, withGridSecret } from "./secret.ts";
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

Deno.test("withGridSecret() uses a secret that the box has drawn during the dial", async () => {
  const file = join(await Deno.makeTempDir({ prefix: "ovid-secret-" }), "grid.json");
  const grid = { ...makeGrid({}), file };
  const network = new MemoryNetwork();
  const listener = await network.listen("127.0.0.1:5000");
  const dialling = withGridSecret(network, grid).dial(
    listener.address,
    new AbortController().signal,
  );
  makeSecret(grid);
  const [dialled, accepted] = [await dialling, await listener.accept()];
  const written = dialled.write(new TextEncoder().encode("hello\n")).catch(() => {});
  assertMatch(new TextDecoder().decode(await accepted?.read()), /^secret /);
  for (const each of [accepted, dialled, listener]) each?.close();
  await written;
  await Deno.remove(dirname(file), { recursive: true });
});
