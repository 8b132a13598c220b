// The activity of endpoint.ts, which delivers one event.

import { type Activities, RetryAfterError } from "ovid";
import type endpoint from "./endpoint.ts";

export default {
  async post(event, { state, idempotencyKey, signal }) {
    // Each attempt reads the address, so a correction also applies to the events that wait.
    const { url } = await state();
    if (url === null) return null;
    const { ok, status, headers, body } = await fetch(url, {
      method: "POST",
      headers: { "Content-Type": "application/json", "Idempotency-Key": idempotencyKey },
      body: JSON.stringify(event),
      redirect: "manual",
      signal,
    });
    await body?.cancel();
    if (ok) return null;
    if (status === 429) throw new RetryAfterError("rate limited", headers.get("Retry-After"));
    throw new Error(`the endpoint answered ${status}`);
  },
} satisfies Activities<typeof endpoint>;
