import {
  assert,
  assertEquals,
  assertGreater,
  assertLess,
  assertMatch,
  assertNotEquals,
  assertStringIncludes,
} from "@std/assert";
import { drawFaultProfile, drawSchedule, withoutFaults } from "./draw.ts";
import { faultTable } from "./fault_table.ts";
import type { FaultScene, FaultStep } from "./schedule.ts";
import { formatStep } from "./step_words.ts";
import { aimedFaults, faultNames } from "../../core/config/fault_kinds.ts";
import { slow } from "../../tests/rigs/slow.ts";

const scene: FaultScene = {
  fromUs: 1000,
  untilUs: 500_000,
  boxes: ["a", "b", "c"],
  victims: ["a", "b"],
  disks: { boxes: ["a", "b"], max: 1 },
  ambushes: ["append", "sync"],
};

const schedules = Array.from(
  { length: 300 },
  (_, seed) => drawSchedule(BigInt(seed), drawFaultProfile(BigInt(seed)), scene),
);

Deno.test("drawSchedule(): steps have numbers in the order of time, and fall into the safety phase", () => {
  for (const steps of schedules) {
    assertEquals(steps.map(({ id }) => id), steps.map((_, index) => index + 1));
    const isAimed = ({ kind }: FaultStep["act"]) => aimedFaults.some((each) => each === kind);
    for (const { atUs, forUs, act } of steps) {
      assert(atUs >= (isAimed(act) ? 0 : scene.fromUs) && atUs <= scene.untilUs && forUs >= 1000);
    }
    // The kinds of 0.5.0 keep their order, and the steps of any later kind follow theirs.
    const released = faultNames.slice(0, faultNames.indexOf("olderFileNoDisk") + 1);
    const byTime = steps.filter(({ act }) => released.some((kind) => kind === act.kind)).toSorted((
      a,
      b,
    ) => a.atUs - b.atUs);
    const {
      early = [],
      last = [],
      idle = [],
      wrongClock = [],
      work = [],
      damagedStore = [],
      hungDisk = [],
    } = Object.groupBy(
      byTime.filter(({ act }) => !isAimed(act)),
      ({ act }) =>
        ["idle", "wrongClock", "damagedStore", "hungDisk"].includes(act.kind)
          ? act.kind
          : act.kind.endsWith("Work")
          ? "work"
          : act.kind === "snapshot"
          ? "last"
          : "early",
    );
    const aimed = byTime.filter(({ act }) => isAimed(act));
    assertEquals(steps.slice(0, byTime.length), [
      ...early,
      ...last,
      ...idle,
      ...wrongClock,
      ...work,
      ...aimed,
      ...damagedStore,
      ...hungDisk,
    ], "Give a new fault a rank above all others, so that old seeds keep their runs");
  }
});

Deno.test("drawSchedule(): only victims fail, at most so many disks are lost, and all kinds occur", () => {
  const kinds = new Set<string>();
  for (const steps of schedules) {
    for (const { act } of steps) {
      kinds.add(act.kind);
      if ("box" in act) assert(scene.victims.includes(act.box));
      if (act.kind === "partition") assert(act.boxes.length > 0 && act.boxes.length < 3);
    }
    assert(steps.filter(({ act }) => act.kind === "lostDisk").length <= 1);
  }
  const timed = ["clog", "partition", "oneWay", "pause", "slow", "kill", "stop", "ambush"];
  for (const kind of [...timed, "powerCut", "fullDisk", "lostDisk", "jump"]) {
    assert(kinds.has(kind), kind);
  }
});

Deno.test("drawSchedule(): some runs with ambushes cut off each leader, unless none may be cut off", () => {
  const seeds = Array.from({ length: 40 }, (_, seed) => BigInt(seed));
  const chases = (isWhole: boolean) =>
    seeds.flatMap((seed) => {
      const profile = { ...drawFaultProfile(seed), faults: ["ambush"] as const };
      const chase = { at: "leads", from: ["a", "b"] };
      return drawSchedule(seed, profile, { ...scene, chase, isWhole }).filter(({ act }) =>
        act.kind === "ambush" && act.chasedFrom !== undefined
      );
    });
  const all = chases(false);
  assert(all.length > 8 && all.length < 32, `${all.length} chases`);
  assertMatch(formatStep(all[0] as FaultStep), / each box to reach "leads" is cut off from a, b /);
  assertEquals(chases(true), []);
});

