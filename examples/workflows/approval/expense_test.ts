import { assertEquals } from "@std/assert";
import { rig } from "ovid";
import expense from "./expense.ts";

const start = { type: "start", key: "e1", input: { cents: 500 }, wait: true };

Deno.test("an approved expense is paid, also after a crash", () => {
  const expenses = rig(expense, { peers: ["ann"] });
  const request = expenses.request("ann", start);
  expenses.finish("notify", null);
  expenses.request("ann", { type: "decide", key: "e1", approve: true });
  expenses.restart();
  expenses.advance(60_000);
  expenses.finish("pay", "paid");
  assertEquals(request.answer, { type: "run", status: "done", output: "paid" });
});

Deno.test("an expense without a decision is rejected after three days", () => {
  const expenses = rig(expense, { peers: ["ann"] });
  const request = expenses.request("ann", start);
  expenses.finish("notify", null);
  expenses.advance(3 * 24 * 3_600_000);
  assertEquals(request.answer?.output, "rejected");
});

Deno.test("of an approval and a rejection, only the first succeeds", () => {
  const expenses = rig(expense, { peers: ["ann", "bob"] });
  const request = expenses.request("ann", start);
  const no = expenses.request("ann", { type: "decide", key: "e1", approve: false });
  const yes = expenses.request("bob", { type: "decide", key: "e1", approve: true });
  expenses.finish("notify", null);
  assertEquals([no.answer?.status, yes.answer?.code], ["running", "unexpected"]);
  assertEquals(request.answer?.output, "rejected");
});
