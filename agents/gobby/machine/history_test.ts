import { assert, assertEquals } from "@std/assert";
import { type GobbyEvent, gobbyEvent } from "./event.ts";
import { eventOverhead, eventsSince, jsonLengthAtMost } from "./history.ts";
import type { EventTarget } from "./operation.ts";
import { longest, Trial } from "../../../tests/rigs/gobby_trial.ts";

const all = { kind: "all" } as const;

function read(trial: Trial, target: EventTarget, from = 1, limit = 100): GobbyEvent[] {
  return trial.get("events", { kind: "events", target, from, limit }).events;
}

const brief = (events: readonly GobbyEvent[]) =>
  events.map(({ revision, kind }) => `${revision} ${kind}`);

Deno.test("gobby: events tell all that happened, in order, and nothing of what was refused or read", () => {
  const trial = new Trial();
  const session = trial.open("c1");
  const token = trial.lock(session, "l");
  trial.put("a", "1", session);
  trial.ask({ kind: "get", key: "a" });
  trial.ask({ kind: "put", key: "a", value: "2", ifRevision: 1 });
  trial.ask({ kind: "delete", key: "nothing" });
  trial.ask({ kind: "release", key: "l", token });
  trial.ask({ kind: "delete", key: "a" });
  const entry = { key: "a", value: "1", createRevision: 3, modifyRevision: 3, version: 1 };
  assertEquals(read(trial, all), [
    { kind: "sessionOpened", revision: 1, session, client: "c1", ttlMs: 10_000 },
    {
      kind: "lockGranted",
      revision: 2,
      key: "l",
      session,
      token,
      mode: "exclusive",
      ticket: null,
    },
    { kind: "keyStored", revision: 3, entry: { ...entry, session, ttlMs: null } },
    { kind: "lockReleased", revision: 4, key: "l", session, token, how: "released" },
    { kind: "keyDeleted", revision: 5, key: "a", how: "deleted" },
  ]);
});

Deno.test("gobby: events can be asked for by key, by prefix and by session", () => {
  const trial = new Trial();
  const [one, two] = [trial.open(), trial.open()];
  trial.put("a", "", one);
  trial.put("ab", "");
  trial.lock(two, "a");
  trial.put("b", "");
  trial.ask({ kind: "delete", key: "b" });
  const events = (target: EventTarget) => brief(read(trial, target));
  assertEquals(events({ kind: "key", key: "a" }), ["3 keyStored", "5 lockGranted"]);
  assertEquals(events({ kind: "key", key: "a", only: "keys" }), ["3 keyStored"]);
  assertEquals(events({ kind: "key", key: "b", only: "keys" }), ["6 keyStored", "7 keyDeleted"]);
  assertEquals(events({ kind: "prefix", prefix: "a", only: "locks" }), ["5 lockGranted"]);
  assertEquals(events({ kind: "prefix", prefix: "a" }), [
    "3 keyStored",
    "4 keyStored",
    "5 lockGranted",
  ]);
  assertEquals(events({ kind: "prefix", prefix: "" }).length, 5);
  assertEquals(events({ kind: "session", session: one }), ["1 sessionOpened", "3 keyStored"]);
  assertEquals(events({ kind: "session", session: two }), ["2 sessionOpened", "5 lockGranted"]);
});

Deno.test("gobby: a page of events ends with a whole revision, and the next one begins there", () => {
  const trial = new Trial();
  trial.put("a", "");
  const puts = ["b", "c", "d"].map((key) => ({ kind: "put" as const, key, value: "" }));
  trial.ask({ kind: "transaction", if: [], then: puts, else: [] });
  trial.put("e", "");
  const page = (from: number, limit: number) => {
    const answer = trial.get("events", { kind: "events", target: all, from, limit });
    return [answer.events.length, answer.next];
  };
  assertEquals(page(1, 1), [1, 2]);
  assertEquals(page(1, 2), [4, 3]);
  assertEquals(page(2, 1), [3, 3]);
  assertEquals(page(3, 1), [1, 4]);
  assertEquals(page(4, 1), [0, 4]);
  assertEquals(page(9, 1), [0, 9], "a revision to come is waited for");
});

