// The callbacks of a stand-in have their types from the agents of its `callsBack`.

import { defineStandIn } from "ovid/sim";
import agent from "../../../examples/recipes/webhooks/invoice.ts";

Deno.test("callBack() takes only the requests of the agents in callsBack", () => {
  defineStandIn({
    name: "provider",
    agent,
    callsBack: { invoices: agent },
    state: () => null,
    activities: {
      collect(_state, _input, { key: invoice, callBack }) {
        callBack("invoices", { type: "report", invoice, sequence: 1, status: "paid" });
        // @ts-expect-error: There is no such agent.
        callBack("orders", { type: "report", invoice, sequence: 1, status: "paid" });
        // @ts-expect-error: A field is missing.
        callBack("invoices", { type: "report", invoice, status: "paid" });
        // @ts-expect-error: An answer is not a request.
        callBack("invoices", { type: "get.done", status: "paid" });
        return null;
      },
    },
  });
});
