import { assertEquals } from "@std/assert";
import { agentsOf } from "../grid/grid.ts";
import { agentId, virtualId } from "../id.ts";
import { proxyOn } from "../grid/parts.ts";
import { Router } from "./router.ts";
import { boxA, boxB, makeGrid } from "../../tests/rigs/hosts.ts";

const grid = makeGrid({
  "0": { type: "dummy" },
  one: { type: "dummy", routes: { "9": { two: 7 }, both: { two: 1, three: 2 }, none: {} } },
  two: { type: "dummy", box: boxB, routes: { "9": { one: 8 } } },
  three: { type: "dummy", box: boxB },
});
const router = new Router(grid);
const one = agentId("one");
const two = agentId("two");

Deno.test("router.resolve() names one, several or none, with their ports, in the grid's order", () => {
  assertEquals(router.resolve(one, virtualId("9")), [{ agent: two, port: 7 }]);
  assertEquals(router.resolve(one, "both"), [
    { agent: two, port: 1 },
    { agent: agentId("three"), port: 2 },
  ]);
  assertEquals(router.resolve(one, "none"), []);
});

Deno.test("router.resolve() gives an unknown route no targets, not even agent 0", () => {
  assertEquals(router.resolve(one, "8"), []);
  assertEquals(router.resolve(one, "two"), []);
  assertEquals(router.resolve(agentId("absent"), "9"), []);
});

Deno.test("router.resolve() sees each agent's own routes", () => {
  assertEquals(router.resolve(two, "9"), [{ agent: one, port: 8 }]);
  assertEquals(router.resolve(agentId("three"), "9"), []);
});

Deno.test("router.boxOf() and router.agent() know only the grid's agents", () => {
  assertEquals(router.boxOf(one), boxA);
  assertEquals(router.boxOf(two), boxB);
  assertEquals(router.boxOf(agentId("absent")), undefined);
  assertEquals(router.agent("two"), two);
  assertEquals(router.agent("absent"), undefined);
  assertEquals(router.agent("__proto__"), undefined);
});

Deno.test("agentsOf() gives the agents of a box in the grid's order", () => {
  assertEquals(agentsOf(grid, boxA).map(({ id }) => id), [agentId("0"), one]);
  assertEquals(agentsOf(grid, boxB).map(({ id }) => id), [two, agentId("three")]);
});

Deno.test("router: a proxy has the name of its agent on its own box alone", () => {
  const name = agentId("t");
  const [proxy, other] = [proxyOn(boxA, name), proxyOn(boxB, name)];
  const agents = { [proxy]: { type: "proxy" }, [other]: { type: "proxy", box: boxB } };
  const proxies = makeGrid(agents);
  const here = new Router(proxies, boxA);
  assertEquals([here.boxOf(name), here.nameOf(proxy), here.nameOf(other)], [boxA, name, other]);
  assertEquals(new Router(proxies).boxOf(name), undefined);
  // An agent that has the name itself keeps it.
  const taken = new Router(makeGrid({ ...agents, t: { type: "t", box: boxB } }), boxA);
  assertEquals([taken.boxOf(name), taken.nameOf(proxy)], [boxB, proxy]);
});
