import { assertEquals } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";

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

Deno.test("the dry run counts what ctx.clear removes, and lets a handler return what ctx.run has", () => {
  const agent = new Stepper(defineAgent({
    type: "desk",
    protocol: { fill: z.object({}), swap: z.object({}), mail: z.object({}) },
    requests: { fill: null, swap: null, mail: null },
    activities: { mail: { input: z.null(), output: z.null() } },
    durable: z.object({ long: z.string().optional(), short: z.string().optional() }),
    on: {
      fill: (_state, _fill, ctx) => ctx.update({ long: "a long text" }),
      swap: (_state, _swap, ctx) => (ctx.clear("long"), ctx.update({ short: "x" })),
      mail: (_state, _mail, ctx) => ctx.run("mail", null),
    },
  }));
  agent.request("ann", 1, { type: "fill" });
  agent.options = { room: () => "full" };
  agent.restart();
  assertEquals(agent.request("ann", 2, { type: "mail" })[0].code, "diskFull");
  assertEquals(agent.request("ann", 3, { type: "swap" })[0].type, "done");
  assertEquals(agent.durable, { short: "x" });
});
