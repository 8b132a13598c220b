// An agent with rows under the simulator's own clients and checks, as `ovid sim` runs it.

import { assert, assertEquals, assertGreater, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../mod.ts";
import { defineInvariant, defineScriptedClient, simulate, SimulationError } from "../../sim/mod.ts";
import { RowRanges } from "../../core/host/inspect/row_ranges.ts";
import { ListedCollection } from "../../core/host/inspect/listed_collection.ts";

const key = z.string();

/** @param textOf Makes the text that a post stores. */
const channelOf = (textOf: (text: string, count: number) => string, fromClients?: string[]) =>
  defineAgent({
    type: "channel",
    keyedBy: "key",
    protocol: {
      post: z.object({ key, text: z.string() }),
      posted: z.object({ messageId: z.int() }),
      like: z.object({ key, messageId: z.int() }),
      trim: z.object({ key }),
      history: z.object({ key }),
      page: z.object({ texts: z.array(z.string()) }),
    },
    requests: { post: "posted", like: null, trim: null },
    queries: { history: "page" },
    ...fromClients && { fromClients },
    durable: z.object({}),
    rows: {
      messages: {
        schema: z.object({ text: z.string(), likes: z.int().default(0) }),
        index: ({ likes }) => ({ likes }),
        sortable: [["key", "likes"]],
        search: ({ text }) => text,
      },
    },
    on: {
      post: (_, { text }, { rows: { messages } }) => (
        { messageId: messages.add({ text: textOf(text, messages.count()) }) }
      ),
      like(_, { messageId }, ctx) {
        const row = ctx.rows.messages.get(messageId);
        if (row === undefined) return;
        row.likes++;
        ctx.rows.messages.put(messageId, row);
        ctx.note("liked");
      },
      trim: (_, __, { rows }) => void rows.messages.delete({ lt: rows.messages.count() }),
      history: (_, __, { rows }) => (
        { texts: rows.messages.list().reverse().map(({ row }) => row.text) }
      ),
    },
  });

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`handlers that use rows pass the checks of each step, on ${where}`, async () => {
    const agents = { channels: { type: channelOf((text) => text), ...home } };
    const { reached } = await simulate({ agents }, { runs: 3 });
    assert(Object.keys(reached).some((mark) => mark.endsWith("liked")), "a client names a row");
    assert(reached["lists checked"] > 0 && reached["counts checked"] > 0);
  });
}

async function failureOf(textOf): Promise<string> {
  const agents = { channels: { type: channelOf(textOf), ...homes["one box"] } };
  const failing = () => simulate({ agents }, { runs: 3, without: "all", shrink: false });
  return (await assertRejects(failing, SimulationError)).message;
}

Deno.test("canary: a row that depends on a variable of its module fails the run", async () => {
  let posts = 0;
  const report = await failureOf(() => String(++posts));
  assertMatch(report, /outside its state.*it first called ctx.rows.messages.add/s);
});

Deno.test("a story shows each row that a step adds", async () => {
  const report = await failureOf((_, count) => (assert(count === 0, "second"), "first"));
  assertMatch(report, /=> rows.messages.add 1 \{"text":"first"\}; answer posted/);
});

/** Each breaks a method, and names an agent whose lists it serves. */
const listCanaries = {
  "a list that ends after its first page": [
    RowRanges,
    "items",
    () => accountOf(false),
    (sound) =>
      function (from, limit) {
        return sound.call(this, from && "\uffff", limit);
      },
  ],
  "a count that misses rows": [
    RowRanges,
    "totals",
    () => accountOf(false),
    (sound) =>
      function (...given) {
        return { ...sound.apply(this, given), count: 0 };
      },
  ],
  "an index that hides rows": [
    ListedCollection,
    "isHidden",
    () => channelOf(String),
    () => () => true,
  ],
};

for (const [what, [{ prototype }, method, typeOf, broken]] of Object.entries(listCanaries)) {
  Deno.test(`canary: the checks of lists notice ${what}`, async () => {
    const sound = prototype[method];
    prototype[method] = broken(sound);
    try {
      const agents = { owners: { type: typeOf(), ...homes["one box"] } };
      const failing = () => simulate({ agents }, { runs: 20, shrink: false });
      const { message } = await assertRejects(failing, SimulationError);
      assertMatch(message, /the (list|count) of owners .*rows "\w+"/);
    } finally {
      prototype[method] = sound;
    }
  });
}

