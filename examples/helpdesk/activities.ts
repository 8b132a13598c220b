// These only print. Yours would call a mail provider, and pass it the `idempotencyKey`.

import type { Activities } from "ovid";
import type report from "./report.ts";
import type ticket from "./ticket.ts";

export default {
  async sendReply(text, { state }) {
    const { senders } = await state();
    console.error(`A reply of ${text.length} characters goes to ${senders.length} customers`);
    return null;
  },
  sendReport(report) {
    console.error(`Report: ${JSON.stringify(report)}`);
    return null;
  },
} satisfies Activities<typeof ticket> & Activities<typeof report>;
