import { assert, assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { z } from "zod";
import { OfflineGroup } from "../../agents/group/offline.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { DraftStores } from "../../agents/replicated/restore/draft_stores.ts";
import { survivorOf } from "../../agents/stored_replica.ts";
import {
  checkpointOf,
  checkpointOfReplica,
  piecesOf,
  replicaIn,
} from "../../core/host/records/image.ts";
import { finish } from "../../core/data/capture.ts";
import { decodeData, encodeData, type Json } from "../../core/data/data.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { Host } from "../../core/host/host.ts";
import { metaKey, readMeta } from "../../core/host/store/meta.ts";
import { replicaStoreOf } from "../../core/host/store/replica_store.ts";
import type { AgentId } from "../../core/id.ts";
import { boxA, makeGrid } from "../../tests/rigs/hosts.ts";
import { realFiles } from "../../box/journal/files.ts";
import { readData } from "../../box/journal/recovery.ts";
import { findDamage, fitGroups } from "./restore_groups.ts";
import { writeImages } from "../offline/write_images.ts";

type Images = Map<AgentId, DurableImage>;
type Group = ReturnType<typeof groupOf>;

const tab = defineAgent({
  type: "tab",
  keyedBy: "key",
  record: z.string(),
  durable: () => ({ text: "" }),
  apply: (durable, more) => void (durable.text += more),
  protocol: {},
  on: {},
});

function groupOf(size: number, consensus: "vr" | "paxos", bootstrap = false) {
  const letter = consensus === "vr" ? "r" : "p";
  const ids = Array.from({ length: size }, (_, at) => `tab/${letter}${at + 1}of${size}` as AgentId);
  const line = {
    type: `tab#${consensus}`,
    attrs: { replicas: ids, machine: "journal", bootstrap },
  };
  const grid = makeGrid(Object.fromEntries(ids.map((id) => [id, line])));
  const definitions = withParts(new Map([["tab", tab]]), grid);
  return { ids, grid, definitions, replicas: [...grid.agents.values()] };
}

const append = (text: string) => ({ kind: "append", term: 1, records: [`["k","${text}"]`] });

/** Each session of a group must begin later than the one before, and a restore takes the real time. */
let wallNow = 1e12;

/** The data after some operations. Only the logs have them. */
function after(group: Group & { wallNow?: number }, images: Images, ...operations: Json[]): Images {
  const offline = new OfflineGroup({ images, wallNow: wallNow += 1e6, seed: 1n, ...group });
  for (const operation of operations) offline.apply(operation);
  offline.settle();
  return offline.images();
}

/** A replica that has executed its log. */
function opened({ replicas, definitions }: Group, images: Images, at: number) {
  const image = images.get(replicas[at].id);
  using stores = new DraftStores(image?.stores);
  const { durable } = survivorOf(replicas[at], definitions, image, { stores });
  const data = replicaStoreOf(durable)?.data;
  assert(data !== undefined && data.damage === undefined, data?.damage);
  data.store.commit(finish(data.beginFlush()));
  return {
    durable,
    data,
    stores: stores.copiesOf(data.store.name),
    state: data.entities.peek("k"),
  };
}

/** The data once each box has written a snapshot, which names a store. */
function compacted(group: Group, images: Images): Images {
  return new Map(group.replicas.map(({ id, type }, at) => {
    const { durable, data: { position }, stores } = opened(group, images, at);
    const text = encodeData(checkpointOfReplica({ name: `store-${at}.sqlite`, position }, durable));
    const version = group.definitions.get(type)?.version ?? 1;
    return [id, { snapshot: { version, durable: [text] }, records: [], stores }];
  }));
}

/** Takes for each replica the data of another moment, or none. */
function mixed({ ids }: Group, ...moments: (Images | undefined)[]): Images {
  return new Map(
    moments.flatMap((images = new Map(), at) => [...images].filter(([id]) => id === ids[at])),
  );
}

function withStoresOf(images: Images, other: Images): Images {
  const lost = { view: () => ({ get: () => undefined, keys: () => [], close() {} }) };
  return new Map(
    images.entries().map((
      [id, image],
    ) => [id, { ...image, stores: other.get(id)?.stores ?? lost }]),
  );
}

const damaged = (images: Images) => withStoresOf(images, new Map());

/** Restores a group, which must have this text on each replica, and take a further record. Returns the warnings. */
async function restores(
  group: Group,
  backup: Images,
  text: string,
  goesOn = false,
): Promise<string> {
  const images = new Map(backup);
  const options = {
    goesOn,
    option: "--go-on",
    refuse: Error,
    damaged: await findDamage(images, {}),
  };
  const warnings = fitGroups(group, images, options);
  assertEquals([[...images.keys()], await findDamage(images, {})], [group.ids, new Map()]);
  const later = after({ ...group, wallNow: 1e14 }, images, { kind: "store", term: 1 }, append("!"));
  for (const at of group.ids.keys()) {
    assertEquals(opened(group, later, at).state, { text: `${text}!` });
  }
  return warnings.join("\n");
}

for (const [consensus, other] of [["vr", "paxos"], ["paxos", "vr"]] as const) {
  const [three, five] = [groupOf(3, consensus), groupOf(5, other)];
  const inMemory = after(
    groupOf(3, consensus, true),
    new Map(),
    { kind: "take", attrs: {} },
    append("a"),
  );
  const unnamed = after(three, inMemory, { kind: "store", term: 1 }, append("b"));
  const named = compacted(three, unnamed);
  const logged = after(three, named, append("c"));
  const cut = compacted(three, logged);

  Deno.test(`fitGroups() takes entities from ${consensus} to more boxes, from a store and from a log`, async () => {
    for (const [images, text] of [[inMemory, "a"], [unnamed, "ab"], [logged, "abc"]] as const) {
      assertEquals(await restores(five, images, text), "");
    }
    assertEquals(await restores(five, mixed(three, named, cut), "abc"), "");
  });

  Deno.test(`fitGroups() goes on from one replica of ${consensus}, also if its store is ahead of its log`, async () => {
    await assertRejects(() => restores(three, mixed(three, logged), ""), Error, "of a majority");
    await restores(three, mixed(three, inMemory), "a", true);
    for (
      const images of [
        logged,
        withStoresOf(named, cut),
        withStoresOf(compacted(three, inMemory), cut),
      ]
    ) {
      for (const group of [three, five]) {
        assertMatch(
          await restores(group, mixed(three, undefined, images), "abc", true),
          /from tab\/.2of3/,
        );
      }
    }
  });

  Deno.test(`fitGroups() replaces a damaged store of ${consensus}, and loses nothing unless it may`, async () => {
    const lossy = new Map(
      logged.entries().map(([id, { stores }]) => {
        const view = (name: string) => {
          const rows = new DraftStores(stores).view(name);
          rows.set("meta", metaKey, encodeData({ ...readMeta(rows, name), damage: "k is lost" }));
          return rows;
        };
        return [id, { records: [], stores: { view } }];
      }),
    );
    for (const first of [damaged(logged), withStoresOf(logged, lossy), withStoresOf(cut, named)]) {
      assertMatch(
        await restores(three, mixed(three, first, logged, logged), "abc"),
        /^the store of replica tab\/.1of3 is damaged.*$/,
      );
    }
    await restores(three, mixed(three, damaged(logged), named), "abc");
    const behind = mixed(three, damaged(cut), named);
    await assertRejects(() => restores(three, behind, ""), Error, "latest changes; --go-on");
    assertMatch(await restores(three, behind, "ab", true), /are lost/);
    await assertRejects(
      () => restores(three, damaged(cut), "", true),
      Error,
      "has an intact store. Cannot read",
    );
  });

  Deno.test(`fitGroups() blames the code if the stores of ${consensus} have a newer version`, async () => {
    const versions = { oldest: 1, newest: 2, sweptTo: "" };
    const newer = new Map(
      named.entries().map(([id, image]) => {
        const view = (name: string) => {
          const rows = new DraftStores(image.stores).view(name);
          rows.set("meta", metaKey, encodeData({ ...readMeta(rows, name), versions }));
          return rows;
        };
        return [id, { ...image, stores: { view } }];
      }),
    );
    const why = "is older than the data: it has version 1, and they have version 2";
    await assertRejects(() => restores(three, mixed(three, newer, newer), ""), Error, why);
  });

  Deno.test(`writeImages() keeps the incoming store of a ${consensus} replica only if it is whole`, async () => {
    const [id] = three.ids;
    const [old, next] = [named.get(id), cut.get(id)];
    const checkpoint = {
      name: "store-old.sqlite",
      incoming: "store-new.sqlite",
      position: checkpointOf(old)?.position ?? 0,
    };
    const text = encodeData(
      checkpointOfReplica(checkpoint, replicaIn(decodeData([...piecesOf(old)].join("")))),
    );
    for (const isWhole of [true, false]) {
      const view = (name: string) => {
        if (name === checkpoint.name) return new DraftStores(old?.stores).view(name);
        const rows = new DraftStores(next?.stores).view(name);
        if (!isWhole) {
          rows.set("meta", metaKey, encodeData({ ...readMeta(rows, name), bookmark: "{}" }));
        }
        return rows;
      };
      const snapshot = { version: old?.snapshot?.version ?? 1, durable: [text] };
      using stack = new DisposableStack();
      const folder = stack.adopt(
        Deno.makeTempDirSync(),
        (path) => Deno.removeSync(path, { recursive: true }),
      );
      await writeImages(folder, new Map([[id, { snapshot, records: [], stores: { view } }]]));
      const images = new Map(await readData(realFiles, folder));
      assertEquals(checkpointOf(images.get(id))?.incoming, undefined);
      assertEquals(opened(three, images, 0).state, { text: isWhole ? "abc" : "ab" });
    }
  });

  Deno.test(`a host without stores refuses a ${consensus} replica whose data name one`, () => {
    const host = new Host({ ...three, box: boxA, seed: 1n });
    assertThrows(
      () => host.boot(0, named),
      Error,
      '"store-0.sqlite", and the journal of its box has no stores',
    );
  });
}
