// A list of names. A program that starts again may join again, which changes nothing.

import { defineAgent } from "ovid";
import { z } from "zod";

export default defineAgent({
  type: "members",
  doc: "Remembers who has joined.",
  requests: {
    join: {
      input: z.object({ name: z.string() }),
      output: z.object({ names: z.array(z.string()) }),
    },
  },
  durable: z.object({ names: z.array(z.string()).default([]) }),
  on: {
    join({ durable }, { name }, ctx) {
      if (!durable.names.includes(name)) ctx.update({ names: [...durable.names, name] });
      return durable;
    },
  },
});
