// Asks the payment provider to collect an invoice. Adapt the call to your provider's API.

import process from "node:process";
import type { Activities } from "ovid";
import type invoice from "./invoice.ts";

export default {
  async collect({ cents }, { key, idempotencyKey, signal }) {
    const url = process.env.PROVIDER_URL;
    if (url === undefined) throw new Error("set PROVIDER_URL");
    const response = await fetch(url, {
      method: "POST",
      headers: { "Content-Type": "application/json", "Idempotency-Key": idempotencyKey },
      body: JSON.stringify({ invoice: key, cents }),
      signal,
    });
    await response.body?.cancel();
    if (!response.ok) throw new Error(`the provider answered ${response.status}`);
    return null;
  },
} satisfies Activities<typeof invoice>;
