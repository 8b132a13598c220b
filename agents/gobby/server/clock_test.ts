import { assertEquals } from "@std/assert";
import { type Random, randomInteger, seededRandom } from "../../../core/random.ts";
import type { TimedOperation } from "../machine/deadlines.ts";
import {
  beginDeadline,
  endDeadline,
  followEvent,
  nameOf,
  newClock,
  nextDue,
  prolong,
  putBack,
  sessionName,
  takeDue,
} from "./clock.ts";

function sessionDeadline(session: number, ms: number): TimedOperation {
  return { ms, operation: { kind: "expireSession", session, renewal: 0, term: 1 } };
}

Deno.test("server_clock takes what is due, the earliest first, and at most so many", () => {
  const clock = newClock();
  for (const [session, ms] of [[1, 30], [2, 10], [3, 20]] as const) {
    beginDeadline(clock, sessionDeadline(session, ms), 100);
  }
  assertEquals(nextDue(clock), 110);
  assertEquals(takeDue(clock, 109, 9), []);
  assertEquals(takeDue(clock, 120, 1), ["session 2"]);
  assertEquals(takeDue(clock, 120, 9), ["session 3"]);
  assertEquals(nextDue(clock), 130);
});

Deno.test("server_clock lets a prolonged deadline wait for its new time", () => {
  const clock = newClock();
  beginDeadline(clock, sessionDeadline(1, 30), 0);
  const timed = clock.timed.get(sessionName(1));
  if (timed !== undefined) prolong(timed, 20);
  assertEquals(takeDue(clock, 30, 9), []);
  assertEquals(nextDue(clock), 50);
  assertEquals(takeDue(clock, 50, 9), ["session 1"]);
});

Deno.test("server_clock times again what was taken and put back", () => {
  const clock = newClock();
  beginDeadline(clock, sessionDeadline(1, 30), 0);
  assertEquals(takeDue(clock, 30, 9), ["session 1"]);
  const timed = clock.timed.get(sessionName(1));
  if (timed !== undefined) prolong(timed, 31);
  putBack(clock, "session 1");
  putBack(clock, "session 1");
  assertEquals(takeDue(clock, 60, 9), []);
  assertEquals(takeDue(clock, 61, 9), ["session 1"]);
  assertEquals(takeDue(clock, 99, 9), []);
});

Deno.test("server_clock begins and ends deadlines as events say", () => {
  const clock = newClock();
  const at = { term: 3, now: 0 };
  const entry = {
    key: "a",
    value: "",
    createRevision: 2,
    modifyRevision: 2,
    version: 1,
    session: null,
    ttlMs: 5,
  };
  followEvent(clock, { kind: "keyStored", revision: 2, entry }, at);
  const waiting = { key: "l", session: 1, ticket: 3, mode: "exclusive" as const };
  followEvent(clock, { kind: "waitBegun", revision: 3, ...waiting, waitMs: 7 }, at);
  followEvent(
    clock,
    { kind: "sessionOpened", revision: 4, session: 4, client: "c", ttlMs: 100 },
    at,
  );
  followEvent(clock, { kind: "lockDelayBegun", revision: 5, key: "l", token: 1, delayMs: 9 }, at);
  assertEquals([...clock.timed.keys()], ["key a", "wait 3", "session 4", "delay l"]);
  assertEquals(clock.timed.get("session 4")?.operation, {
    kind: "expireSession",
    session: 4,
    renewal: 0,
    term: 3,
  });
  followEvent(clock, { kind: "keyStored", revision: 6, entry: { ...entry, ttlMs: null } }, at);
  followEvent(clock, {
    kind: "waitEnded",
    revision: 7,
    key: "l",
    session: 1,
    ticket: 3,
    how: "cancelled",
  }, at);
  followEvent(clock, { kind: "sessionEnded", revision: 8, session: 4, how: "closed" }, at);
  followEvent(clock, { kind: "lockDelayEnded", revision: 9, key: "l", token: 1 }, at);
  assertEquals(clock.timed.size, 0);
  assertEquals(takeDue(clock, 1000, 9), []);
});

