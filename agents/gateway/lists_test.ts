// Lists and counts through a gateway in the simulator.

import { assert, assertEquals, assertMatch, equal } from "@std/assert";
import { z } from "zod";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { SimulatedHttp } from "../../sim/world/devices/http.ts";
import { World } from "../../sim/world/world.ts";
import { asNew } from "../new_group.ts";
import { builtIns } from "../registry.ts";
import { withParts } from "../replicated/definitions.ts";
import { advanceListing, beginListing, pageLengthMax, partialAnswer } from "./listing.ts";
import { countJsonPasses } from "../../tests/rigs/json_passes.ts";
import { slow } from "../../tests/rigs/slow.ts";

const keyed = z.object({ slug: z.string() });
const article = defineAgent({
  type: "article",
  keyedBy: "slug",
  protocol: {
    put: keyed.extend({ at: z.number(), tags: z.array(z.string()) }),
    get: keyed.extend({ pad: z.int().optional() }),
    secret: keyed,
    view: z.object({ text: z.string() }),
  },
  requests: { put: "view" },
  queries: { get: "view", secret: "view" },
  fromClients: ["put", "get", "rows.labels"],
  durable: z.object({ at: z.number().default(0), tags: z.array(z.string()).default([]) }),
  index: ({ at, tags }) => ({ at, tags, offset: at % 2, "at.in": at % 3 }),
  sortable: ["at", "offset"],
  search: ({ at, tags }) => [at % 2 === 0 ? "Printer jam" : "Café printer", ...tags],
  rows: {
    labels: { schema: z.object({ tag: z.string() }), search: ({ tag }) => tag },
    drafts: { schema: z.object({}) },
  },
  on: {
    put(_, { at, tags }, ctx) {
      tags.slice(0, 2).forEach((tag, id) => ctx.rows.labels.put(id, { tag }));
      ctx.update({ at, tags });
      ctx.answer({ type: "view", text: "" });
    },
    get({ durable }, { slug, pad = 0 }, ctx) {
      if (durable.at === 12) throw new Error("no view");
      ctx.answer({ type: "view", text: slug.padEnd(pad, ".") });
    },
    secret: (_, __, ctx) => ctx.answer({ type: "view", text: "secret" }),
  },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "slug", into: 2 } },
};

