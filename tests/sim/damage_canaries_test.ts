// A store stops comparing some rows with their checksum table, and the fault `damagedStore` must show the harm. With the
// comparison, the same seeds find nothing.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { damageNamedRow } from "../../sim/faults/store_damage.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import type { RowDamage } from "../../sim/world/disk/simulated_store.ts";
import { canarySeeds } from "../rigs/canary_seeds.ts";
import { searchSize } from "../rigs/search_size.ts";
import { verySlow } from "../rigs/slow.ts";
import { hasDamage, homes, tillScenario } from "./damage_trials.ts";

function firstFailure(scenario: Scenario, seeds: Iterable<bigint>) {
  for (const seed of seeds) {
    if (!hasDamage(scenario, seed)) continue;
    const { failure } = runScenario(scenario, seed, { brief: true });
    if (failure !== undefined) return { seed, failure };
  }
}

const differs = /differs from|different states|have the receipts/;

const busy = { requests: [40, 60], clients: [2, 2] };

const canaries = [
  ['a missing row that reads as "no such entity"', /lose entity/, differs, 31, busy],
  // A row must be flushed twice before the damage, and be read after it.
  ["a reverted entity", /revert entity/, differs, 93, busy],
] as const;

for (const [what, unchecked, failure, recorded, sizes] of canaries) {
  Deno.test(`canary: ${what} is noticed within 200 seeds`, () => {
    // Few seeds show these harms, and the recorded ones were found with this lease.
    const scenario = tillScenario({ ...homes.vr, leaseMs: 100 }, sizes);
    const isCompared = ({ how, table }: RowDamage) => !unchecked.test(`${how} ${table}`);
    const broken = { ...scenario, storeRules: { isCompared } };
    const caught = firstFailure(broken, canarySeeds(recorded, 200));
    assert(caught !== undefined, "nothing was noticed");
    assertMatch(caught.failure, failure);
    assertEquals(firstFailure(scenario, [caught.seed]), undefined);
  });
}

/**
 * A run whose only faults are this damage on one box, which restarts so that no cache hides it, and
 * a restart of the first leader if that is another box.
 */
function runWith(scenario: Scenario, damage: string, box = homes.vr.boxes[0]) {
  const [leader] = homes.vr.boxes;
  const notes = new Set<string>();
  const play: Scenario["play"] = (stage) => {
    const { world } = stage;
    world.observe((event) => void (event.kind === "note" && notes.add(event.note.event)));
    world.at(450, () => {
      world.crash(box, "written");
      damageNamedRow(world, [box, ...damage.split(" ")]);
      world.start(box);
    });
    if (box !== leader) {
      world.at(900, () => {
        world.crash(leader, "written");
        world.start(leader);
      });
    }
    return scenario.play(stage);
  };
  const changes = { without: faultNames };
  return { ...runScenario({ ...scenario, play }, 1n, { brief: true, changes }), notes };
}

Deno.test("canary: lost work is noticed", () => {
  const scenario = tillScenario(homes.vr);
  const broken = { ...scenario, storeRules: { isCompared: () => false } };
  assertMatch(runWith(broken, "lose work").failure ?? "", differs);
  const { failure, notes } = runWith(scenario, "lose work");
  assertEquals([failure, notes.has("store.copied")], [undefined, true]);
});

Deno.test("canary: a lost idempotency key is noticed", () => {
  const scenario = tillScenario(homes.vr);
  const broken = { ...scenario, storeRules: { isCompared: () => false } };
  const [, nextLeader] = homes.vr.boxes;
  assertMatch(runWith(broken, "lose answer", nextLeader).failure ?? "", differs);
  assertEquals(runWith(scenario, "lose answer", nextLeader).failure, undefined);
});

verySlow.test("damage to one replica fails no request, and loses or doubles no bill", () => {
  const seeds = Array.from({ length: searchSize(8, 1000) }, (_, index) => BigInt(index + 1));
  for (const home of Object.values(homes)) {
    assertEquals(firstFailure(tillScenario(home), seeds), undefined);
  }
});
