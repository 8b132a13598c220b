// What must hold once all webhooks have arrived.

import { defineInvariant } from "ovid/sim";
import invoice from "./invoice.ts";
import provider from "./provider.ts";

export default defineInvariant({
  doc: "Every collected invoice ends as paid, and no other does.",
  eventually(view) {
    const { collected } = view.standIn(provider);
    const invoices = view.entities(invoice);
    for (const key of collected) {
      const status = invoices.get(key)?.status;
      if (status !== "paid") return `${key} was collected, but is ${status}`;
    }
    for (const [key, { status }] of invoices) {
      if (status === "paid" && !collected.has(key)) return `${key} is paid, but was not collected`;
    }
    return true;
  },
});
