// Not a part of the shop: a payment API that fails 30 % of its calls, half of them before it charges, and half after.
//
//   deno run --allow-net examples/shop/mock_bank.ts

import { charge, type Charges } from "./bank.ts";

/** Serves `POST /charges`, and keeps them in `charges`. Port 0 takes a free one. */
export function serveBank(
  charges: Charges,
  port: number,
  random: () => number,
): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve({ hostname: "127.0.0.1", port }, async (request) => {
    const { order, cents } = await request.json().catch(() => ({}));
    if (typeof order !== "string" || !Number.isInteger(cents)) {
      return new Response("expected JSON with order and cents", { status: 400 });
    }
    const luck = random();
    if (luck < 0.15) return new Response("busy", { status: 503 });
    const key = request.headers.get("Idempotency-Key") ?? crypto.randomUUID();
    const paid = charge(charges, key, order, cents);
    return luck < 0.3 ? new Response("timed out", { status: 504 }) : Response.json({ paid });
  });
}

if (import.meta.main) serveBank(new Map(), 5094, Math.random);
