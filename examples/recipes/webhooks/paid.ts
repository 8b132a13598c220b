// What must hold once all webhooks have arrived.

import { defineInvariant } from "ovid/sim";
import invoice from "./invoice.ts";
import provider from "./provider.ts";

export default defineInvariant({
  doc: "Every collected invoice ends as paid, and no other does.",
  eventually(view) {
    const { collected } = view.standIn(provider);
    for (const [key, { status }] of view.entities(invoice)) {
      if (collected.has(key) && status !== "paid") return `${key} was collected, but is ${status}`;
      if (!collected.has(key) && status === "paid") return `${key} is paid, but was not collected`;
    }
    return true;
  },
});
