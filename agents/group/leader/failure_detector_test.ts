import { assert, assertEquals } from "@std/assert";
import { get, groupOf, put } from "../../../tests/rigs/vr_group.ts";

const viewOf = (group) => Math.max(...group.replicas.map((id) => group.replica(id)?.view ?? 0));

function servingGroup(options) {
  const group = groupOf({ ...options, waitsOnOpenLinks: true });
  group.ask(put("a", "1"));
  return group;
}

const faults = {
  kill: (world, box) => world.crash(box, "written"),
  powerCut: (world, box) => world.crash(box, "synced"),
  killLater(world, box) {
    world.pause(box);
    world.at(world.now + 400, () => world.crash(box, "written"));
  },
};

/** How long the group takes to replace its primary after a fault. */
function failoverMs(group, fault) {
  const [primary, failedAt] = [group.primary(), group.world.now];
  faults[fault](group.world, `b${primary}`);
  group.runUntil(() => ![undefined, primary].includes(group.primary()), 9000, "a new primary");
  const ms = group.world.now - failedAt;
  group.world.start(`b${primary}`);
  group.runFor(500);
  return ms;
}

function assertFailover(group, fault, [least, most]) {
  const ms = failoverMs(group, fault);
  assert(ms >= least && ms < most, `${fault}: ${ms} ms`);
}

/** Lets boxes stand still for `ms`. */
function stall(group, ids, ms) {
  for (const id of ids) group.world.pause(`b${id}`);
  group.runFor(ms);
  for (const id of ids) group.world.resume(`b${id}`);
}

Deno.test("a closed link is a quick failover and a silent one takes a second, however often", () => {
  const group = servingGroup();
  for (let round = 0; round < 3; round++) {
    assertFailover(group, "kill", [0, 200]);
    assertFailover(group, "powerCut", [950, 1100]);
    assertFailover(group, "killLater", [400, 450]);
  }
});

Deno.test("a written timeout holds on open and closed links, even if it equals the default", () => {
  for (const viewChangeMs of [120, 300, 3000]) {
    const group = servingGroup({ attrs: { viewChangeMs } });
    for (const fault of ["kill", "powerCut"]) {
      group.runFor(2 * viewChangeMs);
      assertFailover(group, fault, [viewChangeMs - 50, 1.5 * viewChangeMs + 20]);
    }
  }
});

Deno.test("a machine that stands still with all replicas keeps its leader", () => {
  const group = servingGroup();
  stall(group, group.replicas, 3000);
  group.runFor(1000);
  assertEquals(viewOf(group), 0);
});

Deno.test("a leader's pause below a second costs no election, nor one of 3 s of all followers", () => {
  const group = servingGroup();
  for (const [ids, ms] of [[["r0"], 900], [["r1", "r2"], 3000]]) {
    stall(group, ids, ms);
    group.runFor(100);
  }
  assertEquals(viewOf(group), 0);
});

Deno.test("leaders that stall again and again are soon waited for, and the wait shrinks afterwards", () => {
  const group = servingGroup();
  const views = Array.from({ length: 20 }, () => {
    stall(group, [group.primary()], 2000);
    group.runFor(300);
    return viewOf(group);
  });
  assert(views[0] > 0 && views[5] === views[19], `${views}`);
  assertFailover(group, "kill", [0, 200]);
  group.runFor(50_000);
  assertFailover(group, "powerCut", [950, 1100]);
});

Deno.test("one long freeze adds at most half a second to the next failover", () => {
  const group = servingGroup();
  stall(group, [group.primary()], 20_000);
  group.runFor(500);
  assertFailover(group, "powerCut", [950, 1600]);
});

Deno.test("a group whose steps are all slow settles on one leader", () => {
  const group = servingGroup();
  for (const id of group.replicas) group.world.slow(`b${id}`, 20);
  group.runFor(10_000);
  assertEquals(viewOf(group), 0);
});

Deno.test("a leader that restarts at once is not waited for", () => {
  const group = servingGroup();
  group.world.restart("br0");
  group.runUntil(() => viewOf(group) > 0 || group.primary() !== undefined, 300, "a primary");
});

Deno.test("after a crash of all boxes there is one election, though the new leader is busy", () => {
  for (let seed = 1n; seed <= 10n; seed++) {
    const group = servingGroup({ seed, network: { latency: { minUs: 20_000, maxUs: 20_000 } } });
    for (const id of group.replicas) group.world.crash(`b${id}`);
    group.runFor(100);
    for (const id of group.replicas) group.world.start(`b${id}`);
    group.runUntil(() => group.primary() !== undefined, 500, "a primary");
    stall(group, [group.primary()], 800);
    group.ask(get("a"));
    assertEquals(group.notes.get("vr.view_change.completed"), 1, `seed ${seed}`);
  }
});

function setSyncMs(group, ms) {
  for (const id of group.replicas) group.world.dataOn(`b${id}`).delay.set(ms);
}

Deno.test("a group whose disks are all slow keeps its leader, and a crash is still noticed at once", () => {
  for (const [syncMs, attrs] of [[250, { viewChangeMs: 120 }], [1000, {}]]) {
    const group = servingGroup({ attrs });
    setSyncMs(group, syncMs);
    const views = Array.from({ length: 12 }, (_, index) => {
      group.ask(put("a", `${index}`));
      return viewOf(group);
    });
    assertEquals(views.at(-1), views[1], `syncs of ${syncMs} ms: ${views}`);
    faults.kill(group.world, `b${group.primary()}`);
    group.runUntil(() => viewOf(group) > views[1], 200 + 2 * syncMs, "an election");
  }
});

Deno.test("a slow disk lengthens the wait only until a sync is quick again", () => {
  const group = servingGroup();
  for (const syncMs of [500, 0]) {
    setSyncMs(group, syncMs);
    for (const value of ["2", "3"]) group.ask(put("a", value));
  }
  assertFailover(group, "powerCut", [950, 1100]);
});
