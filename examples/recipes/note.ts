// The notes of one user, as rows that can be found by their words.

import { defineAgent } from "ovid";
import { z } from "zod";

const owner = z.string().max(100);
const note = z.string().regex(/^[\w-]{1,100}$/);
const text = z.string().max(10_000);

export default defineAgent({
  type: "notes",
  keyedBy: "owner",
  requests: {
    save: { input: z.object({ owner, note, text }) },
    remove: { input: z.object({ owner, note }) },
    erase: { input: z.object({ owner }) },
  },
  durable: z.object({}),
  rows: { notes: { schema: z.object({ text }), search: ({ text }) => text } },
  on: {
    save: (_, { note, text }, { rows }) => rows.notes.put(note, { text }),
    remove: (_, { note }, { rows }) => void rows.notes.delete(note),
    erase: (_, __, ctx) => ctx.delete(),
  },
});
