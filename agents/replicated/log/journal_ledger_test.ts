// The ledger of an agent with `boxes` and without `keyedBy`.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { fitGroups } from "../../../admin/restore/restore_groups.ts";
import { encodeData } from "../../../core/data/data.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { checkpointOf, piecesOf } from "../../../core/host/records/image.ts";
import { readMeta } from "../../../core/host/store/meta.ts";
import { replicaStoreOf } from "../../../core/host/store/replica_store.ts";
import { wholeOf } from "../../../core/host/store/view.ts";
import { storeError } from "../../../core/store.ts";
import { boxes, ChangingCode } from "../../../tests/rigs/changing_code.ts";
import { makeGrid } from "../../../tests/rigs/hosts.ts";
import { survivorOf } from "../../stored_replica.ts";
import { withParts } from "../definitions.ts";
import { latestDonor } from "../restore/refounded.ts";
import { DraftStores } from "../restore/draft_stores.ts";
import { slow } from "../../../tests/rigs/slow.ts";

const counterOf = (version = 1, more = {}) =>
  defineAgent({
    type: "counter",
    version,
    protocol: {
      add: z.object({ ringMs: z.int().optional() }),
      plain: z.object({}),
      sum: z.object({ sum: z.int() }),
    },
    strict: false,
    requests: { add: "sum" },
    timers: ["ring"],
    record: z.int(),
    durable: () => ({ sum: 0 }),
    upgrade: (old) => old as { sum: number },
    apply: (durable, amount) => void (durable.sum += amount),
    on: {
      add({ durable }, { ringMs }, ctx) {
        ctx.append(1);
        if (ringMs !== undefined) ctx.setAlarm("ring", ctx.wallNow + ringMs);
        ctx.answer({ type: "sum", sum: durable.sum });
      },
      plain({ durable }, _, ctx) {
        ctx.append(0);
        ctx.reply({ type: "sum", sum: durable.sum });
      },
    },
    onTimer: { ring: (_state, ctx) => ctx.append(100) },
    ...more,
  });

function open(consensus: string, code = counterOf(), snapshots: "often" | "never" = "often") {
  const agents = { counter: { type: "code", boxes, consensus } };
  const types = { asks: ["add", "plain"], answers: ["sum"] };
  const grid = new ChangingCode(agents, code, types, 1n, snapshots);
  const replicas = [1, 2, 3].map((at) => `counter/${consensus === "vr" ? "r" : "p"}${at}of3`);
  const stateOf = (at: number) => Object(grid.world.stateOf(replicas[at]));
  const dataOf = (at: number) => replicaStoreOf(stateOf(at).durable)?.data;
  return {
    grid,
    replicas,
    dataOf,
    journalOf: (at: number) => stateOf(at).application.state,
    leading: () => replicas.indexOf(String(grid.leader()?.leader)),
    add: (key: string, more = {}) =>
      grid.ask("counter", { type: "add", ...more, "ovid.request": [1, 0, 0, { key }] }, 15_000).sum,
    sum: () => grid.ask("counter", { type: "plain" }, 5000).sum,
    requireAlike() {
      grid.world.runFor(3000);
      const [first, ...others] = [0, 1, 2].map((at) => wholeOf(dataOf(at)));
      assertEquals([others, grid.noted("replicas.differ"), grid.world.failures], [
        [first, first],
        [],
        [],
      ]);
    },
  };
}

