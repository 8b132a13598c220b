import { assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

const index = ({ notes }) => ({ name: notes.at(-1) === "none" ? null : notes.at(-1) });

/** Entities with these names, after a deploy that makes the name unique. */
function deployed(names: readonly string[]): Accounts {
  const agent = new Accounts(accountOf({ index }));
  names.forEach((name, at) => agent.act(`k${at}`, `note:${name}`));
  agent.restart(accountOf({ index, unique: ["name"] }));
  agent.advance(5000);
  return agent;
}

const duplicateIn = ({ data }: Accounts): unknown => data.sweep?.status.duplicate;

Deno.test("each value that entities shared before unique is reported until it is mended", () => {
  const agent = deployed(["ann", 'b"] ö', "ann", "cy", 'b"] ö', "none", "none"]);
  assertEquals(duplicateIn(agent), { field: "name", keys: ["k0", "k2"] });
  agent.act("k2", "note:anne");
  assertEquals(duplicateIn(agent), { field: "name", keys: ["k1", "k4"] });
  agent.act("k1", "note:bob");
  assertEquals([duplicateIn(agent), agent.errors], [undefined, []]);
});

Deno.test("a duplicate is found at the border of two batches", () => {
  const names = Array.from({ length: 520 }, (_, at) => `${1000 + at}`);
  assertEquals(duplicateIn(deployed(names)), undefined);
  assertEquals(duplicateIn(deployed([...names, "1511"])), {
    field: "name",
    keys: ["k511", "k520"],
  });
});
