import { assertEquals } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { agentId } from "../../id.ts";

function rooms(durable: () => { visits: number } = () => ({ visits: 0 })) {
  const agent = new Stepper(defineAgent({
    type: "room",
    keyedBy: "room",
    protocol: {
      join: z.object({ room: z.string(), fails: z.boolean() }),
      seen: z.object({ counts: z.array(z.int()) }),
    },
    record: z.int(),
    durable,
    apply: (state, count) => void (state.visits += count),
    init: () => ({ online: 0 }),
    on: {
      join(state, { fails }, ctx) {
        ctx.append(1);
        ctx.reply({ type: "seen", counts: [state.durable.visits, ++state.online] });
        if (fails) throw new Error("no such room");
      },
    },
  }));
  const join = (room: string, fails = false) =>
    agent.deliver("ann", { type: "join", room, fails })[0]?.counts;
  return { agent, join };
}

Deno.test("a store in memory: a throw restarts only its entity, also after flushes", () => {
  const { agent, join } = rooms();
  for (let room = 0; room < 5000; room++) join(`${room}`);
  agent.compact();
  agent.restart();
  assertEquals([join("1"), join("2")], [[2, 1], [2, 1]]);
  join("2", true);
  assertEquals([join("1"), join("2")], [[3, 2], [3, 1]]);
});

Deno.test("a store in memory: a capture has the entities as they were", () => {
  const { agent, join } = rooms();
  for (let room = 0; room < 1000; room++) join(`${room}`);
  const before = agent.host.snapshot()?.get(agentId("agent"))?.durable.join("");
  const captured = agent.host.capture().get(agentId("agent"))?.durable ?? [];
  join("999");
  assertEquals([...captured].join(""), before);
});

Deno.test("a store in memory: an entity that is not plain data starts from its records", () => {
  const { agent, join } = rooms(() => // No step searches so large a field.
  ({ visits: 0, ballast: [...Array(300).keys(), new class {}()] }));
  agent.options = { checks: false };
  agent.restart();
  join("a");
  agent.restart({ ...agent.definition });
  join("a", true);
  assertEquals(join("a"), [2, 1]);
});
