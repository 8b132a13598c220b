import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { GobbyClient } from "./gobby.ts";
import { CompactedError, RefusedError, SessionError } from "./gobby_error.ts";
import { lineBytesMax } from "../core/data/lengths.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { Place } from "../tests/gobby/place.ts";
import { virtualTimeTest } from "../tests/rigs/clock.ts";

virtualTimeTest("GobbyClient puts, gets, swaps, deletes and lists keys", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  assertEquals(await gobby.get("a"), undefined);
  const first = await gobby.put("a", "1");
  const entry = await gobby.get("a");
  assertEquals([entry?.value, entry?.modifyRevision], ["1", first.revision]);
  assertEquals(await gobby.cas("a", first.revision + 1, "2"), undefined);
  const second = await gobby.cas("a", first.revision, "2");
  assertEquals(second?.version, 2);
  const refused = await assertRejects(() => gobby.put("a", "3", { ifRevision: 0 }), RefusedError);
  assertEquals([refused.certain, refused.refusal.why], [true, "revisionDiffers"]);
  for (const key of ["b/1", "b/2", "b/3"]) await gobby.put(key, key);
  const listed = await Array.fromAsync(gobby.prefix("b/", { limit: 2 }), ({ key }) => key);
  assertEquals(listed, ["b/1", "b/2", "b/3"]);
  const page = await gobby.range({ from: "a", to: "b/3" });
  assertEquals(page.entries.map(({ key }) => key), ["a", "b/1", "b/2"]);
  assertEquals([await gobby.delete("a"), await gobby.delete("a")], [true, false]);
  assertEquals((await gobby.deleteRange({ prefix: "b/" })).count, 3);
});

virtualTimeTest("GobbyClient reads what may be old, and is told how old", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  await gobby.put("a", "1");
  const { entry, revision, ageMs } = await gobby.get("a", { stale: true });
  assertEquals([entry?.value, entry?.modifyRevision], ["1", revision]);
  assert(ageMs >= 0);
  const page = await gobby.range({ prefix: "" }, { stale: true, maxAgeMs: 60_000 });
  assertEquals(page.entries.map(({ key }) => key), ["a"]);
  assert(page.ageMs <= 60_000);
  // No server has anything this recent, so the master answers.
  assertEquals((await gobby.get("b", { stale: true, maxAgeMs: 0 })).entry, undefined);
});

virtualTimeTest("GobbyClient.transaction() does one thing or the other", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const move = () =>
    gobby.transaction({
      if: [{ target: "version", key: "a", is: "equal", number: 0 }],
      then: [{ kind: "put", key: "a", value: "1" }, { kind: "put", key: "b", value: "2" }],
      else: [{ kind: "get", key: "b" }],
    });
  assertEquals((await move()).succeeded, true);
  const second = await move();
  assertEquals([second.succeeded, second.results[0]?.kind], [false, "entry"]);
});

virtualTimeTest(
  "GobbyClient.lock() goes from one to the next, and fences the one before",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using one = place.client();
    await using two = place.client();
    const first = await one.lock("l");
    const held = await assertRejects(() => two.lock("l", { waitMs: 0 }), RefusedError);
    assertEquals(held.refusal.why, "held");
    const holder = { client: "client", token: first.token, mode: "exclusive" } as const;
    assertEquals([await two.holders("l"), await two.holders("free")], [[holder], []]);
    const began = clock.now();
    const late = await assertRejects(() => two.lock("l", { waitMs: 50 }), OperationError);
    assert(clock.now() - began >= 50, "it waits as long as it was told to");
    assertEquals(late.certain, true);
    await assertRejects(() => one.lock("l", { waitMs: 0 }), Error, "not free");
    const waiting = two.lock("l");
    await one.put("k", "1", { fence: first });
    await first.release();
    await first.release();
    const second = await waiting;
    assert(second.token > first.token, "later tokens are larger");
    const fenced = await assertRejects(() => one.put("k", "2", { fence: first }), RefusedError);
    assertEquals(fenced.refusal.why, "fenced");
    await two.put("k", "3", { fence: second });
    await second[Symbol.asyncDispose]();
    await using third = await one.lock("l");
    assert(third.token > second.token);
  },
);

