import { assertEquals } from "@std/assert";
import { z } from "zod";
import { mail, makeHost, puppet } from "../../../tests/rigs/hosts.ts";
import { agentId } from "../../id.ts";
import { Budget, budgetMs } from "../budget.ts";
import { defineSystemAgent } from "../system_agent.ts";

/**
 * Two executors, which tell a replica of each preview that shows a read. The log says for each
 * message whether it counts as having arrived before its executor's latest preview.
 */
function start() {
  const log: string[] = [];
  const executor = defineSystemAgent({
    type: "executor",
    protocol: { "ovid.mail": z.object({ message: z.any() }), go: z.object({}) },
    init: () => ({ last: 0 }),
    on: {
      "ovid.mail"({ last }, { message }, ctx) {
        log.push(`${message.type} ${ctx.system.dequeued <= last ? "before" : "after"}`);
      },
      go: () => void log.push("reply"),
    },
  }, {
    hosts: () => ({ isBlocked: false }),
    preview(state, ctx, { mail, last }) {
      const types = mail.map(({ message }) => message.type);
      log.push(`${ctx.self} sees ${types}`);
      state.last = last;
      if (types.includes("read")) ctx.sendTo(agentId("replica"), { type: "go" });
    },
  });
  const replica = puppet({
    go(_state, ctx) {
      log.push("round");
      ctx.reply({ type: "go" });
    },
  });
  const agents = { a: { type: "executor" }, b: { type: "executor" }, replica: { type: "puppet" } };
  const host = makeHost(agents, [executor, replica]);
  host.boot(0);
  return { host, take: () => log.splice(0) };
}

const to = (agent: string, type: string) =>
  mail("proxy", agent, { type: "ovid.mail", from: "guest", message: { type } });

Deno.test("a preview's messages go first and end the step, and later input counts as later", () => {
  const { host, take } = start();
  const { busy } = host.step(0, [to("a", "read"), to("b", "write"), to("a", "write")]);
  assertEquals([take(), busy], [["a sees read,write", "b sees write", "round"], true]);
  host.step(0, [to("a", "late")]);
  assertEquals(take(), ["read before", "write before", "write before", "reply", "late after"]);
});

Deno.test("a preview without messages costs no step, and a single message gets no preview", () => {
  const { host, take } = start();
  host.step(0, [to("a", "write"), to("a", "write")]);
  assertEquals(take(), ["a sees write,write", "write before", "write before"]);
  host.deliver(0, to("a", "read"));
  host.step(0, [to("a", "read")]);
  assertEquals(take(), ["read after", "read after"]);
});

Deno.test("messages that wait in a backlog get no preview, and count as later", () => {
  const { host, take } = start();
  let now = 0;
  const budget = new Budget({ now: () => now });
  host.limitBy(budget);
  budget.hasTime();
  now += budgetMs;
  budget.endStep();
  host.step(0, [to("a", "read"), to("a", "read")]);
  budget.renew();
  host.step(0, []);
  assertEquals(take(), ["read after", "read after"]);
});
