import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { mail, makeHost } from "../../../tests/rigs/hosts.ts";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { ownedPrefix } from "../../contract/owned_keys.ts";
import { leastFormatFor } from "../../contract/stored_format.ts";
import { requestField } from "../../contract/tags.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";
import { storeLimits } from "../store/rules.ts";

const message = z.object({ text: z.string().max(9), likes: z.int().default(0) });

/** What the next handler does. */
let act;

function channelOf(schema = message, more = {}) {
  const run = (_state, _message, ctx) => ({ result: act(ctx.rows.messages, ctx) ?? null });
  const keyed = z.object({ key: z.string() });
  return defineAgent({
    type: "channel",
    keyedBy: "key",
    protocol: { write: keyed, read: keyed, done: z.object({ result: z.any() }) },
    requests: { write: "done" },
    queries: { read: "done" },
    durable: z.object({}),
    rows: { messages: { schema } },
    on: { write: run, read: run },
    ...more,
  });
}

class Channels extends Stepper {
  #number = 0;

  constructor(definition = channelOf(), hasStore = true) {
    super(definition, {}, hasStore ? { stores: new MapStores(), limits: storeLimits } : undefined);
  }

  /** The result of `next` in a handler, or why it has failed. */
  run(next, type = "write", key = "a") {
    act = next;
    const [answer] = this.request("ann", ++this.#number, { type, key }, {
      acked: this.#number - 1,
    });
    if (answer.type === "done") return answer.result;
    return this.errors.pop()?.message ?? answer.code;
  }

  fill(count: number): void {
    for (let done = 0; done < count; done += 1000) {
      this.run((rows) => void Array.from({ length: 1000 }, () => rows.add({ text: "old" })));
    }
    this.checkpoint();
  }
}

Deno.test("rows refuse what they cannot store, and name the collection", () => {
  const agent = new Channels();
  const mistakes = [
    [(rows) => rows.add({ text: 1 }), /^Cannot add a row to messages: row.text: .*expected string/],
    [(rows) => rows.add({}), /^Cannot add a row to messages: row.text is missing/],
    [(rows) => rows.add({ text: "", txet: "" }), /row has no field "txet"/],
    [(rows) => rows.put(1, [1]), /^Cannot put a row into messages: it takes an object/],
    [(rows) => rows.put(NaN, { text: "" }), /the id is NaN, expected a number or a string/],
    [(rows) => rows.get("x".repeat(1001)), /the id has 1001 characters, expected at most 1000/],
    [(rows) => rows.delete(), /the id is undefined/],
    [(rows) => rows.delete({ lt: undefined }), /the id is undefined/],
    [
      (rows) => rows.delete({ before: 3 }),
      /unknown option "before"/,
    ],
    [(rows) => rows.delete({ before: undefined }), /Cannot delete from messages/],
    [(rows) => rows.count({ gt: 1 }), /count takes no range/],
    [(rows) => rows.list({ limit: 1001 }), /limit is 1001, expected 1 to 1000/],
    [(rows) => rows.list({ order: "down" }), /order is "down", expected "asc" or "desc"/],
    [(rows) => Array.from({ length: 1001 }, (_, id) => rows.get(id)), /at most 1000 rows/],
  ];
  for (const [mistake, why] of mistakes) assertMatch(agent.run(mistake), why);
  assertMatch(agent.run((rows) => rows.add({ text: "" }), "read"), /for a query/);
  assertEquals([agent.run((rows) => rows.count()), agent.status.entities], [0, 0]);
});

Deno.test("a bound admits only ids of its own type", () => {
  const agent = new Channels();
  agent.run((rows) => [1, 2, "1", "b"].forEach((id) => rows.put(id, { text: "" })));
  const idsIn = (range) => agent.run((rows) => rows.list(range).map(({ id }) => id));
  assertEquals([{ gt: 1 }, { lt: "b" }, { gt: 1, lt: "b" }].map(idsIn), [[2], ["1"], []]);
  assertEquals(agent.run((rows) => rows.delete({ gt: 0 })), 2);
  assertEquals(idsIn({}), ["1", "b"]);
});

