// What the simulator checks: the books of the orders, the stock and the bank agree.

import { defineInvariant } from "ovid/sim";
import order, { centsPerUnit } from "./order.ts";
import bank from "./stand_in.ts";
import stock from "./stock.ts";

export default defineInvariant({
  doc: "No order is charged twice. In the end, the units sold, paid and charged are equal.",
  always(view) {
    const charged = new Set<string>();
    for (const { order } of view.standIn(bank).values()) {
      if (charged.has(order)) throw new Error(`${order} was charged twice`);
      charged.add(order);
    }
  },
  eventually(view) {
    let held = 0;
    let sold = 0;
    let paid = 0;
    let charged = 0;
    for (const item of view.entities(stock).values()) {
      held += item.held;
      sold += item.sold;
    }
    for (const [key, { status, units }] of view.entities(order)) {
      if (["placing", "held", "paying"].includes(status)) return `${key} is still ${status}`;
      if (status === "paid") paid += units;
    }
    for (const charge of view.standIn(bank).values()) {
      if (charge.paid) charged += charge.cents / centsPerUnit;
    }
    return (held === 0 && sold === paid && paid === charged) ||
      `units: ${held} held, ${sold} sold, ${paid} paid, ${charged} charged`;
  },
});