virtualTimeTest(
  "GobbyClient.lock() that gives up holds nothing, and close() frees all",
  async (clock) => {
    await using place = await new Place(clock).start();
    const one = place.client();
    await using two = place.client();
    await one.lock("l");
    const abort = new AbortController();
    const waiting = assertRejects(() => two.lock("l", { signal: abort.signal }), Error, "enough");
    using watch = two.watch({ kind: "key", key: "l" }, { from: 1 });
    for await (const { kind } of watch) if (kind === "waitBegun") break;
    abort.abort(new Error("enough"));
    await waiting;
    // It may ask again at once, and has lost its place in the queue.
    const refused = await assertRejects(() => two.lock("l", { waitMs: 0 }), RefusedError);
    assertEquals(refused.refusal.why, "held");
    await one.close();
    await using three = place.client();
    await using _lock = await three.lock("l", { waitMs: 5000 });
  },
);

virtualTimeTest(
  "GobbySession.signal aborts in doubt, and another tells when it is safe again",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client({ sessionTtlMs: 3000 });
    const lock = await gobby.lock("l");
    const session = await gobby.session();
    assertEquals([session.state, session.number], ["safe", lock.session.number]);
    await place.stop();
    await new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
    assert(lock.signal.reason instanceof SessionError);
    assertEquals([lock.signal.reason.state, session.state], ["jeopardy", "jeopardy"]);
    await place.start();
    const again = await gobby.session();
    assertEquals([again.number, again.signal.aborted], [session.number, false]);
    assertEquals([again.state, session.signal.aborted], ["safe", true]);
    await lock.release();
  },
);

virtualTimeTest(
  "GobbySession is lost if no server comes back, and another is opened for what comes next",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client({ sessionTtlMs: 2000 });
    const lock = await gobby.lock("l");
    await place.stop();
    await clock.eventually("the end of the session", () => lock.session.state === "lost");
    await lock.release();
    await place.start();
    await using second = await gobby.lock("l");
    assert(second.token > lock.token);
  },
);

virtualTimeTest(
  "GobbyWatch gives every event once, goes on from its revision, and says what is gone",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    const target = { kind: "prefix", prefix: "w/", only: "keys" } as const;
    using watch = gobby.watch(target);
    await watch.started();
    for (let count = 0; count < 10; count++) await gobby.put(`w/${count}`, "x");
    const seen: string[] = [];
    const take = async (from: AsyncIterable<{ readonly kind: string }>, most: number) => {
      for await (const event of from) {
        if ("entry" in event) seen.push(JSON.stringify(event.entry).slice(8, 11));
        if (seen.length === most) return;
      }
    };
    await take(watch, 4);
    const { revision } = watch;
    assert(revision !== undefined);
    await take(gobby.watch(target, { from: revision }), 10);
    assertEquals(seen, Array.from({ length: 10 }, (_, count) => `w/${count}`));
    const once = gobby.watch(target, { from: 1, oneShot: true });
    assertEquals((await Array.fromAsync(once)).length, 1);
    const abort = new AbortController();
    const aborted = assertRejects(
      () => Array.fromAsync(gobby.watch(target, { signal: abort.signal })),
      Error,
      "enough",
    );
    abort.abort(new Error("enough"));
    await aborted;
  },
);

virtualTimeTest(
  "GobbyWatch is suspended while its program is slow, and gives all the same everything in order",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    using watch = gobby.watch({ kind: "prefix", prefix: "w/" });
    using unread = gobby.watch({ kind: "prefix", prefix: "w/" });
    await unread.started();
    const first = await watch.started();
    const [rounds, keys] = [60, 100];
    for (let round = 0; round < rounds; round++) {
      const puts = Array.from({ length: keys }, (_, count) => `w/${count}`);
      await gobby.transaction({
        then: puts.map((key) => ({ kind: "put", key, value: `${round}` })),
      });
    }
    assertEquals(watch.revision, first, "nothing was taken");
    let seen = 0;
    for await (const event of watch) {
      assert(event.kind === "keyStored");
      const { key, value } = event.entry;
      assertEquals([value, key], [`${Math.floor(seen / keys)}`, `w/${seen % keys}`]);
      if (++seen === rounds * keys) break;
    }
    // A watch that is suspended when its client is closed ends after what has arrived.
    await gobby.close();
    const left = await Array.fromAsync(unread);
    assert(left.length > 0 && left.length < rounds * keys);
  },
);

