import { assertEquals } from "@std/assert";
import { agentId } from "../id.ts";
import { reportLimits, Reports } from "./reports.ts";

const caller = { agent: agentId("ann"), answer: "ok" };

Deno.test("reports are limited in number, and expire unless their requests are repeated", () => {
  const { count, keptMs } = reportLimits;
  const reports = new Reports();
  const add = (id: string, at: number) => reports.add({ id, caller, type: "pay", key: id }, at);
  for (let number = 0; number <= count; number++) add(`${number}`, 0);
  add("7", 1);
  assertEquals(reports.current(keptMs, () => true).length, count);
  const left = reports.current(keptMs + 1, () => true);
  assertEquals(left.map(({ id, since }) => [id, since]), [["7", 0]]);
});

Deno.test("the searches of one second share a budget", () => {
  const reports = new Reports();
  reports.budgetAt(0).left = 0;
  assertEquals(reports.budgetAt(999).left, 0);
  assertEquals(reports.budgetAt(1000).left, reportLimits.valuesPerSecond);
});
