import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { builtIns } from "../../agents/registry.ts";
import { isInfrastructure } from "../../sim/world/service_words.ts";
import { go, mail, makeHost, puppet } from "../../tests/rigs/hosts.ts";
import { hasDisposableData, hasIncarnation } from "../contract/keeps_data.ts";
import { withSystem } from "../contract/own_parts.ts";
import { type AgentDefinition, defineAgent } from "../definitions/define.ts";
import { isAgentDefinition } from "../definitions/validate_definition.ts";
import { configAgentType } from "../grid/change.ts";
import { isAnyGateway, isGateway } from "../grid/gateway.ts";
import { needsOwnClock } from "../grid/grid_clock.ts";
import { partType, reconfigurerType } from "../grid/parts.ts";
import { agentId } from "../id.ts";
import { Budget, budgetMs } from "./budget.ts";
import { isCaller } from "./scheduling/priority.ts";
import { defineSystemAgent } from "./system_agent.ts";

const ownTypes = [
  ...builtIns.keys(),
  configAgentType,
  reconfigurerType,
  ...(["executor", "proxy", "exporter"] as const).map((kind) => partType("till", kind)),
];

/** A host with the agent `a` of this type and a neighbour `b`. Each handler spends the whole budget. */
function busyHost(type: string, change = (definition: AgentDefinition) => definition) {
  const ran: string[] = [];
  const acts = { go: (_state, _ctx, act) => void ran.push(act) };
  const definition = change(puppet({ ...acts, type }));
  const host = makeHost({ a: { type }, b: { type: "puppet" } }, [definition, puppet(acts)]);
  host.boot(0);
  const budget = new Budget({ now: () => ran.length * budgetMs });
  host.limitBy(budget);
  /** The order in which a burst for `a` and a later message for `b` are handled. */
  const order = (): string => {
    const toB = mail("a", "b", { type: "go", act: "b" });
    host.step(0, [go("1"), go("2"), go("3"), go("4"), toB]);
    while (host.queued > 0) {
      budget.renew();
      host.step(0, []);
    }
    return ran.join(" ");
  };
  return { grid: host.grid, definition, order };
}

Deno.test("a user's agent waits for its turn, whichever of Ovid's types it is named after", () => {
  for (const type of ["payments", ...ownTypes]) {
    assertEquals(busyHost(type).order(), "1 2 b 3 4", type);
  }
});

Deno.test("an agent that declares skipsTurns does not wait", () => {
  const skipping = (own: AgentDefinition) => ({ ...own, ...withSystem(own, { skipsTurns: true }) });
  assertEquals(busyHost("payments", skipping).order(), "1 2 3 4 b");
});

Deno.test("no rule takes a user's agent for one of Ovid's by its type", () => {
  for (const type of ownTypes) {
    const { grid, definition } = busyHost(type);
    const definitions = new Map([[type, definition]]);
    const privileges = {
      isCaller: isCaller(agentId("a"), { grid, definitions }),
      needsOwnClock: needsOwnClock(agentId("a"), grid, definitions),
      isGateway: isGateway(definition),
      isAnyGateway: isAnyGateway(definition),
      hasDisposableData: hasDisposableData(definition),
      hasIncarnation: hasIncarnation(definition),
      isInfrastructure: isInfrastructure(definition),
    };
    assertEquals(Object.keys(privileges).filter((name) => privileges[name]), [], type);
  }
});

Deno.test("only a system agent has ctx.system", () => {
  const found = {};
  const agent = (type: string) => ({
    type,
    protocol: {},
    on: {},
    start: (_state, ctx) => void (found[type] = ctx.system !== undefined),
  });
  const definitions = [defineAgent(agent("gateway")), defineSystemAgent(agent("own"), {})];
  makeHost({ a: { type: "gateway" }, b: { type: "own" } }, definitions).boot(0);
  assertEquals(found, { gateway: false, own: true });
});

Deno.test("a user's options `system` and `derived` are refused, and grant nothing", () => {
  const plain = { type: "mine", protocol: {}, on: {} };
  for (const option of ["system", "derived"]) {
    const given = { [option]: { skipsTurns: true } };
    const error = assertThrows(() => defineAgent({ ...plain, ...given }), TypeError);
    assertStringIncludes(error.message, option);
    assertEquals(isAgentDefinition({ ...defineAgent({ ...plain }), ...given }), false);
  }
});

Deno.test("a spread keeps both members, also those that another copy of Ovid has made", async () => {
  const other = await import("../contract/own_parts.ts?copy");
  assert(other.withSystem !== withSystem);
  const original = defineAgent({ type: "mine", protocol: {}, on: {} });
  const copy = defineAgent({
    ...original,
    ...other.withDerived(original, { keptData: "receipts" }),
    ...other.withSystem(original, { skipsTurns: true }),
  });
  assertEquals([copy.derived?.keptData, copy.system?.skipsTurns], ["receipts", true]);
  assertEquals([original.derived?.keptData, original.system], [undefined, undefined]);
});
