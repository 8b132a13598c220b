// A note that its owner can find by its words.

import { defineAgent } from "ovid";
import { z } from "zod";

const note = z.string().regex(/^[\w-]{1,100}$/);
const contents = z.object({ owner: z.string(), text: z.string().max(10_000) }).nullable();

export default defineAgent({
  type: "note",
  keyedBy: "note",
  protocol: {
    save: z.object({ note, contents }),
    get: z.object({ note }),
    saved: z.object({ contents }),
  },
  requests: { save: null },
  queries: { get: "saved" },
  durable: z.object({ contents: contents.default(null) }),
  index: ({ contents }) => ({ owner: contents?.owner }),
  search: ({ contents }) => contents?.text ?? "",
  on: {
    save(_state, { contents }, ctx) {
      if (contents === null) ctx.delete();
      else ctx.update({ contents });
    },
    get: ({ durable }) => durable,
  },
});
