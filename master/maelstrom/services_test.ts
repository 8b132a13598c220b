import { assert, assertEquals } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import type { MaelstromBody } from "./message.ts";
import { makeServices } from "./services.ts";

const seeds = Array.from({ length: 50 }, (_, seed) => BigInt(seed));

/** Asks a fresh service of this name. */
function service(
  name: string,
  seed = 1n,
): (client: string, request: MaelstromBody) => MaelstromBody {
  const found = makeServices(seededRandom(seed)).get(name);
  assert(found !== undefined);
  return found;
}

for (const name of ["lin-kv", "seq-kv", "lww-kv"]) {
  Deno.test(`${name} reads, writes and compares, with Maelstrom's error codes`, () => {
    const ask = service(name);
    const read = { type: "read", key: 1 };
    assertEquals(ask("n0", read)["code"], 20);
    assertEquals(ask("n0", { type: "cas", key: 1, from: 1, to: 2 })["code"], 20);
    assertEquals(ask("n0", { type: "delete", key: 1 })["code"], 10);
  });
}

Deno.test("lin-kv: each read sees the last write, of keys and values of any kind", () => {
  const ask = service("lin-kv");
  const key = ["a", { b: 1, c: 2 }];
  assertEquals(ask("n0", { type: "write", key, value: { x: [1] } }), { type: "write_ok" });
  assertEquals(ask("n1", { type: "cas", key, from: { x: [2] }, to: 3 })["code"], 22);
  assertEquals(ask("n1", { type: "cas", key, from: { x: [1] }, to: 3 }), { type: "cas_ok" });
  assertEquals(ask("n2", { type: "read", key }), { type: "read_ok", value: 3 });
  assertEquals(ask("n2", { type: "read", key: ["a", { c: 2, b: 1 }] })["value"], 3);
  assertEquals(ask("n2", { type: "read", key: "a" })["code"], 20);
  const create = { type: "cas", key: "new", from: 0, to: 1, create_if_not_exists: true };
  assertEquals(ask("n0", create), { type: "cas_ok" });
  assertEquals(ask("n0", create)["code"], 22);
});

Deno.test("seq-kv: a client sees its own writes, never goes back, and catches up by reading", () => {
  let stale = 0;
  for (const seed of seeds) {
    const ask = service("seq-kv", seed);
    const read = (client: string) => Number(ask(client, { type: "read", key: "x" })["value"] ?? 0);
    let seen = 0;
    for (let value = 1; value <= 100; value++) {
      ask("writer", { type: "write", key: "x", value });
      assertEquals(read("writer"), value);
      const found = read("reader");
      assert(found >= seen && found <= value);
      seen = found;
    }
    if (read("reader") < 100) stale++;
    for (let again = 0; again < 40; again++) seen = read("reader");
    assertEquals(seen, 100);
    ask("idle", { type: "write", key: "y", value: seed.toString() });
    assertEquals(read("idle"), 100);
  }
  assert(stale > 0 && stale < seeds.length);
});

Deno.test("seq-kv: of two changes by cas from the same value, one fails", () => {
  for (const seed of seeds) {
    const ask = service("seq-kv", seed);
    ask("n0", { type: "write", key: "x", value: 0 });
    const cas = (client: string, to: number) =>
      ask(client, { type: "cas", key: "x", from: 0, to })["type"];
    assertEquals([cas("n0", 1), cas("n1", 2)], ["cas_ok", "error"]);
  }
});

Deno.test("lww-kv: a write may be missing at first, and is there in the end", () => {
  let missing = 0;
  for (const seed of seeds) {
    const ask = service("lww-kv", seed);
    ask("n0", { type: "write", key: "x", value: 1 });
    const reads = Array.from({ length: 50 }, () => ask("n0", { type: "read", key: "x" })["type"]);
    if (reads[0] === "error") missing++;
    assertEquals(reads.at(-1), "read_ok");
  }
  assert(missing > 0 && missing < seeds.length);
});

Deno.test("lin-tso gives rising timestamps", () => {
  const ask = service("lin-tso");
  assertEquals([0, 1, 2].map(() => ask("n0", { type: "ts" })["ts"]), [0, 1, 2]);
});
