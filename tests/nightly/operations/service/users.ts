// Users with unique emails. A release with a flaw fails for those who are fragile, and for no others. Each new email
// replaces all rows of its user, which are so many that a purge has to free them.

import { defineAgent } from "ovid";
import { z } from "zod";
import type { Release } from "./release.ts";

declare const release: Release;

const user = z.string();
const alias = z.object({ email: z.string().optional() });
const durable = z.object({
  email: z.string().optional(),
  team: z.string().default(""),
  isFragile: z.boolean().default(false),
  ballast: z.string().default(""),
});

const aliasCount = 120;

function labelOf(isFragile: boolean, flaw: Release["flaw"]): string {
  if (isFragile && flaw === "indexThrows") throw new Error("The index has a flaw");
  return isFragile && flaw === "indexTooLong" ? "long".repeat(1000) : "short";
}

export default defineAgent({
  type: "user",
  version: release.version,
  keyedBy: "user",
  unknownFields: "drop",
  protocol: {
    put: durable.extend({ user }),
    remove: z.object({ user }),
    done: z.object({}),
    get: z.object({ user }),
    profile: alias.extend({ rows: z.array(z.object({ row: alias })) }),
  },
  requests: { put: "done", remove: "done" },
  queries: { get: "profile" },
  durable,
  upgrade: Object.fromEntries(
    Array.from({ length: release.version - 1 }, (_, at) => [at + 2, (old) => {
      const state = durable.parse(old);
      if (!state.isFragile || at + 2 < release.version) return state;
      if (release.flaw === "upgradeThrows") throw new Error("The upgrade has a flaw");
      return release.flaw === "upgradeMisfits" ? { ...state, ballast: 0 as never } : state;
    }]),
  ),
  rows: { aliases: { schema: alias, index: ({ email }) => ({ email }) } },
  index: ({ email, team, isFragile }) => ({ email, team, label: labelOf(isFragile, release.flaw) }),
  unique: ["email"],
  on: {
    put(_, { email, team, isFragile, ballast }, ctx) {
      ctx.update({ email, team, isFragile, ballast });
      ctx.rows.aliases.delete({});
      for (let left = aliasCount; left > 0; left--) ctx.rows.aliases.add({ email });
      ctx.answer({ type: "done" });
    },
    remove(_state, _message, ctx) {
      ctx.answer({ type: "done" });
      ctx.delete();
    },
    get({ durable: { email } }, _, ctx) {
      const rows = ctx.rows.aliases.list({ limit: 1000 }).map(({ row }) => ({ row }));
      ctx.answer({ type: "profile", email, rows });
    },
  },
});