virtualTimeTest(
  "GobbyClient.follow() gives the value and each change, through outages, until the client closes",
  async (clock) => {
    await using place = await new Place(clock).start();
    const gobby = place.client();
    await using other = place.client();
    const values: string[] = [];
    const followed = (async () => {
      for await (const entry of gobby.follow("limit")) values.push(entry?.value ?? "none");
    })();
    const seen = (wanted: string) => clock.eventually(wanted, () => values.join(" ") === wanted);
    await seen("none");
    await other.put("limit", "1");
    await other.put("limits", "no");
    await seen("none 1");
    await place.stop();
    await place.start();
    await other.delete("limit");
    await other.put("limit", "2");
    await seen("none 1 none 2");
    await gobby.close();
    await followed;
  },
);

virtualTimeTest(
  "GobbyWatch.revision passes revisions without events, so that another watch can go on after a compaction",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    using watch = gobby.watch({ kind: "key", key: "quiet" });
    await watch.started();
    const { revision } = await gobby.put("a", "1");
    await clock.eventually("that the watch is up to date", () => (watch.revision ?? 0) > revision);
    watch.close();
    await gobby.compact(revision + 1);
    using next = gobby.watch({ kind: "all" }, { from: watch.revision ?? 0 });
    await gobby.put("a", "2");
    const { value } = await next[Symbol.asyncIterator]().next();
    assertEquals(value?.revision, revision + 1);
  },
);

virtualTimeTest("GobbyWatch throws with the oldest revision there is", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const { revision } = await gobby.put("a", "1");
  await gobby.put("a", "2");
  await gobby.compact(revision + 1);
  const error = await assertRejects(
    () => Array.fromAsync(gobby.watch({ kind: "all" }, { from: 1 })),
    CompactedError,
  );
  assertEquals([error.oldest, error.from], [revision + 1, 1]);
});

virtualTimeTest("GobbyClient.elect(), semaphore() and barrier() are the recipes", async (clock) => {
  await using place = await new Place(clock).start();
  const clients = [place.client(), place.client(), place.client()] as const;
  const [one, two, three] = clients;
  const leader = await one.elect("e", { value: "first" });
  assertEquals((await two.get("e"))?.value, "first");
  const next = two.elect("e", { value: "second" });
  await leader.release();
  await using second = await next;
  assertEquals([(await one.get("e"))?.value, second.key], ["second", "e"]);

  const places = await Promise.all([one.semaphore("s", 2), two.semaphore("s", 2)]);
  const third = three.semaphore("s", 2);
  await eventuallyCount(one, "s/@semaphore/", 3);
  let entered = false;
  const entering = third.then(() => entered = true);
  await one.status();
  assertEquals(entered, false);
  await places[0].release();
  await entering;

  const passing = [one.barrier("b", 3), two.barrier("b", 3)];
  await eventuallyCount(three, "b/@barrier/", 2);
  assertEquals(await three.get("b"), undefined);
  await Promise.all([...passing, three.barrier("b", 3)]);
  for (const client of clients) await client.close();
});

virtualTimeTest(
  "GobbyClient: names of semaphores, barriers and elections do not run into each other",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using one = place.client();
    await using two = place.client();
    const held = ["a/b", "a/@semaphore", "a/@semaphore/b", "a@", "a/", "/a", ""];
    for (const name of held) await one.semaphore(name, 1, { deadlineMs: 5000 });
    await using _leader = await one.elect("a");
    await one.put("a/c", "a key of the program");
    await using _permit = await two.semaphore("a", 1, { deadlineMs: 5000 });
    for (const name of held) {
      await assertRejects(() => two.semaphore(name, 1, { deadlineMs: 50 }), OperationError);
    }
    const passing = assertRejects(() => two.barrier("a", 2, { deadlineMs: 500 }), OperationError);
    await assertRejects(() => one.barrier("a/b", 2, { deadlineMs: 200 }), OperationError);
    await passing;
    await Promise.all([one.barrier("a", 2), two.barrier("a", 2)]);
  },
);

