import { assert, assertEquals, assertThrows } from "@std/assert";
import type { DurableImage } from "../../core/messages/envelope.ts";
import type { AgentId } from "../../core/id.ts";
import { makeGrid } from "../../tests/rigs/hosts.ts";
import { OfflineGroup } from "../group/offline.ts";
import { builtIns } from "../registry.ts";
import { restoredStore } from "./restored.ts";

const names = ["r1", "r2", "r3"];
const day = 86_400_000;
const start = Date.UTC(2030, 1);

for (const type of ["paxos_member", "vr_replica"]) {
  const replicasWith = (bootstrap: boolean) => {
    const attrs = { replicas: names, machine: "gobby_service", bootstrap };
    return [
      ...makeGrid(Object.fromEntries(names.map((id) => [id, { type, attrs }]))).agents.values(),
    ];
  };
  const optionsOf = (images: ReadonlyMap<AgentId, DurableImage>) => (
    { replicas: replicasWith(images.size === 0), definitions: builtIns, images, seed: 1n }
  );
  const restore = (images: ReadonlyMap<AgentId, DurableImage>, store: string, wallNow: number) =>
    restoredStore({ ...optionsOf(images), wallNow, store });

  Deno.test(`restoredStore() begins a new store, for ${type}s`, () => {
    const first = restore(new Map(), "first", start);
    const second = restore(first, "second", start + day);
    assertEquals(second.size, names.length);
    // At least a majority has executed the operation, or has it in its log.
    const told = [...second.values()].filter((image) =>
      image.snapshot?.durable.join("").includes('"second"')
    );
    assert(told.length >= 2);
    // The third restore executes what was in the logs.
    const third = restore(second, "third", start + 2 * day);
    assert([...third.values()].some((image) => image.snapshot?.durable.join("").includes("third")));
    const group = new OfflineGroup({ ...optionsOf(second), wallNow: start + 2 * day });
    // A store keeps its name when a master suggests another one.
    const begun = group.apply({ kind: "beginTerm", master: "s1", store: "third" });
    assertEquals(Object(begun).store, "second");
  });

  Deno.test(`restoredStore() refuses a minority of ${type}s`, () => {
    const [one] = restore(new Map(), "first", start);
    assert(one !== undefined);
    assertThrows(
      () => restore(new Map([one]), "second", start),
      Error,
      "lacks the data of a majority",
    );
  });
}
