import { assert, assertEquals, assertMatch } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { readFailure } from "../../messages/failure.ts";
import { keysIn } from "../../store.ts";
import { formatFields } from "./index_rows.ts";

const unlessBad = (notes, value) => notes.includes("bad") ? assert(false, "a bug") : value;
const codeOf = (index, more = {}) => accountOf({ index, unique: ["name"], ...more });
const index = ({ notes }) => ({ name: `user/${notes[0]?.toLowerCase()}`, team: notes[1] });

const deploys = {
  "upgrade throws": codeOf(index, {
    version: 2,
    upgrade: (old) => ({ ...old, request: unlessBad(old.notes, "") }),
  }),
  "index throws": codeOf(({ notes }) => ({
    name: `user/${notes[0]?.toLowerCase()}`,
    team: notes[1],
    site: unlessBad(notes, 1),
  })),
  "a field is too long": codeOf(({ notes }) => ({
    name: `user/${notes[0]?.toLowerCase()}`,
    team: notes[1],
    site: notes[2]?.repeat(500),
  })),
};

const claim = (agent, key, name) => agent.act(key, `note:${name}`, "note:blue")[0].code ?? "ok";

/** The keys that a page has, and those that it names as failed. */
function keysOf(agent, query) {
  const { items, lost = [] } = agent.inspect("list", query);
  const { shown = [], failed = [] } = Object.groupBy(
    items,
    ({ error }) => error ? "failed" : "shown",
  );
  return [shown, [...failed, ...lost]].map((each) => each.map(({ key }) => key).join());
}

for (const [name, broken] of Object.entries(deploys)) {
  for (const place of ["store", "store and journal", "journal"]) {
    if (place === "journal" && broken.version > 1) continue; // Such records are not upgraded.
    Deno.test(`an entity keeps its unique value and is shown if ${name}: in the ${place}`, () => {
      const agent = new Accounts(codeOf(index));
      agent.act("a", "note:Ann Lee", "note:red", "note:bad");
      agent.act("b", "note:Bob", "note:red");
      if (place !== "journal") agent.checkpoint();
      if (place !== "store") agent.act("a", "note:later");
      for (const round of ["x", "y"]) {
        agent.restart(broken);
        agent.advance(1000);
        assertEquals(agent.status.unindexed, 1);
        const { code, count } = agent.inspect("count", { where: { team: "red" } });
        assertEquals(
          [claim(agent, "e", "ANN LEE"), claim(agent, round, `Ann ${round}`), code ?? count],
          // A step may write any field, so none of the entity's stored ones counts.
          place === "store" && name !== "upgrade throws"
            ? ["taken", "ok", 2]
            : ["indexing", "indexing", "indexing"],
        );
        assertEquals(claim(agent, "e", "bob"), "taken");
        const red = keysOf(agent, { where: { team: "red" } });
        assertEquals(red, ["b", "a"]);
        const { items } = agent.inspect("entities", { failing: true });
        assertMatch(items.map(({ key, problem }) => key + problem).join("\n"), /^a.*(bug|1500).*$/);
        agent.checkpoint();
      }
      agent.restart(codeOf(index, { version: 2, upgrade: (old) => old }));
      agent.advance(1000);
      assertEquals(keysOf(agent, { where: { team: "red" } }), ["a,b", ""]);
      assertEquals([agent.status.unindexed, claim(agent, "e", "ann lee")], [undefined, "taken"]);
      assertEquals([...keysIn(agent.data.rows, "indexed", "unindexed")], []);
    });
  }
}

Deno.test("only a list or a count by an unknown field names an unindexed entity, until that is deleted", () => {
  const agent = new Accounts(codeOf(index));
  agent.act("a", "note:Ann", "note:red", "note:bad");
  agent.act("b", "note:Bob", "note:blue");
  agent.checkpoint();
  agent.restart(deploys["index throws"]);
  assertEquals(keysOf(agent, { where: { team: "blue" } }), ["b", ""]);
  assertEquals(keysOf(agent, { where: { site: 1 }, limit: 1 }), ["b", "a"]);
  const counts = () =>
    [{}, { by: "team" }, { by: "site" }, { where: { site: 1 } }]
      .map((query) => agent.inspect("count", query)).map(({ code, count }) => code ?? count);
  assertEquals(counts(), [2, 2, "indexing", "indexing"]);
  agent.act("a", "delete");
  assertEquals(counts(), [1, 1, 1, 1]);
  assertEquals(keysOf(agent, { where: { site: 1 } }), ["b", ""]);
  assertEquals(claim(agent, "e", "Ann"), "ok");
  assertEquals(agent.status.unindexed, undefined);
});

