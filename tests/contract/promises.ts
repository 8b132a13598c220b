// The agent contract (docs/reference/contract.md), promise by promise, for every way to deploy an agent. A feature of the contract
// is done when it has its row here. contract_test.ts runs the rows in the simulator, and e2e/ on real boxes.

import { assertEquals, assertMatch } from "@std/assert";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { faultsMax } from "../../core/host/host.ts";
import type { Deployed } from "./deployments.ts";

export const add = (amount: number, more = {}): AnyMessage => ({
  type: "add",
  key: "a",
  amount,
  ...more,
});
export const look = (grid: Deployed, key = "a"): Promise<AnyMessage> =>
  grid.ask({ type: "look", key });
export const keep = (what: string): AnyMessage => ({ type: "keep", key: "a", what });
export const sumOf = async (grid: Deployed, key = "a"): Promise<unknown> =>
  (await look(grid, key))["sum"];

export type Rows<G> = Record<string, (grid: G, isReplicated: boolean) => Promise<void>>;

export const everywhere: Rows<Deployed> = {
  async "the context has the agent's name, its attrs, its routes and the sender"(grid) {
    const { self, from, colour, targets, accepts } = await look(grid);
    assertEquals({ self, from, colour, targets, accepts }, {
      self: "probe",
      from: grid.sender,
      colour: "blue",
      targets: ["friend"],
      accepts: [true, false],
    });
  },

  async "a question is answered by another agent, which sees the name of the one that asks"(grid) {
    const { self, from, colour } = await grid.ask({ type: "relay", key: "a" });
    assertEquals([self, from, colour], ["friend", "probe", "red"]);
  },

  async "a crash keeps the durable state, and ends the volatile one"(grid) {
    assertEquals((await look(grid))["why"], "new");
    await grid.ask(add(5));
    await grid.crash();
    const { sum, adds, why } = await look(grid);
    assertEquals([sum, adds, why], [5, 0, "recovered"]);
  },

  async "a crash keeps Dates, all numbers, a key __proto__, and an object that is held twice"(
    grid,
  ) {
    await grid.ask(keep("values"));
    await grid.ask(keep("visit"));
    await grid.crash();
    const { values, odd, guests } = await grid.ask(keep("visit"));
    assertEquals({ values, odd, guests }, {
      values: ["Date 5", "Date NaN", "NaN", "Infinity", "-Infinity"],
      odd: [["__proto__", 1]],
      guests: [{ visits: 2 }],
    });
  },

  async "a timer fires with its key, unless it was cleared"(grid) {
    await grid.ask({ type: "wind", key: "a", ms: 600_000 });
    await grid.ask({ type: "wind", key: "a", ms: null });
    const rings = async () => {
      await grid.ask({ type: "wind", key: "b", ms: 1 });
      return await sumOf(grid, "b") !== 0;
    };
    await grid.until("the timer fires", rings);
    assertEquals(await sumOf(grid), 0);
  },

  async "a message to the agent's own name reaches the state of its key"(grid) {
    const pays = ["bob", "cyd", "dan", "eve", "a"];
    for (const key of pays) await look(grid, key);
    await grid.ask(add(0, { pays }));
    for (const key of pays) {
      await grid.until(`${key} is paid`, async () => await sumOf(grid, key) === 10);
    }
  },

  async "a handler that throws has no effect, and is reported under the agent's name"(grid) {
    await grid.ask(add(1));
    grid.tell(add(2, { throws: "now" }));
    await grid.until("the fault", () => grid.faults().length > 0);
    const { sum, adds } = await look(grid);
    assertEquals([sum, adds, grid.faults()], [1, 0, ["probe: no ledger in probe"]]);
  },

  async "the handlers before one that throws take effect, once"(grid) {
    // While a new group chooses its leader, two boxes may run a request. One commits it, but both report the fault.
    await look(grid);
    assertEquals((await grid.ask(add(2, { throws: "next" })))["sum"], 2);
    assertEquals([await sumOf(grid), grid.faults()], [2, ["probe: no credit in probe"]]);
  },

  async "an agent that asks is told that the handler threw"(grid) {
    const { why } = await grid.ask({ type: "relay", key: "a", throws: "there" });
    assertEquals(why, "no view in friend");
  },

  async "an agent that asks without `onFailure` asks again, and cannot stop the other"(grid) {
    await grid.ask({ type: "relay", key: "a" });
    grid.tell({ type: "insist", key: "a" });
    await grid.until("the faults", () => grid.faults().length > 3 * faultsMax);
    assertEquals(new Set(grid.faults()), new Set(["friend: no ledger in friend"]));
    assertEquals(grid.stopped(), []);
  },

  async "a step that is longer than any message takes effect, and outlasts a crash"(grid) {
    await grid.ask(add(1, { padding: 300_000 }));
    await grid.ask(add(2, { padding: 1_200_000 }));
    await grid.crash();
    assertEquals([await sumOf(grid), grid.faults()], [3, []]);
  },

  async "a step of more than 64 Mi characters is refused loudly, and the agent goes on"(grid) {
    await grid.ask(add(1));
    grid.tell(add(2, { padding: 64 * 1024 * 1024 }));
    await grid.until("the fault", () => grid.faults().length > 0);
    assertEquals(await sumOf(grid), 1);
    assertMatch(grid.faults().join(), /^probe: Cannot append over 67108864 characters in one step/);
  },
};
