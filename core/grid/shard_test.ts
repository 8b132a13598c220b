import { assert, assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { crc32c } from "../data/crc.ts";
import { shardOf } from "./shard.ts";
import { shardIn, shardName } from "./parts.ts";

Deno.test("shardOf() gives what it has always given: data are kept by it", () => {
  const values = ["", "tea", "coffee", "Zürich", "10", 10, -1.5, true, null, undefined, ["a", 1]];
  assertEquals(values.map((value) => shardOf(value, 4)), [0, 3, 1, 0, 3, 3, 0, 1, 0, 0, 0]);
});

Deno.test("shardOf() goes by the checksum of a key's UTF-8", () => {
  fc.assert(fc.property(fc.oneof(fc.string(), fc.string({ unit: "binary" })), (key) => {
    assertEquals(shardOf(key, 97), crc32c(new TextEncoder().encode(key)) % 97);
  }));
});

Deno.test("shardOf() fills all shards about equally", () => {
  for (const into of [2, 3, 4, 16]) {
    const sizes = Array.from({ length: into }, () => 0);
    for (let key = 0; key < 1000 * into; key++) {
      const shard = shardOf(`key${key}`, into);
      sizes[shard] = (sizes[shard] ?? 0) + 1;
    }
    assert(sizes.every((size) => size > 850 && size < 1150), `${into}: ${sizes}`);
  }
});

Deno.test("shardName() says by what the agent is divided, and shardIn() reads it", () => {
  const name = shardName("a/b", { by: "topic", into: 4 }, 1);
  assertEquals(name, "a/b/topic/2of4");
  assertEquals(shardIn(name, "a/b")?.by, "topic");
  assertEquals(shardIn("a/b", "a/b")?.by, undefined);
});
