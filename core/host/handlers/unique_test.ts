import { assertEquals, assertObjectMatch } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { readFailure } from "../../messages/failure.ts";

const index = ({ notes }) => ({ names: notes.filter((note) => note !== "-"), none: null });
const named = (more = {}) => accountOf({ index, unique: ["names", "none"], ...more });
const read = (failure) => readFailure("a", { type: "act", kind: "request", sent: 2 }, failure);
const outcome = ([reply]) => read(reply).code ?? "ok";
const isCertain = (failure) => read(failure).certain;
const taken = { code: "taken", field: "names", why: "names is taken by another entity" };

Deno.test("unique refuses each element that another entity has, until that is deleted", () => {
  for (const limits of [null, {}, { entities: 1 }]) {
    const agent = new Accounts(named(), limits);
    agent.act("a", "note:x", "note:x");
    if (limits?.entities) agent.checkpoint();
    const sent = agent.act("b", "note:y", "note:x", "alarm:5", "call:1", "ask", "ask:once");
    assertObjectMatch(sent[0], taken);
    assertEquals([sent.length, agent.advance(60_000), agent.started()], [1, [], []]);
    assertEquals([[...agent.durable.keys()], agent.errors], [["a"], []]);
    agent.act("a", "delete");
    assertEquals(outcome(agent.act("c", "note:x", "note:y")), "ok");
    agent.restart();
    assertEquals(outcome(agent.act("a", "note:y")), "taken");
  }
});

Deno.test("a copy of a refused request is refused after a restart, though the value is free", () => {
  for (const tag of [{}, { key: "k" }, { durable: true }]) {
    const agent = new Accounts(named());
    const claim = () => agent.request("peer", 1, { type: "act", key: "b", acts: ["note:x"] }, tag);
    agent.act("a", "note:x");
    const first = claim();
    agent.act("a", "delete");
    agent.restart();
    assertEquals([claim(), isCertain(first[0]), agent.durable.size], [first, true, 0]);
  }
});

Deno.test("a refused step leaves volatile state and timers as they were", () => {
  const agent = new Accounts(named({
    init: () => ({ seen: [] }),
    on: {
      act({ seen }, { acts: [name, ms] }, ctx) {
        seen.push(name);
        ctx.setTimer("bell", Number(ms));
        ctx.setTimer("bell", Number(ms), name);
        ctx.append(name);
      },
      get() {},
    },
    onTimer: { bell: ({ seen }, ctx) => ctx.sendTo("peer", { type: "notes", notes: seen }) },
  }));
  agent.act("a", "x", "9999");
  agent.act("b", "y", "100");
  agent.act("b", "x", "10");
  assertEquals(agent.advance(99), []);
  assertEquals(agent.advance(1).map(({ notes }) => notes), [["y"], ["y"]]);
});

/** An agent that has begun to build the index of its unique field. */
function building(limits: object = { builtAtOnce: 64 }): Accounts {
  const agent = new Accounts(accountOf(), limits);
  for (const key of ["a", "b"]) agent.act(key, "note:x");
  for (let key = 0; key < 600; key++) agent.act(`${key}`, "note:-");
  agent.checkpoint();
  agent.restart(named());
  return agent;
}

Deno.test("no value is claimed while its field is built, and an old duplicate can be updated", () => {
  const agent = building();
  const tries = () =>
    [agent.once("1", "c", "note:x"), agent.once("2", "d", "note:y"), agent.act("b", "note:-")].map(
      outcome,
    );
  assertEquals(tries(), ["indexing", "indexing", "ok"]);
  agent.advance(1000);
  assertEquals(tries(), ["taken", "ok", "ok"]);
});

Deno.test("the first claim in a small store finishes the build, also if it is refused", () => {
  const agent = building({});
  const claims = [agent.act("599", "note:x"), agent.act("599", "note:y"), agent.act("d", "note:y")];
  assertEquals(claims.map(outcome), ["taken", "ok", "taken"]);
});

Deno.test("indexing is no certain failure if a copy of the request may still take effect", () => {
  const agent = building();
  assertEquals(agent.act("c", "note:y")[0].code, "indexing");
  const [withKey] = agent.once("1", "c", "note:y");
  assertEquals([withKey.code, isCertain(withKey)], ["indexing", false]);
  const [{ id }] = agent.act("d", "ask:once", "wait");
  assertEquals(agent.deliver("peer", { type: "pong", id })[0].code, "later");
});

Deno.test("the durable question of an agent that is not known yet succeeds after the build", () => {
  const agent = building();
  const claim = () =>
    agent.request("new", 1, { type: "act", key: "c", acts: ["note:y"] }, { durable: true });
  assertEquals(outcome(claim()), "indexing");
  agent.advance(1000);
  assertEquals(outcome(claim()), "ok");
});

Deno.test("a refused alarm shows as failing work, and takes effect once the value is free", () => {
  const agent = new Accounts(named());
  agent.act("a", "note:bell");
  agent.act("b", "alarm:5");
  agent.advance(10);
  assertEquals(agent.inspect("failing").items.map(({ error }) => error), [taken.why]);
  agent.act("a", "delete");
  agent.advance(2000);
  assertEquals([agent.notesOf("b"), agent.errors], [["bell"], []]);
});

Deno.test("a refused result ends its activity if a request waits for it", () => {
  const agent = new Accounts(named());
  agent.act("a", "note:x true");
  for (const key of ["b", "c", "d"]) agent.once("1", key, "call:x", "wait");
  const [{ id, run }] = agent.started();
  const [failure] = agent.end({ type: "done", id, run, value: null });
  assertObjectMatch(failure, taken);
  assertEquals([isCertain(failure), agent.inspect("entity", { key: "b" }).work], [false, []]);
  agent.advance(1);
  assertEquals([agent.started().length, agent.errors], [1, []]);
});

Deno.test("taken ends a question: by onFailure, else by onTimeout, else at the waiting caller", () => {
  const ping = (_, _question, ctx, _why, { code, field }) =>
    ctx.answer({ type: "notes", notes: [code, field] });
  for (const act of ["ask", "ask:once"]) {
    for (const part of ["onFailure", "onTimeout", undefined]) {
      const agent = new Accounts(accountOf(part && { [part]: { ping } }));
      const [{ id }] = agent.act("a", act, "wait");
      const [reply] = agent.deliver("peer", { type: "ovid.failed", asked: id, ...taken });
      assertObjectMatch(reply, part ? { notes: ["taken", "names"] } : { ...taken, isLater: true });
      assertEquals(agent.advance(60_000), []);
    }
  }
});