Deno.test("gobby: a page of events has whole revisions, and is no longer than an answer may be", () => {
  const page = (answerLength: number) => {
    const trial = new Trial({ answerLength });
    for (const key of ["a", "b"]) trial.put(key, "v");
    const then = ["c", "d"].map((key) => ({ kind: "put" as const, key, value: "v" }));
    trial.ask({ kind: "transaction", if: [], then, else: [] });
    return trial.get("events", { kind: "events", target: all, from: 1, limit: 100 });
  };
  // Each event has a comma or bracket after it, and the list one before.
  const lengthOf = (count: number) => JSON.stringify(page(1000).events.slice(0, count)).length - 1;
  const length = lengthOf(2);
  for (const each of [length, lengthOf(3)]) {
    assertEquals([page(each).events.length, page(each).next], [2, 3]);
  }
  assertEquals([page(length - 1).events.length, page(length - 1).next], [1, 2]);
});

Deno.test("gobby: a reader skips a revision that is too long for an answer", () => {
  const trial = new Trial();
  trial.put("a", "v".repeat(200));
  trial.put("b", "");
  const asked = { target: all, from: 1, limit: 9, lengthMax: 200 };
  const compacted = { kind: "refused", why: "compacted", from: 1, oldest: 2 } as const;
  assertEquals(eventsSince(trial.state, asked), compacted);
  assertEquals(eventsSince(trial.state, { ...asked, from: 2 }).kind, "events");
});

Deno.test("gobby: a key's events go on where they were, whatever happens to others in between", () => {
  const trial = new Trial();
  const target = { kind: "key", key: "a" } as const;
  let next = 1;
  const values: string[] = [];
  for (let round = 0; round < 20; round++) {
    trial.put(round % 3 === 0 ? "a" : "b", `${round}`);
    if (round % 4 !== 0) continue;
    const answer = trial.get("events", { kind: "events", target, from: next, limit: 1 });
    next = answer.next;
    for (const event of answer.events) {
      if (event.kind === "keyStored") values.push(event.entry.value);
    }
  }
  const rest = read(trial, target, next);
  for (const event of rest) if (event.kind === "keyStored") values.push(event.entry.value);
  assertEquals(values, ["0", "3", "6", "9", "12", "15", "18"]);
});

Deno.test("gobby: a read of compacted events is refused with the oldest revision left", () => {
  const trial = new Trial();
  for (const key of ["a", "b", "c", "d"]) trial.put(key, "");
  assertEquals(trial.ask({ kind: "compact", revision: 3 }), { kind: "compacted", oldest: 3 });
  const events = { kind: "events", target: all, limit: 100 } as const;
  const compacted = { kind: "refused", why: "compacted", from: 2, oldest: 3 } as const;
  assertEquals(trial.ask({ ...events, from: 2 }), compacted);
  assertEquals(brief(read(trial, all, 3)), ["3 keyStored", "4 keyStored"]);
  assertEquals(trial.ask({ kind: "compact", revision: 1 }), { kind: "compacted", oldest: 3 });
  assertEquals(trial.ask({ kind: "compact", revision: 5 }), { kind: "compacted", oldest: 5 });
  assertEquals(read(trial, all, 5), []);
  const future = { kind: "refused", why: "future", wanted: 6, revision: 4 } as const;
  assertEquals(trial.ask({ kind: "compact", revision: 6 }), future);
  trial.put("e", "");
  assertEquals(brief(read(trial, all, 5)), ["5 keyStored"]);
});

Deno.test("gobby: a reader that has missed no event of its own goes on after a compaction", () => {
  const trial = new Trial({ historyEvents: 8 });
  for (const key of ["a", "b", "b", "b"]) trial.put(key, "");
  trial.ask({ kind: "compact", revision: 5 });
  const target = { kind: "key", key: "a" } as const;
  const events = (from: number) => trial.ask({ kind: "events", target, from, limit: 9 });
  const compacted = { kind: "refused", why: "compacted", from: 1, oldest: 5 } as const;
  assertEquals(events(1), compacted);
  assertEquals(events(2), { kind: "events", events: [], next: 5 });
  const { events: count } = trial.get("status", { kind: "status" });
  assertEquals(count, 0);
  // Once there is no more room for compacted events, nothing shows what a reader has missed.
  for (let put = 0; put < 5; put++) trial.put("b", "");
  assertEquals(events(2), { ...compacted, from: 2 });
  assertEquals(events(5).kind, "events");
});

