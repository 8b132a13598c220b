// The activity of ticket.ts, which calls the payment provider.

import process from "node:process";
import { type Activities, NonRetryableError, RetryAfterError } from "ovid";
import type ticket from "./ticket.ts";

export default {
  async payBack(cents, { key, idempotencyKey, signal }) {
    const provider = process.env.PROVIDER_URL;
    if (provider === undefined) throw new Error("set PROVIDER_URL, such as http://127.0.0.1:9000");
    const { ok, status, headers, body } = await fetch(`${provider}/refunds`, {
      method: "POST",
      headers: { "Content-Type": "application/json", "Idempotency-Key": idempotencyKey },
      body: JSON.stringify({ ticket: key, cents }),
      signal,
    });
    await body?.cancel();
    if (ok) return null;
    if (status === 429) throw new RetryAfterError("rate limited", headers.get("Retry-After"));
    if (status === 402) throw new NonRetryableError("the provider refused the refund");
    throw new Error(`the provider answered ${status}`);
  },
} satisfies Activities<typeof ticket>;
