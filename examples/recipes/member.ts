// A member whose name is unique across shards. It claims the new name from name.ts before it releases the old one.

import { defineAgent } from "ovid";
import { z } from "zod";
import names, { name } from "./name.ts";

export default defineAgent({
  type: "member",
  keyedBy: "member",
  requests: {
    rename: {
      input: z.object({ member: z.string(), name }),
      output: z.object({ outcome: z.enum(["done", "taken", "busy"]) }),
    },
  },
  calls: { names },
  durable: z.object({ name: name.optional(), isRenaming: z.boolean().default(false) }),
  on: {
    rename({ durable }, { name }, ctx) {
      // The old name is released only after an answer, which could undo a claim made meanwhile.
      if (durable.isRenaming) return { outcome: "busy" };
      ctx.update({ isRenaming: true });
      ctx.ask("names", { type: "claim", name, owner: ctx.key });
    },
  },
  onAnswer: {
    "names.claim"({ durable: { name: old } }, [{ name, isOwner }], ctx) {
      if (isOwner) ctx.update({ name });
      if (isOwner && old !== undefined && old !== name) {
        ctx.ask("names", { type: "release", name: old, owner: ctx.key });
        return;
      }
      ctx.update({ isRenaming: false });
      ctx.answer({ type: "rename.done", outcome: isOwner ? "done" : "taken" });
    },
    "names.release"(_state, _answers, ctx) {
      ctx.update({ isRenaming: false });
      ctx.answer({ type: "rename.done", outcome: "done" });
    },
  },
});
