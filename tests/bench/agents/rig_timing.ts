// A test file for `bench tools`. It prints the processor time of each operation of a rig, as JSON.

import process from "node:process";
import { rig } from "ovid/sim";
import datedOrder from "./dated_order.ts";

const orderCount = Number(Deno.readTextFileSync(new URL("rig_size", import.meta.url)));

function usOf(count: number, operation: (number: number) => unknown): number {
  const before = process.cpuUsage();
  for (let number = 0; number < count; number++) operation(number);
  const { user, system } = process.cpuUsage(before);
  return (user + system) / count;
}

Deno.test("the operations of a rig", () => {
  const shop = rig(datedOrder);
  const figures = {
    "new rig, µs": usOf(100, () => rig(datedOrder)),
    "request": usOf(orderCount, (at) => {
      const order = { customer: `customer-${at % 40}`, status: "paid", at, address: "", lines: [] };
      shop.request("web", { type: "create", key: `order-${at}`, order });
    }),
    "list": usOf(50, () => shop.list({ where: { customer: "customer-0" }, limit: 5 })),
    "restart": usOf(2, () => shop.restart()),
  };
  console.log(`Figures: ${JSON.stringify(figures)}`);
});
