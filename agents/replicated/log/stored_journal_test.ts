// The replicas of an agent with `keyedBy` have a store each.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { formatRequest } from "../../../sim/workload/asker.ts";
import { boxes } from "../../../tests/rigs/changing_code.ts";
import { tillOf, Tills } from "../../../tests/rigs/replicated_tills.ts";
import { searchSize } from "../../../tests/rigs/search_size.ts";
import { verySlow } from "../../../tests/rigs/slow.ts";

const [old, next] = [tillOf(1), tillOf(2)];

for (const consensus of ["vr", "paxos"]) {
  const test = (name: string, run: () => void) => Deno.test(`${consensus}: ${name}`, run);

  test("each box applies a record once, and a takeover applies none", () => {
    const calls = { apply: 0 };
    const tills = new Tills(consensus, tillOf(1, calls));
    tills.sellAt(50);
    tills.sellAt(50);
    tills.world.runFor(500);
    assertEquals(calls.apply, 300);
    tills.world.crash(boxes[tills.leading]);
    assertEquals([tills.call("look", "t0").sales, calls.apply], [2, 300]);
  });

  test("an upgrade that is not deterministic is found by a check, and by the audit after the entity's next record", () => {
    let count = 0;
    const upgrade = (all) =>
      new Map(all.entries().map(([key, till]) => [key, { ...till, count: count++ }]));
    const tills = new Tills(consensus);
    tills.sellAt(100);
    tills.world.runFor(3000);
    tills.start(boxes[0], next);
    tills.store(0).requireFit();
    tills.start(boxes[1], { ...next, upgrade });
    assertThrows(() => tills.store(1).requireFit(), Error, "two calls of upgrade() gave different");
    tills.start(boxes[2], { ...next, upgrade }, 5000);
    tills.sellAt(1);
    tills.world.runUntil(() => tills.noted("replicas.differ").length > 0, { withinMs: 5000 });
  });

  test("a throw takes back its own step alone, and the term goes on", () => {
    const tills = new Tills(consensus);
    tills.sellAt(2);
    const termOf = () => Object(tills.world.stateOf(tills.replicas[0])).application.state.term;
    const term = termOf();
    for (const type of ["sell", "fail", "sell", "fail"]) {
      tills.world.line("ann", formatRequest("till", { type, key: "t0" }));
    }
    assertEquals(tills.call("sell", "t0").sales, 4);
    assertEquals([tills.entities().get("t0"), termOf()], [{ sales: 4, notes: "" }, term]);
    assertEquals(tills.world.failures.map(({ fault }) => fault.entity), ["t0", "t0"]);
  });

  test("a lost disk is refilled, and the copy goes on after a crash of its target and of its source", () => {
    const tills = new Tills(consensus);
    const { world } = tills;
    tills.sellAt(600);
    for (let count = 0; count < 4; count++) {
      tills.call("sell", "t599", { note: "😀".repeat(50_000) });
    }
    const lost = (tills.leading + 1) % 3;
    world.crash(boxes[lost]);
    world.loseDisk(boxes[lost]);
    world.start(boxes[lost]);
    const copied = () => tills.store(lost).incoming?.entities.size ?? 0;
    world.runUntil(() => copied() > 300);
    world.crash(boxes[lost]);
    world.start(boxes[lost]);
    const { incoming } = tills.store(lost);
    assert(copied() > 200, `it has kept ${copied()} entities`);
    world.runUntil(() => copied() > 400);
    const { from } = Object(tills.notes.findLast(({ event }) => event === "store.copying")?.detail);
    const source = boxes[tills.replicas.indexOf(from)];
    world.crash(source);
    world.runUntil(() => tills.store(lost).data === incoming);
    world.start(source);
    assertEquals(tills.entities().size, 600);
  });

  verySlow.test(`${consensus}: two replicas that are equally far behind copy from the third, not from each other`, () => {
    const five = [...boxes, "127.0.0.1:5", "127.0.0.1:6"];
    const tills = new Tills(consensus, old, 1n, five);
    const { world } = tills;
    tills.sellAt(600);
    world.runFor(3000);
    const others = five.toSpliced(tills.leading, 1);
    const [behind, gone] = [others.slice(0, 2), others.slice(2)];
    for (const box of behind) world.crash(box);
    for (let count = 0; count < 60; count++) {
      tills.call("sell", `n${count}`, { note: "x".repeat(100_000) });
    }
    tills.sellAt(600);
    // After a restart, the leader has only its latest records.
    const leader = five[tills.leading];
    world.runFor(3000);
    for (const box of [leader, ...gone]) world.crash(box);
    world.start(leader);
    for (const box of behind) world.start(box);
    assertEquals(tills.call("sell", "t0").sales, 3);
    world.runUntil(() => tills.noted("store.copied").length === 2, { withinMs: 10_000 });
  });

  test("replicas with a damaged row each repair themselves", () => {
    const tills = new Tills(consensus);
    tills.sellAt(100);
    for (const index of [0, 1, 2]) tills.damage(index, `t1${index}`);
    tills.sellAt(20);
    assertEquals([10, 11, 12].map((number) => tills.entities().get(`t${number}`)?.sales), [
      2,
      2,
      2,
    ]);
    assertEquals(new Set(tills.noted("store.copied")), new Set(tills.replicas));
  });

  test("a repaired replica is ready only once a snapshot names its new store", () => {
    const tills = new Tills(consensus);
    const { world } = tills;
    tills.sellAt(100);
    const damaged = (tills.leading + 1) % 3;
    tills.damage(damaged, "t10");
    world.line("ann", formatRequest("till", { type: "sell", key: "t10" }));
    world.runUntil(() => tills.noted("store.copied").length > 0);
    const isReady = () => world.statusOf(tills.replicas[damaged])?.ready;
    assertEquals(isReady(), false);
    world.runUntil(isReady);
    assertEquals(tills.store(damaged).data.snapshot.requested, "none");
  });

  test("a leader with a damaged row hands over, and no request fails", () => {
    const tills = new Tills(consensus);
    tills.sellAt(100);
    tills.damage(tills.leading, "t10");
    assertEquals(tills.ask("till", { type: "sell", key: "t10" }).sales, 2);
    assertEquals([tills.entities().size, tills.world.failures], [100, []]);
  });

  test("the audit notices a replica whose entity differs", () => {
    const tills = new Tills(consensus);
    tills.sellAt(5);
    const other = (tills.leading + 1) % 3;
    tills.world.runFor(100);
    Object(tills.store(other).data.entities.get("t4")).sales = 7;
    tills.call("sell", "t4");
    tills.world.runFor(3000);
    assert(tills.noted("replicas.differ").includes(tills.replicas[other]));
  });

  test("an upgrade logs only the entities that changed meanwhile, and all replicas end equal", () => {
    const tills = new Tills(consensus);
    tills.sellAt(300);
    const logged = new Set<string>();
    tills.world.observe((event) => {
      if (event.kind !== "append") return;
      for (const [, key] of event.append.record.matchAll(/entity\\",\\"(\w+)/g)) logged.add(key);
    });
    for (const box of boxes) {
      tills.call("sell", "t0", { note: "x".repeat(150_000) });
      tills.sellAt(3);
      tills.stop(box);
      tills.start(box, next);
    }
    assertEquals(tills.entities().get("t0")?.sales, 7);
    assert(logged.has("t0") && logged.size < 20, `${logged.size} entities were logged`);
    assertEquals(new Set(tills.noted("entities.upgraded")), new Set(tills.replicas));
    assertEquals(tills.noted("store.copied"), []);
  });

  test("a box can go back to the old code until the group has changed", () => {
    const tills = new Tills(consensus);
    tills.sellAt(100);
    for (const code of [next, old]) {
      for (const box of boxes.slice(0, 2)) tills.start(box, code);
      tills.sellAt(40);
    }
    assertEquals(tills.entities().get("t0"), { sales: 3, notes: "" });
  });

  test("a box with old code keeps newer records, and counts for a majority", () => {
    const tills = new Tills(consensus);
    tills.sellAt(3);
    tills.setAttrs({ first: 100 });
    for (const box of boxes.slice(0, 2)) tills.start(box, next);
    tills.world.crash(boxes[2]);
    tills.sellAt(1);
    tills.start(boxes[2], old);
    tills.world.crash(boxes[0]);
    tills.sellAt(40);
    tills.setAttrs({ first: 200 });
    for (const box of [boxes[2], boxes[0]]) tills.start(box, next);
    assertEquals(tills.entities().get("t5"), { sales: 101, notes: "", count: 1 });
  });

  verySlow.test(`${consensus}: no answer is contradicted while boxes crash, lose disks and get new code`, () => {
    for (let seed = 1n; seed <= searchSize(4, 500); seed++) {
      try {
        runUpgrade(new Tills(consensus, old, seed), seed);
      } catch (cause) {
        throw new Error(`seed ${seed}`, { cause });
      }
    }
  });
}

