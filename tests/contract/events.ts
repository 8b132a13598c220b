// The contract's promises about events, for every way to deploy an agent. The rows run one after the other on one grid.

import { assertEquals, assertMatch, assertNotEquals, assertRejects } from "@std/assert";
import type { Heard, JobContext, Office } from "./offices.ts";

/** `key` is the row's own entity. */
type Row = (office: Office, key: string) => Promise<void>;

const write = (key: string, line: string) => ({ type: "write", key, line });

/** The first words of what was heard. */
const wordsOf = (heard: readonly Heard[]) => heard.map(({ line }) => line.split(" ")[0]);

/** Waits for these events, in any order if they are of several keys. */
async function expect(office: Office, heard: readonly Heard[], words: string[], isSorted = false) {
  const hasGap = () => wordsOf(heard).includes("ovid.missed");
  await office.until(`${words}`, () => heard.length >= words.length || hasGap());
  if (hasGap() && office.mayMove) return;
  assertEquals(isSorted ? wordsOf(heard).sort() : wordsOf(heard), words);
}

/** The same, and that nothing else has come before a last event. */
async function expectOnly(office: Office, key: string, heard: readonly Heard[], words: string[]) {
  await office.ask(write(key, "end"));
  await expect(office, heard, [...words, "end"]);
}

const afterUpset = (upset: (office: Office) => Promise<void>): Row => async (office, key) => {
  const heard = await office.subscribe(key);
  await upset(office);
  await office.ask(write(key, "last"));
  await office.until("the last event, or word of a gap", () => heard.length > 0);
  await office.insist(write(key, "after"), () => wordsOf(heard).includes("after"));
};

const healthy: Record<string, Row> = {
  async "a subscriber of a key gets its later events, in order, and no others"(office, key) {
    await office.ask(write(key, "too early"));
    const heard = await office.subscribe(key);
    for (const line of ["one", "two"]) {
      await office.ask(write(key, line));
      await office.ask(write(`${key}+`, "of another"));
    }
    await expectOnly(office, key, heard, ["one", "two"]);
  },

  async "an event leaves after its commit"(office, key) {
    const heard = await office.subscribe(key);
    await office.ask(write(key, `line of ${key}`));
    await expect(office, heard, ["line"]);
    const early = heard.filter(({ line, disks }) =>
      line.endsWith(key) && 2 * disks <= office.copies
    );
    assertEquals(early, [], "it is on most disks when it comes");
  },

  async "a repeated request publishes once"(office, key) {
    const heard = await office.subscribe(key);
    const request = office.tagged(write(key, "once"));
    await office.ask(request);
    await office.ask(request);
    await expectOnly(office, key, heard, ["once"]);
  },

  async "an alarm and the result of an activity publish for their entity"(office, key) {
    const heard = await office.subscribe(key);
    office.served.add(key);
    await office.ask({ type: "work", key });
    await office.ask({ type: "wake", key, name: "bell", ms: 0 });
    await expect(office, heard, ["ended", "bell"]);
  },

  async "a query may not publish, and a step that throws publishes nothing"(office, key) {
    const heard = await office.subscribe(key);
    assertMatch(`${(await office.ask({ type: "blurt", key })).why}`, /^Cannot publish for a query/);
    assertEquals((await office.ask({ type: "refuse", key })).why, `${key} refuses`);
    await expectOnly(office, key, heard, []);
  },

  async "a subscription costs no record"(office, key) {
    await office.subscribe(`ghost of ${key}`);
    await office.ask(write(key, `trace of ${key}`));
    assertEquals([office.disksWith("ghost"), office.disksWith(`trace of ${key}`) > 0], [0, true]);
  },

  async "a subscriber of the agent gets the events of all keys"(office, key) {
    const heard = await office.subscribe(null);
    const lines = [..."abcdefghijkl"];
    for (const line of lines) await office.ask(write(`${key}${line}`, line));
    await expect(office, heard, lines, true);
  },
};

const noted = (line: string) => ({ type: "noted", line });

/** Runs an activity with this code, and returns its result or its error. */
async function work(office: Office, key: string, script: (context: JobContext) => unknown) {
  office.scripts.set(key, script);
  return ((await office.ask({ type: "work", key })).lines as string[]).at(-1);
}

