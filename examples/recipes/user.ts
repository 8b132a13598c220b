// A user with a password and sessions. It sees only hashes: logins.ts keeps passwords and tokens away from the boxes.

import { defineAgent } from "ovid";
import { z } from "zod";

export const sessionMs = 7 * 24 * 3_600_000;

const user = z.string();
const password = z.object({ salt: z.string(), hash: z.string() });
const ofSession = z.object({ user, session: z.string() });
const state = z.object({
  password: password.nullable().default(null),
  sessions: z.array(z.string()).default([]),
  closedAt: z.number().optional(),
});

const outcome = z.object({ ok: z.boolean() });

export default defineAgent({
  type: "user",
  keyedBy: "user",
  requests: {
    register: { input: z.object({ user, password }), output: outcome },
    logIn: { input: ofSession, output: outcome },
    logOut: { input: ofSession, output: outcome },
    close: { input: z.object({ user }), output: outcome },
    erase: { input: z.object({ user }), output: outcome },
  },
  queries: { get: { input: z.object({ user }), output: state } },
  timers: ["expire"],
  durable: state,
  index: ({ closedAt }) => ({ closedAt }),
  sortable: ["closedAt"],
  on: {
    register({ durable }, { password }, ctx) {
      const ok = durable.password === null && durable.closedAt === undefined;
      if (ok) ctx.update({ password });
      return { ok };
    },
    logIn({ durable }, { session }, ctx) {
      if (durable.password === null) return { ok: false };
      ctx.update({ sessions: [...durable.sessions, session].slice(-10) });
      ctx.setAlarm("expire", ctx.wallNow + sessionMs, session);
      return { ok: true };
    },
    logOut({ durable: { sessions } }, { session }, ctx) {
      const ok = sessions.includes(session);
      if (ok) ctx.update({ sessions: sessions.filter((each) => each !== session) });
      return { ok };
    },
    close(_state, _message, ctx) {
      ctx.update({ password: null, sessions: [], closedAt: ctx.wallNow });
      return { ok: true };
    },
    erase({ durable }, _message, ctx) {
      const ok = durable.closedAt !== undefined;
      if (ok) ctx.delete();
      return { ok };
    },
    get: ({ durable }) => durable,
  },
  onTimer: {
    expire({ durable: { sessions } }, ctx, session) {
      ctx.update({ sessions: sessions.filter((each) => each !== session) });
    },
  },
});
