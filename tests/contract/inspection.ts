// The contract's promises about indexes, lists, and actions on pending work. The rows are made as in services.ts.

import { assert, assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { countByCall, countCall, type ListCall, listCall } from "../../core/messages/list_calls.ts";
import type { Office } from "./offices.ts";
import { begin, type Row, untilLine, wake, write } from "./services.ts";

/** All pages of a list, two items each. */
async function listAll(office: Office, question: AnyMessage) {
  const all = [];
  let { after } = question;
  await office.until("the last page", async () => {
    const page = await office.ask({ ...question, limit: 2, ...after && { after } });
    if (page.code === "indexing") return false;
    assert(page.items?.length <= 2, JSON.stringify(page));
    all.push(...page.items);
    return (after = page.next) === undefined;
  });
  return all;
}

const errorOf = (why: string) => new Error(why);

/** Asks all questions of a list or a count, as a client does. */
async function complete<Result>(office: Office, call: ListCall<Result>): Promise<Result> {
  let step = call.next();
  await office.until("the last step", async () => {
    const result = await office.ask(step.value);
    if (result.code === "indexing") return false;
    assertEquals(result.type, "ovid.result", result.why);
    return (step = call.next(result)).done;
  });
  return step.value;
}

/** Writes five entities with the tag `row` to all shards. Their last lines are c, a, b, a and d. */
async function writeTagged(office: Office, row: string): Promise<string[]> {
  const keys = [0, 1, 2, 3, 4].map((at) => inShard(`${row}${at}`, (7 - at) % 4));
  for (const [at, key] of keys.entries()) {
    const lines = ["tagged", row, at % 2 === 0 ? "even" : "odd", "cabad"[at]];
    for (const line of lines) await office.ask(write(key, line));
  }
  return keys;
}

const keysOf = (items: readonly { key: string }[]) => items.map(({ key }) => key);

export const workOf = async (office: Office, key: string) =>
  (await office.ask({ type: "ovid.entity", key })).work;

/** A key that begins with this one, in one of four shards. */
function inShard(key: string, shard: number): string {
  return shardOf(key, 4) === shard ? key : inShard(`${key}+`, shard);
}

/** Begins the activity of an entity, and returns its id once an attempt has failed. */
async function failing(office: Office, key: string, type = "work"): Promise<string> {
  await begin(office, office.tagged({ type, key }));
  await office.until("a failure", async () => (await workOf(office, key))[0].attempts > 0);
  return (await workOf(office, key))[0].id;
}

/** Checks that the activity of an entity has ended once, with this line. */
async function assertEnded(office: Office, key: string, id: string, line: string): Promise<void> {
  await untilLine(office, key, line);
  assertEquals([await office.lines(key), await workOf(office, key)], [[`began ${id}`, line], []]);
}

/** Each entity is in a late shard, so that an action without its key has to pass others. */
function actionRows(hasKey: boolean): Record<string, Row> {
  const how = hasKey ? "with a key" : "by id alone";
  const action = (action: string, work: string, key: string, more = {}) => (
    { type: "ovid.work", action, work, ...hasKey && { key }, ...more }
  );
  return {
    async *[`${how}: held work waits until it is retried`](office, row) {
      const key = inShard(row, 3);
      const id = await failing(office, key);
      await office.ask(action("hold", id, key));
      yield;
      office.served.add(key);
      await office.wait(200);
      assertObjectMatch((await workOf(office, key))[0], { id, status: "held" });
      await office.ask(action("retry", id, key));
      await assertEnded(office, key, id, `ended ${id}`);
    },

    async *[`${how}: retry ends a long wait`](office, row) {
      const key = inShard(row, 1);
      const id = await failing(office, key, "toil");
      yield;
      office.served.add(key);
      assertEquals((await office.ask(action("retry", id, key))).work.status, "waiting");
      await assertEnded(office, key, id, `ended ${id}`);
    },

    async *[`${how}: cancel counts once, and a repetition gets the first answer`](office, row) {
      const key = inShard(row, 2);
      const id = await failing(office, key);
      const request = office.tagged(action("cancel", id, key));
      const first = await office.ask(request);
      yield;
      await assertEnded(office, key, id, "it was cancelled");
      assertEquals([await office.ask(request), first.work.id], [first, id]);
      assertEquals(await office.ask(action("cancel", id, key)), { type: "ovid.result" });
    },

    async *[`${how}: resolve takes only what the schema accepts`](office, row) {
      const key = inShard(row, 3);
      const id = await failing(office, key, "toil");
      assertMatch((await office.ask(action("resolve", id, key, { value: 5 }))).why, /schema/);
      yield;
      await office.ask(action("resolve", id, key, { value: "by hand" }));
      await assertEnded(office, key, id, "by hand");
    },
  };
}

export const inspectionRows: Record<string, Row> = {
  async *"a list merges the shards, sees each write, and its cursor lasts"(office, row) {
    const keys = [0, 1, 2, 3, 4, 5, 6].map((at) => inShard(`${row}${at}`, (7 - at) % 4));
    for (const key of keys.slice(0, 6)) await office.ask(write(key, row));
    const list = { type: "ovid.list", where: { last: row } };
    const { items, next } = await office.ask({ ...list, limit: 2 });
    assertEquals(keysOf(items), keys.slice(0, 2));
    yield;
    assertEquals(keysOf(await listAll(office, { ...list, after: next })), keys.slice(2, 6));
    await office.ask({ type: "drop", key: keys[0] });
    await office.ask(write(keys[1], "other"));
    await office.ask(write(keys[6], row));
    assertEquals(keysOf(await listAll(office, list)), keys.slice(2));
  },

  async *"orders, ranges, offsets, answers and counts cover all shards"(office, row) {
    const keys = await writeTagged(office, row);
    const where = { tags: row };
    const list = (options: object) =>
      complete(office, listCall({ where, orderBy: { last: "desc" }, ...options }, errorOf));
    const placesIn = ({ entities }) => entities.map(({ key }) => keys.indexOf(key));
    const first = await list({ limit: 2 });
    assertEquals(placesIn(first), [4, 0]);
    yield;
    assertEquals(placesIn(await list({ after: first.next })), [2, 1, 3]);
    assertEquals(placesIn(await list({ where: { ...where, last: { gt: "a", lte: "c" } } })), [
      0,
      2,
    ]);
    const { entities } = await list({ offset: 2, limit: 2, ask: { type: "read" } });
    assertEquals(entities.map(({ answer }) => answer.of), [keys[2], keys[1]]);
    const { failed } = await list({ limit: 2, ask: { type: "scribble" }, partial: true });
    assertEquals(keysOf(failed), [keys[4], keys[0]]);
    await office.ask({ type: "drop", key: keys[1] });
    const some = { ...where, last: { in: ["a", "d"] } };
    assertEquals(await complete(office, countCall({ where: some }, errorOf)), 2);
    const counts = await complete(office, countByCall("tags", { where }, errorOf));
    assertEquals(counts.map(({ value, count }) => [value, count]), [[row, 4], ["even", 3], [
      "odd",
      1,
    ]]);
  },

  async *"an untouched entity has the index of the present code"(office, key) {
    await office.ask(write(key, key));
    yield;
    const { version } = await office.ask({ type: "read", key: "unused" });
    const index = { last: key, version, ...version === 2 && { count: 1 } };
    assertEquals(await listAll(office, { type: "ovid.list", where: index }), [{ key, index }]);
  },

  async *"a list knows a field that only one shard has, and no other"(office, row) {
    const key = inShard(row, 1);
    await office.ask(write(key, "#urgent"));
    yield;
    const where = { urgent: true };
    assertEquals(keysOf(await listAll(office, { type: "ovid.list", where })), [key]);
    const { why } = await office.ask({ type: "ovid.list", where: { ...where, lost: 1 } });
    assertMatch(why, /^where: the index has no field "lost"/);
  },

  async *"an entity shows its state, and its alarm until that is cancelled"(office, key) {
    const { lines } = await office.ask(wake(key, "bell", 3_600_000));
    yield;
    const view = await office.ask({ type: "ovid.entity", key });
    const work = [{ kind: "alarm", name: "ring", key, status: "waiting" }];
    assertObjectMatch(view, { exists: true, state: { lines }, index: { last: lines[0] }, work });
    await office.ask({ type: "ovid.work", action: "cancel", work: view.work[0].id });
    assertEquals(await workOf(office, key), []);
  },

  async *"failing work is found in every shard"(office, row) {
    const keys = [0, 1, 2, 3].map((shard) => inShard(`${row}${shard}`, 3 - shard));
    for (const key of keys) await failing(office, key, "toil");
    await office.ask(write(`${row}well`, "one"));
    yield;
    const found = await listAll(office, { type: "ovid.entities", prefix: row, failing: true });
    assertEquals(keysOf(found), keys);
    assertMatch(found[0].failing.error, /not yet/);
    const work = await listAll(office, { type: "ovid.failing", name: "chore" });
    assertEquals(keysOf(work).filter((key) => key.startsWith(row)), keys);
  },

  ...actionRows(true),
  ...actionRows(false),

  async *"an alarm that is resolved fires early"(office, key) {
    await office.ask(wake(key, "bell", 3_600_000));
    const [{ id: work }] = await workOf(office, key);
    await office.ask({ type: "ovid.work", action: "resolve", work });
    yield;
    await untilLine(office, key, "bell rang");
    assertEquals(await workOf(office, key), []);
  },

  async *"a durable question can be resolved"(office, key) {
    const request = office.tagged({ type: "consult", key, other: `${key}+`, about: "defer" });
    await begin(office, request);
    yield;
    const [{ id: work }] = await workOf(office, key);
    const value = { of: "otto", lines: [], version: 1 };
    await office.ask({ type: "ovid.work", action: "resolve", work, value });
    await office.ask({ type: "release", key: `${key}+` });
    assertEquals((await office.ask(request)).lines, ["asked", "otto answered"]);
  },

  async *"ctx.cancel tells onResult once"(office, key) {
    const run = await failing(office, key);
    await office.ask({ type: "abandon", key, run });
    yield;
    await office.ask({ type: "abandon", key, run });
    await assertEnded(office, key, run, "it was cancelled");
  },

  async *"an activity that has given up is seen, and never runs again"(office, key) {
    office.refused.add(key);
    const work = await failing(office, key);
    yield;
    assertObjectMatch((await workOf(office, key))[0], { status: "givenUp", attempts: 1 });
    assertMatch((await office.ask({ type: "ovid.work", action: "retry", work })).why, /given up/);
    await office.ask({ type: "ovid.work", action: "cancel", work });
    await assertEnded(office, key, work, "never");
  },
};
