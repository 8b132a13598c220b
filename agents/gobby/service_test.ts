import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import type { Json } from "../../core/data/data.ts";
import { lengths, lengthsOf } from "../../core/data/lengths.ts";
import { builtInMachines } from "../machines.ts";
import { shortAnswerLength, shortResults } from "./answers.ts";
import { gobbyLimits } from "./machine/limits.ts";
import { type GobbyOperation, isForClients } from "./machine/operation.ts";
import { gobbyResult } from "./machine/result.ts";
import { longest } from "../../tests/rigs/gobby_trial.ts";
import { gobbyRules } from "./rules.ts";
import { gobbyService, makeGobbyService } from "./service.ts";
import {
  type ServiceAnswer,
  serviceAnswer,
  type ServiceCall,
  type ServiceResult,
  serviceResult,
} from "./service_operation.ts";

/** A service in the term of a first master. */
function begun(service = gobbyService) {
  const state = service.initial();
  const apply = (operation: Json): ServiceResult =>
    serviceResult.parse(service.apply(state, operation));
  const batch = (...calls: ServiceCall[]): ServiceResult =>
    apply({ kind: "batch", term: 1, calls });
  assertEquals(apply({ kind: "beginTerm", master: "s1" }), {
    kind: "termBegun",
    term: 1,
    revision: 1,
    place: 1,
  });
  return { apply, batch };
}

const own = (operation: GobbyOperation): ServiceCall => ({ kind: "own", operation });
const openSeat = (client: string): ServiceCall => ({ kind: "open", client });
const put = (key: string, value: string): GobbyOperation => ({ kind: "put", key, value });
const get = (key: string): GobbyOperation => ({ kind: "get", key });

function request(request: number, operation: GobbyOperation, seat = 1): ServiceCall {
  return { kind: "request", client: "c", seat, request, operation };
}

function answersOf(result: ServiceResult) {
  assert(result.kind === "batch");
  return result.answers;
}

const stored = (revision: number, version: number, repeated = false): ServiceAnswer => ({
  kind: "done",
  result: { kind: "stored", revision, version },
  repeated,
});

Deno.test("gobby_service is a built-in machine", () => {
  assertEquals(builtInMachines.get("gobby_service"), gobbyService);
  assert(gobbyService.isRead({ kind: "deadlines", term: 1, skip: 0 }));
  assert(gobbyService.isRead({ kind: "events", target: { kind: "all" }, from: 1, limit: 1 }));
  assert(!gobbyService.isRead({ kind: "batch", term: 1, calls: [] }));
});

Deno.test("gobby_service tells what a batch has changed, and between which revisions", () => {
  const { batch } = begun();
  assertEquals(batch(own(put("a", "1")), own(get("a"))), {
    kind: "batch",
    answers: [
      stored(2, 1),
      {
        kind: "done",
        result: {
          kind: "entry",
          revision: 2,
          entry: {
            key: "a",
            value: "1",
            createRevision: 2,
            modifyRevision: 2,
            version: 1,
            session: null,
            ttlMs: null,
          },
        },
        repeated: false,
      },
    ],
    before: 1,
    after: 2,
    place: 2,
    events: [{
      kind: "keyStored",
      revision: 2,
      entry: {
        key: "a",
        value: "1",
        createRevision: 2,
        modifyRevision: 2,
        version: 1,
        session: null,
        ttlMs: null,
      },
    }],
  });
});

Deno.test("gobby_service does nothing for a master that was deposed", () => {
  const { apply, batch } = begun();
  apply({ kind: "beginTerm", master: "s2" });
  const deposed = { kind: "deposed" as const, term: 2, master: "s2" };
  assertEquals(batch(own(put("a", "1"))), deposed);
  assertEquals(apply({ kind: "deadlines", term: 1, skip: 0 }), deposed);
  assertEquals(apply({ kind: "batch", term: 3, calls: [own(put("a", "1"))] }), deposed);
  const later = apply({ kind: "batch", term: 2, calls: [own(get("a"))] });
  assertEquals(answersOf(later), [{
    kind: "done",
    result: { kind: "entry", revision: 2, entry: null },
    repeated: false,
  }]);
});