/** A gateway before the articles a to e, whose `at` is 8 to 12. */
function site(home: object = homes["one box"], list = ["articles"], definition = article) {
  const web = { type: "gateway", box: boxes[0], attrs: { port: 8080, expose: ["articles"], list } };
  const { grid } = parseGrid(
    JSON.stringify({ articles: { type: "article", ...home }, web }),
    "grid.json",
  );
  assert(grid !== undefined);
  const definitions = withParts(new Map([...builtIns, ["article", definition]]), grid);
  const world = new World({
    grid: asNew(grid, definitions),
    definitions,
    seed: 1n,
    allowFaults: true,
  });
  const http = new SimulatedHttp(world);
  world.start();
  const call = (address: string, body?: object) => {
    const url = new URL(address, "http://localhost/articles/entities/");
    const exchange = http.request("web", {
      method: body ? "POST" : "GET",
      path: url.pathname,
      query: url.search.slice(1),
      body: JSON.stringify(body) ?? "",
      headers: { host: "localhost", "content-type": "application/json" },
    });
    world.runUntil(() => exchange.state !== "open", { withinMs: 70_000 });
    return { status: exchange.answer?.status, ...JSON.parse(exchange.body) };
  };
  for (const [at, slug] of [..."abcde"].entries()) {
    assertEquals(call("../put", { slug, at: 8 + at, tags: ["all", slug] }).status, 200);
  }
  const keys = (address: string, body?: object) => {
    const { entities, error } = call(address, body);
    return error ?? entities.map(({ key }: { key: string }) => key).join("");
  };
  return { world, call, keys };
}

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`gateway lists only the rows that fromClients names, on ${where}`, () => {
    const { call } = site(home);
    const rows = [{ key: "b", id: 1, row: { tag: "b" } }, { key: "b", id: 0, row: { tag: "all" } }];
    assertEquals(call("../rows/labels/list?key=b&orderBy=id:desc"), { status: 200, rows });
    const found = call("../rows/labels/list", { key: { in: ["a", "b"] }, search: "b" });
    assertEquals(found.rows, rows.slice(0, 1));
    assertEquals(call("../rows/labels/count?search=all").count, 5);
    assertEquals(call("../rows/labels/list", { key: null }).field, "key");
    assertEquals(call("../rows/labels/list", { ask: { type: "get" } }).status, 400);
    assertMatch(call("../rows/drafts/list").error, /name "rows.drafts" in its fromClients/);
    assertEquals(call("list", { rows: "drafts" }).status, 400);
    assertMatch(call("list?rows=drafts").error, /no field "rows"/);
  });

  Deno.test(`gateway filters, orders, skips and counts on ${where}`, () => {
    const { call, keys } = site(home);
    assertEquals(keys("list?tags=all&at.gte=9&at.lt=12&orderBy=at:desc"), "dcb");
    const names = ["d", "a", ...Array.from({ length: 198 }, (_, at) => `${at}`.padStart(36, "n"))];
    assertEquals(keys(`list?${names.map((name) => `tags.in=${name}`).join("&")}`), "ad");
    assertEquals(keys("list", { where: { tags: { in: names } }, orderBy: { at: "desc" } }), "da");
    assertEquals(call("list", { where: { at: "9" } }).status, 400);
    assertEquals(call("count?at.gte=2027-01-01").status, 400);
    const { next } = call("list?orderBy=at:desc&offset=1&limit=2");
    assertEquals(keys(`list?orderBy=at:desc&after=${next}`), "ba");
    assertEquals(call("list?offset=5"), { status: 200, entities: [] });
    assertEquals([call("count").count, call("count", { where: { at: { gt: 9 } } }).count], [5, 3]);
    assertEquals(call("countBy?field=tags&at.gt=8&limit=2").counts, [{ value: "all", count: 4 }, {
      value: "b",
      count: 1,
    }]);
  });

  Deno.test(`gateway shows the entities of a page as their host has encoded them, on ${where}`, () => {
    const { call } = site(home);
    const passes = countJsonPasses('"text":"b', () => {
      const { entities, next } = call("list", { limit: 4, ask: { type: "get", pad: 200_000 } });
      const answers = [..."abcd"].map((slug) => ({ text: slug.padEnd(200_000, ".") }));
      assert(equal(entities.map(({ answer }) => answer), answers) && next !== undefined);
    });
    // The test itself decodes the body.
    assertEquals(passes, { encoded: 1, decoded: 1 });
  });

  Deno.test(`gateway negates, searches, sorts by two fields and adds up on ${where}`, () => {
    const { call, keys } = site(home);
    assertEquals(keys("list?tags.not=a&tags.not=c&at.not=12"), "bd");
    assertEquals(keys("list?tags.all=all&tags.all=b"), "b");
    assertEquals(keys("list?at.all=9"), "b");
    assertEquals(keys("list", { where: { at: { not: 8 }, tags: { all: ["all"] } } }), "bcde");
    assertEquals([keys("list?search=printer+ja"), keys("list", { search: "CAFE" })], ["ace", "bd"]);
    assertEquals(keys("list", { orderBy: { offset: "desc", at: "asc" } }), "bdace");
    const { next } = call("list?orderBy=offset,at:desc&limit=2");
    assertEquals(keys(`list?orderBy=offset,at:desc&after=${next}`), "adb");
    assertEquals(call("list?fields=at,offset&limit=1").entities[0].index, { at: 8, offset: 0 });
    assertEquals(call("list?fields=&limit=1").entities, [{ key: "a", index: {} }]);
    assertEquals(call("count?search=jam").count, 3);
    assertEquals(call("countBy?field=offset&search=jam").counts, [{ value: 0, count: 3 }]);
    assertEquals(call("sum?field=at&search=jam&tags.not=a"), { status: 200, sum: 22 });
    assertEquals(call("sum", { field: "at", where: { at: { gt: 99 } } }), { status: 200, sum: 0 });
  });

  Deno.test(`gateway asks each entity of a list on ${where}`, () => {
    const { call, keys } = site(home);
    const { entities, failed } = call('list?offset=3&partial=true&ask={"type":"get","pad":3}');
    assertEquals([entities.length, entities[0].answer], [1, { text: "d.." }]);
    assertEquals(failed, [{
      key: "e",
      code: "threw",
      why: "its code threw an error; the details are in the log",
    }]);
    assertEquals(keys("list", { ask: { type: "get" }, partial: true }), "abcd");
    for (const query of ["", "&partial=false"]) {
      const { status, code, error } = call(`list?ask=get${query}`);
      assertEquals([status, code], [500, "incomplete"]);
      assertMatch(
        error,
        /"e" \(its code threw an error; the details are in the log\).*partial=true/,
      );
    }
    assertEquals(call("list?partial=yes").status, 400);
    assertEquals(call("list", { ask: { type: "get", pad: "x" } }).status, 400);
  });
}

slow.test("gateway adds up a count of several steps", () => {
  const { call } = site();
  for (let at = 0; at < 1100; at++) call("../put", { slug: `n${at}`, at, tags: ["all"] });
  assertEquals(call("countBy", { field: "tags", limit: 1 }).counts, [{
    value: "all",
    count: 1105,
  }]);
});

