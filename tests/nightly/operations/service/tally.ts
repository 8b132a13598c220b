// An agent without `keyedBy`, with marks and units like those of an account.

import { defineAgent } from "ovid";
import { z } from "zod";
import type { Release } from "./release.ts";

declare const release: Release;

const book = z.object({ marks: z.array(z.string()).default([]), units: z.number().default(0) });

export default defineAgent({
  type: "tally",
  version: release.version,
  unknownFields: "drop",
  protocol: {
    count: z.object({ mark: z.string() }),
    done: z.object({ receipt: z.int() }),
    get: z.object({}),
    book,
  },
  requests: { count: "done" },
  fromClients: ["get"],
  queries: { get: "book" },
  durable: book,
  upgrade: Object.fromEntries(
    Array.from({ length: release.version - 1 }, (_, at) => [at + 2, (old) => {
      const { marks, units } = book.parse(old);
      return { marks, units: units / (at + 1) * (at + 2) };
    }]),
  ),
  on: {
    count({ durable }, { mark }, ctx) {
      ctx.update({ marks: [...durable.marks, mark], units: durable.units + release.version });
      ctx.answer({ type: "done", receipt: durable.marks.length });
    },
    get: ({ durable: { marks, units } }, _, ctx) => ctx.answer({ type: "book", marks, units }),
  },
});
