// What must hold in every simulated run. The "model" in grid.json checks the answers besides.

import { defineInvariant } from "ovid/sim";
import agent from "./agent.ts";
import provider from "./stand_in.ts";

export default defineInvariant({
  doc: "In the end, the customer has paid for all that was used, once.",
  eventually(view) {
    const paid = [...view.standIn(provider).values()].reduce((sum, amount) => sum + amount, 0);
    for (const { state } of view.of(agent)) {
      const { total, charged } = state.durable;
      if (paid !== total || charged !== total) {
        return `${total} used, ${charged} charged, ${paid} paid`;
      }
    }
    return true;
  },
});