Deno.test("gobby_service carries a request out once, however often it comes", () => {
  const { batch } = begun();
  assertEquals(answersOf(batch(openSeat("c"), openSeat("c"))), [
    { kind: "opened", seat: 1 },
    { kind: "opened", seat: 1 },
  ]);
  const again = batch(request(1, put("a", "1")), request(1, put("a", "1")));
  assertEquals(answersOf(again), [stored(2, 1), stored(2, 1, true)]);
  assertEquals(answersOf(batch(request(1, put("a", "1")))), [stored(2, 1, true)]);
  assertEquals(answersOf(batch(request(2, put("a", "2")), request(1, put("a", "1")))), [
    stored(3, 2),
    { kind: "stale" },
  ]);
});

Deno.test("gobby_service refuses a seat that it does not know, and gives none twice", () => {
  const { batch } = begun();
  batch(openSeat("b"), openSeat("c"));
  assertEquals(answersOf(batch(request(1, put("a", "1")))), [{ kind: "expired" }]);
  assertEquals(answersOf(batch(request(1, put("a", "1"), 2))), [stored(2, 1)]);
});

Deno.test("gobby_service reads whatever number a read has, and remembers nothing of it", () => {
  const { batch } = begun();
  batch(openSeat("c"), request(5, put("a", "1")));
  const [late] = answersOf(batch(request(3, get("a"))));
  assertEquals(late?.kind, "done");
  assertEquals(answersOf(batch(request(5, put("a", "1")))), [stored(2, 1, true)]);
});

Deno.test("gobby_service leaves the rest of a batch when the answers get long", () => {
  const { batch } = begun();
  const value = "x".repeat((lengths.operation - lengths.answer) / 2);
  batch(own(put("a", value)));
  const result = batch(...Array.from({ length: 9 }, () => own(get("a"))), own(put("b", "1")));
  assert(result.kind === "batch");
  assertEquals(result.answers.length, 2);
  assertEquals([result.before, result.after], [2, 2]);
});

Deno.test("gobby_service knows how long the answers are that have no text in them", () => {
  const short = gobbyResult.options.filter((each) =>
    each instanceof z.ZodObject && shortResults.has(each.shape.kind.value)
  );
  assertEquals(short.length, shortResults.size);
  const lengths = short.map((each) => {
    const answer = { kind: "done", result: longest(each, 100), repeated: false };
    return JSON.stringify(serviceAnswer.parse(answer)).length;
  });
  assert(Math.max(...lengths) <= shortAnswerLength, `${lengths}`);
});

// No entry of today's limits is so long.
const withoutLimits = makeGobbyService({
  limits: { ...gobbyLimits, keyLength: 1e6, valueLength: 1e6, revisionLength: 1e6 },
});

Deno.test("gobby_service says of an answer that is too long that it was carried out", () => {
  const answersWith = (length: number) => {
    const { batch } = begun(withoutLimits);
    batch(own(put("a", "x".repeat(length))));
    return answersOf(batch(own(get("a")), own(put("b", "1"))));
  };
  const room = lengths.answer - JSON.stringify(answersWith(0)[0]).length;
  const kinds = [room, room + 1].map((length) => answersWith(length).map(({ kind }) => kind));
  // The longest answer leaves no room for another one.
  assertEquals(kinds, [["done"], ["tooLong", "done"]]);
});

Deno.test("gobby_service leaves out events that are too long to be told with a batch", () => {
  const value = "x".repeat(60_000);
  const told = (keys: string, ...more: ServiceCall[]) => {
    const { batch } = begun();
    batch(own(put("a", value)));
    const result = batch(...[...keys].map((key) => own(put(key, value))), ...more);
    assert(result.kind === "batch" && JSON.stringify(result).length < lengths.operation);
    return [result.answers.length, result.events?.length];
  };
  assertEquals(told("bcd"), [3, 3]);
  assertEquals(told("bcd", own(get("a"))), [4, undefined]);
  assertEquals(told("bcde"), [4, undefined]);
});

Deno.test("gobby_service tells all events of a batch, even compacted ones, unless some are lost", () => {
  const eventsWith = (operation: GobbyOperation) => {
    const { batch } = begun();
    const result = batch(own(put("a", "1")), own(put("a", "2")), own(operation));
    return result.kind === "batch" ? result.events?.length : undefined;
  };
  assertEquals(eventsWith({ kind: "compact", revision: 4 }), 2);
  assertEquals(eventsWith({ kind: "raise", revision: 9 }), undefined);
});

