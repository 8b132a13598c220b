// A saga: books a whole trip, or undoes what it has booked, last first.

import { defineWorkflow } from "ovid";
import { z } from "zod";

const part = z.enum(["flight", "hotel", "car"]);
// The time lets the agency tell a late attempt from a new order, such as that of a repair.
const order = z.object({ part, at: z.number() });

export default defineWorkflow({
  type: "trip",
  fromClients: ["start", "status", "result", "cancel"],
  input: z.object({ nights: z.int().min(1).max(30) }),
  output: z.array(z.string()),
  retentionMs: Infinity, // The agency knows a trip by its key, so no other trip may get that key.
  activities: {
    book: { input: order.extend({ nights: z.int() }), output: z.string(), attempts: 10 },
    undo: { input: order, output: z.null() },
  },
  *run(flow, { nights }) {
    const bookings: string[] = [];
    try {
      for (const each of part.options) {
        bookings.push(yield* flow.run("book", { part: each, nights, at: flow.wallNow }));
      }
      return bookings;
    } catch (error) {
      flow.expect(error);
      // The booking that has failed may have gone through too.
      const tried = part.options.slice(0, bookings.length + 1);
      for (const each of tried.reverse()) {
        yield* flow.shield(flow.run("undo", { part: each, at: flow.wallNow }));
      }
      throw error;
    }
  },
});
