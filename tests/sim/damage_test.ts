// Damaged rows at chosen places of a group, and the command `damage` of stories.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { damageNamedRow } from "../../sim/faults/store_damage.ts";
import { formatRequest } from "../../sim/workload/asker.ts";
import { boxes } from "../rigs/changing_code.ts";
import { Tills } from "../rigs/replicated_tills.ts";

function filled(consensus: string): Tills {
  const tills = new Tills(consensus);
  tills.sellAt(30);
  return tills;
}

for (const consensus of ["vr", "paxos"]) {
  Deno.test(`${consensus}: no request fails after a leader has found its damage by itself`, () => {
    const tills = filled(consensus);
    const { world, leading } = tills;
    // The leader cannot hand over yet.
    const others = boxes.filter((_, index) => index !== leading);
    for (const box of others) world.cut(boxes[leading], box);
    damageNamedRow(world, [boxes[leading], "lose", "entity", "t1"]);
    tills.store(leading).data.damaged(new Error("a row is missing"));
    world.line("ann", formatRequest("till", { type: "look", key: "t1" }));
    world.runFor(20);
    world.heal();
    assertEquals([tills.call("sell", "t1").sales, world.failures], [2, []]);
    assertEquals(tills.entities().size, 30);
  });

  Deno.test(`${consensus}: a row that all replicas have lost fails only its entity`, () => {
    const tills = filled(consensus);
    const { world } = tills;
    for (const box of boxes) damageNamedRow(world, [box, "lose", "entity", "t1"]);
    world.line("ann", formatRequest("till", { type: "sell", key: "t1" }));
    world.runUntil(() => world.failures.length > 0, { withinMs: 5000 });
    assertMatch(String(world.failures[0].fault.error), /"t1" of table entity is missing/);
    world.runFor(2000);
    assertEquals(tills.call("sell", "t2").sales, 2);
  });
}

Deno.test("damageNamedRow() tells the damage, or why there is no such row", () => {
  const { world } = filled("vr");
  const damage = (words: string) => damageNamedRow(world, [boxes[0], ...words.split(" ")]);
  damage("garble entity_checksums t1");
  assertMatch(world.transcript.lines(1)[0], /garbles the row "t1" of table entity_checksums/);
  assertThrows(() => damage("drop entity"), RangeError, "one of lose, garble, revert");
  assertThrows(() => damage("lose entities"), RangeError, "one of meta, entity");
  assertThrows(() => damage("revert entity t2"), RangeError, "has written it twice");
});