Deno.test("the short form of a list takes any name for a field", () => {
  const { keys } = site();
  assertEquals([keys("../entities?offset=1"), keys("../entities?at.in=0")], ["bd", "be"]);
  assertEquals(keys("list?where.offset=1&offset=1"), "d");
  assertMatch(keys("../entities?orderBy=at"), /use \/articles\/entities\/list$/);
});

Deno.test("a GET reads search, fields, sum and a.all as the fields of an index that has them", () => {
  const indexes = [
    ({ at }) => ({ search: at, fields: at, sum: at, "a.all": at }),
    ({ at }) => ({ "a.all": at, ...at > 0 && { search: at, fields: at, sum: at } }),
  ];
  for (const index of indexes) {
    const definition = { ...article, index, sortable: [], search: undefined };
    const { call, keys } = site(undefined, undefined, definition);
    for (const name of ["search", "fields", "sum", "a.all"]) {
      assertEquals([keys(`list?${name}=9`), call(`count?${name}=9`).count], ["b", 1], name);
    }
    assertEquals(call("list", { fields: ["sum"], limit: 1 }).entities[0].index, { sum: 8 });
    const { parameters } = call("/openapi.json").paths["/articles/entities/list"].get;
    assertEquals(parameters.filter(({ name }) => name === "search" || name === "fields"), []);
  }
});

Deno.test("gateway refuses a search of an agent that declares none", () => {
  const { call } = site(undefined, undefined, { ...article, search: undefined });
  for (const { status, error } of [call("list?search=a"), call("count", { search: "a" })]) {
    assertEquals(status, 400);
    assertMatch(error, /declares no (text to )?search/);
  }
});

Deno.test("gateway refuses wrong lists, and queries that it does not serve", () => {
  const { call } = site();
  const wrong: [RegExp, string, object?][] = [
    [/"secret", expected one of get$/, "list?ask=secret"],
    [/"put", expected one of get$/, "list", { ask: { type: "put", at: 1, tags: [] } }],
    [/expected one of get$/, "list?ask=ovid.entity"],
    [/reserved/, "list", { ask: { type: "get", "ovid.relay": {} } }],
    [/not valid JSON/, "list?ask={"],
    [/ask: expected a query/, "list", { ask: null }],
    [/unknown option "type"/, "list", { type: "ovid.entities" }],
    [/unknown option "limit"/, "count", { limit: 1 }],
    [/in its body/, "list?limit=1", {}],
    [/repeat "tags.in"/, "list?tags=a&tags=b"],
    [/twice/, "list?at.gt=1&at.gt=2"],
    [/not sortable/, "list?orderBy=tags"],
    [/__proto__/, "list?orderBy=__proto__"],
    [/offset: expected/, "list?offset=10001"],
    [/limit: expected/, "list?limit=x"],
    [/field: expected/, "countBy"],
    [/no field "tgas"/, "countBy?field=tgas"],
    [/field: expected/, "sum"],
    [/no field "ta"/, "sum?field=ta"],
    [/no field "ta"/, "list?fields=at,ta"],
    [/no field "ta"/, "list?ta.not=1"],
    [/unknown option "sum"/, "count", { sum: "at" }],
    [/"at" twice/, "list?orderBy=at,at:desc"],
    [/by commas/, "list?orderBy=at&orderBy=offset"],
    [/orderBy: expected/, "list?orderBy="],
    [/search: expected/, "list", { search: 1 }],
    [/at.not is another object/, "list", { where: { at: { not: { gte: 1, lt: 2 } } } }],
  ];
  for (const [expected, address, body] of wrong) {
    const { status, error } = call(address, body);
    assertEquals(status, 400, address);
    assertMatch(error, expected);
  }
  assertMatch(call("counts").error, /expected one of .*entities\/count,/);
});

