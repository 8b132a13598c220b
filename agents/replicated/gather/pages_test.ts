import { assertEquals } from "@std/assert";
import { addPagePart, beginPage, pageResultOf } from "./pages.ts";

Deno.test("a gathered list of failing work adds up the limits that its shards have reached", () => {
  const question = { type: "ovid.failing" };
  const limit = (waiting) => ({ name: "call", option: "perSecond", value: 25, waiting });
  const merge = beginPage(question, 3);
  for (const [shard, more] of [{ limits: [limit(2)] }, {}, { limits: [limit(5)] }].entries()) {
    addPagePart(merge, shard, { found: { items: [], ...more } });
  }
  assertEquals(pageResultOf(merge, question, undefined).limits, [limit(7)]);
});

Deno.test("a gathered list of failing work tells which holds are partial, and adds up blocked work", () => {
  const question = { type: "ovid.failing" };
  const holds = [{ name: "call", since: 1, pending: 2 }];
  const queues = (waiting) => [{ queue: "acme", waiting, id: "x" }];
  const cause = { name: "call", behind: "failing" };
  const blocked = (waiting) => [{ ...cause, waiting, queues: queues(waiting) }];
  const merge = beginPage(question, 3);
  const parts = [{ holds, blocked: blocked(2) }, { isHeldByRestore: true }, {
    blocked: blocked(5),
  }];
  for (const [shard, more] of parts.entries()) {
    addPagePart(merge, shard, { found: { items: [], ...more } });
  }
  const result = pageResultOf(merge, question, undefined);
  assertEquals([result.holds[0].shards, result.blocked], [{ held: 1, all: 3 }, blocked(7)]);
  assertEquals(result.isHeldByRestore, true);
});
