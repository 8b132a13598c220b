// What must hold in every simulated run.

import { defineInvariant } from "ovid/sim";
import agent from "./agent.ts";
import provider from "./stand_in.ts";

export default defineInvariant({
  doc: "No customer is overcharged, and in the end each has paid for all that was used, once.",
  // Runs after every handler. It throws if something is wrong.
  always(view) {
    for (const [customer, { total, charged }] of view.entities(agent)) {
      if (charged > total) throw new Error(`${customer}: ${total} used, ${charged} charged`);
    }
  },
  // Runs once the faults are over. It returns true, or what is still missing.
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
