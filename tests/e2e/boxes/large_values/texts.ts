// Keeps a text for each key. Its `put` answers with the text, so the remembered answer is large too.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();
const text = z.string();

export const protocol = {
  put: z.object({ key, text }),
  get: z.object({ key }),
  content: z.object({ text }),
  measure: z.object({ key }),
  measured: z.object({ length: z.int() }),
};

export default defineAgent({
  type: "texts",
  keyedBy: "key",
  unknownFields: "drop",
  protocol,
  requests: { put: "content" },
  queries: { get: "content", measure: "measured" },
  durable: z.object({ text: text.default("") }),
  index: ({ text }) => ({ length: text.length }),
  on: {
    put(_, { text }, ctx) {
      ctx.update({ text });
      ctx.answer({ type: "content", text });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "content", text: durable.text }),
    measure: ({ durable }, _, ctx) => ctx.answer({ type: "measured", length: durable.text.length }),
  },
});
