// One entity for each user. A sign-up mails a code, and lapses after an hour unless the code comes back.

import { defineAgent } from "ovid";
import { z } from "zod";

export const lapseMs = 3_600_000;

const keyed = z.object({ user: z.string().min(1) });
const status = z.enum(["none", "pending", "confirmed"]);
const account = z.object({ status });

export default defineAgent({
  type: "account",
  keyedBy: "user",
  requests: {
    signUp: { input: keyed.extend({ email: z.email() }), output: account },
    confirm: { input: keyed.extend({ code: z.string() }), output: account },
  },
  queries: { get: { input: keyed, output: account } },
  timers: ["lapse"],
  activities: {
    mail: {
      input: z.object({ email: z.email(), code: z.string() }),
      output: z.null(),
    },
  },
  durable: z.object({
    status: status.default("none"),
    email: z.email().optional(),
    code: z.string().optional(),
  }),
  index: ({ email, status }) => ({ email, status }),
  unique: ["email"],
  on: {
    signUp({ durable }, { email }, ctx) {
      if (durable.status === "none") {
        // `ctx.random` follows from a seed. A real service needs an unpredictable code.
        const code = String(Math.floor(ctx.random() * 1e6)).padStart(6, "0");
        ctx.update({ status: "pending", email, code });
        ctx.run("mail", { email, code });
        ctx.setAlarm("lapse", ctx.wallNow + lapseMs);
      }
      return { status: durable.status };
    },
    confirm({ durable }, { code }, ctx) {
      if (durable.status === "pending" && code === durable.code) {
        ctx.update({ status: "confirmed" });
        ctx.clearAlarm("lapse");
      }
      return { status: durable.status };
    },
    get: ({ durable }) => ({ status: durable.status }),
  },
  onTimer: { lapse: (_state, ctx) => ctx.delete() },
});
