// An agent with shards gives the same pages, cursors, counts and refusals as one without.

import { assert, assertEquals, assertThrows } from "@std/assert";
import { withoutTags } from "../../../core/contract/tags.ts";
import { scannedAtOnce } from "../../../core/host/store/rules.ts";
import {
  advanceCount,
  advanceList,
  beginCount,
  beginList,
  largestCounts,
} from "../../../core/messages/list_steps.ts";
import { deriveSeed, pick, randomInteger, seededRandom } from "../../../core/random.ts";
import { a, b, c } from "../../rigs/change.ts";
import { searchSize } from "../../rigs/search_size.ts";
import { testSeed } from "../../rigs/seed.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import {
  drawFilter,
  drawOrder,
  drawState,
  drawText,
  fields,
  firstCode,
  indexOf,
  itemsOf,
} from "./items.ts";
import { onHost, SimulatedPlacement } from "./placements.ts";
import { drawSearch } from "./texts.ts";

/** The same entities on one host, and in a grid that goes through these numbers of shards. */
function twins(name, counts, size) {
  const random = seededRandom(deriveSeed(BigInt(testSeed), name));
  const places = counts.map((into) => ({ boxes: [a, b, c], shard: { by: "key", into } }));
  const whole = onHost(itemsOf(firstCode), random, { scanned: scannedAtOnce });
  const sharded = new SimulatedPlacement(places, itemsOf(firstCode), random);
  const puts = Array.from({ length: size }, (_, at) => (
    { type: "put", key: drawText(random) + at, state: drawState(random, at), throws: false }
  ));
  for (const each of [whole, sharded]) each.send(puts);
  return { random, whole, sharded, indexes: puts.map(({ state }) => indexOf(firstCode, state)) };
}

/** What a caller gets after all steps: a page, counts, or a refusal. */
function outcomeOf(placement, query) {
  const isCount = query.type === "ovid.count";
  const progress = isCount ? beginCount(query) : beginList(query);
  while (progress.question !== undefined) {
    const [result] = placement.send([progress.question]);
    if (result.type !== "ovid.result") return { why: result.why };
    (isCount ? advanceCount : advanceList)(progress, result);
  }
  return isCount ? { count: progress.count, counts: largestCounts(progress, 1000) } : progress.page;
}

function drawQuery(random, indexes) {
  const filter = random() < 0.1 ? { where: { nothing: 1 } } : {
    ...drawFilter(random, firstCode, indexes),
    ...random() < 0.3 && { search: drawSearch(random, []).text },
  };
  if (random() < 0.3) {
    return { type: "ovid.count", ...filter, ...random() < 0.6 && { by: pick(random, fields) } };
  }
  return {
    type: pick(random, ["ovid.list", "ovid.list", "ovid.entities"]),
    ...filter,
    limit: randomInteger(random, 1, indexes.length / 2),
    ...random() < 0.6 && { orderBy: drawOrder(random, firstCode) },
    ...random() < 0.3 && { fields: fields.filter(() => random() < 0.3) },
    ...random() < 0.2 && { offset: randomInteger(random, 0, 10) },
    ...random() < 0.3 && { ask: { type: pick(random, ["get", "get", "get", "put"]), plus: 1 } },
  };
}

function compare({ random, whole, sharded, indexes }, queries) {
  for (let left = queries; left > 0; left--) {
    let query = drawQuery(random, indexes);
    for (let pages = 0; pages < 3; pages++) {
      if (random() < 0.05) sharded.disturb();
      const expected = outcomeOf(whole, query);
      assertEquals(outcomeOf(sharded, query), expected, JSON.stringify(query));
      if (expected.next === undefined) break;
      query = { ...query, offset: 0, after: expected.next };
    }
  }
}

slow.test("shards give the pages, cursors, counts and refusals of an agent without shards", () => {
  for (let run = 0; run < searchSize(1, 10); run++) compare(twins(`run ${run}`, [7, 1], 60), 60);
});

verySlow.test("so do 64 shards, most of which have no part of a page", () => {
  compare(twins("64 shards", [64, 1], 100), 10);
});

Deno.test("canary: the comparison notices an entity that the shards lack", () => {
  const both = twins("canary", [2, 1], 10);
  both.whole.send([{ type: "put", key: "more", state: { kind: "new" }, throws: false }]);
  assertThrows(() => compare(both, 200), Error, "not equal");
});

slow.test("a page and a count are right at every moment of a change of shards", () => {
  const { whole, sharded } = twins("changes", [2, 3, 1], 20);
  const list = { type: "ovid.list", orderBy: { at: "desc" }, limit: 8 };
  for (const question of [list, { type: "ovid.count", where: { kind: "new" } }]) {
    const { to: _, ...expected } = withoutTags(whole.send([question])[0]);
    const answers = sharded.askDuring(question, () => assert(sharded.change()));
    assert(answers.length > 2, `${answers.length} answers`);
    for (const { hiddenCode: _, ...answer } of answers) assertEquals(withoutTags(answer), expected);
  }
});
