// Saves a note at a later time. Its runs hold a user's text, so they are indexed by their owner.

import { defineWorkflow } from "ovid";
import { z } from "zod";
import notes from "./note.ts";

export default defineWorkflow({
  type: "draft",
  input: z.object({ owner: z.string().max(100), text: z.string().max(10_000), at: z.number() }),
  output: z.null(),
  calls: { notes },
  index: ({ owner }) => ({ owner }),
  *run(flow, { owner, text, at }) {
    yield* flow.sleep(at - flow.wallNow);
    const note = `draft-${flow.random().toString(36).slice(2)}`;
    // With the shield, a cancelled run ends only once its note exists, so an erasure finds that note.
    yield* flow.shield(flow.ask("notes", { type: "save", owner, note, text }));
    return null;
  },
});
