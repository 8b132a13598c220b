// One endless run for each tenant. After each midnight in UTC, it sends the figures of the past day.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import tickets, { name } from "./ticket.ts";

export const DAY_MS = 24 * 3_600_000;

const report = z.object({
  tenant: name,
  day: z.iso.date(),
  opened: z.int(),
  /** The mean wait for the first replies of that day; null if there were none. */
  replyMsMean: z.number().nullable(),
  /** The keys of the unsolved tickets that should come first. */
  urgent: z.array(name),
});

export default defineWorkflow({
  type: "report",
  input: z.object({ tenant: name, from: z.number().optional() }),
  output: z.never(),
  activities: { sendReport: { input: report, output: z.null() } },
  fromClients: ["start"],
  calls: { tickets },
  *run(flow, { tenant, from = flow.wallNow - flow.wallNow % DAY_MS }) {
    const day = { gte: from, lt: from + DAY_MS };
    yield* flow.sleep(Math.max(0, day.lt - flow.wallNow));
    const [opened, replied, replyMs, urgent] = yield* flow.all([
      flow.count("tickets", { where: { tenant, openedAt: day } }),
      flow.count("tickets", { where: { tenant, repliedAt: day } }),
      flow.sum("tickets", "replyMs", { where: { tenant, repliedAt: day } }),
      flow.list("tickets", {
        where: { tenant, status: { not: "solved" } },
        orderBy: { priority: "desc", openedAt: "asc" },
        limit: 5,
        // With subjects or senders, this run would hold personal data.
        fields: [],
      }),
    ]);
    yield* flow.run("sendReport", {
      tenant,
      day: new Date(from).toISOString().slice(0, 10),
      opened,
      replyMsMean: replied === 0 ? null : replyMs / replied,
      urgent: urgent.entities.map(({ key }) => key),
    });
    return yield* flow.restart({ tenant, from: day.lt });
  },
});