const emitted: Record<string, Row> = {
  async "an activity emits in order, before its result, and without a record"(office, key) {
    const heard = await office.subscribe(key);
    const words = Array.from({ length: 200 }, (_, at) => `token${at}`);
    await work(office, key, ({ emit }) => (words.map(noted).forEach(emit), "result"));
    await expect(office, heard, [...words, "result"]);
    assertEquals(office.disksWith("token1"), 0);
  },

  async "an emitted event names its attempt"(office, key) {
    const heard = await office.subscribe(key);
    await work(office, key, ({ emit, attempt }) => {
      ["a", "b"].map(noted).forEach(emit);
      if (attempt === 1) throw new Error("once more");
      return "result";
    });
    await expect(office, heard, ["a", "b", "a", "b", "result"]);
    if (wordsOf(heard).includes("ovid.missed")) return;
    const marks = heard.flatMap(({ attempt }) => attempt ?? []);
    assertEquals(marks.map(({ activity, number, index }) => `${activity} ${number}.${index}`), [
      "job 1.0",
      "job 1.1",
      "job 2.0",
      "job 2.1",
    ]);
    assertEquals(new Set(marks.map(({ id }) => id)).size, 2);
    assertEquals(`began ${marks[3]?.run}`, (await office.lines(key))[0]);
  },

  async "a bad event fails its activity at once"(office, key) {
    const cases: [unknown, RegExp][] = [
      [{ type: "nope" }, /^Cannot emit "nope": the protocol of probe has write, /],
      [{ type: "noted", line: 1 }, /^Cannot emit "noted": the protocol of probe refuses it: line/],
      [noted("x".repeat(300_000)), /^Cannot emit "noted": the event has 300\d+ characters/],
      [{ ...noted(""), more: new Map() }, /^Cannot emit "noted": .*Map/],
      [undefined, /^Cannot emit undefined, expected a message/],
    ];
    for (const [event, error] of cases) {
      assertMatch(`${await work(office, key, ({ emit }) => emit(event as never))}`, error);
    }
  },

  async "an activity reads a copy of its entity's state"(office, key) {
    await office.ask(write(key, "first"));
    const spoil = (state: unknown) => (state as { lines: string[] }).lines.shift();
    const result = await work(office, key, (context) => {
      const state = context.state();
      return state instanceof Promise ? state.then(spoil) : spoil(state);
    });
    assertEquals([result, (await office.lines(key))[0]], ["first", "first"]);
  },
};

/** Starts an activity that never ends, and returns the list of its attempts. */
async function hang(office: Office, key: string): Promise<JobContext[]> {
  const attempts: JobContext[] = [];
  office.scripts.set(key, (context) => new Promise(() => attempts.push(context)));
  await office.insist(office.tagged({ type: "work", key }), () => attempts.length > 0);
  return attempts;
}

/** A stand-in cannot wait. */
const waiting: Record<string, Row> = {
  async "a cancelled attempt emits nothing, and cannot read"(office, key) {
    const heard = await office.subscribe(key);
    const [attempt] = await hang(office, key);
    await office.ask({ type: "abandon", key, run: attempt?.idempotencyKey });
    await attempt?.emit(noted("late"));
    await assertRejects(async () => await attempt?.state(), Error, "Cannot read the state");
    await expectOnly(office, key, heard, ["it"]);
  },

  async "an attempt that is repeated after a crash has another id"(office, key) {
    const heard = await office.subscribe(key);
    const attempts = await hang(office, key);
    const markOf = async (word: string) => {
      await office.until(
        word,
        () => (attempts.at(-1)?.emit(noted(word)), wordsOf(heard).includes(word)),
      );
      return heard.find(({ line }) => line === word)?.attempt;
    };
    const before = await markOf("before");
    await office.crash();
    const after = await markOf("after");
    assertEquals([after?.number, after?.run], [1, before?.run]);
    assertNotEquals(after?.id, before?.id);
  },
};

const upset: Record<string, Row> = {
  "no event is missed in silence after a failover, and later ones come": afterUpset((office) =>
    office.failOver()
  ),
  "no event is missed in silence after a crash, and later ones come": afterUpset((office) =>
    office.crash()
  ),
};

const slow: Record<string, Row> = {
  async "a subscription lasts through a quiet minute, without word of a gap"(office, key) {
    const heard = await office.subscribe(key);
    await office.wait(50_000);
    await expectOnly(office, key, heard, []);
  },
};

/** Runs all rows on one grid. Real boxes skip those that would take a minute. */
export async function checkEvents(office: Office): Promise<void> {
  const rows = { ...healthy, ...emitted, ...office.isReal ? waiting : slow, ...upset };
  for (const [at, [promise, row]] of Object.entries(rows).entries()) {
    await row(office, `row ${at}.`).catch((cause) => {
      throw new Error(`Broken promise: ${promise}`, { cause });
    });
  }
}
