import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: { add: z.object({ key: z.string(), text: z.string() }) },
  requests: { add: null },
  durable: z.object({ texts: z.array(z.string()).default([]) }),
  index: ({ texts }) => ({ price: texts.length * 19.99 }),
  search: ({ texts }) => texts,
  on: { add: ({ durable }, { text }, ctx) => ctx.update({ texts: [...durable.texts, text] }) },
});
