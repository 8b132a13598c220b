// Streams that can be resumed, through a gateway in the simulator.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { pick, seededRandom } from "../../core/random.ts";
import { applyChange, drawActs, notesOf } from "../../tests/rigs/fed_rows.ts";
import { slow } from "../../tests/rigs/slow.ts";
import { front, gatewaySite, homes } from "../../tests/rigs/gateway_site.ts";

function site(home?: object, seed?: bigint, list?: string[]) {
  const { post, ...rest } = gatewaySite(notesOf(), { home, seed, list });
  const act = (key, ...acts) =>
    post("act", { key, acts: acts.map((each) => JSON.stringify(each)) });
  return { ...rest, act };
}

/** The events of a stream without the first, each with its id, and the last id. */
function framesOf({ body }) {
  const all = Array.from(body.matchAll(/^id: (.*)\n(?:event: .*\n)?data: (.*)\n\n/gm));
  return {
    events: all.slice(1).map(([, id, data]) => ({ ...JSON.parse(data), cursor: id })),
    lastId: all.at(-1)?.[1],
  };
}

const shown = (stream) => framesOf(stream).events.map(({ key, id, type }) => `${type} ${key}${id}`);

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`a stream goes on from a page, and has only its own keys, on ${where}`, () => {
    const { world, act, get } = site(home);
    for (const key of "abc") act(key, ["add", "first"]);
    const plain = get("events", "");
    const { rows, cursor } = get("rows/notes/list", "key.in=a&key.in=b&key.in=d").json;
    act("a", ["add", "between"]);
    const stream = get("rows/notes/events", `key=a&key=b&key=d&after=${cursor}`);
    for (const key of "bcd") act(key, ["add", "live"]);
    act("b", ["delete", 1]);
    world.runFor(100);
    assertEquals(rows.length, 2);
    assertEquals(shown(stream).toSorted(), ["deleted b1", "row a2", "row b2", "row d1"]);
    assertEquals(framesOf(plain).events, []);
    const late = get("rows/notes/events", `key=a&key=c&after=${framesOf(stream).lastId}`);
    world.runFor(100);
    assertEquals(shown(late), ["ovid.missed cundefined"]);
  });

  Deno.test(`a stream that has all earlier changes gets small ones without a query, on ${where}`, () => {
    const { world, act, get } = site(home);
    act("a", ["add", "first"]);
    const stream = get("rows/notes/events", "key=a");
    world.runFor(100);
    let queries = 0;
    world.observe(({ from, envelope }) => {
      if (from === front && JSON.stringify(envelope).includes('"ovid.changes"')) queries++;
    });
    const queriesFor = (...acts) => (act("a", ...acts), world.runFor(100), queries);
    assertEquals([queriesFor(["add", "x"]), queriesFor(["delete", 1], ["add", "y"])], [0, 0]);
    assertEquals([queriesFor(["add", "x".repeat(40_000)]), queriesFor(["add", "z"])], [1, 1]);
    assertEquals(shown(stream), ["row a2", "deleted a1", "row a3", "row a4", "row a5"]);
  });

  slow.test(`readers end with the stored rows, through reconnects and crashes, on ${where}`, () => {
    for (let seed = 1n; seed <= 3n; seed++) {
      const { world, act, get, leave } = site(home, seed);
      const random = seededRandom(seed);
      const keys = ["a", "b", "c"];
      const pageOf = (key) => get("rows/notes/list", `key=${key}&limit=1000`).json;
      const rowsOf = (key) => new Map(pageOf(key).rows.map(({ id, row }) => [id, row]));
      const readers = [keys, keys, ["a"], ["a"]].map((own) => ({
        query: own.map((key) => `key=${key}`).join("&"),
        copies: new Map(own.map((key) => [key, new Map()])),
        cursors: new Set(),
      }));
      /** Applies some or all of what a reader's stream has, and opens a new one behind that. */
      const reconnect = (reader, share) => {
        const { events } = framesOf(reader.stream);
        reader.lastId ??= /^id: (.*)/m.exec(reader.stream.body)[1];
        leave(reader.stream);
        for (const event of events.slice(0, Math.ceil(share * events.length))) {
          const isGap = event.type === "ovid.missed";
          assert(isGap || !reader.cursors.has(event.cursor), "no change comes twice");
          reader.cursors.add(reader.lastId = event.cursor);
          if (isGap) reader.copies.set(event.key, rowsOf(event.key));
          else applyChange(reader.copies.get(event.key), event);
        }
        reader.stream = get("rows/notes/events", reader.query, { "last-event-id": reader.lastId });
      };
      for (const reader of readers) reader.stream = get("rows/notes/events", reader.query);
      world.runFor(100);
      for (let step = 0; step < 80; step++) {
        const move = random();
        if (move < 0.7) act(pick(random, keys), ...drawActs(random, false));
        else if (move < 0.95) reconnect(pick(random, readers), random());
        else {
          const box = pick(random, world.grid.boxes.filter((each) => each !== front));
          world.crash(box);
          world.at(world.now + 500, () => world.start(box));
          act("a", ["add", "after a crash"]);
          world.runFor(600);
        }
      }
      world.runFor(5000);
      for (const reader of readers) {
        reconnect(reader, 1);
        for (const [key, copy] of reader.copies) assertEquals(copy, rowsOf(key), `seed ${seed}`);
      }
    }
  });
}

Deno.test("streams at the same position share one query", () => {
  const { world, act, get } = site();
  const streams = Array.from({ length: 300 }, () => get("rows/notes/events", "key=a"));
  world.runFor(100);
  let queries = 0;
  world.observe((event) => queries += +(event.envelope?.message.type === "ovid.changes"));
  act("a", ["add", "x"]);
  world.runFor(100);
  assertEquals([queries, new Set(streams.flatMap(shown))], [1, new Set(["row a1"])]);
  assertEquals(streams.flatMap(shown).length, 300);
});

Deno.test("a stream of rows needs what their list needs, and says what is wrong", () => {
  const { get } = site();
  const errorOf = (...given) => get(...given).json.error;
  assertMatch(errorOf("rows/hidden/events", "key=a"), /name "rows.hidden" in its fromClients/);
  assertMatch(errorOf("rows/notes/events", ""), /expected key=KEY up to 100 times/);
  assertMatch(errorOf("rows/notes/events", "key=a&keys=b"), /expected key=KEY/);
  assertEquals(site(homes["one box"], 1n, []).get("rows/notes/events", "key=a").answer.status, 404);
});
