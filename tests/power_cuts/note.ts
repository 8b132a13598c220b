// The agent whose writes must survive: a text for each key, in a store.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });

export default defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: {
    write: keyed.extend({ text: z.string() }),
    read: keyed,
    written: z.object({}),
    found: z.object({ text: z.string() }),
  },
  requests: { write: "written" },
  queries: { read: "found" },
  durable: z.object({ text: z.string().default("") }),
  on: {
    write(_, { text }, ctx) {
      if (text === "") ctx.delete();
      else ctx.update({ text });
      ctx.answer({ type: "written" });
    },
    read: ({ durable: { text } }, _, ctx) => ctx.answer({ type: "found", text }),
  },
});
