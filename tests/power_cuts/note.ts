// The agent whose writes must survive: a text for each key, in a store. Each write also replaces the note's rows.

import { defineAgent } from "ovid";
import { z } from "zod";

const keyed = z.object({ key: z.string() });
const row = z.object({ start: z.string() });

/**
 * The rows that belong to a text. Most notes have none, so that a flush of a few notes stays too
 * small to be paced. One has so many that a purge has to free them.
 */
export function rowsOf(key: string, text: string): { start: string }[] {
  const count = key === "note-10" ? 120 : /[048]$/.test(key) ? 2 : 0;
  return Array(text === "" ? 0 : count).fill({ start: text.slice(0, 12) });
}

export default defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: {
    write: keyed.extend({ text: z.string() }),
    read: keyed,
    written: z.object({}),
    found: z.object({ text: z.string(), rows: z.array(row), count: z.int() }),
  },
  requests: { write: "written" },
  queries: { read: "found" },
  durable: z.object({ text: z.string().default("") }),
  rows: { starts: { schema: row } },
  on: {
    write(_, { key, text }, ctx) {
      ctx.rows.starts.delete({});
      for (const each of rowsOf(key, text)) ctx.rows.starts.add(each);
      if (text === "") ctx.delete();
      else ctx.update({ text });
      ctx.answer({ type: "written" });
    },
    read({ durable: { text } }, _, { rows: { starts } }) {
      const rows = starts.list({ limit: 1000 }).map(({ row }) => row);
      return { text, rows, count: starts.count() };
    },
  },
});
