// One entity for each name that is in use. All claims of a name meet here, whichever shards their members are on.

import { defineAgent } from "ovid";
import { z } from "zod";

export const name = z.string().regex(/^[a-z]{1,30}$/);

export default defineAgent({
  type: "name",
  keyedBy: "name",
  protocol: {
    claim: z.object({ name, owner: z.string() }),
    release: z.object({ name, owner: z.string() }),
    owned: z.object({ name, isOwner: z.boolean() }),
  },
  requests: { claim: "owned", release: "owned" },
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
