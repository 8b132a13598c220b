// A protocol's own message named `text` is typed like any other.

import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";

defineAgent({
  type: "note",
  protocol: { read: z.object({}), text: z.object({ body: z.string(), edits: z.int() }) },
  strict: false,
  requests: { read: "text" },
  routes: ["reader"],
  on: {
    read(_state, _message, ctx) {
      ctx.answer({ type: "text", body: "", edits: 1 });
      ctx.send("reader", { type: "text", body: "", edits: 1 });
      // @ts-expect-error: `edits` is missing.
      ctx.send("reader", { type: "text", body: "" });
    },
  },
});
