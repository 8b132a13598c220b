import { assertEquals } from "@std/assert";
import { beginDrain, continueDrain } from "./drain.ts";

Deno.test("a drain answers all who ask while it lasts", () => {
  const state = { phase: { status: "acting" }, attempts: { running: new Map() }, held: [{}] };
  const sent = [];
  const ctx = {
    self: "executor",
    now: 0,
    attrs: { name: "orders", replica: "replica" },
    setTimer() {},
    sendTo: (to, { type }) => sent.push(`${type} to ${to}`),
  };
  for (const asker of ["rival", "replica", "rival"]) beginDrain({ state, ctx }, asker);
  assertEquals(sent, []);
  state.held = [];
  continueDrain({ state, ctx });
  assertEquals(sent, ["ovid.acting to rival", "drained to replica"]);
});
