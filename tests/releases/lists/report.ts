import { defineWorkflow } from "ovid";
import { z } from "zod";
import ticket from "./ticket.ts";

export default defineWorkflow({
  type: "report",
  calls: { single: ticket, sharded: ticket },
  input: z.object({ agent: z.enum(["single", "sharded"]), isSum: z.boolean() }),
  output: z.int(),
  *run(flow, { agent, isSum }) {
    if (isSum) return yield* flow.sum(agent, "cents");
    return (yield* flow.list(agent, { where: { cents: 5 } })).entities.length;
  },
});