Deno.test("drawSchedule(): a profile without faults has no steps, and one box cannot be cut off", () => {
  const calm = { ...drawFaultProfile(1n), faults: [] };
  assertEquals(drawSchedule(1n, calm, scene), []);
  const stormy = { ...drawFaultProfile(1n), faults: faultNames };
  const alone = drawSchedule(1n, stormy, { ...scene, boxes: ["a"], victims: ["a"] });
  assert(!alone.some(({ act }) => act.kind === "partition" || act.kind === "clog"));
});

Deno.test("formatStep(): says when, what, to whom and for how long", () => {
  const step = { id: 7, atUs: 1500, forUs: 2000, act: { kind: "kill", box: "a" } } as const;
  assertEquals(formatStep(step), "  7       1.500 ms  a is killed, for 2.000 ms");
  for (const steps of schedules) {
    for (const step of steps) assertStringIncludes(formatStep(step), " ms  ");
  }
});

const seeds = Array.from({ length: 400 }, (_, index) => BigInt(index));

slow.test("drawFaultProfile(): each kind of fault is in about its share of the seeds", () => {
  for (const kind of faultNames) {
    // Churn takes the place of other faults, so those are counted in a climate without it.
    const { share } = faultTable[kind];
    const climate = share === "churnShare" ? { churnShare: 1 / 4 } : {};
    const count = seeds.filter((seed) =>
      drawFaultProfile(seed, climate).faults.includes(kind)
    ).length;
    const expected = seeds.length * (share === "churnShare" ? 1 / 4 : share);
    assertGreater(count, expected - 50, kind);
    assertLess(count, expected + 50, kind);
  }
});

Deno.test("drawFaultProfile(): a fault that is not there does nothing, one that is does something", () => {
  for (const seed of seeds) {
    const { faults, network, disk, driftPpm } = drawFaultProfile(seed);
    assertEquals((network.loss ?? 0) > 0, faults.includes("loss"));
    assertEquals((network.duplicate ?? 0) > 0, faults.includes("duplicate"));
    assertEquals((network.reorder ?? 0) > 0, faults.includes("reorder"));
    assertEquals(network.latency?.heavyTail ?? false, faults.includes("heavyTail"));
    assertEquals(disk.tornTails, faults.includes("tornTail"));
    assertEquals(driftPpm > 0, faults.includes("drift"));
    assert(driftPpm <= 10_000);
  }
});

Deno.test("drawFaultProfile(): spares what a scenario does not promise to survive", () => {
  for (const seed of seeds) {
    const all = drawFaultProfile(seed);
    const { faults } = drawFaultProfile(seed, { spares: ["loss", "jump"], driftPpmMax: 5 });
    assertEquals(faults, all.faults.filter((kind) => kind !== "loss" && kind !== "jump"));
  }
});

Deno.test("drawFaultProfile(): loses as much mail as a climate says, unless that is left out", () => {
  for (const seed of seeds) {
    const climate = { spares: faultNames, loss: 0.2 };
    const profile = drawFaultProfile(seed, climate);
    assertEquals([profile.faults, profile.network.loss], [["loss"], 0.2]);
    assertEquals(withoutFaults(seed, profile, ["loss"], climate).network.loss, 0);
  }
});

Deno.test("withoutFaults(): without delays, no mail is late either", () => {
  const climate = { late: { share: 0.1, minUs: 1, maxUs: 2 } };
  const profile = drawFaultProfile(1n, climate);
  assertEquals(withoutFaults(1n, profile, ["loss"], climate).network.late, climate.late);
  assertEquals(withoutFaults(1n, profile, ["delay"], climate).network.late, undefined);
});

Deno.test("withoutFaults(): leaves the others as hard as they were", () => {
  for (const seed of seeds) {
    const profile = drawFaultProfile(seed);
    const less = withoutFaults(seed, profile, ["loss", "drift"]);
    assertEquals([less.network.loss, less.driftPpm], [0, 0]);
    assertEquals(less.network.latency, profile.network.latency);
    assertEquals(less.network.duplicate, profile.network.duplicate);
    assertEquals(less.disk, profile.disk);
  }
  assertNotEquals(drawFaultProfile(1n), drawFaultProfile(2n));
});
