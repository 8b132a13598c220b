import { assert, assertEquals, assertMatch, assertStringIncludes, assertThrows } from "@std/assert";
import { findAgent } from "../../../admin/offline/dump/agent.ts";
import { placesOf } from "../../../admin/offline/dump/places.ts";
import { a, b, c, d, e } from "../../rigs/change.ts";
import { testSeed } from "../../rigs/seed.ts";
import { type Entries, load, StoppedChange } from "../../rigs/stopped_change.ts";

const on = (box: string, type = "keyed") => ({ type, box });
const group = (boxes: string[], more = {}) => ({ type: "keyed", boxes, ...more });
const shards = (into: number, boxes: string[], more = {}) =>
  group(boxes, { shard: { by: "key", into, ...more } });
const three = group([a, b, c]);
const paxos = { consensus: "paxos" };
const unkeyed = { type: "unkeyed" };
const bank = (old: Entries[string], next: Entries[string]) =>
  [{ bank: old }, { bank: next }] as const;
const gobby = (boxes: string[]) => ({
  locks: { type: "gobby", boxes },
  user: { type: "gobby_client", box: a, attrs: { servers: [1, 2, 3].map((n) => `locks/s${n}`) } },
});

const changes: { readonly [what: string]: readonly [Entries, Entries] } = {
  "adds a member": bank(three, group([a, b, c, d])),
  "replaces members": bank(three, group([a, d, e])),
  "replaces and drops members of Paxos": bank(group([a, b, c, d], paxos), group([a, b, e], paxos)),
  "moves copies of shards": bank(
    shards(2, [a, b, c], { copies: 3 }),
    shards(2, [a, b, c, d], { copies: 3 }),
  ),
  "moves from box to box": bank(on(a), on(b)),
  "moves from a box to boxes": bank(on(a), three),
  "moves from boxes to a box": bank(three, on(a)),
  "keeps a former box": bank(on(d), { ...three, box: d }),
  "drops a former box": bank({ ...three, box: d }, three),
  "reshards": bank(shards(2, [a, b, c]), shards(3, [b, c, d])),
  "moves agents without keyedBy": [
    { up: on(a, "unkeyed"), down: group([a, b, c], unkeyed) },
    { up: group([a, b, c], unkeyed), down: on(d, "unkeyed") },
  ],
  "adds, removes and renames": [
    { bank: on(a), gone: on(b), before: three },
    { bank: on(a), added: on(d), after: three },
  ],
  "moves several agents and Gobby": [
    { bank: three, tips: on(a), ...gobby([a, b, c]) },
    { bank: group([a, b, c, d]), tips: on(e), ...gobby([a, b, d]) },
  ],
};

for (const [what, [old, next]] of Object.entries(changes)) {
  Deno.test(`a restore keeps all writes at each stage of a change that ${what}`, async () => {
    using change = await StoppedChange.of(old, next, BigInt(testSeed));
    for (const [stage, words] of change.stages.entries()) {
      change.reach(stage);
      const { losers, warnings } = await change.restore("old");
      // The last stage deletes the agents that the change removes.
      const isLast = stage === change.stages.length - 1;
      assertEquals(losers.filter((name) => !isLast || name in next), [], `${words}: ${warnings}`);
    }
  });
}

/** The stages of a handover. */
const copying = 1;
const closing = 2;

Deno.test("a restore opens a new place with what has arrived, if the old one is lost", async () => {
  for (const type of ["keyed", "unkeyed"]) {
    for (const place of [on(b, type), group([b, c, d], { type })]) {
      using change = await StoppedChange.of({ bank: on(a, type) }, { bank: place }, 1n);
      change.isWriting = false;
      change.reach(closing);
      const { losers, warnings } = await change.restore("old", [a]);
      assertEquals(losers, []);
      assertStringIncludes(warnings.join(), '"bank" goes on from an unfinished copy');
    }
  }
});

Deno.test("a restore prefers new replicas to those of a box that has missed the change", async () => {
  using change = await StoppedChange.of({ bank: three }, { bank: group([a, b, d]) }, 1n);
  change.reach(copying);
  change.world.crash(c);
  change.reach(change.stages.length - 1);
  for (const lost of [[], [d], [a, b]]) {
    assertEquals((await change.restore("new", lost)).losers, []);
  }
});

Deno.test("a restore keeps the writes to new shards that had opened while another could not", async () => {
  const next = { bank: shards(2, [b, c], { copies: 1 }) };
  for (const old of [on(a), group([a, d, e], paxos), shards(3, [a, d], { copies: 1 })]) {
    using change = await StoppedChange.of({ bank: old }, next, 1n);
    change.reach(closing, a);
    change.world.crash(c);
    change.world.runFor(2000);
    const { losers, warnings } = await change.restore("old", [c]);
    assertMatch(warnings.join(), /rebuilt bank \(shard . of 2\) from the old place/);
    assertEquals(losers, []);
    if (!("shard" in old)) continue;
    const withoutSource = await change.restore("old", [c, d]);
    assertMatch(withoutSource.warnings.join(), /cannot rebuild .*left out the data of bank/);
  }
});

Deno.test("an outdated copy is restored only with a warning, and is never dumped", async () => {
  using change = await StoppedChange.of(
    { bank: on(a), tips: on(a) },
    { bank: on(b), tips: on(a) },
    1n,
  );
  change.reach(closing + 1, b);
  change.world.crash(a);
  change.world.runFor(1000);
  assertEquals(await change.restore("old"), { losers: [], warnings: [] });
  assertEquals(await change.restore("old", [b]), {
    losers: ["bank"],
    warnings: ["the new place of bank is missing, so it loses all writes since its move"],
  });
  const agent = findAgent(await load("grid.json", { bank: on(b) }), "bank");
  assert(agent !== undefined);
  assertThrows(() => placesOf(agent, change.disks([b])), Error, "no box has data");
});

Deno.test("canary: the model notices an agent whose only box is lost, and the restore names it", async () => {
  using change = await StoppedChange.of(
    { bank: on(a), tips: on(b) },
    { bank: on(c), tips: on(b) },
    1n,
  );
  change.reach(copying);
  const { losers, warnings } = await change.restore("old", [b]);
  assertEquals([losers, warnings.at(-1)], [
    ["tips"],
    `tips starts empty: there is no folder of ${b}`,
  ]);
});
