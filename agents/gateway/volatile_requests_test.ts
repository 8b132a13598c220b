// Requests that store nothing, through a gateway in the simulator.

import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { gatewaySite, homes } from "../../tests/rigs/gateway_site.ts";
import { Accounts } from "../../tests/rigs/stored.ts";

const key = z.string();
const parts = {
  type: "room",
  keyedBy: "key",
  protocol: {
    beat: z.object({ key, user: z.string() }),
    relay: z.object({ key, user: z.string() }),
    misuse: z.object({ key, how: z.string() }),
    open: z.object({ key }),
    who: z.object({ key }),
    online: z.object({ users: z.array(z.string()) }),
    joined: z.object({ user: z.string() }),
  },
  requests: { beat: "online", relay: "online", misuse: null, open: null },
  queries: { who: "online" },
  volatile: ["beat", "relay", "misuse"],
  asks: { who: "online" },
  durable: z.object({ isOpen: z.boolean().default(false) }),
  rows: { notes: { schema: z.object({}) } },
  index: ({ isOpen }) => ({ isOpen }),
  timers: ["later"],
  onTimer: { later() {} },
  init: () => ({ users: [] }),
  on: {
    beat: join,
    relay: (_, { key }, ctx) => void ctx.askTo("room", { type: "who", key: `${key}2` }),
    misuse(_, { how }, ctx) {
      if (how === "update") ctx.update({ isOpen: true });
      if (how === "row") ctx.rows.notes.add({});
      if (how === "alarm") ctx.setAlarm("later", 0);
      if (how === "delete") ctx.delete();
    },
    open: (_, __, ctx) => ctx.update({ isOpen: true }),
    who: ({ users }) => ({ users }),
  },
  onAnswer: {
    who: (state, _, ctx) => ctx.answer({ type: "online", ...join(state, { user: "late" }, ctx) }),
  },
};

function join({ users }, { user }, ctx) {
  if (!users.includes(user)) ctx.publish({ type: "joined", user: users[users.push(user) - 1] });
  return { users };
}

const room = () => defineAgent({ ...parts });
let asked = 0;
const ask = (agent, message) =>
  agent.request("ann", ++asked, message).find(({ to }) => to === "ann");
const jsonOf = ({ body }) => JSON.parse(body);
const joinedIn = ({ body }) => Array.from(body.matchAll(/"user":"(\w+)"/g), ([, user]) => user);

for (const [name, home] of Object.entries(homes)) {
  Deno.test(`a volatile request publishes and keeps its state, also in a later step: ${name}`, () => {
    const { world, get, post } = gatewaySite(room(), { home });
    const stream = get("events", "key=a");
    assertEquals(jsonOf(post("beat", { key: "a", user: "ann" })).users, ["ann"]);
    post("beat", { key: "b", user: "eve" });
    assertEquals(jsonOf(post("beat", { key: "a", user: "bob" })).users, ["ann", "bob"]);
    assertEquals(jsonOf(post("relay", { key: "a", user: "" })).users, ["ann", "bob", "late"]);
    assertEquals(jsonOf(post("who", { key: "a" })).users, ["ann", "bob", "late"]);
    world.runFor(500);
    assertEquals(joinedIn(stream), ["ann", "bob", "late"]);
    assertEquals(jsonOf(get("entities/count")), { count: 0 });
  });
}

Deno.test("a volatile request appends no record, and its state is lost at a restart", () => {
  const agent = new Accounts(room());
  const before = agent.image.records.length;
  ask(agent, { type: "beat", key: "a", user: "ann" });
  assertEquals(ask(agent, { type: "who", key: "a" }).users, ["ann"]);
  assertEquals(agent.image.records.length, before);
  agent.restart();
  assertEquals(ask(agent, { type: "who", key: "a" }).users, []);
});

Deno.test("a volatile request fails if it would store something", () => {
  const agent = new Accounts(room());
  assertEquals(ask(agent, { type: "misuse", key: "a", how: "" }).type, "done");
  for (const how of ["update", "row", "alarm", "delete"]) {
    const answer = ask(agent, { type: "misuse", key: "a", how });
    assertMatch(JSON.stringify(answer), /for a volatile request: remove it from volatile/, how);
  }
});

Deno.test("a list cannot run a volatile request", () => {
  const { post } = gatewaySite(room());
  post("open", { key: "a" });
  assertEquals(post("entities/list", { ask: { type: "who" } }).answer.status, 200);
  const refused = post("entities/list", { ask: { type: "beat", user: "ann" } });
  assertMatch(refused.body, /beat.*expected one of who"/);
  assertEquals(jsonOf(post("who", { key: "a" })).users, []);
});

Deno.test("volatile names only requests", () => {
  for (const type of ["who", "typo"]) {
    const problem = `volatile names ${type}, which is not in requests`;
    assertThrows(() => defineAgent({ ...parts, volatile: [type] }), TypeError, problem);
  }
});
