import { assert, assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { formatOwnedRecord, migratedKey } from "../../contract/owned_keys.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";
import { sweptAtOnce } from "../sweep_pace.ts";
import { dividedRecord } from "../transfer/division.ts";
import { decodeRows, ownTextsOf } from "../../../sim/checks/row_texts.ts";

const note = z.object({ text: z.string() });
const mood = z.string().default("");

const codeOf = (parts) =>
  defineAgent({
    type: "it",
    keyedBy: "key",
    protocol: { set: z.looseObject({ key: z.string() }) },
    requests: { set: null },
    on: {
      set: (_, { fields, deleted }, ctx) =>
        deleted ? void ctx.rows.notes.delete(deleted) : ctx.update(fields),
    },
    ...parts,
  });

const before = codeOf({ durable: z.object({ mood, notes: z.array(note).default([]) }) });

const after = (parts?, collection?) =>
  codeOf({
    version: 2,
    durable: z.object({ mood }),
    rows: { notes: { schema: note, from: { field: "notes", version: 2 }, ...collection } },
    ...parts,
  });

const notesOf = (length: number) => Array.from({ length }, (_, at) => ({ text: `${at + 1}` }));

class Notes extends Stepper {
  #number = 0;

  constructor(states, code = after()) {
    super(before, {}, { stores: new MapStores() });
    for (const [key, fields] of Object.entries(states)) this.call({ type: "set", key, fields });
    this.restart(code);
  }

  call(message) {
    return this.request("ann", ++this.#number, message)[0];
  }

  /** The count of a list, or the reason why it must wait. */
  count(key?: string) {
    const where = key === undefined ? {} : { key };
    const { code, why, count } = this.call({ type: "ovid.count", rows: "notes", where });
    return code === "indexing" ? why : count;
  }

  /** Lets time pass, with the flushes that a box would make. */
  work(ms: number): void {
    for (let left = ms; left > 0; left -= 100) {
      this.advance(100);
      this.checkpoint();
    }
  }
}

Deno.test("no step stores more than a batch, and an entity that a list names goes first", () => {
  const agent = new Notes({ a: { notes: notesOf(1500) }, z: { notes: notesOf(3) } });
  assert(agent.status["ovid.migratesArrays"]);
  for (const key of [undefined, "a", "z"]) assertMatch(agent.count(key), /still becoming/);
  assertEquals(agent.count("other"), 0);
  for (let turn = 0; turn < 3; turn++) {
    const { position } = agent.data;
    agent.work(100);
    assert(agent.data.position - position < 2.5 * sweptAtOnce.rows, "at most two turns have run");
  }
  assertEquals(agent.count("z"), 3);
  assertMatch(agent.count("a"), /still becoming/);
  assertEquals(agent.call({ type: "ovid.entity", key: "a" }).rows, { notes: 1500 });
  agent.work(4000);
  assertEquals([agent.count(), agent.status["ovid.migratesArrays"]], [1503, undefined]);
});

Deno.test("an entity that the code cannot index holds up no other, and goes on once it is mended", () => {
  const index = ({ mood }) => mood === "bad" ? assert(false, "a bad mood") : { mood };
  const states = { a: { mood: "bad", notes: notesOf(2) }, b: { notes: notesOf(3) } };
  const agent = new Notes(states, after({ index }));
  agent.work(1000);
  assertEquals(agent.count("b"), 3);
  for (const key of ["a", undefined]) assertMatch(agent.count(key), /entity "a".*a bad mood/);
  agent.work(500);
  agent.call({ type: "set", key: "a", fields: { mood: "good" } });
  assertEquals(typeof agent.count(), "string");
  agent.work(500);
  assertEquals(agent.count(), 5);
});

Deno.test("neither a rule that refuses a state nor a step that refuses an item stops the migration", () => {
  const durable = z.object({ mood }).refine(({ mood }) => mood !== "bad");
  const upgrade = { 2: (old) => old.text === "2" ? assert(false, "a bad note") : old };
  const states = { a: { mood: "bad", notes: notesOf(3) } };
  const agent = new Notes(states, after({ durable }, { upgrade }));
  agent.work(1000);
  const page = () => agent.call({ type: "ovid.entities", rows: "notes", where: { key: "a" } });
  assertEquals(page().items.map(({ row }) => row?.text), ["1", undefined, "3"]);
  agent.restart(after({ durable }, { upgrade: { 2: (old) => old } }));
  assertEquals(page().items.map(({ row }) => row.text), ["1", "2", "3"]);
});

Deno.test("the end of a migration holds for a new shard only if that has one source", () => {
  const record = formatOwnedRecord([migratedKey, '["notes 2"]']);
  const isKept = (from: number, into: number) =>
    Array.from(
      { length: into },
      (_, shard) => dividedRecord(record, undefined, { from, into, shard }) === record,
    );
  assertEquals([isKept(1, 1), isKept(1, 2)], [[true], [true, true]]);
  assertEquals([isKept(2, 1), isKept(3, 2)], [[false], [false, false]]);
});

Deno.test("invariants see the items that are left, and all of them while earlier code runs", () => {
  const code = after();
  const state = { notes: notesOf(3) };
  const agent = new Notes({ a: state }, before);
  const seen = () => {
    const texts = ownTextsOf(
      { data: agent.data, definition: agent.data.entities.code.definition },
      "a",
    );
    return decodeRows(code, "notes", texts, state).map(({ id }) => id);
  };
  assertEquals(seen(), [1, 2, 3]);
  agent.restart(code);
  for (const [deleted, left] of [[2, [1, 3]], [{}, []]]) {
    agent.call({ type: "set", key: "a", deleted });
    assertEquals([seen(), "notes" in agent.data.entities.peek("a")], [left, true]);
  }
});
