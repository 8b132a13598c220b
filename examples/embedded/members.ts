// A list of names. A program that starts again may join again, which changes nothing.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "members",
  doc: "Remembers who has joined.",
  protocol: {
    join: z.object({ name: z.string() }),
    joined: z.object({ names: z.array(z.string()) }),
  },
  requests: { join: "joined" },
  record: z.object({ name: z.string() }),
  durable: (): { names: string[] } => ({ names: [] }),
  apply: (durable, { name }) => void durable.names.push(name),
  on: {
    join(state, { name }, ctx) {
      if (!state.durable.names.includes(name)) ctx.append({ name });
      return { names: [...state.durable.names] };
    },
  },
});