Deno.test("gobby: a reader of a key that no compacted event concerns goes on from the very first of them", () => {
  const trial = new Trial();
  for (const key of ["b", "b"]) trial.put(key, "");
  trial.ask({ kind: "compact", revision: 3 });
  const asked = { kind: "events", target: { kind: "key", key: "a" }, from: 1, limit: 9 } as const;
  assertEquals(trial.ask(asked), { kind: "events", events: [], next: 3 });
});

Deno.test("gobby: a history that is full forgets its oldest revisions, whole ones", () => {
  const trial = new Trial({ historyEvents: 16 });
  const puts = ["b", "c", "d"].map((key) => ({ kind: "put" as const, key, value: "" }));
  for (let round = 0; round < 5; round++) {
    trial.ask({ kind: "transaction", if: [], then: puts, else: [] });
  }
  assertEquals(trial.state.history.oldest, 1);
  trial.ask({ kind: "transaction", if: [], then: puts, else: [] });
  assertEquals(trial.state.history.oldest, 3);
  assertEquals(trial.state.history.events.length, 12);
});

Deno.test("gobby: a history that is full forgets its compacted events first, and then perhaps no others", () => {
  const trial = new Trial({ historyEvents: 8 });
  for (let count = 0; count < 8; count++) trial.put("a", "");
  trial.ask({ kind: "compact", revision: 2 });
  trial.put("a", "");
  assertEquals(read(trial, all, 2).length, 8);
});

Deno.test("gobby: a history with one event too many forgets an eighth of them", () => {
  // Each event has 20 characters.
  for (const limits of [{ historyEvents: 8 }, { historyLength: 160 }]) {
    const trial = new Trial(limits);
    for (let count = 0; count < 8; count++) trial.put("a", "123");
    assertEquals(trial.state.history.oldest, 1);
    trial.put("a", "123");
    assertEquals(trial.state.history.oldest, 3);
  }
});

Deno.test("gobby: an operation on many keys has as few revisions as answers can tell", () => {
  const revisions = (revisionLength: number) => {
    const trial = new Trial({ revisionLength });
    for (const key of ["a", "b", "c", "d", "e"]) trial.put(key, "");
    trial.ask({ kind: "deleteRange", range: { prefix: "" }, limit: 9 });
    return trial.state.history.events.slice(5).map(({ revision }) => revision);
  };
  const each = 2 * (eventOverhead + JSON.stringify("a").length);
  assertEquals(revisions(2 * each), [6, 6, 7, 7, 8]);
  assertEquals(revisions(2 * each - 1), [6, 7, 8, 9, 10]);
});

Deno.test("gobby: a history that is too long forgets, even all of it", () => {
  const trial = new Trial({ historyLength: 100 });
  trial.put("a", "v".repeat(83));
  assertEquals(trial.state.history.oldest, 1);
  trial.put("a", "v".repeat(84));
  assertEquals([trial.state.history.oldest, trial.state.history.events.length], [3, 0]);
  assertEquals(trial.ask({ kind: "events", target: all, from: 2, limit: 9 }).kind, "refused");
  trial.put("a", "");
  assertEquals(brief(read(trial, all, 3)), ["3 keyStored"]);
  assert(trial.state.history.length < 100);
});

Deno.test("jsonLengthAtMost() is no less than the length of the longest events, and not ten times too much", () => {
  for (const length of [0, 1, 100]) {
    const all = gobbyEvent.options.map((each) => gobbyEvent.parse(longest(each, length)));
    assertEquals(all.length, 12);
    for (const events of [[], all, ...all.map((event) => [event])]) {
      const exact = JSON.stringify(events).length;
      const most = jsonLengthAtMost(events);
      assert(
        exact <= most && most <= 10 * exact,
        `${exact} and ${most}: ${JSON.stringify(events)}`,
      );
    }
  }
});
