import { assert, assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { Budget } from "../budget.ts";

/** An agent whose flush does not end until the test says so. */
function duringFlush() {
  const agent = new Accounts(accountOf(), { rows: 200 });
  agent.host.limitBy(new Budget({ now: () => 0 }));
  agent.act("first", "note:x");
  const endFlush = agent.beginFlush();
  let number = 0;
  /** Returns whether the request is answered at once. */
  const ask = (from, message) =>
    agent.request(from, ++number, message, { acked: number - 1 }).some(({ to }) => to === from);
  /** Returns how many writes a caller gets through before it has to wait. */
  const writeAll = (from) => {
    let count = 0;
    while (ask(from, { type: "act", key: `${from}${count}`, acts: ["note:x"] })) count++;
    return count;
  };
  return { agent, endFlush, ask, writeAll };
}

Deno.test("an import waits for a long flush, while others still read and write", () => {
  const { agent, ask, writeAll } = duringFlush();
  writeAll("importer");
  assertEquals(Math.round(10 * agent.data.load), 15);
  assert(ask("reader", { type: "get", key: "first" }));
  assert(writeAll("second") > 10);
  assertEquals(Math.round(4 * agent.data.load), 7);
  assert(ask("reader", { type: "get", key: "first" }) && !agent.data.isBehind);
});

Deno.test("the caller that has waited goes on once the flush has ended", () => {
  const { agent, endFlush, writeAll } = duringFlush();
  const count = writeAll("importer");
  assertEquals(agent.notesOf(`importer${count}`), []);
  endFlush();
  agent.host.step(0, []);
  assertEquals(agent.notesOf(`importer${count}`), ["x"]);
});

Deno.test("many writers together still stop at the limit of the store", () => {
  const { agent, writeAll } = duringFlush();
  for (let caller = 0; caller < 100; caller++) writeAll(`caller${caller}-`);
  assert(agent.data.isBehind && agent.data.load < 2.05);
});
