import { assertEquals } from "@std/assert";
import { addPagePart, beginPage, pageResultOf } from "./pages.ts";

Deno.test("a gathered list of failing work adds up the limits that its shards have reached", () => {
  const question = { type: "ovid.failing" };
  const limit = (waiting) => ({ name: "call", option: "perSecond", value: 25, waiting });
  const merge = beginPage(question, 3);
  // A shard of 0.4.0 reports no limits.
  for (const [shard, more] of [{ limits: [limit(2)] }, {}, { limits: [limit(5)] }].entries()) {
    addPagePart(merge, shard, { found: { items: [], ...more } });
  }
  assertEquals(pageResultOf(merge, question, undefined).limits, [limit(7)]);
});
