import { assertEquals } from "@std/assert";
import { z } from "zod";
import { mail, makeHost } from "../../../tests/rigs/hosts.ts";
import { requestField } from "../../contract/tags.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";
import { storeLimits } from "../store/rules.ts";

const key = z.string();
const fields = z.object({
  color: z.string().default(""),
  rank: z.int().default(0),
  tags: z.array(z.string()).default([]),
  note: z.string().default(""),
});

let indexCalls = 0;

const cardWith = (unindexable?: string) =>
  defineAgent({
    type: "card",
    keyedBy: "key",
    protocol: {
      set: z.object({ key, changes: z.array(z.any()) }),
      get: z.object({ key, act: z.string().optional() }),
      found: z.object({}),
    },
    strict: false,
    queries: { get: "found" },
    durable: fields,
    index({ color, rank, tags }) {
      indexCalls++;
      if (color === unindexable) throw new Error("on purpose");
      return { color, rank, tags };
    },
    sortable: ["rank"],
    on: {
      set(_state, { changes }, ctx) {
        for (const change of changes) {
          if (change === "throw") throw new Error("on purpose");
          if (change === "delete") ctx.delete();
          else ctx.update(change);
        }
      },
      get(_state, { act }, ctx) {
        if (act === "throw") throw new Error("on purpose");
        if (act === "send") ctx.sendTo(ctx.from, { type: "found" });
        ctx.answer({ type: "found" });
      },
    },
  });

/** Starts with a red card `a` and a green card `b`, as the writes 1 and 2. */
function start(options = {}) {
  const isClient = (id: string) => id === "client";
  const host = makeHost({ card: { type: "card" } }, [cardWith()], { isClient, ...options });
  host.boot(0);
  let number = 0;
  const setAll = (keys: string[], ...changes) =>
    host.step(0, keys.map((key) => mail("client", "card", { type: "set", key, changes })));
  const set = (key: string, ...changes) => setAll([key], ...changes);
  /** How many writes the answer to each question waits for. */
  const waits = (...questions) =>
    questions.map((question) => {
      const tagged = { type: "ovid.list", ...question, [requestField]: [++number, 0, 0] };
      const { sends, releases = [] } = host.step(0, [mail("client", "card", tagged)]);
      return releases.find((each) => each.sends >= sends.length)?.writes ?? host.writes;
    });
  const deploy = (unindexable?: string) => host.replace(0, ["card"], cardWith(unindexable));
  set("a", { color: "red" });
  set("b", { color: "green" });
  waits({});
  return { host, set, setAll, waits, deploy };
}

const red = { where: { color: "red" } };
const green = { where: { color: "green" } };
const count = { type: "ovid.count" };

Deno.test("a page waits for the writes of its entities, and a page of keys or a count does not", () => {
  const { set, waits } = start();
  set("a", { note: "new" });
  assertEquals(waits(red, green, { ...red, onlyKeys: true }, { ...red, ...count }), [3, 2, 2, 2]);
});

Deno.test("a list waits for an entity that has come or gone, and no list of other values does", () => {
  const { set, waits } = start();
  set("c", { color: "green" });
  assertEquals(waits(red, green, { limit: 1 }, count), [2, 3, 3, 3]);
  set("a", "delete");
  assertEquals(waits(red, green, count), [4, 3, 4]);
});

Deno.test("a list waits for a change of a field only if it filters, sorts or counts by it", () => {
  const { set, waits } = start();
  set("b", { rank: 1 });
  const first = { limit: 1, onlyKeys: true };
  const byRank = [{ orderBy: { rank: "asc" } }, { where: { rank: { lt: 1 } } }];
  assertEquals(waits(first, ...byRank.map((each) => ({ ...first, ...each }))), [2, 3, 3]);
  assertEquals(waits({ ...count, by: "color" }, { ...count, by: "rank" }), [2, 3]);
  assertEquals(waits({ ...red, ...byRank[0] }), [2]);
});

Deno.test("a list waits for an entity that has passed through it, unless within one step", () => {
  const { set, waits } = start();
  set("b", { color: "red" }, { color: "green" });
  assertEquals(waits(red), [2]);
  set("b", { color: "red" });
  set("b", { color: "green" });
  set("b", { color: "blue" });
  assertEquals(waits(red, green), [5, 6]);
});

Deno.test("a list waits for an entity that one step has changed and deleted, in either order", () => {
  const { set, waits } = start();
  const keysOf = (color: string) => ({ where: { color }, onlyKeys: true });
  set("b", "delete", { rank: 1 });
  assertEquals(waits(keysOf("green"), keysOf(""), keysOf("red")), [3, 3, 2]);
  set("a", { color: "blue" }, "delete");
  assertEquals(waits(keysOf("red"), keysOf("blue")), [4, 2]);
});

Deno.test("a list notices an array that an update has extended", () => {
  const { set, waits } = start();
  const tags = Array.from({ length: 100 }, (_, at) => `old tag ${at}`);
  set("b", { tags });
  set("b", { tags: [...tags, "new"] });
  set("a", { note: "later" });
  assertEquals(waits({ where: { tags: "new" }, onlyKeys: true }), [4]);
});

Deno.test("a list does not wait for a step that was rolled back", () => {
  const { set, waits } = start();
  set("b", { color: "red" }, "throw");
  set("c", { color: "blue" });
  assertEquals(waits(red), [2]);
});

Deno.test("every list waits for the repair of an entity that could not be indexed", () => {
  const { set, waits, deploy } = start();
  deploy("green");
  waits({ onlyKeys: true });
  set("b", { color: "blue" });
  set("b", { note: "later" });
  assertEquals(waits(red), [3]);
});

Deno.test("a page waits for all writes if it has a failure, is refused, or its query sends mail", () => {
  const { set, waits } = start();
  set("b", { note: "new" });
  const asks = [undefined, "throw", "send"].map((act) => ({ ...red, ask: { type: "get", act } }));
  assertEquals(waits(...asks, { where: { colour: "red" } }), [2, 3, 3, 3]);
  assertEquals(waits({ ...red, type: "ovid.entities" }), [3]);
});

Deno.test("a page waits for all writes if its cursor may name an entity that does not match", () => {
  const storage = { stores: new MapStores(), limits: { ...storeLimits, scanned: 100 } };
  const { set, setAll, waits } = start({ storage });
  const keys = Array.from({ length: 1000 }, (_, at) => `${at}`.padStart(5, "0"));
  setAll(keys.filter((_, at) => at % 2 === 0), { color: "red" });
  setAll(keys.filter((_, at) => at % 2 === 1), { tags: ["odd"] });
  const none = { where: { color: "red", tags: "odd" } };
  waits(...Array(12).fill(none));
  const [before] = waits(none);
  set("b", { note: "new" });
  assertEquals(waits(none), [before + 1]);
  assertEquals(waits({ ...red, limit: 1 })[0] <= before, true);
});

Deno.test("under new code, a list waits for the writes of the old code", () => {
  const { set, waits, deploy } = start();
  set("b", { note: "new" });
  deploy();
  assertEquals(waits({ ...red, onlyKeys: true }), [3]);
});

Deno.test("a write that is durable before the next list runs index only for its own check", () => {
  const { host, set, waits } = start();
  host.unsynced.release(host.writes);
  const before = indexCalls;
  for (let rank = 1; rank <= 10; rank++) {
    set("a", { rank });
    host.unsynced.release(host.writes);
  }
  assertEquals(indexCalls - before, 10);
  set("a", { color: "blue" });
  assertEquals(waits(red, green).map((writes) => writes > host.unsynced.synced), [true, false]);
});
