// A machine whose state grows much faster than its log, for large_transfer.ts.

import { defineMachine } from "ovid/replicate";
import { z } from "zod";

const filler = defineMachine({
  name: "filler",
  doc: "Adds `count` entries of `length` characters, and says how many it has.",
  operation: z.object({ count: z.int(), length: z.int() }),
  result: z.int(),
  initial: () => ({ entries: new Map<string, string>() }),
  apply({ entries }, { count, length }) {
    for (let added = 0; added < count; added++) {
      entries.set(`k${entries.size}`, `${entries.size}`.padEnd(length, "x"));
    }
    return entries.size;
  },
  isRead: ({ count }) => count === 0,
});

export const machines = new Map([[filler.name, filler]]);
