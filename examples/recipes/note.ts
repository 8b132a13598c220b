// A note that feeds a search index. Each change is committed together with the activity that reports it.

import { defineAgent } from "ovid";
import { z } from "zod";

const note = z.string().regex(/^[\w-]{1,100}$/);
const contents = z.object({ owner: z.string(), text: z.string().max(10_000) }).nullable();

export default defineAgent({
  type: "note",
  keyedBy: "note",
  protocol: { save: z.object({ note, contents }) },
  requests: { save: null },
  activities: {
    reindex: {
      input: z.object({ contents, revision: z.int() }),
      output: z.null(),
      queue: { by: (_input, key) => key },
    },
  },
  // A note without contents is removed. It keeps its revision, so that the index accepts its next text.
  durable: z.object({ contents: contents.default(null), revision: z.int().default(0) }),
  index: ({ contents }) => ({ owner: contents?.owner }),
  on: {
    save({ durable }, { contents }, ctx) {
      ctx.update({ contents, revision: durable.revision + 1 });
      ctx.run("reindex", { contents, revision: durable.revision });
    },
  },
});
