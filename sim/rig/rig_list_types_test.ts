// Lists and counts in a rig, with their types.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { indexChangeOf } from "../../core/definitions/index_code.ts";
import type { EntityList, ListOptions } from "../../core/messages/inspection.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { article, articles } from "../../tests/rigs/articles.ts";
import { type Rig, rig } from "./rig.ts";

Deno.test("a rig lists and counts as a client does", () => {
  const agent = rig(article, { peers: ["ann"] });
  for (const each of articles) agent.request("ann", { type: "put", ...each });
  const { entities, failed } = agent.list({
    where: { tags: { in: ["deno"] } },
    orderBy: { at: "desc" },
    offset: 1,
    partial: true,
    ask: { type: "get", viewer: "bob" },
  });
  const shown: [number, boolean][] = entities.map(({ index, answer }) => [index.at, answer.isOwn]);
  assertEquals([shown, failed?.[0]?.key], [[[9, true]], "c"]);
  assertEquals(agent.count({ where: { at: { lt: 10 } } }), 2);
  assertEquals(agent.countBy("author", { limit: 1 }), [{ value: "ann", count: 2 }]);
  assertEquals(agent.sum("at", { search: "deno" }), 18);
  const [first] = agent.list({ fields: ["author"] }).entities;
  const index: { author: string } | undefined = first?.index;
  assertEquals(index, { author: "ann" });
  // @ts-expect-error: The field is not sortable.
  assertThrows(() => agent.list({ orderBy: { author: "asc" } }), TypeError, "not sortable");
  // @ts-expect-error: There is no such field.
  assertThrows(() => agent.count({ where: { tag: "deno" } }), TypeError, "no field");
  assertThrows(() => agent.list({ where: { title: undefined } }), TypeError, "is undefined");
  const untyped: Rig = agent;
  const options: ListOptions = { where: { author: "bob" } };
  const page: EntityList = agent.list(options);
  assertEquals(untyped.list({ where: { at: { gt: 0, lt: 10 } } }), page);
});

const countdown = defineWorkflow({
  type: "countdown",
  input: z.int(),
  output: z.null(),
  *run(flow, left) {
    yield* flow.sleep(100);
    return left === 0 ? null : yield* flow.restart(left - 1);
  },
});

Deno.test("runs are listed newest first, whether they have restarted or ended", () => {
  const agent = rig(countdown, { peers: ["ann"], wallNow: 1000 });
  for (const [key, input] of Object.entries({ b: 2, c: 9, a: 0 })) {
    agent.request("ann", { type: "start", key, input });
    agent.advance(150);
  }
  agent.restart();
  const { entities } = agent.list({ orderBy: { startedAt: "desc" }, ask: { type: "status" } });
  assertEquals(entities.map(({ key, index, answer }) => [key, index.startedAt, answer.status]), [
    ["a", 1300, "done"],
    ["c", 1150, "running"],
    ["b", 1000, "done"],
  ]);
});

Deno.test("a new version of a workflow makes no list wait", () => {
  const { code } = indexChangeOf(undefined, countdown, false);
  assertEquals(indexChangeOf(code, { ...countdown, version: 2 }, false).fields, []);
});
