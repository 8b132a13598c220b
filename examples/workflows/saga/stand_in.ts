// The agency in the simulator and in the test.

import { NonRetryableError } from "ovid";
import { defineStandIn } from "ovid/sim";
import { book, type Bookings, undo } from "./agency.ts";
import trip from "./trip.ts";

export default defineStandIn({
  name: "agency",
  agent: trip,
  state: (): Bookings => new Map(),
  activities: {
    book(bookings, { part, nights, at }, { key }) {
      if (book(bookings, { trip: key, part, at }, nights)) return `${key}/${part}`;
      throw new NonRetryableError(`no ${part} for ${nights} nights`);
    },
    undo: (bookings, order, { key }) => undo(bookings, { trip: key, ...order }),
  },
});
