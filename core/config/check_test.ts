import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../definitions/define.ts";
import { defineWorkflow } from "../workflow/define.ts";
import type { AgentDefinition } from "../definitions/define.ts";
import type { Schema } from "../schema/schema.ts";
import { checkGrid, type CheckOptions } from "./check.ts";
import { parseGrid } from "./parse.ts";
import { describeProblem, noSource } from "./problem.ts";
import type { AgentShape, LookUp } from "./shape.ts";

const shapes: Record<string, AgentShape> = {
  chat: {
    type: "chat",
    doc: "Chats.",
    attrs: z.strictObject({
      myname: z.string(),
      contacts: z.array(z.int().min(0)),
      mood: z.optional(z.enum(["good", "bad"])),
    }),
    devices: ["terminal"],
  },
  dummy: { type: "dummy", doc: "Does nothing.", attrs: z.strictObject({}) },
  tty: {
    type: "tty",
    doc: "Types.",
    attrs: z.object({}),
    routes: ["1", "up"],
    devices: ["terminal"],
  },
};

const lookUp: LookUp = (type) => shapes[type];
const known = ["chat", "dummy", "tty"];

/** The key or sign that each problem points at, and the path. */
function places(file: unknown, options: Partial<CheckOptions> = {}): string[] {
  const text = JSON.stringify(file);
  const { draft, source } = parseGrid(text, "g.json");
  return checkGrid(draft, source, { lookUp, known, ...options }).map(({ line, column, path }) => {
    assertEquals(line, 1);
    return `${/"[^"]*"|./.exec(text.slice(column - 1))?.[0]} ${path}`;
  });
}

/** The problems of a value written as JSON, without their places. The parser must report none. */
function words(file: unknown, options: Partial<CheckOptions> = {}): string[] {
  const { draft, problems, source } = parseGrid(JSON.stringify(file), "g.json");
  assertEquals(problems, []);
  const found = checkGrid(draft, source, { lookUp, known, ...options });
  return found.map((problem) => describeProblem(problem).replace(/^g\.json:\d+:\d+: /, ""));
}

const box = "127.0.0.1:5000";
const dummy = { type: "dummy", box };

