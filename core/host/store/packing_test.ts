import { assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { finish } from "../../data/capture.ts";
import { formatRow } from "../records/entity_row.ts";
import { newEntry } from "./cache_entry.ts";
import { busyEntitiesMin, packedLengthMax } from "./packing.ts";

/** An agent whose entity "a" was flushed, and not used since the last pass. */
function bench({ note = "1", limits = { decodedLength: 0 } as object } = {}) {
  const agent = new Accounts(accountOf(), limits);
  const { entities } = agent.data;
  const pass = () => finish(entities.packing.pass());
  agent.act("a", `note:${note}`);
  agent.flush();
  pass();
  /** Whether a use decodes the entity. */
  const decodes = (use: () => unknown = () => assertEquals(agent.notesOf("a"), [note])) => {
    const { readLength } = entities;
    use();
    return entities.readLength > readLength;
  };
  return { agent, entities, pass, decodes };
}

Deno.test("an entity stays decoded from its second use until it is unused, without a read of the store", () => {
  const { agent, pass, decodes } = bench();
  const { reads } = agent.data.rows;
  assertEquals([decodes(), decodes(), decodes()], [true, true, false]);
  pass();
  assertEquals(decodes(), false);
  pass();
  pass();
  assertEquals([decodes(), agent.data.rows.reads], [true, reads]);
});

Deno.test("only a repeated scan leaves an entity decoded", () => {
  const { entities, decodes } = bench();
  const peek = () => entities.peek("a");
  assertEquals([decodes(peek), decodes(peek), decodes(peek)], [true, true, false]);
});

Deno.test("neither a large entity nor a small cache is packed", () => {
  const large = bench({ note: "x".repeat(packedLengthMax) });
  large.pass();
  const small = bench({ limits: {} });
  assertEquals([large.decodes(), small.decodes(), small.entities.packing.isDue], [
    false,
    false,
    false,
  ]);
});

Deno.test("a packed entity follows a change, a failed step, a deletion and a new row", () => {
  const row = formatRow({ version: 1, state: { notes: ["put"] } });
  const cases: [(agent: Accounts) => unknown, string[]][] = [
    [(agent) => agent.act("a", "note:2"), ["1", "2"]],
    [(agent) => agent.act("a", "note:2", "throw"), ["1"]],
    [(agent) => agent.act("a", "spoil", "throw"), ["1"]],
    [(agent) => agent.act("a", "delete"), []],
    [(agent) => agent.data.put("a", row), ["put"]],
  ];
  for (const [change, notes] of cases) {
    const { agent, pass } = bench();
    change(agent);
    pass();
    pass();
    assertEquals(agent.notesOf("a"), notes);
  }
});

Deno.test("a busy cache keeps what it decodes, until it is calm again", () => {
  const { entities, pass, decodes } = bench();
  const other = { ...newEntry("b", "b"), version: 1 };
  for (let left = busyEntitiesMin; left > 0; left--) entities.packing.markRecent(other);
  assertEquals([decodes(), decodes()], [true, false]);
  while (entities.packing.isDue) pass();
  assertEquals([decodes(), decodes()], [true, true]);
});

Deno.test("packed entities count towards the size of the cache", () => {
  const { agent, entities } = bench();
  assertEquals(entities.packing.texts.has("a"), true);
  agent.data.cacheMb = 0;
  entities.trim();
  assertEquals([entities.packing.texts.length, agent.notesOf("a")], [0, ["1"]]);
});
