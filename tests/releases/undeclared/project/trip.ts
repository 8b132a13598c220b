// A workflow whose stored input, steps and signals have undeclared fields. It passes what it has
// seen to a later step, whose stored digest fails a replay that sees anything else.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import { act, deskProtocol, withExtra } from "./parts.ts";

export default defineWorkflow({
  type: "trip",
  input: z.object({ city: z.string() }),
  output: z.string(),
  activities: { act },
  signals: { note: z.object({ text: z.string() }) },
  protocol: deskProtocol,
  asks: { claim: "claimed" },
  routes: ["desk"],
  *run(flow, input) {
    const details = withExtra({}, "nested");
    const claim = (key: string, isSlow: boolean) =>
      flow.ask("desk", withExtra({ type: "claim", key, isSlow } as const, "question"));
    const booked = yield* flow.run("act", withExtra({ name: "book", details }, "input"));
    const answer = yield* claim(`${flow.key} early`, false);
    const taken = yield* flow.signal("note");
    const seen = JSON.stringify({ input, booked, answer, taken });
    const [paid, late] = yield* flow.all([
      flow.run("act", withExtra({ name: "slow pay", details, seen }, "input")),
      claim(`${flow.key} late`, true),
    ]);
    const queued = yield* flow.signal("note");
    return JSON.stringify({ seen, paid: paid.id, ticket: late.ticket, queued });
  },
});
