// Lists and counts of a client on a box in this process. What the compiler refuses, the client or the box refuses too.

import { assertEquals, assertRejects } from "@std/assert";
import { startLoneBox } from "../tests/rigs/lone_box.ts";
import type { Protocol } from "../core/contract/agent.ts";
import { article, articles } from "../tests/rigs/articles.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import type { AgentOrProtocol } from "../core/messages/client_types.ts";
import { AgentClient, type EntityList, type ListOptions, OperationError } from "./mod.ts";

async function open<A extends AgentOrProtocol = typeof article>(
  stack: AsyncDisposableStack,
) {
  const transport = new MemoryNetwork();
  stack.adopt(await startLoneBox({ agents: { article }, transport }), (box) => box.close());
  const options = { agent: "article", boxes: ["127.0.0.1:1"], deadlineMs: 600_000, transport };
  await using writer = new AgentClient<typeof article>(options);
  for (const each of articles) await writer.ask({ type: "put", ...each });
  return stack.use(new AgentClient<A>(options));
}

const keysOf = ({ entities }: EntityList<unknown>) => entities.map(({ key }) => key).join("");

Deno.test("client.list() filters, orders and skips, and counts agree with it", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  const where = { tags: "deno", author: { in: ["ann", "bob"] }, at: { gte: 0 } };
  assertEquals(keysOf(await client.list({ where, orderBy: { at: "asc" } })), "ba");
  assertEquals(keysOf(await client.list({ orderBy: { at: "desc" }, offset: 1, limit: 2 })), "db");
  assertEquals([await client.count(), await client.count({ where })], [4, 2]);
  const tags: { value: string; count: number }[] = await client.countBy("tags", { limit: 2 });
  assertEquals(tags, [{ value: "deno", count: 3 }, { value: "draft", count: 1 }]);
});

Deno.test("client.list() refuses fields and values that the definition does not have", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  const calls: (() => Promise<unknown>)[] = [
    // @ts-expect-error: There is no such field.
    () => client.list({ where: { auhtor: "ann" } }),
    // @ts-expect-error: The field is not sortable.
    () => client.list({ where: { author: { gt: "a" } } }),
    // @ts-expect-error: The field is not sortable.
    () => client.list({ orderBy: { author: "asc" } }),
    // @ts-expect-error: The second field is not sortable.
    () => client.list({ orderBy: { at: "asc", author: "asc" } }),
    // @ts-expect-error: An order has a field.
    () => client.list({ orderBy: {} }),
    // @ts-expect-error: An array matches by one element.
    () => client.list({ where: { tags: ["deno"] } }),
    // @ts-expect-error: There is no such field.
    () => client.countBy("tag"),
    // @ts-expect-error: A filter belongs in `where`.
    () => client.count({ author: "ann" }),
    // @ts-expect-error: A filter belongs in `where`.
    () => client.list({ author: "ann" }),
    // @ts-expect-error: The field is a number.
    () => client.count({ where: { at: { startsWith: "1" } } }),
    // @ts-expect-error: There is no such field.
    () => client.sum("ta"),
    // @ts-expect-error: There is no such field.
    () => client.list({ fields: ["auhtor"] }),
    // @ts-expect-error: A range has no negation.
    () => client.list({ where: { at: { not: { gt: 1 } } } }),
    // @ts-expect-error: A sum has no pages.
    () => client.sum("at", { limit: 1 }),
    () => client.countBy("tags", { limit: 0 }),
    () => client.list({ offset: 10_001 }),
  ];
  for (const call of calls) {
    assertEquals((await assertRejects(call, OperationError)).code, "invalid");
  }
});

Deno.test("a signal ends a list of several steps", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  await client.count();
  const stop = new AbortController();
  const stopped = client.list({ offset: 1 }, { signal: stop.signal });
  stop.abort(new Error("Enough"));
  await assertRejects(() => stopped, Error, "Enough");
});

Deno.test("neither undefined nor NaN widens a filter", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  for (const bad of [undefined, NaN]) {
    const sets = [{ in: bad }, { in: [bad] }, { all: bad }, { all: [bad] }];
    const negations = [{ not: bad }, { not: { in: bad } }, { not: { in: [bad] } }, { not: {} }];
    for (const at of [bad, ...sets, ...negations, { gt: 0, lt: bad }, { startsWith: bad }, {}]) {
      const options = { where: { at: at as never } };
      await assertRejects(() => client.list(options), OperationError, "where");
      await assertRejects(() => client.count(options), OperationError, "where");
      await assertRejects(() => client.countBy("tags", options), OperationError, "where");
      await assertRejects(() => client.sum("at", options), OperationError, "where");
    }
  }
});

