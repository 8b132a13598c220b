// The contract's promises about requests, entities, alarms, durable questions and activities, for every way to deploy an
// agent. Each row begins something, yields while the boxes are upset, and then checks what has become of it.

import { assert, assertEquals, assertMatch } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { shardOf } from "../../core/grid/shard.ts";
import type { Office } from "./offices.ts";
import { valueBytesMax } from "../../core/data/lengths.ts";

/** `key` is the row's own entity. */
export type Row = (office: Office, key: string) => AsyncGenerator<void, void>;

export const write = (key: string, line: string) => ({ type: "write", key, line });
export const wake = (key: string, name: string, ms: number | null) => ({
  type: "wake",
  key,
  name,
  ms,
});
const linesIn = async (answer: Promise<AnyMessage>) => (await answer)["lines"];
const monthMs = 30 * 24 * 3_600_000;

/** Another key, in the same one of four shards or in a different one. */
function neighbourOf(key: string, isSameShard: boolean): string {
  for (let other = `${key}+`;; other += "+") {
    if ((shardOf(other, 4) === shardOf(key, 4)) === isSameShard) return other;
  }
}

/** Sends a request that is answered later, until the diary of `key` shows that it has begun. */
export async function begin(office: Office, request: AnyMessage, key = String(request["key"])) {
  const { length } = await office.lines(key);
  await office.insist(request, async () => (await office.lines(key)).length > length);
}

export const untilLine = (office: Office, key: string, start: string, dueAt?: number) =>
  office.until(
    `${key} has "${start}"`,
    async () => (await office.lines(key)).some((line) => line.startsWith(start)),
    dueAt,
  );

const wordsOf = (lines: string[]) => lines.map((line) => line.replace(/ [\d.]+$/, ""));

const question = (isSameShard: boolean): Row =>
  async function* (office, key) {
    const other = neighbourOf(key, isSameShard);
    const request = office.tagged({ type: "consult", key, other, about: "defer" });
    await begin(office, request, other);
    yield;
    await office.ask({ type: "release", key: other });
    assertEquals(await linesIn(office.ask(request)), ["asked", `${other} answered`]);
    assertEquals(await office.lines(other), ["deferred", "released"]);
    assertEquals(await office.lines(key), ["asked", `${other} answered`]);
  };

const failedQuestion = (isSameShard: boolean): Row =>
  async function* (office, key) {
    const other = neighbourOf(key, isSameShard);
    const request = office.tagged({ type: "consult", key, other, about: "refuse" });
    await begin(office, request);
    yield;
    assertEquals(await linesIn(office.ask(request)), ["asked", `${other} refuses`]);
  };