Deno.test("a list of an agent that the attr list lacks is not found, and the error says why", () => {
  const { call } = site(homes["one box"], []);
  for (
    const { status, error } of [
      call("count"),
      call("list", {}),
      call("../entities"),
      call("sum?field=at"),
      call("list?search=jam"),
    ]
  ) {
    assertEquals(status, 404);
    assertMatch(error, /"articles": the gateway's attr "list" does not name it/);
  }
});

Deno.test("a page that is large or late ends with a cursor, but not while it skips", () => {
  const listing = beginListing("ovid.list", { offset: 1 });
  const large = { items: [{ key: "x".repeat(pageLengthMax) }], next: "cy_" };
  assertEquals([advanceListing(listing, large), partialAnswer(listing)], [undefined, undefined]);
  assertEquals(advanceListing(listing, { items: [], next: "cb_" }), undefined);
  assertEquals(partialAnswer(listing)?.body, '{"entities":[],"next":"cb_"}');
  assertEquals(JSON.parse(advanceListing(listing, large)?.body ?? "").next, "cy_");
});

Deno.test("a page joins steps in any form, and counts all of them towards its limit", () => {
  const listing = beginListing("ovid.list", { limit: 4, partial: true, ask: { type: "get" } });
  const typed = (key) => ({ key, answer: { type: "view", text: key } });
  const bare = (key) => ({ key, answer: { text: key } });
  const error = { code: "unanswered", why: "it waits" };
  const answers = [
    { items: [], packed: JSON.stringify([bare("a")]), bareCount: 1 },
    { items: [], packed: "[]", bareCount: 0 },
    { items: [], packed: JSON.stringify([typed("b"), { key: "c", error }]) },
    { items: [bare("d")] },
  ].map((part) => advanceListing(listing, { ...part, next: "cy_" }));
  assertEquals(answers.map((answer) => answer && JSON.parse(answer.body)), [
    ...Array(3).fill(undefined),
    { entities: [..."abd"].map(bare), failed: [{ key: "c", ...error }], next: "cy_" },
  ]);
});

Deno.test("the OpenAPI document describes the options of a list by its agent", () => {
  const { paths } = site().call("/openapi.json");
  const { schema } = paths["/articles/entities/list"].post.requestBody.content["application/json"];
  const accepts = (body: object) => z.fromJSONSchema(schema).safeParse(body).success;
  assert(
    accepts({
      where: { at: { gt: 1, not: 3 }, tags: { in: ["a"], not: { in: ["b"] }, all: ["c"] } },
      search: "jam",
      fields: ["at"],
      orderBy: { offset: "asc", at: "desc" },
      ask: { type: "get" },
    }),
  );
  const wrong = [{ where: { tags: { gt: 1 } } }, { orderBy: { tags: "asc" } }, {
    ask: { type: "secret" },
  }];
  assertEquals(wrong.filter(accepts), []);
  const { parameters, responses } = paths["/articles/entities/sum"].get;
  assertEquals(parameters.map(({ name }) => name), ["where", "field", "search"]);
  assertEquals(responses[200].content["application/json"].schema.required, ["sum"]);
});

Deno.test("gateway answers 409 with the field for a unique value that is taken", () => {
  const { call } = site(homes["three boxes"], [], { ...article, unique: ["at"] });
  const { status, code, field, certain } = call("../put", { slug: "z", at: 8, tags: [] });
  assertEquals([status, code, field, certain], [409, "taken", "at", true]);
});

Deno.test("gateway answers 503 for what the index cannot know, and only a count names entities", () => {
  let isBroken = false;
  const index = ({ at }: { at: number }) => {
    assert(!isBroken || at !== 9, "a bug");
    return { at };
  };
  const { world, call } = site(undefined, undefined, { ...article, index, unique: ["at"] });
  world.crash(boxes[0]);
  isBroken = true;
  world.start(boxes[0]);
  world.runFor(1000);
  const [count, put] = [call("count?where.at=8"), call("../put", { slug: "z", at: 1, tags: [] })];
  for (const { status, code } of [count, put]) assertEquals([status, code], [503, "indexing"]);
  assertMatch(count.error, /\(entities: "b"\)$/);
  assertMatch(put.error, /at may be taken, since .* code$/);
});

Deno.test("a page that ends early fails if an entity's place is unknown, unless it is partial", () => {
  const lost = [{ key: "a", code: "lost", why: "damage" }];
  const large = { items: [{ key: "x".repeat(pageLengthMax) }], next: "cy_", lost };
  const [whole, partial] = [false, true].map((partial) =>
    JSON.parse(advanceListing(beginListing("ovid.list", { partial }), large)?.body ?? "")
  );
  assertEquals([whole.code, partial.failed], ["incomplete", lost]);
});

Deno.test("countBy without a limit answers with all values, or fails if they are too long", () => {
  const answerTo = (values: number) => {
    const counts = Array.from({ length: values }, (_, at) => [`${at}`.padEnd(1000), 1]);
    const listing = beginListing("ovid.count", { field: "tags" });
    return JSON.parse(advanceListing(listing, { count: values, counts })?.body ?? "");
  };
  assertEquals([answerTo(1500).counts.length, answerTo(3000).code], [1500, "tooLarge"]);
});

Deno.test("gateway lists no rows of an agent that its attr list does not name", () => {
  assertEquals(site(homes["one box"], []).call("../rows/labels/list").status, 404);
});