function runUpgrade(tills: Tills, seed: bigint): void {
  const random = seededRandom(seed);
  const draw = (below: number) => randomInteger(random, 0, below - 1);
  const { world } = tills;
  const known = new Map<string, { sales?: number; count?: number }>();
  const work = () => {
    for (let left = draw(25); left > 0; left--) {
      const [type, key] = [
        ["sell", "sell", "sell", "look", "look", "close"][draw(6)],
        `t${draw(20)}`,
      ];
      const { sales, count } = tills.call(type, key);
      const before = type === "close" ? {} : known.get(key) ?? {};
      const added = Number(type === "sell");
      assertEquals(sales, (before.sales ?? 0) + added, key);
      if (before.count !== undefined) assertEquals(count, before.count + added, key);
      known.set(key, { sales, count });
    }
  };
  tills.call("look", "t0");
  const lostAt = draw(12);
  for (const [round, box] of [...boxes, ...boxes, ...boxes].entries()) {
    work();
    world.crash(box);
    if (round === lostAt) world.loseDisk(box);
    work();
    tills.start(box, round < 3 ? old : next, round === lostAt ? 3000 : draw(3) * 100);
  }
  for (const [key, { sales }] of tills.entities()) assertEquals(sales, known.get(key)?.sales);
  assertEquals(world.failures, []);
}

for (const consensus of ["vr", "paxos"]) {
  Deno.test(`${consensus}: followers execute lone writes together, and a new leader has them all`, () => {
    const tills = new Tills(consensus);
    tills.sellAt(3);
    tills.entities();
    const { leading } = tills;
    const positions = new Set();
    for (let count = 0; count < 40; count++) {
      tills.call("sell", "t0");
      positions.add(tills.store((leading + 1) % 3).position);
    }
    assert(positions.size > 1 && positions.size <= 20, `${positions.size} batches`);
    tills.world.crash(boxes[leading]);
    assertEquals(tills.call("look", "t0").sales, 41);
  });
}
