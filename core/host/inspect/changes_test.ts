// Readers of a collection's changes, compared with the rows themselves. agents/gateway/change_streams_test.ts has the
// subscriptions around them.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../definitions/define.ts";
import { applyChange, drawActs, notesOf } from "../../../tests/rigs/fed_rows.ts";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { positionsIn } from "../../messages/changes.ts";
import { pick, randomInteger, seededRandom } from "../../random.ts";
import { ChangeLog } from "../collections/change_log.ts";
import { canarySeeds } from "../../../tests/rigs/canary_seeds.ts";

const limits = {
  logSizes: { chunk: 3, chunks: 8 },
  rowSizes: { deleted: 2, segment: 4, purged: 3 },
};

const act = (agent, ...acts) => agent.act("a", ...acts.map((each) => JSON.stringify(each)));

const changesAfter = (agent, position) =>
  agent.inspect("changes", { key: "a", rows: "notes", position });

/** The rows of the entity, and the position of that page. */
function load(agent) {
  const { items, cursor } = agent.inspect("list", {
    rows: "notes",
    where: { key: "a" },
    limit: 1000,
    wantsCursor: true,
  });
  const copy = new Map(items.map(({ id, row }) => [id, row]));
  return { copy, position: positionsIn(cursor, "notes", ["a"]).get("a") };
}

/** Returns how often readers were told of a gap, and how many changes they got. */
function runTrial(seed: number) {
  const random = seededRandom(BigInt(seed));
  const agent = new Accounts(notesOf(), limits);
  const readers = [0, 1, 2].map(() => load(agent));
  const seen = { missed: 0, changes: 0 };
  let backup = [];
  /** Reads up to so many changes. Returns whether that was all. */
  const read = (reader, most): boolean => {
    const { changes, hasMore } = changesAfter(agent, reader.position);
    for (const [position, change] of changes.slice(0, most)) {
      reader.position = position;
      seen[change.type === "ovid.missed" ? "missed" : "changes"]++;
      if (change.type === "ovid.missed") reader.copy = load(agent).copy;
      else applyChange(reader.copy, change);
    }
    return changes.length <= most && !hasMore;
  };
  for (let step = 0; step < 150; step++) {
    agent.advance(1);
    const move = random();
    if (move < 0.55) act(agent, ...drawActs(random));
    else if (move < 0.58) agent.restart();
    else if (move < 0.63) backup = [...agent.image.records];
    else if (move < 0.66) {
      agent.image = { records: [...backup] };
      agent.restart();
    } else {
      const reader = pick(random, readers);
      if (read(reader, randomInteger(random, 1, 12))) assertEquals(reader.copy, load(agent).copy);
    }
  }
  return seen;
}

Deno.test("a reader that has all changes has the stored rows, through throws, restarts and restores", () => {
  for (let seed = 1; seed <= 12; seed++) {
    const { missed, changes } = runTrial(seed);
    assert(changes > 3 * missed, `seed ${seed}: ${changes} changes, ${missed} gaps`);
  }
});

const soundPositionAt = ChangeLog.prototype.positionAt;

const bugs = {
  "a position that ignores the marks of the log": {
    recorded: 1,
    placeOf(position) {
      const [, chunk, count, , ...own] = position.split(".");
      return { chunk: Number(own[0] ?? chunk), count: Number(own[1] ?? count) };
    },
  },
  "a position without the end of the log": {
    recorded: 46,
    positionAt(place) {
      const [epoch] = soundPositionAt.call(this, place).split(".");
      return `${epoch}.${place.chunk}.${place.count}.${place.mark}`;
    },
  },
};

for (const [name, { recorded, ...methods }] of Object.entries(bugs)) {
  Deno.test(`canary: the comparison notices ${name}`, () => {
    const { placeOf, positionAt } = ChangeLog.prototype;
    Object.assign(ChangeLog.prototype, methods);
    try {
      for (const seed of canarySeeds(recorded, 200)) runTrial(Number(seed));
    } catch (error) {
      return assertMatch(error.message, /Values are not equal/);
    } finally {
      Object.assign(ChangeLog.prototype, { placeOf, positionAt });
    }
    assert(false, "nothing was noticed");
  });
}

Deno.test("a reader gets a row once however often it has changed, and no deleted text", () => {
  const agent = new Accounts(notesOf());
  const { position } = load(agent);
  for (const text of ["secret", "edited"]) act(agent, ["put", 1, text], ["put", "b", text]);
  act(agent, ["delete", "b"], ["delete", { gt: 5, lte: "a" }], ["put", 7, "x"], ["delete", {
    gt: 5,
  }]);
  assertEquals(changesAfter(agent, position).changes.map(([, change]) => change), [
    { type: "row", id: 1, row: { text: "edited" } },
    { type: "deleted", id: "b" },
    { type: "deleted", id: 7 },
    { type: "deletedRange", range: { gt: 5 } },
  ]);
});