Deno.test("checkGrid() refuses shards for a type with unique", () => {
  const lookUp = () => ({ ...shapes.dummy, keyedBy: "key", unique: ["email"] });
  const users = { type: "dummy", boxes: ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"] };
  assertEquals(words({ agents: { users } }, { lookUp }), []);
  const [problem] = words({ agents: { users: { ...users, shard: { by: "key", into: 2 } } } }, {
    lookUp,
  });
  assert(problem.includes('declares "email" as unique'), problem);
});

Deno.test("checkGrid: finds nothing wrong with a grid that is right", () => {
  assertEquals(
    words({
      1: { type: "chat", box, attrs: { myname: "ann", contacts: [1, 2], mood: "bad" } },
      2: { ...dummy, routes: { 9: { 1: 5, 2: 6 }, 8: {} } },
      3: { type: "tty", box: "[::1]:1", attrs: { any: 1 }, routes: { 1: { 2: 1 }, up: {} } },
    }),
    [],
  );
});

Deno.test("checkGrid: takes whole definitions and whole grids", () => {
  const whole: LookUp = (_: string): AgentDefinition | undefined => undefined;
  const { grid } = parseGrid(JSON.stringify({ 1: dummy }), "g.json");
  assert(grid !== undefined);
  assertEquals(checkGrid(grid, noSource, { lookUp: whole, known }).map(describeProblem), [
    '1.type is "dummy", expected one of chat, dummy, tty. Did you mean "dummy"?',
  ]);
});

Deno.test("checkGrid: names every unknown type, and the known ones", () => {
  assertEquals(words({ 1: { ...dummy, type: "chta" }, 2: { ...dummy, type: "vr" } }), [
    '1.type is "chta", expected one of chat, dummy, tty. Did you mean "chat"?',
    '2.type is "vr", expected one of chat, dummy, tty',
  ]);
  assertEquals(places({ 1: { ...dummy, type: "chta" } }), ['"chta" 1.type']);
});

Deno.test("checkGrid: says once why a plugin does not load", () => {
  const options = { lookUp: () => ({ error: 'Cannot find "own.ts"\n  at there' }) };
  const own = { ...dummy, type: "./own.ts" };
  assertEquals(words({ 1: own, 2: own }, options), [
    '1.type is "./own.ts", which does not load. Cannot find "own.ts" at there',
  ]);
});

Deno.test("checkGrid: names every missing destination", () => {
  const routes = { 2: { 320: 1, 1: 1 }, 3: { two: 1, ones: 5 } };
  assertEquals(words({ 1: { ...dummy, routes }, one: dummy }), [
    '1.routes.2 names agent "320", expected one of 1, one',
    '1.routes.3 names agent "two", expected one of 1, one',
    '1.routes.3 names agent "ones", expected one of 1, one. Did you mean "one"?',
  ]);
  assertEquals(places({ 1: { ...dummy, routes }, one: dummy }), [
    '"320" 1.routes.2',
    '"two" 1.routes.3',
    '"ones" 1.routes.3',
  ]);
  assertEquals(places({ 1: { ...dummy, routes: { 2: ["1", "two"] } } }), ['"two" 1.routes.2']);
  assertEquals(words({ agents: { 1: { ...dummy, routes: { 2: { 3: 1 } } } } }), [
    'agents.1.routes.2 names agent "3", expected 1',
  ]);
});

Deno.test("checkGrid: does not miss agents that are wrong in another way", () => {
  const { draft, source } = parseGrid(
    `{ "1": { "type": "dummy", "box": "${box}", "routes": { "5": { "2": 1, "3": 1, "4": 70000 } } }, "2": 5 }`,
    "g.json",
  );
  assertEquals(checkGrid(draft, source, { lookUp, known }).map(({ found }) => found), [
    'names agent "3"',
    'names agent "4"',
  ]);
});

Deno.test("checkGrid: judges attrs by the schema of the type", () => {
  const chat = (attrs: unknown) => words({ 1: { type: "chat", box, attrs } });
  assertEquals(chat({ myname: 5, contacts: [1, "x", 1.5, -1] }), [
    "1.attrs.myname is 5, expected a string",
    '1.attrs.contacts[1] is "x", expected a number',
    "1.attrs.contacts[2] is 1.5, expected a whole number",
    "1.attrs.contacts[3] is -1, expected number to be >=0",
  ]);
  assertEquals(chat({ myname: "ann", contacts: {}, mood: "so so" }), [
    "1.attrs.contacts is an object, expected an array",
    '1.attrs.mood is "so so", expected one of good, bad',
  ]);
  assertEquals(chat({ myname: "ann", contcts: [] }), [
    "1.attrs.contacts is missing, expected an array",
    '1.attrs.contcts is not known to chat, expected one of myname, contacts, mood. Did you mean "contacts"?',
  ]);
  assertEquals(words({ 1: { type: "chat", box } }), [
    "1.attrs.myname is missing, expected a string",
    "1.attrs.contacts is missing, expected an array",
  ]);
  assertEquals(words({ 1: { ...dummy, attrs: { a: 1 } } }), [
    "1.attrs.a is not known to dummy, expected nothing here",
  ]);
});

Deno.test("checkGrid: points at the wrong attr, or at what lacks it", () => {
  const chat = (attrs: unknown) => places({ 1: { type: "chat", box, attrs } });
  assertEquals(chat({ myname: "ann", contacts: [1, "x"], mod: 1 }), [
    '"x" 1.attrs.contacts[1]',
    '"mod" 1.attrs.mod',
  ]);
  assertEquals(chat({ contacts: [] }), ["{ 1.attrs.myname"]);
});

/** A validator of an unknown library that answers everything with `answer`. */
function judge(answer: () => ReturnType<Schema<unknown>["~standard"]["validate"]>): LookUp {
  const attrs: Schema<unknown> = {
    "~standard": { version: 1, vendor: "own", validate: answer },
  };
  return () => ({ type: "own", doc: "", attrs });
}

Deno.test("checkGrid: takes the messages of any validator", () => {
  const of = (message: string, path?: (string | { key: string })[]) =>
    words({ 1: { ...dummy, attrs: { a: { b: 1 } } } }, {
      lookUp: judge(() => ({ issues: [path === undefined ? { message } : { message, path }] })),
    });
  assertEquals(of("expected less", ["a", { key: "b" }]), ["1.attrs.a.b is 1, expected less"]);
  assertEquals(of("This will never do"), [
    "1.attrs is an object, expected a valid value. This will never do",
  ]);
  assertEquals(of("expected a prime, received 1", ["a", "b"]), [
    "1.attrs.a.b is 1, expected a prime",
  ]);
  assertEquals(of("expected more", ["a", "toString"]), [
    "1.attrs.a.toString is missing, expected more",
  ]);
  assertEquals(of("expected more", ["a", "b", "c"]), ["1.attrs.a.b.c is missing, expected more"]);
});

Deno.test("checkGrid: survives a validator that fails", () => {
  const text = "1.attrs is an object, expected a valid value: the schema";
  const thrower = judge(() => {
    throw new TypeError("no");
  });
  assertEquals(words({ 1: dummy }, { lookUp: thrower }), [`${text} failed: no`]);
  const slow = judge(() => Promise.resolve({ value: {} }));
  assertEquals(words({ 1: dummy }, { lookUp: slow }), [
    `${text} gave no answer at once: it is asynchronous, or its code failed`,
  ]);
});

Deno.test("checkGrid: warns of destinations that the type has and the grid leaves out", () => {
  const grid = { 1: { type: "tty", box, routes: { 1: {} } }, 2: dummy };
  assertEquals(places(grid), ["{ 1.routes"]);
  assertEquals(words(grid), [
    'warning: 1.routes has no "up". List the agents to which tty sends by this name, or [] for none',
  ]);
});

Deno.test("checkGrid: warns of a child or a question that no agent is there for", () => {
  const plain = { ...shapes.dummy, requests: {}, on: {} };
  const types = {
    flow: {
      ...plain,
      protocol: { "workflow.start": z.object({}) },
      requests: { "workflow.start": "workflow.run" },
      routes: ["books"],
    },
    desk: { ...plain, asks: { take: "taken" } },
    book: { ...plain, on: { take() {} } },
  };
  const options = { lookUp: (type) => types[type] };
  const grid = { a: { type: "flow", box }, b: { type: "desk", box } };
  assertEquals(words({ ...grid, books: { type: "book", box } }, options), []);
  assertEquals(words(grid, options), [
    'warning: a calls "books", which is neither an agent nor a route, expected one of a, b',
    'warning: b asks "take", which no agent of the grid handles. Add an agent that does',
  ]);
});

Deno.test("checkGrid: finds nothing wrong with a workflow that has calls", () => {
  const book = defineAgent({
    type: "book",
    keyedBy: "book",
    protocol: { take: z.object({ book: z.string() }) },
    requests: { take: null },
    durable: z.object({}),
    on: { take() {} },
  });
  const loan = defineWorkflow({
    type: "loan",
    input: z.string(),
    output: z.null(),
    calls: { books: book },
    *run(flow, key) {
      yield* flow.ask("books", { type: "take", book: key });
      return null;
    },
  });
  const grid = { books: { type: "book", box }, loans: { type: "loan", box } };
  assertEquals(words(grid, { lookUp: (type) => ({ book, loan })[type] }), []);
});

Deno.test("checkGrid: warns of a second agent that wants the terminal of a box", () => {
  const tty = { type: "tty", box, routes: { 1: {}, up: {} } };
  const other = { ...tty, box: "127.0.0.1:5001" };
  const third = { ...tty, box: "127.0.0.001:05000" };
  assertEquals(words({ 1: tty, 2: other, 3: third, 4: dummy }), [
    'warning: 3 shares the terminal of box 127.0.0.1:5000 with "1". Move one of them to another box',
  ]);
});

Deno.test("checkGrid: refuses boxes that other machines can reach, unless it is told", () => {
  const grid = { 1: { ...dummy, box: "10.0.0.1:5000" }, 2: { ...dummy, box: "[fe80::1]:5000" } };
  assertEquals(words(grid), [
    '1.box is "10.0.0.1:5000", expected a loopback address such as 127.0.0.1. To use other addresses, add "security" to the grid, or pass `insecure`',
    '2.box is "[fe80::1]:5000", expected a loopback address such as 127.0.0.1. To use other addresses, add "security" to the grid, or pass `insecure`',
  ]);
  const links = { nats: "nats://nats.example:4222" };
  assertEquals(words({ agents: { 1: dummy }, links }), [
    'links.nats is on "nats.example", expected a loopback address such as 127.0.0.1. To use other addresses, add "security" to the grid, or pass `insecure`',
  ]);
  assertEquals(words({ agents: { 1: dummy }, links: { nats: "nats://localhost:4222" } }), []);
  const mixed = { nats: ["nats://localhost:4222", links.nats] };
  assertEquals(
    words({ agents: { 1: dummy }, links: mixed }),
    words({ agents: { 1: dummy }, links }),
  );
  assertEquals(words(grid, { insecure: false }).length, 2);
  assertEquals(words(grid, { insecure: true }), []);
});

Deno.test("checkGrid: keeps the names of built-in types from plugins", () => {
  const grid = { agents: { 1: dummy }, plugins: { own: "./own.ts", chat: "./chat.ts" } };
  assertEquals(places(grid, { builtIn: ["chat", "dummy"] }), ['"chat" plugins.chat']);
  assertEquals(words(grid, { builtIn: ["chat", "dummy"] }), [
    "plugins.chat has the name of a built-in type. Rename the plugin",
  ]);
  assertEquals(words(grid, { builtIn: ["dummy"] }), []);
});
