// One entity for each name that is in use. All claims of a name meet here, whichever shards their members are on.

import { defineAgent } from "ovid";
import { z } from "zod";

export const name = z.string().regex(/^[a-z]{1,30}$/);

const ownership = z.object({ name, isOwner: z.boolean() });

export default defineAgent({
  type: "name",
  keyedBy: "name",
  requests: {
    claim: { input: z.object({ name, owner: z.string() }), output: ownership },
    release: { input: z.object({ name, owner: z.string() }), output: ownership },
  },
  fromClients: [], // Only members claim and release names.
  durable: z.object({ owner: z.string().optional() }),
  on: {
    claim({ durable }, { name, owner }, ctx) {
      if (durable.owner === undefined) ctx.update({ owner });
      return { name, isOwner: durable.owner === owner };
    },
    release({ durable }, { name, owner }, ctx) {
      if (durable.owner === owner) ctx.delete();
      return { name, isOwner: false };
    },
  },
});