const rows: Record<string, Row> = {
  async *"a request counts once, and a repetition gets the first answer"(office, key) {
    const request = office.tagged(write(key, "one"));
    const first = await office.ask(request);
    await office.ask(write(key, "two"));
    yield;
    assertEquals(await office.ask(request), first);
    assertEquals(await office.lines(key), ["one", "two"]);
  },

  async *"a request that has appended nothing cannot take effect later"(office, key) {
    const request = office.tagged({ ...write(key, "sold"), after: "filled" });
    await office.ask(request);
    await office.ask(write(key, "filled"));
    yield;
    assertEquals(await linesIn(office.ask(request)), []);
    assertEquals(await office.lines(key), ["filled"]);
  },

  async *"a later step can answer a request"(office, key) {
    const request = office.tagged({ type: "defer", key });
    await begin(office, request);
    yield;
    await office.ask({ type: "release", key });
    await office.ask({ type: "release", key });
    assertEquals(await linesIn(office.ask(request)), ["deferred", "released"]);
  },

  async *"a handler gets its schema's output once, and a repetition passes a stricter schema"(
    office,
    key,
  ) {
    const ask = () =>
      office.ask(office.tagged({ type: "quote", key, price: "50", more: 1 }, { key: "quote" }));
    const first = await ask();
    assertEquals(first["lines"], ['{"price":100,"units":1}']);
    yield;
    assertEquals(await ask(), first);
    assertEquals((await office.ask({ type: "quote", key, price: "x" }))["code"], "invalid");
  },

  async *"an answer arrives up to its limit, and is an error beyond it"(office, key) {
    const fill = (length: number) => office.ask({ type: "fill", key, length });
    assertEquals((await fill(valueBytesMax - 100)).type, "diary");
    yield;
    assertEquals((await fill(valueBytesMax))["code"], "tooLarge");
  },

  async *"a request that waits on an entity fails when that is deleted"(office, key) {
    const request = office.tagged({ type: "defer", key });
    await begin(office, request);
    yield;
    await office.ask({ type: "drop", key });
    assertEquals((await office.ask(request))["code"], "deleted");
  },

  async *"the result of an activity is kept while its handler throws"(office, key) {
    office.served.add(key);
    await office.ask(write(key, "jammed"));
    await begin(office, office.tagged({ type: "work", key }));
    await office.until(
      "a throw is committed",
      () => 2 * office.disksWith(`${key} is jammed`) > office.copies,
    );
    // Any further attempt would fail.
    office.served.delete(key);
    yield;
    await office.ask(write(key, "mended"));
    await untilLine(office, key, "ended");
  },

  async *"a query costs no record, and may not append"(office, key) {
    const ghost = `ghost of ${key}`;
    assertEquals(await office.lines(ghost), []);
    const { why } = await office.ask({ type: "scribble", key: ghost });
    assertMatch(String(why), /^Cannot append for a query/);
    await office.ask(write(key, `trace of ${key}`));
    assertEquals([office.disksWith(ghost), office.disksWith(`trace of ${key}`) > 0], [0, true]);
    yield;
    assertEquals(await office.lines(ghost), []);
  },

  async *"an idempotency key outlives its session, and fits one request"(office, key) {
    const ask = (session: string, line: string) =>
      office.ask(office.tagged(write(key, line), { key: "order 7", session }));
    const first = await ask("first", "one");
    yield;
    assertEquals(await ask("second", "one"), first);
    assertEquals((await ask("second", "two"))["code"], "keyReused");
    assertEquals(await office.lines(key), ["one"]);
  },

  async *"each entity has its own state, and one that is deleted loses it and its alarms"(
    office,
    key,
  ) {
    const other = neighbourOf(key, true);
    await office.ask(write(other, "stays"));
    await office.ask(wake(key, "lost", 1000));
    await office.ask({ type: "drop", key });
    await office.ask(wake(other, "later", 1000));
    yield;
    await untilLine(office, other, "later rang");
    assertEquals(wordsOf(await office.lines(other)), ["stays", "later at", "later rang"]);
    assertEquals(await linesIn(office.ask(write(key, "anew"))), ["anew"]);
  },

  "a durable question to another shard takes effect once, and its entity gets the answer": question(
    false,
  ),
  "a durable question within a shard takes effect once, and its entity gets the answer": question(
    true,
  ),
  "an entity hears that another shard threw for its durable question": failedQuestion(false),
  "an entity hears that its own shard threw for its durable question": failedQuestion(true),

  async *"an activity starts after its commit, keeps its key, and has one result"(office, key) {
    const attempts = () => office.attempts.filter((each) => each.key === key);
    const request = office.tagged({ type: "work", key });
    await office.insist(request, () => attempts().length > 0);
    assert(2 * (attempts()[0]?.disks ?? 0) > office.copies, "it is on most disks when it starts");
    yield;
    office.served.add(key);
    await office.ask(request);
    const keys = [...new Set(attempts().map(({ idempotencyKey }) => idempotencyKey))];
    assertEquals(await office.lines(key), [`began ${keys}`, `ended ${keys}`]);
  },

  async *"pending work whose handler throws has no effect, and is handled once later"(office, key) {
    const other = neighbourOf(key, false);
    office.served.add(key);
    const jammedAt = office.now;
    await office.ask(write(key, "jammed"));
    await begin(office, office.tagged({ type: "consult", key, other, about: "defer" }), other);
    await office.ask({ type: "release", key: other });
    await begin(office, office.tagged({ type: "work", key }));
    await office.ask(wake(key, "bell", 0));
    await office.until("a throw is recorded", () => office.disksWith(`${key} is jammed`) > 0);
    yield;
    const before = await linesIn(office.ask(write(key, "mended"))) as string[];
    assertEquals(before.length, 5, `${before}`);
    // The waits between retries double, so the next one may be as long as the work has failed so far.
    const dueAt = office.now + (office.now - jammedAt);
    for (const start of ["bell rang", "ended", other]) await untilLine(office, key, start, dueAt);
    assertEquals((await office.lines(key)).length, 8);
  },

  async *"an alarm fires once, never early, and not if it was moved or cleared"(office, key) {
    await office.ask(wake(key, "past", 0));
    await untilLine(office, key, "past rang");
    for (const [name, ms] of [["moved", monthMs], ["cleared", null]] as const) {
      await office.ask(wake(key, name, 1000));
      await office.ask(wake(key, name, ms));
    }
    await office.ask(wake(key, "due", 1000));
    yield;
    await untilLine(office, key, "due rang");
    const lines = await office.lines(key);
    const timeOf = (start: string) =>
      Number(lines.find((line) => line.startsWith(start))?.slice(start.length));
    assertEquals(wordsOf(lines).filter((line) => line.endsWith("rang")), ["past rang", "due rang"]);
    assert(timeOf("due rang") >= timeOf("due at"), `${lines}`);
  },
};

type Upset = (office: Office) => Promise<void>;

export const upsets: Record<string, Upset> = {
  "a failover": (office: Office) => office.failOver(),
  "a crash": (office: Office) => office.crash(),
  "a snapshot": (office: Office) => office.snapshot(),
  async "an upgrade"(office: Office) {
    await office.ask(write("old", "one"));
    await office.upgrade();
    const { lines, version } = await office.ask({ type: "read", key: "old" });
    assertEquals([lines, version], [["one"], 2]);
  },
};

/** Runs all rows on one grid, through these upsets. */
export async function checkServices(
  office: Office,
  through: readonly Upset[],
  promises = rows,
): Promise<void> {
  const begun = Object.entries(promises).map(([promise, row], at) => ({
    promise,
    steps: row(office, `row ${at}.`),
  }));
  const advance = async () => {
    for (const { promise, steps } of begun) {
      await steps.next().catch((cause) => {
        throw new Error(`Broken promise: ${promise}`, { cause });
      });
    }
  };
  await advance();
  for (const upset of through) await upset(office);
  await advance();
}
