import { assert, assertEquals, assertMatch } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { digestOf } from "../../data/digest.ts";
import { keysIn } from "../../store.ts";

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
  return [items, lost].map((each) => each.map(({ key }) => key).join());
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
        assertEquals(claim(agent, "e", "ANN LEE"), "taken");
        assertEquals(claim(agent, round, `Ann ${round}`), "ok");
        const red = keysOf(agent, { where: { team: "red" } });
        assertEquals(red, place === "store" ? ["a,b", ""] : ["b", "a"]);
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

Deno.test("only a list by an unknown field names an unindexed entity, until that is deleted", () => {
  const agent = new Accounts(codeOf(index));
  agent.act("a", "note:Ann", "note:red", "note:bad");
  agent.act("b", "note:Bob", "note:blue");
  agent.checkpoint();
  agent.restart(deploys["index throws"]);
  assertEquals(keysOf(agent, { where: { team: "blue" } }), ["b", ""]);
  assertEquals(keysOf(agent, { where: { site: 1 }, limit: 1 }), ["b", "a"]);
  agent.act("a", "delete");
  assertEquals(keysOf(agent, { where: { site: 1 } }), ["b", ""]);
  assertEquals(claim(agent, "e", "Ann"), "ok");
  assertEquals(agent.status.unindexed, undefined);
});

Deno.test("an unknown value stays taken, however index derives it", () => {
  for (
    const [derive, held, wanted] of [
      [(text) => text.replace(/\D/g, ""), "+49 170-123", "49170123"],
      [(text) => text.toLowerCase().replace("é", "e").replace(" ", "-"), "Café Noir", "cafe noir"],
      [digestOf, "secret", "secret"],
    ]
  ) {
    const agent = new Accounts(codeOf(({ notes }) => ({ name: derive(notes[0]) })));
    agent.act("a", `note:${held}`, "note:bad");
    agent.restart(codeOf(({ notes }) => ({ name: unlessBad(notes, derive(notes[0])) })));
    assertEquals(claim(agent, "e", wanted), "taken", held);
  }
});

Deno.test("a former value stays taken after a change, though the data spell it differently", () => {
  const phoneOf = (notes) => notes[0].replace(/^0/, "49");
  const agent = new Accounts(codeOf(({ notes }) => ({ name: phoneOf(notes) })));
  agent.act("a", "note:0170");
  agent.checkpoint();
  agent.act("a", "note:bad");
  for (const other of ["49171", "49172"]) {
    agent.restart(codeOf(({ notes }) => ({ name: unlessBad(notes, phoneOf(notes)) })));
    assertEquals([claim(agent, "e", "49170"), claim(agent, other, other)], ["taken", "ok"]);
    agent.checkpoint();
  }
});

Deno.test("a value stays taken that comes after more words than the index keeps", () => {
  const agent = new Accounts(codeOf(({ notes }) => ({ name: notes.at(-2) })));
  const filler = Array.from({ length: 300 }, (_, at) => `note:w${at}`);
  // A long key leaves room for only 200 words.
  agent.act("a".repeat(5000), ...filler, "note:ann", "note:bad");
  agent.restart(codeOf(({ notes }) => ({ name: unlessBad(notes, notes.at(-2)) })));
  assertEquals(claim(agent, "e", "ann"), "taken");
});
