import { assertEquals, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

const dayMs = 86_400_000;
const ends = { "does not fit": { value: 3 }, "cannot be stored": { unstorable: "it is long" } };

/** Entity `a` has an activity that has ended so, a restart and two days ago. */
function waiting(limits: object | null, end: object) {
  const agent = new Accounts(accountOf(), limits);
  agent.act("a", "call:x");
  const [{ id, run }] = agent.started();
  agent.end({ type: "done", id, run, ...end });
  agent.advance(dayMs);
  agent.restart();
  agent.advance(dayMs);
  const act = (action: string, more: object = {}) => {
    agent.inspect("work", { action, work: id, ...more });
    agent.advance(1);
  };
  return { agent, id, act };
}

for (const limits of [null, {}]) {
  const place = limits ? "in a store" : "in memory";
  for (const [what, end] of Object.entries(ends)) {
    Deno.test(`a result that ${what} waits ${place} until it is resolved`, () => {
      const { agent, id, act } = waiting(limits, end);
      act("cancel", { ifFailing: true });
      agent.act("a", `cancel:${id}`);
      assertEquals([agent.started(), agent.errors, agent.status["ovid.pending"].failing], [
        [],
        [],
        1,
      ]);
      assertStringIncludes(agent.inspect("entity", { key: "a" }).work[0].error, "has succeeded");
      agent.act("b", "call:y", "call:z");
      assertEquals(agent.started().length, 2);
      act("resolve", { value: null });
      assertEquals(agent.notesOf("a"), ["cancel false", "x true"]);
    });

    Deno.test(`retry runs an activity ${place} again whose result ${what}`, () => {
      const { agent, id, act } = waiting(limits, end);
      act("retry");
      const [start] = agent.started();
      assertEquals(start.id, id);
      agent.end({ type: "done", id, run: start.run, value: null });
      assertEquals(agent.notesOf("a"), ["x true"]);
    });
  }

  Deno.test(`a mended schema gets the result that was kept ${place}`, () => {
    const { agent } = waiting(limits, { value: 3 });
    const call = { input: z.string(), output: z.int() };
    agent.restart(accountOf({ activities: { call, other: call } }));
    agent.advance(600_000);
    assertEquals([agent.started(), agent.notesOf("a")], [[], ["x true"]]);
  });
}
