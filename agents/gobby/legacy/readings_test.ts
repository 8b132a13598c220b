import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { copyData, encodeData, type Json } from "../../../core/data/data.ts";
import { markedName } from "./readings.ts";
import { gobbyService, type ServiceState } from "../service.ts";

const terms = {
  dc2de9db: {},
  "3777d019": { store: "s1/1/1", first: 5000 },
  later: { store: markedName("s1/1/1"), first: 5000 },
};

/** A log without a version, and the state that it gives. */
class Log {
  state = gobbyService.initial() as unknown as ServiceState;
  version = 1;
  #requests = 0;

  constructor(writer: keyof typeof terms) {
    this.term(writer).#batch({ kind: "open", client: "c" });
  }

  term(writer: keyof typeof terms, more = {}): this {
    this.#apply({ kind: "beginTerm", master: "s1", ...terms[writer], ...more });
    return this;
  }

  ask(operation: Json) {
    const call = { kind: "request", client: "c", seat: 1, request: ++this.#requests, operation };
    return this.#batch(call).answers[0].result;
  }

  put(key: string, value: string, more = {}) {
    return this.ask({ kind: "put", key, value, ...more });
  }

  value(key: string) {
    return this.state.gobby.entries.get(key)?.value;
  }

  /** Returns how many revisions the deletion of 400 keys takes. */
  deleteMany(): number {
    for (let i = 0; i < 400; i++) this.put(`old/${i}`, "");
    const before = this.state.gobby.revision;
    return this.ask({ kind: "deleteRange", range: { prefix: "old/" }, limit: 1000 }).revision -
      before;
  }

  /** A write that only the rules of its writer carry out. */
  swap(): this {
    this.deleteMany();
    this.put("balance", "250", { ifRevision: this.put("balance", "100").revision });
    return this;
  }

  #batch(call: Json) {
    return this.#apply({ kind: "batch", term: this.state.gobby.term, calls: [call] });
  }

  #apply(operation: Json) {
    return Object(gobbyService.apply(this.state as never, operation, this.version));
  }
}

Deno.test("gobby_service executes each term by the rules of its master's release", () => {
  assertEquals(new Log("dc2de9db").deleteMany(), 1);
  assertEquals(new Log("3777d019").deleteMany(), 2);
  assertEquals(new Log("later").deleteMany(), 2);
  assertEquals(new Log("dc2de9db").term("3777d019").deleteMany(), 2);
});

Deno.test("gobby_service keeps to format 1 until the group has raised its version", () => {
  const log = new Log("dc2de9db").term("later");
  assertEquals(log.deleteMany(), 1);
  assertEquals(log.term("dc2de9db").deleteMany(), 1);
  gobbyService.upgrade?.(log.state as never, log.version++);
  assertEquals(log.term("later").deleteMany(), 2);
});

Deno.test("gobby_service restores data of dc2de9db as a new store", () => {
  const log = new Log("dc2de9db").swap().term("later", { restored: true });
  const { store, revision } = log.state.gobby;
  assertEquals([log.value("balance"), store, revision], ["250", terms.later.store, 5001]);
});

Deno.test("gobby_service keeps the writes of dc2de9db when a later build goes on", () => {
  const log = new Log("dc2de9db").swap();
  const { revision } = log.state.gobby;
  log.term("later");
  assertEquals([log.value("balance"), log.put("a", "1").revision], ["250", revision + 2]);
});

Deno.test("gobby_service takes a snapshot without a store's name for one of dc2de9db", () => {
  const log = new Log("dc2de9db");
  const { readings: _, ...snapshot } = log.state;
  log.state = copyData(snapshot);
  assertEquals(log.deleteMany(), 1);
});

Deno.test("gobby_service has the revisions that 3777d019 gave to data of dc2de9db", () => {
  const log = new Log("dc2de9db");
  log.deleteMany();
  const { revision } = log.put("a", "1");
  log.term("3777d019").put("a", "2", { ifRevision: revision + 1 });
  assertEquals(log.term("later").value("a"), "2");
  assertEquals(log.state.readings, undefined);
});

Deno.test("gobby_service brings back what 3777d019 has lost, if that has only read", () => {
  const log = new Log("dc2de9db").swap().term("3777d019");
  log.ask({ kind: "get", key: "balance" });
  assertEquals(log.term("later").value("balance"), "250");
});

Deno.test("gobby_service follows a return from 3777d019 to dc2de9db", () => {
  const log = new Log("dc2de9db").term("3777d019");
  log.put("a", "1");
  assertEquals(log.term("dc2de9db").deleteMany(), 1);
  assertEquals(log.term("later").value("a"), "1");
});

Deno.test("gobby_service gives replicas one state at version 2, wherever their snapshots were", () => {
  const [replayed, fromSnapshot] = [false, true].map((hasSnapshot) => {
    const log = new Log("dc2de9db");
    const { revision } = log.put("timed", "1", { ttlMs: 5000 });
    log.ask({ kind: "compact", revision });
    if (hasSnapshot) delete log.state.readings;
    log.term("3777d019").put("a", "1");
    return log.term("later").state as never;
  });
  assertNotEquals(replayed, fromSnapshot);
  assertEquals(gobbyService.isComparable?.(replayed, 1), false);
  for (const state of [replayed, fromSnapshot]) gobbyService.upgrade?.(state, 1);
  assertEquals(encodeData(replayed), encodeData(fromSnapshot));
  assertEquals(gobbyService.isComparable?.(replayed, 2), true);
});

Deno.test("gobby_service leaves a store that 3777d019 began as it is at version 2", () => {
  const log = new Log("3777d019");
  log.ask({ kind: "compact", revision: log.put("timed", "1", { ttlMs: 5000 }).revision });
  const before = copyData(log.state);
  assertEquals(gobbyService.isComparable?.(log.state as never, 1), true);
  gobbyService.upgrade?.(log.state as never, 1);
  assertEquals(log.state, before);
});

Deno.test("gobby_service refuses writes on top of lost ones, and says what to do", () => {
  const forks = [
    () => new Log("dc2de9db").swap().term("3777d019").put("a", "1"),
    () => new Log("dc2de9db").swap().term("3777d019", { restored: true }),
    () => new Log("dc2de9db").swap().term("later").term("3777d019").put("a", "1"),
    () => new Log("dc2de9db").term("3777d019").swap().term("dc2de9db").put("a", "1"),
  ];
  for (const fork of forks) {
    const { message } = assertThrows(fork, Error, '(key "balance")');
    assert(message.includes("ovid gobby GRID snapshot FILE"), message);
  }
  for (const log of [new Log("3777d019"), new Log("later")]) {
    assertThrows(() => log.term("dc2de9db").put("a", "1"), Error, "Ovid dc2de9db has continued");
  }
});
