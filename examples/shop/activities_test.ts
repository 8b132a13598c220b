import { checkActivities } from "ovid/sim";
import activities from "./activities.ts";
import { charge, type Charges } from "./bank.ts";

Deno.test("a card is charged once, whatever happens to the calls", async () => {
  await checkActivities(activities, {
    inputs: { charge: [{ cents: 250 }, { cents: 500 }, { cents: 2250 }] },
    state: (): Charges => new Map(),
    async serve(charges, request) {
      const { order, cents } = await request.json();
      const key = request.headers.get("Idempotency-Key") ?? `${charges.size}`;
      return Response.json({ paid: charge(charges, key, order, cents) });
    },
  });
});