Deno.test("put replaces a row, and keeps the fields that only newer code knows", () => {
  const newer = message.extend({ at: z.date().optional() });
  const agent = new Channels(channelOf(newer));
  agent.run((rows) => rows.add({ text: "a", likes: 3, at: new Date(7) }));
  agent.restart(channelOf());
  agent.run((rows) => rows.put(1, { ...rows.get(1), text: "b" }));
  agent.run((rows) => rows.put(1, { text: rows.get(1).text + "c" }));
  agent.restart(channelOf(newer));
  const read = (rows) => ({ ...rows.get(1), at: rows.get(1).at.getTime() });
  assertEquals(agent.run(read), { text: "bc", likes: 0, at: 7 });
});

Deno.test("a handler that changes a row that it has read or given changes nothing stored", () => {
  const changed = (rows) => {
    const given = { text: "a" };
    const id = rows.add(given);
    given.text = rows.get(id).text = "b";
    return rows.get(id).text;
  };
  assertEquals(new Channels().run(changed), "a");
});

Deno.test("rows outlast a snapshot of a host without a disk, and show in no list of entities", () => {
  const agent = new Channels(channelOf(), false);
  agent.run((rows) => rows.add({ text: "a" }));
  agent.compact();
  agent.run((rows) => rows.add({ text: "b" }));
  agent.restart(channelOf(message, { version: 2, upgrade: { 2: (old) => old } }));
  assertEquals(agent.run((rows) => rows.list().map(({ row }) => row.text)), ["a", "b"]);
  assertEquals([...agent.durable.keys()], ["a"]);
});

Deno.test("no message can address a key that an entity owns", () => {
  assertEquals(new Channels().run((rows) => rows.count(), "write", `${ownedPrefix}5a `), "invalid");
});

Deno.test("a step costs no more in a large collection, and compact waits for a purge", () => {
  const agent = new Channels();
  agent.fill(20_000);
  const costOf = (next) => {
    const [{ reads }, { length }] = [agent.data.rows, agent.image.records];
    const result = agent.run(next);
    const cost = agent.data.rows.reads - reads + agent.image.records.length - length;
    assert(cost < 80, `${cost} reads and records`);
    return result;
  };
  assertEquals(costOf((rows) => rows.add({ text: "new" })), 20_001);
  assertEquals(costOf((rows) => [rows.delete({ lt: 15_000 }), rows.count()]), [14_999, 5002]);
  assertEquals(costOf((rows) => rows.list({ limit: 1 })[0].id), 15_000);
  assertEquals(costOf((rows, ctx) => (ctx.delete(), rows.count())), 0);
  assertEquals(agent.pass("truncate").waits, ["agent is freeing deleted rows"]);
  for (let round = 0; round < 4; round++) {
    agent.advance(1000);
    agent.flush();
  }
  assertEquals([agent.pass("truncate").waits, agent.data.store.keys("entity", "", 1)], [[], []]);
});

Deno.test("a full disk refuses new rows, and lets a handler delete some", () => {
  const agent = new Channels();
  agent.fill(1000);
  agent.options = { room: () => "full" };
  agent.restart();
  assertEquals(agent.run((rows) => rows.add({ text: "new" })), "diskFull");
  assertEquals(agent.run((rows) => [rows.delete({ gt: 1 }), rows.count()]), [999, 1]);
});

Deno.test("a query waits for the sync of its entity's rows", () => {
  const host = makeHost({ cell: { type: "channel" } }, [channelOf()], {
    isClient: (id) => id === "client",
  });
  host.boot(0);
  act = (rows, ctx) => ctx.scope.isQuery ? rows.count() : rows.add({ text: "" });
  for (const key of ["a", "a", "b"]) host.step(0, [mail("client", "cell", { type: "write", key })]);
  const query = { type: "read", key: "a", [requestField]: [1, 0, 0] };
  const { sends, releases } = host.step(0, [mail("client", "cell", query)]);
  assertEquals([sends[0].message.result, releases[0].writes], [2, 2]);
});

Deno.test("a group takes up format 9 before an agent with rows runs", () => {
  assertEquals(leastFormatFor(channelOf()), 9);
});