Deno.test("gobby_service tells the events of a batch that are the first in its history", () => {
  const { batch } = begun();
  batch(own({ kind: "raise", revision: 9 }));
  const result = batch(own(put("a", "1")));
  assertEquals(result.kind === "batch" && result.events?.length, 1);
});

Deno.test("gobby_service keeps the sessions when another master begins its term", () => {
  const { apply, batch } = begun();
  batch(own({ kind: "openSession", client: "c", ttlMs: 5000 }));
  apply({ kind: "beginTerm", master: "s2" });
  const calls = [own({ kind: "getSession", session: 2 })];
  const [answer] = answersOf(apply({ kind: "batch", term: 2, calls }));
  assertEquals(answer?.kind === "done" && answer.result.kind, "session");
});

Deno.test("gobby_service lets the revisions of a new store begin above those of an earlier one", () => {
  const service = gobbyService.initial();
  const revisions = [Date.UTC(2026, 0, 1, 0, 0, 1), Date.UTC(2027)].map((wallNow) => {
    const first = gobbyRules.firstRevision(wallNow);
    return Object(gobbyService.apply(service, { kind: "beginTerm", master: "s1", first })).revision;
  });
  // 100,000 for each second since 2026. The second master finds the store of the first one.
  assertEquals(revisions, [100_001, 100_002]);
});

Deno.test("gobby_service reads deadlines by pages, each of which fits", () => {
  const { apply, batch } = begun();
  const keys = Array.from({ length: 200 }, (_, index) => String(index).padStart(1000, "k"));
  for (let index = 0; index < keys.length; index += 20) {
    batch(
      ...keys.slice(index, index + 20).map((key) => own({ kind: "put", key, value: "", ttlMs: 5 })),
    );
  }
  const found: string[] = [];
  let pages = 0;
  for (let skip: number | null = 0; skip !== null; pages++) {
    const page: ServiceResult = apply({ kind: "deadlines", term: 1, skip });
    assert(page.kind === "deadlines");
    assert(JSON.stringify(page).length < lengths.answer);
    for (const { ms, operation } of page.deadlines) {
      assertEquals(ms, 5);
      if (operation.kind === "expireKey") found.push(operation.key);
    }
    skip = page.next;
  }
  assertEquals(pages, 2);
  assertEquals(found, keys);
});

Deno.test("gobby_service counts the commas between the deadlines of a page", () => {
  const tight = lengthsOf(30_000);
  const { apply, batch } = begun(makeGobbyService({ lengths: tight }));
  for (let key = 0; key < 100; key++) {
    batch(own({ kind: "put", key: `${key}`, value: "", ttlMs: 5 }));
  }
  const page = apply({ kind: "deadlines", term: 1, skip: 0 });
  assert(page.kind === "deadlines" && page.next !== null);
  assert(JSON.stringify(page.deadlines).length <= tight.page + 1);
});

Deno.test("gobby_service reads a deadline that is longer than a page by itself", () => {
  const { apply, batch } = begun(withoutLimits);
  const key = "k".repeat(lengths.page);
  batch(...[key, "l"].map((key) => own({ kind: "put", key, value: "", ttlMs: 5 })));
  const page = apply({ kind: "deadlines", term: 1, skip: 0 });
  assert(page.kind === "deadlines");
  assertEquals([page.deadlines.length, page.next], [1, 1]);
});

Deno.test("gobby_service reads events, or says that they are no longer kept", () => {
  const { apply, batch } = begun();
  batch(own(put("a", "1")), own({ kind: "compact", revision: 2 }));
  const target = { kind: "all" };
  const events = apply({ kind: "events", target, from: 2, limit: 9 });
  assert(events.kind === "events");
  assertEquals([events.events.length, events.next], [1, 3]);
  assertEquals(apply({ kind: "events", target, from: 1, limit: 9 }), {
    kind: "refused",
    why: "compacted",
    from: 1,
    oldest: 2,
  });
});

