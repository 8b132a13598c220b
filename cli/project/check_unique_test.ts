import { assert, assertEquals, assertMatch } from "@std/assert";
import { accountOf, Accounts } from "../../tests/rigs/stored.ts";
import { AnswerCheck } from "./check_answers.ts";
import { EntityCheck } from "./check_entities.ts";
import { checkRows } from "./check_store.ts";
import { findDuplicates } from "./check_unique.ts";
import { openStates } from "../../agents/stored_states.ts";

const parts = { index: ({ notes }) => ({ notes }), unique: ["notes"] };

Deno.test("findDuplicates() finds the same in several passes as in one", () => {
  const entities = Array.from(
    { length: 300 },
    (_, at) => [`k${at}`, { notes: [at % 250, `${at}`, `${at}`, null] }],
  );
  let passes = 0;
  const find = (lengthMax?: number) =>
    new Map(
      findDuplicates(parts, () => (passes++, entities), lengthMax).map((
        { claim, keys },
      ) => [claim, keys]),
    );
  const all = find();
  assertEquals([passes, all.size, all.get("notes 7")], [1, 50, ["k7", "k257"]]);
  assertEquals(find(10_000), all);
  assert(passes > 8);
});

Deno.test("check --data names the duplicates that an upgrade makes", () => {
  const agent = new Accounts(accountOf(parts));
  for (const key of ["x", "X", "y"]) agent.act(key, `note:${key}`);
  agent.checkpoint();
  const upgrade = (old) => ({ ...old, notes: old.notes.map((note) => note.toLowerCase()) });
  agent.restart(accountOf({ ...parts, version: 2, upgrade }));
  const check = new EntityCheck(agent.definition, {});
  const instance = agent.host.instanceOf("agent");
  checkRows(instance, openStates(instance, agent.definition).states, {
    entities: check,
    answers: new AnswerCheck(agent.definition),
    tell() {},
  });
  const { fault, entities } = check.verdictFor("agent");
  const problem = 'notes "x" must be unique, but 2 entities have it';
  assertMatch(fault, /has 1 duplicate value in/);
  assertEquals(entities, [{ key: "X", problem }, { key: "x", problem }]);
});
