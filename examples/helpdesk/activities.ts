// These only print. Yours would call a mail provider, and pass it the `idempotencyKey`.

import type { Activities } from "ovid";
import type report from "./report.ts";
import type ticket from "./ticket.ts";

export default {
  async sendReply(messageId, { state }) {
    const { mails } = await state();
    const recipients = new Set(mails.flatMap(({ from }) => from ?? []));
    console.error(`Reply ${messageId} goes to ${recipients.size} of the tenant's customers`);
    return null;
  },
  sendReport(report) {
    console.error(`Report: ${JSON.stringify(report)}`);
    return null;
  },
} satisfies Activities<typeof ticket> & Activities<typeof report>;
