// A daily job: sends a report at an hour of the day, in UTC, until it is cancelled.

import { defineWorkflow, StepFailedError } from "ovid";
import { z } from "zod";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

export default defineWorkflow({
  type: "report",
  fromClients: ["start", "status", "cancel"],
  input: z.object({ hour: z.int().min(0).max(23) }),
  output: z.never(),
  activities: { send: { input: z.object({ day: z.string() }), output: z.null(), attempts: 10 } },
  *run(flow, { hour }) {
    yield* flow.sleep(dayMs - (flow.wallNow + dayMs - hour * hourMs) % dayMs);
    try {
      yield* flow.run("send", { day: new Date(flow.wallNow).toISOString().slice(0, 10) });
    } catch (error) {
      // One bad day does not end the job.
      flow.expect(error, StepFailedError);
    }
    return yield* flow.restart({ hour });
  },
});