Deno.test("a former value decides nothing once the expression of its field has changed", () => {
  const agent = new Accounts(codeOf(({ notes }) => ({ name: notes[0] })));
  agent.act("a", "note:0170", "note:bad");
  agent.checkpoint();
  const phoneOf = (notes) => notes[0]?.replace(/^0/, "49");
  agent.restart(codeOf(({ notes }) => ({ name: unlessBad(notes, phoneOf(notes)) })));
  agent.advance(1000);
  assertEquals(claim(agent, "e", "49170"), "indexing");
  agent.restart(codeOf(({ notes }) => ({ name: phoneOf(notes) })));
  agent.advance(1000);
  assertEquals([claim(agent, "e", "49170"), claim(agent, "e", "49171")], ["taken", "ok"]);
});

Deno.test("a page names an entity as failed, and neither shows nor matches its former value", () => {
  const agent = new Accounts(codeOf(({ notes }) => ({ name: notes[0], team: notes[1] })));
  agent.act("a", "note:ann", "note:red", "note:bad");
  agent.act("b", "note:bob", "note:red");
  agent.checkpoint();
  agent.restart(codeOf(({ notes }) => (
    { name: unlessBad(notes, notes[0]?.toUpperCase()), team: notes[1] }
  )));
  agent.advance(1000);
  for (const query of [{}, { where: { team: "red" } }]) {
    assertEquals(keysOf(agent, query), ["b", "a"]);
    assertEquals(keysOf(agent, { ...query, onlyKeys: true }), ["a,b", ""]);
  }
  for (const name of ["ann", "ANN"]) {
    for (const onlyKeys of [false, true]) {
      assertEquals(keysOf(agent, { where: { name }, onlyKeys }), ["", "a"]);
    }
  }
  assertEquals(agent.inspect("entities", {}).items[0].index, { name: "ann", team: "red" });
});

Deno.test("a page has no former value of an entity that the rebuild has not reached yet", () => {
  const agent = new Accounts(codeOf(({ notes }) => ({ name: notes[0], team: notes[1] })));
  for (let at = 0; at < 1000; at++) agent.act(`k${at}`, `note:${at}`, "note:blue");
  agent.act("z", "note:zoe", "note:red", "note:bad");
  agent.checkpoint();
  agent.restart(codeOf(({ notes }) => (
    { name: unlessBad(notes, notes[0]?.toUpperCase()), team: notes[1] }
  )));
  assert(agent.status.indexed < 1000);
  for (const ask of [undefined, { type: "get" }]) {
    assertEquals(keysOf(agent, { where: { team: "red" }, ask }), ["", "z"]);
  }
});

Deno.test("a refusal names the first five unknown entities", () => {
  const agent = new Accounts(codeOf(index));
  for (const key of ["a".repeat(500), ..."bcdef"]) {
    agent.act(key, `note:${key}`, "note:red", "note:bad");
  }
  agent.restart(deploys["index throws"]);
  const named = /deploy corrected code \(entities: "a{100}…", "b", "c", "d", "e" and others\)$/;
  assertMatch(agent.inspect("count", { by: "team" }).why, named);
  const [failure] = agent.act("z", "note:Zoe");
  assertMatch(readFailure("it", { type: "act", kind: "request", sent: 1 }, failure).why, named);
  assertMatch(failure.why, /^name may be taken, since .* code$/);
});

Deno.test("the words that an older store has for an entity refuse all values, and are deleted", () => {
  const agent = new Accounts(codeOf(index));
  agent.act("a", "note:Ann", "note:red", "note:bad");
  agent.checkpoint();
  const released = formatFields({
    sortable: [],
    fields: {},
    unindexed: { unknown: ["*"], words: ["ann", "red", "bad", ""] },
  });
  agent.data.index.replace("a", agent.data.index.textOf("a"), released, false);
  agent.checkpoint();
  const words = () => [...keysIn(agent.data.rows, "indexed", 'unindexed ["word"')];
  agent.restart(deploys["index throws"]);
  assertEquals(claim(agent, "e", "Zoe"), "indexing");
  agent.advance(1000);
  assertEquals(words(), []);
  agent.restart(codeOf(index));
  agent.advance(1000);
  assertEquals([claim(agent, "e", "Ann"), claim(agent, "e", "Zoe"), words()], ["taken", "ok", []]);
});