Deno.test("isForClients() keeps clients from what the master's clock decides", () => {
  assert(isForClients(put("a", "1")));
  assert(isForClients({ kind: "closeSession" }));
  for (const kind of ["beginTerm", "expireSession", "expireKey", "endLockDelay"] as const) {
    assert(!isForClients({ kind }));
  }
});

Deno.test("gobby_service keeps the first name that it is given, and tells it", () => {
  const { apply, batch } = begun();
  const name = (store: string) => {
    const begun = apply({ kind: "beginTerm", master: "s1", store });
    return begun.kind === "termBegun" ? begun.store : undefined;
  };
  assertEquals([name("first"), name("second")], ["first", "first"]);
  const status = apply({ kind: "batch", term: 3, calls: [own({ kind: "status" })] });
  assertEquals(
    Reflect.get(Object(Reflect.get(Object(answersOf(status)[0]), "result")), "store"),
    "first",
  );
  assertEquals(batch().kind, "deposed");
});

Deno.test("gobby_service from a backup keeps its keys, ends all sessions, and goes on above lost revisions", () => {
  const { apply, batch } = begun();
  const lock = (session: number): GobbyOperation => (
    { kind: "acquire", session, key: "l", mode: "exclusive", waitMs: 0, lockDelayMs: 0 }
  );
  const session = (client: string): GobbyOperation => ({
    kind: "openSession",
    client,
    ttlMs: 5000,
  });
  batch(own(session("old")), own(lock(2)), own(put("a", "1")));
  apply({ kind: "beginTerm", master: "s1", store: "old" });
  const restored = { kind: "beginTerm", master: "r", store: "new", first: 1000, restored: true };
  const begunAnew = apply(restored);
  assert(begunAnew.kind === "termBegun" && begunAnew.store === "new" && begunAnew.revision > 1000);
  const { revision } = begunAnew;
  const answers = answersOf(apply({
    ...{ kind: "batch", term: 3 },
    calls: [own({ kind: "getSession", session: 2 }), own(session("new")), own(lock(revision + 1))],
  }));
  const results = answers.map((answer) =>
    answer.kind === "done" ? answer.result.kind : answer.kind
  );
  assertEquals(results, ["refused", "session", "acquired"]);
  const [got] = answersOf(apply({ kind: "batch", term: 3, calls: [own(get("a"))] }));
  assert(got?.kind === "done" && got.result.kind === "entry" && got.result.entry?.value === "1");
});

const several = (number: number, ...[operation, ...more]: GobbyOperation[]) => (
  { ...request(number, operation), more }
);

Deno.test("gobby_service carries out the operations of a request in order, and once", () => {
  const { batch } = begun();
  const refused = { ...put("a", "x"), ifRevision: 99 };
  const call = several(1, put("a", "1"), refused, get("a"), put("a", "2"));
  const [, first, again] = answersOf(batch(openSeat("c"), call, call));
  assertEquals(first.more.map(({ kind }) => kind), ["refused", "entry", "stored"]);
  assertEquals([first.more[1].entry.value, first.more[2].version], ["1", 2]);
  assertEquals(again, { ...first, repeated: true });
  const [reads] = answersOf(batch(several(2, get("a"), get("b"), put("a", "3"), get("a"))));
  assertEquals([reads.result.entry.version, reads.more.length], [2, 1]);
});

Deno.test("gobby_service ends a request whose results get long, and says the same when it is repeated", () => {
  const { batch } = begun();
  const value = "v".repeat(30_000);
  const call = several(1, put("a", value), get("a"), get("a"), put("b", "1"));
  const [, first] = answersOf(batch(openSeat("c"), call));
  assertEquals(first.more.length, 2);
  const [again, next] = answersOf(batch(call, own(get("b"))));
  assertEquals([again, next], [{ ...first, repeated: true }, undefined]);
  assertEquals(answersOf(batch(own(get("b"))))[0].result.entry, null);
});

Deno.test("gobby_service gives a master of a release no results that it cannot read, nor a part of them", () => {
  const { batch } = begun();
  batch(openSeat("c"), several(1, put("a", "1"), put("a", "2")));
  assertEquals(answersOf(batch(request(1, put("a", "1")))), [{ kind: "stale" }]);
});
