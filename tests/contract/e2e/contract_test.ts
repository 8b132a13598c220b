// The agent contract on real boxes: the rows of promises.ts, and those about clients, logs and the status.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { OperationError } from "../../../core/messages/operation_error.ts";
import { faultsMax } from "../../../core/host/host.ts";
import { Real, realDeployments } from "../deployments.ts";
import { add, everywhere, keep, look, type Rows, sumOf } from "../promises.ts";

const real: Rows<Real> = {
  async "a client may send only what `fromClients` names"(grid) {
    await look(grid);
    grid.tell({ type: "credit", key: "a" });
    const isRefused = () =>
      grid.logged.some((line) => line.includes("takes credit only from agents"));
    await grid.until("the refusal", isRefused);
    assertEquals(await sumOf(grid), 0);
  },

  async "a client is told that the handler threw, and cannot stop the agent"(grid) {
    for (let fault = 0; fault <= faultsMax; fault++) {
      await look(grid);
      const asked = grid.ask(add(1, { throws: "now" }));
      await assertRejects(() => asked, OperationError, "probe threw an error for add: no ledger");
    }
    assertEquals((await grid.ask(add(1)))["sum"], 1);
    assertEquals(grid.stopped(), []);
  },

  async "what cannot be stored does not end the service"(grid, isReplicated) {
    await grid.ask(add(1));
    for (const what of ["function", "instance", "cycle"]) {
      const asked = grid.ask(keep(what));
      if (what === "cycle" && !isReplicated) await asked;
      else await assertRejects(() => asked, OperationError, "Cannot store");
    }
    await grid.crash();
    assertEquals((await grid.ask(add(1)))["sum"], 2);
  },

  async "what cannot be stored does not end the service of a state too large to search"(grid) {
    await grid.ask(keep("ballast"));
    for (const what of ["function", "instance", "cycle"]) {
      await grid.ask(keep(what));
      await grid.crash();
    }
    assertEquals((await grid.ask(add(1)))["sum"], 1);
  },

  async "the status has what the agent says, under its name"(grid) {
    await grid.ask(add(1));
    const isShown = () =>
      grid.statuses().some(({ agent, says }) =>
        /^probe(\/key\/\dof[46])?$/.test(agent) && says["keys"] === 1
      );
    await grid.until("the status", isShown);
  },

  async "a message that the agent cannot take is logged under its name"(grid) {
    await look(grid);
    grid.tell({ type: "add", key: "a", amount: "many" });
    await grid.until(
      "the warning",
      () => grid.logged.some((line) => line.includes("dropped mail")),
    );
    assert(
      grid.logged.some((line) => /"add" from client \S+ to agent probe \(probe\)/.test(line)),
      grid.logged.join("\n"),
    );
  },
};

for (const [where, home] of Object.entries(realDeployments)) {
  const isReplicated = "boxes" in home;
  for (const [promise, row] of Object.entries({ ...everywhere, ...real })) {
    Deno.test(`contract, ${where}, real: ${promise}`, async () => {
      await using grid = await Real.start(home);
      await row(grid, isReplicated);
    });
  }
}
