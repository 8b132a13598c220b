// An entity lists the ids of all its writes, so a later write cannot hide a lost one.

import { defineAgent } from "ovid";
import { z } from "zod";

/** Makes each record and row longer than a block of the disk, so that a cut can tear it. */
const paddingLength = 6000;

/** A few rows of this length make a flush large enough to be paced. */
const ballastLength = 1_000_000;

export default defineAgent({
  type: "register",
  keyedBy: "key",
  unknownFields: "drop",
  protocol: {
    add: z.object({ key: z.string(), write: z.int() }),
    fill: z.object({ key: z.string() }),
    added: z.object({}),
    get: z.object({ key: z.string() }),
    found: z.object({ writes: z.array(z.int()) }),
  },
  requests: { add: "added", fill: "added" },
  queries: { get: "found" },
  durable: z.object({ writes: z.array(z.int()).default([]), padding: z.string().default("") }),
  on: {
    add({ durable }, { write }, ctx) {
      const padding = "".padEnd(paddingLength, `${write} `);
      ctx.update({ writes: [...durable.writes, write], padding });
      ctx.answer({ type: "added" });
    },
    fill(_, __, ctx) {
      ctx.update({ padding: "".padEnd(ballastLength, `${ctx.wallNow} `) });
      ctx.answer({ type: "added" });
    },
    get({ durable }, _, ctx) {
      ctx.answer({ type: "found", writes: durable.writes });
    },
  },
});
