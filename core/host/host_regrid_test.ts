// A host runs another grid: agents that stay as they are notice nothing, and a grid that does not fit changes nothing.

import { assertEquals, assertThrows } from "@std/assert";
import { boxB, mail, makeGrid, makeHost, puppet, puppetState } from "../../tests/rigs/hosts.ts";

const go = (to) => mail("b", to, { type: "go" });
const plain = { type: "puppet" };
const leadingTo = (agent, more = {}) => ({ ...plain, routes: { one: { [agent]: 0 } }, ...more });

/** A host on which `a` has stored a line, has a list in memory, and has a timer that is due at 11. */
function running(lines) {
  const told = [];
  const definition = puppet({
    start: (_state, ctx) => void told.push(`${ctx.self} starts`),
    go(state, ctx) {
      ctx.append({ line: "kept" });
      ctx.setTimer("tick", 10);
      state.list = [1];
    },
    timer(_state, ctx) {
      told.push(`${ctx.self} ticks`);
      ctx.send("one", { type: "list", list: [7] });
    },
  });
  const host = makeHost(lines, [definition]);
  host.boot(0);
  host.step(1, [go("a")]);
  told.length = 0;
  const regrid = (next) => host.regrid(2, makeGrid(next), new Map([["puppet", definition]]));
  return { host, told, regrid };
}

const memoryOf = (host, agent) => {
  const { durable, list } = puppetState(host, agent);
  return [durable.lines, list];
};

Deno.test("host: regrid() leads a route to a new agent, and does not disturb its sender", () => {
  const { host, told, regrid } = running({ a: leadingTo("b"), b: plain });
  assertEquals(regrid({ a: leadingTo("c"), b: plain, c: plain }).ended, []);
  assertEquals(memoryOf(host, "a"), [["kept"], [1]]);
  host.step(11, []);
  assertEquals(told, ["c starts", "a ticks"]);
  assertEquals([memoryOf(host, "b"), memoryOf(host, "c")], [[[], []], [[], [7]]]);
});

Deno.test("host: regrid() restarts an agent with other attrs, which keeps what is durable", () => {
  const { host, told, regrid } = running({ a: plain, b: plain });
  assertEquals(regrid({ a: { ...plain, attrs: { size: 2 } }, b: plain }).ended, ["a"]);
  assertEquals(memoryOf(host, "a"), [["kept"], []]);
  host.step(11, []);
  assertEquals(told, ["a starts"]);
});

Deno.test("host: regrid() ends an agent that has gone, with its timers and its part of snapshots", () => {
  const { host, told, regrid } = running({ a: plain, b: plain });
  assertEquals(regrid({ b: plain }).ended, ["a"]);
  const { notes } = host.step(11, [go("a")]);
  assertEquals([told, notes.map(({ event }) => event)], [[], ["mail.unknown"]]);
  assertEquals([host.agents, host.snapshot().has("a")], [["b"], false]);
});

Deno.test("host: regrid() sends mail to the box that an agent has gone to", () => {
  const { host, regrid } = running({ a: leadingTo("b"), b: plain });
  assertEquals(regrid({ a: leadingTo("b"), b: { ...plain, box: boxB } }).ended, ["b"]);
  assertEquals(host.step(11, []).sends.map(({ to, box }) => [to, box]), [["b", boxB]]);
});

Deno.test("host: regrid() changes nothing if one agent of the grid cannot be made", () => {
  const { host, told, regrid } = running({ a: leadingTo("b"), b: plain });
  const a = leadingTo("c", { attrs: { size: 2 } });
  assertThrows(() => regrid({ a, c: { type: "unknown" } }), TypeError, '"unknown" is not defined');
  assertThrows(() => regrid({ a, c: { ...plain, attrs: { size: "large" } } }), TypeError, "size");
  host.step(11, []);
  assertEquals(told, ["a ticks"]);
  assertEquals([memoryOf(host, "a"), memoryOf(host, "b")], [[["kept"], [1]], [[], [7]]]);
});