Deno.test("a client without a definition takes any field, and the types of release 0.1.0", async () => {
  await using stack = new AsyncDisposableStack();
  const untyped = await open<Protocol>(stack);
  const byProtocol = await open<typeof article.protocol>(stack);
  const options: ListOptions = { where: { author: "ann" } };
  const page: EntityList = await byProtocol.list(options);
  const same: Awaited<ReturnType<typeof untyped.list>> = page;
  assertEquals(await untyped.list({ where: { at: { gt: 9 } }, orderBy: { at: "desc" } }), same);
  assertEquals(await untyped.count({ where: { author: { in: ["ann"] } } }), 2);
  assertEquals(await untyped.countBy("at"), await byProtocol.countBy("at"));
});

Deno.test("client.list() gives each entity's typed answer, and lacks one only with partial", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  const ask = { type: "get", viewer: "ann" } as const;
  const error = await assertRejects(() => client.list({ ask }), OperationError, 'the entity "c"');
  assertEquals([error.code, error.certain], ["incomplete", true]);
  const page = await client.list({ ask, partial: true });
  const owned: boolean[] = page.entities.map(({ answer }) => answer.isOwn);
  assertEquals([owned, page.failed?.map(({ key }) => key)], [[true, false, true], ["c"]]);
  // @ts-expect-error: Only a list with `ask` has answers.
  assertEquals((await client.list()).entities[0]?.answer, undefined);
  // @ts-expect-error: It is a request.
  await assertRejects(() => client.list({ ask: { type: "put", author: "", tags: [], at: 1 } }));
  // @ts-expect-error: The viewer is missing.
  await assertRejects(() => client.list({ ask: { type: "get" } }));
  // @ts-expect-error: The list fills in the key.
  await assertRejects(() => client.list({ ask: { type: "get", viewer: "", slug: "a" } }));
  const untyped = await open<Protocol>(stack);
  const byProtocol = await open<typeof article.protocol>(stack);
  const others = [
    await untyped.list({ ask: { type: "get", viewer: "ann" }, partial: true }),
    await byProtocol.list({ ask: { type: "get", viewer: "ann" }, partial: true }),
  ];
  for (const { entities } of others) assertEquals(entities[0]?.answer.isOwn, true);
});

Deno.test("client.list() takes not, all, search and several orders, and sum agrees with it", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  const where = { author: { not: "cat" }, tags: { all: ["deno"], not: { in: ["web"] } } };
  assertEquals(keysOf(await client.list({ where })), "b");
  assertEquals(keysOf(await client.list({ search: "DENO a" })), "a");
  assertEquals(keysOf(await client.list({ orderBy: { title: "asc", at: "desc" } })), "adbc");
  assertEquals([await client.sum("at"), await client.sum("at", { where })], [28, 9]);
  const totals = (search: string | undefined) =>
    Promise.all([client.count({ search }), client.sum("at", { search })]);
  assertEquals([await totals("ann"), await totals("zebra")], [[2, 20], [0, 0]]);
  assertEquals(await totals(undefined), [4, 28]);
  assertEquals(await client.countBy("author", { search: "web" }), [{ value: "ann", count: 1 }]);
  // @ts-expect-error: The field has no numbers.
  assertEquals(await client.sum("author"), 0);
});

Deno.test("fields narrows the index of a page, and its type", async () => {
  await using stack = new AsyncDisposableStack();
  const client = await open(stack);
  const ask = { type: "get", viewer: "ann" } as const;
  const [first] = (await client.list({ fields: ["at"], limit: 1, ask })).entities;
  const index: { at: number } | undefined = first?.index;
  assertEquals([index, first?.answer.isOwn], [{ at: 10 }, true]);
  // @ts-expect-error: The page lacks this field.
  assertEquals(first?.index.author, undefined);
  // @ts-expect-error: The page has no fields.
  assertEquals((await client.list({ fields: [] })).entities[0]?.index.at, undefined);
  const all: { at: number; author: string } | undefined = (await client.list()).entities[0]?.index;
  assertEquals(all?.author, "ann");
  const untyped = await open<Protocol>(stack);
  const page = await untyped.list({ where: { tags: { all: ["web"] } }, fields: ["at"] });
  assertEquals(page.entities, [{ key: "a", index: { at: 10 } }]);
  assertEquals(await untyped.sum("at", { search: "bob" }), 9);
});