/** Random steps to test a clock with: a time, a session, a duration and an action. */
function* ticks(
  random: Random,
): Generator<[now: number, session: number, ms: number, act: number]> {
  let now = 0;
  for (let step = 0; step < 2000; step++) {
    now += randomInteger(random, 0, 20);
    yield [
      now,
      randomInteger(random, 1, 20),
      randomInteger(random, 1, 200),
      randomInteger(random, 0, 3),
    ];
  }
}

Deno.test("server_clock agrees with one that looks at everything, and does not grow for ever", () => {
  const clock = newClock();
  const plain = new Map<string, { at: number; ms: number }>();
  for (const [now, session, ms, act] of ticks(seededRandom(7n))) {
    const name = sessionName(session);
    if (act === 0) {
      beginDeadline(clock, sessionDeadline(session, ms), now);
      plain.set(name, { at: now + ms, ms });
    } else if (act === 1) {
      endDeadline(clock, name);
      plain.delete(name);
    } else if (act === 2) {
      const [timed, known] = [clock.timed.get(name), plain.get(name)];
      if (timed !== undefined) prolong(timed, now);
      if (known !== undefined) known.at = Math.max(known.at, now + known.ms);
    }
    const due = takeDue(clock, now, Infinity);
    const wanted = [...plain].filter(([, { at }]) => at <= now).map(([known]) => known);
    assertEquals(due.toSorted(), wanted.toSorted());
    for (const each of due) {
      endDeadline(clock, each);
      plain.delete(each);
    }
    assertEquals(clock.heap.length <= 3 * clock.timed.size + 65, true);
  }
});

Deno.test("server_clock forgets what ended before it was due, and takes the rest in order", () => {
  const clock = newClock();
  const left: [ms: number, name: string][] = [];
  for (let session = 1; session <= 1000; session++) {
    const ms = session * 7919 % 10_007;
    beginDeadline(clock, sessionDeadline(session, ms), 0);
    if (session % 20 === 0) left.push([ms, sessionName(session)]);
    else endDeadline(clock, sessionName(session));
    assertEquals(clock.heap.length <= 2 * clock.timed.size + 67, true);
  }
  left.sort(([a], [b]) => a - b);
  assertEquals(takeDue(clock, 20_000, 99), left.map(([, name]) => name));
  // The same moment is in the heap once, however often it was set.
  for (let time = 0; time < 1000; time++) {
    endDeadline(clock, "session 1");
    beginDeadline(clock, sessionDeadline(1, 500), 0);
  }
  assertEquals(clock.heap.length < 200, true);
});

Deno.test("server_clock counts the keys that it times", () => {
  const clock = newClock();
  const key = { ms: 50, operation: { kind: "expireKey", key: "a", modifyRevision: 1 } } as const;
  const counts = [
    () => beginDeadline(clock, key, 0),
    () => beginDeadline(clock, key, 0),
    () => beginDeadline(clock, sessionDeadline(1, 50), 0),
    () => endDeadline(clock, "session 1"),
    () => endDeadline(clock, "key a"),
    () => endDeadline(clock, "key a"),
  ].map((act) => (act(), clock.keys));
  assertEquals(counts, [1, 1, 1, 1, 0, 0]);
});

Deno.test("server_clock stops a wait whose lock is granted", () => {
  const clock = newClock();
  const at = { term: 1, now: 0 };
  const lock = { key: "l", session: 1, mode: "exclusive" } as const;
  followEvent(clock, { kind: "waitBegun", revision: 7, ...lock, ticket: 7, waitMs: 50 }, at);
  const granted = { kind: "lockGranted", revision: 8, token: 8, ...lock } as const;
  followEvent(clock, { ...granted, ticket: null }, at);
  assertEquals([...clock.timed.keys()], ["wait 7"]);
  followEvent(clock, { ...granted, ticket: 7 }, at);
  assertEquals([...clock.timed.keys()], []);
});

Deno.test("nameOf() names what is timed, and nothing else", () => {
  assertEquals(nameOf({ kind: "cancelWait", key: "l", ticket: 3 }), "wait 3");
  assertEquals(nameOf({ kind: "get", key: "l" }), undefined);
});
