import { assertEquals } from "@std/assert";
import { admitMail, learnExecutor, newProxy } from "./shard_proxy.ts";

Deno.test("admitMail() keeps mail for the next executor once the link to the present one has closed", () => {
  const closed = new Set<string>();
  const passed: string[] = [];
  const system = {
    peers: { isClosed: (agent) => closed.has(agent) },
    tracing: { enter() {} },
    passTo: (to, { message }) => passed.push(`${message.type} to ${to}`),
  };
  const mailFrom = (from) => ({ from, self: "proxy", now: 0, attrs: {}, setTimer() {}, system });
  const proxy = newProxy();
  learnExecutor(proxy, 1, mailFrom("old"));
  admitMail(proxy, { type: "first" }, mailFrom("ann"));
  closed.add("old");
  admitMail(proxy, { type: "second" }, mailFrom("ann"));
  assertEquals(passed, ["first to old"]);
  learnExecutor(proxy, 2, mailFrom("new"));
  assertEquals(passed, ["first to old", "second to new"]);
});
