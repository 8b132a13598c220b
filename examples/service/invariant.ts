// What must hold in every simulated run.

import { defineInvariant } from "ovid/sim";
import agent from "./agent.ts";
import provider from "./stand_in.ts";

export default defineInvariant({
  doc: "In the end, each customer has paid for all that was used, once.",
  eventually(view) {
    const charges = [...view.standIn(provider).values()];
    for (const [customer, { total, charged }] of view.entities(agent)) {
      const own = charges.filter((charge) => charge.customer === customer);
      const paid = own.reduce((sum, { amount }) => sum + amount, 0);
      if (paid !== total || charged !== total) {
        return `${customer}: ${total} used, ${charged} charged, ${paid} paid`;
      }
    }
    return true;
  },
});