Deno.test("a position that is too old, or from before a time without the feed, is a gap", () => {
  const agent = new Accounts(notesOf(), limits);
  const typesAfter = ({ position }) =>
    changesAfter(agent, position).changes.map(([, { type }]) => type).join();
  const blank = load(agent);
  for (let count = 0; count < 30; count++) act(agent, ["add", "x"]);
  const late = load(agent);
  assertEquals([typesAfter(blank), typesAfter(late)], ["ovid.missed", ""]);
  agent.restart(notesOf({ feed: false }));
  assertMatch(changesAfter(agent, late.position).why, /notes has no feed/);
  act(agent, ["put", 1, "unseen"]);
  agent.restart(notesOf());
  const fresh = load(agent);
  act(agent, ["add", "x"]);
  assertEquals([typesAfter(late), typesAfter(fresh)], ["ovid.missed", "row"]);
  assertEquals(typesAfter({ position: "nonsense" }), "ovid.missed");
});

Deno.test("a restore ends each cursor, since its reader may have seen a later page", () => {
  const agent = new Accounts(notesOf());
  const typesAfter = ({ position }) =>
    changesAfter(agent, position).changes.map(([, { type }]) => type).join();
  const readers = [load(agent)];
  act(agent, ["add", "x"]);
  for (const name of ["monday", "friday"]) {
    readers.push(load(agent));
    agent.options = { restoreName: () => name };
    agent.restart();
    assertEquals(new Set(readers.map(typesAfter)), new Set(["ovid.missed"]));
    const fresh = load(agent);
    act(agent, ["add", "y"]);
    agent.restart();
    assertEquals(typesAfter(fresh), "row");
  }
});

/** The agent of `notesOf` at another version. */
const versionOf = (version, collection) =>
  defineAgent({
    type: "notes",
    version,
    keyedBy: "key",
    durable: z.object({}),
    rows: { notes: { schema: z.object({ text: z.string() }), feed: true, ...collection } },
    on: {},
  });

Deno.test("a deploy ends a cursor only if it may show the rows differently", () => {
  const agent = new Accounts(notesOf());
  act(agent, ["add", "x"]);
  const typesAfter = (definition) => {
    const { position } = load(agent);
    agent.restart(definition);
    return changesAfter(agent, position).changes.map(([, { type }]) => type).join();
  };
  const schema = z.object({ text: z.string(), likes: z.int().default(0) });
  const upgrade = { 3: (old) => ({ ...old, text: old.text.toUpperCase() }) };
  assertEquals(typesAfter(versionOf(2, {})), "");
  assertEquals(typesAfter(versionOf(2, { schema })), "ovid.missed");
  assertEquals(typesAfter(versionOf(3, { schema, upgrade })), "ovid.missed");
  assertEquals(typesAfter(versionOf(4, { schema, upgrade })), "");
});

Deno.test("the failing entities include those with a row that its step cannot convert", () => {
  const agent = new Accounts(notesOf());
  for (const [key, text] of [["a", "good"], ["b", "bad"]]) {
    agent.act(key, JSON.stringify(["add", text]));
  }
  const convert = (old) => old.text === "bad" ? assert(false, "a bad note") : old;
  agent.checkpoint();
  agent.restart(versionOf(2, { upgrade: { 2: convert } }));
  agent.advance(1000);
  const { items } = agent.inspect("entities", { failing: true });
  assertEquals(items.map(({ key }) => key), ["b"]);
  assertMatch(items[0].problem, /row 1 of notes.*a bad note/);
});

Deno.test("a notice has rows only if clients may list them, and its subscriber has named the key", () => {
  const noticesOf = (fromClients) => {
    const agent = new Accounts(notesOf({}, fromClients));
    for (const [from, keys] of [["one", ["a"]], ["all", null]]) {
      agent.deliver(from, {
        type: "ovid.subscribe",
        session: "",
        number: 1,
        shard: 0,
        shards: 1,
        keys,
      });
    }
    act(agent, ["add", "first"]);
    const events = act(agent, ["add", "secret"]).filter(({ type }) => type === "ovid.event");
    return events.map((each) => `${each.to} ${JSON.stringify(each).includes("secret")}`).sort();
  };
  assertEquals(noticesOf(["act", "rows.notes"]), ["all false", "one true"]);
  assertEquals(noticesOf(["act"]), ["all false", "one false"]);
});

Deno.test("large rows come a few at a time", () => {
  const agent = new Accounts(notesOf());
  let { position } = load(agent);
  for (let count = 0; count < 4; count++) act(agent, ["add", "x".repeat(300_000)]);
  const counts = [];
  for (let hasMore = true; hasMore;) {
    const result = changesAfter(agent, position);
    ({ position, hasMore } = result);
    counts.push(result.changes.length);
  }
  assertEquals(counts, [1, 1, 1, 1]);
});