async function eventuallyCount(client: GobbyClient, prefix: string, wanted: number) {
  using watch = client.watch({ kind: "prefix", prefix });
  await watch.started();
  const changes = watch[Symbol.asyncIterator]();
  while ((await client.range({ prefix })).count < wanted) await changes.next();
}

virtualTimeTest(
  "GobbyClient warns once while no server answers, and its errors say why",
  async (clock) => {
    await using place = new Place(clock);
    const warnings: string[] = [];
    const warn = (warning: string) => warnings.push(warning);
    await using gobby = place.client({ warn });
    const refused = "Cannot dial box-s1: connection refused";
    await assertRejects(
      () => gobby.put("a", "1", { deadlineMs: 100 }),
      OperationError,
      `no answer in time (${refused}); the operation did not happen`,
    );
    await clock.eventually("a warning", () => warnings.length > 0);
    assertEquals(warnings, [`No server of Gobby answers yet: ${refused}`]);
    await place.start();
    await eventuallyServed(gobby);
    await place.stop();
    await assertRejects(() => gobby.put("a", "1", { deadlineMs: 1500 }), OperationError);
    await clock.eventually("another warning", () => warnings.length === 2);
  },
);

virtualTimeTest("GobbyClient says that a box has no server of this name", async (clock) => {
  await using place = await new Place(clock).start();
  const servers = { other: "box-s1" };
  const { network: transport } = place;
  await using gobby = new GobbyClient({ servers, transport, clock, warn: () => {} });
  await assertRejects(
    () => gobby.put("a", "1", { deadlineMs: 500 }),
    OperationError,
    'box-s1 is up, but "other" does not answer there: it waits for the other boxes, or has another id',
  );
});

virtualTimeTest("GobbyClient says whether what failed may have happened", async (clock) => {
  await using place = new Place(clock);
  await using gobby = place.client({ deadlineMs: 200 });
  const unsent = await assertRejects(() => gobby.put("a", "1"), OperationError);
  assertEquals(unsent.certain, true);
  const abort = new AbortController();
  const asking = assertRejects(() => gobby.get("a", { signal: abort.signal }), Error, "enough");
  abort.abort(new Error("enough"));
  await asking;
  await place.start();
  await eventuallyServed(gobby);
  await place.stop();
  const lost = await assertRejects(() => gobby.put("a", "2"), OperationError);
  assertEquals(lost.certain, false);
  const unread = await assertRejects(() => gobby.get("a"), OperationError);
  assertEquals(unread.certain, true, "a read changes nothing");
  const watched = Array.fromAsync(gobby.watch({ kind: "all" }));
  await gobby.close();
  assertEquals(await watched, []);
  await assertRejects(() => gobby.get("a"), OperationError, "closed");
});

async function eventuallyServed(gobby: GobbyClient): Promise<void> {
  await gobby.put("a", "1", { deadlineMs: 5000 });
}

virtualTimeTest(
  "GobbyClient takes nothing of a store that was lost for something of its successor",
  async (clock) => {
    const lost = await new Place(clock).start();
    await using gobby = lost.client({ sessionTtlMs: 3000 });
    const lock = await gobby.lock("l");
    const { revision, store } = await gobby.status();
    using watch = gobby.watch({ kind: "key", key: "k" });
    await watch.started();
    const next = assertRejects(() => watch[Symbol.asyncIterator]().next(), CompactedError);
    await lost.stop();
    await using place = await new Place(clock, lost.network).start();
    await clock.eventually("the end of the session", () => lock.session.state === "lost");
    await next;
    const status = await gobby.status();
    assert(status.revision > revision && status.store !== store);
    await using again = await gobby.lock("l");
    assert(again.token > lock.token);
    void place;
  },
);