for (const consensus of ["vr", "paxos"]) {
  slow.test(`${consensus}: a replica has no store on disk before the first record of a ledger`, () => {
    const { grid, replicas, add, sum } = open(consensus);
    const named = () => {
      for (let count = 0; count < 30; count++) sum();
      grid.world.runFor(3000);
      return boxes.filter((box, at) =>
        checkpointOf(grid.world.dataOn(box).images().get(replicas[at]))
      );
    };
    assertEquals(named(), []);
    add("a");
    assertEquals(named(), [...boxes]);
  });

  slow.test(`${consensus}: a takeover neither copies nor reads the remembered answers`, () => {
    const [few, many] = [5, 200].map((keys) => {
      const { grid, add, leading, dataOf, journalOf } = open(consensus);
      for (let key = 0; key < keys; key++) add(`${key}`);
      grid.world.runFor(3000);
      const before = [0, 1, 2].map((at) => dataOf(at).reads);
      grid.stop(boxes[leading()]);
      assertEquals(add("0"), 1);
      assertEquals(journalOf(leading()).durable, { sum: keys });
      return dataOf(leading()).reads - before[leading()];
    });
    assertEquals(many, few);
  });

  Deno.test(`${consensus}: answers and alarms move to the stores once the last member has one`, () => {
    const { grid, replicas, add, sum, journalOf, dataOf, requireAlike } = open(
      consensus,
      counterOf(),
      "never",
    );
    for (const each of replicas) grid.withoutStores.add(each);
    assertEquals([add("a", { ringMs: 20_000 }), add("b"), dataOf(0).position], [1, 2, 0]);
    grid.withoutStores.clear();
    requireAlike();
    assertEquals(journalOf(0).durable, { sum: 2 });
    const snapshot = [...piecesOf(grid.world.dataOn(boxes[0]).images().get(replicas[0]))].join("");
    assertMatch(snapshot, /"durable":\{"sum":2\}/, "a start reads no ledger");
    for (const box of boxes) grid.world.crash(box);
    for (const box of boxes) grid.start(box, counterOf(2));
    assertEquals([add("a", { ringMs: 20_000 }), add("c")], [1, 3]);
    grid.world.runFor(20_000);
    assertEquals(sum(), 103);
    requireAlike();
  });

  Deno.test(`${consensus}: a member with old code moves the ledger out of its backlog`, () => {
    const { grid, replicas, add, journalOf, requireAlike } = open(consensus, counterOf(), "never");
    for (const each of replicas) grid.withoutStores.add(each);
    add("a");
    for (const box of boxes) grid.world.crash(box);
    for (const box of boxes.slice(1)) grid.start(box, counterOf(2), 3000);
    // The group upgrades without the first box, which then gets the next request from the log.
    grid.world.runFor(12_000);
    grid.start(boxes[0], counterOf(), 3000);
    add("b");
    grid.world.runFor(100);
    assertMatch(encodeData(journalOf(0).backlog), /ovid\.ledger/);
    grid.withoutStores.clear();
    requireAlike();
    assertEquals([add("b"), journalOf(0).backlog.records], [2, ["1"]]);
    grid.start(boxes[0], counterOf(2));
    requireAlike();
    assertEquals(journalOf(0).durable, { sum: 2 });
  });

  Deno.test(`${consensus}: a replica that is behind, or whose store is damaged, copies the ledger`, () => {
    const { grid, add, dataOf, requireAlike } = open(consensus, counterOf(2));
    add("first");
    grid.stop(boxes[2]);
    for (let key = 0; key < 30; key++) add(`${key}`);
    grid.start(boxes[2], counterOf(2));
    requireAlike();
    for (const at of [0, 1, 2]) {
      dataOf(at).stop(storeError("it", "a wrong checksum"));
      requireAlike();
      assertEquals([dataOf(at).damage, add("first")], [undefined, 1]);
    }
  });

  Deno.test(`${consensus}: an agent without durable state keeps its answers in a new version`, () => {
    const codeOf = (version: number) =>
      counterOf(version, {
        record: undefined,
        durable: undefined,
        apply: undefined,
        upgrade: undefined,
        on: { add: (_state, _message, ctx) => ctx.answer({ type: "sum", sum: version }) },
      });
    const { grid, add, requireAlike } = open(consensus, codeOf(1));
    add("a");
    for (const box of boxes) grid.start(box, codeOf(2), 3000);
    assertEquals([add("a"), add("b")], [1, 2]);
    requireAlike();
  });

  Deno.test(`${consensus}: a restore to more boxes has the state and the ledger, also from one replica`, () => {
    const { grid, replicas, add, dataOf } = open(consensus);
    for (let key = 0; key < 20; key++) add(`${key}`);
    grid.world.runFor(1000);
    const ids = [1, 2, 3, 4, 5].map((at) => `counter/r${at}of5`);
    const line = {
      type: "code#vr",
      attrs: { replicas: ids, machine: "journal", bootstrap: false },
    };
    const five = makeGrid(Object.fromEntries(ids.map((id) => [id, line])));
    const definitions = withParts(new Map([["code", counterOf()]]), five);
    for (const some of [replicas, replicas.slice(0, 1)]) {
      const images = new Map(
        some.map((id, at) => [id, grid.world.dataOn(boxes[at]).images().get(id)]),
      );
      fitGroups({ grid: five, definitions }, images, {
        goesOn: true,
        option: "",
        refuse: Error,
        damaged: new Map(),
      });
      for (const entry of five.agents.values()) {
        const image = images.get(entry.id);
        using stores = new DraftStores(image?.stores);
        const { durable } = survivorOf(entry, definitions, image, { stores });
        assertEquals(Object(durable.checkpoint.application.state).durable, { sum: 20 });
        assertEquals(wholeOf(replicaStoreOf(durable)?.data), wholeOf(dataOf(0)));
      }
    }
  });
}

Deno.test("a replica with a store refuses code that has gained or lost keyedBy", () => {
  const protocol = {
    add: z.object({ key: z.string() }),
    plain: z.object({ key: z.string() }),
    sum: z.object({ sum: z.int() }),
  };
  const codes = [counterOf(1, { protocol }), counterOf(1, { protocol, keyedBy: "key" })];
  for (const [first, next] of [codes, codes.toReversed()]) {
    const { grid, add } = open("vr", first);
    for (let key = 0; key < 20; key++) add(`${key}`, { key: "k" });
    grid.world.runFor(3000);
    assertThrows(() => grid.start(boxes[0], next), Error, "keyedBy");
  }
});

Deno.test("a replica whose ledger is ahead of its state is the last choice of a restore", () => {
  const { grid, replicas, add, dataOf } = open("vr");
  const imageAfter = (prefix: string, at: number) => {
    for (let key = 0; key < 20; key++) add(`${prefix}${key}`);
    grid.world.runFor(3000);
    return [replicas[at], grid.world.dataOn(boxes[at]).images().get(replicas[at])] as const;
  };
  const earlier = imageAfter("a", 2);
  grid.stop(boxes[2]);
  // The store of this image goes on changing.
  const ahead = imageAfter("b", 1);
  imageAfter("c", 1);
  const line = { type: "code#vr", attrs: { replicas, machine: "journal" } };
  const three = makeGrid(Object.fromEntries(replicas.map((id) => [id, line])));
  const definitions = withParts(new Map([["code", counterOf()]]), three);
  const options = {
    replicas: [...three.agents.values()],
    definitions,
    damaged: new Set(),
    wallNow: 0,
    seed: 1n,
  };
  assertEquals(latestDonor({ ...options, images: new Map([ahead, earlier]) })?.id, replicas[2]);
  const { journal } = latestDonor({ ...options, images: new Map([ahead]) });
  const { store } = dataOf(1);
  assertEquals([journal.durable, journal.numbered.ledger], [
    { sum: 40 },
    readMeta(store, store.name).position,
  ]);
});
