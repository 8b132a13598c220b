import { assertEquals } from "@std/assert";
import {
  consensusOfType,
  entryOfData,
  keepsDataOf,
  partType,
  replicaName,
  replicaPartOf,
  roleOf,
  wholeType,
} from "./parts.ts";

Deno.test("the name of a replica is read as it was built, and no other name is", () => {
  const part = { group: "votes/topic/2of4", consensus: "paxos", index: 3, founders: 3 } as const;
  assertEquals(replicaName(part), "votes/topic/2of4/p4of3");
  assertEquals(replicaPartOf(replicaName(part)), part);
  for (const id of ["r1of3", "a/1", "a/c1", "a/r1", "a/topic/1of4"]) {
    assertEquals(replicaPartOf(id), undefined);
  }
});

Deno.test("partType() keeps the suffixes that are on disks and on the wire", () => {
  const roles = ["executor", "proxy", "exporter", "importer"] as const;
  const types = ["a#actor", "a#door", "a#courier", "a#heir"];
  assertEquals(roles.map((role) => partType("a", role)), types);
  assertEquals(types.map(roleOf), [...roles]);
});

Deno.test("the type of a part says its role, its protocol, and the type of its agent", () => {
  const types = ["executor", "proxy", "former", "vr", "paxos"].map((kind) =>
    partType("./a#b.ts", kind)
  );
  assertEquals(types.map(roleOf), ["executor", "proxy", "former", "replica", "replica"]);
  assertEquals(types.map(consensusOfType), [undefined, undefined, undefined, "vr", "paxos"]);
  assertEquals(new Set(types.map(wholeType)), new Set(["./a#b.ts"]));
  assertEquals([roleOf("./a#b.ts"), wholeType("./a#b.ts")], [undefined, "./a#b.ts"]);
});

Deno.test("data are traced to their entry of the grid file, and to their group", () => {
  const ids = ["a", "a/r1of3", "a/c2", "a/by/1of4/p1of3", "locks/s1", "shop/till"];
  assertEquals(ids.map(entryOfData), ["a", "a", "a", "a", "locks", "shop/till"]);
  assertEquals(ids.filter((id) => keepsDataOf(id, "a")), ["a/r1of3", "a/c2"]);
});
