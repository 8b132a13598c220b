// Entities with a sorted index and a unique code. Each code is published through the queue of its first letter.

import { defineAgent } from "ovid";
import { z } from "zod";
import { parts } from "./offers.ts";

export default defineAgent({
  ...parts,
  type: "product",
  index: ({ code, price, tags }) => ({ code, price, tags }),
  sortable: ["code", "price"],
  unique: ["code"],
  activities: {
    publish: {
      input: z.object({ code: z.string() }),
      output: z.null(),
      attempts: Infinity,
      retryMs: 100,
      retryMsMax: 100,
      queue: { by: ({ code }: { code: string }) => code.charAt(0) },
    },
  },
  on: {
    put(_, { code, price, tags }, ctx) {
      ctx.update({ code, price, tags });
      if (price !== null) ctx.run("publish", { code });
      ctx.answer({ type: "ok" });
    },
    drop(_, __, ctx) {
      ctx.delete();
      ctx.answer({ type: "ok" });
    },
  },
  onResult: { publish() {} },
});