virtualTimeTest(
  "GobbyClient accepts any deadline, and refuses at once what no server could answer",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    for (const deadlineMs of [5000.5, 1e12, Infinity]) {
      assertEquals(await gobby.get("a", { deadlineMs }), undefined);
      await using permit = await gobby.semaphore("s", 1, { deadlineMs });
      await using _lock = await gobby.lock("l", { waitMs: deadlineMs });
      assert(!permit.signal.aborted);
    }
    for (const maxAgeMs of [0.5, Infinity]) {
      assertEquals((await gobby.get("a", { stale: true, maxAgeMs })).entry, undefined);
    }
    await assertRejects(() => gobby.get("a", { deadlineMs: NaN }), TypeError, "NaN");
    assertThrows(() => gobby.watch({ kind: "all" }, { from: 0 }), TypeError, "from");
    assertThrows(() => gobby.watch({ kind: "key", key: "" }), TypeError, "target.key");
    await assertRejects(() => gobby.semaphore("s", 0), RangeError, "n is 0");
    await assertRejects(() => gobby.barrier("b", NaN), RangeError, "n is NaN");
    await place.stop();
    await assertRejects(() => gobby.get("a", { deadlineMs: -1 }), OperationError, "in time");
  },
);

virtualTimeTest(
  "GobbyClient says soon that something is too long for any server",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client({ deadlineMs: 60_000 });
    const long = "x".repeat(2_000_000);
    const longerThanLine = "x".repeat(lineBytesMax + 1);
    const calls = [
      ...[long, longerThanLine].flatMap((text) => [
        () => gobby.put("a", text),
        () => gobby.get(text),
        () => gobby.lock(text),
      ]),
      () => gobby.get(longerThanLine, { stale: true }),
    ];
    for (const call of calls) {
      const error = await assertRejects(call, OperationError, "expected at most");
      assert(error.certain);
    }
    // A stale read that reaches a server is answered: no such key exists.
    assertEquals((await gobby.get(long, { stale: true })).entry, undefined);
    const watch = gobby.watch({ kind: "prefix", prefix: long });
    await assertRejects(() => watch.started(), RangeError, "keyLength");
    assertEquals(await gobby.get("a"), undefined);
  },
);

virtualTimeTest(
  "GobbyClient carries out what it was told, whatever the program changes afterwards",
  async (clock) => {
    await using place = await new Place(clock).start();
    await using gobby = place.client();
    const step = { kind: "put" as const, key: "a", value: "" };
    const puts = ["1", "2", "3"].map((value) => {
      Object.assign(step, { key: `k/${value}`, value });
      return gobby.transaction({ then: [step] });
    });
    await Promise.all(puts);
    const found = await Array.fromAsync(gobby.prefix(""), ({ key, value }) => [key, value]);
    assertEquals(found, [["k/1", "1"], ["k/2", "2"], ["k/3", "3"]]);
  },
);

virtualTimeTest("GobbyClient reads from the master with stale: false", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  await gobby.put("k", "1");
  assertEquals((await gobby.get("k", { stale: false }))?.value, "1");
  assertEquals("ageMs" in await gobby.range({ prefix: "" }, { stale: false }), false);
});

virtualTimeTest("GobbyWatch.position continues inside a revision", async (clock) => {
  await using place = await new Place(clock).start();
  await using gobby = place.client();
  const keys = [..."abcdef"];
  const start = (await gobby.status()).revision + 1;
  for (const three of [keys.slice(0, 3), keys.slice(3)]) {
    await gobby.transaction({ then: three.map((key) => ({ kind: "put", key, value: "" })) });
  }
  for (const size of [1, 2, 3]) {
    const seen: string[] = [];
    let from = { revision: start, yielded: 0 };
    while (seen.length < keys.length) {
      const watch = gobby.watch({ kind: "prefix", prefix: "" }, { from });
      for await (const event of watch) {
        if (event.kind === "keyStored" && seen.push(event.entry.key) % size === 0) break;
      }
      from = watch.position ?? from;
      if (seen.length % 3 === 0) assertEquals(watch.revision, from.revision);
      else assertThrows(() => watch.revision, RangeError, "watch.position");
    }
    assertEquals(seen, keys);
  }
});
