import { assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { batchAgeMsMax, type BatchOptions, openBatch } from "./batch.ts";

function newOptions(): BatchOptions & Disposable {
  const folder = Deno.makeTempDirSync();
  return {
    folder,
    now: 0,
    isNew: false,
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}

Deno.test("openBatch() gives a command the same key until its batch ends", () => {
  using options = newOptions();
  const first = openBatch("a", options);
  const second = openBatch("a", { ...options, now: batchAgeMsMax });
  assertEquals([first.begunAt, second.begunAt, second.key], [undefined, 0, first.key]);
  assertNotEquals(openBatch("b", options).key, first.key);
  second.end();
  assertNotEquals(openBatch("a", options).key, first.key);
});

Deno.test("openBatch() keeps a new batch when the one that it has replaced ends", () => {
  using options = newOptions();
  const first = openBatch("a", options);
  const { key } = openBatch("a", { ...options, isNew: true });
  assertNotEquals(key, first.key);
  first.end();
  assertEquals(openBatch("a", options).key, key);
});

Deno.test("openBatch() refuses a key that is too old, is damaged, or cannot be stored", () => {
  using options = newOptions();
  openBatch("a", options);
  assertThrows(() => openBatch("a", { ...options, now: batchAgeMsMax + 1 }), Error, "--again");
  const [file = ""] = Array.from(
    Deno.readDirSync(options.folder),
    ({ name }) => join(options.folder, name),
  );
  Deno.writeTextFileSync(file, "");
  assertThrows(() => openBatch("a", options), Error, "is damaged");
  assertThrows(() => openBatch("a", { ...options, folder: file }), Error, "--key");
});
