// Tests that a service can return everything it accepts: by itself, in a listing, and to watches.

import { assert, assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { jsonLength, type Lengths, lengths, lengthsOf } from "../../core/data/lengths.ts";
import { applyGobby } from "./machine/machine.ts";
import { type GobbyEvent, gobbyEvent, type KeyEntry } from "./machine/event.ts";
import { eventOverhead } from "./machine/history.ts";
import { gobbyLimitsOf } from "./machine/limits.ts";
import { claimLength } from "./machine/locks.ts";
import { type GobbyOperation, gobbyOperation } from "./machine/operation.ts";
import type { GobbyOutcome, GobbyResult } from "./machine/result.ts";
import { longest } from "../../tests/rigs/gobby_trial.ts";
import { makeGobbyService, type ServiceState } from "./service.ts";
import { type ServiceCall, serviceResult } from "./service_operation.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** A service that gets one operation after the other, as from a server. */
class Served {
  readonly #lengths: Lengths;
  readonly #service;
  readonly state;

  constructor(lengths: Lengths) {
    this.#lengths = lengths;
    this.#service = makeGobbyService({ lengths });
    this.state = this.#service.initial();
    this.#service.apply(this.state, { kind: "beginTerm", master: "s1" });
  }

  get gobby() {
    return (this.state as unknown as ServiceState).gobby;
  }

  ask(operation: GobbyOperation): GobbyResult {
    const calls: ServiceCall[] = [{ kind: "own", operation }];
    const result = serviceResult.parse(
      this.#service.apply(this.state, { kind: "batch", term: 1, calls }),
    );
    assert(result.kind === "batch");
    assert(jsonLength(result) <= this.#lengths.part, "a message carries the result");
    const [answer] = result.answers;
    assert(answer?.kind === "done", `${answer?.kind}: ${JSON.stringify(operation).slice(0, 200)}`);
    return answer.result;
  }

  get<Kind extends GobbyResult["kind"]>(
    kind: Kind,
    operation: GobbyOperation,
  ): GobbyOutcome<Kind> {
    const result = this.ask(operation);
    const isIt = (found: GobbyResult): found is GobbyOutcome<Kind> => found.kind === kind;
    if (!isIt(result)) throw new Error(`expected ${kind}, got ${JSON.stringify(result)}`);
    return result;
  }

  /** Reads all entries by pages, and all events, and compares them with the state. */
  requireTold(): void {
    const entries: KeyEntry[] = [];
    for (let more = true; more;) {
      const last = entries.at(-1)?.key;
      const after = last === undefined ? {} : { after: last };
      const range = { prefix: "" };
      const page = this.get("entries", { kind: "range", range, limit: 1000, ...after });
      entries.push(...page.entries);
      more = page.more;
    }
    assertEquals(entries, this.gobby.order.flat().map((key) => this.gobby.entries.get(key)));
    for (const { key } of entries) this.get("entry", { kind: "get", key });
    const events: GobbyEvent[] = [];
    for (let from = 1; from <= this.gobby.revision;) {
      const target = { kind: "all" } as const;
      const page = this.get("events", { kind: "events", target, from, limit: 1000 });
      assert(page.next > from);
      events.push(...page.events);
      from = page.next;
    }
    assertEquals(events, this.gobby.history.events);
  }
}

const tight = lengthsOf(7500);

for (const [name, each] of Object.entries({ default: lengths, tight })) {
  slow.test(`gobby_service tells all that it has accepted, with ${name} lengths`, () => {
    const most = each.page;
    const text = (length: number) =>
      fc.tuple(fc.constantFrom("v", "\n", "\u0001", "\u6f22", "\ud83d"), fc.nat(length))
        .map(([character, count]) => character.repeat(count));
    const put = fc.record({
      kind: fc.constant("put" as const),
      key: text(Math.min(1000, most / 8)).map((key) => `k${key}`),
      value: fc.oneof(text(most), text(20)),
    });
    const transaction = fc.record({
      kind: fc.constant("transaction" as const),
      if: fc.constant([]),
      then: fc.uniqueArray(
        fc.oneof(
          put,
          put.map(({ key }) => ({ kind: "get" as const, key })),
          fc.constant({ kind: "range" as const, range: { prefix: "" }, limit: 1000 }),
        ),
        { maxLength: 30, selector: (step) => "key" in step ? step.key : "" },
      ),
      else: fc.constant([]),
    });
    const remove = fc.constant(
      { kind: "deleteRange", range: { prefix: "" }, limit: 1000 } as const,
    );
    const operations = fc.array(
      fc.oneof({ weight: 9, arbitrary: put }, { weight: 6, arbitrary: transaction }, remove),
      { maxLength: 30 },
    );
    fc.assert(
      fc.property(operations, (all) => {
        const served = new Served(each);
        for (const operation of all) served.ask(gobbyOperation.parse(operation));
        served.requireTold();
      }),
      { numRuns: 40 },
    );
  });

  Deno.test(`gobby_service tells of a session that ends with all it had, with ${name} lengths`, () => {
    const served = new Served(each);
    const open = { kind: "openSession", client: "c", ttlMs: 1000 } as const;
    const [{ session }, other] = [served.get("session", open), served.get("session", open)];
    for (let number = 0; number < 1000; number++) {
      const key = `name-of-a-service-in-some-namespace/${number}`;
      served.get("stored", { kind: "put", key, value: "", session });
      const acquire = { kind: "acquire", key, mode: "exclusive", waitMs: 1000 } as const;
      served.get("acquired", { ...acquire, session, lockDelayMs: 10 });
      served.get("waiting", { ...acquire, session: other.session });
    }
    served.get("sessionEnded", { kind: "expireSession", session, renewal: 0, term: 1 });
    served.requireTold();
  });

  Deno.test(`gobby_service tells who wants a lock that many want, with ${name} lengths`, () => {
    const served = new Served(each);
    const acquire = { kind: "acquire", key: "l", waitMs: 1000 } as const;
    for (let number = 0; number < 2000; number++) {
      const { session } = served.get("session", { kind: "openSession", client: "", ttlMs: 1000 });
      served.ask({ ...acquire, session, mode: number < 1000 ? "shared" : "exclusive" });
    }
    const lock = served.get("lock", { kind: "getLock", key: "l" });
    assertEquals([lock.holderCount, lock.waiterCount], [1000, 1000]);
    assert(lock.holders.length > 0 && lock.waiters.length > 0);
  });
}

Deno.test("gobby: no event is longer than its texts and eventOverhead, no claim longer than claimLength", () => {
  for (const option of gobbyEvent.options) {
    const { kind } = option.shape;
    // Sessions and masters are told one by one.
    if (["sessionOpened", "termBegun"].includes(kind.value)) continue;
    const event = gobbyEvent.parse(longest(option, 100));
    const texts = event.kind === "keyStored"
      ? [event.entry.key, event.entry.value]
      : ["\0".repeat(100)];
    const length = texts.reduce((sum, text) => sum + jsonLength(text), eventOverhead);
    assert(jsonLength(event) <= length, kind.value);
  }
  const most = Number.MAX_SAFE_INTEGER;
  assert(jsonLength({ session: most, ticket: most, mode: "exclusive" }) < claimLength);
});

Deno.test("applyGobby() refuses a write whose revision could not be told, from both sides", () => {
  const limits = gobbyLimitsOf(lengths);
  const put = (value: string): GobbyOperation => ({ kind: "put", key: "k", value });
  const room = lengths.page - eventOverhead - jsonLength("k") - jsonLength("");
  const escaped = Math.floor(room / 6);
  const { state } = new Served(lengths);
  const { gobby } = state as unknown as ServiceState;
  assertEquals(applyGobby(gobby, put("\u0001".repeat(escaped)), limits).kind, "stored");
  const refused = applyGobby(gobby, put("\u0001".repeat(escaped + 1)), limits);
  assert(refused.kind === "refused" && refused.why === "limit");
  assertEquals([refused.limit, refused.allowed], ["revisionLength", lengths.page]);
});