Deno.test("a scripted client lists the rows that fromClients allows", async () => {
  const reader = defineScriptedClient({
    name: "reader",
    *run(client) {
      const key = `of ${client.name}`;
      yield* client.ask("channels", { type: "post", key, text: "hello" });
      const { rows } = yield* client.list("channels", { rows: "messages", key, limit: 1 });
      assertEquals(rows.map(({ id, row }) => [id, row.text]), [[1, "hello"]]);
    },
  });
  const run = (...fromClients) => {
    const agents = { channels: { type: channelOf(String, fromClients), ...homes["one box"] } };
    const simulation = { scriptedClients: [reader] };
    return simulate({ agents, simulation }, { runs: 1, without: "all", shrink: false });
  };
  await run("post", "rows.messages");
  await assertRejects(() => run("post"), SimulationError, "it is not in fromClients");
});

/** An account keeps the sum of its entries in its state. A faulty one edits an entry, and not the sum. */
const accountOf = (isFaulty: boolean, fromClients?: string[]) =>
  defineAgent({
    type: "account",
    keyedBy: "key",
    protocol: {
      book: z.object({ key, cents: z.int().min(1).max(99) }),
      booked: z.object({ id: z.int() }),
      double: z.object({ key, id: z.int() }),
      close: z.object({ key }),
    },
    requests: { book: "booked", double: null, close: null },
    ...fromClients && { fromClients },
    durable: z.object({ sum: z.int().default(0) }),
    rows: { entries: { schema: z.object({ cents: z.int() }) } },
    on: {
      book({ durable }, { cents }, ctx) {
        // No client can guess the ids that follow this one.
        if (durable.sum === 0) ctx.rows.entries.put(7_654_321, { cents: 0 });
        ctx.update({ sum: durable.sum + cents });
        return { id: ctx.rows.entries.add({ cents }) };
      },
      double({ durable }, { id }, ctx) {
        const { cents } = ctx.rows.entries.get(id) ?? {};
        ctx.note(cents ? "found" : "unknown");
        if (!cents || cents > 99) return;
        ctx.rows.entries.put(id, { cents: 2 * cents });
        if (!isFaulty) ctx.update({ sum: durable.sum + cents });
      },
      close: (_, __, ctx) => ctx.delete(),
    },
  });

const sumOf = (entries) => entries.reduce((sum, { row }) => sum + row.cents, 0);

const checks = {
  always: (account) => ({
    always(view) {
      for (const [key, { sum }] of view.entities(account)) {
        if (sumOf(view.rows(account, key, "entries")) !== sum) throw new Error(`${key} is off`);
      }
    },
  }),
  onChange: (agent) => ({
    agent,
    onChange({ key, before, after, rows: { entries } }) {
      const sums = [entries.before, entries.after].map(sumOf);
      if (sums[0] !== (before?.sum ?? 0) || sums[1] !== (after?.sum ?? 0)) {
        throw new Error(`${key} is off`);
      }
    },
  }),
};

function simulateAccounts(isFaulty: boolean, home: object, ...parts) {
  const type = accountOf(isFaulty);
  const invariants = parts.map((partOf) => defineInvariant({ doc: "It holds.", ...partOf(type) }));
  const grid = { agents: { accounts: { type, ...home } }, simulation: { invariants } };
  return simulate(grid, { runs: 3, shrink: false });
}

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`invariants see the rows of each step, on ${where}`, async () => {
    await simulateAccounts(false, home, checks.always, checks.onChange);
  });

  for (const [name, check] of Object.entries(checks).slice(0, "box" in home ? 2 : 1)) {
    Deno.test(`canary: ${name} notices a wrong row, on ${where}`, async () => {
      const failing = () => simulateAccounts(true, home, check);
      const { message } = await assertRejects(failing, SimulationError, "is off");
      assertMatch(message, /in this state:.*rows\.entries.*"cents".*What happened/s);
    });
  }
}

Deno.test("a request that changes no row shows the same rows before and after", async () => {
  const outcomes = new Set();
  await simulateAccounts(false, homes["one box"], (agent) => ({
    agent,
    onRequest: {
      double({ before, after, rows: { entries } }) {
        outcomes.add(`${before === after} ${entries.before === entries.after}`);
      },
    },
  }));
  assertEquals(outcomes, new Set(["true true", "false false"]));
});

Deno.test("an invariant that names an unknown collection is told the known ones", async () => {
  const check = (account) => ({ always: (view) => void view.rows(account, "a", "entry") });
  const failing = () => simulateAccounts(false, homes["one box"], check);
  await assertRejects(failing, SimulationError, 'rows "entry": expected one of entries');
});

Deno.test("generated clients mostly name the rows whose ids they were given", async () => {
  // Without `close`, each id that was given out stays valid.
  const type = accountOf(false, ["book", "double"]);
  const agents = { accounts: { type, ...homes["one box"] } };
  const { reached } = await simulate({ agents }, { runs: 6, without: "all" });
  assertGreater(reached["note.found"], 4 * (reached["note.unknown"] ?? 0));
});
