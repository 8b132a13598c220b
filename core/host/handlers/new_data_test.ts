import { assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

function onFullDisk(definition = accountOf()) {
  const agent = new Accounts(definition);
  const disk = { room: "full" };
  agent.act("a", "note:x");
  agent.options = { room: () => disk.room };
  agent.restart();
  return { agent, disk };
}

Deno.test("a full disk serves a request that only reads", () => {
  for (const keyedBy of ["key", undefined]) {
    const { agent } = onFullDisk(accountOf({ keyedBy }));
    assertEquals(agent.act("a", "note:y")[0].code, "diskFull");
    assertEquals([agent.act("a")[0].notes, agent.act("missing")[0].type], [["x"], "notes"]);
  }
});

Deno.test("the durable question of an agent that is not known yet waits for room", () => {
  const { agent, disk } = onFullDisk();
  const ask = () =>
    agent.request("new", 1, { type: "act", key: "a", acts: ["note:y"] }, { durable: true });
  const whileFull = ask();
  disk.room = "enough";
  assertEquals([ask()[0].notes, whileFull], [["x", "y"], []]);
});

Deno.test("a late copy of a request that was refused for good is refused once there is room", () => {
  const { agent, disk } = onFullDisk();
  const ask = () => agent.request("bob", 1, { type: "act", key: "a", acts: ["note:y"] })[0];
  assertEquals(ask().isFinal, true);
  disk.room = "enough";
  assertEquals([ask().code, agent.notesOf("a")], ["diskFull", ["x"]]);
});
