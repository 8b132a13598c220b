// A workflow that waits for the shop.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import shop from "./shop.ts";

const { wait, count } = shop.protocol;

export default defineWorkflow({
  type: "flow",
  unknownFields: "drop",
  input: wait.shape.on,
  output: z.int(),
  protocol: { wait, count },
  asks: { wait: "count" },
  *run(flow, on) {
    return (yield* flow.ask("shop", { type: "wait", key: flow.key, on })).count;
  },
});
