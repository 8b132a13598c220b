import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import { type AgentId, agentId } from "../../../core/id.ts";
import { makeGrid } from "../../../tests/rigs/hosts.ts";
import { OfflineGroup } from "../../group/offline.ts";
import { withParts } from "../definitions.ts";
import { journalResult } from "../protocol.ts";
import { agreedDonor, formerReplicas, refounded } from "./refounded.ts";

const list = defineAgent({
  type: "list",
  record: z.string(),
  durable: () => ({ words: new Array<string>() }),
  apply: ({ words }, word) => void words.push(word),
  protocol: {},
  on: {},
});

/** The replicas of a list on so many boxes, as they are at their first start. */
function replicasOf(size: number, part: "vr" | "paxos") {
  const names = Array.from({ length: size }, (_, index) => `list/${part}${index + 1}of${size}`);
  const attrs = { replicas: names, machine: "journal", bootstrap: true };
  const grid = makeGrid(
    Object.fromEntries(names.map((id) => [id, { type: `list#${part}`, attrs }])),
  );
  const definitions = withParts(new Map([["list", list]]), grid);
  return { replicas: [...grid.agents.values()], definitions, ...{ wallNow: 1e12, seed: 1n } };
}

Deno.test("refounded() takes the data along to more boxes, and to another protocol", () => {
  const three = replicasOf(3, "vr");
  const five = replicasOf(5, "paxos");
  const before = new OfflineGroup({ ...three, images: new Map<AgentId, DurableImage>() });
  const word = "x".repeat(90_000);
  before.apply({ kind: "take", attrs: {} });
  for (const each of [word, "last"]) {
    before.apply({ kind: "append", term: 1, records: [JSON.stringify(each)] });
  }
  const images = before.images();
  const definitions = new Map([...three.definitions, ...five.definitions]);
  const resize = (some: Map<AgentId, DurableImage>) =>
    refounded(agreedDonor({ ...three, images: some, damaged: new Set() }), {
      ...five,
      nameStore: String,
    });
  const replicas = five.replicas.map((entry) => (
    { ...entry, attrs: { ...entry.attrs, bootstrap: false } }
  ));
  const after = new OfflineGroup({ ...five, replicas, images: resize(images) });
  const { snapshot } = journalResult.parse(after.apply({ kind: "read" }));
  assertEquals(snapshot?.durable, [JSON.stringify({ words: [word, "last"] })]);
  // Replicas with an empty disk make no quorum.
  const strangers = three.replicas.map((entry) => ({
    ...entry,
    attrs: { ...entry.attrs, bootstrap: false },
  }));
  const [one] = images;
  assertThrows(
    () =>
      agreedDonor({
        ...three,
        definitions,
        replicas: strangers,
        images: new Map(one && [one]),
        damaged: new Set(),
      }),
    Error,
    "lacks the data of a majority",
  );
});

Deno.test("formerReplicas() has the founders, and the replicas of boxes that the agent got later", () => {
  const withData = ["a/r3of3", "a/r5of3", "a/c5", "a/p4of3", "a/r1of5", "b/r4of3"].map(agentId);
  const founders = ["a/r1of3", "a/r2of3", "a/r3of3"];
  const { all, ...rest } = formerReplicas(
    { group: "a", consensus: "vr", index: 2, founders: 3 },
    withData,
  );
  assertEquals([rest.founders, all as string[]], [founders, [...founders, "a/r5of3"]]);
});
